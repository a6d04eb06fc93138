/**
 * Runs a history tool on a running node. The node executes the tool on its own data directory, and the output is
 * printed here.
 */

import { Command, InvalidArgumentError } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { HISTORY_OPERATIONS, toolLineSchema } from '#service/api/history.ts';
import { credentialsHint, readNodeFlags } from '../shared/client.ts';
import type { Fail, Terminals } from '../shared/command-io.ts';
import { askInTurn, type NodeFlags } from '../shared/failover.ts';
import { send, textOf } from '../shared/http-request.ts';
import { historyNodeOptions } from '../shared/node-address.ts';
import { ACCEPT_CODES, errorIn, errorText, type NodeError } from '../shared/node-errors.ts';
import { pathOf } from '../shared/node-operations.ts';
import { barOn, type Bar } from '../shared/progress-bar.ts';
import { Output, OutputFailed } from '../shared/render-output.ts';
import { zoneOption, type ZoneFlag } from '../shared/time-flags.ts';
import { FILE_FLAG, isWhatIfCall, NODE_FLAGS } from './node-flags.ts';
import { sentenceOf } from './range-options.ts';
import { formatOf, problemOfReport, writeReport } from './report-file.ts';

const NO_NODE_HINT =
  'hint: no data directory was given, so a running node was asked. Name another node with --url, or a data directory with --data-dir.';

const SILENT_HINT = ' (hint: the node hangs; ask another member, or raise --timeout)';

const OWN_FLAGS = ['--url', '--timeout', '--web-client-config'] as const;

/** If `--url` lists several members, the next member is asked after this long a wait for other queries. */
const BUSY_MS = 20_000;
const WAITING = { text: 'waiting for other queries on the node' };

interface Given {
  readonly own: ReadonlyMap<string, string>;
  /** The remaining arguments, which are sent to the node. */
  readonly args: readonly string[];
}

/** The exit code of a tool that has run to its end, or the reason why it has not. */
type Outcome =
  | { readonly ok: true; readonly exit: ExitCode }
  | {
      readonly ok: false;
      readonly exit: ExitCode;
      readonly message: string;
      readonly canTryNext?: boolean;
      /** True if the member was left only because it is busy with other queries. */
      readonly isBusy?: boolean;
      /** True if the member was left only because it is the leader. */
      readonly isLeader?: boolean;
    };

/** Where the output of a tool goes. If `file` is given, the tool's result goes into that file, and not to `out`. */
interface Targets {
  readonly out: Output;
  readonly diagnostics: Output;
  readonly file: string | undefined;
  readonly bar: Bar;
}

/**
 * Runs a tool on the node that `--url`, `TOCSIN_URL` or the default names. Prints the output of the tool, and returns
 * its exit code. The first element of `args` is the name of the tool.
 */
export async function askTool(
  args: readonly string[],
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const out = new Output(stdout);
  const diagnostics = new Output(stderr);
  const { args: rest, own } = withoutOwnFlags(args);
  const fail = await failureOf(rest, { stderr, stdout });
  let node: NodeFlags;
  try {
    node = await readNode(own);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    return fail(EXIT.usage, error.message);
  }
  const file = own.get(FILE_FLAG);
  const refused = file === undefined ? null : await problemOfReport(file, diagnostics);
  if (refused !== null) return refused;
  const [name = '', ...flags] = rest;
  // The format that the file name implies goes first. The last `--output` wins, so the user's flag overrides it.
  const format = file === undefined ? [] : [`--output=${formatOf(file)}`];
  const line = [name, ...format, ...flags, ...zoneFlag(name, flags)];
  let body: object | undefined;
  if (isWhatIfCall(line)) {
    const { whatIfRequest } = await import('../what-if/remote-request.ts');
    const request = await whatIfRequest(line);
    if (!request.ok) return fail(EXIT.usage, sentenceOf(request));
    body = request.value;
  }
  const hint = own.has('--url') || typeof node.url !== 'string' ? '' : `\n${NO_NODE_HINT}`;
  const targets = { out, diagnostics, file, bar: barOn(stderr) };
  const { url: list } = node;
  let [busy, leader]: (string | undefined)[] = [];
  let outcome: Outcome = await askInTurn(node, async (url) => {
    const hasChoice = typeof list !== 'string';
    const answered = await printAnswer({ url, line, body, hint, hasChoice }, node, targets);
    if (!answered.ok && answered.isBusy === true) busy ??= url;
    if (!answered.ok && answered.isLeader === true) leader = url;
    return answered;
  });
  // No member had time, so wait for the first member that was only busy. The leader runs a what-if only if no follower can.
  const url = busy ?? leader;
  if (url !== undefined && typeof list !== 'string' && list.chosen === undefined) {
    list.chosen = url;
    outcome = await printAnswer({ url, line, body, hint, hasChoice: false }, node, targets);
  }
  targets.bar.clear();
  if (!outcome.ok) return fail(outcome.exit, outcome.message);
  // The first member needs no mention, except for snapshots, which each member keeps for itself.
  if (typeof list !== 'string' && (list.chosen !== list.all[0] || name === 'snapshot'))
    await diagnostics.lines([`note: the answer comes from ${list.chosen}`]);
  return outcome.exit;
}

/**
 * Prints the answer of one member. `hint` is appended to the error if the member does not respond. With `hasChoice`,
 * another member can be asked instead, so this member is left if it stays busy, or if it would run a what-if as the leader.
 */
async function printAnswer(
  asked: {
    readonly url: string;
    /** The name of the tool, and its arguments. */
    readonly line: readonly string[];
    /** The body of the request for a what-if. Undefined for any other tool. */
    readonly body: object | undefined;
    readonly hint: string;
    readonly hasChoice: boolean;
  },
  { timeout: silenceMsMax, webClientConfig: web }: NodeFlags,
  { bar, diagnostics, file, out }: Targets,
): Promise<Outcome> {
  const isWhatIf = asked.body !== undefined;
  const query = { catch_up: true, progress: true, columns: out.columns };
  const path = isWhatIf
    ? pathOf(HISTORY_OPERATIONS.whatIf, {
        query: { ...query, not_leader: asked.hasChoice || null },
      })
    : pathOf(HISTORY_OPERATIONS.output, {
        query: { ...query, arg: asked.line, url: asked.line[0] === 'report' ? asked.url : null },
      });
  // Messages name the URL without its long query.
  const url = asked.url + path.replace(/\?.*/, '');
  // Once a part of the answer is printed, no other member is asked, because it would print that part again.
  let hasPrinted = false;
  const failure = (message: string, exit: ExitCode = EXIT.unavailable): Outcome => {
    return { ok: false, exit, message, canTryNext: exit === EXIT.unavailable && !hasPrinted };
  };
  const refusal = (error: NodeError, hint = ''): Outcome => {
    const { status } = error;
    const message = `${errorText(url, error)}${hint}`;
    if (status === 429 || status >= 500) return failure(message);
    // The exit code 1 of a what-if usually means a difference, so an invalid request must not look like that.
    const exit = isWhatIf && (status === 400 || status === 413) ? EXIT.usage : EXIT.refused;
    const isLeader = status === 421;
    return { ok: false, exit, message, canTryNext: isWhatIf && isLeader, isLeader };
  };
  const began = performance.now();
  try {
    const answer = await send(asked.url + path, {
      headers: ACCEPT_CODES,
      web,
      silenceMsMax,
      ...(isWhatIf && { method: 'POST', body: asked.body }),
    });
    const { body, status } = answer;
    if (status !== 200) {
      const error = errorIn(await textOf(answer), status);
      const hint = status === 401 ? ` (hint: ${credentialsHint(answer, web)})` : '';
      return refusal(error, hint);
    }
    let report = '';
    for await (const text of linesOf(body)) {
      const line = toolLineSchema.parse(JSON.parse(text));
      if ('exit' in line) {
        const exit = line.exit as ExitCode;
        if (file === undefined || report === '') return { ok: true, exit };
        return { ok: true, exit: await writeReport(file, report, { exit, diagnostics }) };
      }
      if ('err' in line) {
        const { refused } = line;
        if (refused !== undefined) return refusal({ ...refused, reason: refused.message });
        if (line.waits === true && asked.hasChoice && performance.now() - began > BUSY_MS) {
          const message = `${url} is busy with other queries`;
          return { ok: false, exit: EXIT.unavailable, message, canTryNext: true, isBusy: true };
        }
        const step = line.waits === true ? WAITING : line.progress;
        if (step !== undefined) bar.show(() => step);
        await diagnostics.text(line.err);
      } else if (file !== undefined) report += line.out;
      else {
        hasPrinted = true;
        await out.text(line.out);
      }
      if (out.isClosed) return { ok: true, exit: EXIT.ok };
    }
    return failure(`the response of ${url} was interrupted`);
  } catch (error) {
    if (error instanceof OutputFailed) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    const silent = message === 'Body Timeout Error' ? SILENT_HINT : '';
    return failure(`${url} did not respond: ${message || code}${silent}${asked.hint}`);
  }
}

/** Returns the function that ends the tool with an error. */
async function failureOf([tool, ...flags]: readonly string[], terminals: Terminals): Promise<Fail> {
  if (tool !== 'plan') return (exit, message) => new Output(terminals.stderr).fail(exit, message);
  const { planFailure } = await import('../what-if/plan-print.ts');
  const { givenToPlan } = await import('../what-if/plan-options.ts');
  return planFailure(terminals, givenToPlan(flags).output === 'md');
}

/** Parses the flags that say which node to ask, or their environment variables. */
function readNode(own: ReadonlyMap<string, string>): Promise<NodeFlags> {
  const command = new Command();
  for (const option of historyNodeOptions()) command.addOption(option);
  const args = OWN_FLAGS.flatMap((flag) => (own.has(flag) ? [`${flag}=${own.get(flag)}`] : []));
  return readNodeFlags(command.parse(args, { from: 'user' }));
}

/**
 * Returns a last `--tz` with the name of the zone, or nothing if the user has chosen no zone. The node knows neither
 * TOCSIN_TZ nor which zone is "local" here.
 */
function zoneFlag(tool: string, args: readonly string[]): readonly string[] {
  if (NODE_FLAGS[tool]?.includes('--tz') !== true) return [];
  const command = new Command().addOption(zoneOption()).exitOverride();
  command.allowUnknownOption().allowExcessArguments().parse(args, { from: 'user' });
  const { tz } = command.opts<ZoneFlag>();
  return tz === undefined ? [] : [`--tz=${tz}`];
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
