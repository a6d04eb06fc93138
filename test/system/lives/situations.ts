/** Finds the situations that a life has really reached, so that the property cannot pass on lives in which nothing happens. */

import { eventsOf, TICK, type Ledger, type Life, type Team } from './life.ts';
import { isFiring, type OpenAlert, type Oracle } from './oracle.ts';
import { isBundle, names, noticeKindOf } from './reading.ts';
import { dutiesOf, type Reason } from './rota.ts';

interface Context {
  readonly life: Life;
  readonly ledger: Ledger;
}

type Test = (open: OpenAlert, context: Context) => boolean;

const teamOf = (life: Life, name: string): Team =>
  life.teams.find((each) => each.name === name) as Team;

const hasPaged =
  (reason: Reason): Test =>
  ({ paged, responders }) =>
    responders.some(({ person, reasons }) => paged.has(person) && reasons.includes(reason));

/** Whether another team than its owner has been paged for an alert. `isStaffed` says whether the owner has anybody on call. */
const isTakenOver =
  (isStaffed: boolean): Test =>
  ({ at, owner, paged, responders, respondingTeam }, { life }) =>
    owner !== respondingTeam &&
    !teamOf(life, owner).isUnheard &&
    responders.some(({ person }) => paged.has(person)) &&
    dutiesOf(life, teamOf(life, owner), at).length > 0 === isStaffed;

/** Whether an alert has paged, although somebody had answered a problem that differs from it only in `label`. */
const followsNamesake =
  (label: string): Test =>
  ({ alert: { labels, problem }, at, paged }, { ledger, life }) =>
    label in labels &&
    paged.size > 0 &&
    life.alerts.some(
      ({ problem: other }) =>
        other !== problem &&
        other.name === problem.name &&
        ledger.answers.some((answer) => answer.at < at && names(life, answer.page, other)),
    );

/** The situations in which an alert can be while it is open. */
const OF_OPEN_ALERTS: Readonly<Record<string, Test>> = {
  'a second person is paged': ({ paged }) => paged.size > 1,
  'the cover of a cover is paged': hasPaged('the cover of a cover'),
  'a cover is paged after an edit': hasPaged('a cover after an edit during the absence'),
  'a cover is paged after a cancelled override': hasPaged('a cover after a cancelled override'),
  'somebody else backs up a secondary who covers': hasPaged('a backup in place of the primary'),
  'another team is paged outside the working hours': isTakenOver(false),
  'another team is paged because phones refuse': isTakenOver(true),
  'another tier pages after an answer': followsNamesake('tier'),
  'another job pages after an answer': followsNamesake('job'),
  'another series pages after an answer': followsNamesake('series'),
  'an unlike machine pages after an answer': (open, context) =>
    open.alert.labels['job'] !== open.alert.problem.variant &&
    followsNamesake('job')(open, context),
  'a further host pages after the answered host has recovered': (
    { alert, at, paged },
    { ledger, life },
  ) =>
    paged.size > 0 &&
    life.alerts.some((first) => first.problem === alert.problem && !isFiring(first, at)) &&
    ledger.answers.some(
      (answer) =>
        answer.at < (alert.firings[0]?.from ?? 0) && names(life, answer.page, alert.problem),
    ),
  'another team is paged because nobody hears the phones': ({ owner, paged }, { life }) =>
    teamOf(life, owner).isUnheard && paged.size > 0,
  'a reassigned alert pages': ({ alert, owner, paged }) =>
    owner !== alert.problem.team && paged.size > 0,
  'an alert pages after a dip': ({ alert, at, pagedInFiring }) =>
    pagedInFiring.size > 0 && at >= (alert.firings[1]?.from ?? Infinity),
  'the shifts change while an alert is open': ({ at, respondingTeam }, { life }) =>
    at === teamOf(life, respondingTeam).changeOfShifts,
  'Tocsin restarts while an alert is open': ({ at }, { life }) =>
    eventsOf(life, 'restart').some((each) => each.at === at),
  'an alert stays open after an answer to its bundle': ({ alert, at }, { ledger }) =>
    alert.problem.source === 'intake' &&
    ledger.answers.some(
      (answer) =>
        answer.at === at - TICK && isBundle(answer.page) && isFiring(alert, answer.page.at),
    ),
};

/** The situations that the ledger shows. Each function returns how often its situation has occurred. */
const OF_LEDGERS: Readonly<Record<string, (ledger: Ledger) => number>> = {
  'a button is pressed': (ledger) => answersBy(ledger, 'push'),
  'a code is sent': (ledger) => answersBy(ledger, 'SMS'),
  'a key is pressed': (ledger) => answersBy(ledger, 'call'),
  'a chat is notified': ({ messages }) => messages.filter((each) => each.channel === 'chat').length,
  'a woken person is told of an answer': ({ messages }) =>
    messages.filter((each) => noticeKindOf(each) === 'ACKNOWLEDGED').length,
  'a woken person is told of a reassignment': ({ messages }) =>
    messages.filter((each) => noticeKindOf(each) === 'REASSIGNED').length,
  'a message is refused': ({ messages }) => messages.filter((each) => each.isRefused).length,
  'the same problem on another machine is held': ({ messages }) =>
    messages.filter(({ text }) => text.startsWith('[COVERED')).length,
};

function answersBy({ answers }: Ledger, channel: string): number {
  return answers.filter(({ page }) => page.channel === channel).length;
}

/** Counts for each situation how many alerts or messages were in it, over several lives. */
export class Situations {
  readonly counts = new Map(
    Object.keys({ ...OF_OPEN_ALERTS, ...OF_LEDGERS }).map((name) => [name, 0]),
  );

  get unreached(): readonly string[] {
    return [...this.counts].filter(([, count]) => count === 0).map(([name]) => name);
  }

  add(life: Life, ledger: Ledger, oracle: Oracle): void {
    for (const alert of life.alerts) {
      const ticks = [...oracle.whileOpen(alert)];
      for (const [name, test] of Object.entries(OF_OPEN_ALERTS))
        if (ticks.some((open) => test(open, { life, ledger }))) this.#count(name, 1);
    }
    for (const [name, countIn] of Object.entries(OF_LEDGERS)) this.#count(name, countIn(ledger));
  }

  #count(name: string, times: number): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + times);
  }
}
