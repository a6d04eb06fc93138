/** Definitions of the API in the fold: what they change, and what they leave alone. */

import { expect, it } from 'vitest';
import type { WrittenRoute } from '../../../src/commands/config/definitions.ts';
import { fileConfigOf } from '../../../src/projections/fold/state/config/lists.ts';
import { routeLabelsOf } from '../../../src/projections/fold/state/match/route-labels.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import {
  check,
  config,
  expressionCheck,
  heartbeat,
  matchers,
  receiver,
  route,
} from '../../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';

const FILE = config({
  receivers: [receiver('team'), receiver('web'), receiver('db')],
  checks: [check({ name: 'Disk', series: 'servers.*.disk' })],
});
const LOAD = check({ name: 'Load', series: 'servers.*.load' });
const WEB = ownRoute({ receiver: 'web', groupWaitMs: 0 });

const scenario = () => new Scenario({ config: FILE });

it('a deleted check resolves its alerts at the receiver of its own route', () => {
  const at = scenario()
    .append(define(put(LOAD, WEB)))
    .reading('servers.a.load', 95)
    .at('1:00');
  at.append(define(remove('checks', 'Load'))).at('20:00');
  expect(at.notified()).toEqual([
    '0:00 web | first notification | firing Load(servers.a.load)',
    '5:00 web | all alerts resolved | resolved Load(servers.a.load)',
  ]);
  at.append(define(put(heartbeat({ name: 'other' }))));
  expect(at.state.config?.command.config.defined?.routes.map(({ name }) => name)).toEqual([
    'other',
  ]);
});

it('a changed check keeps its alerts, and no group restarts', () => {
  const at = scenario().append(define(put(LOAD, WEB)));
  at.readings({ 'servers.a.load': 95, 'servers.a.disk': 95 }).at('1:00');
  const groups = [...entries(at.state.groups)];
  at.append(define(put({ ...LOAD, forMs: 1_000 }, { ...WEB, repeatIntervalMs: 3_600_000 })));
  expect([...entries(at.state.groups)]).toEqual(groups);
  at.append(
    define(
      put(expressionCheck({ name: 'Load', series: LOAD.series, value: 'max(series, 1m)' }), WEB),
    ),
  );
  expect(at.at('30:00').notified()).toHaveLength(2);
  expect(at.firing()).toHaveLength(2);
});

it('a firing alert follows the new routes of its check', () => {
  const at = scenario()
    .append(define(put(LOAD)))
    .reading('servers.a.load', 95)
    .at('1:00');
  at.append(define(put(LOAD, WEB))).at('2:00');
  at.append(define(put(LOAD, { ...WEB, continue: true }, ownRoute({ receiver: 'db' })))).at('9:00');
  expect(at.notified().map((line) => line.split(' | ')[0])).toEqual([
    '0:30 team',
    '1:00 web',
    '2:00 db',
  ]);
  // The group of `team` stays for the resolution.
  expect(at.state.groups.size).toBe(3);
});

it('a missing check watches the series that exist, and only while its pattern matches', () => {
  const at = scenario().readings({ 'servers.a.load': 1, 'servers.b.load': 1 });
  const quiet = (series: string) => check({ name: 'Quiet', series, missing: '1m' });
  at.append(define(put(quiet('servers.*.load')))).at('0:30');
  at.append(define(put(quiet('servers.b.load')))).at('5:00');
  expect(at.timeline('firing')).toEqual(['1:06 firing Quiet(servers.b.load)']);
});

it('a reload keeps the definitions, whose routes inherit from the new root', () => {
  const at = scenario().append(define(put(LOAD, ownRoute({ groupWaitMs: 0 }))));
  const next = { ...FILE, route: route({ to: 'db' }) };
  at.config(next).reading('servers.a.load', 95).at('1:00');
  expect(at.notified()).toEqual(['0:00 db | first notification | firing Load(servers.a.load)']);
  expect(fileConfigOf(at.state.config!.command.config)).toEqual(next);
});

it('a reload takes a name over without a notification', () => {
  const at = scenario()
    .append(define(put(LOAD)))
    .reading('servers.a.load', 95)
    .at('1:00');
  at.config({ ...FILE, checks: [...FILE.checks, LOAD] }).at('30:00');
  expect(at.notified()).toHaveLength(1);
  expect(at.state.definitions.size).toBe(0);
  expect(at.timeline('definition').at(-1)).toBe('1:00 checks/Load taken over');
});

it('a refused command changes nothing, and names the other side', () => {
  const at = scenario().append(
    define(put(receiver('pager')), put(LOAD, ownRoute({ receiver: 'pager' }), WEB)),
  );
  const { config: before, definitions } = at.state;
  const { version } = get(definitions, 'checks/Load')!;
  at.append(define(put(receiver('spare')), put(check({ name: 'Disk' }))));
  at.append(define({ ...put(LOAD), expected: version - 1 }));
  at.append(define(put(LOAD, ownRoute({ muteIntervals: ['nights'] }))));
  at.append(define(remove('receivers', 'pager')));
  at.config({ ...FILE, receivers: [receiver('team')] });
  expect(at.timeline('ignored').join('\n')).toMatch(
    /"Disk" is owned by the configuration file.*has version.*names the time interval "nights".*"pager" is used by the check "Load".*removes the receiver "web", which the check "Load"/s,
  );
  expect(at.state.config).toBe(before);
  expect(at.state.definitions).toBe(definitions);
});

const told = (at: Scenario) => at.notified().map((line) => line.split(' | ').slice(0, 2).join(' '));
const firingAt = (...routes: readonly WrittenRoute[]) =>
  scenario()
    .append(define(put(LOAD, ...routes)))
    .reading('servers.a.load', 95)
    .at('1:00');

it('the end that a deleted check owes outlasts a reload', () => {
  const at = firingAt(WEB).append(define(remove('checks', 'Load')));
  at.config(FILE).at('20:00');
  expect(told(at)).toEqual(['0:00 web first notification', '1:00 web all alerts resolved']);
  expect(at.config(FILE).state.config?.command.config).toEqual(FILE);
});

it('an alert that fires again leaves the group of a removed route', () => {
  const at = firingAt(WEB).reading('servers.a.load', 1);
  at.append(define(put(LOAD, { ...WEB, receiver: 'db' }))).reading('servers.a.load', 95);
  expect(told(at.at('5:00:00'))).toEqual([
    '0:00 web first notification',
    '1:00 db first notification',
    '4:01:00 db repeat interval elapsed',
  ]);
});

it('a decision that a change of routes has overtaken tells nobody of an alert that has left', () => {
  const at = scenario().append(define(put(LOAD, ownRoute({ receiver: 'web' }))));
  at.readings({ 'servers.a.load': 95, 'servers.b.load': 95 });
  const ofB = ownRoute({ receiver: 'db', matchers: matchers('series=servers.b.load') });
  at.decidesWhile(() => at.commit(define(put(LOAD, ofB, ownRoute({ receiver: 'web' })))));
  expect(at.at('2:00').notified().toSorted()).toEqual([
    '0:30 db | first notification | firing Load(servers.b.load)',
    '0:30 web | first notification | firing Load(servers.a.load)',
  ]);
});

it('a route that loses its escalation keeps its group, and takes no further step', () => {
  const escalations = [{ name: 'ops', steps: [{ notify: ['db'], waitMs: 120_000 }] }];
  const at = scenario()
    .config({ ...FILE, escalations })
    .append(define(put(LOAD, { ...WEB, escalation: 'ops' })));
  const before = at.reading('servers.a.load', 95).at('1:00').notified();
  expect(before).toHaveLength(2);
  expect(
    at
      .append(define(put(LOAD, WEB)))
      .at('30:00')
      .notified(),
  ).toEqual(before);
  expect(at.timeline('escalationEnded')).toEqual(['1:00 escalation ended: reload']);
});

it('a shorter wait or interval applies to the groups that exist', () => {
  const at = firingAt({ ...WEB, groupWaitMs: 3_600_000, groupIntervalMs: 3_600_000 });
  at.append(define(put(LOAD, { ...WEB, groupIntervalMs: 3_600_000 }))).at('2:00');
  at.append(define(put(LOAD, WEB))).reading('servers.a.load', 1);
  expect(told(at.at('30:00'))).toEqual([
    '1:00 web first notification',
    '7:00 web all alerts resolved',
  ]);
});

it('two changes that race make no cycle of fallbacks', () => {
  const falling = (name: string, to: string) =>
    define(put({ ...receiver(name), fallback: { receiver: to, afterMs: 1_000 } }));
  const at = scenario().append(define(put(receiver('x')), put(receiver('y'))));
  at.append(falling('x', 'y'), falling('y', 'x'));
  expect(at.timeline('ignored')).toEqual([
    '0:00 ignored define: fallback: the fallbacks form a cycle: "y" to "x" to "y"; remove one of them',
  ]);
});

it('a receiver of the API and a schedule of the file never have one name', () => {
  const schedules = [{ name: 'pager', zone: 'UTC', rotations: [] }];
  const pager = define(put(receiver('pager')));
  const at = scenario()
    .append(pager)
    .config({ ...FILE, schedules });
  at.append(define(remove('receivers', 'pager')))
    .config({ ...FILE, schedules })
    .append(pager);
  const why = 'the receiver "pager" of the API has the name of a schedule of the file: rename one';
  expect(at.timeline('ignored')).toEqual([
    `0:00 ignored config: ${why}`,
    `0:00 ignored define: ${why}`,
  ]);
});

it('the end of a deleted check has the labels of its routes', () => {
  const child = ownRoute({ labels: ['kind', 'own'] });
  const at = firingAt({ ...WEB, labels: ['kind', 'parent', 'team', 'web'], routes: [child] });
  const { config: applied, groups } = at.append(define(remove('checks', 'Load'))).state;
  const labels = [...entries(groups)].map(([group, { receiver: to, text }]) =>
    routeLabelsOf(applied?.command, { group, groupText: text, receiver: to }),
  );
  expect(labels).toEqual([
    { routeLabels: ['kind', 'own', 'team', 'web'], definedLabels: ['kind', 'team', 'kind'] },
  ]);
});
