/** Tracks how far the cluster is set up, and whether the Alerts view leads to the guided setup. */

import { computed, signal } from '@preact/signals';
import type { SetupProgress, StartCommand } from '#service/api/forms.ts';
import { pastPoint } from './past.ts';
import { read } from './request.ts';
import { persistedSignal } from './settings.ts';

/** The server's last answer. It is null before the first answer, and on a page that shows the past. */
export const setup = signal<SetupProgress | null>(null);

/** Fetches {@link setup}. If the request fails, the previous answer is kept. */
export async function loadSetup(): Promise<void> {
  if (pastPoint !== null) return;
  setup.value = await read('/setup').catch(() => setup.peek());
}

/** Whether the node runs the sample company of `tocsin demo --sample`. */
export function isSample(started: StartCommand | undefined): boolean {
  return started?.words.includes('--sample') === true;
}

/** Whether the user has `closed` the card that leads to the guided setup. */
export const invitation = persistedSignal('steps', 'unseen', ['unseen', 'closed'] as const);

/** Whether the Alerts view shows that card. The demo shows it too, although its inbox gets notifications. */
export const showsFirstSteps = computed((): boolean => {
  if (setup.value === null || invitation.value === 'closed') return false;
  const { canNotify, deliveredTo, hasAlerts, isDemo, pagesCritical, source } = setup.value;
  if (pagesCritical) return false;
  return !canNotify || isDemo || (source === null && !hasAlerts && deliveredTo === null);
});

/**
 * Returns the keys with which a new check or heartbeat reaches somebody. If a subscription pages for critical alerts,
 * that severity is enough, and an own route would page twice. If the routing tree notifies nobody, a policy or a
 * receiver is proposed. Otherwise the result is empty.
 */
export function proposedRoutes(): {
  readonly routes?: readonly object[];
  readonly severity?: string;
} {
  const {
    escalation = null,
    pagesCritical,
    receiver = null,
    treeNotifies = true,
  } = setup.peek() ?? {};
  if (pagesCritical === true) return { severity: 'critical' };
  if (treeNotifies) return {};
  if (escalation !== null) return { routes: [{ escalation }] };
  return receiver === null ? {} : { routes: [{ receiver }] };
}
