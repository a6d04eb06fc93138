/** Builds the model of an intake and the commands of its sender, for tests that need no translation of a body. */

import type { Intake, IntakeEvent, IntakeRequest } from '../../src/commands/input/intakes.ts';
import { annotationsFrom, labelsFrom } from '../../src/commands/labels.ts';
import { keyHashOf } from '../../src/io/base/lib/key-hash.ts';
import { span } from './scenario-config.ts';

export function intake(name: string, more: Partial<Intake> = {}): Intake {
  const limits = { closeAfterMs: span('30d'), maxOpen: 10_000 };
  const translation = { labels: [], mapping: null, severity: 'critical' };
  return { name, keyHash: keyHashOf(`the-key-of-${name}`), ...translation, ...limits, ...more };
}

function request(
  name: string,
  event: Pick<IntakeEvent, 'action' | 'id'> & Partial<IntakeEvent>,
): IntakeRequest {
  const empty = { labels: [], annotations: [], url: '', senderAt: 0, user: '' };
  return { kind: 'intake', intake: name, format: 'opsgenie', events: [{ ...empty, ...event }] };
}

export function trigger(name: string, id: string, summary = 'Disk full'): IntakeRequest {
  const labels = { alertname: name, intake: name, intake_id: id, severity: 'critical' };
  return request(name, {
    action: 'trigger',
    id,
    labels: labelsFrom(Object.entries(labels)),
    annotations: annotationsFrom([['summary', summary]]),
  });
}

export function closing(name: string, id: string): IntakeRequest {
  return request(name, { action: 'close', id });
}
