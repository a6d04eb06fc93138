/** A team's warnings may go only to its chat, and the digest of a chat bounds a storm. */

import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { DefinitionKind } from '../../../src/commands/config/definitions.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { escalatingRoutesOf } from '../../../src/projections/fold/alerting/on-call/directory.ts';
import { fileCommandOf } from '../../../src/projections/fold/state/config/lists.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { existing, get } from '../../../src/projections/fold/state/store/table.ts';
import { define } from '../../support/scenario-definitions.ts';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, edited, hook, modelOf, Site } from '../reload/site.ts';

const CHAT = `{name: room, digest: {limit: 5, per: 5m}, webhook_configs: [${hook('room', ', send_acknowledged: true')}]}`;
const QUIET = '{name: search-quiet, urgency: low, steps: [{notify: [room], wait: 4h}]}';
const SUBSCRIPTION =
  '{name: warn, matchers: [team=search, severity=warning], escalation: search-quiet}';

/** Ana is the catch-all. Gita is on call for the team search, whose chat is `room`. */
const FILE = `
global: {resolve_timeout: 1d}
route: {receiver: nobody, group_by: [alertname], group_wait: 30s, group_interval: 5m}
receivers: [{name: nobody}, {name: pager, webhook_configs: [${hook('pager')}]}, ${CHAT}]
people:
  - {name: ana, webhook_configs: [${hook('ana')}]}
  - {name: gita, webhook_configs: [${hook('gita')}]}
time_intervals: [{name: always, time_intervals: [{}]}]
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 8h}]}
  - {name: ops-quiet, urgency: low, steps: [{notify: [ana], wait: 8h}]}
  - {name: search, steps: [{notify: [gita, room], wait: 8h}]}
  - ${QUIET}
subscriptions:
  - {name: rest, matchers: [severity=critical], escalation: ops, otherwise: true}
  - {name: rest-quiet, matchers: [severity=warning], escalation: ops-quiet, otherwise: true}
  - {name: page, matchers: [team=search, severity=critical], escalation: search}
  - ${SUBSCRIPTION}
`;

const warning = (alertname: string) => ({ alertname, severity: 'warning', team: 'search' });
const urgent = (alertname: string) => critical(alertname, { team: 'search' });
const W = warning('W');
const fire = (site: Site, ...alerts: Record<string, string>[]): Site =>
  alerts.reduce((each, labels) => each.push(labels, { from: site.clock() }), site);
const storm = (of: typeof urgent) => Array.from({ length: 45 }, (_, i) => of(`P${i}`));
/** The time, the reason and the number of alerts of each message to one destination. */
const counted = (site: Site, to: string): readonly string[] =>
  site.messages
    .filter((each) => each.to === to)
    .map(({ alerts, at, reason }) => `${site.clock(at)} ${reason} ${alerts.length}`);
const FIRST_FIVE = Array<string>(5).fill('0:30 escalation step 1');

function put(site: Site, kind: DefinitionKind, item: string): Site {
  const value = parse(item) as { readonly name: string };
  const context = { applied: configOf(site.state).command, classicNames: false };
  const read = readDefinition(kind, value.name, JSON.stringify(value), context);
  if (!read.ok) throw new Error(read.message);
  const expected = get(site.state.definitions, `${kind}/${value.name}`)?.version ?? null;
  return site.append(define({ kind, name: value.name, expected, definition: read.definition }));
}

describe('a warning of a team whose quiet policy names only its chat', () => {
  it('goes only to the chat, also after a round without an answer', () => {
    expect(new Site(FILE).push(W).at('5:00:00').ledger()).toEqual([
      '0:30 room escalation step: W',
      '4:00:30 room escalation step: W',
    ]);
  });

  it('pages the team when it becomes critical', () => {
    const site = fire(new Site(FILE).push(W).at('1:00'), urgent('W')).at('2:00');
    expect(site.ledger('gita')).toEqual(['1:30 gita escalation step: W']);
    expect(site.ledger('ana')).toEqual([]);
  });

  it.each<[string, string, string]>([
    ['the catch-all is urgent', 'escalation: ops-quiet', 'escalation: ops'],
    ['the catch-all has no policy', 'escalation: ops-quiet', 'receiver: pager'],
    ['the policy is urgent', 'search-quiet, urgency: low', 'search-quiet'],
    ['the policy names a webhook that is no chat', 'notify: [room]', 'notify: [pager]'],
    ['the team only copies it to the chat', 'escalation: search-quiet', 'receiver: room'],
    [
      'the team takes it only by day',
      '{name: warn,',
      '{name: warn, active_time_intervals: [always],',
    ],
  ])('also goes to the catch-all if %s', (_, from, to) => {
    const site = new Site(edited(FILE, [from, to])).push(W).at('1:00');
    expect(site.ledger(to === 'receiver: pager' ? 'pager' : 'ana')).toHaveLength(1);
  });

  it('goes to the catch-all at once if the chat rejects it', () => {
    const site = new Site(FILE).answers('room', 404).push(W).at('20:00');
    expect(site.ledger('ana')).toEqual(['0:30 ana escalation step: W']);
  });

  it('goes to the catch-all once the chat has failed for five minutes', () => {
    const site = new Site(FILE).answers('room', ...Array(500).fill(503)).push(W);
    expect(site.at('20:00').ledger('ana')).toEqual(['5:30 ana escalation step: W']);
  });

  it('stays with the chat that has got it, although the chat rejects a later warning', () => {
    const site = new Site(FILE).push(W).at('1:00').answers('room', 404);
    expect(fire(site, warning('X')).at('20:00').ledger('ana')).toEqual([
      '1:30 ana escalation step: X',
    ]);
  });

  it('waits for the digest, and goes to the catch-all only if the chat rejects the digest', () => {
    const waiting = (): Site => fire(new Site(FILE), ...storm(warning)).at('1:00');
    const site = waiting().at('20:00');
    expect(counted(site, 'room')).toEqual([...FIRST_FIVE, '5:30 digest 40']);
    expect(counted(site, 'ana')).toEqual([]);
    const rejecting = waiting().answers('room', ...Array(500).fill(404));
    expect(counted(rejecting.at('11:00'), 'ana')).toHaveLength(40);
  });

  it('goes to the catch-all if the chat rejects the digest, and then accepts the next warning', () => {
    const site = fire(new Site(FILE), ...storm(warning)).at('1:00');
    fire(site.answers('room', 400).at('6:00'), warning('X')).at('1:00:00');
    expect(counted(site, 'ana').slice(0, 40)).toEqual(Array(40).fill('5:30 escalation step 1'));
  });

  it('goes to the catch-all if the chat rejects a digest with further hosts of known problems', () => {
    const file = edited(FILE, ['limit: 5, per: 5m', 'limit: 1, per: 10m']);
    const onHost = (host: string) => ['A', 'B', 'C'].map((name) => ({ ...warning(name), host }));
    const site = fire(new Site(file), ...onHost('1')).at('1:00');
    fire(site, ...onHost('2')).at('6:00');
    site.answers('room', 400).at('12:00');
    expect(counted(site, 'ana')).toContain('10:30 escalation step 2');
  });

  it('goes to the catch-all if the chat is down for five minutes after the digest is due', () => {
    const site = fire(new Site(FILE), ...storm(warning)).at('1:00');
    site.answers('room', ...Array(500).fill(503)).at('20:00');
    expect(counted(site, 'ana')).toEqual(Array(40).fill('10:30 escalation step 1'));
  });

  it('follows the edits of the API, and goes to the catch-all when the chat loses its channel', () => {
    const site = new Site(
      edited(
        FILE,
        [`, ${CHAT}`, ''],
        [', room]', ']'],
        [`- ${QUIET}`, ''],
        [`- ${SUBSCRIPTION}`, ''],
      ),
    );
    put(site, 'receivers', CHAT);
    put(site, 'escalations', edited(QUIET, ['[room]', '[gita, room]']));
    put(site, 'subscriptions', SUBSCRIPTION).push(W).at('1:00');
    put(site, 'escalations', QUIET).at('10:00');
    expect(site.ledger('ana')).toEqual([]);
    put(site, 'receivers', '{name: room}').at('11:00');
    expect(site.ledger('ana')).toEqual(['10:00 ana escalation step: W']);
  });

  it('leaves the stored file as it was written, also after an edit through the API', () => {
    const site = new Site(FILE);
    expect(fileCommandOf(configOf(site.state)).config).toEqual(modelOf(FILE));
    put(site, 'receivers', '{name: other}');
    expect(fileCommandOf(configOf(site.state)).config).toEqual(modelOf(FILE));
  });

  it('also goes to the catch-all before the upgrade is finalized', () => {
    const site = put(new Site(FILE, 12), 'receivers', '{name: other}').push(W).at('1:00');
    expect(site.ledger()).toEqual(['0:30 ana escalation step: W', '0:30 room escalation step: W']);
  });

  it('leaves the catch-all when the upgrade is finalized, and both hear its end', () => {
    const site = new Site(FILE, 12).push(W).at('1:00');
    const policies = () =>
      escalatingRoutesOf(site.state, existing(site.state.alerts, keyOf(W))).map(
        ({ route }) => route.escalation,
      );
    expect(policies()).toEqual(['ops-quiet', 'search-quiet']);
    site.append({ kind: 'reducers', version: REDUCERS_MAX });
    expect(policies()).toEqual(['search-quiet']);
    expect(site.timeline('escalationEnded')).toEqual(['1:00 escalation ended: reload']);
    fire(site, warning('X')).at('10:00').resolve(W).at('30:00');
    expect(site.ledger().slice(2)).toEqual([
      '1:30 room escalation step: X',
      '10:30 ana all alerts resolved: -W',
      '10:30 room all alerts resolved: -W',
    ]);
  });
});

describe("the digest of a team's chat", () => {
  it('delays neither one urgent alert, nor its acknowledgement, nor its end', () => {
    const site = new Site(FILE).push(urgent('A')).at('2:00').acknowledge(urgent('A'), 'gita');
    expect(site.at('3:00').resolve(urgent('A')).at('20:00').ledger('room')).toEqual([
      '0:30 room escalation step: A',
      '2:00 room acknowledged: A',
      '5:30 room all alerts resolved: -A',
    ]);
  });

  it('turns 45 problems into eleven messages, and delays no page', () => {
    const site = fire(new Site(FILE), ...storm(urgent)).at('20:00');
    expect(counted(site, 'room')).toEqual([...FIRST_FIVE, ...FIRST_FIVE, '5:30 digest 35']);
    expect(counted(site, 'gita')).toEqual(Array(45).fill('0:30 escalation step 1'));
  });

  it('delays no urgent alert that follows a storm of warnings', () => {
    const site = fire(new Site(FILE), ...storm(warning)).at('2:00');
    expect(counted(fire(site, urgent('A')).at('20:00'), 'room')).toEqual([
      ...FIRST_FIVE,
      '2:30 escalation step 1',
      '5:30 digest 40',
    ]);
  });

  it('lists the problems that were acknowledged meanwhile, and later their ends', () => {
    const site = fire(new Site(FILE), ...storm(urgent)).at('1:00');
    for (const labels of storm(urgent)) site.acknowledge(labels, 'gita');
    expect(counted(site.at('12:00'), 'room').at(-1)).toBe('5:30 digest 35');
    for (const labels of storm(urgent)) site.resolve(labels);
    expect(counted(site.at('40:00'), 'room').at(-1)).toBe('20:30 digest 40');
  });

  it('delays no step if the message in the chat is the page', () => {
    const site = new Site(edited(FILE, ['[gita, room]', '[room]']));
    expect(counted(fire(site, ...storm(urgent)).at('1:00'), 'room')).toHaveLength(45);
  });

  it('delays no step before the upgrade is finalized', () => {
    const site = fire(new Site(FILE, 12), ...storm(urgent)).at('1:00');
    expect(counted(site, 'room')).toHaveLength(45);
  });
});
