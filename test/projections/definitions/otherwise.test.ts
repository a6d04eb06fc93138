/** A subscription with `otherwise` yields an alert only to a subscription that pages for it, and takes it back at once. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { DefinitionKind } from '../../../src/commands/config/definitions.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import {
  configOf,
  groupOf,
  routesOfAlert,
  routingOf,
} from '../../../src/projections/fold/state/match/routing.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { define } from '../../support/scenario-definitions.ts';
import { thorough } from '../../support/thorough.ts';
import { critical, edited, FILE, PAGING_ROUTE, Site } from '../reload/site.ts';

/** Ana is on call for the policy `ops`. A group that has notified ticks every five minutes, as by default. */
const BASE = `${edited(FILE, [PAGING_ROUTE, ''], ['group_interval: 1m', 'group_interval: 5m'])}
time_intervals: [{name: always, time_intervals: [{}]}]
`;
const CATCH_ALL = "{name: all, matchers: ['severity=critical'], escalation: ops, otherwise: true}";
const policy = (keys = 'steps: [{notify: [cem], wait: 30m}]'): string => `{name: pay, ${keys}}`;
const payments = (keys = 'escalation: pay'): string =>
  `{name: payments, matchers: ['team=payments'], ${keys}}`;
const OF_PAYMENTS = critical('A', { team: 'payments' });

function put(site: Site, kind: DefinitionKind, item: string): Site {
  const value = parse(item) as { readonly name: string };
  const context = { applied: configOf(site.state).command, classicNames: false };
  const read = readDefinition(kind, value.name, JSON.stringify(value), context);
  if (!read.ok) throw new Error(read.message);
  const { definition } = read;
  return site.append(define({ kind, name: value.name, expected: null, definition }));
}

const remove = (site: Site, name: string): Site =>
  site.append(define({ kind: 'subscriptions', name, expected: null, definition: null }));

function fileWith(ownPolicy: string, ...items: string[]): string {
  const file = edited(BASE, ['escalations:\n', `escalations:\n  - ${ownPolicy}\n`]);
  return `${file}subscriptions: [${items.join(', ')}]\n`;
}

const OWNERS = {
  file: (ownPolicy: string, ...items: string[]) => new Site(fileWith(ownPolicy, ...items)),
  API: (ownPolicy: string, ...items: string[]) =>
    items.reduce(
      (site, item) => put(site, 'subscriptions', item),
      put(new Site(BASE), 'escalations', ownPolicy),
    ),
};

/** Returns the first pages of ana and of cem. */
const pages = (site: Site): readonly string[] =>
  site.ledger().filter((line) => /(ana|cem)-push escalation step/.test(line));

describe.each(Object.entries(OWNERS))('a subscription of the %s with otherwise', (_, siteWith) => {
  it("yields a team's alert, and pages for a mislabelled alert", () => {
    const site = siteWith(policy(), CATCH_ALL, payments());
    site.push(OF_PAYMENTS).push(critical('B', { team: 'paymnts' }));
    expect(pages(site.at('1:00'))).toEqual([
      '0:00 ana-push escalation step: B',
      '0:00 cem-push escalation step: A',
    ]);
  });

  it.each([
    ['has only a receiver', policy(), 'receiver: mail'],
    ['has otherwise too', policy(), 'escalation: pay, otherwise: true'],
    ['has a time interval', policy(), 'escalation: pay, active_time_intervals: [always]'],
    ['is muted at times', policy(), 'escalation: pay, mute_time_intervals: [always]'],
    ['is less urgent', policy('urgency: low, steps: [{notify: [cem]}]'), 'escalation: pay'],
    ['pages only a receiver', policy('steps: [{notify: [mail]}]'), 'escalation: pay'],
  ])('does not yield to a subscription that %s', (__, ownPolicy, keys) => {
    const site = siteWith(ownPolicy, CATCH_ALL, payments(keys)).push(OF_PAYMENTS);
    expect(pages(site.at('1:00'))).toContain('0:00 ana-push escalation step: A');
  });

  it('yields quiet messages to a policy of low urgency', () => {
    const quiet = "{name: all, matchers: ['severity=critical'], receiver: mail, otherwise: true}";
    const site = siteWith(policy('urgency: low, steps: [{notify: [second]}]'), quiet, payments());
    site.push(OF_PAYMENTS).at('1:00');
    expect([site.ledger('mail').length, site.ledger('ben').length]).toEqual([0, 1]);
  });
});

describe('while an alert fires', () => {
  const yielded = (): Site =>
    OWNERS.API(policy(), CATCH_ALL, payments()).push(OF_PAYMENTS).at('1:00');
  const BACK = ['0:00 cem-push escalation step: A', '1:00 ana-push escalation step: A'];

  it("a team's new subscription takes the alert, and the catch-all stops escalating", () => {
    const site = OWNERS.API(policy(), CATCH_ALL).push(OF_PAYMENTS).at('1:00');
    put(site, 'subscriptions', payments()).at('15:00');
    expect(site.ledger().filter((line) => line.includes('escalation step'))).toEqual([
      '0:00 ana-push escalation step: A',
      '1:00 cem-push escalation step: A',
    ]);
  });

  it.each<[string, (site: Site) => Site]>([
    ['deleting the subscription', (site) => remove(site, 'payments')],
    [
      'a time interval',
      (site) =>
        put(site, 'subscriptions', payments('escalation: pay, mute_time_intervals: [always]')),
    ],
    [
      'a lower urgency',
      (site) => put(site, 'escalations', policy('urgency: low, steps: [{notify: [cem]}]')),
    ],
    [
      'a step without people',
      (site) => put(site, 'escalations', policy('steps: [{notify: [mail]}]')),
    ],
    [
      'the removal of otherwise',
      (site) => put(site, 'subscriptions', CATCH_ALL.replace(', otherwise: true', '')),
    ],
  ])('%s gives the alert back at once', (_, change) => {
    expect(pages(change(yielded()).at('1:30'))).toEqual(BACK);
  });

  it('a reload that lowers the urgency gives the alert back at once', () => {
    const site = OWNERS.file(policy(), CATCH_ALL, payments()).push(OF_PAYMENTS).at('1:00');
    site.reload(fileWith(policy('urgency: low, steps: [{notify: [cem]}]'), CATCH_ALL, payments()));
    expect(pages(site.at('1:30'))).toEqual(BACK);
  });

  it('an alert that the catch-all has paged for before pages it again when it comes back', () => {
    const site = OWNERS.API(policy(), CATCH_ALL).push(OF_PAYMENTS).at('1:00');
    remove(put(site, 'subscriptions', payments()).at('2:00'), 'payments').at('2:30');
    expect(pages(site).at(-1)).toBe('2:00 ana-push escalation step: A');
  });

  it('an alert that comes back to a group with an acknowledged alert pages at the next tick', () => {
    const site = yielded().push(critical('A')).at('1:30').acknowledge(critical('A')).at('2:00');
    remove(site, 'payments').at('6:30');
    expect(pages(site).at(-1)).toMatch(/^6:00 ana-push/);
  });

  it('an acknowledged alert moves without a page, and everybody who was paged gets the resolution', () => {
    const site = yielded().acknowledge(OF_PAYMENTS);
    remove(site, 'payments').at('20:00').resolve(OF_PAYMENTS).at('30:00');
    expect(pages(site)).toEqual(['0:00 cem-push escalation step: A']);
    expect(site.ledger('cem').at(-1)).toMatch(/resolved/);
  });

  it('an edit pages the new person of a running step at once, and the step keeps its earlier wait', () => {
    const site = put(yielded().at('2:00'), 'escalations', policy('steps: [{notify: [mail]}]'));
    put(site.at('3:00'), 'subscriptions', payments('receiver: mail'));
    put(site.at('4:00'), 'subscriptions', payments());
    put(site.at('5:00'), 'escalations', policy());
    expect(site.at('4:10:00').ledger('cem')).toEqual([
      '0:00 cem-push escalation step: A',
      '5:00 cem-push hand-over: A',
      '4:04:00 cem-push escalation step: A',
    ]);
  });

  it('after any changes, the alert is in the groups of its routes, and somebody is paged', async () => {
    const changes: readonly (readonly [DefinitionKind, string])[] = [
      ['subscriptions', CATCH_ALL],
      ['subscriptions', CATCH_ALL.replace(', otherwise: true', '')],
      ['subscriptions', payments()],
      ['subscriptions', payments('escalation: pay, otherwise: true')],
      ['subscriptions', payments('escalation: pay, mute_time_intervals: [always]')],
      ['subscriptions', payments('receiver: mail')],
      ['escalations', policy()],
      ['escalations', policy('urgency: low, steps: [{notify: [cem]}]')],
      // Without a `wait`, the next page could be hours away, as the previous test shows.
      ['escalations', policy('steps: [{notify: [mail], wait: 30m}]')],
    ];
    const property = fc.property(fc.array(fc.constantFrom(...changes), { maxLength: 8 }), (all) => {
      const site = yielded();
      for (const [i, [kind, item]] of all.entries()) {
        put(site.at(`${i + 2}:00`), kind, item);
        const routing = routingOf(configOf(site.state).command.config);
        for (const [, alert] of entries(site.state.alerts)) {
          const keys = routesOfAlert(routing, alert).map((node) => groupOf(node, alert.labels).key);
          expect(alert.groups.toSorted()).toEqual(keys.toSorted());
        }
      }
      const before = site.at('10:00').messages.length;
      const later = site.at('55:00').messages.slice(before);
      expect(later.some(({ to }) => to.endsWith('-push'))).toBe(true);
    });
    await fc.assert(property, { numRuns: thorough(500, 15) });
  });
});
