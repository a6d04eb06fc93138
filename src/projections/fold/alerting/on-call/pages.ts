/**
 * Folds pages by hand. A page is an alert that a person creates. It takes its own route (`match/page-routes.ts`), and
 * from there escalates like any other alert. It resolves when it is closed, or by the timer of its alert after a day.
 * A test page lasts only for one round of its policy.
 */

import { annotationsFrom, fingerprint } from '#commands/labels.ts';
import { closerOf, PAGE_LASTS_MS, type ClosePage, type OpenPage } from '#commands/on-call/pages.ts';
import { audit } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';
import { closeByHand } from '../../sources/intakes/events.ts';
import { closeTrouble, isOfLostSource } from '../../sources/troubles/troubles.ts';
import { beginFiring, resolveAlert } from '../alerts/alerts.ts';
import { tickNow } from '../alerts/groups.ts';
import { intakeOriginOf } from '../life-cycle/shared-alerts.ts';
import { policyOf } from './directory.ts';

/** Folds a `page` command. A command that arrives twice opens one page. */
export function openPage(tx: Transaction, command: OpenPage): void {
  const { actor, author, isTest, labels, summary, to } = command;
  const key = fingerprint(labels);
  if (tx.get('alerts', key) !== undefined)
    return tx.note({ kind: 'ignored', command: 'page', subject: key, why: 'the page exists' });
  const texts = { summary, description: `Paged by ${author}` };
  const alert: Alert = {
    labels,
    // Only a redacted log has a page without a summary, and its alerts have no annotations.
    annotations: summary === '' ? [] : annotationsFrom(Object.entries(texts)),
    generatorUrl: '',
    origin: null,
    page: { to, author, ...(isTest && { isTest }) },
    startsAt: tx.at,
    endsAt: tx.at + (isTest ? Math.min(roundMs(tx, to), PAGE_LASTS_MS) : PAGE_LASTS_MS),
    endsByTimeout: false,
    resolved: false,
    updatedAt: tx.at,
    wakeAt: 0,
    groups: [],
  };
  tx.added.alerts++;
  beginFiring(tx, key, alert, { check: null, value: null, pushedBy: null });
  tx.note({ kind: 'pageOpened', fingerprint: key, labels, to, author, actor: actor ?? null });
  audit(tx, { action: 'page', subject: to, detail: summary, actor, createdBy: author });
}

/** Returns how long it takes until a page to `to` has passed all its steps, and would begin again with the first step. */
function roundMs(tx: Transaction, to: string): number {
  if (tx.config === null) return PAGE_LASTS_MS;
  const { config } = tx.config.command;
  const waits = policyOf(config, to)?.steps.map(
    ({ waitMs }) => waitMs ?? config.route.repeatIntervalMs,
  );
  return waits?.reduce((sum, each) => sum + each, 0) ?? PAGE_LASTS_MS;
}

/** Folds a `closePage` command. The people who were paged learn of the end at once. */
export function closePage(tx: Transaction, command: ClosePage): void {
  const { actor, fingerprint: key } = command;
  const alert = tx.get('alerts', key);
  const intake = alert?.resolved === false ? intakeOriginOf(alert) : undefined;
  if (intake !== undefined) return closeByHand(tx, intake, command);
  if (alert?.resolved === false && isOfLostSource(alert)) return closeTrouble(tx, alert, command);
  if (alert?.page === undefined || alert.resolved)
    return tx.note({
      kind: 'ignored',
      command: 'closePage',
      subject: key,
      why: 'no such open page',
    });
  const {
    labels,
    page: { author, to },
  } = alert;
  tx.note({ kind: 'pageClosed', fingerprint: key, labels, to, author, actor: actor ?? null });
  audit(tx, { action: 'closePage', subject: to, detail: key, actor });
  const ended = { ...alert, endsAt: tx.at, resolved: true, updatedAt: tx.at };
  const isCancelled = command.closedBy !== undefined && hasRule(tx, 'closedRequests');
  const marks = isCancelled && ({ unrecovered: 'closed', closedBy: closerOf(command) } as const);
  resolveAlert(tx, key, { ...ended, ...marks }, 'closed');
  for (const each of alert.groups)
    if (tx.get('groups', each)?.pageTo !== undefined) tickNow(tx, each);
}
