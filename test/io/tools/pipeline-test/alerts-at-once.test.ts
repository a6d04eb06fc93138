/** `check routes --alerts`: the notifications of a configuration for alerts that fire together. */

import { expect, test } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import { readConfigFile } from '../../../../src/io/config/files/file.ts';
import { firstNotifications } from '../../../../src/io/tools/pipeline-test/alerts-at-once.ts';

test('one notification for each group, none for muted alerts', async () => {
  const read = await readConfigFile({ file: 'test/io/tools/pipeline-test/tocsin.yml' });
  if (!read.ok) throw new Error('the configuration is refused');
  const alerts = [
    { alertname: 'DatacenterDown', dc: 'fra' },
    { alertname: 'InstanceDown', dc: 'fra', host: 'a' },
    { alertname: 'InstanceDown', dc: 'fra', host: 'b' },
    { alertname: 'InstanceDown', dc: 'ams', host: 'c' },
    { alertname: 'Backup', severity: 'minor' },
    { alertname: 'HighCpu', team: 'web', host: 'a' },
    { alertname: 'HighCpu', team: 'web', host: 'b' },
  ].map((labels) => labelsFrom(Object.entries(labels)));
  const at = Date.parse('2026-01-05T00:30:00Z');
  const command = { kind: 'config', ...read.command } as const;

  const found = firstNotifications(alerts, command, { at, localTimeIn });

  const counts = [...found].map(([name, { notifications, withheld }]) => {
    return [name, notifications, withheld.size];
  });
  expect(counts).toEqual([
    ['ops-chat', 2, 3],
    ['web-pager', 1, 0],
  ]);
});
