/**
 * Compares the configuration file on disk with the configuration that the cluster has applied, for the status.
 *
 * Requests that overlap share one read of the file. It parses the two texts only if they differ, and only
 * once. Comments, layout and the order of keys are no difference. Templates and rule files are not compared.
 */

import type { Clock } from '#base/ports/system.ts';
import { readConfigText } from '#config/files/file.ts';
import type { FileDifference } from '../../http/modules.ts';
import type { ConfigThread } from './config-thread.ts';

/** How long a caller waits for a slow disk or a long file, before it gets the previous answer. */
const WAIT_MS = 1_000;

export class FileOnDisk {
  readonly #file: string;
  readonly #clock: Clock;
  readonly #thread: Pick<ConfigThread, 'ask'>;
  #last: { readonly applied: string; readonly difference?: FileDifference } | undefined;
  /** The last two texts that were parsed, and whether they have the same settings. */
  #parsed = { text: '', applied: '', isSame: true };
  /** Settles when the running comparison ends, or when it has taken {@link WAIT_MS}. */
  #running: Promise<void> | undefined;

  constructor(file: string, clock: Clock, thread: Pick<ConfigThread, 'ask'>) {
    this.#file = file;
    this.#clock = clock;
    this.#thread = thread;
  }

  /** `applied` is the text of the applied configuration. Returns undefined if no difference is known. */
  async differenceTo(applied: string): Promise<FileDifference | undefined> {
    await (this.#running ??= this.#begin(applied));
    return this.#last?.applied === applied ? this.#last.difference : undefined;
  }

  #begin(applied: string): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#clock.after(WAIT_MS, resolve);
      void this.#compare(applied).then((difference) => {
        this.#last = { applied, ...(difference && { difference }) };
        this.#running = undefined;
        cancel();
        resolve();
      });
    });
  }

  async #compare(applied: string): Promise<FileDifference | undefined> {
    const read = await readConfigText(this.#file, '--config').catch(() => null);
    if (!read?.ok) return 'unreadable';
    const text = read.value;
    if (text === applied) return undefined;
    if (this.#parsed.text !== text || this.#parsed.applied !== applied) {
      const hashes = [text, applied].map((each) =>
        this.#thread.ask('settingsHash', each).catch(() => null),
      );
      const [own, other] = await Promise.all(hashes);
      this.#parsed = { text, applied, isSame: own !== null && own === other };
    }
    return this.#parsed.isSame ? undefined : 'differs';
  }
}
