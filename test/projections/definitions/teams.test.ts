/** Changing the key `team`, in the file or through the API, changes nothing that anybody receives. */

import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { DEFINITION_KINDS, isOwnable, KINDS } from '../../../src/commands/config/definitions.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { teamOf } from '../../../src/projections/fold/admin/definitions/teams.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { define } from '../../support/scenario-definitions.ts';
import { edited, FILE, PAGING_ROUTE, Site } from '../reload/site.ts';

const BASE = edited(FILE.slice(0, FILE.indexOf('\nschedules:')), [PAGING_ROUTE, '']).replaceAll(
  /name: (ana|cem),/g,
  '$& shift_notice: 20m,',
);
const TEAMS = '\nteams: [{name: one}, {name: two}]\n';

const OWNED = parse(`${FILE.slice(FILE.indexOf('\nschedules:'))}
time_intervals: [{name: never, time_intervals: [{years: ['1999']}]}]
subscriptions: [{name: all, matchers: ['alertname=~.+'], escalation: ops, mute_time_intervals: [never]}]
checks:
  - {name: Plain, series: load, above: 5, for: 4m}
  - {name: Counted, series: load, value: 'avg(series, 30m)', above: 5, for: 3 of 5}
  - {name: Missing, series: load, missing: 7m}
heartbeats: [{name: backup, interval: 20m, grace: 1m}]
intakes: [{name: zabbix, key: 0123456789abcdef0123456789abcdef}]
`) as Record<string, readonly { readonly name: string }[]>;

const OWNABLE = DEFINITION_KINDS.filter(isOwnable).sort(
  (a, b) => KINDS[a].applyOrder - KINDS[b].applyOrder,
);

type Give = (site: Site, team: string | undefined) => void;

const giveInFile: Give = (site, team) => {
  const sections = OWNABLE.map((kind) => [kind, OWNED[kind]?.map((item) => ({ ...item, team }))]);
  site.reload(BASE + TEAMS + stringify(Object.fromEntries(sections)));
};

const giveByApi: Give = (site, team) => {
  for (const kind of OWNABLE) {
    for (const item of OWNED[kind] ?? []) {
      const context = { applied: configOf(site.state).command, classicNames: false };
      const read = readDefinition(kind, item.name, JSON.stringify({ ...item, team }), context);
      if (!read.ok) throw new Error(read.message);
      site.append(define({ kind, name: item.name, expected: null, definition: read.definition }));
    }
  }
};

/** Plays 70 minutes with pending and firing alerts, an escalation and a change of shifts. */
function ledgerOf(give: Give, isTeamChanged: boolean): readonly string[] {
  const site = new Site(BASE + TEAMS);
  give(site, undefined);
  for (let minute = 0; minute < 70; minute++) {
    site.at(`${minute}:10`);
    if (minute < 30) site.reading('load', 9);
    if (!isTeamChanged || minute % 4 !== 1) continue;
    const team = ['one', 'two', undefined][minute % 3];
    give(site.at(`${minute}:40`), team);
    expect(teamOf(site.state, 'escalations', 'ops')).toBe(team);
  }
  return site.at('1:15:00').ledger();
}

it.each([
  ['the file', giveInFile],
  ['the API', giveByApi],
])('a change of team every four minutes in %s disturbs nothing', (_, give) => {
  const expected = ledgerOf(give, false);
  for (const word of ['Plain', 'Counted', 'Missing', 'backup', 'escalation step', 'shift'])
    expect(expected.join('\n')).toContain(word);

  expect(ledgerOf(give, true)).toEqual(expected);
});
