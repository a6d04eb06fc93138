/**
 * `tocsin backup` downloads a consistent copy of the state and the journal from a running member into one file.
 *
 * Exit code 0 means that the file is complete, has been read back and checked, and is synced under its final name. An
 * existing file is never changed, and a failure leaves no file behind. With `-` as the file name, exit code 0 means
 * that a complete and checked backup was written to stdout; no file is used.
 */

import { createReadStream } from 'node:fs';
import { access, link, open, rename } from 'node:fs/promises';
import path from 'node:path';
import type { Writable } from 'node:stream';
import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { syncDirectory } from '#base/lib/durable-files.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import { ADMINISTRATION_OPERATIONS } from '#service/api/administration.ts';
import { BackupDamaged, readBackup, type BackupHead } from '#storage/disk/backup-format.ts';
import { credentialsHint, withNodeOptions } from '../shared/client.ts';
import { CommandFailed } from '../shared/command-failed.ts';
import type { CommandIo, Terminal, Terminals } from '../shared/command-io.ts';
import { askInTurn, urlOf, type NodeFlags } from '../shared/failover.ts';
import { send, textOf } from '../shared/http-request.ts';
import { pathOf } from '../shared/node-operations.ts';
import { barOn, transferStep, type Bar } from '../shared/progress-bar.ts';
import { Output } from '../shared/render-output.ts';
import { zoneOption } from '../shared/time-flags.ts';
import { withCleanup } from '../shared/unfinished.ts';

export function backupCommand(io: CommandIo): Command {
  return withNodeOptions(new Command('backup'))
    .argument('<file>', 'backup file to create, which must not exist yet, or - for stdout')
    .addOption(zoneOption())
    .addHelpText('after', HELP)
    .action(async (file: string, flags: NodeFlags) => io.finish(await backup(file, flags, io)));
}

const HELP = `
Run this command on the node's machine, as the user that runs the node. Protect the file, because it
contains the secrets of the configuration. --timeout applies to each pause in the transfer, not to
the whole backup. tocsin restore creates a data directory from the file.

Exit codes:
  0  success
  1  the request was rejected, or the file exists
  2  invalid command line
  4  the node did not respond, or its response was interrupted
  6  the file cannot be written

Examples:
  tocsin backup --url http://127.0.0.1:9093 /var/backups/tocsin/monday
  kubectl exec tocsin-0 -- tocsin backup - > tocsin-monday`;

interface Validated extends BackupHead {
  /** What the backup lacks of the journal. */
  readonly warnings: readonly string[];
}

interface Written extends Validated {
  readonly bytes: number;
}

async function backup(
  file: string,
  flags: NodeFlags,
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const output = new Output(stderr);
  let isPrinting = false;
  const result = await askInTurn(flags, async (url) => {
    const member = { ...flags, url };
    try {
      const written = await (file === '-'
        ? toStdout(stdout, member, barOn(stderr), () => (isPrinting = true))
        : toFile(file, member, barOn(stderr)));
      return { ok: true, ...written } as const;
    } catch (error) {
      if (!(error instanceof CommandFailed)) throw error;
      const { exit, message } = error;
      const canTryNext = exit === EXIT.unavailable && !isPrinting;
      return { ok: false, exit, message, canTryNext } as const;
    }
  });
  if (!result.ok) return output.fail(result.exit, result.message);
  const { at, bytes, clusterId, index, warnings } = result;
  const time = timeTextIn(at, flags.tz ?? null);
  const source = typeof flags.url === 'string' ? '' : `, from ${urlOf(flags)}`;
  await output.lines([
    ...warnings.map((text) => `warning: ${text}`),
    `${file === '-' ? 'stdout' : file}: cluster ${clusterId} up to entry ${index} (${time}), ${bytes} bytes${source}`,
  ]);
  return EXIT.ok;
}

function toFile(file: string, flags: NodeFlags, bar: Bar): Promise<Written> {
  const unfinished = `${file}.unfinished-${process.pid}`;
  return withCleanup([unfinished], async () => {
    await refuseExisting(file);
    const bytes = await fetchBackup(flags, bar, (chunks) => write(unfinished, chunks));
    const written = createReadStream(unfinished);
    const head = await bar.during(
      () => validateBackup(written, flags),
      () => transferStep('checked', written.bytesRead, bytes),
    );
    await publish(unfinished, file);
    return { ...head, bytes };
  });
}

/**
 * Streams the backup to stdout and checks it on the way. No temporary file is used, because a container may have no
 * writable directory.
 */
async function toStdout(
  stdout: Terminal,
  flags: NodeFlags,
  bar: Bar,
  onPrint: () => void,
): Promise<Written> {
  if (stdout.isTTY === true) {
    const hint = 'redirect it to a file, and run kubectl exec or docker exec without -t';
    throw new CommandFailed(EXIT.usage, `a backup is binary, and stdout is a terminal: ${hint}`);
  }
  let bytes = 0;
  async function* copyToStdout(chunks: Chunks): Chunks {
    for await (const chunk of chunks) {
      onPrint();
      await writeChunk(stdout, chunk).catch(cannotWrite('stdout'));
      bytes += chunk.length;
      yield chunk;
    }
  }
  const head = await fetchBackup(flags, bar, (chunks) =>
    validateBackup(copyToStdout(chunks), flags),
  );
  return { ...head, bytes };
}

function writeChunk(stream: Writable, chunk: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    stream.write(chunk, (error) => (error ? reject(error) : resolve()));
  });
}

async function refuseExisting(file: string): Promise<void> {
  const isFree = await access(file).then(
    () => false,
    () => true,
  );
  if (!isFree)
    throw new CommandFailed(EXIT.refused, `${file} exists: give another name, or remove it first`);
}

type Chunks = AsyncIterable<Uint8Array>;

/** Requests a backup from the node, and passes its bytes to `take`. */
async function fetchBackup<Result>(
  flags: NodeFlags,
  bar: Bar,
  take: (chunks: Chunks) => Promise<Result>,
): Promise<Result> {
  const { timeout, webClientConfig: web } = flags;
  const endpoint = urlOf(flags) + pathOf(ADMINISTRATION_OPERATIONS.backup, {});
  const answer = await send(endpoint, { web, silenceMsMax: timeout }).catch((error: Error) => {
    throw new CommandFailed(EXIT.unavailable, `${endpoint} did not respond: ${error.message}`);
  });
  try {
    if (answer.status !== 200) {
      const hint = answer.status === 401 ? credentialsHint(answer, web) : answer.keyProblem;
      const text = hint ?? (await textOf(answer).catch(() => '')).slice(0, 1_000);
      const code = answer.status < 500 ? EXIT.refused : EXIT.unavailable;
      throw new CommandFailed(code, `${endpoint} answered ${answer.status}: ${text}`);
    }
    return await take(chunksOf(answer.body, endpoint, bar));
  } finally {
    answer.close();
  }
}

async function* chunksOf(body: Chunks, endpoint: string, bar: Bar): Chunks {
  let bytes = 0;
  const step = () => transferStep('received', bytes);
  try {
    for await (const chunk of body) {
      bytes += chunk.length;
      bar.show(step);
      yield chunk;
    }
  } catch (error) {
    const { message } = error as Error;
    throw new CommandFailed(
      EXIT.unavailable,
      `${endpoint} closed the connection after ${bytes} bytes: ${message}`,
    );
  }
}

async function write(file: string, chunks: Chunks): Promise<number> {
  const handle = await open(file, 'wx', 0o600).catch(cannotWrite(file));
  let bytes = 0;
  try {
    for await (const chunk of chunks) {
      await handle.writeFile(chunk).catch(cannotWrite(file));
      bytes += chunk.length;
    }
    await handle.sync().catch(cannotWrite(file));
  } finally {
    await handle.close();
  }
  return bytes;
}

/**
 * Validates the backup and returns its header. Reads it to the end, because at the HTTP level a truncated response can
 * look like a complete one.
 */
async function validateBackup(chunks: Chunks, flags: NodeFlags): Promise<Validated> {
  try {
    const warnings: string[] = [];
    let found: BackupHead | null = null;
    for await (const part of readBackup(chunks)) {
      if (part.kind === 'head') found = part.head;
      if (part.kind === 'warning') warnings.push(part.text);
    }
    if (found !== null) return { ...found, warnings };
    throw new BackupDamaged('it is empty');
  } catch (error) {
    if (!(error instanceof BackupDamaged)) throw error;
    throw new CommandFailed(
      EXIT.unavailable,
      `the received file is not a complete backup: ${error.message} (from ${urlOf(flags)})`,
    );
  }
}

/**
 * Gives the finished file its final name, and syncs the directory. A hard link is preferred because it never replaces a
 * file that was created meanwhile. A rename is the fallback on file systems without links.
 */
async function publish(from: string, to: string): Promise<void> {
  try {
    await link(from, to);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST')
      throw new CommandFailed(EXIT.refused, `${to} was created in the meantime`);
    await refuseExisting(to);
    await rename(from, to).catch(cannotWrite(to));
  }
  await syncDirectory(path.dirname(path.resolve(to)));
}

function cannotWrite(file: string): (error: Error) => never {
  return (error) => {
    throw new CommandFailed(EXIT.disk, `${file} cannot be written: ${error.message}`);
  };
}
