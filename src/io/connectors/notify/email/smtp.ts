/**
 * Sends one mail in one SMTP session.
 *
 * Guarantees:
 * - `sendMail` never rejects, and leaves no socket open.
 * - The result is `unknown` only if the server received the whole message and did not reply. A server discards an
 *   incomplete message (RFC 5321, 4.1.1.4).
 * - Leadership is confirmed after the login, just before the first command about the mail. It is confirmed again before
 *   the message is sent, if the first confirmation has expired.
 */

import { Readable } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import type SMTPConnection from 'nodemailer/lib/smtp-connection';
import { connectTcp } from '#base/http-client/connection.ts';
import { HttpClientError, problemOf } from '#base/http-client/errors.ts';
import { blankOut, printable } from '#base/http-client/redaction.ts';
import { Canceller } from '#base/lib/cancellation.ts';
import { AdaptiveTimeout } from '#base/lib/net/adaptive-timeout.ts';
import { tlsOptionsFor, type TlsSettings } from '#base/lib/net/trusted-roots.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Confirmation, DeliveryResult } from '#base/ports/notifier.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Mail } from './mail.ts';
import { loadNodemailer } from './nodemailer.ts';

export interface SmtpServer {
  readonly host: string;
  readonly port: number;
  /** True if TLS is used from the first byte, and false if it starts with STARTTLS. */
  readonly isImplicitTls: boolean;
  /** Whether to give up if the server does not offer STARTTLS. */
  readonly requireTls: boolean;
  readonly tls: TlsSettings;
  /** The name of this client in EHLO. */
  readonly hello: string;
  readonly login: SmtpLogin | null;
}

export interface SmtpLogin {
  readonly user: string;
  /** The password for the PLAIN and LOGIN methods, or empty. */
  readonly password: string;
  /** The secret for the CRAM-MD5 method, or empty. */
  readonly secret: string;
  /** The authorization identity for the PLAIN method. It is nearly always empty. */
  readonly identity: string;
}

/** A recipient that the server has not accepted. */
export interface Refusal {
  readonly address: string;
  readonly status: number;
  readonly answer: string;
}

/** The result of a session. Both lists are empty unless the outcome for every recipient is known. */
export interface SessionResult {
  readonly result: DeliveryResult;
  readonly accepted: readonly string[];
  readonly refusals: readonly Refusal[];
}

/**
 * The timeout for everything before the message itself. It is generous, because mail servers delay unknown clients on
 * purpose.
 */
const PRELUDE_MS_MAX = 30_000;
const timeout = new AdaptiveTimeout({ longMs: 120_000, remembersMs: 24 * 60 * 60_000 });

/**
 * The timeout for the whole session, which fits into the five minutes that an attempt may take. A server may scan a
 * message for minutes before it replies, and giving up then would cause a duplicate (RFC 5321, 4.5.3.2.6).
 */
const SESSION_MS_MAX = 280_000;

/** How many characters of a server's reply are kept in the detail of an outcome. */
const DETAIL_LENGTH_MAX = 512;

/** Connects and completes the SMTP greeting. If that fails, rejects with an error that contains no secret. */
export async function openSession(
  { host, port, isImplicitTls, requireTls, tls, hello, login }: SmtpServer,
  clock: Clock,
  signal: Cancellation,
): Promise<SMTPConnection> {
  const nodemailer = await loadNodemailer();
  const usesTls = isImplicitTls || requireTls;
  const options: ConnectionOptions = usesTls ? await tlsOptionsFor(host, tls) : {};
  // Open the socket here, because nodemailer would query DNS before it reads the hosts file.
  const socket = await connectTcp({ host, port }, clock, signal).catch((error: unknown) => {
    throw signal.aborted ? error : new Error(`cannot reach ${host}:${port}: ${problemOf(error)}`);
  });
  const connection = new nodemailer.SMTPConnection({
    // Nodemailer sends this name for SNI, unless it is an IP address.
    host: options.host ?? host,
    port,
    connection: socket,
    secure: isImplicitTls,
    requireTLS: requireTls && !isImplicitTls,
    ignoreTLS: !usesTls,
    name: hello,
    tls: options,
    connectionTimeout: SESSION_MS_MAX,
    greetingTimeout: SESSION_MS_MAX,
    socketTimeout: SESSION_MS_MAX,
    socketCloseTimeout: 0,
    customAuth: {
      PLAIN: (context) => context.sendCommand(plainCommand(login)).then(checkLoginReply),
    },
  });
  // Ignore errors between two commands, when nothing is listening for them. The next command finds the connection
  // closed.
  connection.on('error', () => undefined).once('end', () => socket.destroy());
  await runOperation(connection, signal, (done) => connection.connect(done));
  return connection;
}

/** The fields that nodemailer sets on the result of a send, and on its errors. */
interface Report {
  readonly response?: string | undefined;
  readonly responseCode?: number | undefined;
  readonly accepted?: readonly string[];
  readonly recipient?: string | undefined;
  readonly rejectedErrors?: readonly Report[] | undefined;
}

/** Sends the mail. Never rejects. */
export async function sendMail(
  mail: Mail,
  server: SmtpServer,
  confirm: () => Promise<Confirmation>,
  clock: Clock,
  signal: Cancellation,
): Promise<SessionResult> {
  const { host, port, login } = server;
  const secrets = login === null ? [] : [login.password, login.secret];
  const say = (error: unknown): string => {
    const words = error instanceof Error ? error.message : String(error);
    return printable(blankOut(words, secrets).slice(0, DETAIL_LENGTH_MAX));
  };
  const sent = (result: DeliveryResult, report: Report = {}): SessionResult => ({
    result,
    accepted: report.accepted ?? [],
    refusals: (report.rejectedErrors ?? []).map(({ recipient = '', response = '' }) => {
      return { address: recipient, status: codeOf(response), answer: say(response) };
    }),
  });
  const ends = new Canceller(signal);
  const onLate = (limitMs: number): void =>
    ends.abort(new HttpClientError(`no answer within ${limitMs} ms`));
  const endPrelude = timeout.start(`${host}:${port}`, PRELUDE_MS_MAX, clock, onLate);
  const endSession = clock.after(SESSION_MS_MAX, () => onLate(SESSION_MS_MAX));
  let connection: SMTPConnection | undefined;
  let isWhole = false;
  try {
    connection = await openSession(server, clock, ends);
    const open = connection;
    if (login !== null) await logIn(open, server, login, ends);
    const message = new Message(mail.bytes, confirm, () => {
      isWhole = true;
      endPrelude();
    });
    if (!(await message.confirmed())) return sent(retry('leadership was not confirmed', true));
    const report = await runOperation<Report>(open, ends, (done) =>
      open.send({ from: mail.from, to: [...mail.to] }, message, done),
    );
    const { response = '' } = report;
    const status = codeOf(response);
    return sent({ result: 'delivered', status, detail: say(response), connected: true }, report);
  } catch (error) {
    const { responseCode: status = 0, rejectedErrors = [] } = error as Report;
    const connected = connection !== undefined;
    if (isWhole && status === 0) {
      const detail = `${host} may have taken it: ${say(error)}`;
      return sent({ result: 'unknown', status, detail, connected });
    }
    const isEachRefused = rejectedErrors.length === mail.to.length;
    return sent(
      { ...retry(say(error), connected), status },
      isEachRefused ? { rejectedErrors } : {},
    );
  } finally {
    endPrelude();
    endSession();
    ends.release();
    connection?.close();
  }
}

function retry(detail: string, connected: boolean): DeliveryResult {
  return { result: 'retry', status: 0, detail, connected };
}

/**
 * The message as a stream. Nodemailer reads it when the server is ready for the data, and leadership is checked at that
 * moment.
 */
class Message extends Readable {
  readonly #bytes: Buffer;
  readonly #confirm: () => Promise<Confirmation>;
  readonly #onEnd: () => void;
  #confirmation: Confirmation | null = null;

  constructor(bytes: Buffer, confirm: () => Promise<Confirmation>, onEnd: () => void) {
    super();
    this.#bytes = bytes;
    this.#confirm = confirm;
    this.#onEnd = onEnd;
  }

  /** Resolves to whether this node still leads. Gets a new confirmation if the last one has expired. */
  async confirmed(): Promise<boolean> {
    if (this.#confirmation?.isFresh() !== true) this.#confirmation = await this.#confirm();
    return this.#confirmation.isFresh();
  }

  override _read(): void {
    this.confirmed().then(
      (isLeading) => {
        if (!isLeading) {
          this.destroy(new Error('leadership was not confirmed when the server took the message'));
          return;
        }
        this.#onEnd();
        this.push(this.#bytes);
        this.push(null);
      },
      (error: unknown) => this.destroy(error as Error),
    );
  }
}

/** Authenticates with the first method that the server offers and for which credentials are configured. */
async function logIn(
  connection: SMTPConnection,
  { host }: SmtpServer,
  login: SmtpLogin,
  signal: Cancellation,
): Promise<void> {
  const [, list] = /^250[ -]AUTH[ =](.*)$/im.exec(connection.lastServerResponse || '') ?? [];
  // If the server offers no authentication, send without it.
  if (list === undefined) return;
  const { user, password, secret } = login;
  const method = list
    .trim()
    .split(/\s+/)
    .map((each) => each.toUpperCase())
    .find((each) => {
      if (each === 'CRAM-MD5') return secret !== '';
      return (each === 'PLAIN' || each === 'LOGIN') && password !== '';
    });
  if (method === undefined) {
    throw new Error(`${host} offers ${list.trim()}, for which there is no password or secret`);
  }
  const isLocal = /^(?:localhost|127\.0\.0\.1|::1)$/.test(host);
  if (method !== 'CRAM-MD5' && !connection.secure && !isLocal) {
    throw new Error('a password is not sent without TLS');
  }
  const pass = method === 'CRAM-MD5' ? secret : password;
  await runOperation(connection, signal, (done) => connection.login({ method, user, pass }, done));
}

function plainCommand(login: SmtpLogin | null): string {
  const { identity, user, password } = login ?? { identity: '', user: '', password: '' };
  return `AUTH PLAIN ${Buffer.from(`${identity}\0${user}\0${password}`).toString('base64')}`;
}

function checkLoginReply({
  status,
  response,
}: {
  readonly status: number;
  readonly response: string;
}) {
  if (status === 235) return;
  throw Object.assign(new Error(`Invalid login: ${response}`), { responseCode: status });
}

function codeOf(response: string): number {
  return Number(/^\d{3}/.exec(response)?.[0] ?? 0);
}

/**
 * Runs one nodemailer operation as a promise. It also rejects if the connection fails or ends, or if `signal` is
 * aborted.
 */
function runOperation<T>(
  connection: SMTPConnection,
  signal: Cancellation,
  run: (done: (error?: Error | null, value?: T) => void) => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const onError = (error: unknown): void => {
      signal.removeEventListener('abort', onAbort);
      reject(error);
    };
    const onAbort = (): void => {
      // Reject before closing, or the error would say that the server closed the connection.
      onError(signal.reason);
      connection.close();
    };
    connection.once('error', onError);
    connection.once('end', () => onError(new Error('the server closed the connection')));
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) {
      onAbort();
      return;
    }
    run((error, value) => {
      signal.removeEventListener('abort', onAbort);
      if (error === undefined || error === null) resolve(value as T);
      else reject(error);
    });
  });
}
