/**
 * Collapses repeated timeline events, such as the same decision at each tick, or the same response to each attempt.
 *
 * The first two events of a run are shown where they happened. The rest become one row, which shows the last of them.
 * At most {@link RUNS_MAX} runs are tracked at once.
 */

import type { Muted } from '../../../commands/notifications/decisions.ts';
import { isSameList } from '../../../projections/store/collections.ts';
import type { TimelineEvent } from './timeline-event.ts';

/**
 * A series of events that have the same subject and say the same thing. Events about other subjects may lie between
 * them.
 */
interface Run {
  times: number;
  /** How many events of the run have been held back. */
  hidden: number;
  since: number;
  last: TimelineEvent;
}

/** One row of output. It stands for `times` events, of which `event` is the last and the first happened at `since`. */
export interface Repeated {
  readonly event: TimelineEvent;
  readonly times: number;
  readonly since: number;
}

const SHOWN = 2;
const RUNS_MAX = 10_000;

export class Repeats {
  readonly #runs = new Map<string, Run>();

  /** Takes the next event, and yields the rows to show now. It yields nothing if the event is held back. */
  *take(event: TimelineEvent): Generator<Repeated> {
    const key = runKeyOf(event);
    if (key === null) {
      yield { event, times: 1, since: event.at };
      return;
    }
    // A delivery ends the runs of its integration and group. Later events are about a new notification, even if their
    // text is the same.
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

  /** Ends all runs, and yields a row for each run that has held back events. */
  *end(): Generator<Repeated> {
    const runs = [...this.#runs.values()].sort((a, b) => a.last.index - b.last.index);
    for (const run of runs) yield* hiddenOf(run);
    this.#runs.clear();
  }
}

function* hiddenOf({ hidden, last, since }: Run): Generator<Repeated> {
  if (hidden > 0) yield { event: last, times: hidden, since };
}

/** Returns the key of the run to which an event belongs, or null if events of its kind are never collapsed. */
function runKeyOf(event: TimelineEvent): string | null {
  switch (event.what) {
    case 'notify':
    case 'withhold':
      return `decided ${event.integration} ${event.group}`;
    case 'attempt':
    case 'outcome':
    case 'replaced':
      return `${event.what} ${event.integration} ${event.group}`;
    case 'intakeEvent':
      return `${event.what} ${event.intake} ${event.id}`;
    case 'intakeRefusal':
      return `${event.what} ${event.intake}`;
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
    case 'intakeEvent':
      return a.what === b.what && a.action === b.action && a.effect === b.effect;
    case 'intakeRefusal':
      return a.what === b.what && a.reason === b.reason;
    default:
      return false;
  }
}

function mutedText({ by, fingerprint }: Muted): string {
  return `${fingerprint} ${by.join()}`;
}
