/** Links to acknowledge that were sent before a reload. */

import { expect, it } from 'vitest';
import { nameHash } from '../../../src/io/base/lib/ack-links.ts';
import { coverageOf } from '../../../src/io/daemon/answers/coverage.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, edited, EVERYTHING, FILE, renamed, Site } from './site.ts';

const A = critical('A');
const B = critical('B');
const APART = edited(FILE, ['group_wait: 0s', 'group_wait: 5s']);
const TOGETHER = edited(APART, ['group_by: [alertname]', 'group_by: [severity]']);

it.each([
  ['a rename', APART, APART, [A]],
  ['a move', APART, edited(APART, ['severity=critical', 'severity=~critical|page']), [A]],
  ['a merge', APART, TOGETHER, [A]],
  ['a merge in which its alert comes last', APART, TOGETHER, [B]],
  ['a split', TOGETHER, APART, [A, B]],
])('after %s, a link covers the alerts of its message', (_, before, after, covered) => {
  const site = new Site(before).push(A).push(B).at('1:00');
  const sent = site.messages.find(
    ({ alerts, to }) =>
      to === 'ana-push' && alerts.some((each) => each.fingerprint === keyOf(covered[0] ?? A)),
  );
  const { at = 0, groupKey = '', id = '' } = sent ?? {};
  const hashes = { group: nameHash(groupKey), addressee: nameHash('ana') };
  const link = { notification: id, index: Number.parseInt(id, 10), decidedAt: at, ...hashes };
  site.reload(renamed(after, EVERYTHING));
  const { alerts, author, isEscalating } = runToCompletion(coverageOf(site.state, site.now, link));
  expect({ alerts: alerts.toSorted(), author, isEscalating }).toEqual({
    alerts: covered.map((each) => keyOf(each)).toSorted(),
    author: 'anna',
    isEscalating: true,
  });
});
