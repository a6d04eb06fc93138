/** An alert is left to a team only while that team can wake somebody, and for one round without an answer. */

import { describe, expect, it } from 'vitest';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { trigger } from '../../support/intake-commands.ts';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, hook, Site } from '../reload/site.ts';

const A = critical('A', { team: 'payments', instance: 'pay-1' });
const B = { ...A, instance: 'pay-2' };

interface Company {
  /** The steps of the policy of payments. Gita is on call in `day` from 20:00 to 40:00, and from 1:20:00. */
  readonly steps?: string;
  readonly keys?: string;
  readonly more?: string;
}

/** The interval of the groups is long, so a page that waits for a tick would be missing. */
function fileOf({ keys = '', more = '', steps }: Company = {}): string {
  return `
global: {resolve_timeout: 1d}
route: {receiver: nobody, group_by: [alertname], group_wait: 30s, group_interval: 1h}
receivers: [{name: nobody}, {name: room, webhook_configs: [${hook('room')}]}]
people:
  - {name: ana, webhook_configs: [${hook('ana')}]}
  - {name: ben, webhook_configs: [${hook('ben')}]}
  - {name: gita, webhook_configs: [${hook('gita')}]}
  - {name: hugo, webhook_configs: [${hook('hugo')}]}
time_intervals:
  - name: day
    time_intervals: [{times: [{start_time: '00:20', end_time: '00:40'}, {start_time: '01:20', end_time: '05:00'}]}]
schedules:
  - name: day
    rotations: [{people: [gita], start: 2026-01-01T00:00, shift: 1w, active_time_intervals: [day]}]
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 15m}, {notify: [ben], wait: 8h}]${keys}}
  - {name: pay, steps: ${steps ?? '[{notify: [day], wait: 8h}]'}${keys}}
  - {name: db, steps: [{notify: [hugo], wait: 8h}]}
subscriptions:
  - {name: rest, matchers: ['severity=critical'], escalation: ops, otherwise: true}
  - {name: payments, matchers: ['team=payments'], escalation: pay}
${more}`;
}

const siteOf = (company?: Company): Site => new Site(fileOf(company));
const fire = (site: Site, labels = A): Site => site.push(labels, { from: site.clock() });
const pages = (site: Site): readonly string[] =>
  site.ledger().flatMap((line) => /^(\S+ \w+) (escalation step|hand-over)/.exec(line)?.[1] ?? []);
const resolutions = (site: Site): readonly string[] =>
  site.ledger().flatMap((line) => /^\S+ (\w+) .*-A/.exec(line)?.[1] ?? []);
const obstruct = (site: Site): Site =>
  site.append({
    kind: 'obstacle',
    integration: 'gita/webhook[0]',
    obstacle: 'blocked',
    isGone: false,
  });
const acknowledge = (site: Site, durationMs: number): Site => {
  const about = { author: 'ana', comment: '', durationMs, before: site.log.length + 1 };
  return site.append({ kind: 'ack', alerts: [keyOf(A)], ...about });
};
const GITA = '[{notify: [gita], wait: 8h}]';

describe('the catch-all', () => {
  it.each<[string, Company]>([
    ['nobody is on call', {}],
    ['only a chat room is there', { steps: '[{notify: [day, room], wait: 8h}]' }],
  ])('is paged and climbs for a team in which %s', (_, company) => {
    const paged = pages(siteOf(company).push(A).at('19:00'));
    expect(paged.filter((each) => !each.endsWith('room'))).toEqual(['0:30 ana', '15:30 ben']);
  });

  it('is not paged while the team, or a second team, can wake somebody', () => {
    expect(pages(fire(siteOf().at('21:00')).at('39:00'))).toEqual(['21:30 gita']);
    const more = "  - {name: db, matchers: ['team=payments'], escalation: db}";
    expect(pages(siteOf({ more }).push(A).at('19:00'))).toEqual(['0:30 hugo']);
  });

  it('is paged when the shift ends during an incident, unless the alert is acknowledged', () => {
    const incident = (): Site => fire(siteOf().at('35:00')).at('36:00');
    expect(pages(incident().at('50:00'))).toEqual(['35:30 gita', '40:00 ana']);
    expect(pages(incident().acknowledge(A, 'gita').at('2:00:00'))).toEqual(['35:30 gita']);
  });

  it('is paged when the only channel gets an obstacle, or rejects the page', () => {
    const site = obstruct(siteOf({ steps: GITA }).push(A).at('2:00'));
    expect(pages(site.at('3:00'))).toEqual(['0:30 gita', '2:00 ana']);
    const rejecting = siteOf({ steps: GITA }).answers('gita', 400).push(A);
    expect(pages(rejecting.at('3:00'))).toEqual(['0:30 ana']);
  });

  it('tells whoever it is paging of a further alert at once', () => {
    const site = siteOf().push(critical('A')).at('5:00');
    expect(fire(site).at('6:00').ledger('ana')).toEqual([
      '0:30 ana escalation step: A',
      '5:30 ana new alerts added: A A',
    ]);
  });

  it('stops with the team at one acknowledgement, and each paged person gets one resolution', () => {
    const site = fire(siteOf().at('35:00')).at('41:00').acknowledge(A);
    site.at('1:30:00').resolve(A).at('4:00:00');
    expect(pages(site)).toEqual(['35:30 gita', '40:00 ana']);
    expect(resolutions(site).toSorted()).toEqual(['ana', 'gita']);
  });

  it('goes on beside a team that is staffed again, also after a reload and a dip', () => {
    const site = siteOf().push(A).at('1:00').override('day', 'gita').at('2:00');
    site.reload(fileOf({ more: '# edited', keys: ', resume_within: 20m' }));
    fire(site.at('5:00').resolve(A).at('6:00')).at('19:00');
    expect(pages(site)).toEqual(['0:30 ana', '1:00 gita', '16:30 ben']);
  });

  it('is not paged for a new firing while the team is staffed', () => {
    const site = siteOf().push(A).at('1:00').acknowledge(A).resolve(A).at('1:25:00');
    expect(pages(fire(site).at('3:00:00'))).toEqual(['0:30 ana', '1:25:30 gita']);
  });

  it('is paged again after an acknowledgement only if the team can still wake nobody', () => {
    const acknowledged = (minutes: number): Site =>
      acknowledge(siteOf().push(A).at('1:00'), minutes * 60_000).at('24:00');
    expect(pages(acknowledged(10))).toEqual(['0:30 ana', '11:00 ana']);
    const site = acknowledged(22);
    expect(pages(site)).toEqual(['0:30 ana', '23:00 gita']);
    expect(new Set(resolutions(site.resolve(A).at('3:00:00')))).toEqual(new Set(['ana', 'gita']));
  });

  it("hears of an alert that only the team's hold has taken", () => {
    const site = siteOf({ keys: ', ack_hold: 2h' }).push(A).at('1:00').acknowledge(A);
    expect(fire(site.at('2:00'), B).at('1:01:00').ledger('ana').at(-1)).toMatch(
      /^1:00:30\S* ana covered by acknowledgement/,
    );
  });

  it('is paged at the next flush after the upgrade is finalized', () => {
    const site = new Site(fileOf(), 11).push(A).at('50:00');
    expect(pages(site)).toEqual([]);
    site.append({ kind: 'reducers', version: REDUCERS_MAX });
    expect(pages(site.at('1:01:00'))).toEqual(['1:00:30 ana']);
  });
});

describe('the catch-all, for a team that is paged and does not answer,', () => {
  const steps = '[{notify: [gita], wait: 10m}, {notify: [hugo], wait: 10m}]';
  const FIRST_ROUND = ['0:30 gita', '10:30 hugo'];
  const joins = (site: Site) => site.timeline('catchAllChanged');

  it('joins after one round, and both policies go on', () => {
    const site = siteOf({ steps }).push(A).at('36:00');
    expect(pages(site)).toEqual([
      ...FIRST_ROUND,
      '20:30 ana',
      '20:30 gita',
      '30:30 hugo',
      '35:30 ben',
    ]);
    expect(joins(site)).toEqual([expect.stringMatching(/^20:30 .* joins ops: team-unanswered$/)]);
  });

  it('joins a team of one, and one acknowledgement stops both', () => {
    const site = siteOf({ steps: '[{notify: [gita], wait: 10m}]' }).push(A).at('11:00');
    expect(pages(site.acknowledge(A).at('2:00:00'))).toEqual([
      '0:30 gita',
      '10:30 ana',
      '10:30 gita',
    ]);
  });

  it('adds up the firings of an alert that flaps', () => {
    const site = siteOf({ steps }).push(A).at('15:00').resolve(A).at('20:00');
    expect(pages(fire(site).at('30:00')).filter((each) => each.endsWith('ana'))).toEqual([
      '25:30 ana',
    ]);
  });

  it('is not paged if the team answers in its last step', () => {
    expect(
      pages(siteOf({ steps }).push(A).at('20:00').acknowledge(A, 'hugo').at('2:00:00')),
    ).toEqual(FIRST_ROUND);
  });

  it('gives the team a further round when the acknowledgement has run out, and then joins again', () => {
    const site = acknowledge(siteOf({ steps }).push(A).at('21:00'), 39 * 60_000).at('1:21:00');
    expect(pages(site).slice(4)).toEqual([
      '1:00:00 gita',
      '1:10:00 hugo',
      '1:20:00 ana',
      '1:20:00 gita',
    ]);
  });

  it('hears of the further hosts that its answer holds, and is paged when the first host recovers', () => {
    const site = siteOf({ steps, keys: ', ack_hold: 4h' })
      .push(A)
      .at('22:00')
      .acknowledge(A, 'ana');
    expect(fire(site.at('25:00'), B).at('1:05:00').ledger('ana').at(-1)).toMatch(
      /^1:00:30\S* ana covered by acknowledgement/,
    );
    expect(
      pages(site.resolve(A).at('2:05:00'))
        .slice(4)
        .map((each) => String(each.split(' ')[1]))
        .toSorted(),
    ).toEqual(['ana', 'gita']);
  });

  it('is said to have joined such a host because of its hold', () => {
    const site = siteOf({ steps, keys: ', ack_hold: 4h' })
      .push(A)
      .at('22:00')
      .acknowledge(A, 'ana');
    expect(fire(site.at('25:00'), B).at('1:05:00').timeline('catchAllChanged')).toEqual([
      expect.stringContaining('team-unanswered'),
      expect.stringContaining('held-with-catch-all'),
    ]);
  });

  it('leaves a host to the hold that the team has begun for another problem', () => {
    const [first, second] = ['db-1', 'db-2'].map((instance) => ({ ...A, instance }));
    const file = fileOf({ steps, keys: ', ack_hold: 4h' });
    const site = new Site(file.replace('group_interval: 1h', 'group_interval: 5m')).push(A);
    site.at('22:00').acknowledge(A, 'ana');
    fire(site.at('30:00'), first).at('32:00').acknowledge(first, 'gita');
    const before = pages(site.at('40:00'));

    expect(pages(fire(site, second).at('1:30:00'))).toEqual(before);
    expect(site.ledger('gita').at(-1)).toContain('covered by acknowledgement');
  });

  it('waits for the round of a second team, and not a moment longer', () => {
    const joinedAt = (policy: string) => {
      const more = `  - {name: second, matchers: ['team=payments'], escalation: second}`;
      const file = fileOf({ steps, more }).replace(
        'escalations:',
        `$&\n  - {name: second, steps: ${policy}}`,
      );
      return pages(new Site(file).push(A).at('50:00')).find((each) => each.endsWith('ana'));
    };
    expect(joinedAt('[{notify: [hugo], wait: 45m}]')).toBe('45:30 ana');
    expect(joinedAt('[{notify: [hugo], wait: 20m}]')).toBe('20:30 ana');
  });

  it('leaves a new alert to the team after the unanswered alert has resolved', () => {
    const site = siteOf({ steps }).push(A).at('21:00').resolve(A).at('1:25:00');
    expect(pages(fire(site, B).at('1:40:00')).slice(4)).toEqual(['1:25:30 gita', '1:35:30 hugo']);
  });

  it('takes no warning from a team, however many rounds its quiet policy takes', () => {
    const site = siteOf({ steps, keys: ', urgency: low' }).push(A).at('50:00');
    expect(pages(site).slice(1, 3)).toEqual(['10:30 hugo', '20:30 gita']);
    expect(joins(site)).toEqual([]);
  });

  it('joins only after the upgrade is finalized', () => {
    const site = new Site(fileOf({ steps }), 12).push(A).at('45:00');
    expect(joins(site)).toEqual([]);
    site.append({ kind: 'reducers', version: REDUCERS_MAX });
    expect(pages(site.at('51:00'))).toContain('50:30 ana');
  });
});

describe('the catch-all, for a check that names its policy in its own routes,', () => {
  const check = (policy: string): Company => ({
    more: `checks: [{name: A, series: a, above: 1, severity: critical, routes: [{escalation: ${policy}}]}]`,
  });

  it('is paged and climbs while that policy can wake nobody, and one answer stops both', () => {
    const site = siteOf(check('pay')).reading('a', 2).at('21:00');
    expect(pages(site)).toEqual(['0:30 ana', '15:30 ben']);
    site.acknowledge(site.firing()[0].labels).at('1:30:00').reading('a', 0).at('4:00:00');
    expect(pages(site)).toEqual(['0:30 ana', '15:30 ben']);
    expect(resolutions(site).toSorted()).toEqual(['ana', 'ben']);
  });

  it('is not paged while that policy can wake somebody, but when its shift ends', () => {
    const site = siteOf(check('pay')).at('21:00').reading('a', 2).at('50:00');
    expect(pages(site)).toEqual(['21:30 gita', '40:00 ana']);
  });

  it('does not run the same policy a second time', () => {
    const file = fileOf(check('pay')).replace(
      'escalation: ops, otherwise',
      'escalation: pay, otherwise',
    );
    expect(pages(new Site(file).reading('a', 2).at('3:00:00'))).toEqual(['2:00:30 gita']);
  });
});

it.each(['', ", group_by: ['...']"])(
  "the catch-all gets each problem of a team's intake as a page of its own%s",
  (keys) => {
    const more = `intakes: [{name: kuma, key: ${'k'.repeat(20)}, routes: [{escalation: pay${keys}}]}]`;
    const site = siteOf({ more });
    const [cache, database] = ['cache', 'database'].map((id) => trigger('kuma', id));
    site.append(cache, database).at('1:00');
    expect(pages(site)).toEqual(['0:00 ana', '0:00 ana']);
    site
      .acknowledge(critical('kuma', { intake: 'kuma', intake_id: 'cache' }))
      .reload(fileOf({ more: `${more} # edited` }));
    expect(pages(site.at('19:00'))).toEqual(['0:00 ana', '0:00 ana', '15:00 ben']);
  },
);

describe('a reassigned alert', () => {
  const OTHER = critical('A');
  const reassigned = (company: Company, at = '1:00'): Site => {
    const site = fire(siteOf(company).at(at), OTHER);
    site.at(site.clock(site.now + 60_000));
    const about = { to: 'pay', author: 'ana', before: 2 ** 40 };
    return site.append({ kind: 'reassign', alerts: [keyOf(OTHER)], ...about });
  };

  it('goes back when the shift ends, although the policy also names a chat room', () => {
    const site = reassigned({ steps: '[{notify: [day, room], wait: 8h}]' }, '30:00').at('41:00');
    expect(pages(site)).toEqual(['30:30 ana', '31:00 gita', '31:00 room', '40:00 ana']);
  });

  it('does not leave its catch-all, which the history would show as the end of the reassignment', () => {
    const about = { to: 'db', author: 'ana', before: 2 ** 40 };
    const site = siteOf().push(A).at('1:00');
    site.append({ kind: 'reassign', alerts: [keyOf(A)], ...about }).at('2:00');
    acknowledge(site, 20 * 60_000).at('2:10:00');
    expect(get(site.state.alerts, keyOf(A))).toMatchObject({
      isWithCatchAll: true,
      reassigned: { to: 'db' },
    });
  });

  it('goes back after a round without an answer', () => {
    const site = reassigned({ steps: '[{notify: [gita], wait: 10m}]' }).at('20:00');
    expect(pages(site)).toEqual(['1:30 ana', '2:00 gita', '12:00 ana']);
  });

  it('stays after that round if its routes would page nobody', () => {
    const warning = { alertname: 'A', severity: 'warning' };
    const site = siteOf({ steps: '[{notify: [gita], wait: 10m}]' }).push(warning).at('2:00');
    const about = { to: 'pay', author: 'ana', before: 2 ** 40 };
    site.append({ kind: 'reassign', alerts: [keyOf(warning)], ...about }).at('23:00');
    expect(pages(site)).toEqual(['2:00 gita', '12:00 gita', '22:00 gita']);
  });

  it('goes back when the only channel gets an obstacle', () => {
    const site = obstruct(reassigned({ steps: GITA }).at('3:00')).at('4:00');
    expect(pages(site)).toEqual(['1:30 ana', '2:00 gita', '3:00 ana']);
    expect(get(site.state.alerts, keyOf(OTHER))?.reassigned).toBeUndefined();
  });
});

describe('a step with a chat room', () => {
  const stepsWith = (name: string): Company => ({
    steps: `[{notify: [${name}, room], wait: 15m}, {notify: [hugo], wait: 8h}]`,
  });

  it('does not wait if nobody is on call in it', () => {
    expect(pages(siteOf(stepsWith('day')).push(A).at('5:00'))).toEqual(['0:30 hugo', '0:30 room']);
  });

  it('does not wait if its person rejects the page', () => {
    const site = siteOf(stepsWith('gita')).answers('gita', 400).push(A);
    expect(pages(site.at('5:00'))).toEqual(['0:30 hugo', '0:30 room']);
  });

  it("stops waiting when its person's only channel gets an obstacle", () => {
    const site = obstruct(siteOf(stepsWith('gita')).push(A).at('2:00'));
    expect(pages(site.at('5:00'))).toEqual(['0:30 gita', '0:30 room', '2:00 hugo']);
  });

  it("does not wait if its person's only channel has been failing for five minutes", () => {
    const site = siteOf(stepsWith('gita'))
      .answers('gita', ...Array(500).fill(503))
      .push(A)
      .at('10:00');
    fire(site, critical('Other', { team: 'payments' }));
    expect(pages(site.at('11:00'))).toEqual(['0:30 room', '10:30 hugo', '10:30 room']);
  });

  it('waits if it names no person', () => {
    const steps = '[{notify: [room], wait: 15m}, {notify: [hugo], wait: 8h}]';
    expect(pages(siteOf({ steps }).push(A).at('16:00'))).toEqual(['0:30 room', '15:30 hugo']);
  });
});
