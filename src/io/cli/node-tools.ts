/**
 * Runs command-line tools inside a node, on the node's own data directory. A client asks for this by giving no data
 * directory, and gets the same output as a local run. The node accepts only the flags in `NODE_FLAGS`.
 */

import { PassThrough, Readable, Writable } from 'node:stream';
import { CommanderError } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { jsonValue } from '#base/lib/text/json-values.ts';
import type { Checkpoint } from '#replay/recording/checkpoints.ts';
import { HISTORY_PATHS, type ToolLine, type ToolProgress } from '#service/api/history.ts';
import { whatIfRequestSchema } from '#service/api/what-if-request.ts';
import { tableOf } from '#state/tables/snapshot-pages.ts';
import { COMMANDS, type ListedCommand } from './command-list.ts';
import { isWhatIfCall, NODE_FLAGS } from './history/node-flags.ts';
import { withAges } from './shared/ages.ts';
import { withListAliases } from './shared/aliases.ts';
import type { Terminals } from './shared/command-io.ts';
import { withSubcommands } from './shared/subcommands.ts';

export const NODE_TOOLS: ReadonlySet<string> = new Set(Object.keys(NODE_FLAGS));

/** The tools whose first argument is a subcommand, as in `tocsin config show`. */
const TOOLS_WITH_SUBCOMMANDS: ReadonlySet<string> = new Set(['config', 'snapshot']);

export interface ToolNode {
  readonly directory: string;
  /** The node's last applied index. Later entries of the log are hidden, because they may never be committed. */
  readonly lastIndex: number;
  /** The width of the client's terminal. Undefined if its output goes elsewhere. */
  readonly columns?: number | undefined;
  /** Whether the client wants the steps of the tool's progress bar. */
  readonly sendsProgress?: boolean;
  readonly checkpoint?: Checkpoint;
  readonly behind?: Terminals['behind'];
  readonly quietUntil?: Terminals['quietUntil'];
  readonly askedUrl?: Terminals['askedUrl'];
  readonly closedTables?: Terminals['closedTables'];
  /** The files that the client has sent. Only the route for what-ifs sets this, after it has checked the scope. */
  readonly files?: Terminals['files'];
  readonly baseFiles?: Terminals['files'];
  /** Whether the client has the scope `admin`, which `log` needs. */
  readonly isAdmin?: boolean | undefined;
  /** Why the node has failed to catch up with the leader. Undefined if it has caught up, or was not asked to. */
  readonly whyBehind?: string | undefined;
}

/** Like {@link runTool}, for the body of a request for a what-if. */
export async function runWhatIf(body: Uint8Array, node: ToolNode): Promise<Response> {
  const refuse = (message: string): Response => Response.json(message, { status: 400 });
  const { whyBodyIsTooLarge, whyFilesAreTooLarge } = await import('./what-if/request-size.ts');
  const text = await new Response(body).text();
  const bodyProblem = whyBodyIsTooLarge(text);
  if (bodyProblem !== null) return refuse(bodyProblem);
  const json = jsonValue(text);
  if (json === undefined) return refuse('the body is not JSON');
  const parsed = whatIfRequestSchema.safeParse(json);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    return refuse(`${issue?.path.join('.') || 'the body'}: ${issue?.message}`);
  }
  const { args, base, config = { files: [], patterns: [], keyHashes: {} } } = parsed.data;
  if (!isWhatIfCall(args)) return refuse('args: begin with plan, what-if or tune');
  const filesProblem = whyFilesAreTooLarge(config) ?? (base ? whyFilesAreTooLarge(base) : null);
  if (filesProblem !== null) return refuse(filesProblem);
  const { filesOf } = await import('#config/files/sent-files.ts');
  return runTool(args, { ...node, files: filesOf(config), baseFiles: base && filesOf(base) });
}

/**
 * Runs a tool with the given command line, and streams its output and exit code as JSON lines. Errors are reported in
 * the response, never thrown.
 */
export function runTool([name = '', ...args]: readonly string[], node: ToolNode): Response {
  const tool = NODE_TOOLS.has(name) ? COMMANDS[name] : undefined;
  if (tool === undefined) {
    const known = [...NODE_TOOLS].join(', ');
    return Response.json(`a node can run ${known}, but not ${JSON.stringify(name)}`, {
      status: 400,
    });
  }
  if (name === 'log' && node.isAdmin !== true)
    return Response.json('not authorized: tocsin log needs the scope admin', { status: 403 });
  if (node.files === undefined && isWhatIfCall([name])) {
    const message = `a what-if must be sent to POST ${HISTORY_PATHS.whatIf}`;
    return Response.json(message, { status: 400 });
  }
  const flags = NODE_FLAGS[name] ?? [];
  const refused = args.find((arg) => isFlag(arg) && !isAllowed(arg, flags));
  if (refused !== undefined) {
    const hint = `with --url, ${name} accepts ${flags.join(', ')}`;
    const message = `${refused} cannot be used with --url: it is unknown, or requires a local data directory (hint: ${hint})`;
    return Response.json(message, { status: 400 });
  }
  const closed = tablesNamedIn(args).find((table) => node.closedTables?.includes(table));
  if (closed !== undefined)
    return Response.json(`not authorized: the table ${closed} needs the scope admin`, {
      status: 403,
    });
  const lines = new PassThrough();
  // Wake a tool that waits for a client that has disconnected, so that the tool stops and closes its files.
  lines.once('close', () => lines.emit('drain'));
  const say = (line: ToolLine, done: () => void): void => {
    if (lines.destroyed || lines.write(`${JSON.stringify(line)}\n`)) done();
    else lines.once('drain', done);
  };
  const stream = (line: (text: string) => ToolLine): Writable =>
    new Writable({
      decodeStrings: false,
      write: (chunk: unknown, _, done) => say(line(String(chunk)), done),
    });
  // A client that reads slowly misses some steps, so that they do not pile up.
  const sendProgress = (progress: ToolProgress): void => {
    if (lines.writable && !lines.writableNeedDrain) say({ err: '', progress }, () => undefined);
  };
  const { behind, checkpoint, closedTables, directory, lastIndex, quietUntil, whyBehind } = node;
  const io = {
    lastIndex,
    behind,
    quietUntil,
    checkpoint,
    closedTables,
    askedUrl: node.askedUrl,
    files: node.files,
    baseFiles: node.baseFiles,
    stdout: Object.assign(
      stream((out) => ({ out })),
      { columns: node.columns },
    ),
    stderr: Object.assign(
      stream((err) => ({ err })),
      node.sendsProgress === true ? { sendProgress } : {},
    ),
  };
  if (whyBehind !== undefined) {
    const hint = 'tocsin status lists the members; ask another member with --url';
    io.stderr.write(`warning: the newest events may be missing: ${whyBehind} (hint: ${hint})\n`);
  }
  void exitOf(tool, withDirectory(name, args, directory), io).then((exit) => {
    lines.end(`${JSON.stringify({ exit } satisfies ToolLine)}\n`);
  });
  const body = Readable.toWeb(lines) as ReadableStream<Uint8Array>;
  return new Response(body, { headers: { 'Content-Type': 'application/x-ndjson' } });
}

/** Returns the tables that `--table` and `--path` name. A path begins with the name of its table. */
function tablesNamedIn(args: readonly string[]): readonly string[] {
  return args.flatMap((arg, i) => {
    const [flag, value = args[i + 1] ?? ''] = /^--(?:table|path)(?:=(.*))?$/s.exec(arg) ?? [];
    return flag === undefined ? [] : value.split(',').map((each) => tableOf(each.trim()));
  });
}

/** Inserts the data directory into `args`, at the position where the tool expects it. */
function withDirectory(
  name: string,
  args: readonly string[],
  directory: string,
): readonly string[] {
  if (!TOOLS_WITH_SUBCOMMANDS.has(name)) return [directory, ...args];
  const [subcommand = '', ...rest] = args;
  return [subcommand, directory, ...withAges(rest)];
}

/** Returns whether an argument is a flag. An age such as `-2h` is not. */
function isFlag(arg: string): boolean {
  return /^-[^\d]/.test(arg);
}

function isAllowed(arg: string, flags: readonly string[]): boolean {
  const [name = ''] = arg.split('=');
  // A short flag may be followed directly by its value, as in `-ojson`.
  return flags.includes(name) || (!arg.startsWith('--') && flags.includes(arg.slice(0, 2)));
}

async function exitOf(
  { description, load }: ListedCommand,
  args: readonly string[],
  terminals: Terminals,
): Promise<ExitCode> {
  const { stderr, stdout } = terminals;
  let exit: ExitCode = EXIT.ok;
  const finish = (code: number): void => {
    exit = code as ExitCode;
  };
  try {
    const command = withListAliases(await load({ ...terminals, finish }, finish));
    command.description(description);
    for (const each of withSubcommands(command)) {
      each.exitOverride().configureOutput({
        writeOut: (text) => void stdout.write(text),
        writeErr: (text) => void stderr.write(text),
      });
    }
    await command.parseAsync(args, { from: 'user' });
    return exit;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
    stderr.write(`error: ${(error as Error).message}\n`);
    return EXIT.fault;
  }
}
