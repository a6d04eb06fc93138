/** A scenario with three people, a schedule and a policy. Also has helpers for the actions of these people. */

import type { Config, Receiver } from '../../../src/commands/config/config.ts';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

export const MINUTE = 60_000;
export const START = Date.parse('2026-01-05T00:00:00Z');
export const A = { alertname: 'A' },
  B = { alertname: 'B' };

export function person(name: string, afterMs?: number): Receiver {
  const { integrations } = receiver(name);
  const later =
    afterMs === undefined ? [] : integrations.map((each) => ({ ...each, position: 1, afterMs }));
  return { name, integrations: [...integrations, ...later], isPerson: true, resolvesAlways: true };
}

/** Step 1 is the schedule, which changes from ana to cy after an hour. */
export function onCall(more: Partial<Config> = {}): Config {
  const rotation = {
    people: ['ana', 'cy'],
    start: START,
    end: null,
    shiftMs: 60 * MINUTE,
    muteIntervals: [],
    activeIntervals: [],
  };
  const steps = [
    { notify: ['primary'], waitMs: 10 * MINUTE },
    { notify: ['ben'], waitMs: 30 * MINUTE },
  ];
  return config({
    resolveTimeoutMs: 24 * 60 * MINUTE,
    route: {
      ...route({ wait: '0s', interval: '3m', repeat: '2h' }),
      groupBy: [],
      escalation: 'ops',
    },
    receivers: [receiver('team'), person('ana'), person('ben'), person('cy')],
    schedules: [{ name: 'primary', zone: 'UTC', rotations: [rotation] }],
    escalations: [{ name: 'ops', steps }],
    ...more,
  });
}

/** The policy has `ack_hold: 30m`, and ana has a second integration with `after: 5m`. */
export function holding(more: Partial<Config> = {}): Config {
  return onCall({
    receivers: [receiver('team'), person('ana', 5 * MINUTE), person('ben'), person('cy')],
    escalations: (onCall().escalations ?? []).map((each) => ({ ...each, ackHoldMs: 30 * MINUTE })),
    ...more,
  });
}

export const policy = (...steps: readonly (readonly string[])[]): Partial<Config> => ({
  escalations: [{ name: 'ops', steps: steps.map((notify) => ({ notify, waitMs: 10 * MINUTE })) }],
});

export const scenarioOf = (model = onCall()) => new Scenario({ config: model });

export function ack(
  scenario: Scenario,
  labels: object,
  author = 'ana',
  durationMs: number | null = null,
): Scenario {
  const alerts = [fingerprint(labelsFrom(Object.entries(labels)))];
  return scenario.append({ kind: 'ack', alerts, author, comment: '', durationMs, before: 2 ** 40 });
}

export function take(scenario: Scenario, labels: object, author: string): Scenario {
  const terms = { author, comment: '', durationMs: null, before: 2 ** 40 };
  return scenario.append({ kind: 'ack', alerts: [fingerprintOf(labels)], ...terms, take: true });
}

export const end = (scenario: Scenario, labels: Record<string, string>) =>
  scenario.push(labels, { from: '0:00', until: scenario.clock() });
export const toPeople = (scenario: Scenario) =>
  scenario.notified().filter((line) => !line.includes(' team '));

export const fingerprintOf = (labels: object) => fingerprint(labelsFrom(Object.entries(labels)));

export const escalateCommand = (labels: object, before = 2 ** 40) =>
  ({ kind: 'escalate', alerts: [fingerprintOf(labels)], author: 'ana', before }) as const;
