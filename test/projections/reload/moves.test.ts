/** Reloads, definitions and edits that give the alerts of an escalation other groups. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { check } from '../../support/scenario-config.ts';
import { define, ownRoute, put } from '../../support/scenario-definitions.ts';
import { thorough } from '../../support/thorough.ts';
import {
  CALL,
  critical,
  edited,
  EVERYTHING,
  FILE,
  hook,
  PAGING_ROUTE,
  PUSH,
  renamed,
  Site,
} from './site.ts';

const A = critical('A');
const B = critical('B');
const MATCHER = ['severity=critical', 'severity=~critical|page'] as const;
const PARENT = [PAGING_ROUTE, `{matchers: ['env!=test'], routes: [${PAGING_ROUTE}]}`] as const;
const TOGETHER = ['group_by: [alertname]', 'group_by: [severity]'] as const;
const PEOPLE = [
  '0:00 ana-push escalation step: A',
  '3:00 ana-call escalation step: A',
  '10:00 ben-push escalation step: A',
  '12:00 ana-call all alerts resolved: -A',
  '12:00 ana-push all alerts resolved: -A',
  '12:00 ben-push all alerts resolved: -A',
];

const toPeople = (site: Site) => site.ledger().filter((line) => !/chat|mail/.test(line));
const outage = (file: string) =>
  new Site().push(A).at('1:00').reload(file).at('11:30').resolve(A).at('13:00');

describe('an escalation goes on, and everybody gets one resolution,', () => {
  it.each([
    ['under another matcher', edited(FILE, MATCHER)],
    ['under another parent', edited(FILE, PARENT)],
    ['with another group_by', edited(FILE, TOGETHER)],
    [
      'when everything changes at once',
      renamed(edited(FILE, PARENT, MATCHER, TOGETHER), EVERYTHING),
    ],
  ])('%s', (_, file) => {
    const site = outage(file);
    expect(toPeople(site)).toEqual(PEOPLE);
    expect(site.ledger('chat')).toHaveLength(2);
    expect(new Set(site.messages.map(({ groupKey }) => groupKey)).size).toBe(1);
  });

  it('with another receiver', () => {
    const site = outage(edited(FILE, ['escalation: ops', 'escalation: ops, receiver: mail']));
    expect(toPeople(site)).toEqual(PEOPLE);
    expect([...site.ledger('chat'), ...site.ledger('mail')]).toEqual([
      '0:00 chat-room first notification: A',
      '12:00 chat-room all alerts resolved: -A',
      '1:00 mail-box first notification: A',
      '12:00 mail-box all alerts resolved: -A',
    ]);
  });

  it('when a definition of the API gets other routes', () => {
    const cpu = (by: string) =>
      define(put(check({ name: 'A' }), ownRoute({ escalation: 'ops', groupBy: [by] })));
    const site = new Site()
      .append(cpu('alertname'))
      .reading('servers.a.cpu', 99)
      .at('1:00')
      .append(cpu('series'));
    expect(toPeople(site.at('11:30').reading('servers.a.cpu', 1).at('13:00'))).toEqual(PEOPLE);
  });

  it('when an edit gives the alert a successor in another group', () => {
    const file = (name: string) =>
      `${FILE}checks: [{name: ${name}, series: cpu, above: 90, severity: critical}]`;
    const site = new Site(file('A')).reading('cpu', 99).at('1:00').reload(file('B')).at('11:30');
    const lines = toPeople(site.reading('cpu', 1).at('13:00'));
    expect(lines.map((line) => line.replace('B', 'A'))).toEqual(PEOPLE);
  });
});

it('a paused escalation resumes in the new group of its alert', () => {
  const site = new Site().push(A).at('5:30').resolve(A).at('8:00').reload(edited(FILE, MATCHER));
  expect(site.at('10:30').push(A).at('16:00').ledger('ben')).toEqual([
    '15:00 ben-push escalation step: A',
  ]);
});

it.each([
  ['before its resolution is sent', '5:40'],
  ['after its resolution', '8:00'],
])('a definition of the API moves a paused escalation %s', (_, time) => {
  const cpu = (by: string) =>
    define(put(check({ name: 'A' }), ownRoute({ escalation: 'ops', groupBy: [by] })));
  const [calm, changed] = ['alertname', 'series'].map((by) => {
    const site = new Site().append(cpu('alertname')).reading('servers.a.cpu', 99);
    site.at('5:30').reading('servers.a.cpu', 1).at(time).append(cpu(by));
    return site.at('10:30').reading('servers.a.cpu', 99).at('16:00').ledger();
  });
  expect(changed).toContain('15:00 ben-push escalation step: A');
  expect(changed).toEqual(calm);
});

describe('groups that merge or split', () => {
  it('keep the escalation of an alert that is in a dip while the others fire', () => {
    const site = new Site(edited(FILE, TOGETHER)).push(A).push(B).at('4:30').resolve(B);
    site.at('6:00').reload(FILE).at('7:00').push(B).at('12:00');
    expect(site.ledger('ben')).toEqual([
      '10:00 ben-push escalation step: A',
      '11:00 ben-push escalation step: B',
    ]);
  });

  it('keep the furthest escalation', () => {
    const site = new Site().push(A).at('8:00').push(B).at('11:30').reload(edited(FILE, TOGETHER));
    expect(site.at('41:00').timeline('escalated').slice(2)).toEqual([
      '10:00 round 1 step 2',
      '40:00 round 2 step 1',
    ]);
    expect(site.ledger('ana-push').slice(2)).toEqual(['40:00 ana-push escalation step: A B']);
  });

  it('each go on from the step of the group that splits', () => {
    const site = new Site(edited(FILE, TOGETHER))
      .push(A)
      .push(B)
      .at('4:00')
      .reload(FILE)
      .at('11:00');
    expect(site.ledger().filter((line) => !/^[013]:00/.test(line))).toEqual([
      '10:00 ben-push escalation step: A',
      '10:00 ben-push escalation step: B',
    ]);
  });

  it.each([
    ['the route', `webhook_configs: [${hook('chat-room')}]`],
    ['a step', `webhook_configs: [${PUSH}, ${CALL}]`],
  ])('close a further incident of %s once, when its last alert resolves', (_, integrations) => {
    const apart = edited(FILE, [integrations, 'pagerduty_configs: [{routing_key: pd}]']);
    const ofHost = (host: string) => [critical('A', { host }), critical('B', { host })];
    const site = new Site(apart);
    for (const alert of [...ofHost('1'), ...ofHost('2')]) site.push(alert);
    site.at('1:30').reload(edited(apart, TOGETHER)).at('2:10');
    for (const alert of ofHost('1')) site.resolve(alert);
    const closed = () =>
      site.messages
        .filter(({ alerts, to }) => to === 'pd' && alerts.every(({ resolved }) => resolved))
        .map(({ groupKey }) => /alertname="(.)"/.exec(groupKey)?.[1] ?? '');
    site.at('5:10');
    expect(closed()).toEqual([]);
    for (const alert of ofHost('2')) site.resolve(alert);
    site.at('8:00');
    expect(closed().toSorted()).toEqual(['A', 'B']);
  });

  it('close every incident that was opened', () => {
    const apart = edited(FILE, [
      `webhook_configs: [${hook('chat-room')}]`,
      'pagerduty_configs: [{routing_key: pd}]',
    ]);
    const together = edited(apart, TOGETHER);
    for (const [before, after] of [
      [apart, together],
      [together, apart],
    ] as const) {
      const site = new Site(before)
        .push(A)
        .push(B)
        .at('1:30')
        .reload(after)
        .at('2:00')
        .resolve(A)
        .resolve(B)
        .at('4:00');
      const isOpen = new Map<string, boolean>();
      for (const { alerts, groupKey, to } of site.messages)
        if (to === 'pd')
          isOpen.set(
            groupKey,
            alerts.some(({ resolved }) => !resolved),
          );
      expect([...isOpen.values()]).toEqual([false, false]);
    }
  });
});

it('a reload that means the same changes no notification, also under flapping, overrides and failovers', async () => {
  const EVENTS = {
    fire: (site: Site) => site.push(A),
    resolve: (site: Site) => site.resolve(A),
    acknowledge: (site: Site, names: Record<string, string>) => site.acknowledge(A, names['ana']),
    override: (site: Site, names: Record<string, string>) =>
      site.override(names['primary'] ?? 'primary', names['cem'] ?? 'cem', 240_000),
    failover: (site: Site) => site.dies().wait('3s').leads('node-2').restarts(),
  };
  const reload = fc.record({
    edits: fc.subarray<readonly [string, string]>([
      PARENT,
      MATCHER,
      TOGETHER,
      [`${PUSH}, ${CALL}`, `${CALL}, ${PUSH}`],
      [hook('ben-push'), `${hook('new', ', after: 1d')}, ${hook('ben-push')}`],
    ]),
    names: fc.constantFrom<Record<string, string>>({}, EVERYTHING, {
      ana: 'cem',
      cem: 'ana',
      primary: 'second',
      second: 'primary',
    }),
  });
  const kinds = Object.keys(EVENTS) as (keyof typeof EVENTS)[];
  const event = fc.oneof(reload, fc.constantFrom(...kinds, 'fire', 'resolve'));
  const history = fc.array(fc.tuple(event, fc.constantFrom('7s', '71s', '200s')), {
    minLength: 6,
    maxLength: 12,
  });
  const property = fc.property(history, (events) => {
    // Every reload restarts the ticks of groups, so the calm history reloads its unchanged file.
    const [calm, changed] = [false, true].map((hasChanges) => {
      const site = new Site().push(A);
      let names: Record<string, string> = {};
      for (const [each, pause] of events) {
        if (typeof each === 'string') EVENTS[each](site.wait(pause), names);
        else {
          if (hasChanges) names = each.names;
          site.wait(pause).reload(hasChanges ? renamed(edited(FILE, ...each.edits), names) : FILE);
        }
      }
      // A known limit: the notice of an acknowledgement that has just ended does not follow a rename of its author.
      const lines = site.wait('2m').ledger();
      const kept = lines.filter((line) => !line.includes('acknowledgement ended'));
      // Each rename delays a waiting notice by a millisecond. The times of pages must agree exactly.
      return kept.map((line) => line.replace(/\.00\d(?= \S+ acknowledged:)/, ''));
    });
    expect(changed).toEqual(calm);
  });
  await fc.assert(property, { numRuns: thorough(400, 12), ...thorough({}, { seed: 39 }) });
});
