/**
 * Implements `--web-config`: reads the file and the files that it names, and applies changes to the HTTP server.
 *
 * Guarantees:
 * - An invalid file changes nothing, and is reported with the position of the problem.
 * - A file that is still being written is not used, and a change during a reload causes another reload.
 * - Removing TLS or authentication requires a restart. A change of the files cannot do it.
 */

import { constants, createHash } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import type { Clock, Logger } from '#base/ports/system.ts';
import { readConfigText } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import { proxyGrantWarnings } from '#config/web-sign-in.ts';
import {
  readWebFile,
  type WebOidc,
  type WebSource,
  type WebTls,
  type WebToken,
} from '#config/web.ts';
import {
  asksCertificate,
  requiresAuthentication,
  type TlsSettings,
  type WebSettings,
} from '../../http/auth/web-settings.ts';
import type { FailedReload, Reloaded } from '../../http/modules.ts';
import { warnOfReaders } from '../cluster/secret-file.ts';
import { StartupError } from '../process/startup-error.ts';
import { fileStamp } from './auto-reload.ts';

const FLAG = '--web-config';
/** How often the files are polled. A change is applied once they were the same at two consecutive polls. */
const CHECK_EVERY_MS = 1_000;
/** Shorter tokens can be guessed. */
const TOKEN_CHARACTERS_MIN = 16;

const BLOCKS_START =
  'the running web configuration stays, but this node cannot start again until the file is fixed';

type Read =
  | {
      readonly ok: true;
      readonly settings: WebSettings;
      readonly files: readonly string[];
      /** The stamps of the files, each taken before its file was read. */
      readonly stamp: string;
      /** The files that only their owner should be able to read. */
      readonly secretFiles: readonly string[];
      readonly warnings: readonly string[];
    }
  | { readonly ok: false; readonly message: string };

export interface WebAccessModules {
  readonly clock: Pick<Clock, 'after' | 'now'>;
  readonly logger: Logger;
}

export class WebAccess {
  readonly #file: string;
  readonly #modules: WebAccessModules;
  #settings: WebSettings;
  #files: readonly string[];
  /** The stamp of the files that the last reload read, whether or not it applied them. */
  #tried: string;
  /** Reloads run one after another, so that the reload that finishes last has read the newest files. */
  #lastReload: Promise<unknown> = Promise.resolve();
  #secretFiles: readonly string[];
  #use: (settings: WebSettings) => void = () => undefined;
  #cancelPoll: () => void = () => undefined;
  #isClosed = false;
  #failedReload: FailedReload | null = null;

  private constructor(
    file: string,
    read: Extract<Read, { readonly ok: true }>,
    modules: WebAccessModules,
  ) {
    this.#file = file;
    this.#settings = read.settings;
    this.#files = read.files;
    this.#tried = read.stamp;
    this.#secretFiles = read.secretFiles;
    this.#modules = modules;
  }

  /** Reads the file. Rejects with a {@link StartupError} that lists all its problems. */
  static async open(
    file: string,
    modules: WebAccessModules,
    hasAccounts = false,
  ): Promise<WebAccess> {
    const read = await readWebSettings(file, hasAccounts);
    if (!read.ok) throw new StartupError(read.message);
    const access = new WebAccess(file, read, modules);
    await access.#warn(read.warnings);
    return access;
  }

  get path(): string {
    return this.#file;
  }

  get settings(): WebSettings {
    return this.#settings;
  }

  /** The latest failed reload, or null if a later reload has succeeded. */
  get failedReload(): FailedReload | null {
    return this.#failedReload;
  }

  /** Starts polling the files, and calls `use` with the new settings after each change. */
  async follow(use: (settings: WebSettings) => void): Promise<void> {
    this.#use = use;
    this.#schedulePoll(await this.#stamp());
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelPoll();
  }

  /** Reads the files again, whether they have changed or not. */
  reload(): Promise<Reloaded> {
    const reloaded = this.#lastReload.then(() => this.#reload());
    this.#lastReload = reloaded.catch(() => undefined);
    return reloaded;
  }

  async #reload(): Promise<Reloaded> {
    this.#tried = await this.#stamp();
    const read = await readWebSettings(this.#file, this.#settings.hasAccounts);
    const problem = read.ok ? this.#weakness(read.settings) : `${read.message}\n${BLOCKS_START}`;
    if (!read.ok || problem !== null) {
      const message = problem ?? '';
      const at = this.#modules.clock.now();
      this.#failedReload = { file: 'web-config', at, result: 'refused', problems: message };
      this.#modules.logger.error('web configuration refused: the running one stays', {
        problems: message,
      });
      return { ok: false, message };
    }
    const ofFile = [...read.warnings, ...newAdminWarnings(this.#settings, read.settings)];
    this.#failedReload = null;
    this.#settings = read.settings;
    this.#files = read.files;
    this.#tried = read.stamp;
    this.#secretFiles = read.secretFiles;
    if (!this.#isClosed) this.#use(read.settings);
    await this.#warn(ofFile);
    this.#modules.logger.info('web configuration applied', { file: this.#file });
    const warnings = [...ofFile, ...this.#grantWarnings()];
    return { ok: true, ...(warnings.length > 0 && { warnings }) };
  }

  #grantWarnings(): readonly string[] {
    const { proxyAuth } = this.#settings;
    return proxyAuth === null ? [] : proxyGrantWarnings(proxyAuth);
  }

  #warn(warningsOfFile: readonly string[]): Promise<void> {
    for (const warning of warningsOfFile)
      this.#modules.logger.warn('web configuration', { warning });
    for (const warning of this.#grantWarnings())
      this.#modules.logger.warn('a grant matches nobody', { file: this.#file, warning });
    const what = 'a key or token of the web configuration';
    return warnOfReaders(what, this.#secretFiles, this.#modules.logger);
  }

  /** Returns an error message if `next` would remove a protection, otherwise null. */
  #weakness(next: WebSettings): string | null {
    const lost = [
      ...(this.#settings.tls !== null && next.tls === null ? ['TLS'] : []),
      ...(asksCertificate(this.#settings) && !asksCertificate(next)
        ? ['client certificate authentication']
        : []),
      ...(requiresAuthentication(this.#settings) && !requiresAuthentication(next)
        ? [hasSignIn(this.#settings) ? 'all authentication' : 'all users and tokens']
        : []),
    ];
    if (lost.length === 0) return null;
    return `${this.#file}: removing ${lost.join(' and ')} requires a restart`;
  }

  #schedulePoll(seenBefore: string): void {
    this.#cancelPoll = this.#modules.clock.after(CHECK_EVERY_MS, () => {
      void this.#poll(seenBefore);
    });
  }

  async #poll(seenBefore: string): Promise<void> {
    const seen = await this.#stamp();
    const isNew = seen !== this.#tried && seen === seenBefore;
    if (isNew && !this.#isClosed) await this.reload();
    if (!this.#isClosed) this.#schedulePoll(seen);
  }

  async #stamp(): Promise<string> {
    return (await Promise.all(this.#files.map(fileStamp))).join(',');
  }
}

/** Warns if a reload has removed all of `basic_auth_scopes`. The new file alone looks like a plain file of Alertmanager. */
function newAdminWarnings(before: WebSettings, { users }: WebSettings): readonly string[] {
  if ([...users.values()].some(({ hasDefaultScopes }) => hasDefaultScopes !== true)) return [];
  return [...users.keys()]
    .filter((user) => before.users.get(user)?.scopes.includes('admin') === false)
    .map(
      (user) =>
        `the user ${JSON.stringify(user)} has become an admin, because the file no longer has basic_auth_scopes (hint: restore the user's scopes, or remove the user from basic_auth_users)`,
    );
}

async function readWebSettings(file: string, hasAccounts: boolean): Promise<Read> {
  const ownStamp = await fileStamp(file);
  const source = await readConfigText(file, FLAG);
  if (!source.ok) return { ok: false, message: problemText(source.problem) };
  const read = readWebFile(source.value, file);
  if (!read.ok) return { ok: false, message: read.problems.map(problemText).join('\n') };
  const { oidc, tls, tokens, ...rest } = read.value;
  const files = new SourceFiles();
  const settings: WebSettings = {
    ...rest,
    hasAccounts,
    tls: tls === null ? null : await tlsSettings(tls, files),
    tokens: await tokenTable(tokens, files),
    oidc: oidc === null ? null : await oidcSettings(oidc, files),
  };
  if (files.problems.length > 0) return { ok: false, message: files.problems.join('\n') };
  const stamp = [ownStamp, ...files.stamps].join(',');
  const names = [file, ...files.names];
  const warnings = read.warnings.map(problemText);
  return { ok: true, settings, files: names, stamp, secretFiles: files.secrets, warnings };
}

/** Reads the files that the web configuration names, and collects their problems. */
class SourceFiles {
  readonly names: string[] = [];
  readonly stamps: string[] = [];
  /** The files in `names` that hold keys or tokens. */
  readonly secrets: string[] = [];
  readonly problems: string[] = [];

  async read(source: WebSource): Promise<string | null> {
    if ('text' in source) return source.text;
    this.names.push(source.file);
    this.stamps.push(await fileStamp(source.file));
    const text = await readConfigText(source.file, FLAG);
    if (text.ok) return text.value;
    // Only a problem of the encoding has a place in the file, and a hint that applies here.
    const { problem } = text;
    const message = 'lossy' in text ? problemText(problem) : `${source.file}: ${problem.message}`;
    return this.problem(source, message);
  }

  readSecret(source: WebSource): Promise<string | null> {
    if ('file' in source) this.secrets.push(source.file);
    return this.read(source);
  }

  problem({ at }: Pick<WebSource, 'at'>, message: string): null {
    this.problems.push(problemText({ ...at, message }));
    return null;
  }
}

async function tlsSettings(tls: WebTls, files: SourceFiles): Promise<TlsSettings | null> {
  const cert = await files.read(tls.certificate);
  const key = await files.readSecret(tls.key);
  const ca = tls.clientCa === null ? undefined : await files.read(tls.clientCa);
  if (cert === null || key === null || ca === null) return null;
  const context: SecureContextOptions = {
    cert,
    key,
    ...(ca === undefined ? {} : { ca }),
    minVersion: tls.minVersion,
    maxVersion: tls.maxVersion,
    ...(tls.ciphers === '' ? {} : { ciphers: tls.ciphers }),
    ...(tls.curves === '' ? {} : { ecdhCurve: tls.curves }),
    honorCipherOrder: tls.prefersServerCiphers,
    secureOptions: tls.prefersServerCiphers ? constants.SSL_OP_CIPHER_SERVER_PREFERENCE : 0,
  };
  try {
    createSecureContext({ cert, key });
  } catch (error) {
    const reason = (error as Error).message;
    return files.problem(tls.certificate, `invalid certificate or key: ${reason}`);
  }
  try {
    createSecureContext(context);
  } catch (error) {
    return files.problem(
      tls.clientCa ?? tls.certificate,
      `invalid TLS settings: ${(error as Error).message}`,
    );
  }
  const { clientAuth, clientSans } = tls;
  const said = JSON.stringify([context, clientAuth, clientSans]);
  const fingerprint = createHash('sha256').update(said).digest('hex');
  return { context, fingerprint, clientAuth, clientSans };
}

async function oidcSettings(oidc: WebOidc, files: SourceFiles): Promise<WebSettings['oidc']> {
  const clientSecret = (await files.readSecret(oidc.clientSecret))?.trim();
  if (clientSecret === undefined) return null;
  if (clientSecret !== '') return { ...oidc, clientSecret };
  return files.problem(oidc.clientSecret, "the file is empty: write the client's secret into it");
}

async function tokenTable(
  tokens: readonly WebToken[],
  files: SourceFiles,
): Promise<WebSettings['tokens']> {
  const table = new Map<string, Omit<WebToken, 'secret'>>();
  for (const { secret, ...token } of tokens) {
    const digest = 'sha256' in secret ? secret.sha256 : await digestOf(secret, files);
    if (digest === null) continue;
    const other = table.get(digest);
    if (other !== undefined) {
      files.problem(secret, `${token.name} and ${other.name} are the same token`);
    }
    table.set(digest, token);
  }
  return table;
}

async function digestOf(source: WebSource, files: SourceFiles): Promise<string | null> {
  const text = await files.readSecret(source);
  if (text === null) return null;
  const token = text.trim();
  if (token.length < TOKEN_CHARACTERS_MIN || /\s/.test(token)) {
    const rule = `a token must be one word of at least ${TOKEN_CHARACTERS_MIN} characters`;
    return files.problem(source, `${rule}: generate one with openssl rand -hex 32`);
  }
  return createHash('sha256').update(token).digest('hex');
}

function hasSignIn({ oidc, proxyAuth }: WebSettings): boolean {
  return oidc !== null || proxyAuth !== null;
}

/** Returns warnings if other machines can reach the HTTP port without proper protection. */
export function exposure(
  host: string,
  settings: WebSettings | null,
  isAdminLocal = false,
): string[] {
  if (/^(?:127\.|::1$|\[::1\]$|::ffff:127\.|localhost$)/.test(host)) return [];
  const access = isAdminLocal ? 'the scopes read, push and silence' : 'full access';
  if (settings === null) {
    return [
      `anyone who can reach the HTTP port has ${access}: set --accounts or --web-config FILE, see docs/guides/security.md`,
    ];
  }
  const { tls } = settings;
  return [
    ...(!requiresAuthentication(settings) && !asksCertificate(settings)
      ? [`--web-config defines no users, tokens or client CA: all clients have ${access}`]
      : []),
    ...(requiresAuthentication(settings) && tls === null
      ? ['passwords and tokens are sent unencrypted: add tls_server_config to --web-config']
      : []),
  ];
}
