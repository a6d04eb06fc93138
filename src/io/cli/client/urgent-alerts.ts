/** Names the most urgent alerts of a node, for `tocsin status`. */

import { z } from 'zod';
import { alertTitle } from '#base/lib/text/alert-title.ts';
import { intakeProblem, isNamedBySummary } from '#base/lib/text/intake-text.ts';
import { TROUBLE_ALERT_NAME } from '#commands/cluster/troubles.ts';
import { labelsFrom } from '#commands/labels.ts';
import { ALERT_OPERATIONS, alertSchema } from '#service/api/alertmanager.ts';
import { ask, type NodeFlags } from '../shared/ask-node.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { cellText } from '../shared/render-table.ts';
import { withLocalTimes } from '../shared/time-flags.ts';
import { askDetailsOf } from './alert-values.ts';

/** The most alerts that are named. The status stays short during an outage, and `tocsin alert ls` lists the rest. */
const ALERTS_MAX = 5;

/**
 * Returns a paragraph that names the most urgent alerts that fire and are not muted. Returns no lines if there are no
 * such alerts, or if the node does not list them; the table of members still has the number of all firing alerts.
 */
export async function urgentAlertLines(flags: NodeFlags): Promise<readonly string[]> {
  const schema = z.array(alertSchema.pick({ annotations: true, labels: true, fingerprint: true }));
  const query = { first: ALERTS_MAX + 1 };
  const asked = await ask(withAnswer(ALERT_OPERATIONS.list, schema), { query }, flags);
  if (!asked.ok || asked.value.length === 0) return [];
  const alerts = asked.value.slice(0, ALERTS_MAX);
  const details = await askDetailsOf(
    alerts.map(({ fingerprint }) => fingerprint),
    flags,
  );
  const names = alerts.map(({ annotations, fingerprint, labels }) => {
    const since = withLocalTimes(details.get(fingerprint), flags)?.noDataSince;
    const list = labelsFrom(Object.entries(labels));
    const name = isNamedBySummary(list)
      ? intakeProblem(list, annotations).headline
      : labels['alertname'] === TROUBLE_ALERT_NAME
        ? alertTitle(list, annotations)
        : labels['alertname'];
    return `${name ?? '(no name)'}${since ? ` (no data since ${since})` : ''}`;
  });
  const shown = [...new Set(names), ...(asked.value.length > ALERTS_MAX ? ['…'] : [])];
  return [`firing: ${cellText(shown.join(', '))} (see tocsin alert ls)`, ''];
}
