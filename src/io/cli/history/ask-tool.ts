/**
 * Runs a history tool on a running node. The node executes the tool on its own data directory, and the output is
 * printed here.
 */

import { Command, InvalidArgumentError, type Option } from 'commander';
import { HISTORY_PATHS, toolLineSchema } from '../../api/history.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import type { Terminals } from '../shared/command-io.ts';
import { CREDENTIALS_HINT, errorText, jsonOf, parseUrl, parseWebClient } from '../shared/client.ts';
import { send, textOf } from '../shared/http-request.ts';
import { urlOption, webClientOption } from '../shared/node-address.ts';
import { Output } from '../shared/render-output.ts';
import { FILE_FLAG } from './node-flags.ts';
import { formatOf, problemOfReport, writeReport } from './report-file.ts';
import type { WebClient } from '../shared/web-client.ts';

/**
 * The timeout is long because the node may answer another query first, and may read a long log before it has any
 * output.
 */
const TIMEOUT_MS = 300_000;

const NO_NODE_HINT =
  'hint: no data directory was given, so a running node was asked. Name another node with --url, or a data directory with --data-dir.';

const OWN_FLAGS = ['--url', '--web-client-config'] as const;

interface Given {
  readonly own: ReadonlyMap<string, string>;
  /** The remaining arguments, which are sent to the node. */
  readonly args: readonly string[];
}

/** The URL of the node, and the credentials and TLS settings for reaching it. */
interface AskedNode {
  readonly url: string;
  readonly web: WebClient | undefined;
}

/**
 * Runs a tool on the node that `--url`, `TOCSIN_URL` or the default names. Prints the output of the tool, and returns
 * its exit code. The first element of `args` is the name of the tool.
 */
export async function askTool(
  args: readonly string[],
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const [out, diagnostics] = [new Output(stdout), new Output(stderr)];
  const { args: rest, own } = withoutOwnFlags(args);
  let node: AskedNode;
  try {
    node = readNode(own);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    return diagnostics.fail(EXIT.usage, error.message);
  }
  const { web } = node;
  const file = own.get(FILE_FLAG);
  const refused = file === undefined ? null : await problemOfReport(file, diagnostics);
  if (refused !== null) return refused;
  const [name = '', ...flags] = rest;
  // The format that the file name implies goes first. The last `--output` wins, so the user's flag overrides it.
  const format = file === undefined ? [] : [`--output=${formatOf(file)}`];
  const query = new URLSearchParams({ catch_up: 'true' });
  for (const arg of [name, ...format, ...flags]) query.append('arg', arg);
  const url = `${node.url}${HISTORY_PATHS.output}`;
  try {
    const answer = await send(`${url}?${query.toString()}`, { web, silenceMsMax: TIMEOUT_MS });
    const { body, status } = answer;
    if (status !== 200) {
      const json = jsonOf(await textOf(answer), status);
      const hint = status === 401 ? ` (hint: ${CREDENTIALS_HINT})` : '';
      return await diagnostics.fail(
        status === 429 || status >= 500 ? EXIT.unavailable : EXIT.refused,
        `${errorText(url, { status, json })}${hint}`,
      );
    }
    let report = '';
    for await (const text of linesOf(body)) {
      const line = toolLineSchema.parse(JSON.parse(text));
      if ('exit' in line) {
        const exit = line.exit as ExitCode;
        return file === undefined || report === ''
          ? exit
          : await writeReport(file, report, { exit, diagnostics });
      }
      if ('err' in line) await diagnostics.text(line.err);
      else if (file === undefined) await out.text(line.out);
      else report += line.out;
      if (out.isClosed) return EXIT.ok;
    }
    return await diagnostics.fail(EXIT.unavailable, `the response of ${url} was interrupted`);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    await diagnostics.lines([
      `error: ${url} did not respond: ${message || code}`,
      ...(own.has('--url') ? [] : [NO_NODE_HINT]),
    ]);
    return EXIT.unavailable;
  }
}

/**
 * Parses `--url` and `--web-client-config`, or their environment variables, as all other clients of a node do. Throws
 * an InvalidArgumentError that names the invalid flag or variable.
 */
function readNode(own: ReadonlyMap<string, string>): AskedNode {
  const [url, web] = [urlOption(), webClientOption()];
  const args = OWN_FLAGS.flatMap((flag) => (own.has(flag) ? [`${flag}=${own.get(flag)}`] : []));
  const command = new Command().addOption(url).addOption(web).parse(args, { from: 'user' });
  const read = <T>(option: Option, parse: (text: string) => T): T => {
    const key = option.attributeName();
    const text = command.getOptionValue(key) as string;
    try {
      return parse(text);
    } catch (error) {
      const name = command.getOptionValueSource(key) === 'env' ? option.envVar : option.long;
      throw new InvalidArgumentError(
        `${name} ${JSON.stringify(text)}: ${(error as Error).message}`,
      );
    }
  };
  const hasWebClient = command.getOptionValue(web.attributeName()) !== undefined;
  return { url: read(url, parseUrl), web: hasWebClient ? read(web, parseWebClient) : undefined };
}

async function* linesOf(body: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

function withoutOwnFlags(given: readonly string[]): Given {
  const flags = given[0] === 'report' ? [...OWN_FLAGS, FILE_FLAG] : OWN_FLAGS;
  const own = new Map<string, string>();
  const args: string[] = [];
  for (let i = 0; i < given.length; i++) {
    const arg = given[i] as string;
    const flag = flags.find((name) => arg === name || arg.startsWith(`${name}=`));
    if (flag === undefined) args.push(arg);
    else own.set(flag, arg === flag ? (given[++i] ?? '') : arg.slice(flag.length + 1));
  }
  return { own, args };
}
