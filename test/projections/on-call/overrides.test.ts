/** Overrides in the fold and in decisions. */

import { describe, expect, it } from 'vitest';
import { OVERRIDES_PER_SCHEDULE_MAX } from '../../../src/commands/on-call/overrides.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { peopleOnCall } from '../../../src/projections/fold/alerting/on-call/schedules/on-call-now.ts';
import { overridesOf } from '../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import { auditEvents } from '../../../src/projections/fold/state/audit.ts';
import { config, route, span } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { override, PEOPLE, rotation } from '../../support/schedules.ts';

const START = Date.parse('2026-01-05T00:00:00Z');
const hours = (count: number): number => START + count * span('1h');
const SCHEDULE = { name: 'primary', zone: 'UTC', rotations: [rotation({ start: START })] };
const MODEL = config({
  resolveTimeoutMs: span('1d'),
  route: { ...route({ wait: '0s', interval: '5m' }), escalation: 'ops' },
  receivers: PEOPLE,
  schedules: [SCHEDULE],
  escalations: [{ name: 'ops', steps: [{ notify: ['primary'], waitMs: span('4h') }] }],
});

const open = () => new Scenario({ config: MODEL });
const people = ({ state }: Scenario, ...at: readonly number[]) =>
  at.map((hour) => peopleOnCall(state, SCHEDULE, hours(hour), localTimeIn)[0] ?? null);
const ids = ({ state }: Scenario) => overridesOf(state, 'primary').map(({ id }) => id);

describe('an override', () => {
  it('beats the rotation and older ones, which resume after it or when it is cancelled', () => {
    const scenario = open().append(
      override('a', 'ben', hours(1), hours(5)),
      override('b', 'cy', hours(2), hours(3)),
    );
    expect(people(scenario, 0, 1, 2, 3, 5)).toEqual(['ana', 'ben', 'cy', 'ben', 'ana']);
    const cancel = { kind: 'cancelOverride', schedule: 'primary', id: 'b' } as const;
    scenario.append({ ...cancel, actor: { kind: 'user', name: 'ben' } }, cancel);
    expect(people(scenario, 2)).toEqual(['ben']);
    expect(scenario.timeline('ignored')).toEqual([
      expect.stringContaining('there is no such override'),
    ]);
    expect(auditEvents(scenario.state, { before: Infinity, limit: 2 })).toMatchObject([
      { action: 'cancelOverride', subject: 'b', actor: { name: 'ben' } },
      { action: 'createOverride', subject: 'b', detail: 'cy on primary', createdBy: 'ana' },
    ]);
  });

  it('is ignored while its person is not in the file, also if a receiver has the name', () => {
    const scenario = open().append(
      override('a', 'ben', hours(0), hours(5)),
      override('b', 'cy', hours(0), hours(5)),
    );
    const receivers = PEOPLE.map((each) =>
      each.name === 'cy' ? { name: 'cy', integrations: [] } : each,
    );
    expect(people(scenario.config({ ...MODEL, receivers }), 1)).toEqual(['ben']);
    expect(people(scenario.config(MODEL), 1)).toEqual(['cy']);
  });

  it('keeps its other people on call while one of them is not in the file', () => {
    const scenario = open().append(override('a', ['cy', 'ben'], hours(0), hours(5)));
    const onCall = () => peopleOnCall(scenario.state, SCHEDULE, hours(1), localTimeIn);
    scenario.config({ ...MODEL, receivers: PEOPLE.filter(({ name }) => name !== 'cy') });
    expect(onCall()).toEqual(['ben']);
    scenario.config(MODEL);
    expect(onCall()).toEqual(['cy', 'ben']);
  });

  it('follows the rename of any of its people', () => {
    const withPerson = (name: string) => {
      const settings = JSON.stringify({ url: 'http://127.0.0.1:1/dan' });
      const integrations = [{ type: 'webhook', position: 0, sendResolved: true, settings }];
      return { ...MODEL, receivers: [...PEOPLE, { name, integrations, isPerson: true }] };
    };
    const scenario = new Scenario({ config: withPerson('dan') });
    scenario.append(override('a', ['cy', 'dan'], hours(0), hours(5))).config(withPerson('daniel'));
    expect(overridesOf(scenario.state, 'primary')).toMatchObject([
      { person: 'cy', people: ['cy', 'daniel'] },
    ]);
  });

  it('with nobody pages nobody until it ends', () => {
    const scenario = open().append(override('a', [], hours(0), hours(1)));
    expect(
      scenario
        .push({ alertname: 'A' })
        .at('1:10:00')
        .notified()
        .filter((line) => !line.includes(' team ')),
    ).toEqual([expect.stringMatching(/^1:00:00 ana /)]);
  });

  it('hands a running escalation over at once', () => {
    const scenario = open().push({ alertname: 'A' }).at('7:00');
    scenario.append(override('a', 'cy', scenario.now, hours(1))).at('20:00');
    expect(scenario.notified().filter((line) => !line.includes(' team '))).toEqual([
      expect.stringMatching(/^0:00 ana /),
      expect.stringMatching(/^7:00 cy .*hand-over/),
    ]);
  });

  it('is forgotten 30 days after its end', () => {
    const scenario = open().append(
      override('a', 'ben', hours(0), hours(2)),
      override('b', 'cy', hours(0), hours(1)),
    );
    expect(ids(scenario.until(hours(721) - 1))).toEqual(['a', 'b']);
    expect(ids(scenario.until(hours(721)))).toEqual(['a']);
    expect(scenario.until(hours(722)).state.overrides.size).toBe(0);
  });

  it('is kept for as long when log time is set forward', () => {
    const scenario = open()
      .append(override('a', 'ben', hours(0), hours(1)))
      .dies();
    const lead = { kind: 'lead', node: 'node-1', previousAt: START, stepMs: span('100d') } as const;
    expect(ids(scenario.wait('100d').append(lead))).toEqual(['a']);
  });

  it('is refused by the fold beyond the limit of its schedule', () => {
    const many = Array.from({ length: OVERRIDES_PER_SCHEDULE_MAX + 1 }, (_, i) =>
      override(`o${i}`, 'cy', hours(i), hours(i + 1)),
    );
    const scenario = open().append(...many);
    expect(ids(scenario)).toHaveLength(OVERRIDES_PER_SCHEDULE_MAX);
    expect(scenario.timeline('ignored')).toEqual([expect.stringContaining('has 1000 overrides')]);
  });
});
