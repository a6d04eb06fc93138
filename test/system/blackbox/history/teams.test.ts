/** The history tools on the log of a real node that has teams, logins and codes for new channels. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TwilioMock } from '../../../io/daemon/answers/phone/twilio-mock.ts';
import { codeIn, HASH, NEW, OLD, twilioProvider } from '../../../io/daemon/http/me/rig.ts';
import { inProcess } from '../in-process.ts';
import { configFile, scratch, start, until } from '../program.ts';

it('a log with teams, logins and codes is simulated, and is exported without their names', async () => {
  const twilio = await new TwilioMock().start();
  onTestFinished(() => twilio.stop());
  const folder = await scratch();
  const source = `global: {${twilioProvider(twilio)}}
route: {receiver: nobody, group_by: [alertname], group_wait: 0s}
receivers: [{name: nobody}]
people: [{name: benedict, login: bsmith, twilio_configs: [{to: '+15005550010'}]}]
teams: [{name: searchers, people: [benedict], groups: [search-sre]}]
escalations: [{name: lookout, team: searchers, steps: [{notify: [benedict]}]}]
checks: [{name: Slowness, team: searchers, series: slow, above: 1}]
`;
  const config = await configFile(folder, source);
  await writeFile(`${folder}/web.yml`, `basic_auth_users: {asilva: '${HASH}', bsmith: '${HASH}'}`);
  const dataDir = path.join(folder, 'data');
  const options = { config, dataDir, flags: ['--web-config', `${folder}/web.yml`] };
  let daemon = await start(options);
  const request = (method: string, to: string, body?: object) =>
    fetch(daemon.url(to.startsWith('/') ? to : `/tocsin/v1/${to}`), {
      method,
      headers: { authorization: `Basic ${btoa('asilva:secret')}` },
      body: JSON.stringify(body),
    });
  const send = async (...args: Parameters<typeof request>): Promise<void> => {
    const answer = await request(...args);
    expect(answer.ok || (await answer.text())).toBe(true);
  };
  const define = (key: string, body: object) => send('PUT', `definitions/${key}`, body);
  const push = (alertname: string) =>
    send('POST', '/api/v2/alerts', [{ labels: { alertname, severity: 'critical' } }]);
  const askForCode = (to: string) =>
    send('PUT', 'me/channels', { channels: [{ type: 'sms', to }] });

  const annabel = { login: 'asilva', twilio_configs: [{ to: OLD }] };
  await until(async () => (await request('PUT', 'definitions/people/annabel', annabel)).ok);
  await define('teams/cashiers', { people: ['annabel'], groups: ['payments-sre'] });
  const team = 'cashiers';
  await define('time_intervals/never', { team, time_intervals: [{ years: ['2001'] }] });
  const rotations = [{ people: ['annabel'], start: '2020-01-06T09:00', shift: '1w' }];
  await define('schedules/roster', { team, rotations });
  await define('escalations/wakeup', { team, steps: [{ notify: ['roster'] }] });
  await define('subscriptions/production', {
    team,
    matchers: ['severity="critical"'],
    escalation: 'wakeup',
  });
  await define('checks/Refunds', { team, series: 'refunds', above: 1 });
  await define('heartbeats/Billing', { team, interval: '1d', grace: '1h' });
  await define('intakes/zabbix', { team, key: 'a-long-key-of-the-intake-0123456789' });
  await until(async () => (await request('GET', 'me/channels')).ok);
  await askForCode(NEW);
  await send('POST', 'me/channels/verify', { code: codeIn(twilio.textsTo(NEW).at(-1)) });
  await send('POST', 'definitions/teams/cashiers/rename', { name: 'treasurers' });
  await push('Meltdown');
  await until(() => twilio.textsTo(NEW).length === 2);
  const matchers = [{ name: 'alertname', value: 'Other', isRegex: false }];
  const startsAt = new Date();
  const endsAt = new Date(Date.now() + 3_600_000);
  await send('POST', '/api/v2/silences', {
    matchers,
    startsAt,
    endsAt,
    createdBy: 'x',
    comment: 'y',
  });
  // This code still waits in the snapshot with which the second export begins.
  await askForCode(OLD);
  await daemon.kill('SIGTERM');
  daemon = await start(options);
  await until(async () => (await request('GET', 'me/channels')).ok);
  const from = new Date().toISOString();
  await send('POST', 'me/channels/verify', { code: codeIn(twilio.textsTo(OLD).at(-1)) });
  await define('checks/Refunds', { team: 'searchers', series: 'refunds', above: 1 });
  await push('Later');
  await until(() => twilio.textsTo(OLD).some((text) => text.includes('Later')));
  await daemon.kill('SIGTERM');

  await writeFile(config, source.replace('above: 1', 'above: 2'));
  const changes = ['--config', config, '--set', 'checks.Refunds.above=5'];
  expect((await inProcess('what-if', dataDir, ...changes)).stdout).toContain(
    'nothing would differ',
  );
  const lost = await inProcess('what-if', dataDir, '--without', 'escalation:wakeup');
  expect(lost.stdout).toMatch(/only A +annabel\//);
  const out = path.join(folder, 'export');
  for (const range of [
    ['--out', out],
    ['--out', `${out}/late`, '--from', from],
  ]) {
    const { code, stderr } = await inProcess('export', dataDir, '--redact', ...range);
    expect(code === 0 || stderr).toBe(true);
  }
  const redacted = await inProcess('what-if', out, '--without', 'subscription:subscription-1');
  expect(redacted.stdout).toMatch(/only A +person-2\//);
  const files = await readdir(out, { recursive: true, withFileTypes: true });
  for (const file of files.filter((each) => each.isFile())) {
    const bytes = await readFile(path.join(file.parentPath, file.name), 'latin1');
    expect(bytes).not.toMatch(/searchers|cashiers|treasurers|-sre|asilva|bsmith|annabel|1500555/);
  }
}, 240_000);
