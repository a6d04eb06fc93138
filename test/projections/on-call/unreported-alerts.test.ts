/** An alert whose source falls silent keeps firing until its urgent policy has had one round. */

import { describe, expect, it } from 'vitest';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { intakeAlertText, intakeText } from '../../../src/io/service/queries/explain/intakes.ts';
import { NEW_RULES } from '../../../src/projections/fold/state/fold-rules.ts';
import type { Alert } from '../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { closing, trigger } from '../../support/intake-commands.ts';
import { evaluationOf, ruleMonitors } from '../../support/rule-groups.ts';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, edited, hook, modelOf, Site } from '../reload/site.ts';
import { MINUTE, START } from './scenario.ts';

const FILE = `
route: {receiver: chat, group_by: [alertname], group_wait: 30s, group_interval: 5m}
receivers: [{name: chat, webhook_configs: [${hook('chat')}]}]
people:
  - {name: ana, webhook_configs: [${hook('ana')}]}
  - {name: ben, webhook_configs: [${hook('ben')}, ${hook('call', ', after: 3m')}]}
  - {name: gita, webhook_configs: [${hook('gita')}]}
schedules:
  - {name: later, rotations: [{people: [gita], start: 2026-01-05T02:00, shift: 1w}]}
  - {name: never, rotations: [{people: [gita], start: 2030-01-01T00:00, shift: 1w}]}
escalations:
  - {name: ops, ack_hold: 30m, steps: [{notify: [ana], wait: 10m}, {notify: [ben], wait: 10m}]}
  - {name: pay, steps: [{notify: [gita], wait: 10m}]}
  - {name: quiet, urgency: low, steps: [{notify: [ana], wait: 10m}, {notify: [ben], wait: 10m}]}
subscriptions:
  - {name: rest, matchers: ['severity=critical'], escalation: ops, otherwise: true}
  - {name: payments, matchers: ['team=payments'], escalation: pay}
  - {name: warnings, matchers: ['severity=warning'], escalation: quiet}
inhibit_rules: [{source_matchers: [alertname=Outage], target_matchers: [alertname=A]}]
intakes: [{name: tool, key: 0123456789abcdef0123456789abcdef, close_after: 5m}]
`;

const A = critical('A');
const OUTAGE = critical('Outage');
const ROUND = ['0:30 ana', '10:30 ben', '13:30 call'];

const site = (...edits: readonly (readonly [string, string])[]): Site =>
  new Site(edited(FILE, ...edits));
const pages = (each: Site): readonly string[] =>
  each.ledger().flatMap((line) => /^(\S+ \w+) escalation step/.exec(line)?.[1] ?? []);
const ends = (each: Site): readonly string[] =>
  each.timeline('resolved').map((line) => line.replace(/ resolved (\w*)(\(.*\))?:/, ' $1'));
const rowOf = (each: Site, labels: Record<string, string> = A) =>
  get(each.state.alerts, keyOf(labels));

describe('a pushed alert that nobody answers', () => {
  it.each([
    ['without endsAt', {}],
    ['with endsAt', { until: '4:00' }],
  ])('has one round, and then expires (%s)', (_, times) => {
    const played = site().push(A, times).at('20:00');
    expect(played.firing()).toMatchObject([{ endsAt: 0 }]);
    expect(rowOf(played.at('21:00'))).toMatchObject({ unrecovered: 'expired' });
    expect(pages(played.at('2:00:00'))).toEqual(ROUND);
    expect(ends(played)).toEqual(['20:30 A expired']);
  });

  it('expires on time before the upgrade is finalized', () => {
    const played = new Site(FILE, NEW_RULES.unansweredOutlastsExpiry.since - 1);
    played.push(A).push(OUTAGE, { until: '10:00' }).at('1:00').push(OUTAGE, { until: '1:30' });
    expect(ends(played.at('11:00'))).toEqual(['5:00 A expired', '10:00 Outage expired']);
  });

  it.each([
    ['no policy', { alertname: 'A' }],
    ['a quiet policy', { alertname: 'A', severity: 'warning' }],
  ])('expires on time with %s', (_, labels) => {
    expect(ends(site().push(labels).at('30:00'))).toEqual(['5:00 A expired']);
  });

  it('expires on time if its round is over by then', () => {
    expect(ends(site().push(A, { until: '25:00' }).at('50:00'))).toEqual(['25:00 A expired']);
  });

  it('pages although group_wait is longer than its life', () => {
    const played = site(['group_wait: 30s', 'group_wait: 6m']).push(A).at('1:00:00');
    expect(pages(played)).toEqual(['6:00 ana', '16:00 ben', '19:00 call']);
  });

  it('reaches the people of an escalation in its second round before it expires', () => {
    const played = site().push(A, { until: '2:00:00' }).at('21:00');
    played.push({ ...A, host: 'b' }, { until: '22:00' }).at('30:00');
    expect(played.ledger('ben new')).toEqual(['25:30 ben new alerts added: A A']);
    expect(ends(played)).toEqual(['26:00 A expired']);
  });

  it('goes on as the same alert if its sender returns', () => {
    const played = site().push(A).at('7:00').push(A, { until: '35:00' });
    expect(rowOf(played)?.unreportedSince).toBeUndefined();
    expect(played.at('40:00').timeline('firing')).toHaveLength(1);
    expect(ends(played)).toEqual(['35:00 A expired']);
  });

  it('reaches the catch-all after the round of its team', () => {
    const played = site().push({ ...A, team: 'payments' });
    expect(pages(played.at('2:00:00')).filter((each) => !each.endsWith('gita'))).toEqual([
      '10:30 ana',
      '20:30 ben',
      '23:30 call',
    ]);
    expect(ends(played)).toEqual(['30:30 A expired']);
  });

  it('has only the round of the catch-all if its team has nobody on call', () => {
    const played = site(['notify: [gita]', 'notify: [never]']).push({ ...A, team: 'payments' });
    expect(pages(played.at('2:00:00'))).toEqual(ROUND);
    expect(ends(played)).toEqual(['20:30 A expired']);
  });

  it('waits for somebody to come on call, but at most for a day', () => {
    const play = (schedule: string): Site =>
      site(['notify: [gita]', `notify: [${schedule}]`]).push({ alertname: 'A', team: 'payments' });
    expect(pages(play('later').at('3:00:00'))).toEqual(['2:00:30 gita']);
    expect(ends(play('never').at('24:10:00'))).toEqual(['24:05:00 A expired']);
  });

  it('takes its last step after a failover and a restart', () => {
    const played = site().push(A).at('7:00').dies().at('40:00').restarts().leads('node-2');
    expect(pages(played.at('2:00:00'))).toEqual(['0:30 ana', '40:00 ben', '43:00 call']);
    expect(ends(played)).toEqual(['50:00 A expired']);
  });

  it('waits for a page that is not delivered yet', () => {
    const busy = { retryAfterMs: 300_000 };
    const played = site().answers('ben', busy, busy, busy).push(A).at('1:00:00');
    expect(pages(played)).toContain('25:30 ben');
    expect(ends(played)).toEqual(['26:00 A expired']);
  });

  it('waits for a call whose delay is longer than the wait of its step', () => {
    expect(pages(site(['after: 3m', 'after: 12m']).push(A).at('1:00:00'))).toContain('22:30 call');
  });

  it('is kept if a short failover has moved its end', () => {
    const played = site().push(A).at('1:00').dies().wait('600ms').leads('node-2');
    expect(pages(played.at('1:00:00')).map((each) => each.split(' ')[1])).toContain('ben');
  });
});

describe('an alert that needs no further page', () => {
  it('expires once it is acknowledged', () => {
    const early = site().push(A).at('1:00').acknowledge(A).at('30:00');
    const late = site().push(A).at('7:10').acknowledge(A).at('30:00');
    expect([...ends(early), ...ends(late)]).toEqual(['5:00 A expired', '7:30 A expired']);
  });

  it('expires if it is held, once its hold has been announced', () => {
    const first = { ...A, instance: 'web-1' };
    const second = { ...A, instance: 'web-2' };
    const played = site().push(first, { until: '1:00:00' }).at('1:00').acknowledge(first);
    played.push(second, { until: '2:00' }).at('20:00');
    expect(played.ledger('ana covered')).toHaveLength(1);
    expect(ends(played)).toEqual(['6:00 A expired']);
  });

  it('expires if it is silenced, before or after the end of its reports', () => {
    const silenced = (each: Site): Site =>
      each.silence('s', ['alertname=A'], { until: '1:00:00' }).at('2:00:00');
    const before = silenced(site().push(A));
    const after = silenced(site().push(A).at('7:00'));
    expect([...ends(before), ...ends(after)]).toEqual(['5:00 A expired', '11:00 A expired']);
    expect([...pages(before), ...pages(after)]).toEqual(['0:30 ana']);
  });

  it('expires without a page if it falls silent together with the alert that inhibits it', () => {
    const played = site().push(OUTAGE, { until: '4:00' }).push(A, { until: '4:20' }).at('1:00:00');
    expect(ends(played)).toEqual(['4:20 A expired', '20:30 Outage expired']);
    expect(pages(played)).toEqual(ROUND);
  });
});

describe('inhibition', () => {
  const pagesOfA = (each: Site): readonly string[] =>
    each.ledger().filter((line) => line.endsWith('escalation step: A'));

  it('ends with the reports of the source, and begins again with them', () => {
    const played = site().push(OUTAGE).push(A, { until: '1:00:00' }).at('6:00');
    expect(pagesOfA(played)).toEqual(['5:30 ana escalation step: A']);
    expect(
      played
        .push(OUTAGE)
        .firing()
        .flatMap(({ causes }) => causes),
    ).toHaveLength(1);
  });

  it('resumes a paused escalation at once', () => {
    const played = site().push(A, { until: '1:00:00' }).at('1:00').push(OUTAGE).at('7:00');
    expect(played.timeline('escalationResumed')).toEqual(['6:00 escalation resumed']);
  });

  it('is no reason to expire once its source has recovered', () => {
    const played = site().push(OUTAGE).push(A).at('1:00').resolve(OUTAGE).at('20:00');
    expect(pagesOfA(played)).toContain('15:30 ben escalation step: A');
  });
});

describe('a recovery', () => {
  it.each(['2:00', '7:00'])('ends the alert at once at %s', (clock) => {
    const played = site().push(A).at(clock).resolve(A).at('30:00');
    expect(ends(played)).toEqual([`${clock} A pushed`]);
  });

  it.each([
    ['an endsAt', { until: '4:20' }, '1:00', '1:20'],
    ['an endsAt, minutes ahead', { until: '7:00' }, '1:00', '4:00'],
    ['no endsAt', {}, '4:50', '5:10'],
    ['an endsAt that has passed', { until: '4:00' }, '7:00', '7:20'],
  ])('is recognized from a clock that is ahead, after a push with %s', (_, first, clock, until) => {
    const played = site().push(A, first).at(clock);
    played.push(A, { from: '0:00', until }).wait('1s').push(A, { from: '0:00', until }).at('12:00');
    expect(ends(played)).toEqual([`${until} A pushed`]);
    expect(rowOf(played)?.unrecovered).toBeUndefined();
  });

  it('is not the late push of a second Prometheus, nor a shorter life that is renewed', () => {
    const second = site().push(A, { until: '4:20' }).at('0:05').push(A, { until: '4:00' });
    const renewed = site().push(A, { until: '1:00:00' }).at('1:00').push(A, { until: '5:00' });
    renewed.at('2:00').push(A, { until: '6:00' });
    for (const each of [second, renewed]) expect(pages(each.at('1:00:00'))).toEqual(ROUND);
  });
});

describe('other sources', () => {
  const tool = (): Site => site().append(trigger('tool', '1'));

  it('an intake outlasts close_after, and its sender can still close or repeat the alert', () => {
    expect(pages(tool().at('1:00:00')).map((each) => each.split(' ')[1])).toEqual([
      'ana',
      'ben',
      'call',
    ]);
    expect(ends(tool().at('7:00').append(closing('tool', '1')))).toEqual(['7:00 tool pushed']);
    const repeated = tool().at('19:00').append(trigger('tool', '1'));
    expect(ends(repeated.at('30:00'))).toEqual(['24:00 tool expired']);
  });

  it('an intake outlasts a close without a recovery, and a trigger undoes that close', () => {
    const { events, ...request } = closing('tool', '1');
    const vanished = { ...request, events: [{ ...events[0]!, isUnrecovered: true as const }] };
    const patient = () =>
      site(['close_after: 5m', 'close_after: 1d'])
        .append(trigger('tool', '1'))
        .at('2:00')
        .append(vanished);
    const { state } = patient();
    expect(intakeText(state, 'tool')).toContain('stays open');
    const [[, alert]] = [...entries(state.alerts)] as [[string, Alert]];
    expect(intakeAlertText(state, alert, alert.origin!)).not.toContain('close_after');
    const played = patient().at('1:00:00');
    expect(pages(played).map((each) => each.split(' ')[1])).toEqual(['ana', 'ben', 'call']);
    expect(ends(played)).toEqual([expect.stringMatching(/^2\d:\d\d tool expired$/)]);
    expect(ends(patient().at('7:00').append(closing('tool', '1')))).toEqual(['7:00 tool pushed']);
    expect(ends(patient().at('7:00').append(trigger('tool', '1')).at('1:00:00'))).toEqual([]);
  });

  function ruled(): Site {
    const model = modelOf(edited(FILE, ["'severity=critical'", "'alertname=Down'"]));
    return site().config(
      { ...model, monitors: ruleMonitors('1m', {}) },
      { seriesExpiryMs: 180_000 },
    );
  }

  /** Only the replica `b` has ever reported the alert. */
  function evaluate(each: Site, isFiring: boolean, failures: number): Site {
    const replicas = [
      { id: 'a', failures: 0 },
      { id: 'b', failures },
    ];
    const commands = evaluationOf(each.state, each.now, isFiring ? { x: 1 } : {}).map(
      (command) => ({
        ...command,
        results: command.results.map((result) => ({
          ...result,
          replicas,
          appeared: result.appeared.map((set) => ({ ...set, lackedBy: ['a'] })),
        })),
      }),
    );
    return each.append(...commands);
  }

  it('a rule outlasts series_expiry without a result', () => {
    const played = evaluate(ruled(), true, 0).at('1:00:00');
    expect(pages(played)).toEqual(ROUND);
    expect(ends(played)).toEqual(['20:30 Down expired']);
  });

  it('a rule outlasts the loss of its replica, whose return can still show a recovery', () => {
    const lost = (minutes: number): Site => {
      const played = evaluate(ruled(), true, 0);
      for (let i = 0; i < minutes; i++) evaluate(played.wait('1m'), false, 5);
      return played;
    };
    expect(pages(lost(30)).slice(0, 3)).toEqual(ROUND);
    expect(ends(lost(30))).toEqual(['21:00 Down expired']);
    expect(ends(evaluate(lost(6).wait('1m'), false, 0))).toEqual(['7:00 Down recovered']);
    const back = evaluate(lost(6).wait('1m'), true, 0);
    expect(get(back.state.alerts, back.firing()[0]?.fingerprint ?? '')).not.toHaveProperty(
      'unreportedSince',
    );
  });
});

describe('a forwarding cluster', () => {
  function forwardEnd(played: Site, ending: string): Site {
    const alert = {
      labels: labelsFrom(Object.entries(A)),
      annotations: [],
      startsAt: START,
      endsAt: START + 2 * MINUTE,
      generatorUrl: `http://shard/#tocsin-ended=${ending}`,
    };
    return played.append({ kind: 'alerts', source: 'shard', alerts: [alert] });
  }

  it.each([
    ['expired', '20:30 A expired'],
    ['edited', '2:00 A check changed'],
  ])('passes on the ending %s, also when it repeats its push', (ending, end) => {
    const played = site().push(A, { until: '4:00' });
    for (const clock of ['2:00', '3:00', '21:00']) forwardEnd(played.at(clock), ending);
    expect(ends(played)).toEqual([end]);
    expect(rowOf(played)?.unrecovered).toBe(ending);
  });

  it('passes on no ending before the upgrade is finalized', () => {
    const played = new Site(FILE, NEW_RULES.forwardedEndings.since - 1).push(A).at('2:00');
    expect(ends(forwardEnd(played, 'expired'))).toEqual(['2:00 A pushed']);
  });
});
