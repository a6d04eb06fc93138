/**
 * Collapses repeated events for `tocsin replay -o md --full`, whose output is a released format. A repetition is, for
 * example, the same decision at each tick, or the same response to each attempt.
 *
 * The first two events of a run are shown where they happened. The further events become one row when the run ends.
 */

import type { TimelineEvent } from './timeline-event.ts';

/** One row of output. It stands for `times` events, of which `event` is the last and the first happened at `since`. */
export interface Repeated {
  readonly event: TimelineEvent;
  readonly times: number;
  readonly since: number;
}

/** A series of events that have the same subject and content. Events about other subjects may lie between them. */
interface Run {
  readonly content: string;
  times: number;
  /** The time of the first event that was held back. */
  since: number;
  last: TimelineEvent;
}

const SHOWN = 2;
const RUNS_MAX = 10_000;

export async function* collapseRepeats(
  events: AsyncIterable<TimelineEvent>,
): AsyncGenerator<Repeated> {
  const runs = new Map<string, Run>();
  for await (const event of events) {
    // A delivery ends the runs of its integration and group, because later events are about a new notification.
    if (event.what === 'outcome' && event.result === 'delivered') {
      for (const what of ['outcome', 'attempt', 'decided']) {
        const ended = `${what} ${event.integration} ${event.group}`;
        yield* heldBack(runs.get(ended));
        runs.delete(ended);
      }
    }
    const [key, ...fields] = subjectAndContent(event);
    const [run, content] = [runs.get(key), JSON.stringify(fields)];
    if (run?.content === content) {
      run.last = event;
      if (++run.times === SHOWN + 1) run.since = event.at;
      if (run.times > SHOWN) continue;
    } else if (key !== '') {
      yield* run === undefined && runs.size >= RUNS_MAX ? endAll(runs) : heldBack(run);
      runs.set(key, { content, times: 1, since: event.at, last: event });
    }
    yield { event, times: 1, since: event.at };
  }
  yield* endAll(runs);
}

function endAll(runs: Map<string, Run>): readonly Repeated[] {
  const ended = [...runs.values()].sort((a, b) => a.last.index - b.last.index);
  runs.clear();
  return ended.flatMap(heldBack);
}

function heldBack(run: Run | undefined): readonly Repeated[] {
  if (run === undefined || run.times <= SHOWN) return [];
  return [{ event: run.last, times: run.times - SHOWN, since: run.since }];
}

/** Returns the key of an event's run, and the fields that a repetition must share. An empty key means "no run". */
function subjectAndContent(event: TimelineEvent): readonly [string, ...unknown[]] {
  const target =
    'integration' in event && 'group' in event && `${event.integration} ${event.group}`;
  switch (event.what) {
    case 'notify':
    case 'withhold': {
      const { firing, reason, resolved, via, what } = event;
      const muted = event.muted.map(({ by, fingerprint }) => [fingerprint, by]);
      return [`decided ${target}`, what, reason, via?.step, firing, resolved, muted];
    }
    case 'attempt':
      return [`attempt ${target}`, event.notification];
    case 'outcome':
      return [`outcome ${target}`, event.result, event.status, event.detail];
    case 'replaced':
      return [`replaced ${target}`, event.cause];
    case 'intakeEvent':
      return [`intakeEvent ${event.intake} ${event.id}`, event.action, event.effect];
    case 'intakeRefusal':
      return [`intakeRefusal ${event.intake}`, event.reason];
    default:
      return [''];
  }
}
