/** Who has not answered, in a storm. `system/week/unanswered.test.ts` has the cases of an ordinary night. */

import { expect, test } from 'vitest';
import { SEARCHED_MAX } from '../../../../src/io/connectors/notify/summary/returns.ts';
import { unansweredOf } from '../../../../src/io/connectors/notify/summary/unanswered.ts';
import type { Notification, State } from '../../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { changedTable, emptyTable } from '../../../../src/projections/fold/state/store/table.ts';
import { notification, STARTED } from './notifications.ts';

const tableOf = <Row>(rows: readonly (readonly [string, Row])[]) =>
  changedTable(emptyTable<Row>(), new Map(rows));

function page(person: string, step: number, status: Notification['status']): Notification {
  const at = STARTED + (step - 1) * 900_000;
  const onCall = { escalation: 'ops', round: 1, step, person };
  const times = { decidedAt: at, lastAt: at, attempts: [] };
  return notification({ receiver: person, reason: 'escalation step', onCall, status, ...times });
}

test.each([0, SEARCHED_MAX])('beside %i other notifications, step 2 names Ana', (count) => {
  const other = notification({ group: 'another group' });
  const ofBen = page('ben', 2, 'trying');
  const group = {
    createdAt: STARTED,
    told: { 'ana/ntfy[0]': { notification: 'a' }, 'cem/ntfy[0]': { notification: 'c' } },
    escalation: {
      reached: ['ana', 'ben', 'cem'].map((each) => ({ integration: `${each}/ntfy[0]` })),
    },
  };
  const state = {
    groups: tableOf([[ofBen.group, group]]),
    notifications: tableOf([
      ['a', page('ana', 1, 'delivered')],
      ['c', page('cem', 1, 'unconfirmed')],
      ...Array.from({ length: count }, (_, i) => [String(i), other] as const),
    ]),
  } as unknown as State;
  const delivery = { id: 'b', externalUrl: '', notification: ofBen, state: () => state };
  expect(runToCompletion(unansweredOf(delivery))).toEqual({ names: ['ana'], span: '15 minutes' });
});
