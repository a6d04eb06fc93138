/**
 * `tocsin backup`: one consistent file from a running member.
 *
 * Promise: exit 0 means that the file is complete, read back, checked and synced under its name; an
 * existing file is never changed; a failure leaves no file.
 */

import { createReadStream } from 'node:fs';
import { access, link, open, readFile, rename } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { Command } from 'commander';
import { Agent, request } from 'undici';
import {
  BACKUP_KEY_FILE,
  BACKUP_KEY_FILE_HEADER,
  BACKUP_KEY_HEADER,
} from '../../api/backup-key.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import { BackupDamaged, readBackup, type BackupHead } from '../../disk/backup-format.ts';
import { nodeOptions } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { withoutRemains } from '../shared/unfinished.ts';
import { connectOptions, type WebClient } from '../shared/web-client.ts';

interface Flags {
  readonly url: string;
  readonly timeout: number;
  readonly webClientConfig?: WebClient;
}

export function backupCommand(io: CommandIo): Command {
  const [url, timeout, web] = nodeOptions();
  return new Command('backup')
    .description('write the state of a running node to one file')
    .argument('<file>', 'output file; must not exist')
    .addOption(url)
    .addOption(timeout)
    .addOption(web)
    .addHelpText('after', HELP)
    .action(async (file: string, flags: Flags) => io.finish(await backup(file, flags, io)));
}

const HELP = `
The file contains the secrets of the configuration. Run this on the machine of the node, as the user of the node.
--timeout limits the time without progress. tocsin restore creates a data directory from the file.
Exit codes: 0 done, 1 rejected, 2 wrong usage, 4 no response or an interrupted one, 6 the file cannot be written.

Example:
  tocsin backup --url http://127.0.0.1:9093 /var/backups/tocsin-monday`;

/** An error that ends a backup, with its exit code. */
class Failed extends Error {
  readonly exit: ExitCode;

  constructor(message: string, exit: ExitCode) {
    super(message);
    this.exit = exit;
  }
}

async function backup(file: string, flags: Flags, { stderr }: Terminals): Promise<ExitCode> {
  const output = new Output(stderr);
  const unfinished = `${file}.unfinished-${process.pid}`;
  try {
    const { at, bytes, clusterId, index } = await withoutRemains([unfinished], async () => {
      await refuseExisting(file);
      const written = await fetchTo(unfinished, flags);
      const head = await checked(unfinished);
      await publish(unfinished, file);
      return { ...head, bytes: written };
    });
    const time = new Date(at).toISOString();
    await output.lines([
      `${file}: cluster ${clusterId} up to entry ${index} (${time}), ${bytes} bytes`,
    ]);
    return EXIT.ok;
  } catch (error) {
    if (!(error instanceof Failed)) throw error;
    await output.lines([`error: ${error.message}`]);
    return error.exit;
  }
}

async function refuseExisting(file: string): Promise<void> {
  const isFree = await access(file).then(
    () => false,
    () => true,
  );
  if (!isFree)
    throw new Failed(`${file} exists: give another name, or remove it first`, EXIT.refused);
}

async function fetchTo(
  file: string,
  { timeout, url, webClientConfig: web }: Flags,
): Promise<number> {
  const place = `${url}/tocsin/v1/backup`;
  const dispatcher = new Agent({
    headersTimeout: timeout,
    bodyTimeout: timeout,
    connect: await connectOptions(url, web),
  });
  const authorization = web?.authorization ?? null;
  const headers = authorization === null ? {} : { authorization };
  const ask = (key: Readonly<Record<string, string>>) =>
    request(place, { dispatcher, headers: { ...headers, ...key } }).catch((error: Error) => {
      throw new Failed(`${place} did not respond: ${error.message}`, EXIT.unavailable);
    });
  try {
    let answer = await ask({});
    const keyFile = answer.headers[BACKUP_KEY_FILE_HEADER.toLowerCase()];
    if (answer.statusCode === 403 && typeof keyFile === 'string') {
      await answer.body.dump();
      answer = await ask({ [BACKUP_KEY_HEADER]: await keyIn(keyFile, place) });
    }
    if (answer.statusCode !== 200) {
      const text = (await answer.body.text()).slice(0, 1_000);
      const code = answer.statusCode < 500 ? EXIT.refused : EXIT.unavailable;
      throw new Failed(`${place} answered ${answer.statusCode}: ${text}`, code);
    }
    return await write(file, answer.body, place);
  } finally {
    await dispatcher.destroy();
  }
}

async function write(file: string, body: Readable, place: string): Promise<number> {
  const handle = await open(file, 'wx', 0o600).catch(cannotWrite(file));
  let bytes = 0;
  try {
    const chunks = body[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
    for (;;) {
      const next = await chunks.next().catch((error: Error) => {
        throw new Failed(
          `${place} closed the connection after ${bytes} bytes: ${error.message}`,
          EXIT.unavailable,
        );
      });
      if (next.done === true) break;
      await handle.writeFile(next.value).catch(cannotWrite(file));
      bytes += next.value.length;
    }
    await handle.sync().catch(cannotWrite(file));
  } finally {
    await handle.close();
  }
  return bytes;
}

/**
 * The key that a node on this machine requests. Only a file with that name and content is sent, and
 * only to this machine, because the answering server chooses the path.
 */
async function keyIn(file: string, place: string): Promise<string> {
  const asks = `${place} requires the key in ${file}`;
  if (!isLoopback(new URL(place).hostname) || path.basename(file) !== BACKUP_KEY_FILE) {
    throw new Failed(`${asks}: run this on the machine of the node`, EXIT.refused);
  }
  const key = await readFile(file, 'utf8').catch((error: Error) => {
    const hint = 'run this as the user of the node, on its machine or in its container';
    throw new Failed(`${asks}, which cannot be read: ${error.message}. ${hint}`, EXIT.refused);
  });
  if (!/^[0-9a-f]{64}\n$/.test(key))
    throw new Failed(`${asks}, which contains no key`, EXIT.refused);
  return key.trim();
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '[::1]' || /^127\.[\d.]+$/.test(host);
}

/** The file is read back, because a truncated answer ends like a complete one. */
async function checked(file: string): Promise<BackupHead> {
  try {
    let found: BackupHead | null = null;
    for await (const part of readBackup(createReadStream(file))) {
      if (part.kind === 'head') found = part.head;
    }
    if (found !== null) return found;
    throw new BackupDamaged('it is empty');
  } catch (error) {
    if (!(error instanceof BackupDamaged)) throw error;
    throw new Failed(
      `the received file is not a complete backup: ${error.message}`,
      EXIT.unavailable,
    );
  }
}

/**
 * A hard link never replaces a file that was created meanwhile; not every file system has links.
 */
async function publish(from: string, to: string): Promise<void> {
  try {
    await link(from, to);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') throw new Failed(`${to} was created in the meantime`, EXIT.refused);
    await refuseExisting(to);
    await rename(from, to).catch(cannotWrite(to));
  }
  const folder = await open(path.dirname(path.resolve(to)), 'r');
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}

function cannotWrite(file: string): (error: Error) => never {
  return (error) => {
    throw new Failed(`${file} cannot be written: ${error.message}`, EXIT.disk);
  };
}
