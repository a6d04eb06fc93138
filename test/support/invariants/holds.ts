/** Checks that no alert stays held after its hold has gone. */

import { labelPairs, labelValue, type Labels } from '../../../src/commands/labels.ts';
import {
  escalatesIn,
  policyOfGroup,
} from '../../../src/projections/fold/alerting/on-call/directory.ts';
import { hasRule } from '../../../src/projections/fold/state/fold-rules.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import type { Ack } from '../../../src/projections/fold/state/tables/on-call/acks.ts';

const ENVIRONMENT = ['env', 'environment', 'stage', 'cluster', 'namespace', 'region'];

const MAY_NAME_MACHINE = ['instance', 'host', 'hostname', 'node', 'uid', 'id', 'pod', 'series'];

function agreeBeyondMachine(a: Labels, b: Labels): boolean {
  return [...labelPairs(a), ...labelPairs(b)].every(
    ([name]) => MAY_NAME_MACHINE.includes(name) || labelValue(a, name) === labelValue(b, name),
  );
}

/** Whether each group of the alert that has a policy has a hold on it, which lasts as long as `ack`. */
export function isHeldByGroups(state: State, fingerprint: string, { expiresAt }: Ack): boolean {
  const { groups = [], labels = [] } = get(state.alerts, fingerprint) ?? {};
  const escalating = groups
    .flatMap((key) => get(state.groups, key) ?? [])
    .filter((group) => policyOfGroup(state, group) !== undefined)
    .filter((group) => escalatesIn(get(state.alerts, fingerprint), group));
  return (
    expiresAt > 0 &&
    escalating.length > 0 &&
    escalating.every(({ ackHolds = [] }) =>
      ackHolds.some(
        ({ alertname, environment = [], severity, sharedLabels, until }) =>
          alertname === labelValue(labels, 'alertname') &&
          severity === labelValue(labels, 'severity') &&
          (!hasRule(state, 'alikeEnvironments') ||
            ENVIRONMENT.every(
              (name) => labelValue(sharedLabels ?? environment, name) === labelValue(labels, name),
            )) &&
          (!hasRule(state, 'alikeMachines') || agreeBeyondMachine(sharedLabels ?? [], labels)) &&
          expiresAt <= until,
      ),
    )
  );
}
