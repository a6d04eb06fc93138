/**
 * Merges alike events that follow each other closely, so that a storm takes one line. The table of `tocsin replay`, the
 * report, the tab Events and the timeline of an incident use it. An event's `mergeKey` says which events are alike.
 */

/** Alike events share a run if each is at most this far from the event before it. */
const ALIKE_GAP_MS = 5 * 60_000;
/** The most kinds with an open run. Beyond this number, all runs end. */
const KINDS_MAX = 10_000;

/** The events may come oldest first or newest first. */
export class AlikeRuns<Run> {
  readonly #open = new Map<
    string,
    { readonly run: Run; readonly firstAt: number; lastAt: number }
  >();
  readonly #spanMs: number;

  /** With `spanMs`, a run ends this long after its first event, however closely the events follow each other. */
  constructor({ spanMs = Infinity } = {}) {
    this.#spanMs = spanMs;
  }

  /** Returns the run that an event of this kind joins. If there is no such run, `begin` creates it. */
  runOf(kind: string, at: number, begin: () => Run, gapMs = ALIKE_GAP_MS): Run {
    const open = this.#open.get(kind);
    if (
      open !== undefined &&
      Math.abs(at - open.lastAt) <= gapMs &&
      Math.abs(at - open.firstAt) < this.#spanMs
    ) {
      open.lastAt = at;
      return open.run;
    }
    if (this.#open.size >= KINDS_MAX) this.#open.clear();
    const run = begin();
    this.#open.set(kind, { run, firstAt: at, lastAt: at });
    return run;
  }

  /** Ends the run of one kind. The next event of that kind begins a new run. */
  end(kind: string): void {
    this.#open.delete(kind);
  }

  endAll(): void {
    this.#open.clear();
  }
}
