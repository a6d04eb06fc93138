/** Tells the recovery of a source from an edit that only ends the source's trouble, such as the removal of a failing monitor. */

import { LOST_SOURCE } from '#commands/cluster/troubles.ts';
import { labelValue } from '#commands/labels.ts';
import { ruleIndexOf } from '#fold/sources/prometheus/definitions.ts';
import { monitorKey } from '#fold/sources/troubles/heard-sources.ts';
import { monitorsOf } from '#state/config/placement.ts';
import type { Alert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { awaitsEvaluation, ruleStatus } from '#views/prometheus/views.ts';
import { monitorStatus } from '../sources/monitors.ts';
import type { CheckWatch } from './checks.ts';

/** Whether the state shows that `subject` has worked since log time `since`, given that its finding has ended. */
type HasWorked = (state: State, subject: string, since: number, checks: CheckWatch) => boolean;

/** An edit that ends a trouble of any other kind has repaired it. */
const HAS_WORKED: Readonly<Record<string, HasWorked>> = {
  [LOST_SOURCE]: ({ heardSources }, subject, since) => {
    const row = get(heardSources, subject);
    // An edit removes the row of a monitor. Only its own sender, or a successor, removes the row of a watchdog.
    return row === undefined ? !subject.startsWith(monitorKey('')) : row.lastAt >= since;
  },
  'failing-monitor': (state, subject, since) => {
    const monitor = monitorsOf(state).get(subject);
    const status = monitor && monitorStatus(state, monitor, null);
    return status?.problem === null && (status.lastPollAt ?? 0) >= since;
  },
  'failing-rule': (state, subject) =>
    ruleIndexOf(state)
      .rules.values()
      .some(({ rule }) => {
        const row = rule.name === subject ? ruleStatus(state, rule.id) : undefined;
        return row !== undefined && !awaitsEvaluation(row);
      }),
  'blind-check': (_state, subject, _since, checks) => checks.works(subject),
};

/** Whether the configuration has changed since a trouble's alert began, and nothing shows that the trouble's source works again. */
export function endsByEdit(state: State, { labels, startsAt }: Alert, checks: CheckWatch): boolean {
  const { config } = state;
  const editedAt = Math.max(config?.at ?? 0, config?.command.config.defined?.at ?? 0);
  const hasWorked = HAS_WORKED[labelValue(labels, 'kind')];
  return (
    editedAt >= startsAt &&
    hasWorked?.(state, labelValue(labels, 'subject'), startsAt, checks) === false
  );
}
