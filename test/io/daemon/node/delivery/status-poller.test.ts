/** A message that a service has only accepted is followed to its end, and only a confirmed one counts as delivered. */

import { describe, expect, test } from 'vitest';
import type { Config, Receiver } from '../../../../../src/commands/config/config.ts';
import { fingerprint, labelsFrom } from '../../../../../src/commands/labels.ts';
import type { MessageStatus } from '../../../../../src/io/base/ports/notifier.ts';
import { notifiedAndTried } from '../../../../../src/io/service/queries/on-call/acks.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { checkState } from '../../../../support/invariants/state.ts';
import { config, receiver, route, span } from '../../../../support/scenario-config.ts';
import { FOLLOWED_TYPE } from '../../../../support/simulator/receivers.ts';
import { configCommand, World } from '../world.ts';

const A = { alertname: 'A' };
const B = { alertname: 'B' };
const SMS = { type: FOLLOWED_TYPE, position: 0, sendResolved: false, settings: '{}' };

function model(phone: Partial<Receiver> = {}, others: Partial<Config> = {}): Config {
  const fallback = { receiver: 'mail', afterMs: span('1m') };
  return config({
    resolveTimeoutMs: span('30d'),
    route: route({ wait: '0s', interval: '10s', by: [], repeat: '1d' }),
    receivers: [{ name: 'team', integrations: [SMS], fallback, ...phone }, receiver('mail')],
    ...others,
  });
}

const ESCALATING = model(
  {},
  {
    route: { ...route({ wait: '0s', interval: '10s', by: [] }), escalation: 'ops' },
    receivers: [
      { name: 'team', integrations: [] },
      {
        name: 'ana',
        isPerson: true,
        integrations: [SMS, { ...SMS, position: 1, afterMs: 20_000 }],
      },
      { ...receiver('ben'), isPerson: true },
    ],
    escalations: [
      {
        name: 'ops',
        steps: ['ana', 'ben'].map((name) => ({ notify: [name], waitMs: span('10m') })),
      },
    ],
  },
);

/** The messages end as listed, in the order in which they are sent; all further ones end as the last. */
async function worldOf(given: Config, ...ends: readonly MessageStatus['status'][]): Promise<World> {
  const world = new World({ config: given });
  world.receivers.endOf = (id) => {
    const sent = world.receivers.notifications.filter((each) =>
      each.integration.includes(SMS.type),
    );
    return ends[sent.findIndex((each) => each.id === id)] ?? ends.at(-1) ?? 'pending';
  };
  await world.start();
  await world.push(A);
  return world;
}

/** `0:03 mail | fallback | firing A`, in whole seconds. */
function sent(world: World): readonly string[] {
  checkState(world.state);
  return world.notified().map((line) => line.replace(/\.\d+/, '').replace(`/${SMS.type}`, ''));
}

function statuses(world: World): readonly string[] {
  return [...entries(world.state.notifications)]
    .filter(([, row]) => row.integration.includes(SMS.type))
    .sort(([a], [b]) => Number(a) - Number(b))
    .map(([, row]) => row.status);
}

const FIRST = '0:00 team[0] | first notification | firing A';

describe('an accepted message', () => {
  test('is unconfirmed until the service reports its delivery', async () => {
    const world = await (await worldOf(model(), 'delivered')).wait('2s');
    expect(statuses(world)).toEqual(['unconfirmed']);
    await world.wait('2m');
    expect(statuses(world)).toEqual(['delivered']);
    expect(sent(world)).toEqual([FIRST]);
    expect(world.state.followed.size).toBe(0);
  });

  test('has the result of its acceptance once it is delivered, also in its attempt', async () => {
    const world = await (await worldOf(model(), 'delivered')).wait('10s');
    const result = 'delivered 200: HTTP 200; delivered';
    expect([...entries(world.state.notifications)]).toMatchObject([
      [expect.anything(), { lastResult: result, attempts: [{ result }] }],
    ]);
  });

  test('that reached nobody uses the fallback at once, and is not sent again', async () => {
    const world = await (await worldOf(model(), 'undelivered')).wait('2m');
    expect(sent(world)).toEqual([FIRST, '0:03 mail | fallback | firing A']);
    expect(statuses(world)).toEqual(['rejected']);
  });

  test.each(['pending', 'unreadable'] as const)(
    'that stays %s falls back at the deadline',
    async (end) => {
      const world = await (await worldOf(model(), end)).wait('2m');
      expect(sent(world)).toEqual([FIRST, '1:00 mail | fallback | firing A']);
      expect(statuses(world)).toEqual(['unconfirmed']);
    },
  );

  test('is followed by the next process after a crash', async () => {
    const world = await (await worldOf(model(), 'undelivered')).wait('1s');
    await (await world.kill().start()).wait('2m');
    expect(sent(world)).toEqual([FIRST, expect.stringMatching(/^0:0\d mail \| fallback/)]);
  });

  test('is followed when a reload gives its group another key', async () => {
    const world = await (await worldOf(model(), 'undelivered')).wait('1s');
    const child = { ...model().route, matchers: [] };
    const other = { ...child, matchers: [{ name: 'x', operator: '=', value: 'y' } as const] };
    await world.propose(configCommand(model({}, { route: { ...child, routes: [other, child] } })));
    await world.wait('20s');
    expect(sent(world)).toEqual([FIRST, '0:03 mail | fallback | firing A']);
  });

  test('uses the fallback when a reload has merged its group with another', async () => {
    const apart = model({}, { route: route({ wait: '0s', interval: '10s' }) });
    const merged = model();
    const people = [...ESCALATING.receivers.slice(2), ...merged.receivers];
    // Whichever group the merge begins with, one of the two worlds has the lost SMS in the other group.
    for (const ends of [
      ['delivered', 'pending'],
      ['pending', 'delivered'],
    ] as const) {
      const world = await worldOf({ ...apart, receivers: people }, ...ends);
      await (await world.wait('1s')).push(B);
      await world.wait('5s');
      await world.propose(configCommand({ ...merged, receivers: people }));
      await world.wait('2m');
      expect(sent(world).slice(2)).toEqual([expect.stringMatching(/^1:0\d mail \| fallback/)]);
    }
  });

  test('does not hold back the next one, whose deadline its late receipt does not end', async () => {
    const world = await worldOf(model(), 'pending');
    await world.push(B);
    await world.wait('20s');
    const [first] = world.receivers.notifications;
    world.receivers.endOf = (id) => (id === first?.id ? 'delivered' : 'pending');
    await world.wait('2m');
    expect(sent(world)).toEqual([
      FIRST,
      '0:10 team[0] | new alerts added | firing A B',
      '1:10 mail | fallback | firing A B',
    ]);
  });

  test('that is reported lost after a later one was delivered uses no fallback', async () => {
    const world = await worldOf(model(), 'pending', 'delivered');
    await world.push(B);
    await world.wait('20s');
    world.receivers.endOf = () => 'undelivered';
    await world.wait('2m');
    expect(statuses(world)).toEqual(['rejected', 'delivered']);
    expect(sent(world)).toHaveLength(2);
  });

  test('of a digest uses the fallback for each of its groups', async () => {
    const digest = { limit: 1, perMs: span('20s'), except: [] };
    const byName = { route: route({ wait: '0s', interval: '10s' }) };
    const world = await worldOf(model({ digest }, byName), 'delivered', 'undelivered');
    await world.push(B, { alertname: 'C' });
    await world.wait('50s');
    expect(sent(world).slice(1).toSorted()).toEqual([
      '0:20 team[0] | digest | firing B C',
      '0:23 mail | fallback | firing B',
      '0:23 mail | fallback | firing C',
    ]);
  });
});

describe('a step', () => {
  test('has only tried a person whom an earlier escalation of the alert has reached', async () => {
    const world = await (await worldOf(ESCALATING, 'delivered', 'undelivered')).wait('10s');
    const people = () => [...entries(world.state.groups)].map(([, row]) => notifiedAndTried(row));
    expect(people()).toEqual([{ notified: ['ana'] }]);
    const alerts = [fingerprint(labelsFrom([['alertname', 'A']]))];
    const terms = { author: 'ana', comment: '', durationMs: 5_000, before: 1_000 };
    await world.propose({ kind: 'ack', alerts, ...terms });
    await world.wait('20s');
    expect(statuses(world)).toEqual(['delivered', 'rejected']);
    expect(people()).toEqual([{ notified: [], tried: ['ana'] }]);
  });

  const LADDER = [
    '0:00 ana[0] | escalation step | firing A',
    '0:20 ana[1] | escalation step | firing A',
  ];

  test('calls after an SMS that was lost, and does not wait once the call reached nobody', async () => {
    const world = await (await worldOf(ESCALATING, 'undelivered')).wait('1m');
    expect(sent(world)).toEqual([...LADDER, '0:23 ben | escalation step | firing A']);
  });

  test('waits if a message is unconfirmed, which is no refusal', async () => {
    const world = await (await worldOf(ESCALATING, 'pending', 'undelivered')).wait('1m');
    expect(sent(world)).toEqual(LADDER);
  });
});
