/** A person gives an alert to another policy. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import type { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import {
  A,
  ack,
  B,
  scenarioOf,
  end,
  escalateCommand,
  fingerprintOf,
  holding,
  MINUTE,
  onCall,
  person,
  START,
  toPeople,
} from './scenario.ts';

const steps = (...names: readonly string[]) =>
  names.map((name) => ({ notify: [name], waitMs: 10 * MINUTE }));

/** Adds the policies `pay` (gita, then hugo) and `db` (ivo). */
function withTeams(base: Config = onCall(), pay: object = {}): Config {
  return {
    ...base,
    receivers: [...base.receivers, ...['gita', 'hugo', 'ivo'].map((name) => person(name))],
    escalations: [
      ...(base.escalations ?? []),
      { name: 'pay', steps: steps('gita', 'hugo'), ...pay },
      { name: 'db', steps: steps('ivo') },
    ],
  };
}

const reassign = (scenario: Scenario, labels: object, to = 'pay') =>
  scenario.append({
    kind: 'reassign',
    alerts: [fingerprintOf(labels)],
    to,
    author: 'ana',
    before: 2 ** 40,
  });
const fireAgain = (scenario: Scenario, labels: Record<string, string>) =>
  scenario.push(labels, { from: scenario.clock() });
const toTeam = (scenario: Scenario) =>
  scenario.notified().filter((line) => line.includes(' team '));
const reassigned = (config = withTeams()) => reassign(scenarioOf(config).push(A).at('2:00'), A);

describe('a reassigned alert', () => {
  it('pages the new policy at once, and the first no more; all who were paged get the resolution', () => {
    const scenario = reassign(ack(scenarioOf(withTeams()).push(A).at('1:00'), A).at('2:00'), A);
    expect(toPeople(end(scenario.at('15:00'), A).at('1:30:00'))).toMatchInlineSnapshot(`
      [
        "0:00 ana | escalation step | firing A",
        "2:00 gita | escalation step | firing A",
        "12:00 hugo | escalation step | firing A",
        "17:00 gita | all alerts resolved | resolved A",
        "17:00 hugo | all alerts resolved | resolved A",
        "18:00 ana | all alerts resolved | resolved A",
      ]
    `);
  });

  it('tells whoever has acknowledged it of its resolution only once', () => {
    const scenario = end(ack(reassigned().at('3:00'), A, 'gita').at('14:30'), A).at('30:00');
    expect(toPeople(scenario).filter((line) => line.includes(' gita '))).toEqual([
      '2:00 gita | escalation step | firing A',
      '17:00 gita | all alerts resolved | resolved A',
    ]);
  });

  it('is told to the receiver of its route as if it were not reassigned', () => {
    const run = (act: (scenario: Scenario) => Scenario) =>
      toTeam(
        end(act(scenarioOf(withTeams()).push(A).push(B).at('2:00')).at('3:00:00'), A).at('4:00:00'),
      );
    expect(run((scenario) => reassign(scenario, A))).toEqual(run((scenario) => scenario));
  });

  it('leaves an escalation that goes on for its other alerts', () => {
    const scenario = reassign(scenarioOf(withTeams()).push(A).push(B).at('4:00'), A);
    expect(toPeople(scenario.at('11:00'))).toMatchInlineSnapshot(`
      [
        "0:00 ana | escalation step | firing A",
        "3:00 ana | new alerts added | firing A B",
        "4:00 gita | escalation step | firing A",
        "10:00 ben | escalation step | firing B",
      ]
    `);
    expect(toPeople(ack(scenario, B).at('20:00')).at(-1)).toBe(
      '14:00 hugo | escalation step | firing A',
    );
  });

  it('is not taken by an earlier hold, and ends the hold that its acknowledgement began', () => {
    const one = { ...A, host: '1' };
    const two = { ...A, host: '2' };
    const held = () =>
      ack(scenarioOf(withTeams(holding())).push(one).at('1:00'), one)
        .push(two)
        .at('2:00');
    const scenario = reassign(held(), two).at('2:30');
    expect(get(scenario.state.acks, fingerprintOf(two))).toBeUndefined();
    expect(get(scenario.state.acks, fingerprintOf(one))).toBeDefined();
    const other = reassign(held(), one).at('2:30');
    expect(other.state.acks.size).toBe(0);
  });

  it('takes the next step of the new policy alone at Escalate', () => {
    const scenario = reassigned().at('3:00').append(escalateCommand(A)).at('4:00');
    expect(toPeople(scenario).slice(1)).toEqual([
      '2:00 gita | escalation step | firing A',
      '3:00 hugo | escalation step | firing A',
    ]);
  });

  it('can go on to a third policy, and a repeated request pages nobody again', () => {
    const scenario = reassign(reassign(reassigned().at('3:00'), A).at('4:00'), A, 'db');
    expect(toPeople(end(scenario.at('13:00'), A).at('30:00'))).toMatchInlineSnapshot(`
      [
        "0:00 ana | escalation step | firing A",
        "2:00 gita | escalation step | firing A",
        "4:00 ivo | escalation step | firing A",
        "4:10 gita | reassigned | firing A",
        "14:00 gita | all alerts resolved | resolved A",
        "15:00 ana | all alerts resolved | resolved A",
        "16:00 ivo | all alerts resolved | resolved A",
      ]
    `);
  });

  it('is ignored if the policy would lower its urgency', () => {
    const scenario = reassigned(withTeams(onCall(), { urgency: 'low' })).at('11:00');
    expect(toPeople(scenario).at(-1)).toBe('10:00 ben | escalation step | firing A');
  });

  it('stays with the new policy across a dip, also if it was acknowledged, but not after resume_within', () => {
    const after = (clock: string) =>
      toPeople(
        fireAgain(end(ack(reassigned().at('3:00'), A, 'gita'), A).at(clock), A).wait('4m'),
      ).at(-1);
    expect(after('25:00')).toBe('25:00 gita | escalation step | firing A');
    expect(after('40:00')).toBe('40:00 ana | escalation step | firing A');
  });

  it('keeps its escalation across a reload that renames the policy, also during a dip', () => {
    const renamed = withTeams(onCall(), { name: 'payments' });
    expect(toPeople(reassigned().at('5:00').config(renamed).at('13:00')).slice(1)).toEqual([
      '2:00 gita | escalation step | firing A',
      '12:00 hugo | escalation step | firing A',
    ]);
    const dipped = fireAgain(
      end(reassigned().at('4:00'), A).at('10:00').config(renamed).at('14:00'),
      A,
    );
    expect(toPeople(dipped.at('23:00')).slice(-2)).toMatchInlineSnapshot(`
      [
        "14:00 gita | new alerts added | firing A",
        "22:00 hugo | escalation step | firing A",
      ]
    `);
  });
});

describe('the routes apply again, from step 1,', () => {
  const without = (config: Config): Config => ({
    ...config,
    escalations: config.escalations!.filter(({ name }) => name !== 'pay'),
  });

  it.for([
    ['deleted', without(withTeams())],
    ['lowered', withTeams(onCall(), { urgency: 'low' })],
  ] as const)('if the policy is %s', ([, config]) => {
    const scenario = end(reassigned().at('5:00').config(config).at('16:00'), A).at('30:00');
    expect(toPeople(scenario).slice(1, 4)).toEqual([
      '2:00 gita | escalation step | firing A',
      '5:00 ana | escalation step | firing A',
      '15:00 ben | escalation step | firing A',
    ]);
    expect(toPeople(scenario).filter((line) => line.includes('resolved A'))).toHaveLength(3);
  });

  it('if the last shift of the policy ends', () => {
    const base = withTeams(onCall(), { steps: steps('short') });
    const [rotation] = base.schedules![0]!.rotations;
    const short = {
      name: 'short',
      zone: 'UTC',
      rotations: [{ ...rotation!, people: ['gita'], end: START + 7 * MINUTE }],
    };
    const scenario = reassigned({ ...base, schedules: [...base.schedules!, short] }).at('8:00');
    expect(toPeople(scenario).slice(1)).toEqual([
      '2:00 gita | escalation step | firing A',
      '7:00 ana | escalation step | firing A',
    ]);
  });
});

it('pages somebody for every open alert, and only the policy that has it, in any history', async () => {
  const alerts = [A, B, { ...A, host: '2' }];
  const PEOPLE = { ops: ['ana', 'ben', 'cy'], pay: ['gita', 'hugo'], db: ['ivo'] };
  const act = fc.tuple(
    fc.constantFrom(
      'fire',
      'fire',
      'end',
      'ack',
      'snooze',
      'escalate',
      'pay',
      'db',
      'ops',
      'reload',
      'lower',
      'restart',
    ),
    fc.constantFrom(...alerts),
    fc.constantFrom('0s', '1s', '1m', '4m', '20m', '35m'),
  );
  const history = fc.array(act, { minLength: 4, maxLength: 25 });
  await fc.assert(
    fc.property(history, fc.boolean(), (acts, hasHold) => {
      const base = hasHold ? holding() : onCall();
      const scenario = scenarioOf(withTeams(base));
      const policyOf = (key: string) => get(scenario.state.alerts, key)?.reassigned?.to ?? 'ops';
      for (const [what, labels, pause] of acts) {
        if (what === 'fire') fireAgain(scenario, labels);
        else if (what === 'end') end(scenario, labels);
        else if (what === 'ack' || what === 'snooze')
          ack(scenario, labels, 'ana', what === 'ack' ? null : 15 * MINUTE);
        else if (what === 'escalate') scenario.append(escalateCommand(labels));
        else if (what === 'reload') scenario.config(withTeams(base));
        else if (what === 'lower') scenario.config(withTeams(base, { urgency: 'low' }));
        else if (what === 'restart') scenario.restarts();
        else reassign(scenario, labels, what);
        scenario.wait(pause);
      }
      const from = scenario.wait('31m').notifications.length;
      const pages = scenario
        .wait('45m')
        .notifications.slice(from)
        .filter(({ reason }) => reason === 'escalation step');
      for (const key of alerts.map(fingerprintOf)) {
        const paged = pages.filter((page) =>
          page.alerts.some((each) => each.fingerprint === key && !each.resolved),
        );
        const names = paged.map(({ integration }) => integration.split('/')[0]);
        expect(names.filter((name) => !PEOPLE[policyOf(key)].includes(name))).toEqual([]);
        const isOpen =
          get(scenario.state.alerts, key)?.resolved === false &&
          get(scenario.state.acks, key) === undefined;
        expect(isOpen && names.length === 0).toBe(false);
      }
      for (const labels of alerts) end(scenario, labels);
      const last = new Map<string, boolean>();
      for (const { alerts: listed, integration } of scenario.wait('2h').notifications)
        for (const each of listed) last.set(`${integration} ${each.fingerprint}`, each.resolved);
      expect([...last].filter(([, isResolved]) => !isResolved)).toEqual([]);
      expect([scenario.state.groups.size, scenario.state.alerts.size]).toEqual([0, 0]);
    }),
    { seed: 75, numRuns: thorough(30, 10) },
  );
});
