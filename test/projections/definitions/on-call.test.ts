/** People, schedules and policies of the API during an escalation: who is paged when they are edited or move to the file. */

import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { DefinitionKind } from '../../../src/commands/config/definitions.ts';
import { comingOf, readDefinition } from '../../../src/io/config/definitions/read.ts';
import { parseMatchers } from '../../../src/io/config/matcher-text.ts';
import { planRename } from '../../../src/io/daemon/http/tocsin/renaming.ts';
import { fileConfigOf } from '../../../src/projections/fold/state/config/lists.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { define } from '../../support/scenario-definitions.ts';
import { edited, FILE, hook, modelOf, PAGING_ROUTE, Site } from '../reload/site.ts';

const CHECKS = 'checks:\n  - {name: A, series: load, above: 5, routes: [{escalation: ops}]}\n';
const WHOLE = edited(FILE, [PAGING_ROUTE, '']) + CHECKS;
/** The sections that can move, in the order of the file. Each refers only to earlier sections. */
const KINDS = ['people', 'schedules', 'escalations', 'checks'] as const;

/** Returns the file without the section `kind` and the sections after it. */
const fileBefore = (kind: DefinitionKind): string => WHOLE.slice(0, WHOLE.indexOf(`\n${kind}:`));

function put(site: Site, kind: DefinitionKind, item: object | string): Site {
  const value = (typeof item === 'string' ? parse(item) : item) as { readonly name: string };
  const context = { applied: configOf(site.state).command, classicNames: false };
  const read = readDefinition(kind, value.name, JSON.stringify(value), context);
  if (!read.ok) throw new Error(read.message);
  const { definition } = read;
  return site.append(define({ kind, name: value.name, expected: null, definition }));
}

function rename(site: Site, kind: DefinitionKind, from: string): Site {
  const matchersOf = (text: string) => parseMatchers(text, false);
  const situation = { state: site.state, now: site.now, parseMatchers: matchersOf };
  const planned = runToCompletion(planRename(situation, kind, from, 'new'));
  if ('declined' in planned) throw new Error(planned.declined);
  const wanted = planned.changes;
  const coming = comingOf(wanted.filter(({ value }) => value !== null));
  const context = { applied: configOf(site.state).command, classicNames: false, coming };
  const changes = wanted.map(({ kind: own, name, value }) => {
    if (value === null) return { kind: own, name, expected: null, definition: null };
    const read = readDefinition(own, name, JSON.stringify(value), context);
    if (!read.ok) throw new Error(read.message);
    return { kind: own, name, expected: null, definition: read.definition };
  });
  return site.append(define(...changes));
}

/** Returns a site in which the API owns everything of on-call, and the check A has begun to fire. */
function siteOfApi(): Site {
  const site = new Site(fileBefore('people'));
  const sections = parse(WHOLE) as Record<DefinitionKind, readonly object[]>;
  for (const kind of KINDS) for (const item of sections[kind]) put(site, kind, item);
  return site.reading('load', 9);
}

/** Lets the alert fire through a change of shifts and into the second round, and returns who got what. */
function ledgerOf(site: Site): readonly string[] {
  return site.at('1:10:00').reading('load', 1).at('1:15:00').ledger();
}

describe('the same people get the same notifications as with a file', () => {
  const expected = ledgerOf(new Site(WHOLE).reading('load', 9));

  it('if the API owns the people, the schedules and the policy', () => {
    expect(expected).toContain('10:00 ben-push escalation step: A');
    expect(ledgerOf(siteOfApi())).toEqual(expected);
  });

  it.each([
    ['nothing', fileBefore('people')],
    ['the people', fileBefore('schedules')],
    ['the people and the schedules', fileBefore('escalations')],
    ['all but the check', fileBefore('checks')],
    ['everything', WHOLE],
  ])('if the file claims %s during the escalation', (_, file) => {
    const site = siteOfApi().at('1:00').reload(file);
    // A copy has no cached parts, like the configuration of a member that has restarted.
    const copy = structuredClone(configOf(site.state).command.config);
    expect(fileConfigOf(copy)).toEqual(modelOf(file));
    expect(site.state.facts.replaced).toBeUndefined();
    expect(ledgerOf(site)).toEqual(expected);
  });

  it.each([
    // The alerts move to a new group, which counts `group_interval` from the rename. So this rename is at a flush.
    ['receivers', 'chat-of-api', '2:00'],
    ['people', 'ana', '0:20'],
    ['people', 'ben', '12:00'],
    ['schedules', 'primary', '0:20'],
    ['escalations', 'ops', '12:00'],
  ] as const)('if one of the %s, %s, is renamed at %s', (kind, name, time) => {
    const open = (): Site => {
      const site = siteOfApi();
      put(site, 'receivers', `{name: chat-of-api, webhook_configs: [${hook('own-room')}]}`);
      const routes = [{ receiver: 'chat-of-api', escalation: 'ops' }];
      return put(site, 'checks', { name: 'A', series: 'load', above: 5, routes });
    };
    const site = rename(open().at(time), kind, name);
    expect(get(site.state.definitions, `${kind}/${name}`)).toBeUndefined();
    expect(ledgerOf(site)).toEqual(ledgerOf(open()));
  });

  it('if every definition is saved again during the escalation', () => {
    const site = siteOfApi().at('1:00');
    const sections = parse(WHOLE) as Record<DefinitionKind, readonly object[]>;
    for (const kind of KINDS) for (const item of sections[kind]) put(site, kind, item);
    expect(ledgerOf(site)).toEqual(expected);
  });
});

describe('if a check loses its policy while its escalation is paused', () => {
  const withoutPolicy = (): Site => {
    const site = siteOfApi().at('1:00').reading('load', 1).at('8:00');
    return put(site, 'checks', '{name: A, series: load, above: 5, routes: [{group_wait: 10s}]}');
  };

  it('an alert that returns notifies the receiver, and pages nobody', () => {
    const site = withoutPolicy();
    const sent = site.ledger().length;
    expect(site.reading('load', 9).at('45:00').ledger().slice(sent)).toEqual([
      '8:10 chat-room first notification: A',
    ]);
  });

  it('the group is removed when the pause ends', () => {
    const site = withoutPolicy();
    expect([site.state.groups.size, site.at('45:00').state.groups.size]).toEqual([1, 0]);
  });
});

describe('during an escalation', () => {
  const primary = (people: string, more = ''): string =>
    `{name: primary, rotations: [{people: [${people}], start: '2026-01-05T00:00', shift: 1h${more}}]}`;

  it('an edited schedule hands over at once, and the former person is not called', () => {
    const site = put(siteOfApi().at('0:20'), 'schedules', primary('cem')).at('9:00');
    expect(site.ledger('cem')).toEqual(['0:20 cem-push hand-over: A']);
    expect(site.ledger('ana-call')).toEqual([]);
  });

  it('an edited time interval of a schedule cancels the call of the person who goes off call', () => {
    const days = (day: string): string => `{name: days, time_intervals: [{weekdays: [${day}]}]}`;
    const site = put(siteOfApi().at('0:10'), 'time_intervals', days('monday'));
    const twoRotations = edited(primary('ana', ', active_time_intervals: [days]'), [
      '}]}',
      "}, {people: [cem], start: '2026-01-05T00:00', shift: 1h}]}",
    ]);
    put(site, 'schedules', twoRotations).at('0:20');
    put(site, 'time_intervals', days('friday')).at('9:00');
    expect(site.ledger('cem')).toEqual(['0:20 cem-push hand-over: A']);
    expect(site.ledger('ana-call')).toEqual([]);
  });

  it('a policy whose step names another schedule hands over at once', () => {
    const policy = '{name: ops, steps: [{notify: [second], wait: 10m}, {notify: [cem]}]}';
    const site = put(siteOfApi().at('0:20'), 'escalations', policy).at('11:00');
    expect(site.ledger('ben')).toEqual(['0:20 ben-push hand-over: A']);
    expect(site.ledger('cem')).toEqual(['10:00 cem-push escalation step: A']);
    expect(site.ledger('ana-call')).toEqual([]);
  });

  it('a corrected destination of a person gets the alert, and the call keeps its time', () => {
    const ana = `{name: ana, webhook_configs: [${hook('new-push')}, ${hook('ana-call', ', after: 3m')}]}`;
    const site = put(siteOfApi().at('0:20'), 'people', ana).at('9:00');
    expect(site.ledger('new')).toEqual([expect.stringMatching(/new-push new alerts added: A$/)]);
    expect(site.ledger('ana-call')).toEqual(['3:00 ana-call escalation step: A']);
  });
});
