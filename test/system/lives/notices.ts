/**
 * Judges the notices that say who has taken an alert. Like the oracle, this file knows nothing of the product.
 *
 * 1. When somebody answers or reassigns an open alert, each other person who was paged for it in the last hour is told.
 * 2. A notice is quiet: it is a silent push message, or an SMS to a person whose push messages were refused.
 * 3. A person gets at most one notice for each answer or reassignment by somebody else, and a minute lies between two notices
 *    of answers.
 */

import { HOUR, isDuring, MINUTE, SECOND, TICK } from './life.ts';
import type { Alert, Ledger, Life, Message } from './life.ts';
import { alertText, type Failure, type Oracle } from './oracle.ts';
import { names, noticeKindOf, pagesForMachine, type NoticeKind } from './reading.ts';
import { workingChannels } from './rota.ts';

/** A notice waits for a minute after the previous notice at most. */
const DEADLINE = MINUTE + 10 * SECOND;

/** An answer, or an accepted reassignment. */
interface Taking {
  readonly at: number;
  readonly kind: NoticeKind;
  readonly author: string;
  readonly covers: (alert: Alert) => boolean;
}

export function noticeFailures(life: Life, ledger: Ledger, oracle: Oracle): readonly Failure[] {
  const takings: readonly Taking[] = [
    ...ledger.answers.map(({ at, page }): Taking => {
      const covers = (alert: Alert): boolean =>
        pagesForMachine(life, page, alert) && isFiringThroughout(alert, page.at, at);
      return { at, kind: 'ACKNOWLEDGED', author: page.to, covers };
    }),
    ...ledger.reassignments
      .filter(({ isAccepted }) => isAccepted)
      .map(({ at, problem }): Taking => {
        const covers = (alert: Alert): boolean => alert.problem === problem;
        return { at, kind: 'REASSIGNED', author: 'somebody', covers };
      }),
  ];
  return [
    ...life.alerts.flatMap((alert) => untold(life, ledger, oracle, takings, alert)),
    ...ledger.messages.flatMap((message) => wrongNotice(ledger, takings, message)),
  ];
}

/** Checks the first law for one alert. */
function untold(
  life: Life,
  { messages }: Ledger,
  oracle: Oracle,
  takings: readonly Taking[],
  alert: Alert,
): readonly Failure[] {
  const own = takings.filter(({ covers }) => covers(alert));
  const openAt = new Set(own.length === 0 ? [] : [...oracle.whileOpen(alert)].map(({ at }) => at));
  return own.flatMap(({ at, author, kind }): readonly Failure[] => {
    const until = at + DEADLINE;
    // A notice that is no longer true is not sent.
    const isOvertaken = own.some((each) => each.kind === 'REASSIGNED' && isAfter(each, at, until));
    if (!openAt.has(at - TICK) || isOvertaken || until >= life.until) return [];
    // If the new team's phones refuse its page, the alert may go back before the notice is due.
    const isRefusedPage = (each: Message): boolean =>
      each.isRefused && each.at === at && names(life, each, alert.problem);
    if (kind === 'REASSIGNED' && messages.some(isRefusedPage)) return [];
    const pages = messages.filter(
      (page) =>
        isDuring({ from: at - HOUR, until: at }, page.at) &&
        page.to !== author &&
        isFiringThroughout(alert, page.at, until) &&
        pagesForMachine(life, page, alert) &&
        takesMessages(life, page.to, page.at, until),
    );
    const tells = (message: Message): boolean =>
      // A person who is also on call in the new team gets its page in place of the notice.
      (kind === 'REASSIGNED' && pagesForMachine(life, message, alert)) ||
      (noticeKindOf(message) === kind &&
        message.text.includes(author) &&
        (names(life, message, alert.problem) || /\d+ more/.test(message.text)));
    const told = messages.filter(
      (each) => at <= each.at && each.at <= until && tells(each) && !isKnownToFail(messages, each),
    );
    return [...new Set(pages.map(({ to }) => to))]
      .filter((person) => !told.some(({ to }) => to === person))
      .map((person) => {
        const text = `${person} was not told that ${author} took ${alertText(alert)}`;
        return { at: until, text, cause: 'a person who was paged was not told' };
      });
  });
}

/** Checks the second and the third law for one message. */
function wrongNotice(
  { messages }: Ledger,
  takings: readonly Taking[],
  notice: Message,
): readonly Failure[] {
  const { at, channel, isSilent, to } = notice;
  const kind = noticeKindOf(notice);
  if (kind === undefined) return [];
  const earlier = messages.slice(0, messages.indexOf(notice)).filter((each) => each.to === to);
  const times = earlier.filter((each) => noticeKindOf(each) === kind).map((each) => each.at);
  const previousAt = times.at(-1) ?? -Infinity;
  const hasRefusedPush = earlier.some((each) => each.channel === 'push' && each.isRefused);
  // Reassignments to different teams have a notice each, and these notices can be sent in the same moment.
  const since = times.findLast((time) => time < at) ?? -Infinity;
  const causes = takings.filter(
    (each) => each.kind === kind && each.author !== to && isAfter(each, since, at),
  );
  const hasCause = causes.length > times.filter((time) => time === at).length;
  const faults = [
    channel === 'SMS' && hasRefusedPush ? false : !isSilent && 'makes a sound',
    !hasCause && 'has no news',
    kind === 'ACKNOWLEDGED' && at - previousAt < MINUTE && 'comes within a minute of the last',
  ];
  return faults.flatMap((fault) =>
    fault ? { at, text: `the notice by ${channel} to ${to} ${fault}`, cause: 'unknown' } : [],
  );
}

/** Whether a message was refused, like the previous message on its channel. Tocsin cannot foresee a first refusal. */
function isKnownToFail(messages: readonly Message[], message: Message): boolean {
  const previous = messages.findLast(
    ({ at, channel, to }) =>
      to === message.to && channel === message.channel && at < message.at - 10 * SECOND,
  );
  return message.isRefused && previous?.isRefused === true;
}

function isAfter({ at }: Taking, from: number, until: number): boolean {
  return from < at && at <= until;
}

function isFiringThroughout({ firings }: Alert, from: number, until: number): boolean {
  return firings.some((firing) => isDuring(firing, from) && isDuring(firing, until));
}

/** Whether a person can get a push message or an SMS, and their channels work at `until` as they did at `from`. */
function takesMessages(life: Life, person: string, from: number, until: number): boolean {
  const [before, after] = [from, until].map((at) => workingChannels(life, person, at).join());
  return before === after && /push|SMS/.test(before ?? '');
}
