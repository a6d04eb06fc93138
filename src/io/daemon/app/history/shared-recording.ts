/**
 * Keeps one recording open for the queries of the history thread, because opening a long recording takes longer than
 * reading a few minutes of it.
 */

import type { ManifestHead } from '#base/ports/snapshots.ts';
import { openRecording, type OpenedRecording } from '#replay/recording/recording.ts';

/** A recording is reopened after this time. While it is open it sees new entries, but not that segments were closed. */
const REOPEN_MS = 60_000;

interface Shared {
  readonly opened: Promise<OpenedRecording>;
  /** The time of `performance.now()` from which new queries get a new recording. */
  expiresAtMs: number;
  /** The number of queries that use the recording, plus one until a newer recording replaces it. */
  references: number;
}

export class SharedRecording {
  readonly #directory: string;
  #newest: Shared | null = null;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Returns the recording, which stays open at least until `ended` resolves. The caller must not close it. */
  async until(ended: Promise<void>, heads?: readonly ManifestHead[]): Promise<OpenedRecording> {
    const nowMs = performance.now();
    if (this.#newest === null || nowMs >= this.#newest.expiresAtMs) {
      if (this.#newest !== null) release(this.#newest);
      const opened = openRecording(this.#directory, heads).catch(
        (error: unknown) =>
          ({ ok: false, code: 'refused', message: (error as Error).message }) as const,
      );
      this.#newest = { opened, expiresAtMs: nowMs + REOPEN_MS, references: 1 };
    }
    const shared = this.#newest;
    shared.references++;
    void ended.then(() => release(shared));
    const opened = await shared.opened;
    if (!opened.ok) shared.expiresAtMs = 0;
    return opened;
  }
}

function release(shared: Shared): void {
  if (--shared.references > 0) return;
  void shared.opened.then((opened) => (opened.ok ? opened.recording.close() : undefined));
}
