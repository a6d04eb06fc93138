/** Decides which alerts a person can close: the alerts of intakes, pages by hand, and the troubles of lost sources. No other alert needs it. */

import { intakeOriginOf } from '#fold/alerting/life-cycle/shared-alerts.ts';
import { isOfLostSource } from '#fold/sources/troubles/troubles.ts';
import type { Alert } from '#state/state.ts';

/** Whether a person can close this firing alert. */
export function canClose(alert: Alert): boolean {
  return alert.page !== undefined || intakeOriginOf(alert) !== undefined || isOfLostSource(alert);
}

/** Says how an alert ends that a person cannot close. */
export function whyNotClosed({ origin }: Alert): string {
  if (origin === null)
    return 'it was pushed, and ends when its sender resolves it or stops pushing it';
  if (origin.kind === 'heartbeat') return 'it ends with the next successful ping of its heartbeat';
  if (origin.kind === 'sender') return 'it ends when its shard reports again';
  if (origin.kind === 'schedule') return 'it ends when its schedule has no gap';
  if (origin.kind === 'trouble') return 'it ends when its cause is repaired';
  return `it ends when its ${origin.kind === 'rule' ? 'Prometheus rule' : 'check'} finds no breach`;
}
