/**
 * Reads the file of `--cluster-secret-file` at startup, on SIGHUP and whenever the file changes.
 *
 * If the file becomes unreadable or holds no secret while the node runs, the node keeps its current secrets.
 */

import { readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { decodeText, textProblemLine } from '#base/lib/text/text.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { sharedGroupOf } from '#storage/disk/private-files.ts';
import type { FailedReload } from '../../http/modules.ts';
import { parseSecrets } from '../../net/secret.ts';
import { StartupError } from '../process/startup-error.ts';

/** Returns the secrets in `file`. Rejects with a {@link StartupError} that names the flag. */
export async function readSecretFile(file: string): Promise<readonly string[]> {
  try {
    return secretsIn(await readFile(file), file);
  } catch (error) {
    throw new StartupError(
      `--cluster-secret-file ${file} cannot be used: ${(error as Error).message}.`,
    );
  }
}

/** Also accepts a file that is not valid text, because random bytes are a good secret. */
function secretsIn(bytes: Buffer, file: string): readonly string[] {
  const text = decodeText(bytes);
  if (text.ok) return parseSecrets(text.value);
  try {
    return parseSecrets(bytes.toString());
  } catch (error) {
    // UTF-16 without a byte order mark ends in a line of one zero byte, which would be reported as a short secret.
    throw text.lossy === undefined ? new Error(textProblemLine(file, text)) : error;
  }
}

/** Warns about each of `files` that users other than its owner can read. `what` names the secret in the warning. */
export async function warnOfReaders(
  what: string,
  files: readonly string[],
  logger: Logger,
): Promise<void> {
  for (const file of files) {
    const found = await stat(file).catch(() => null);
    if (found === null || (found.mode & 0o077) === 0) continue;
    // Do not warn if another user, such as root, owns the file and shares it through its group or on a Kubernetes
    // volume with `fsGroup`.
    const isProvided =
      (found.mode & 0o007) === 0 || (await sharedGroupOf(path.dirname(file))) === found.gid;
    if (isProvided && found.uid !== process.getuid?.()) continue;
    logger.warn(`${what} is readable by users other than its owner`, {
      file,
      hint: `chmod 600 ${file}`,
    });
  }
}

/** The file is polled, because file watching can miss a rename, or a change on a network disk or in a container. */
const CHECK_EVERY_MS = 5_000;

export interface SecretFileOptions {
  readonly file: string;
  readonly secrets: readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onChange: (secrets: readonly string[]) => void;
}

export class SecretFile {
  readonly #options: SecretFileOptions;
  #secrets: string;
  #failedReload: FailedReload | null = null;
  #cancel: () => void = () => undefined;
  #isStopped = false;

  constructor(options: SecretFileOptions) {
    this.#options = options;
    this.#secrets = JSON.stringify(options.secrets);
    this.#schedulePoll();
  }

  /** The latest failure to read the file, or null if the latest read succeeded. */
  get failedReload(): FailedReload | null {
    return this.#failedReload;
  }

  /** Reads the file now. */
  async reload(): Promise<void> {
    const { clock, file, logger, onChange } = this.#options;
    try {
      const secrets = await readSecretFile(file);
      if (this.#isStopped) return;
      this.#failedReload = null;
      const text = JSON.stringify(secrets);
      if (text === this.#secrets) return;
      this.#secrets = text;
      onChange(secrets);
      logger.info('secret of the cluster changed', { file, accepted: secrets.length });
    } catch (error) {
      const message = `${(error as Error).message}\nthis node cannot start again until the file is fixed`;
      if (message === this.#failedReload?.problems) return;
      logger.error('cluster secret reload failed; keeping the previous secret', {
        problem: message,
      });
      const at = clock.now();
      this.#failedReload = {
        file: 'cluster-secret-file',
        at,
        result: 'refused',
        problems: message,
      };
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  #schedulePoll(): void {
    this.#cancel = this.#options.clock.after(CHECK_EVERY_MS, () => {
      void this.reload().finally(() => {
        if (!this.#isStopped) this.#schedulePoll();
      });
    });
  }
}
