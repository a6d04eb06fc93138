/** The tools that fold a record again see the same steps as the cluster did. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ask, scenarioWith, recorded } from './incident.ts';

const fileWith = (...checks: readonly string[]): string => `
route: {receiver: team, group_wait: 0s, group_interval: 10s, repeat_interval: 10m}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
checks: [${checks.join(', ')}]
`;
const at = (clock: string): string => `2026-01-05T${clock}Z`;

/** Only the sum over the whole third minute is above the threshold. Its points come 5 s after each 10 s. */
function burst(): Scenario {
  const check = `{name: Errors, series: errors, value: 'sum(series, 1m)', step: 1m, above: 55}`;
  const scenario = scenarioWith(fileWith(check)).at('0:05');
  for (let seconds = 15; seconds < 420; seconds += 10)
    scenario.wait('10s').reading('errors', seconds >= 120 && seconds < 180 ? 10 : 0, scenario.now);
  return scenario;
}

test.for(['00:01:00', '00:01:03', '00:01:07'])(
  'a test that is recorded from %s keeps each point in its step',
  async (from) => {
    const folder = await recorded(burst());
    const file = path.join(folder, '..', 'incident.yml');

    const { talk } = await ask(testCommand, '--record', folder, '--from', at(from), file);

    expect(talk).toContain('2 of 2 notifications of the record are in this test');
    expect((await ask(testCommand, file)).code).toBe(0);
  },
);

test('tune counts the breaches of closed steps, and not the breaches of the windows between steps', async () => {
  const flags = ['--check', 'Errors', '--above', '5,59,60'];

  const { lines } = await ask(tuneCommand, await recorded(burst()), ...flags);

  const rows = lines.slice(1).map((line) => line.split(' | ', 2).join(' | '));
  expect(rows).toEqual(['55 | 1', '5 | 1', '59 | 1', '60 | -']);
});

test.for([
  { series: 'busy.*', keys: 'above: 5, step: 1h, for: 3 of 3' },
  { series: 'stops.*', keys: 'below: 5, delay: 150m' },
])('the warm-up of a what-if is long enough for a new check with $keys', async (given) => {
  // Given two series that go wrong at 1:30, and a snapshot at 2:30. The new check fires at about 4:00.
  const plain = `{name: Other, series: '*.a', above: 1000}`;
  const scenario = scenarioWith(fileWith(plain));
  const snapshotsAt: number[] = [];
  for (let minutes = 5; minutes <= 270; minutes += 5) {
    scenario.wait('5m').reading('busy.a', minutes < 90 ? 1 : 9, scenario.now);
    if (minutes < 90) scenario.reading('stops.a', 9, scenario.now);
    if (minutes === 150) snapshotsAt.push(scenario.log.length);
  }
  const folder = await recorded(scenario, snapshotsAt);
  const file = path.join(folder, '..', 'new.yml');
  const check = `{name: Jobs, series: {x: '${given.series}'}, value: sum(x), ${given.keys}}`;
  await writeFile(file, fileWith(plain, check));
  const notified = async (...flags: readonly string[]): Promise<readonly string[]> => {
    const range = ['--from', at('03:45:00'), ...flags];
    const { lines } = await ask(whatIfCommand, folder, '--config', file, ...range);
    return lines.filter((line) => /only B .* Jobs/.test(line));
  };

  const withWholeLog = await notified('--warm-up', '4h');

  expect(withWholeLog).not.toEqual([]);
  expect(await notified()).toEqual(withWholeLog);
  expect(await notified('--warm-up', '1h')).not.toEqual(withWholeLog);
});
