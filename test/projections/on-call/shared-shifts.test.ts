/** Shifts that several people share: who is paged, and what hand-overs, overrides and renames do. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import type { Turn } from '../../../src/commands/on-call/schedules.ts';
import { receiver } from '../../support/scenario-config.ts';
import { override, rotation } from '../../support/schedules.ts';
import { A, scenarioOf, MINUTE, onCall, person, START, toPeople } from './scenario.ts';

/** Returns a configuration with shifts of an hour and a single step. Everybody has a second integration after 5m. */
function shared(...people: readonly Turn[]): Config {
  const rotations = [rotation({ people, start: START, shiftMs: 60 * MINUTE })];
  return onCall({
    receivers: [receiver('team'), ...['ana', 'ben', 'cy'].map((name) => person(name, 5 * MINUTE))],
    schedules: [{ name: 'primary', zone: 'UTC', rotations }],
    escalations: [{ name: 'ops', steps: [{ notify: ['primary'], waitMs: 120 * MINUTE }] }],
  });
}

describe('a shared shift', () => {
  it('pages all its people, each with their own ladder', () => {
    const scenario = scenarioOf(shared(['ana', 'ben'], 'cy'));
    expect(toPeople(scenario.push(A).at('30:00')).sort()).toEqual([
      '0:00 ana | escalation step | firing A',
      '0:00 ben | escalation step | firing A',
      '5:00 ana/webhook[1] | escalation step | firing A',
      '5:00 ben/webhook[1] | escalation step | firing A',
    ]);
  });

  it('hands over only to the person who comes, and ends only the ladder of the person who goes', () => {
    const scenario = scenarioOf(shared(['ana', 'ben'], ['ben', 'cy']));
    expect(toPeople(scenario.at('58:00').push(A).at('1:30:00')).slice(2)).toEqual([
      '1:00:00 cy | hand-over | firing A',
      '1:03:00 ben/webhook[1] | escalation step | firing A',
      '1:05:00 cy/webhook[1] | escalation step | firing A',
    ]);
  });

  it('is replaced as a whole by an override, and returns after it', () => {
    const scenario = scenarioOf(shared(['ana', 'ben']));
    scenario.append(override('o', 'ben', START, START + 10 * MINUTE));
    expect(toPeople(scenario.push(A).at('12:00'))).toEqual([
      '0:00 ben | escalation step | firing A',
      '5:00 ben/webhook[1] | escalation step | firing A',
      '10:00 ana | hand-over | firing A',
    ]);
  });

  it('pages nobody again when its people are reordered', () => {
    const scenario = scenarioOf(shared(['ana', 'ben']))
      .push(A)
      .at('10:00');
    scenario.config(shared(['ben', 'ana']));
    expect(toPeople(scenario.at('50:00'))).toHaveLength(4);
  });
});

describe('a person who stays on call', () => {
  const LADDER = [
    '0:00 ana | escalation step | firing A',
    '5:00 ana/webhook[1] | escalation step | firing A',
  ];

  it('is not paged again when colleagues of a chain come and go', () => {
    const rotations = [
      rotation({ people: [[], 'ben', 'cy', []], start: START, shiftMs: 20 * MINUTE }),
      rotation({ people: ['ana'], start: START, together: true }),
    ];
    const scenario = scenarioOf({
      ...shared('ana'),
      schedules: [{ name: 'primary', zone: 'UTC', rotations }],
    });
    expect(toPeople(scenario.push(A).at('1:30:00'))).toEqual([
      ...LADDER,
      '20:00 ben | hand-over | firing A',
      '25:00 ben/webhook[1] | escalation step | firing A',
      '40:00 cy | hand-over | firing A',
      '45:00 cy/webhook[1] | escalation step | firing A',
    ]);
  });

  it('is not paged again when an override adds a colleague', () => {
    const scenario = scenarioOf(shared('ana')).push(A).at('10:00');
    scenario.append(override('o', ['ben', 'ana'], scenario.now, scenario.now + 2 * MINUTE));
    expect(toPeople(scenario.at('50:00'))).toEqual([...LADDER, '10:00 ben | hand-over | firing A']);
  });
});
