/**
 * Judges the ledger of a life. The oracle knows the life, and what the people saw. It knows nothing of the product.
 *
 * An alert is *open* while it fires, unless a person has answered a page that named its problem, or a hold may cover
 * it. The *responders* of an alert are the people on call who can be reached: in the team to which the alert was
 * reassigned, or else in its own team, or else in the catch-all. There are three laws:
 *
 * 1. While an open alert has a responder, somebody who is on call has been paged for it.
 * 2. While an open alert has two responders, two different people have been paged for it.
 * 3. A page goes only to a person who is on call, and so to nobody who is away.
 *
 * The first two laws may be unmet until their deadlines: see {@link DELAYS}.
 */

import {
  CATCH_ALL,
  HOUR,
  isDuring,
  MINUTE,
  SECOND,
  TICK,
  type Alert,
  type Ledger,
  type Life,
  type Message,
  type Problem,
} from './life.ts';
import { isBundle, names, pagesFor } from './reading.ts';
import { absenceOf, dutiesOf, workingChannels, type Duty } from './rota.ts';

/** The delays that the manual allows with the settings of `tocsin init` and the setup. A deadline is a sum of them. */
const DELAYS = {
  /** Tocsin decides at the next flush, which is at most `group_interval` away. */
  flush: MINUTE,
  /** A page waits this long for a bundle. */
  bundle: MINUTE,
  /** A page waits this much longer if the person was paged for the same problem within the last hour. */
  knownProblem: 4 * MINUTE,
  /** A call comes this long after its step. That delays a page only if the person's other channels refuse it. */
  call: 5 * MINUTE,
  /** Step 2 comes this long after step 1. */
  step: 15 * MINUTE,
  /** A team keeps an alert for one round of its two steps, also if nobody hears its phones. */
  round: 30 * MINUTE,
};

const ACK_HOLD = HOUR;

/** What the circumstances of a failure suggest as its cause. */
export type Cause =
  | 'a hold took another problem'
  | 'a hold outlived the answered alerts'
  | 'a team that can wake nobody kept the alert'
  | 'a team that nobody hears kept the alert'
  | 'a person who is away was paged'
  | 'the answer to a bundle covered a problem that it did not name'
  | 'a person who was paged was not told'
  | 'unknown';

export interface Failure {
  readonly at: number;
  readonly text: string;
  readonly cause: Cause;
  /** The alert that was not paged in time. Undefined for any other failure. */
  readonly alert?: Alert;
}

/** An alert that is open at one tick, with what the oracle knows of it then. */
export interface OpenAlert {
  readonly at: number;
  readonly alert: Alert;
  /** The team that should have the alert, and the team that has the responders. They differ if the first has none. */
  readonly owner: string;
  readonly respondingTeam: string;
  readonly responders: readonly Duty[];
  /** The people who have been paged for the alert. A reassignment or an answer empties this set, and a dip does not. */
  readonly paged: ReadonlySet<string>;
  /** The people who have been paged since the alert last began to fire. */
  readonly pagedInFiring: ReadonlySet<string>;
}

export class Oracle {
  readonly #life: Life;
  readonly #ledger: Ledger;
  /** The people on call in each team, by the minute. */
  readonly #duties = new Map<number, ReadonlyMap<string, readonly Duty[]>>();
  readonly #pages = new Map<Problem, readonly Message[]>();

  constructor(life: Life, ledger: Ledger) {
    [this.#life, this.#ledger] = [life, ledger];
  }

  /** Returns the first failure of each alert, and each page to a wrong person, in order of time. */
  failures(): readonly Failure[] {
    return [
      ...this.#life.alerts.flatMap((alert) => this.#missedDeadline(alert) ?? []),
      ...this.#ledger.messages.flatMap((message) => this.#wrongPage(message) ?? []),
    ].toSorted((a, b) => a.at - b.at);
  }

  /** Yields an alert at each tick at which it is open. */
  *whileOpen(alert: Alert): Generator<OpenAlert> {
    const life = this.#life;
    const { problem } = alert;
    const pages = this.#pagesFor(problem);
    const answers = this.#ledger.answers.filter(({ page }) => names(life, page, problem));
    const holds = answers.map((answer) => ({
      ...answer,
      until: this.#endOfHold(alert, answer.page.at, answer.at),
    }));
    const reassignments = this.#ledger.reassignments.filter(
      (each) => each.isAccepted && each.problem === problem && isFiring(alert, each.at),
    );
    let since = alert.firings[0]?.from ?? 0;
    let reassignedTo: string | undefined;
    for (const firing of alert.firings) {
      for (let at = firing.from; at < Math.min(firing.until, life.until); at += TICK) {
        const reassignment = reassignments.findLast((each) => each.at <= at);
        if (reassignment?.at === at) [since, reassignedTo] = [at, reassignment.to];
        // After a reassignment, neither the earlier pages nor their answers count.
        const counts = ({ page }: { page: Message }): boolean => page.at >= (reassignment?.at ?? 0);
        const isAnswered = answers.some(
          (each) => counts(each) && each.page.at >= firing.from && each.at <= at,
        );
        if (isAnswered) since = at;
        if (isAnswered || holds.some((each) => counts(each) && each.at <= at && at < each.until))
          continue;

        const pagedSince = (from: number): ReadonlySet<string> =>
          new Set(pages.filter((each) => from <= each.at && each.at <= at).map(({ to }) => to));
        const pagedInFiring = pagedSince(Math.max(since, firing.from));
        const respondersOf = (team: string) => this.#respondersOf(team, pagedInFiring, at);
        const owner = reassignedTo ?? problem.team;
        const respondingTeam =
          [owner, problem.team].find((team) => respondersOf(team).length > 0) ?? CATCH_ALL;
        const responders = respondersOf(respondingTeam);
        const paged = pagedSince(since);
        yield { at, alert, owner, respondingTeam, responders, paged, pagedInFiring };
      }
    }
  }

  /** Checks the first two laws. */
  #missedDeadline(alert: Alert): Failure | undefined {
    // For how long each law has been unmet. A dip restarts the first clock, and only pauses the second clock.
    let withoutFirst = 0;
    let withoutSecond = 0;
    let previous = 0;
    // The longest delay that was allowed while each clock ran. A phone that works again does not undo the time that
    // Tocsin spent on trying it.
    let delayOfFirst = 0;
    let delayOfSecond = 0;
    for (const open of this.whileOpen(alert)) {
      const { at, paged, pagedInFiring, responders } = open;
      if (at !== previous + TICK) withoutFirst = 0;
      // An escalation resumes only at the flush after the return.
      if (at !== previous + TICK) withoutSecond = Math.max(0, withoutSecond - DELAYS.flush);
      if (this.#ledger.reassignments.some((each) => each.isAccepted && each.at === at))
        [withoutFirst, withoutSecond] = [0, 0];
      previous = at;
      const hasFirst = [...pagedInFiring].some((person) => this.#isOnCall(person, at));
      withoutFirst = responders.length < 1 || hasFirst ? 0 : withoutFirst + TICK;
      withoutSecond = responders.length < 2 || paged.size > 1 ? 0 : withoutSecond + TICK;
      if (withoutFirst === 0 && withoutSecond === 0) continue;

      const delay = this.#allowedDelay(open);
      delayOfFirst = withoutFirst > TICK ? Math.max(delayOfFirst, delay) : delay;
      delayOfSecond = withoutSecond > TICK ? Math.max(delayOfSecond, delay) : delay;
      const isLate = withoutFirst > delayOfFirst;
      if (!isLate && withoutSecond <= DELAYS.step + delayOfSecond) continue;
      const [who, waited] = isLate
        ? ['nobody on call', withoutFirst]
        : ['no second person', withoutSecond];
      const text = `${who} was paged for ${alertText(alert)} within ${(waited - TICK) / SECOND} s, although ${responders.map(({ person }) => person).join(' and ')} could be reached`;
      return { at, text, cause: this.#causeOf(open), alert };
    }
    return undefined;
  }

  /** Returns how long a page that is due may take to arrive. */
  #allowedDelay({ alert, at, owner, responders }: OpenAlert): number {
    const life = this.#life;
    const isKnown = this.#pagesFor(alert.problem).some(
      (page) =>
        isDuring({ from: at - HOUR, until: at }, page.at) &&
        responders.some(({ person }) => person === page.to),
    );
    let delay = DELAYS.flush + DELAYS.bundle + (isKnown ? DELAYS.knownProblem : 0);
    // Tocsin learns only by trying that a person's push messages and SMS are refused. It then tries the person's call,
    // and after that the next person.
    for (const team of new Set([owner, alert.problem.team, CATCH_ALL])) {
      if (this.#isUnheard(team)) {
        delay += DELAYS.round + DELAYS.flush;
        continue;
      }
      for (const { person } of this.#dutiesOf(team, at)) {
        if (workingChannels(life, person, at).some((channel) => channel !== 'call')) break;
        delay += DELAYS.bundle + (life.withoutNumber.includes(person) ? 0 : DELAYS.call);
      }
      if (this.#respondersOf(team, new Set(), at).length > 0) break;
      delay += this.#dutiesOf(team, at).length > 0 ? DELAYS.flush : 0;
    }
    return delay;
  }

  #pagesFor(problem: Problem): readonly Message[] {
    const pages =
      this.#pages.get(problem) ??
      this.#ledger.messages.filter((each) => pagesFor(this.#life, each, problem));
    this.#pages.set(problem, pages);
    return pages;
  }

  /** Checks the third law. A page at the very instant of a change may go to the person before or after the change. */
  #wrongPage({ at, channel, isPage, to }: Message): Failure | undefined {
    if (!isPage || this.#isOnCall(to, at) || this.#isOnCall(to, at - 1)) return undefined;
    const isAway = absenceOf(this.#life, to, at) !== undefined;
    const text = `${to} got a page by ${channel} while ${isAway ? 'away' : 'off call'}`;
    return { at, text, cause: isAway ? 'a person who is away was paged' : 'unknown' };
  }

  /**
   * Returns until when an answer may hold the same problem on other machines. The hold ends after `ack_hold`, or at the
   * first flush that finds none of the answered alerts firing. Each alert of an intake is a group of its own, and is never held.
   */
  #endOfHold({ problem }: Alert, pagedAt: number, answeredAt: number): number {
    if (problem.source === 'intake') return answeredAt;
    const answered = this.#life.alerts.filter(
      (each) => each.problem === problem && isFiring(each, pagedAt),
    );
    let end = answeredAt + DELAYS.flush;
    for (const { from, until } of answered
      .flatMap(({ firings }) => firings)
      .toSorted((a, b) => a.from - b.from))
      if (from <= end) end = Math.max(end, until + DELAYS.flush);
    return Math.min(end, answeredAt + ACK_HOLD);
  }

  #isUnheard(team: string): boolean {
    return this.#life.teams.some(({ isUnheard, name }) => isUnheard && name === team);
  }

  /** A person who has already got the page counts as a responder, even if their phone has failed since. */
  #respondersOf(team: string, paged: ReadonlySet<string>, at: number): readonly Duty[] {
    if (this.#isUnheard(team)) return [];
    return this.#dutiesOf(team, at).filter(
      ({ person }) => paged.has(person) || workingChannels(this.#life, person, at).length > 0,
    );
  }

  #isOnCall(person: string, at: number): boolean {
    return this.#life.teams.some(({ name }) =>
      this.#dutiesOf(name, at).some((duty) => duty.person === person),
    );
  }

  #dutiesOf(team: string, at: number): readonly Duty[] {
    const life = this.#life;
    const minute = Math.floor(at / MINUTE);
    const duties =
      this.#duties.get(minute) ??
      new Map(life.teams.map((each) => [each.name, dutiesOf(life, each, at)]));
    this.#duties.set(minute, duties);
    return duties.get(team) ?? [];
  }

  #causeOf({ alert, at, owner, paged, respondingTeam }: OpenAlert): Cause {
    const life = this.#life;
    const { answers } = this.#ledger;
    const { problem } = alert;
    const pages = this.#pagesFor(problem).filter((page) => isFiring(alert, page.at));
    if (pages.some((page) => page.at <= at && absenceOf(life, page.to, page.at) !== undefined))
      return 'a person who is away was paged';
    if (this.#isUnheard(owner)) return 'a team that nobody hears kept the alert';
    if (owner !== respondingTeam) return 'a team that can wake nobody kept the alert';

    const isEndedByBundle = answers.some(
      (answer) =>
        isBundle(answer.page) &&
        isFiring(alert, answer.page.at) &&
        !names(life, answer.page, problem) &&
        (problem.source === 'intake' || answer.page.text.includes(problem.name)) &&
        pages.every((page) => page.at <= answer.at),
    );
    if (isEndedByBundle) return 'the answer to a bundle covered a problem that it did not name';

    const isOwnAnswered = answers.some((each) => each.at <= at && names(life, each.page, problem));
    if (isOwnAnswered && pages.length === 0) return 'a hold outlived the answered alerts';

    const isNamesakeAnswered = life.alerts.some(
      ({ problem: other }) =>
        other !== problem &&
        other.name === problem.name &&
        answers.some((answer) => answer.at <= at && names(life, answer.page, other)),
    );
    return isNamesakeAnswered && paged.size === 0 ? 'a hold took another problem' : 'unknown';
  }
}

export function isFiring({ firings }: Alert, at: number): boolean {
  return firings.some((firing) => isDuring(firing, at));
}

export function alertText({ machine, problem: { name, team, variant } }: Alert): string {
  return `"${name}" on ${machine} (${[variant ?? [], team].flat().join(', ')})`;
}
