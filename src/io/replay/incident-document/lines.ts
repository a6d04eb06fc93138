/** Holds the lines of an incident's timeline, and decides which events share a line. */

import { AlikeRuns } from '#base/lib/text/alike-runs.ts';
import { countedWithCommas } from '#base/lib/text/counted.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import type { Member } from '../incidents/members.ts';

/** A long timeline keeps this many of its first and of its last lines. One line counts the lines between them. */
const KEPT = { first: 70, last: 30 } as const;
/** A line shows a range of times if its events are at least this far apart. The channels of one page are usually closer. */
const RANGE_MS_MIN = 3_000;

/**
 * Says which later events of the same kind join a line.
 *
 * - `burst`: the events that follow within minutes, until the next turn.
 * - `repeat`: all events until the next turn.
 * - `turn`: like `burst`. A turn, such as an acknowledgement, changes who has the incident. A page after a turn is news.
 * - `always`: all events.
 */
type Merging = 'burst' | 'repeat' | 'turn' | 'always';

export interface Line {
  readonly at: number;
  until: number;
  readonly what: string;
  readonly isTrouble: boolean;
  /** The members that the events of the line are about. */
  readonly members: Set<Member>;
  /** The number of events. */
  times: number;
  /** Words the line, once it has all its events. An empty text drops the line. */
  readonly text: (line: Line) => string;
}

export interface Told {
  /** Events can share a line only if they have the same `what` and the same kind. */
  readonly kind: string;
  readonly merging: Merging;
  readonly members?: readonly Member[];
  readonly isTrouble?: boolean;
  /** The function of a line's first event words the line. */
  readonly text: Line['text'];
}

export class Lines {
  readonly #lines: Line[] = [];
  readonly #untilTurn = new AlikeRuns<Line>();
  readonly #always = new AlikeRuns<Line>();
  readonly #leftOut = { count: 0, at: 0, until: 0 };

  /** Adds an event, and returns its line. Add the events in the order of time. */
  add({ at, what }: Pick<Line, 'at' | 'what'>, told: Told): Line {
    const { isTrouble = false, kind, members = [], merging, text } = told;
    const begin = (): Line => {
      if (merging === 'turn') this.#untilTurn.endAll();
      return this.#keep({ at, until: at, what, isTrouble, members: new Set(), times: 0, text });
    };
    const runs = merging === 'always' ? this.#always : this.#untilTurn;
    const gapMs = merging === 'repeat' || merging === 'always' ? Infinity : undefined;
    const line = runs.runOf(`${what} ${kind}`, at, begin, gapMs);
    line.until = at;
    line.times++;
    for (const member of members) line.members.add(member);
    return line;
  }

  /** Ends a line that merges `always`. The next event of its kind begins a new line. */
  end(what: string, kind: string): void {
    this.#always.end(`${what} ${kind}`);
  }

  /** Words the lines, oldest first. */
  worded(): IncidentDocument['timeline'] {
    const { at, count, until } = this.#leftOut;
    const worded = this.#lines.map((line) => ({ ...line, text: line.text(line) }));
    const text = `${countedWithCommas(count, 'line is', 'lines are')} left out here; the full report has these events`;
    const leftOut = count === 0 ? [] : [{ at, until, what: 'omitted', isTrouble: false, text }];
    return [...worded, ...leftOut]
      .filter((line) => line.text !== '')
      .sort((a, b) => a.at - b.at)
      .map((line) => ({
        at: timeText(line.at),
        ...(line.until - line.at >= RANGE_MS_MIN && { until: timeText(line.until) }),
        what: line.what,
        text: line.text,
        isTrouble: line.isTrouble,
      }));
  }

  #keep(line: Line): Line {
    if (this.#lines.push(line) <= KEPT.first + KEPT.last) return line;
    const [{ at }] = this.#lines.splice(KEPT.first, 1) as [Line];
    if (this.#leftOut.count++ === 0) this.#leftOut.at = at;
    this.#leftOut.until = at;
    return line;
  }
}

/** Returns words such as `, 3 times`. They are empty for a single time. */
export function timesSuffix(times: number): string {
  return times > 1 ? `, ${countedWithCommas(times, 'time')}` : '';
}

const LIST = new Intl.ListFormat('en-GB');

/** Lists words as in `ntfy, SMS and e-mail`. */
export function wordList(words: Iterable<string>): string {
  return LIST.format(words);
}
