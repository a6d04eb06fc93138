/** A real mail server, Debian's aiosmtpd, in one process for all tests of a file. */

import { spawn, spawnSync } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { realpathSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll } from 'vitest';
import { scratch } from '../../../system/blackbox/program.ts';
import { CERTIFICATE, KEY } from './certificate.ts';

export interface SmtpServerSettings {
  readonly tls: 'none' | 'starttls' | 'implicit';
  /**
   * The methods of AUTH, for the user `user` with the password `password`; without any, a login is
   * not possible.
   */
  readonly methods?: readonly ('CRAM-MD5' | 'LOGIN' | 'PLAIN')[];
  /** Its answer to the message; an empty text closes the connection instead. */
  readonly answer?: string;
}

export interface TakenMail {
  readonly from: string;
  readonly to: readonly string[];
  /** The name that the client sends in EHLO. */
  readonly hello: string;
  /** The method by which it logged in. */
  readonly login: string | null;
  readonly isEncrypted: boolean;
  /** By names in lower case, decoded. */
  readonly headers: Readonly<Record<string, string>>;
  /** By the type of the content, decoded. */
  readonly parts: Readonly<Record<string, string>>;
  /** Violations of the mail format. */
  readonly defects: readonly string[];
}

const env = { ...process.env, PYTHONPATH: `${libraries()}:${process.env['PYTHONPATH'] ?? ''}` };

/** The library folder of the unpacked package, where Python does not look by itself. */
function libraries(): string {
  const found = spawnSync('sh', ['-c', 'command -v aiosmtpd'], { encoding: 'utf8' }).stdout.trim();
  if (found === '') return '';
  return path.resolve(path.dirname(realpathSync(found)), '../lib/python3/dist-packages');
}

export const hasSmtpServer =
  spawnSync('python3', ['-c', 'import aiosmtpd.smtp'], { env, stdio: 'ignore' }).status === 0;

/** Its events are the ids of the servers, each with what that server has printed. */
const printed = new EventEmitter();
let python: ReturnType<typeof startPython> | undefined;
let servers = 0;

afterAll(() => void python?.kill('SIGKILL'));

function startPython() {
  const script = new URL('smtp-server.py', import.meta.url).pathname;
  const child = spawn('python3', [script], { env, stdio: ['pipe', 'pipe', 'ignore'] });
  createInterface({ input: child.stdout }).on('line', (line) => {
    printed.emit(...(JSON.parse(line) as [id: string, value: unknown]));
  });
  return child;
}

export async function startSmtpServer(
  settings: SmtpServerSettings,
): Promise<{ readonly port: number; readonly mails: readonly TakenMail[] }> {
  const folder = await scratch();
  const certificate = `${folder}/cert.pem`;
  const key = `${folder}/key.pem`;
  await writeFile(certificate, CERTIFICATE);
  await writeFile(key, KEY);
  const id = String(servers++);
  python ??= startPython();
  python.stdin.write(`${JSON.stringify({ ...settings, id, certificate, key })}\n`);
  const [port] = (await once(printed, id)) as [number];
  const mails: TakenMail[] = [];
  printed.on(id, (mail: TakenMail) => mails.push(mail));
  return { port, mails };
}
