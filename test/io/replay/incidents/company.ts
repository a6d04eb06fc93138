/** A small company for the tests of incidents. Critical alerts page ana and then ben; warnings are quiet. */

import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { scenarioWith } from '../incident.ts';

const HOOK = "{url: 'http://127.0.0.1:1/'}";

export const COMPANY = `
global: {resolve_timeout: 30d}
route:
  receiver: chat
  escalation: ops
  group_by: [alertname]
  group_wait: 0s
  group_interval: 3m
  repeat_interval: 5d
  routes:
    - {matchers: ['severity="warning"'], escalation: later}
    - {matchers: ['team="desk"'], escalation: help-desk}
receivers: [{name: chat}, {name: tickets, webhook_configs: [${HOOK}]}]
people:
  - {name: ana, webhook_configs: [${HOOK}, ${HOOK}]}
  - {name: ben, webhook_configs: [${HOOK}]}
escalations:
  - {name: ops, ack_hold: 1h, steps: [{notify: [ana], wait: 10m}, {notify: [ben], wait: 30m}]}
  - {name: later, urgency: low, steps: [{notify: [ana], wait: 4h}]}
  - {name: help-desk, steps: [{notify: [tickets], wait: 4h}]}
`;

export const company = (): Scenario => scenarioWith(COMPANY);

export const down = (host: string) => ({ alertname: 'Down', host });

export function acknowledge(
  scenario: Scenario,
  labels: object,
  author: string,
  comment = '',
): Scenario {
  const terms = { author, comment, durationMs: null, before: 2 ** 40 };
  return scenario.append({ kind: 'ack', alerts: [fingerprintOf(labels)], ...terms });
}
