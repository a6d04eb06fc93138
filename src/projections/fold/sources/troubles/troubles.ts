/** Folds the command `troubles`, and the closing of a trouble. A trouble that several members report is one alert. */

import {
  LOST_SOURCE,
  TROUBLE_ALERT_NAME,
  type ReportedTrouble,
  type ReportTroubles,
} from '#commands/cluster/troubles.ts';
import { fingerprint, labelsText, labelValue, sameLabels } from '#commands/labels.ts';
import { closerOf, type ClosePage } from '#commands/on-call/pages.ts';
import { audit } from '#state/audit.ts';
import { raisesTroubles } from '#state/config/trouble-alerts.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { endAlert, fireAlert, type SourceAlert } from '../../alerting/life-cycle/life-cycle.ts';
import { withdrawAlert } from '../../alerting/life-cycle/raised-alerts.ts';
import { forgetSource } from './heard-sources.ts';

export function* reportTroubles(tx: Transaction, command: ReportTroubles): Interruptible<void> {
  const { checks = [], endCause, lastResorts, reporter, troubles } = command;
  if (!hasRule(tx, 'troubleAlerts')) return;
  const reported = new Map(troubles.map((each) => [fingerprint(each.labels), each]));
  for (const [key, trouble] of reported) yield raise(tx, key, trouble, reporter);
  const rows = yield* tx.selected('troubles', ({ reporters }) => reporters.includes(reporter));
  // Sort the rows, because members iterate over a table in different orders.
  for (const [key, row] of [...rows].sort(([a], [b]) => compareStrings(a, b))) {
    yield;
    if (reported.has(key)) continue;
    const reporters = row.reporters.filter((each) => each !== reporter);
    if (reporters.length > 0) {
      tx.put('troubles', key, { ...row, reporters });
      continue;
    }
    tx.remove('troubles', key);
    endAlert(tx, alertOf(row), 'firing', endCause ?? (row.expires ? 'expired' : 'recovered'));
  }
  for (const { fingerprint: key, to } of lastResorts) {
    yield;
    if (tx.get('alerts', key)?.resolved !== false || tx.config === null) continue;
    tx.update('alerts', key, (alert) => void (alert.lastResort = to));
    tx.alertsToMove.add(key);
  }
  for (const { key, past } of raisesTroubles(tx) ? checks : []) {
    yield;
    if (past === 'none') tx.remove('heardSources', key);
    else tx.put('heardSources', key, { kind: 'check', lastAt: tx.at, past });
  }
}

function raise(tx: Transaction, key: string, trouble: ReportedTrouble, reporter: string): void {
  const before = tx.get('troubles', key);
  const reporters = [...new Set([...(before?.reporters ?? []), reporter])];
  const hasNewTexts =
    before === undefined ||
    (reporters[0] === reporter && !sameLabels(before.annotations, trouble.annotations));
  tx.put('troubles', key, { ...(hasNewTexts ? trouble : before), reporters });
  if (!hasNewTexts) return;
  const content = { annotations: trouble.annotations, value: 1 };
  fireAlert(tx, alertOf(trouble), before === undefined ? 'clear' : 'firing', content);
}

function alertOf({ labels }: ReportedTrouble): SourceAlert {
  return { kind: 'trouble', check: TROUBLE_ALERT_NAME, labels };
}

/** Whether the alert is the trouble of a lost source, which is the only trouble that a person can close. */
export function isOfLostSource({ labels, origin }: Alert): boolean {
  return origin?.kind === 'trouble' && labelValue(labels, 'kind') === LOST_SOURCE;
}

/** Closes the trouble of a lost source, and forgets that source until it delivers again. */
export function closeTrouble(tx: Transaction, { labels }: Alert, command: ClosePage): void {
  const { actor, fingerprint: key } = command;
  const closedBy = closerOf(command);
  forgetSource(tx, labelValue(labels, 'subject'));
  tx.remove('troubles', key);
  audit(tx, {
    action: 'closeAlert',
    subject: labelsText(labels),
    actor,
    createdBy: closedBy.author,
  });
  withdrawAlert(tx, key, { kind: 'trouble' }, { cause: 'closed', closedBy });
}
