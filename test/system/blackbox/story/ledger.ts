/** The servers that Tocsin watches in the story, and a ledger of their breaches and of the pages that these cause. */

import { connect } from 'node:net';
import { onTestFinished } from 'vitest';
import { thorough } from '../../../support/thorough.ts';
import type { Receiver } from '../program.ts';
import { waitFor } from './waiting.ts';

const BREACH_MS = 30_000;
const ROUND_MS = thorough(1_000, 3_000);
/**
 * In the short form, which must pass on an overloaded machine, a breach goes on until it has paged. A member that
 * swallows readings still fails the story, because each fault lasts until its breaches have paged.
 */
const WAITS_FOR_PAGE = thorough(false, true);
/** So many series that the relay gives some to every member. */
const STORM_SERIES = 30;

interface Breach {
  readonly series: string;
  /** The step of the story in which the breach began. */
  readonly step: string;
  readonly beganAtMs: number;
  isOver: boolean;
}

/** Sends a reading of each server in every round. While the ledger is open, each round also begins one more breach. */
export class Ledger {
  readonly #receiver: Receiver;
  readonly #breaches: Breach[] = [];
  #step: string | null = null;

  constructor(receiver: Receiver, relayPort: number) {
    this.#receiver = receiver;
    const relay = connect(relayPort, '127.0.0.1');
    const timer = setInterval(() => {
      this.#beginBreaches(1);
      relay.write(this.#lines());
    }, ROUND_MS);
    onTestFinished(() => {
      clearInterval(timer);
      relay.destroy();
    });
  }

  get breachCount(): number {
    return this.#breaches.length;
  }

  /** Opens the ledger if it is closed, and begins a storm of breaches. Further breaches are noted under `step`. */
  beginStep(step: string): void {
    this.#step = step;
    this.#beginBreaches(STORM_SERIES);
  }

  /** Begins no further breach until the next step. */
  close(): void {
    this.#step = null;
  }

  /** Waits until each breach that has begun so far has paged. */
  async untilAllPaged(): Promise<void> {
    const owed = [...this.#breaches];
    await waitFor('every breach has paged', () => {
      const pages = this.#pages();
      const unpaged = owed.filter(({ series }) => !pages.has(series));
      return unpaged.length === 0 || unpaged.map(textOf);
    });
  }

  /** Returns the breaches that have paged more than once, not counting the copies that are marked as such. */
  pagedTwice(): readonly string[] {
    const pages = this.#pages();
    return this.#breaches.filter(({ series }) => (pages.get(series) ?? 0) > 1).map(textOf);
  }

  #beginBreaches(count: number): void {
    const step = this.#step;
    if (step === null) return;
    for (let i = 0; i < count; i++) {
      const series = `servers.web${this.#breaches.length}.cpu`;
      this.#breaches.push({ series, step, beganAtMs: performance.now(), isOver: false });
    }
  }

  #lines(): string {
    const pages = this.#pages();
    const seconds = Math.floor(Date.now() / 1_000);
    let lines = '';
    for (const breach of this.#breaches) {
      const hasLasted = performance.now() - breach.beganAtMs >= BREACH_MS;
      breach.isOver ||= hasLasted && (pages.has(breach.series) || !WAITS_FOR_PAGE);
      lines += `${breach.series} ${breach.isOver ? 10 : 99} ${seconds}\n`;
    }
    return lines;
  }

  /** Returns the number of unmarked pages for each series that has paged. It is 0 if only a marked copy has arrived. */
  #pages(): ReadonlyMap<string, number> {
    const pages = new Map<string, number>();
    for (const { groupLabels, headers, status } of this.#receiver.notifications) {
      if (status !== 'firing') continue;
      const series = groupLabels['series'] ?? '';
      const isMarked = headers['tocsin-possible-duplicate'] !== undefined;
      pages.set(series, (pages.get(series) ?? 0) + (isMarked ? 0 : 1));
    }
    return pages;
  }
}

function textOf({ series, step }: Breach): string {
  return `${series} (${step})`;
}
