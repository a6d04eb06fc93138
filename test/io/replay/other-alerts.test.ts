/** Where both sides of a comparison notify, the output says which alerts only one of them has. */

import { expect, test } from 'vitest';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import { ask, scenarioWith, recorded } from './incident.ts';

/** Three hosts are down, and a silence hides one of them. */
function hostsWithout(silenced: string): Promise<string> {
  const scenario = scenarioWith().silence('s-1', [`host="${silenced}"`], { until: '10:00' });
  for (const host of ['x', 'y', 'z'])
    scenario.push({ alertname: 'Down', host }, { until: '10:00' });
  return recorded(scenario.at('3:00'));
}

test('a what-if shows the alerts of both sides', async () => {
  const flags = [await hostsWithout('y'), '--without', 'silence:s-1'];

  const { lines } = await ask(whatIfCommand, ...flags);
  const { text } = await ask(whatIfCommand, ...flags, '-o', 'json');

  expect(lines.join('\n')).toContain(
    'other alerts | chat/webhook[0] | A: Down ×2 firing / B: Down ×3 firing | only in B: Down{host="y"} firing',
  );
  expect(whatIfSchema.parse(JSON.parse(text)).pages).toMatchObject([
    {
      firing: ['Down', 'Down'],
      a: { firing: ['Down', 'Down'], resolved: [], only: { firing: [] } },
      b: { firing: ['Down', 'Down', 'Down'], resolved: [], only: { firing: ['Down{host="y"}'] } },
    },
  ]);
});

test('--against names what the notification of the other log lacks and adds', async () => {
  const flags = [await hostsWithout('y'), '--against', await hostsWithout('z')];

  const { lines } = await ask(replayCommand, ...flags, '-o', 'wide');

  expect(lines[1]).toContain('without Down{host="z"} firing, with Down{host="y"} firing');
});
