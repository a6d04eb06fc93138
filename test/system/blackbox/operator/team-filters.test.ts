/** An alert belongs to the teams of its policies, and the lists of the API and the command line filter by team. */

import path from 'node:path';
import { expect, it } from 'vitest';
import { inProcess } from '../in-process.ts';
import { configFile, Receiver, scratch, start } from '../program.ts';

it('the API and the command line list what belongs to a team', async () => {
  const folder = await scratch();
  const phone = await Receiver.listen();
  const rotations = '[{people: [ana], start: 2024-01-01T09:00, shift: 1w}]';
  const config = await configFile(
    folder,
    `route: {receiver: nobody}
receivers: [{name: nobody}]
people: [{name: ana, webhook_configs: [{url: '${phone.url}'}]}]
teams: [{name: payments}, {name: search}]
schedules:
  - {name: pay-week, team: payments, rotations: ${rotations}}
  - {name: find-week, team: search, rotations: ${rotations}}
escalations:
  - {name: pay, team: payments, steps: [{notify: [pay-week]}]}
  - {name: find, team: search, steps: [{notify: [find-week]}]}
subscriptions:
  - {name: pay, matchers: ['alertname=~"Refunds|Both"'], escalation: pay}
  - {name: find, matchers: ['alertname=~"Index|Both"'], escalation: find}
`,
  );
  const daemon = await start({ config, dataDir: path.join(folder, 'data') });
  const alerts = ['Refunds', 'Index', 'Both', 'Stray'].map((alertname) => ({
    labels: { alertname },
  }));
  await daemon.post('/api/v2/alerts', alerts);
  const teamsOf = async (query: string) => {
    const listed = await daemon.getWhenReady(`/tocsin/v1/alerts/details?${query}`);
    return (listed as { teams?: string[] }[]).map(({ teams = [] }) => teams.join()).sort();
  };
  expect(await teamsOf('')).toEqual(['', 'payments', 'payments,search', 'search']);
  expect(await teamsOf('team=payments')).toEqual(['payments', 'payments,search']);
  expect(await teamsOf('outsideTeam=payments')).toEqual(['search']);
  expect(
    await daemon.getWhenReady('/tocsin/v1/silences/preview?filter=alertname!=Index'),
  ).toMatchObject({
    teams: [
      { name: 'payments', alerts: 2 },
      { name: 'search', alerts: 1 },
    ],
  });

  const run = (...args: string[]) => inProcess(...args, '--url', daemon.url(''));
  const namesIn = async (...args: string[]) =>
    (await run(...args, '--team', 'payments')).stdout
      .match(/Refunds|Index|Both|Stray|\b(pay|find)\b(-week)?/g)
      ?.sort();
  expect(await namesIn('alert', 'ls')).toEqual(['Both', 'Refunds']);
  expect(await namesIn('definition', 'ls')).toEqual(['pay', 'pay-week']);
  expect(await namesIn('oncall', 'who')).toEqual(['pay-week']);
  expect(await run('alert', 'ls', '--team', 'paymnts')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('there is no team "paymnts" (hint: did you mean "payments"?)'),
  });
}, 60_000);
