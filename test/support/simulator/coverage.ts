/**
 * Counts how often simulated clusters have reached each interesting condition. A count of zero shows that the runs
 * never test that condition.
 */

import { ACTIONS } from './schedule.ts';

/** The conditions that a large set of runs must reach at least once. They are listed even if their count is zero. */
const EXPECTED = [
  ...ACTIONS.map((kind) => `fault: ${kind}`),
  'alerts of checks deferred',
  'alerts of checks no longer deferred',
  'answered indeterminate',
  'answered not-leader',
  'candidate campaigned',
  'clock too wrong to be leader',
  'clock wrong for a short time',
  'clock wrong for a long time',
  'command acknowledged',
  'configuration changed',
  'silent member replaced or demoted',
  'end of an alert notified',
  'ended with the newest reducers',
  'entries of a former log kept',
  'entries truncated',
  'reducers switched',
  'frame cut off',
  'frame doubled',
  'frame lost',
  'transfer given up',
  'healed',
  'history dropped',
  'history dropped that a member lacks',
  'indeterminate',
  'joint configuration',
  'leader elected',
  'leadership transferred',
  'leader found unfit: descriptors',
  'leader found unfit: disk',
  'leader found unfit: receivers',
  'learner added',
  'log started after a snapshot',
  'log damaged and quarantined',
  'log given up without its snapshot',
  'members of two builds',
  'missed tick made due',
  'node stopped by its disk',
  'old entries read from disk',
  'older data directory detected',
  'notification marked as a possible duplicate',
  'notification sent',
  'put back: a part of a directory',
  'put back: the whole directory',
  'readReady',
  'damaged snapshot quarantined',
  'sendSnapshot',
  'snapshot installed',
  'torn tail cut',
  'value changed in a breach',
] as const;

export class Coverage {
  readonly #counts = new Map<string, number>(EXPECTED.map((name) => [name, 0]));

  /** An arrow function, so that callers can pass it on as a callback. */
  readonly count = (name: string, times = 1): void => {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + times);
  };

  /** Returns each condition with its count, sorted by name. */
  entries(): readonly (readonly [name: string, count: number])[] {
    return [...this.#counts].toSorted(([a], [b]) => (a < b ? -1 : 1));
  }

  /** Returns the conditions that no run has reached. After enough runs, the list must be empty. */
  missing(): readonly string[] {
    return this.entries().flatMap(([name, count]) => (count === 0 ? [name] : []));
  }

  add(others: Coverage): void {
    for (const [name, count] of others.entries()) this.count(name, count);
  }
}
