/** Builds the request that runs a what-if on a member. The request carries the files that the command line names. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { DISK } from '#config/files/file.ts';
import { packConfig, type SentFiles } from '#config/files/sent-files.ts';
import { problemText } from '#config/problems.ts';
import { WHAT_IF_BYTES_MAX } from '#service/api/what-if-request.ts';
import { givenToPlan } from './plan-options.ts';
import { fileAndPoint } from './what-if-options.ts';

/** Returns the body for a command line that begins with the name of the tool. */
export async function whatIfRequest(args: readonly string[]): Promise<Parsed<object>> {
  const plan = args[0] === 'plan' ? givenToPlan(args.slice(1)) : null;
  const names = plan
    ? { config: plan.file, base: plan.base }
    : { config: valueOf('--config', args) };
  const body: Record<string, unknown> = { args };
  for (const [key, name] of Object.entries(names)) {
    if (name === undefined) continue;
    const packed = await (plan
      ? packForPlan(name, key === 'base' ? '--base' : 'tocsin plan')
      : packForWhatIf(name));
    if (!packed.ok) return packed;
    body[key] = packed.value;
  }
  if (Buffer.byteLength(JSON.stringify(body)) <= WHAT_IF_BYTES_MAX) return good(body);
  return bad(
    `${names.config} with its templates and rule files exceeds the ${WHAT_IF_BYTES_MAX} bytes that a member accepts`,
    'run the command on a data directory',
  );
}

/** An invalid file is not sent. */
async function packForWhatIf(value: string): Promise<Parsed<SentFiles>> {
  const { problems, sent } = await packConfig(fileAndPoint(value, DISK)[0], '--config');
  return problems.length === 0 ? good(sent) : bad(problems.map(problemText).join('\n'));
}

/** A file that is no valid configuration is sent too: it may hold definitions, and a plan reports a refusal in its own format. */
export async function packForPlan(file: string, flag: string): Promise<Parsed<SentFiles>> {
  const { problems, sent } = await packConfig(file, flag);
  return sent.files.length > 0 ? good(sent) : bad(problems.map(problemText).join('\n'));
}

/** Returns the last value of a flag. */
function valueOf(flag: string, args: readonly string[]): string | undefined {
  const i = args.findLastIndex((arg) => arg === flag || arg.startsWith(`${flag}=`));
  return args[i] === flag ? args[i + 1] : args[i]?.slice(flag.length + 1);
}
