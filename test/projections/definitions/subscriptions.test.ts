/** Subscriptions add recipients and take nothing away, whether the file or the API owns them. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { DefinitionKind } from '../../../src/commands/config/definitions.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { define } from '../../support/scenario-definitions.ts';
import { thorough } from '../../support/thorough.ts';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, edited, FILE, PAGING_ROUTE, Site } from '../reload/site.ts';

/** The tree of this file sends everything to the chat, and pages nobody. */
const CHAT_ONLY = edited(FILE, [PAGING_ROUTE, '']);
const PRODUCTION = "{name: production, matchers: ['severity=critical'], escalation: ops}";

function creation(site: Site, kind: DefinitionKind, item: string) {
  const value = parse(item) as { readonly name: string };
  const context = { applied: configOf(site.state).command, classicNames: false };
  const read = readDefinition(kind, value.name, JSON.stringify(value), context);
  if (!read.ok) throw new Error(read.message);
  return { kind, name: value.name, expected: null, definition: read.definition };
}

const deletion = (name: string) =>
  ({ kind: 'subscriptions', name, expected: null, definition: null }) as const;
const put = (site: Site, item: string, kind: DefinitionKind = 'subscriptions'): Site =>
  site.append(define(creation(site, kind, item)));
const fileWith = (base: string, ...items: string[]): string =>
  `${base}subscriptions: [${items.join(', ')}]\n`;

/** Whether a resolved alert has left its group of the tree, but is still in the group of a subscription. */
function isOnlyInSubscriptions(site: Site, labels: Record<string, string>): boolean {
  const { groups = [], resolved = false } = get(site.state.alerts, keyOf(labels)) ?? {};
  return resolved && groups.length > 0 && groups.every((key) => key.includes('{subscription='));
}

const OWNERS = {
  file: (base: string, ...items: string[]) => new Site(fileWith(base, ...items)),
  API: (base: string, ...items: string[]) =>
    items.reduce((site, item) => put(site, item), new Site(base)),
};

describe.each(Object.entries(OWNERS))('a subscription of the %s', (_, siteWith) => {
  it('pages its policy for the alerts that match, and the tree gets all alerts', () => {
    const site = siteWith(CHAT_ONLY, PRODUCTION).push(critical('A')).push({ alertname: 'B' });
    expect(site.at('11:00').ledger()).toEqual([
      '0:00 ana-push escalation step: A',
      '0:00 chat-room first notification: A',
      '0:00 chat-room first notification: B',
      '3:00 ana-call escalation step: A',
      '10:00 ben-push escalation step: A',
    ]);
  });

  it('does not record that its receiver has no channel, if it has only a policy', () => {
    const site = siteWith(CHAT_ONLY, PRODUCTION).push(critical('A')).acknowledge(critical('A'));
    expect(site.at('3:00').timeline('decision').join('\n')).toMatch(/chat/);
    expect(site.timeline('decision').join('\n')).not.toMatch(/subscription production/);
  });

  it('never inherits the policy of the root route', () => {
    const paging = edited(CHAT_ONLY, ['  receiver: chat', '  receiver: chat\n  escalation: ops']);
    const site = siteWith(paging, "{name: m, matchers: ['alertname=A'], receiver: mail}");
    expect(site.push(critical('A')).at('1:00').ledger()).toEqual([
      '0:00 ana-push escalation step: A',
      '0:00 chat-room first notification: A',
      '0:00 mail-box first notification: A',
    ]);
  });

  it('takes an alert that the tree drops, and has its own grouping', () => {
    const dropping = edited(
      FILE,
      [PAGING_ROUTE, '{receiver: nothing}'],
      ['receivers:', 'receivers:\n  - {name: nothing}'],
    );
    const item =
      "{name: m, matchers: ['severity=critical'], receiver: mail, group_by: [], group_wait: 30s}";
    const site = siteWith(dropping, item).push(critical('A')).push(critical('B'));
    expect(site.at('1:00').ledger()).toEqual(['0:30 mail-box first notification: A B']);
  });

  it('is stopped by one acknowledgement, together with the escalation of the tree', () => {
    const site = siteWith(FILE, PRODUCTION).push(critical('A')).at('1:00');
    expect(site.ledger('ana')).toHaveLength(2);
    expect(
      site
        .acknowledge(critical('A'))
        .at('30:00')
        .ledger()
        .filter((line) => !line.startsWith('0:00')),
    ).toEqual([]);
  });

  it('is not tried for a page by hand', () => {
    const site = siteWith(CHAT_ONLY, "{name: all, matchers: ['alertname=~.+'], receiver: mail}");
    const page = { labels: ['alertname', 'TocsinPage'], to: 'ben', author: 'cem', summary: 'Help' };
    site.append({ kind: 'page', ...page });
    expect(site.at('1:00').ledger()).toEqual(['0:00 ben-push escalation step: TocsinPage']);
  });

  describe.each(['file', 'API'])('and a check of the %s with an own route', (owner) => {
    const paged = (more: string): readonly string[] => {
      const check = `{name: A, series: load, above: 5, severity: critical, routes: [{receiver: mail${more}}]}`;
      const site =
        owner === 'file'
          ? siteWith(`${CHAT_ONLY}checks: [${check}]\n`, PRODUCTION)
          : put(siteWith(CHAT_ONLY, PRODUCTION), check, 'checks');
      return site.reading('load', 9).at('1:00').ledger('ana');
    };

    it('is not tried if the own route replaces the routing tree', () => {
      expect(paged('')).toEqual([]);
    });

    it.each([', continue: true', ", matchers: ['severity=warning']"])('is tried with%s', (more) => {
      expect(paged(more)).toEqual(['0:00 ana-push escalation step: A']);
    });
  });
});

describe('while an alert fires', () => {
  const firing = (): Site => OWNERS.API(CHAT_ONLY, PRODUCTION).push(critical('A')).at('1:00');
  const ended = (site: Site): readonly string[] =>
    site.at('12:00').resolve(critical('A')).at('15:00').ledger();
  const undisturbed = ended(firing());

  it('a new subscription takes the alert', () => {
    const site = put(new Site(CHAT_ONLY).push(critical('A')).at('5:00'), PRODUCTION);
    expect(site.at('6:00').ledger()).toEqual([
      '0:00 chat-room first notification: A',
      '5:00 ana-push escalation step: A',
    ]);
  });

  it.each<[string, (site: Site) => Site]>([
    [
      'other matchers that still match',
      (site) => put(site, PRODUCTION.replace('severity=critical', 'alertname=A')),
    ],
    ['another grouping', (site) => put(site, PRODUCTION.replace('}', ', group_by: [severity]}'))],
    [
      'a rename',
      (site) =>
        site.append(
          define(
            deletion('production'),
            creation(site, 'subscriptions', PRODUCTION.replace('production', 'prod')),
          ),
        ),
    ],
    ['a reload', (site) => site.reload(`${CHAT_ONLY}\n`)],
    ['a move into the file', (site) => site.reload(fileWith(CHAT_ONLY, PRODUCTION))],
    ['a restart', (site) => site.restarts()],
  ])('the escalation goes on after %s', (_, change) => {
    expect(undisturbed).toContain('10:00 ben-push escalation step: A');
    expect(ended(change(firing()))).toEqual(undisturbed);
  });

  it.each<[string, (site: Site) => Site]>([
    ['is deleted', (site) => site.append(define(deletion('production')))],
    ['no longer matches', (site) => put(site, PRODUCTION.replace('critical', 'warning'))],
  ])(
    'the escalation ends if the subscription %s, and whoever was paged hears of the end',
    (_, change) => {
      expect(ended(change(firing())).filter((line) => !line.includes('chat'))).toEqual([
        '0:00 ana-push escalation step: A',
        expect.stringMatching(/^1[23]:00 ana-push all alerts resolved: -A$/),
      ]);
    },
  );
});

it('an alert that returns pages and climbs after a reload that found it only in a subscription', () => {
  const slow = "{name: m, matchers: ['severity=critical'], receiver: mail, group_interval: 5m}";
  const site = OWNERS.API(FILE, slow).push(critical('A')).at('0:30').resolve(critical('A'));
  expect(isOnlyInSubscriptions(site.at('2:00'), critical('A'))).toBe(true);

  site.reload(FILE).at('3:00').push(critical('A')).at('14:00');

  expect(site.ledger().filter((line) => line.includes('escalation step'))).toEqual([
    '0:00 ana-push escalation step: A',
    '3:00 ana-push escalation step: A',
    '6:00 ana-call escalation step: A',
    '13:00 ben-push escalation step: A',
  ]);
});

it('no history of subscriptions changes what the receivers of the tree get', async () => {
  const matchers = fc.constantFrom('severity=critical', 'alertname=A', 'alertname=~"B|C"');
  const recipients = fc.constantFrom(
    'escalation: other',
    'receiver: mail',
    'escalation: other, receiver: mail',
  );
  const grouping = fc.constantFrom('', ', group_by: []', ", group_by: ['...'], group_wait: 20s");
  const name = fc.constantFrom('s', 't');
  const paging = [critical('A'), critical('B'), critical('A', { host: 'b' })];
  const alert = fc.constantFrom(...paging, { alertname: 'C' });
  const step = fc.oneof(
    fc.tuple(fc.constant('put' as const), name, matchers, recipients, grouping),
    fc.tuple(fc.constant('delete' as const), name),
    fc.tuple(fc.constantFrom('fire' as const, 'resolve' as const), alert),
    fc.tuple(fc.constant('wait' as const), fc.constantFrom('10s', '2m', '11m')),
    fc.tuple(fc.constantFrom('reload' as const, 'restart' as const)),
  );
  const file = `${FILE}  - {name: other, steps: [{notify: [mail], wait: 5m}]}\n`;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 24 }), (steps) => {
      const [subscribed, plain] = [true, false].map((hasSubscriptions) => {
        const site = new Site(file);
        for (const each of steps) {
          if (each[0] === 'put' && hasSubscriptions)
            put(site, `{name: ${each[1]}, matchers: ['${each[2]}'], ${each[3]}${each[4]}}`);
          if (each[0] === 'delete' && hasSubscriptions) site.append(define(deletion(each[1])));
          if (each[0] === 'fire') site.push(each[1]);
          if (each[0] === 'resolve') site.resolve(each[1]);
          if (each[0] === 'wait') site.wait(each[1]);
          if (each[0] === 'reload') {
            // Such a reload ends a paused escalation. The manual lists that limit, and the test above covers it.
            fc.pre(!paging.some((labels) => isOnlyInSubscriptions(site, labels)));
            site.reload(file);
          }
          if (each[0] === 'restart') site.restarts();
          // Within one millisecond, the number of entries decides whether a tick or a step sends a page.
          site.wait('1s');
        }
        return site
          .wait('15m')
          .ledger()
          .filter((line) => !line.includes('mail-box'));
      });
      expect(subscribed).toEqual(plain);
    }),
    { numRuns: thorough(1_000, 12) },
  );
}, 600_000);
