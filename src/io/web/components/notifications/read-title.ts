/** Names the alerts of a finished request, whose answer lacks the annotations that a title can need. */

import type { AlertAnswer } from '../../../service/api/alertmanager.ts';
import { withQuery } from '../../core/address.ts';
import { counted } from '../../core/counted.ts';
import { read } from '../../core/request.ts';
import { titleOf } from './alert-title.ts';

/** Returns the title of a single alert, or the number of several alerts. If the alert cannot be read, it is only counted. */
export async function readTitle(fingerprints: readonly string[]): Promise<string> {
  const path = withQuery('tocsin/v1/alerts', { fingerprint: fingerprints });
  const [alert] = fingerprints.length === 1 ? await read<AlertAnswer[]>(path).catch(() => []) : [];
  return alert ? titleOf(alert.labels, alert.annotations) : counted(fingerprints.length, 'alert');
}
