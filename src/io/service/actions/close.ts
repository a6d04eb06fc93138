/** Closes the alerts of intakes, pages by hand, and the troubles of lost sources. Any other alert goes on firing until its source resolves it. */

import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import type { Principal } from '#base/ports/principal.ts';
import type { ClosePage } from '#commands/on-call/pages.ts';
import type { Alert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing } from '#state/store/table.ts';
import { NOT_CLOSED_LISTED_MAX, type CloseAnswer } from '../api/pages.ts';
import { canClose, whyNotClosed } from '../queries/alerts/closing.ts';
import { refusal, type Planned, type Refusal, type SelectedAlerts } from './action.ts';
import { mayAct } from './may-act.ts';
import { commentCommands } from './note.ts';

/** The most alerts that one request closes. Each alert adds a record to the audit trail, which has a limited length. */
export const CLOSED_MAX = 10_000;

/** The refusal to close more than {@link CLOSED_MAX} alerts. */
type TooMany = Refusal & { readonly count: number };

/** All alerts of `target` must be firing. */
export function* close(
  principal: Principal,
  target: SelectedAlerts,
  comment = '',
): Interruptible<Planned<{ readonly answer: CloseAnswer }> | TooMany> {
  const denied = mayAct(principal, 'close', target);
  if (denied !== null) return denied;
  const commands: ClosePage[] = [];
  const notClosed: CloseAnswer['notClosed'][number][] = [];
  for (const fingerprint of target.alerts) {
    const alert = existing(target.state.alerts, fingerprint);
    if (canClose(alert)) commands.push(closeCommand(fingerprint, alert, principal));
    else if (notClosed.length < NOT_CLOSED_LISTED_MAX)
      notClosed.push({ fingerprint, reason: whyNotClosed(alert) });
    yield;
  }
  const count = commands.length;
  if (count > CLOSED_MAX) {
    const message = `filter: ${count} alerts would be closed, and the limit is ${CLOSED_MAX}: add a matcher`;
    return { ...refusal('too-many', message), count };
  }
  const closed = commands.map(({ fingerprint }) => fingerprint);
  const answer = { closed, notClosed, notClosedCount: target.alerts.length - count };
  if (count === 0) return refusal('conflict', nothingToClose(answer));
  const notes = commentCommands(principal, { ...target, alerts: closed }, comment);
  return { ok: true, commands: [...notes, ...commands], answer };
}

function closeCommand(fingerprint: string, alert: Alert, { actor, author }: Principal): ClosePage {
  const isOrdinaryPage = alert.page !== undefined && incidentOfRequest(alert.labels) === null;
  const closedBy = !isOrdinaryPage && { closedBy: author.toWellFormed() };
  return { kind: 'closePage', fingerprint, actor, ...closedBy };
}

function nothingToClose({ notClosed: [first], notClosedCount }: CloseAnswer): string {
  const others =
    notClosedCount > 1 ? ` It is the first of ${notClosedCount} alerts that match.` : '';
  return (
    'not closed: a person can close only the alert of an intake, a page by hand, or the trouble of a lost source. ' +
    `The alert ${first?.fingerprint ?? ''} is none of these: ${first?.reason ?? ''}.${others} ` +
    'To stop the notifications, acknowledge or silence the alert.'
  );
}
