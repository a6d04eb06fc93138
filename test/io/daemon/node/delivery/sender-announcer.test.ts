/** A cluster announces itself to the targets of `forward_configs`, and says goodbye. */

import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Config } from '../../../../../src/commands/config/config.ts';
import { withMark, withSender, withVia } from '../../../../../src/commands/input/senders.ts';
import { announcementText, SENDER_HEADER } from '../../../../../src/io/base/ports/announcement.ts';
import type { Notifier } from '../../../../../src/io/base/ports/notifier.ts';
import { SenderAnnouncer } from '../../../../../src/io/daemon/node/delivery/sender-announcer.ts';
import { owns } from '../../../../../src/projections/fold/state/match/ownership.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { check, config, receiver, route } from '../../../../support/scenario-config.ts';
import { Scenario } from '../../../../support/scenario.ts';
import { openHarness } from '../../http/harness.ts';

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
async function pair() {
  const shard = new Scenario({ config: model('one') });
  const target = await openHarness();
  const url = { prefix: '' };
  const sent: string[] = [];
  const pending: Promise<unknown>[] = [];
  const logged: string[] = [];
  const log = (message: string): void => void logged.push(message);
  let nowMs = 0;
  const post: Notifier['post'] = (settings, { headers = {}, onAnswer, path }) => {
    const signal = new URLSearchParams(headers[SENDER_HEADER]).get('signal');
    const all = { ...headers, 'content-type': 'application/json' };
    const answer = target
      .request(`${url.prefix}/${path}`, { method: 'POST', headers: all, body: '[]' })
      .then((response) => {
        const { status } = response;
        onAnswer?.(response.text);
        sent.push(`${nowMs / 1_000} ${settings} ${signal} ${status}`);
        const result = status === 200 ? 'delivered' : 'rejected';
        return { result, status, detail: response.text } as const;
      });
    pending.push(answer);
    return answer;
  };
  const announcer = new SenderAnnouncer('cluster-1', {
    clock: { monotonicMs: () => nowMs, now: () => nowMs },
    logger: { debug: log, info: log, warn: log, error: log },
    confirmLeadership: () => Promise.resolve({ isFresh: () => true }),
    notifiers: new Map([['forward', { post }]]),
    state: () => shard.state,
    propose: (commands) => {
      shard.append(...commands);
      return Promise.resolve({ ok: true, index: 0, at: 0 });
    },
  });
  const run = async (seconds: number, isServing = true): Promise<void> => {
    for (let i = 0; i < seconds; i++, nowMs += 1_000) {
      announcer.tick(isServing);
      await Promise.all(pending.splice(0));
      await setImmediate();
    }
  };
  const senders = async () => (await target.get('/tocsin/v1/senders')).json();
  return { announcer, logged, run, senders, sent, shard, target, url };
}

describe('a shard takes over', () => {
  const SERIES = Array.from({ length: 1_500 }, (_, n) => `a.ü${n}`);
  const OWN = SERIES.filter((name) => owns({ name: 'ä&', of: ['ä&', 'b'] }, name));

  /** The values of the shard's alerts, after `sender` has forwarded one for each series and then listed `shards`. */
  async function takenOver(sender: string, shards: readonly string[], clusterId = 'cluster-2') {
    const { run, shard, target } = await pair();
    const terms = { cluster: '', periodMs: 60_000, refreshMs: 1, settleMs: 1, shards };
    const headers = {
      [SENDER_HEADER]: announcementText({ name: sender, signal: 'alive', ...terms }),
      'content-type': 'application/json',
    };
    const alerts = SERIES.map((series) => {
      const url = withMark(withVia('http://shard/', clusterId), 'series', series);
      return {
        labels: { alertname: 'HighCpu', series },
        generatorURL: withSender(withMark(url, 'value', '97.5'), sender),
      };
    });
    const body = JSON.stringify(alerts);
    const pushed = await target.request('/api/v2/alerts', { method: 'POST', headers, body });
    expect(pushed.status).toBe(200);
    await run(5);
    return [...entries(shard.state.alerts)].map(([, { origin }]) => origin?.value);
  }

  it.each([
    ['a sender has released', 'b', ['ä&', 'b']],
    ['it had before it lost its state', 'ä&', ['ä&', 'b']],
  ])('all pages of the alerts that %s', async (_, sender, shards) => {
    expect(await takenOver(sender, shards)).toEqual(OWN.map(() => 97.5));
  });

  it.each([
    ['a sender that has not reloaded yet', 'b', ['b'], 'cluster-2'],
    ['another installation', 'x', ['x', 'y'], 'cluster-2'],
    ['its own cluster', 'ä&', ['ä&', 'b'], 'cluster-1'],
  ])('no alert of %s', async (_, sender, shards, clusterId) => {
    expect(await takenOver(sender, shards, clusterId)).toEqual([]);
  });
});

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

  it('are repeated while the target refuses them, and the shard says so', async () => {
    const { announcer, logged, run, senders, sent, url } = await pair();
    url.prefix = '/wrong';
    await run(3);
    expect([sent, await senders()]).toEqual([['0 one alive 404', '2 one alive 404'], []]);
    expect(announcer.failures()).toMatchObject([
      { since: 0, detail: expect.stringContaining('/wrong') },
    ]);
    url.prefix = '';
    await run(2);
    expect(announcer.failures()).toEqual([]);
    expect(logged).toEqual(['failed to announce this cluster', 'announcing this cluster again']);
  });

  it('are refused if they are malformed', async () => {
    const { target } = await pair();
    const headers = { [SENDER_HEADER]: 'name=', 'content-type': 'application/json' };
    const answer = await target.request('/api/v2/alerts', { method: 'POST', headers, body: '[]' });
    expect([answer.status, answer.text]).toEqual([400, expect.stringContaining('name:')]);
  });
});
