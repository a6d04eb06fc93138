/**
 * A real member that is behind answers a change as the leader would; without a leader it answers 503. A history tool
 * waits until the member has caught up, or warns.
 */

import { expect, it } from 'vitest';
import { inProcess } from '../in-process.ts';
import { until, type Daemon } from '../program.ts';
import { site, statusOf, three } from './peer-port.ts';

async function silence(daemon: Daemon): Promise<string> {
  const answer = await daemon.post('/api/v2/silences', {
    matchers: [{ name: 'alertname', value: 'Down', isRegex: false }],
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + 3_600_000).toISOString(),
    createdBy: 'alice',
    comment: 'maintenance',
  });
  return ((await answer.json()) as { silenceID: string }).silenceID;
}

it('a follower takes what another member has just committed, and answers 503 once it is alone', async () => {
  const daemons = await three(await site());
  const roles = await Promise.all(daemons.map(async (each) => (await statusOf(each)).role));
  const leader = daemons[roles.indexOf('leader')] as Daemon;
  const [follower, third] = daemons.filter((each) => each !== leader) as [Daemon, Daemon];
  const remove = (path: string) => fetch(follower.url(path), { method: 'DELETE' });

  for (let round = 0; round < 20; round++) {
    follower.process.kill('SIGSTOP');
    await leader.define(`heartbeats/job${round}`, { interval: '1h', grace: '1m' });
    await leader.define(`checks/Load${round}`, { series: 'load', above: 1 });
    const answers = Promise.all([
      fetch(follower.url(`/ping/job${round}`)),
      remove(`/tocsin/v1/checks/Load${round}`),
      silence(leader).then((id) => remove(`/api/v2/silence/${id}`)),
    ]);
    follower.process.kill('SIGCONT');
    expect((await answers).map(({ status }) => status)).toEqual([200, 200, 200]);
  }
  expect((await fetch(follower.url('/ping/unknown'))).status).toBe(404);

  await Promise.all([leader.kill('SIGKILL'), third.kill('SIGKILL')]);
  await until(async () => !(await fetch(follower.url('/-/leader'))).ok);
  const refusals = await Promise.all([
    fetch(follower.url('/ping/unknown')),
    remove('/tocsin/v1/members/unknown'),
    follower.post('/tocsin/v1/schedules/unknown/overrides', {}),
    follower.post('/ack/unknown', {}),
    follower.post('/-/reload', {}),
  ]);
  for (const { headers, status, url } of refusals) {
    expect([url, status, headers.get('Retry-After')]).toEqual([url, 503, '1']);
  }
}, 180_000);

it('a history tool shows what another member has just committed, and warns once its member is alone', async () => {
  const daemons = await three(await site());
  const roles = await Promise.all(daemons.map(async (each) => (await statusOf(each)).role));
  const leader = daemons[roles.indexOf('leader')] as Daemon;
  const [follower, third] = daemons.filter((each) => each !== leader) as [Daemon, Daemon];
  const replay = () => inProcess('replay', '--what', 'silence', '--url', follower.url(''));

  for (let round = 0; round < 5; round++) {
    follower.process.kill('SIGSTOP');
    const id = await silence(leader);
    const asked = replay();
    follower.process.kill('SIGCONT');
    const { stderr, stdout } = await asked;
    expect(stdout).toContain(id);
    expect(stderr).not.toContain('warning');
  }

  await Promise.all([leader.kill('SIGKILL'), third.kill('SIGKILL')]);
  await until(async () => !(await fetch(follower.url('/-/leader'))).ok);
  expect(await replay()).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('maintenance'),
    stderr: expect.stringMatching(/^warning: .*no leader/),
  });
}, 180_000);
