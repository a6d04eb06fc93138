/** Who counts as reached after the alerts of an escalation have dipped, or a reload has merged their groups. */

import { expect, it } from 'vitest';
import { notifiedAndTried } from '../../../src/io/service/queries/on-call/acks.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { critical, edited, FILE, hook, PUSH, Site } from './site.ts';

const OLD = critical('A', { pod: 'old' });
const NEW = critical('A', { pod: 'new' });
const people = ({ state }: Site) =>
  [...entries(state.groups)].map(([, group]) => notifiedAndTried(group));

it.each([
  ['with', FILE],
  ['without', edited(FILE, [PUSH, hook('ana-push', ', send_resolved: false')])],
])('a person %s resolutions stays reached after a dip', (_, file) => {
  const site = new Site(file).push(OLD).at('0:30').resolve(OLD).at('2:00');
  site.override('primary', 'cem').push(OLD).at('2:30');
  expect(people(site)).toEqual([{ notified: ['ana', 'cem'] }]);
});

it('a person whose messages are unconfirmed stays tried after a merge', () => {
  const site = new Site().answers('ana', 'accepted', 'accepted').push(OLD).push(critical('B'));
  site.at('0:30').reload(edited(FILE, ['group_by: [alertname]', 'group_by: [severity]']));
  expect(people(site.at('2:00'))).toEqual([{ notified: [], tried: ['ana'] }]);
});

it('a person stays reached when the escalation no longer waits for the alert that they got', () => {
  const site = new Site().push(OLD).at('0:30').resolve(OLD).override('primary', 'cem');
  site.push(NEW).at('35:00');
  expect(people(site)).toEqual([{ notified: ['ana', 'cem', 'ben'] }]);
});

it('a person with a delivered page is not listed as only tried after the check is renamed', () => {
  const file = (name: string) =>
    `${FILE}checks: [{name: ${name}, series: cpu, above: 90, severity: critical}]`;
  const site = new Site(file('A')).reading('cpu', 99).at('1:00').reload(file('B')).at('2:00');
  expect(site.ledger('ana')).toEqual(['0:00 ana-push escalation step: A']);
  expect(people(site).flatMap(({ tried = [] }) => tried)).toEqual([]);
});
