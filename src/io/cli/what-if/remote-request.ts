/** Builds the request that runs a what-if on a member. The request carries the files that the command line names. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { DISK } from '#config/files/file.ts';
import { packConfig } from '#config/files/sent-files.ts';
import { problemText } from '#config/problems.ts';
import { WHAT_IF_BYTES_MAX } from '#service/api/what-if-request.ts';
import { fileAndPoint } from './what-if-options.ts';

/** Returns the body for a command line that begins with the name of the tool. An invalid file is not sent. */
export async function whatIfRequest(args: readonly string[]): Promise<Parsed<object>> {
  const value = args
    .flatMap((arg, i) => {
      const [flag, given = args[i + 1]] = /^--config(?:=(.*))?$/s.exec(arg) ?? [];
      return flag === undefined ? [] : (given ?? []);
    })
    .at(-1);
  if (value === undefined) return good({ args });
  const [file] = fileAndPoint(value, DISK);
  const packed = await packConfig(file, '--config');
  if (!packed.ok) return bad(packed.problems.map(problemText).join('\n'));
  const body = { args, config: packed.sent };
  if (Buffer.byteLength(JSON.stringify(body)) <= WHAT_IF_BYTES_MAX) return good(body);
  return bad(
    `${file} with its templates and rule files exceeds the ${WHAT_IF_BYTES_MAX} bytes that a member accepts`,
    'run the command on a data directory',
  );
}
