/** The promises of receivers and people: a fallback, the end of what was told, and a digest. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Config, Receiver, Route } from '../../../src/commands/config/config.ts';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { entries, existing } from '../../../src/projections/fold/state/store/table.ts';
import { openAttempts } from '../../../src/projections/views/views.ts';
import { config, matchers, receiver, route, span } from '../../support/scenario-config.ts';
import { Scenario, type Answer } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const A = { alertname: 'A' };
const B = { alertname: 'B' };
const C = { alertname: 'C' };
const D = { alertname: 'D' };
const DEAD: readonly Answer[] = Array.from({ length: 10_000 }, () => 503);
const ALWAYS = { resolvesAlways: true };

const fallback = (to: string, after = '2m') => ({
  fallback: { receiver: to, afterMs: span(after) },
});
const digest = (limit: number, ...except: string[]) => ({
  digest: { limit, perMs: span('10m'), except: matchers(...except) },
});
const timed = (sketch: Parameters<typeof route>[0] = {}): Route =>
  route({ wait: '0s', interval: '45s', ...sketch });

function model(team: Partial<Receiver>, root = timed(), mail: Partial<Receiver> = {}): Config {
  const receivers = [
    { ...receiver('team'), ...team },
    { ...receiver('mail'), ...mail },
    receiver('last'),
  ];
  return config({ resolveTimeoutMs: span('30d'), route: root, receivers });
}

const scenarioOf = (...given: Parameters<typeof model>) =>
  new Scenario({ config: model(...given) });
const end = (scenario: Scenario, labels: Record<string, string>) =>
  scenario.push(labels, { from: '0:00', until: scenario.clock() });
const rowOf = (scenario: Scenario, position: number) =>
  existing(scenario.state.notifications, scenario.notifications.at(position)?.id ?? '');
const rows = ({ state }: Scenario) => state.groups.size + state.digests.size;
const ONE_GROUP = timed({ by: [] });

describe('a fallback', () => {
  it('gets the alerts at the deadline, which no decision, reload or leader restarts', () => {
    const team = fallback('mail');
    const scenario = scenarioOf(team, ONE_GROUP).answers('team', ...DEAD);
    scenario.push(A).at('0:20').push(B).at('1:00').config(model(team, ONE_GROUP)).at('1:20');
    scenario.dies().at('1:30').leads('node-2').at('10:00');
    expect(scenario.notified()).toEqual(['2:00 mail | fallback | firing A B']);
    expect(rowOf(scenario, 0).onCall).toEqual({ fallbackFor: 'team/webhook[0]' });
  });

  it('is notified while an attempt hangs, and not when it delivers in time', () => {
    const hanging = () => scenarioOf(fallback('mail')).answers('team', 'hangs').push(A).at('1:59');
    expect(hanging().at('9:00').notified()).toEqual(['2:00 mail | fallback | firing A']);
    expect(hanging().answersNow('team', 'ok').at('9:00').notified()).toHaveLength(1);
  });

  it('is notified at once on a refusal, and once for all integrations of a receiver', () => {
    const scenario = scenarioOf({ ...receiver('team', true, true), ...fallback('mail') });
    scenario.answers('team', 400, 400, 400, 400, 400).answers('team/webhook[1]', ...DEAD);
    expect(scenario.push(A).at('3:00').notified()).toEqual(['0:00 mail | fallback | firing A']);
  });

  it('is a further receiver until the integration delivers, and gets the end of what it was told', () => {
    const scenario = scenarioOf(fallback('mail'), ONE_GROUP).answers('team', 400, 400, 400);
    scenario.push(A).at('0:10').push(B).at('2:30').push(C).at('3:10');
    end(end(scenario.silence('s', ['alertname=A'], { until: '1:00:00' }), A), C).at('4:00');
    expect(
      end(scenario, B)
        .at('9:00')
        .notified()
        .filter((line) => line.includes('mail')),
    ).toEqual([
      '0:00 mail | fallback | firing A',
      '0:45 mail | new alerts added | firing A B',
      '3:45 mail | some alerts resolved | firing B | resolved A',
      '4:30 mail | all alerts resolved | resolved B',
    ]);
    expect(rows(scenario)).toBe(0);
  });

  it('may have one itself', () => {
    const scenario = scenarioOf(fallback('mail'), timed(), fallback('last', '1m'));
    scenario
      .answers('team', ...DEAD)
      .answers('mail', ...DEAD)
      .push(A)
      .at('5:00');
    expect(rowOf(scenario, 0).onCall).toEqual({ fallbackFor: 'mail/webhook[0]' });
    expect(end(scenario, A).at('9:00').notified()).toEqual([
      '3:00 last | fallback | firing A',
      '5:15 last | all alerts resolved | resolved A',
    ]);
  });

  it('is not notified of an alert that has resolved or is muted by then', () => {
    const scenario = scenarioOf(fallback('mail'))
      .answers('team', ...DEAD)
      .push(A)
      .push(B)
      .at('1:50');
    end(scenario, A).silence('s', ['alertname=B'], { until: '1:00:00' });
    expect(scenario.at('9:00').notified()).toEqual([]);
  });

  it('stands in for a person until somebody acknowledges', () => {
    const base = model({}, { ...timed(), escalation: 'ops' });
    const ana = { ...receiver('ana'), isPerson: true, ...fallback('mail') };
    const escalations = [{ name: 'ops', steps: [{ notify: ['ana'], waitMs: span('1h') }] }];
    const scenario = new Scenario({
      config: { ...base, receivers: [...base.receivers, ana], escalations },
    });
    const alerts = [fingerprint(labelsFrom(Object.entries(B)))];
    scenario
      .answers('ana', ...DEAD)
      .push(A)
      .push(B)
      .at('1:50');
    scenario.append({
      kind: 'ack',
      alerts,
      author: 'ben',
      comment: '',
      durationMs: null,
      before: 2 ** 40,
    });
    expect(scenario.at('9:00').notified().slice(2)).toEqual(['2:00 mail | fallback | firing A']);
  });
});

describe('resolved_contract: always', () => {
  const elsewhere = timed({ to: 'mail' });

  it('tells the end of a muted alert that was told, and nothing of another', () => {
    const scenario = scenarioOf(ALWAYS, ONE_GROUP).push(A).at('0:10');
    scenario.silence('s', ['alertname=~A|B'], { until: '5:00' }).push(B).push(C).at('1:00');
    end(end(scenario, A), B).at('5:00').push(A).at('6:00');
    expect(scenario.notified()).toEqual([
      '0:00 team | first notification | firing A',
      '0:45 team | new alerts added | firing C',
      '1:30 team | some alerts resolved | firing C | resolved A',
      '5:15 team | new alerts added | firing A C',
    ]);
  });

  it('tells it under an inhibition and in a time interval, which unless_muted does not', () => {
    const source = matchers('alertname=B');
    const target = matchers('alertname=A');
    const inhibitRules = [{ sourceMatchers: source, targetMatchers: target, equal: [] }];
    const dates = { weekdays: [], daysOfMonth: [], months: [], years: [], zone: 'UTC' };
    const timeIntervals = [{ name: 'quiet', parts: [{ ...dates, times: [{ from: 5, to: 60 }] }] }];
    const story = (team: Partial<Receiver>) => {
      const base = model(team, timed({ routes: [timed({ mute: ['quiet'] })] }));
      const scenario = new Scenario({ config: { ...base, inhibitRules, timeIntervals } });
      end(scenario.push(A).push(B).at('1:00'), A).at('6:10');
      return end(scenario, B).at('9:00').notified().slice(2);
    };
    expect([story({}), story(ALWAYS)]).toEqual([
      [],
      [
        '1:30 team | all alerts resolved | resolved A',
        '6:45 team | all alerts resolved | resolved B',
      ],
    ]);
  });

  it('tells it under the old group after a reload has routed the alert elsewhere', () => {
    const scenario = scenarioOf(ALWAYS)
      .push(A)
      .at('0:10')
      .config(model(ALWAYS, elsewhere))
      .at('1:00');
    scenario.config(model(ALWAYS, timed({ to: 'mail', interval: '1h' }))).at('30:00');
    expect(scenario.firing().map(({ receivers }) => receivers)).toEqual([['mail']]);
    expect(end(scenario, A).at('2:00:00').notified()).toEqual([
      '0:00 team | first notification | firing A',
      '0:10 mail | first notification | firing A',
      '30:45 team | all alerts resolved | resolved A',
      '1:01:00 mail | all alerts resolved | resolved A',
    ]);
    const first = rowOf(scenario, 0);
    const last = rowOf(scenario, 2);
    expect([last.groupText, last.groupLabels]).toEqual([first.groupText, first.groupLabels]);
    expect(rows(scenario) + scenario.state.alerts.size).toBe(0);
  });

  it('tells it also where the group stays, and where its other alerts end first', () => {
    const split = timed({ by: [], routes: [timed({ to: 'mail', when: ['alertname=A'] })] });
    const scenario = scenarioOf(ALWAYS, timed({ by: [], wait: '1s' }))
      .push(A)
      .push(B)
      .at('0:10');
    end(scenario.config(model(ALWAYS, split)).at('1:00'), B).at('5:00');
    expect(
      end(scenario, A)
        .at('9:00')
        .notified()
        .filter((line) => line.includes('team')),
    ).toEqual([
      '0:01 team | first notification | firing A B',
      '1:40 team | all alerts resolved | resolved B',
      '5:25 team | all alerts resolved | resolved A',
    ]);
    expect(rows(scenario)).toBe(0);
  });

  it('tells it once when another reload brings the alert back', () => {
    const scenario = scenarioOf(ALWAYS).push(A).config(model(ALWAYS, elsewhere)).at('1:00');
    end(scenario.config(model(ALWAYS)).at('2:00'), A).at('9:00');
    expect(scenario.notified().filter((line) => line.includes('team'))).toHaveLength(2);
  });

  it('offers it for a day', () => {
    const slow = timed({ interval: '1h' });
    const scenario = scenarioOf(ALWAYS, slow)
      .push(A)
      .at('0:10')
      .config(model(ALWAYS, { ...slow, receiver: 'mail' }));
    end(scenario.answers('team', ...DEAD.map(() => 400)), A).at('26:00:00');
    expect([scenario.timeline('dropped'), rows(scenario)]).toEqual([['25:00:00 dropped A'], 0]);
  });
});

describe('a digest', () => {
  it('has all that was held, as it is at the end of the window, and counts for each group', () => {
    const scenario = scenarioOf(digest(1)).push(A).at('1:00').push(B).push(C).at('2:00');
    end(end(scenario, A), B).at('20:00').push(D).at('30:00');
    expect(scenario.notified()).toEqual([
      '0:00 team | first notification | firing A',
      '10:00 team | digest | firing C | resolved A B',
      '20:00 team | first notification | firing D',
    ]);
    const { groupLabels, onCall } = rowOf(scenario, 1);
    expect([groupLabels, onCall]).toEqual([[], { digest: { groups: 3, firing: 1, resolved: 2 } }]);
    expect(scenario.withheld()).toContain('1:00 team | held for the digest');
    expect(rows(scenario)).toBe(2);
  });

  it('does not repeat alerts when it is delivered between a decision and its fold', () => {
    const scenario = scenarioOf(digest(1))
      .push(A)
      .at('1:00')
      .push(B)
      .answers('team', 'hangs')
      .at('10:00');
    // The next tick of the group of B is at 10:45.
    scenario.at('10:40').decidesWhile(() => scenario.answersNow('team', 'ok'));
    expect(scenario.at('40:00').notified()).toEqual([
      '0:00 team | first notification | firing A',
      '10:45 team | digest | firing B',
    ]);
  });

  it('does not repeat an end when the group is held again at once', () => {
    const scenario = scenarioOf(digest(1), ONE_GROUP).push(A).at('1:00').push(B).at('2:00');
    // C joins while the digest is under way, so the group stays held.
    end(scenario, A).answers('team', 'hangs').at('10:01').push(C).at('11:00');
    scenario.answersNow('team', 'ok').at('40:00');
    expect(
      scenario.notified().filter((line) => line.includes('digest') && line.includes('resolved A')),
    ).toHaveLength(1);
  });

  it('counts the groups of one turn', () => {
    const scenario = scenarioOf(digest(2), timed({ wait: '5s' }))
      .push(A)
      .push(B)
      .push(C)
      .push(D);
    expect(scenario.at('11:00').notifications.map(({ alerts }) => alerts.length)).toEqual([
      1, 1, 2,
    ]);
  });

  it('neither holds nor counts a group that matches except', () => {
    const scenario = scenarioOf(digest(1, 'alertname=~A|D')).push(A).push(B).push(C).push(D);
    expect(
      scenario
        .at('1:00')
        .notified()
        .map((line) => line.at(-1)),
    ).toEqual(['A', 'B', 'D']);
  });

  it('has an alert that came and went, also without send_resolved', () => {
    const scenario = scenarioOf({ ...receiver('team', false), ...digest(1) })
      .push(A)
      .push(B)
      .at('1:00');
    expect(end(end(scenario, A), B).at('30:00').notified().slice(1)).toEqual([
      '10:00 team | digest | resolved B',
    ]);
    expect(rows(scenario)).toBe(0);
  });

  it('outlasts a reload that removes its groups and its key, and a failover', () => {
    const scenario = end(scenarioOf(digest(1)).push(A).push(B).at('1:00'), B).at('2:00');
    scenario
      .config(model({}, timed({ to: 'mail' })))
      .dies()
      .at('11:00')
      .leads('node-2')
      .at('20:00');
    expect(scenario.notified().slice(2)).toEqual(['11:00 team | digest | resolved B']);
    expect(rows(scenario)).toBe(1);
  });

  it('falls back when it fails, and is renewed until it is delivered', () => {
    const scenario = scenarioOf({ ...digest(1), ...fallback('mail') })
      .push(A)
      .push(B);
    scenario
      .answers('team', ...DEAD)
      .at('15:00')
      .push(C)
      .push(D)
      .at('16:00');
    end(scenario, D).at('25:00').answers('team').at('26:00');
    const lines = scenario.notified();
    expect(lines[1]).toBe('12:00 mail | fallback | firing B');
    expect(lines.filter((line) => line.includes('digest'))).toEqual([
      expect.stringContaining('team | digest | firing B | resolved D'),
    ]);
  });

  it('loses nothing when it is refused', () => {
    const scenario = scenarioOf(digest(1)).push(A).push(B).push(C).at('1:00');
    expect(end(scenario, B).answers('team', 400).at('30:00').notified().slice(1)).toEqual([
      '10:30 team | first notification | firing C',
      '20:00 team | digest | resolved B',
    ]);
  });

  it('does not hold steps', () => {
    const base = model({}, { ...timed(), escalation: 'ops' }, digest(1));
    const escalations = [{ name: 'ops', steps: [{ notify: ['mail'], waitMs: span('1h') }] }];
    const scenario = new Scenario({ config: { ...base, escalations } }).push(A).push(B);
    expect(scenario.notified().filter((line) => line.includes('escalation step'))).toHaveLength(2);
  });

  it('drops what was held for an escalation that has ended', () => {
    const base = model({}, { ...ONE_GROUP, escalation: 'ops' }, digest(1));
    const escalations = [{ name: 'ops', steps: [{ notify: ['mail'], waitMs: span('1h') }] }];
    const scenario = new Scenario({ config: { ...base, escalations } });
    scenario.push(A).push(B).at('2:00');
    expect(scenario.withheld()).toContain('0:45 mail | held for the digest');
    const alerts = [A, B].map((each) => fingerprint(labelsFrom(Object.entries(each))));
    scenario.append({
      kind: 'ack',
      alerts,
      author: 'ben',
      comment: '',
      durationMs: null,
      before: 2 ** 40,
    });
    expect(
      scenario
        .at('11:00')
        .notified()
        .filter((line) => line.includes('mail')),
    ).toHaveLength(1);
  });

  it('takes effect once, and sends at once what its limits left out', () => {
    const scenario = scenarioOf(digest(1)).push(A).push(B).push(C).at('9:59').dies().at('10:00');
    const integration = 'team/webhook[0]';
    const [group = ''] = existing(scenario.state.digests, integration).groups;
    const groups = [{ group, firing: existing(scenario.state.groups, group).alerts, resolved: [] }];
    const decision = { kind: 'digest', integration, tick: scenario.now, groups } as const;
    expect(
      scenario.append(decision, decision).leads('node-2').at('11:00').notified().slice(1),
    ).toEqual(['10:00 team | digest | firing B', '10:00.001 team | digest | firing C']);
  });
});

describe('whatever is held, muted, rerouted or fails', () => {
  const name = fc.constantFrom('A', 'B', 'C', 'D');
  const event = fc.oneof(
    fc.tuple(fc.constantFrom('push', 'push', 'end', 'mute'), name),
    fc.tuple(fc.constantFrom('reload', 'fails', 'failover', 'overtake'), name),
  );
  const answers: Readonly<Record<string, readonly Answer[]>> = {
    A: [503, 503, 503, 503, 503, 503, 503, 503, 503, 503, 503, 503, 503, 503],
    B: [400, 400],
    C: ['hangs'],
    D: ['unreadable', 503],
  };
  const roots: Readonly<Record<string, Route>> = {
    A: timed({ interval: '2m' }),
    B: timed({ interval: '2m', by: [] }),
    C: timed({
      interval: '2m',
      by: [],
      routes: [timed({ interval: '2m', to: 'last', when: ['alertname=A'] })],
    }),
    D: timed({ interval: '2m', to: 'last' }),
  };

  function answerAll(scenario: Scenario): void {
    for (const { notification } of openAttempts(scenario.state))
      scenario.answersNow(notification.integration, 'ok');
  }

  it('each firing alert reaches somebody, and each firing message is followed by its end', async () => {
    const story = fc.array(fc.tuple(event, fc.integer({ min: 1, max: 300 })), {
      minLength: 5,
      maxLength: 16,
    });
    const property = fc.property(story, fc.boolean(), (events, hasDigest) => {
      const team = { ...ALWAYS, ...fallback('mail'), ...(hasDigest ? digest(1) : {}) };
      const scenario = scenarioOf(team, roots['A']);
      const firing = new Set<string>();
      const held = new Set<string>();
      const fire = (alertname: string) => firing.add(alertname) && scenario.push({ alertname });
      for (const [i, [[what, alertname], seconds]] of events.entries()) {
        if (what === 'push') fire(alertname);
        if (what === 'overtake') scenario.decidesWhile(() => void fire(alertname));
        if (what === 'end' && firing.delete(alertname)) end(scenario, { alertname });
        if (what === 'mute')
          scenario.silence(`s${i}`, [`alertname=${alertname}`], {
            until: scenario.clock(scenario.now + span('7m')),
          });
        if (what === 'reload') scenario.config(model(team, roots[alertname]));
        if (what === 'fails') scenario.answers('team', ...(answers[alertname] ?? []));
        if (what === 'failover') scenario.dies().wait('5s').leads(`node-${i}`);
        scenario.wait(`${seconds}s`);
        for (const [, group] of entries(scenario.state.groups))
          for (const each of group.held?.['team/webhook[0]']?.alerts ?? []) held.add(each);
      }
      answerAll(scenario.answers('team'));
      scenario.wait('30m');
      const words = (to: RegExp, alertname: string) =>
        scenario.notifications
          .filter(({ integration }) => to.test(integration))
          .flatMap(({ alerts }) => alerts.filter(({ labels }) => labels.includes(alertname)));
      for (const each of firing)
        expect([/team/, /mail/, /last/].map((to) => words(to, each).at(-1)?.resolved)).toContain(
          false,
        );
      // A muted alert need not be told, and a reload or a refusal hands a firing one back to its ticks.
      const told = scenario.notifications.flatMap(({ alerts }) =>
        alerts.map((each) => each.fingerprint),
      );
      const isPlain = events.every(
        ([[what, how]]) =>
          what !== 'mute' && what !== 'reload' && (what !== 'fails' || how !== 'B'),
      );
      if (isPlain) expect(told).toEqual(expect.arrayContaining([...held]));
      scenario.silence('all', ['alertname=~A|B'], {
        until: scenario.clock(scenario.now + span('1h')),
      });
      for (const alertname of firing) end(scenario, { alertname });
      scenario.wait('30m');
      for (const to of [/team/, /mail/])
        for (const each of 'ABCD') expect(words(to, each).at(-1)?.resolved).not.toBe(false);
      expect(rows(scenario)).toBe(0);
    });
    await fc.assert(property, { seed: 19, numRuns: thorough(25, 12) });
  });
});
