/** Names alerts in a confirmation as messages do, so that the user notices a slip such as `web-10` for `web-1`. */

import { labelsFrom } from '../../../../../commands/labels.ts';
import type { AlertAnswer } from '../../../../api/alertmanager.ts';
import { alertTitle } from '../../../../lib/text/alert-title.ts';
import { withQuery } from '../../core/address.ts';
import { counted } from '../../core/counted.ts';
import { read } from '../../core/request.ts';

type Texts = Readonly<Record<string, string>>;

export function titleOf(labels: Texts, annotations: Texts = {}): string {
  return alertTitle(labelsFrom(Object.entries(labels)), annotations);
}

/**
 * Returns the title of a single alert, or the number of several alerts. The title can depend on annotations, so the alert
 * is read from the server. If that fails, the alert is only counted.
 */
export async function readTitle(fingerprints: readonly string[]): Promise<string> {
  const path = withQuery('tocsin/v1/alerts', { fingerprint: fingerprints });
  const [alert] = fingerprints.length === 1 ? await read<AlertAnswer[]>(path).catch(() => []) : [];
  return alert ? titleOf(alert.labels, alert.annotations) : counted(fingerprints.length, 'alert');
}
