/**
 * `tocsin noise`: alerts that fired and flapped, and their notifications, from the recorded log.
 */

import { expect, test } from 'vitest';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { check, config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, record, temporaryFolder } from '../cli/recording.ts';
import { scenarioWith, FILE, recorded } from './incident.ts';

/** Two hosts whose latency flaps, a disk that is full for a while, and a receiver that is down at first. */
async function week(): Promise<string> {
  const scenario = new Scenario({
    startsAt: '2026-01-05T05:30:00Z',
    config: config({
      checks: [
        check({ name: 'Latency', series: 'servers.*.ms', for: '5s', labels: { team: 'web' } }),
      ],
      route: route({
        to: 'chat',
        wait: '8s',
        interval: '1m',
        routes: [route({ to: 'web', when: ['team=web'], wait: '8s', interval: '1m' })],
      }),
      receivers: [receiver('chat'), receiver('web')],
    }),
  });
  scenario.answers('chat', 503, 503, 'unreadable');
  scenario.reading('servers.a.ms', 10).reading('servers.b.ms', 10);
  for (let minute = 0; minute < 6; minute++) {
    scenario.at(`${minute}:10`).reading('servers.a.ms', 99);
    scenario.at(`${minute}:20`).reading('servers.a.ms', 10);
  }
  scenario.at('7:00').reading('servers.b.ms', 99).at('8:00').reading('servers.b.ms', 10);
  scenario.push({ alertname: 'Disk', host: 'db-1' }, { until: '40:00' });
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.at('1:10:00').log });
  return folder;
}

async function noise(folder: string, ...args: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured();
  let exit = -1;
  const command = noiseCommand({ stdout, stderr, finish: (code) => (exit = code) });
  command.exitOverride().configureOutput({ writeErr: () => undefined });
  await command.parseAsync([folder, ...args], { from: 'user' });
  return { exit, lines: stdout.lines, talk: stderr.text };
}

test('shows firings, flaps, and the `for` that would have prevented them', async () => {
  const { exit, lines } = await noise(await week());
  expect(lines).toMatchInlineSnapshot(`
    [
      "ALERT    FIRINGS  LASTED  FLAPS  QUIET-FOR  NOTIFIED  FAILED  UNCERTAIN  STALE  AT-NIGHT",
      "Latency  7        5s      5      11s        2         0       0          0      2",
      "Disk     1        32m     0      -          2         1       1          0      2",
    ]
  `);
  expect(exit).toBe(0);
});

test('by receiver and hour, as a spreadsheet takes it', async () => {
  const { lines } = await noise(
    await week(),
    '--group-by',
    'receiver,hour',
    '--tz',
    'Europe/Berlin',
    '-o',
    'csv',
  );
  expect(lines).toMatchInlineSnapshot(`
    [
      "receiver,hour,firings,lasted,flaps,quiet_for,notified,failed,uncertain,stale,at_night,lasted_seconds,quiet_for_seconds",
      "web,2026-01-05T06:00,7,5s,5,11s,2,0,0,0,2,5,11",
      "chat,2026-01-05T06:00,1,32m,0,,1,1,1,0,1,1920,",
      "chat,2026-01-05T07:00,0,,0,,1,0,0,0,0,,",
    ]
  `);
});

test('by any label, and in a range', async () => {
  const { lines } = await noise(
    await week(),
    '--group-by',
    'host',
    '--from',
    '2026-01-05T05:37:00Z',
  );
  expect(lines.map((line) => line.split(/ +/).slice(0, 2).join(' '))).toEqual([
    'HOST FIRINGS',
    '- 1',
    'db-1 1',
  ]);
  await expect(noise('x', '--group-by', '{')).rejects.toThrow('write up to 5 of check, receiver');
});

test('counts each message that failed, however often it was tried, though none is delivered between them', async () => {
  const scenario = scenarioWith(FILE);
  scenario.answers('web-pager', ...Array.from({ length: 1_000 }, () => 503));
  scenario.answers('chat', ...Array.from({ length: 1_000 }, () => 400));
  for (const minute of [0, 10, 20]) {
    scenario.at(`${minute}:00`).reading('servers.a.cpu', 95);
    scenario.push({ alertname: 'Disk' }, { until: `${minute + 3}:00` });
    scenario.at(`${minute + 3}:00`).reading('servers.a.cpu', 20);
  }
  scenario.at('30:00').reading('servers.a.cpu', 95).at('33:00').reading('servers.b.cpu', 95);

  const { lines } = await noise(await recorded(scenario.at('36:00')), '-o', 'jsonl');

  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { by: { check: 'HighCpu' }, notified: 0, failed: 5 },
    { by: { check: 'Disk' }, notified: 0, failed: 3 },
  ]);
});
