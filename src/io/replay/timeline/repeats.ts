/**
 * Combines repeated events of a timeline: the same decision at each tick, the same answer at each
 * attempt.
 *
 * Promise: the first two are shown where they happened; the others are one row, at the position of the last of them. What
 * is kept is bounded by {@link RUNS_MAX}.
 */

import type { Muted } from '../../../commands/decisions.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** Consecutive events with the same subject and text. */
interface Run {
  times: number;
  /** How many are not shown. */
  hidden: number;
  since: number;
  last: TimelineEvent;
}

/** An event, and the number of combined ones; `since` is the time of the first. */
export interface Repeated {
  readonly event: TimelineEvent;
  readonly times: number;
  readonly since: number;
}

const SHOWN = 2;
const RUNS_MAX = 10_000;

export class Repeats {
  readonly #runs = new Map<string, Run>();

  /** What is to be shown now. */
  *take(event: TimelineEvent): Generator<Repeated> {
    const key = runKeyOf(event);
    if (key === null) {
      yield { event, times: 1, since: event.at };
      return;
    }
    // What follows a delivery is about another message, even where it says the same.
    if (event.what === 'accepted' || (event.what === 'outcome' && event.result === 'delivered')) {
      for (const what of ['outcome', 'attempt', 'decided']) {
        yield* this.#endRun(`${what} ${event.integration} ${event.group}`);
      }
    }
    const run = this.#runs.get(key);
    if (run !== undefined && saysTheSame(run.last, event)) {
      run.times++;
      run.last = event;
      if (run.times <= SHOWN) yield { event, times: 1, since: event.at };
      else if (run.hidden++ === 0) run.since = event.at;
      return;
    }
    if (run !== undefined) yield* hiddenOf(run);
    if (run === undefined && this.#runs.size >= RUNS_MAX) yield* this.end();
    this.#runs.set(key, { times: 1, hidden: 0, since: event.at, last: event });
    yield { event, times: 1, since: event.at };
  }

  *#endRun(key: string): Generator<Repeated> {
    const run = this.#runs.get(key);
    this.#runs.delete(key);
    if (run !== undefined) yield* hiddenOf(run);
  }

  /** What was held back. */
  *end(): Generator<Repeated> {
    const runs = [...this.#runs.values()].sort((a, b) => a.last.index - b.last.index);
    for (const run of runs) yield* hiddenOf(run);
    this.#runs.clear();
  }
}

function* hiddenOf({ hidden, last, since }: Run): Generator<Repeated> {
  if (hidden > 0) yield { event: last, times: hidden, since };
}

/** The subject of an event, if its kind can repeat. */
function runKeyOf(event: TimelineEvent): string | null {
  switch (event.what) {
    case 'notify':
    case 'withhold':
      return `decided ${event.integration} ${event.group}`;
    case 'attempt':
    case 'outcome':
    case 'replaced':
      return `${event.what} ${event.integration} ${event.group}`;
    default:
      return null;
  }
}

function saysTheSame(a: TimelineEvent, b: TimelineEvent): boolean {
  switch (a.what) {
    case 'notify':
    case 'withhold':
      return (
        a.what === b.what &&
        a.reason === b.reason &&
        a.via?.step === b.via?.step &&
        isSameList(a.firing, b.firing) &&
        isSameList(a.resolved, b.resolved) &&
        isSameList(a.muted.map(mutedText), b.muted.map(mutedText))
      );
    case 'attempt':
      return a.what === b.what && a.notification === b.notification;
    case 'outcome':
      return (
        a.what === b.what &&
        a.result !== 'delivered' &&
        a.result === b.result &&
        a.status === b.status &&
        a.detail === b.detail
      );
    case 'replaced':
      return a.what === b.what && a.cause === b.cause;
    default:
      return false;
  }
}

function mutedText({ by, fingerprint }: Muted): string {
  return `${fingerprint} ${by.join()}`;
}

/** A group may have hundreds of thousands of alerts, at each of its ticks: nothing is copied. */
function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((each, i) => each === b[i]);
}
