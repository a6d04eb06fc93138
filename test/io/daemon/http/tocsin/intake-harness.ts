/** A node whose file has intakes, and the commands that the routes of an intake would propose. */

import type { IntakeEvent, IntakeRequest } from '../../../../../src/commands/input/intakes.ts';
import { annotationsFrom, labelsFrom } from '../../../../../src/commands/labels.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

export const KEY = '0123456789abcdef0123456789abcdef';

export const FILE = `
route: {receiver: chat}
receivers:
  - {name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/chat'}]}
  - {name: empty}
people:
  - {name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/ana'}]}
escalations:
  - {name: unreachable, steps: [{notify: [empty]}]}
`;

export async function harnessWithIntakes(
  intakes = `{name: zabbix, key: ${KEY}}`,
): Promise<ApiHarness> {
  const harness = await openHarness();
  const read = readConfig(`${FILE}intakes: [${intakes}]\n`, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
  return harness;
}

export interface Sketch {
  readonly senderRank?: number;
  readonly intake?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly user?: string;
}

export function event(
  action: IntakeEvent['action'],
  id: string,
  sketch: Sketch = {},
): IntakeRequest {
  const { annotations = {}, intake = 'zabbix', user = '' } = sketch;
  const labels = {
    alertname: intake,
    severity: 'critical',
    intake,
    intake_id: id,
    ...sketch.labels,
  };
  const only = {
    action,
    id,
    labels: action === 'trigger' ? labelsFrom(Object.entries(labels)) : [],
    annotations: annotationsFrom(Object.entries(annotations)),
    url: annotations['url'] ?? '',
    senderAt: 0,
    user,
    ...(sketch.senderRank && { senderRank: sketch.senderRank }),
  };
  return { kind: 'intake', intake, format: 'opsgenie', events: [only] };
}
