/** What a node carries over when it merges: no page is lost or repeated, and nothing that has ended returns. */

import { describe, expect, test } from 'vitest';
import type { Command } from '../../../../src/commands/command.ts';
import { ABSENCES } from '../../../../src/commands/on-call/overrides.ts';
import type { Proposed } from '../../../../src/io/base/ports/ingest.ts';
import { silenceStatus } from '../../../../src/projections/fold/alerting/muting/silences.ts';
import { overridesOf } from '../../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { A, ack, B, scenarioOf, fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { closing, intake, trigger } from '../../../support/intake-commands.ts';
import { check, config, heartbeat, receiver, route } from '../../../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../../../support/scenario-definitions.ts';
import { Scenario } from '../../../support/scenario.ts';
import { calendarLink, rotation, override as overrideOf } from '../../../support/schedules.ts';
import { EPOCH, merge } from './merge.ts';

const DOWN = { alertname: 'Down' };
const LONG = { until: '999:00:00' };

function scenario(reducers = REDUCERS_MAX): Scenario {
  const model = config({ route: route({ wait: '30s', repeat: '999h' }), checks: [check()] });
  return new Scenario({ reducers, config: model });
}

function active({ now, state }: Scenario): readonly string[] {
  const rows = [...entries(state.silences)];
  return rows.flatMap(([id, row]) => (silenceStatus(row, now) === 'active' ? [id] : [])).sort();
}

describe('silences', () => {
  test('one keeps its id and its times, and mutes the alerts that come with it', async () => {
    const old = scenario().silence('s1', ['alertname=Down'], LONG).push(DOWN, LONG).at('2:00');
    const present = scenario().at('2:00');
    expect(await merge(old, present)).toMatchObject({ silences: { carried: 1 } });
    expect([...entries(present.state.silences)]).toEqual([...entries(old.state.silences)]);
    expect(present.at('30:00').firing()).toHaveLength(1);
    expect(present.notified()).toEqual([]);
  });

  test.each([7, REDUCERS_MAX])(
    'of two versions the later one wins, at version %i',
    async (version) => {
      const old = scenario(version);
      const present = scenario(version);
      for (const id of ['ended-here', 'ended-there', 'extended']) {
        for (const each of [old, present]) each.silence(id, ['a=b'], { until: '10:00' });
      }
      present.at('1:00').unsilence('ended-here');
      old.at('1:00').unsilence('ended-there');
      old.silence('unused', ['a=b'], { edits: 'extended', from: '0:00', ...LONG });
      await merge(old, present.at('2:00'));
      expect(active(present)).toEqual(['extended']);
      expect(active(present.at('20:00'))).toEqual(['extended']);
    },
  );

  test('a member that had not seen the end of a silence does not bring it back', async () => {
    const behind = scenario().silence('s1', ['a=b'], LONG);
    const ahead = scenario().silence('s1', ['a=b'], LONG).at('1:00').unsilence('s1');
    const present = scenario().at('2:00');
    await merge(ahead, present);
    await merge(behind, present);
    expect(active(present)).toEqual([]);
  });

  test('an earlier epoch brings what the recovery lost, but not what was expired and forgotten', async () => {
    const old = scenario().silence('forgotten', ['a=b'], LONG);
    const present = scenario()
      .silence('forgotten', ['a=b'], LONG)
      .at('1:00')
      .unsilence('forgotten');
    old.wait('6d').silence('lost', ['a=c'], LONG);
    const report = await merge(old, present.wait('6d'), { from: EPOCH });
    expect(active(present)).toEqual(['lost']);
    expect(report).toMatchObject({ silences: { stale: 1 }, errors: [{ silence: 'forgotten' }] });
  });

  test('a new cluster gets the old silences of one that was idle', async () => {
    const old = scenario().silence('s1', ['a=b'], LONG);
    const present = new Scenario({ startsAt: '2026-01-15T00:00:00Z' });
    await merge(old, present);
    expect(active(present)).toEqual(['s1']);
  });

  test('a refused one is named and does not affect the others; a lost leader only delays', async () => {
    const old = scenario();
    for (const id of ['s1', 's2', 's3']) old.silence(id, ['a=b'], LONG);
    const present = scenario();
    const lost: Proposed[] = [{ ok: false, code: 'not-leader', message: 'no leader' }];
    const full = { ok: false, code: 'over-limit', message: 'full' } as const;
    const refuses = (ids: readonly string[]) => lost.pop() ?? (ids.includes('s2') ? full : null);
    expect(await merge(old, present, { refuses })).toMatchObject({
      silences: { carried: 2, refused: 1 },
      errors: [{ silence: 's2', problem: 'full' }],
    });
    expect(active(present)).toEqual(['s1', 's3']);
  });
});

test('a removed member has nothing that its cluster lacks', async () => {
  const history = () => scenario().silence('s1', ['a=b'], LONG).push(DOWN, LONG).at('1:00');
  const present = history().unsilence('s1').at('2:00');
  const before = present.log.length;
  await merge(history(), present, { from: 'cluster-1' });
  expect(present.log).toHaveLength(before);
});

describe('alerts and notifications', () => {
  test('a notified alert is not notified again, but its end is; a repetition changes nothing', async () => {
    const old = scenario().push(DOWN, LONG).at('2:00');
    const present = scenario().at('2:00');
    await merge(old, present);
    await merge(old, present.at('3:00'));
    expect(present.at('20:00').notified()).toEqual([]);
    present.push(DOWN, { from: '0:00', until: '20:00' }).at('30:00');
    expect(present.notified()).toEqual([expect.stringContaining('all alerts resolved')]);
  });

  test('an alert and an end that were not notified yet are notified', async () => {
    const old = scenario().push(DOWN, LONG).at('1:00').push(DOWN, { from: '0:00', until: '1:00' });
    old.push({ alertname: 'New' }, LONG);
    const present = scenario().at('1:10');
    await merge(old, present);
    const all = present.at('20:00').notified().join('\n');
    expect(all).toMatch(/firing New/);
    expect(all).toMatch(/resolved Down/);
  });

  test('an alert that was resolved here does not return, and its next firing is notified', async () => {
    const old = scenario().push(DOWN, LONG).at('1:00');
    const present = scenario()
      .push(DOWN, LONG)
      .at('1:00')
      .push(DOWN, { from: '0:00', until: '1:00' });
    await merge(old, present.at('7:00'));
    expect(present.firing()).toEqual([]);
    expect(present.push(DOWN, LONG).at('9:00').notified()).toHaveLength(3);
  });

  test.each(['other', EPOCH])('nor does one that is forgotten here, from %s', async (from) => {
    const old = scenario().push(DOWN, LONG).at('1:00');
    const present = scenario()
      .push(DOWN, LONG)
      .at('1:00')
      .push(DOWN, { from: '0:00', until: '1:00' });
    // The members of an earlier epoch elect a leader before they learn of the later one.
    if (from === EPOCH) old.dies().at('59:00').leads('node-1');
    expect(await merge(old, present.at('59:00'), { from })).toMatchObject({ alerts: { stale: 1 } });
    expect(present.firing()).toEqual([]);
    expect(present.push(DOWN, LONG).wait('1m').notified()).toHaveLength(3);
  });

  test('the alert of a check is not notified again when its check fires here', async () => {
    const old = scenario().reading('servers.a.cpu', 99).at('10:00').reading('servers.a.cpu', 99);
    expect(old.notified()).toHaveLength(1);
    const present = scenario().at('10:00');
    await merge(old, present);
    expect(present.firing()).toEqual([]);
    expect(present.reading('servers.a.cpu', 99).at('30:00').firing()).toHaveLength(1);
    expect(present.notified()).toEqual([]);
  });
});

describe('definitions', () => {
  const LOAD = put(
    check({ name: 'Load', series: 'servers.*.load' }),
    ownRoute({ receiver: 'web' }),
  );
  const WEB = put(receiver('web'));
  const defined = ({ state }: Scenario) =>
    [...entries(state.definitions)].map(([key]) => key).sort();

  test('a person, a schedule and a policy come before the check that needs them', async () => {
    const old = scenario().append(
      define(
        put(check({ name: 'Load', series: 'load' }), ownRoute({ escalation: 'own' })),
        put({ name: 'own', steps: [{ notify: ['shifts'], waitMs: null }] }),
        put({ name: 'shifts', zone: 'UTC', rotations: [rotation({ people: ['dee'] })] }),
        put({ ...receiver('dee'), isPerson: true }),
      ),
    );
    const present = scenario();
    expect(await merge(old, present)).toMatchObject({ definitions: { carried: 4 }, errors: [] });
    expect(defined(present)).toEqual(defined(old));
  });

  test('come with their routes, and a notified alert is not notified again', async () => {
    const old = scenario().append(define(LOAD, WEB, put(heartbeat({ name: 'sync' }))));
    old.reading('servers.a.load', 99).at('2:00');
    expect(old.notified()).toHaveLength(1);
    const present = scenario().at('2:00');
    expect(await merge(old, present)).toMatchObject({ definitions: { carried: 3 }, errors: [] });
    expect(await merge(old, present)).toMatchObject({ definitions: { carried: 0 }, errors: [] });
    expect(defined(present)).toEqual(defined(old));
    expect(present.reading('servers.a.load', 99).at('4:00').notified()).toEqual([]);
    expect(present.reading('servers.a.load', 1).at('9:00').notified()).toEqual([
      expect.stringContaining('web | all alerts resolved'),
    ]);
  });

  test('one whose name is taken, or whose receiver is missing, is named; the others come', async () => {
    const old = new Scenario({
      config: config({ receivers: ['team', 'db'].map((name) => receiver(name)) }),
    });
    const orphan = put(check({ name: 'Orphan' }), ownRoute({ receiver: 'db' }));
    const taken = put(heartbeat({ name: 'sync' }));
    old.append(define(LOAD, WEB, orphan, put(check()), taken));
    const other = { ...taken, definition: taken.definition && { ...taken.definition, text: '{}' } };
    const present = scenario().append(define(other));
    const { definitions, errors } = await merge(old, present);
    expect(definitions).toEqual({ carried: 2, stale: 0, refused: 3 });
    expect(errors).toEqual([
      {
        definition: 'checks/Orphan',
        problem: expect.stringContaining('"db", which does not exist'),
      },
      {
        definition: `checks/${check().name}`,
        problem: expect.stringContaining('configuration file'),
      },
      { definition: 'heartbeats/sync', problem: 'the heartbeat "sync" exists already' },
    ]);
    expect(defined(present)).toEqual(['checks/Load', 'heartbeats/sync', 'receivers/web']);
  });

  test('none is lost when another member carries one of them at the same time', async () => {
    const present = scenario();
    const race = [define(WEB)];
    const refuses = () => (present.append(...race.splice(0)), null);
    expect(await merge(scenario().append(define(LOAD, WEB)), present, { refuses })).toMatchObject({
      errors: [],
    });
    expect(defined(present)).toEqual(['checks/Load', 'receivers/web']);
  });

  test('one that was deleted here does not return', async () => {
    const history = () => scenario().append(define(LOAD, WEB)).at('1:00');
    const present = history().append(define(remove('checks', 'Load')));
    const report = await merge(history(), present, { from: EPOCH });
    expect(report).toMatchObject({
      definitions: { stale: 1 },
      errors: [{ definition: 'checks/Load' }],
    });
    expect(defined(present)).toEqual(['receivers/web']);
  });
});

describe('acknowledgements', () => {
  const alertsOf = ({ state }: Scenario) =>
    [...entries(state.alerts)].map(([fingerprint]) => fingerprint);
  const acks = ({ state }: Scenario) => [...entries(state.acks)].map(([, ack]) => ack);

  function acknowledged(): Scenario {
    const at = scenario().push(DOWN, LONG).at('1:00');
    const ack = { author: 'ann', comment: 'on it', durationMs: 600_000, before: 1_000 };
    return at.append({ kind: 'ack', alerts: alertsOf(at), ...ack }).at('2:00');
  }

  test('one comes with its alert, and keeps its end', async () => {
    const old = acknowledged();
    const present = scenario().at('2:00');
    expect(await merge(old, present)).toMatchObject({ acknowledgements: { carried: 1 } });
    expect(acks(present)).toEqual([{ ...acks(old)[0], at: present.now }]);
  });

  test('one does not return after it was given back, nor cover a later firing', async () => {
    const givenBack = acknowledged();
    givenBack.append({ kind: 'unack', alerts: alertsOf(givenBack) });
    for (const present of [givenBack, scenario().at('2:00').push(DOWN, LONG)]) {
      expect(await merge(acknowledged(), present)).toMatchObject({
        acknowledgements: { stale: 1 },
      });
      expect(acks(present)).toEqual([]);
    }
  });

  test.for(['escalate', 'reassign'] as const)(
    'one is left out after a later request to %s several alerts',
    async (kind) => {
      const history = () => scenarioOf().push(A).push(B).at('1:00');
      const old = ack(history(), B);
      const present = history().at('2:00');
      const request = { alerts: [A, B].map(fingerprintOf), author: 'ana', before: 2 ** 40 };
      present.append(kind === 'escalate' ? { kind, ...request } : { kind, ...request, to: 'ops' });
      expect(await merge(old, present)).toMatchObject({ acknowledgements: { stale: 1 } });
    },
  );
});

test('overrides come in their order, unless they were cancelled or replaced here', async () => {
  const { now } = scenario();
  const override = (id: string, hour: number): Command => {
    const startsAt = now + hour * 3_600_000;
    const endsAt = now + (hour + 1) * 3_600_000;
    const content = { person: 'ann', author: 'ann', comment: '', forgetAt: endsAt + 1 };
    return { kind: 'override', schedule: 'ops', id, startsAt, endsAt, ...content };
  };
  const history = () => scenario().append(override('cancelled', 1));
  const old = history().append(override('replaced', 2), override('b', 3), override('a', 3));
  const present = history().at('1:00');
  present.append(
    { kind: 'cancelOverride', schedule: 'ops', id: 'cancelled' },
    override('later', 2),
  );
  expect(await merge(old, present)).toMatchObject({
    overrides: { carried: 2, stale: 2 },
    errors: [{ override: 'cancelled' }, { override: 'replaced' }],
  });
  expect(overridesOf(present.state, 'ops').map(({ id }) => id)).toEqual(['later', 'b', 'a']);
});

test('an absence is carried over, and an override that was created after it still beats it', async () => {
  const { now } = scenario();
  const absence = { person: 'ann', startsAt: now, endsAt: now + 3_600_000 };
  const over = (id: string, person: string) => overrideOf(id, person, now, absence.endsAt);
  const old = scenario().append(over('before', 'ann')).at('0:10');
  old.append({ ...over('away', 'bo'), schedule: ABSENCES, absence, coveredShifts: [] });
  old.at('0:20').append(over('after', 'ann'));
  const present = scenario();
  await merge(old, present);
  expect(overridesOf(present.state, 'primary').map(({ despite }) => despite)).toEqual([
    undefined,
    ['away'],
  ]);
});

test('an override with several people is carried over whole', async () => {
  const { now } = scenario();
  const old = scenario().append(overrideOf('both', ['ann', 'bo'], now, now + 3_600_000));
  const present = scenario();
  await merge(old, present);
  expect(overridesOf(present.state, 'primary')).toMatchObject([{ people: ['ann', 'bo'] }]);
});

test('calendar links are carried over, and a link that either side has revoked stays revoked', async () => {
  const history = () =>
    scenario().append(calendarLink('revoked-here'), calendarLink('revoked-there'));
  const old = history().at('1:00');
  const present = history().at('1:00');
  old.append(calendarLink('new', 'ben'), { kind: 'revokeCalendarLink', id: 'revoked-there' });
  present.append({ kind: 'revokeCalendarLink', id: 'revoked-here' });
  expect(await merge(old, present)).toMatchObject({
    calendarLinks: { carried: 1, stale: 1 },
    revokedCalendarLinks: { carried: 1 },
  });
  expect([...entries(present.state.calendarLinks)]).toMatchObject([['new', { person: 'ben' }]]);
});

describe('alerts of intakes', () => {
  const site = () => new Scenario({ config: { ...config(), intakes: [intake('zabbix')] } });
  const open = ({ state }: Scenario) =>
    [...entries(state.intakeAlerts)].map(([, { id }]) => id).sort();

  test('an open alert comes with its summary, once, and its sender can close it', async () => {
    const old = site().append(trigger('zabbix', 'disk')).wait('2d');
    const present = site().wait('2d');
    expect(await merge(old, present, { from: EPOCH })).toMatchObject({
      intakeAlerts: { carried: 1 },
    });
    expect(await merge(old, present, { from: EPOCH })).toMatchObject({
      intakeAlerts: { carried: 0 },
      errors: [],
    });
    expect([...entries(present.state.intakeAlerts)]).toMatchObject([
      ['zabbix/disk', { annotations: ['summary', 'Disk full'] }],
    ]);
    expect(open(present.append(closing('zabbix', 'disk')))).toEqual([]);
  });

  test('an acknowledgement comes with its alert, but does not cover a later alert with the same id', async () => {
    const old = site().append(trigger('zabbix', 'disk')).at('1:00');
    const alerts = [...entries(old.state.alerts)].map(([key]) => key);
    old.append({ kind: 'ack', alerts, author: 'ana', comment: '', durationMs: null, before: 99 });
    const without = site().at('3:00');
    const later = site().at('2:00').append(trigger('zabbix', 'disk'));
    for (const present of [without, later]) await merge(old, present);
    expect([...entries(without.state.acks)]).toMatchObject([[alerts[0], { author: 'ana' }]]);
    expect(later.state.acks.size).toBe(0);
  });

  test('a close on either side holds', async () => {
    const both = [
      trigger('zabbix', 'here'),
      trigger('zabbix', 'there'),
      trigger('zabbix', 'again'),
    ];
    const old = site()
      .append(...both)
      .at('1:00')
      .append(closing('zabbix', 'there'), closing('zabbix', 'again'));
    const present = site()
      .append(...both)
      .at('2:00')
      .append(closing('zabbix', 'here'), trigger('zabbix', 'again'));
    expect(await merge(old, present, { from: EPOCH })).toMatchObject({ errors: [] });
    expect(open(present)).toEqual(['again']);
  });

  test('the log names an alert that the cluster may have closed, or whose intake it lacks', async () => {
    const old = site().append(trigger('zabbix', 'disk')).at('1:00');
    const later = site().at('2:00').append(closing('zabbix', 'disk')).at('59:00');
    expect(await merge(old, later, { from: EPOCH })).toMatchObject({
      intakeAlerts: { stale: 1 },
      errors: [{ intake: 'zabbix', id: 'disk', problem: 'this cluster may have closed it' }],
    });
    expect(await merge(old, scenario().at('2:00'))).toMatchObject({
      intakeAlerts: { refused: 1 },
      errors: [{ id: 'disk', problem: 'the cluster has no intake zabbix' }],
    });
  });
});
