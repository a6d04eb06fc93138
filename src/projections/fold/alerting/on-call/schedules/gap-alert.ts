/** Raises and resolves the alert `TocsinScheduleGap`, which warns of a near gap in a schedule. */

import { annotationsFrom, fingerprint, labelsFrom, type Labels } from '#commands/labels.ts';
import type { Period } from '#commands/on-call/schedules.ts';
import type { NearGap } from '#state/tables/on-call/schedule-watches.ts';
import type { Transaction } from '#state/transaction.ts';
import {
  endAlert,
  fireAlert,
  replaceAlert,
  type AlertContent,
  type SourceAlert,
} from '../../life-cycle/life-cycle.ts';
import { asTemplate } from '../../life-cycle/raised-alerts.ts';
import { periodText } from './period-text.ts';

export const SCHEDULE_GAP = 'TocsinScheduleGap';

export function gapLabels(schedule: string): Labels {
  return labelsFrom(Object.entries({ alertname: SCHEDULE_GAP, schedule }));
}

export function gapSummary(schedule: string, period: Period): string {
  return `Nobody is on call in the schedule ${schedule} ${periodText(period)}`;
}

/** Fires the alert for a gap, or updates its texts if it is firing. `before` is the gap of the previous review. */
export function raiseGapAlert(
  tx: Transaction,
  schedule: string,
  period: Period,
  before: NearGap | undefined,
): NearGap {
  const phase = before === undefined ? 'clear' : phaseOf(before);
  const after = fireAlert(tx, alertOf(schedule), phase, contentOf(schedule, period));
  return { period, since: before?.since ?? tx.at, isDeferred: after === 'deferred' };
}

export function endGapAlert(
  tx: Transaction,
  schedule: string,
  gap: NearGap | undefined,
  cause: 'recovered' | 'check changed',
): void {
  if (gap !== undefined) endAlert(tx, alertOf(schedule), phaseOf(gap), cause);
}

/** Fires the alert of a renamed schedule under its new name, as the successor of the alert under its former name. */
export function continueGapAlert(
  tx: Transaction,
  [former, name]: readonly [string, string],
  gap: NearGap,
): NearGap {
  if (gap.isDeferred) return gap;
  const startsAt = tx.get('alerts', fingerprint(gapLabels(former)))?.startsAt;
  const content = { ...contentOf(name, gap.period), continues: alertOf(former), startsAt };
  return { ...gap, isDeferred: fireAlert(tx, alertOf(name), 'clear', content) === 'deferred' };
}

/** Ends the alert under a schedule's former name. Its resolution is not notified while its successor fires. */
export function replaceGapAlert(
  tx: Transaction,
  [former, name]: readonly [string, string],
  gap: NearGap,
): void {
  if (gap.isDeferred) endGapAlert(tx, former, gap, 'check changed');
  else replaceAlert(tx, alertOf(former), [fingerprint(gapLabels(name))]);
}

function phaseOf({ isDeferred }: NearGap): 'deferred' | 'firing' {
  return isDeferred ? 'deferred' : 'firing';
}

function alertOf(schedule: string): SourceAlert {
  return { kind: 'schedule', check: SCHEDULE_GAP, labels: gapLabels(schedule) };
}

function contentOf(schedule: string, period: Period): AlertContent {
  const texts = {
    summary: asTemplate(gapSummary(schedule, period)),
    description: 'To fill the gap, add a rotation, or run `tocsin oncall override`.',
  };
  return { annotations: annotationsFrom(Object.entries(texts)), value: 1 };
}
