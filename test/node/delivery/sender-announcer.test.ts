/** A cluster announces itself to the targets of `forward_configs`, and says goodbye. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config.ts';
import { SENDER_HEADER } from '../../../src/io/ports/announcement.ts';
import { SenderAnnouncer } from '../../../src/io/node/delivery/sender-announcer.ts';
import type { Notifier } from '../../../src/io/ports/notifier.ts';
import { openDesk } from '../../http/harness.ts';
import { check, config, receiver, route } from '../../support/scenario-config.ts';
import { Desk } from '../../support/scenario.ts';

function model(settings: string | null, of: readonly string[] = ['ä&', 'b']): Config {
  const team = receiver('team', true);
  const integrations = team.integrations.map((each) =>
    settings === null ? each : { ...each, type: 'forward', settings },
  );
  const base = config({
    route: route({ interval: '8s' }),
    receivers: [{ ...team, integrations }],
    checks: [check({ series: 'a.*', for: '5m' })],
  });
  return { ...base, shard: { name: 'ä&', of } };
}

/** A shard whose announcements reach the HTTP routes of a notifying cluster. */
async function pair(reducers = 8) {
  const shard = new Desk({ config: model('one'), reducers: 8 });
  const target = await openDesk({}, {}, reducers);
  const sent: string[] = [];
  const pending: Promise<unknown>[] = [];
  let nowMs = 0;
  const post: Notifier['post'] = (settings, { headers = {}, path }) => {
    const signal = new URLSearchParams(headers[SENDER_HEADER]).get('signal');
    const all = { ...headers, 'content-type': 'application/json' };
    const answer = target
      .request(`/${path}`, { method: 'POST', headers: all, body: '[]' })
      .then(({ status }) => {
        sent.push(`${nowMs / 1_000} ${settings} ${signal} ${status}`);
        return { result: 'delivered', status, detail: '' } as const;
      });
    pending.push(answer);
    return answer;
  };
  const announcer = new SenderAnnouncer('cluster-1', {
    clock: { monotonicMs: () => nowMs },
    confirmLeadership: () => Promise.resolve({ isFresh: () => true }),
    notifiers: new Map([['forward', { post }]]),
    state: () => shard.state,
  });
  const run = async (seconds: number, isServing = true): Promise<void> => {
    for (let i = 0; i < seconds; i++, nowMs += 1_000) {
      announcer.tick(isServing);
      await Promise.all(pending.splice(0));
    }
  };
  const senders = async () => (await target.get('/tocsin/v1/senders')).json();
  return { run, senders, sent, shard, target };
}

describe('announcements', () => {
  it('come from the leader each period, and name all shards', async () => {
    const { run, senders, sent, target } = await pair();
    await run(3, false);
    await run(4);
    expect(sent).toEqual(['3 one alive 200', '5 one alive 200']);
    expect(await senders()).toMatchObject([
      { name: 'b', state: 'expected', heardAt: null },
      { name: 'ä&', state: 'up', periodMs: 2_000 },
    ]);
    const forget = () => target.request('/tocsin/v1/senders/b', { method: 'DELETE' });
    expect([(await forget()).status, (await forget()).status]).toEqual([200, 404]);
  });

  it.each([
    ['no longer forwards', model(null)],
    ['is on standby', model('one', ['b'])],
  ])('end with a goodbye when a shard %s', async (_, next) => {
    const { run, senders, sent, shard } = await pair();
    await run(1);
    shard.config(next);
    await run(5);
    expect(sent).toEqual(['0 one alive 200', '1 one goodbye 200']);
    expect(await senders()).toMatchObject([{}, { name: 'ä&', state: 'left' }]);
  });

  it('go on when other settings lead to the same cluster', async () => {
    const { run, senders, shard } = await pair();
    await run(1);
    shard.config(model('two'));
    await run(2);
    expect(await senders()).toMatchObject([{}, { name: 'ä&', state: 'up' }]);
  });

  it('are ignored until the upgrade of the target is finalized', async () => {
    const { run, senders, sent } = await pair(7);
    await run(1);
    expect([sent, await senders()]).toEqual([['0 one alive 200'], []]);
  });

  it('are refused if they are malformed', async () => {
    const { target } = await pair();
    const headers = { [SENDER_HEADER]: 'name=', 'content-type': 'application/json' };
    const answer = await target.request('/api/v2/alerts', { method: 'POST', headers, body: '[]' });
    expect([answer.status, answer.text]).toEqual([400, expect.stringContaining('name:')]);
  });
});
