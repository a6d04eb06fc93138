/** Shift notices: when they are sent, that each is sent once, and that none is a page. */

import { describe, expect, it } from 'vitest';
import type { Config, Receiver } from '../../../src/commands/config/config.ts';
import type { Rotation } from '../../../src/commands/on-call/schedules.ts';
import { periodText } from '../../../src/projections/fold/alerting/on-call/schedules/period-text.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { noticeText } from '../../../src/projections/views/shift-notice-text.ts';
import { receiver } from '../../support/scenario-config.ts';
import { define, put } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';
import { override, rotation } from '../../support/schedules.ts';
import { scenarioOf, MINUTE, onCall, person, START } from './scenario.ts';

const HOUR = 60 * MINUTE;

/** Returns a person with a notice of an hour, and with a second integration after 5 minutes. */
function reminded(name: string, address = name): Receiver {
  const plain = person(name, 5 * MINUTE);
  const settings = JSON.stringify({ url: `http://127.0.0.1:1/${address}` });
  const integrations = plain.integrations.map((each) => ({ ...each, settings }));
  return { ...plain, integrations, shiftNoticeMs: HOUR };
}

/** Returns a configuration in which ana and ben take shifts of 4 hours, from 0:00 on. */
function roster(
  turns: Partial<Rotation> = {},
  people = ['ana', 'ben', 'cy'].map((name) => reminded(name)),
  schedule = 'primary',
): Config {
  const rotations = [rotation({ start: START, shiftMs: 4 * HOUR, ...turns })];
  return onCall({
    receivers: [receiver('team'), ...people],
    schedules: [{ name: schedule, zone: 'UTC', rotations }],
    escalations: [{ name: 'ops', steps: [{ notify: [schedule], waitMs: null }] }],
  });
}

function texts(scenario: Scenario): readonly string[] {
  return scenario.notifications.map(({ id }) => {
    const { person: name, schedule, shift } = get(scenario.state.notifications, id)?.onCall ?? {};
    return shift === undefined
      ? ''
      : noticeText(shift, name, schedule).replaceAll('Mon 2026-01-05 ', '');
  });
}

describe('the notice of a shift', () => {
  it('goes to the integrations without after, once before each shift', () => {
    const scenario = scenarioOf(roster()).at('9:00:00');
    expect(scenario.notified()).toEqual(['3:00:00 ben | shift', '7:00:00 ana | shift']);
    expect(texts(scenario)[0]).toBe(
      'Upcoming shift: ben is on call in primary from 04:00 until 08:00 (UTC).',
    );
  });

  it('goes to each person who comes on call in a shared shift, and not to a person who stays', () => {
    const scenario = scenarioOf(roster({ people: ['ana', ['ana', 'ben', 'cy']] })).at('5:00:00');
    expect(scenario.notified()).toEqual(['3:00:00 ben | shift', '3:00:00 cy | shift']);
  });

  it('covers the whole shift of a person in a chain, whose colleagues come and go', () => {
    const rotations = [
      rotation({ people: [[], 'ana'], start: START, shiftMs: 4 * HOUR }),
      rotation({
        people: [[], [], [], 'ben', 'cy'],
        start: START,
        shiftMs: 2 * HOUR,
        together: true,
      }),
    ];
    const scenario = scenarioOf({
      ...roster(),
      schedules: [{ name: 'primary', zone: 'UTC', rotations }],
    });
    expect(texts(scenario.at('10:00:00'))).toEqual([
      'Upcoming shift: ana is on call in primary from 04:00 until 08:00 (UTC).',
      'Upcoming shift: ben is on call in primary from 06:00 until 08:00 (UTC).',
      'Upcoming shift: cy is on call in primary from 08:00 until 10:00 (UTC).',
    ]);
  });

  it('is not repeated by a failover, a restart, a reload or a rename', () => {
    const scenario = scenarioOf(roster())
      .at('3:10:00')
      .dies()
      .at('3:11:00')
      .leads('node-2')
      .restarts();
    scenario.config(roster());
    const people = [reminded('ana'), reminded('benno', 'ben'), reminded('cy')];
    scenario.config(roster({ people: ['ana', 'benno'] }, people));
    scenario.config(roster({ people: ['ana', 'benno'] }, people, 'first'));
    expect(scenario.at('5:00:00').notified()).toEqual(['3:00:00 ben | shift']);
  });

  it('is sent late after an outage, unless the shift has begun', () => {
    const scenario = scenarioOf(roster()).dies().at('3:30:00').leads('node-2');
    scenario.at('6:00:00').dies().at('8:30:00').leads('node-3').at('9:00:00');
    expect(scenario.notified()).toEqual(['3:30:00 ben | shift']);
  });

  it('is marked as a possible duplicate if the leader died while sending it', () => {
    const scenario = scenarioOf(roster())
      .answers('ben', 'dies after')
      .at('3:01:00')
      .leads('node-2');
    const [first, second, ...more] = scenario.at('5:00:00').notifications;
    expect([second?.key, second?.uncertain, more]).toEqual([first?.key, true, []]);
  });

  it('is retried until the shift begins, and never uses the fallback', () => {
    const fallback = { receiver: 'team', afterMs: MINUTE };
    const scenario = scenarioOf(roster({}, [reminded('ana'), { ...reminded('ben'), fallback }]));
    scenario.answers('ben', ...Array<number>(1_000).fill(503)).at('4:10:00');
    expect(scenario.answers('ben').at('6:00:00').notified()).toEqual([]);
    expect(scenario.timeline('notification').at(-1)).toMatch(/^4:0\d:.* ben replaced/);
  });

  it('is withdrawn if a reload gives the shift to another person before the delivery', () => {
    const scenario = scenarioOf(roster()).answers('ben', 503).at('3:00:00');
    scenario.config(roster({ people: ['ana', 'cy'] }));
    expect(scenario.at('5:00:00').notified()).toEqual(['3:00:00 cy | shift']);
  });

  it('is sent again if a reload moves the shift', () => {
    const scenario = scenarioOf(roster()).at('3:10:00');
    scenario.config(roster({ start: START - 30 * MINUTE })).at('5:00:00');
    expect(scenario.notified()).toEqual(['3:00:00 ben | shift', '3:10:00 ben | shift']);
  });

  it('is neither a call nor an incident', () => {
    const ben = reminded('ben');
    const others = [
      { type: 'twilio', position: 0, sendResolved: true, settings: '{"type":"call"}' },
      { type: 'twilio', position: 1, sendResolved: true, settings: '{"type":"sms"}' },
      { type: 'pagerduty', position: 0, sendResolved: true, settings: '{}' },
    ];
    const config = roster({}, [reminded('ana'), { ...ben, integrations: others }]);
    const scenario = new Scenario({ config, integrationTypes: ['webhook', 'twilio', 'pagerduty'] });
    expect(scenario.at('5:00:00').notified()).toEqual(['3:00:00 ben/twilio[1] | shift']);
  });

  it('writes nothing to the log while nobody has shift_notice', () => {
    const scenario = scenarioOf(roster({}, [person('ana'), person('ben')]));
    const { length } = scenario.log;
    expect(scenario.wait('2d').log).toHaveLength(length);
  });
});

describe('an edit that moves the running shift', () => {
  const edited = roster({ people: ['cy', 'ben'] });

  it('is told once to the person who gains the shift and to the person who loses it', () => {
    const scenario = scenarioOf(roster()).at('9:00:00');
    const appended = roster({ people: ['ana', 'ben', 'cy'] });
    scenario.config(appended).dies().at('9:01:00').leads('node-2').restarts().config(appended);
    expect(texts(scenario.at('10:00:00')).slice(2)).toEqual([
      'Schedule changed: cy is now on call in primary from 09:00 until 12:00 (UTC).',
      'Schedule changed: ana is no longer on call in primary from 09:00 until 12:00 (UTC).',
    ]);
  });

  it('is told if the edit is a definition, also for a shift without an end', () => {
    const second = (name: string) =>
      define(
        put({
          name: 'second',
          zone: 'UTC',
          rotations: [rotation({ start: START, people: [name] })],
        }),
      );
    const scenario = scenarioOf(roster()).append(second('ben')).at('10:00');
    expect(texts(scenario.append({ ...second('cy'), request: 'edit' }))).toEqual([
      'Schedule changed: cy is now on call in second from 00:10 on (UTC).',
      'Schedule changed: ben is no longer on call in second from 00:10 on (UTC).',
    ]);
  });

  it('is told by the next leader, under the names of a later rename', () => {
    const people = [reminded('anna', 'ana'), reminded('ben'), reminded('cy')];
    const scenario = scenarioOf(roster()).dies().config(edited);
    scenario
      .config(roster({ people: ['cy', 'ben'] }, people))
      .at('1:00')
      .leads('node-2');
    expect(scenario.at('10:00').notified()).toEqual(['1:00 cy | shift', '1:00 anna | shift']);
  });

  it('is told neither to a person who stays on call nor to a person without shift_notice', () => {
    const people = [reminded('ana'), reminded('ben'), person('cy')];
    const scenario = scenarioOf(roster({ people: [['ana', 'ben']] }, people));
    scenario.config(roster({ people: [['cy', 'ana']] }, people));
    expect(scenario.notified()).toEqual(['0:00 ben | shift']);
  });

  it('withdraws an undelivered notice when the edit is undone', () => {
    const scenario = scenarioOf(roster())
      .answers('cy', 503)
      .config(edited)
      .config(roster())
      .at('10:00');
    expect(texts(scenario).filter((text) => text.includes('cy is'))).toEqual([
      'Schedule changed: cy is no longer on call in primary from 00:00 until 04:00 (UTC).',
    ]);
  });

  it('is not told while an override covers the time', () => {
    const scenario = scenarioOf(roster()).append(override('o', 'ben', START, START + 2 * HOUR));
    expect(scenario.at('10:00').config(edited).at('20:00').notified().slice(2)).toEqual([]);
  });

  it('is not confused with a rename or with a regular change of shifts', () => {
    const people = [reminded('anna', 'ana'), reminded('ben'), reminded('cy')];
    const scenario = scenarioOf(roster()).config(roster({ people: ['anna', 'ben'] }, people));
    scenario.dies().config(roster({ people: ['anna', 'ben', 'cy'] }, people));
    expect(scenario.at('4:10:00').leads('node-2').at('5:00:00').notified()).toEqual([]);
  });

  it('is not told before reducer version 10', () => {
    const scenario = new Scenario({ config: roster(), reducers: 9 });
    expect(scenario.config(edited).at('10:00').notified()).toEqual([]);
  });
});

describe('an override', () => {
  const cover = override('o', 'cy', START + 5 * HOUR, START + 6 * HOUR);

  it('is told at once to its person and to the person whom it replaces, and so is its cancellation', () => {
    const scenario = scenarioOf(roster()).append(cover).at('10:00');
    scenario.append({ kind: 'cancelOverride', schedule: 'primary', id: 'o' });
    expect(scenario.notified().map((line) => line.split(' |')[0])).toEqual([
      '0:00 cy',
      '0:00 ben',
      '10:00 cy',
      '10:00 ben',
    ]);
    expect(texts(scenario)).toEqual([
      'New override: cy is on call in primary from 05:00 until 06:00 (UTC).',
      'New override: cy takes over in primary from 05:00 until 06:00 (UTC). The shifts of ben in that time do not apply.',
      'Override cancelled: cy no longer takes over in primary from 05:00 until 06:00 (UTC).',
      'Override cancelled: cy no longer takes over in primary from 05:00 until 06:00 (UTC). The shifts of ben in that time apply again.',
    ]);
  });

  it('with several people tells a person who stays on call that their own shift applies again', () => {
    const scenario = scenarioOf(roster()).append(
      override('o', ['ben', 'cy'], cover.startsAt, cover.endsAt),
    );
    scenario.at('10:00').append({ kind: 'cancelOverride', schedule: 'primary', id: 'o' });
    expect(texts(scenario)).toEqual([
      'New override: ben is on call in primary from 05:00 until 06:00 (UTC), together with cy.',
      'New override: cy is on call in primary from 05:00 until 06:00 (UTC), together with ben.',
      'Override cancelled: cy no longer takes over in primary from 05:00 until 06:00 (UTC).',
      'Override cancelled: ben and cy no longer take over in primary from 05:00 until 06:00 (UTC). The shifts of ben in that time apply again.',
    ]);
  });

  it('with nobody is told to the person whom it replaces, and so is its cancellation', () => {
    const scenario = scenarioOf(roster()).append(override('o', [], cover.startsAt, cover.endsAt));
    scenario.at('10:00').append({ kind: 'cancelOverride', schedule: 'primary', id: 'o' });
    expect(texts(scenario)).toEqual([
      'New override: nobody is on call in primary from 05:00 until 06:00 (UTC). The shifts of ben in that time do not apply.',
      'Override cancelled: the shifts of ben apply again in primary from 05:00 until 06:00 (UTC).',
    ]);
  });

  it('with several people counts as cancelled only when the last of them leaves', () => {
    const withPeople = (...more: readonly string[]) =>
      roster(
        {},
        ['ana', 'ben', ...more].map((name) => reminded(name)),
      );
    const scenario = scenarioOf(withPeople('cy', 'dan'));
    scenario.append(override('o', ['cy', 'dan'], cover.startsAt, cover.endsAt)).at('10:00');
    scenario.config(withPeople('dan')).at('20:00').config(withPeople()).at('30:00');
    expect(scenario.notified().slice(3)).toEqual(['20:00 ben | shift']);
  });

  it('is told by the next leader if the leader dies first', () => {
    const scenario = scenarioOf(roster())
      .dies()
      .append(cover)
      .at('1:00')
      .leads('node-2')
      .at('10:00');
    expect(scenario.notified()).toEqual(['1:00 cy | shift', '1:00 ben | shift']);
  });

  it('is told only to people with shift_notice', () => {
    const scenario = scenarioOf(roster({}, [reminded('ana'), reminded('ben'), person('cy')]));
    expect(scenario.append(cover).notified()).toEqual(['0:00 ben | shift']);
  });

  it('needs no further reminder if it begins within shift_notice', () => {
    const scenario = scenarioOf(roster()).at('4:30:00').append(cover).at('4:59:00');
    expect(scenario.notified().slice(1)).toEqual(['4:30:00 cy | shift', '4:30:00 ben | shift']);
  });

  it('takes the reminder from the person whose whole shift it replaces', () => {
    const whole = override('o', 'cy', START + 4 * HOUR, START + 8 * HOUR);
    const scenario = scenarioOf(roster()).append(whole).at('5:00:00');
    expect(scenario.notified().slice(2)).toEqual(['3:00:00 cy | shift']);
  });
});

it('words the days of four centuries as the calendar of JavaScript does', () => {
  for (let at = 0; at < 400 * 366 * 24 * HOUR; at += 1_997 * HOUR) {
    const date = new Date(at + HOUR);
    const local = `${date.toUTCString().slice(0, 3)} ${date.toISOString().slice(0, 16).replace('T', ' ')}`;
    const period = { zone: 'Zone', start: { at, offsetMs: HOUR }, end: null };
    expect(periodText(period)).toBe(`from ${local} on (Zone)`);
  }
});
