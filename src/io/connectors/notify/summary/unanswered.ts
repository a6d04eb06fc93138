/** Words the sentence of a later escalation step that says who has not answered, and for how long. */

import { spanText } from '#base/lib/text/reader-time.ts';
import { receiverOfKey } from '#fold/alerting/on-call/directory.ts';
import type { Notification, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get, pagesOf } from '#state/store/table.ts';
import { SEARCHED_MAX } from './returns.ts';
import type { Summarized } from './sections.ts';

export interface Unanswered {
  /** The people who have not answered, in the order in which they were paged. */
  readonly names: readonly string[];
  /** Words such as `15 minutes`: the time for which all of these people have had their page. */
  readonly span: string;
}

/**
 * Returns the people to whom earlier steps have delivered a page, and who have not answered. Returns undefined if there
 * is nobody, or if the message is no page of a later step.
 */
export function* unansweredOf({
  notification,
  state,
}: Summarized): Interruptible<Unanswered | undefined> {
  const {
    decidedAt,
    onCall: { acknowledged = [], round = 1, step = 1 } = {},
    reason,
  } = notification;
  if (state === undefined || reason !== 'escalation step' || round + step === 2) return undefined;
  const now = state();
  const { createdAt = 0, escalation } = get(now.groups, notification.group) ?? {};
  if (escalation === undefined) return undefined;
  const onCall = escalation.reached.filter(({ isOffCall }) => isOffCall !== true);
  const awaited = new Set(onCall.map(({ integration }) => receiverOfKey(integration)));
  // Whoever has pressed Escalate, or has acknowledged another alert of the message, has answered.
  const answered = [...(escalation.requestedBy ?? []), ...acknowledged.map(([, author]) => author)];
  for (const name of [notification.receiver, ...answered]) awaited.delete(name);
  const pagedAt = new Map<string, number>();
  const pages = yield* earlierPages(now, notification, escalation.startedAt ?? createdAt);
  const delivered = pages.filter(({ status }) => status === 'delivered');
  for (const page of delivered.toSorted((a, b) => sentAtOf(a) - sentAtOf(b))) {
    const [person = '', at] = [page.onCall?.person, sentAtOf(page)];
    if (at < decidedAt && awaited.has(person) && !pagedAt.has(person)) pagedAt.set(person, at);
  }
  const latest = [...pagedAt.values()].at(-1);
  return latest === undefined
    ? undefined
    : { names: [...pagedAt.keys()], span: spanText(decidedAt - latest) };
}

/** Returns when the attempt began that has delivered a page. Twilio may confirm an SMS only minutes later. */
function sentAtOf({ attempts, lastAt }: Notification): number {
  return attempts?.at(-1)?.startedAt ?? lastAt;
}

/**
 * Returns the pages that the earlier steps of this round have sent since `startedAt`. For the first step of a round,
 * returns the pages of the last step of the round before. Older pages do not count, because the state forgets at the
 * end of a round who has pressed Escalate.
 */
function* earlierPages(
  { groups, notifications }: State,
  { group, onCall: { round = 1, step = 1 } = {} }: Notification,
  startedAt: number,
): Interruptible<readonly Notification[]> {
  const byRound = { same: [] as Notification[], previous: [] as Notification[] };
  const stepOf = ({ onCall }: Notification): number => onCall?.step ?? 0;
  // In a storm, a search would delay pages. The group knows the last message to each integration. That message may be an
  // update of the page, so the sentence may give too short a time.
  const lastMessages = Object.values(get(groups, group)?.told ?? {})
    .flatMap((told) => get(notifications, told.notification) ?? [])
    .filter(({ onCall }) => onCall?.round === round);
  const isStorm = notifications.size > SEARCHED_MAX;
  for (const { rows } of isStorm ? [{ rows: lastMessages }] : pagesOf(notifications)) {
    yield;
    for (const row of rows) {
      if (row.group !== group || row.decidedAt < startedAt || row.firing.length === 0) continue;
      if (row.onCall?.round === round && stepOf(row) < step) byRound.same.push(row);
      if (row.onCall?.round === round - 1) byRound.previous.push(row);
    }
  }
  if (byRound.same.length > 0) return byRound.same;
  const lastStep = byRound.previous.reduce((last, row) => Math.max(last, stepOf(row)), 0);
  return byRound.previous.filter((row) => stepOf(row) === lastStep);
}
