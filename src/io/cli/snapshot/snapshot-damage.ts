/**
 * Groups damage to a snapshot store by its cause. One flipped bit may damage hundreds of pages in every snapshot, and
 * is reported as a single line.
 */

import { counted } from '#base/lib/text/counted.ts';

/** The pages of one snapshot that were lost to one cause. This is the shape used in JSON output. */
export interface Damage {
  /** What is wrong with each of the pages, worded to follow the name of a page in a sentence. */
  readonly fault: string;
  readonly pages: number;
  /** The first few of the pages, each as its path followed by the hash of its chunk. */
  readonly examples: readonly string[];
}

/** A page that cannot be read. */
export interface LostPage {
  readonly path: string;
  readonly hash: string;
  readonly fault: string;
}

const EXAMPLES_MAX = 5;

/** Groups the lost pages of one snapshot by cause. */
export function damageOf(lost: readonly LostPage[]): readonly Damage[] {
  const groups = Map.groupBy(lost, ({ fault }) => withoutOffset(fault));
  return [...groups].map(([fault, pages]) => ({
    fault,
    pages: pages.length,
    examples: pages.slice(0, EXAMPLES_MAX).map(({ path, hash }) => `${path} ${hash}`),
  }));
}

/** Removes the byte offset from a fault. Faults that have the same cause differ only in that offset. */
function withoutOffset(fault: string): string {
  return fault.replace(/, at byte \d+/, '');
}

interface Cause {
  /** A sentence about the first page or manifest that was found with this cause. */
  readonly first: string;
  /** The keys of all chunks or manifests that were lost to this cause. */
  readonly things: Set<string>;
  readonly snapshots: Set<number>;
  readonly noun: 'page' | 'manifest';
}

/** The maximum number of causes printed. A completely damaged store has one cause for each of its files. */
const LINES_MAX = 20;

export class DamageReport {
  readonly #causes = new Map<string, Cause>();
  readonly #sentences: string[] = [];

  get isEmpty(): boolean {
    return this.#causes.size === 0 && this.#sentences.length === 0;
  }

  /** Records damage that concerns the whole store, not a particular page or manifest. */
  addSentence(sentence: string): void {
    this.#sentences.push(sentence);
  }

  addPage(snapshot: number, { path, hash, fault }: LostPage): void {
    const first = `page ${path}, chunk ${hash}, ${fault}`;
    this.#add({ noun: 'page', fault, first, thing: `${path} ${hash}`, snapshot });
  }

  /** Records an unusable manifest. `problem` begins with the name of the snapshot and a colon. */
  addManifest(snapshot: number, problem: string): void {
    const fault = problem.slice(problem.indexOf(':') + 1);
    this.#add({ noun: 'manifest', fault, first: problem, thing: String(snapshot), snapshot });
  }

  /** Returns a line for each cause, which also says how much was lost to it. */
  lines(): readonly string[] {
    const lines = [...this.#sentences, ...[...this.#causes.values()].map(causeText)];
    const more = lines.length - LINES_MAX;
    const shown = lines.slice(0, LINES_MAX).map((line) => `damaged: ${line}`);
    return more > 0 ? [...shown, `damaged: and ${more} more of these kinds`] : shown;
  }

  #add(one: {
    readonly noun: Cause['noun'];
    readonly fault: string;
    readonly first: string;
    readonly thing: string;
    readonly snapshot: number;
  }): void {
    const key = `${one.noun} ${withoutOffset(one.fault)}`;
    let cause = this.#causes.get(key);
    if (cause === undefined) {
      const { first, noun } = one;
      this.#causes.set(key, (cause = { first, noun, things: new Set(), snapshots: new Set() }));
    }
    cause.things.add(one.thing);
    cause.snapshots.add(one.snapshot);
  }
}

function causeText({ first, noun, things, snapshots }: Cause): string {
  const more = things.size - 1;
  const others = more === 0 ? '' : `, and ${counted(more, `more ${noun}`)} with it`;
  return `${first}${others} (${snapshotsText([...snapshots])})`;
}

/** Returns a phrase such as `in snapshot 12` or `in 2 snapshots: 12 to 14`. */
function snapshotsText(indexes: readonly number[]): string {
  const [first = 0] = indexes;
  if (indexes.length === 1) return `in snapshot ${first}`;
  // `Math.min(...indexes)` is avoided, because there may be more indexes than a call can take as arguments.
  const low = indexes.reduce((min, index) => Math.min(min, index), first);
  const high = indexes.reduce((max, index) => Math.max(max, index), first);
  return `in ${indexes.length} snapshots: ${low} to ${high}`;
}
