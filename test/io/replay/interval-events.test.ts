/** Time intervals begin and end without an entry; the time line shows it. */

import { expect, test } from 'vitest';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { check, config, interval, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { ask, recorded } from './incident.ts';

/** From 0:10 to 0:20 nobody is notified of what fires at 0:12. */
function deploy(): Scenario {
  const scenario = new Scenario({
    config: config({
      checks: [check({ name: 'HighCpu', series: 'servers.*.cpu' })],
      receivers: [receiver('team')],
      timeIntervals: [
        interval('deploy', { times: [[10, 20]] }),
        interval('late', { times: [[30, 40]] }),
      ],
      route: route({
        to: 'team',
        wait: '0s',
        interval: '1m',
        routes: [route({ to: 'team', mute: ['deploy'] })],
      }),
    }),
  });
  scenario.at('12:00').reading('servers.a.cpu', 99);
  return scenario.at('45:00');
}

test('each begins and ends at its minute', async () => {
  const folder = await recorded(deploy());

  const all = await ask(replayCommand, folder, '--what', 'interval', '-o', 'wide');
  expect(all.lines.slice(1).map((line) => line.replace(/^\d+ \| /, ''))).toEqual([
    '10:00 | interval | deploy | the time interval begins',
    '20:00 | interval | deploy | the time interval ends',
    '30:00 | interval | late | the time interval begins',
    '40:00 | interval | late | the time interval ends',
  ]);
  // The first event of this range comes behind the beginning of the interval.
  const quiet = ['--from', '2026-01-05T00:05:00Z', '--to', '2026-01-05T00:12:30Z'];
  const early = await ask(replayCommand, folder, '--what', 'interval', ...quiet);
  expect(early.lines.slice(1).map((line) => line.split(' | ')[1])).toEqual(['10:00']);
  const range = ['--from', '2026-01-05T00:15:00Z', '--to', '2026-01-05T00:32:00Z'];
  const some = await ask(replayCommand, folder, '--what', 'interval', ...range);
  expect(some.lines.slice(1).map((line) => line.split(' | ')[1])).toEqual(['20:00', '30:00']);
});

test('of one alert, those that muted it', async () => {
  const flags = ['--what', 'interval,notify', '--alert', 'HighCpu', '--full'];
  const { lines } = await ask(replayCommand, await recorded(deploy()), ...flags);
  expect(lines.slice(1, 3).map((line) => line.split(' | ').slice(1, 4).join(' '))).toEqual([
    '20:00 interval deploy',
    '22:30 notify team/webhook[0]',
  ]);
});
