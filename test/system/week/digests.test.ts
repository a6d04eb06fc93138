/** A week on call: the steps to #ops wait for its digest. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { play, type Week } from './week.ts';

const PROBLEMS = ['A', 'B', 'C', 'D', 'E', 'F'].map((alertname) => ({
  labels: { alertname, instance: 'db-1' },
  annotations: {},
}));

/** Two of the six problems reach #ops at once. `filters` has the names of the alerts that each person acknowledges. */
async function digestAfter(filters: Readonly<Record<string, string>>): Promise<string | undefined> {
  const acknowledge = async (week: Week): Promise<void> => {
    for (const [author, names] of Object.entries(filters))
      await week.posts('/tocsin/v1/acks', { filter: `{alertname=~"${names}"}`, author });
  };
  const { ledger } = await play(
    {
      '02:50': (week) => {
        week.editsFile('{name: team, ', '{name: team, digest: {limit: 2, per: 5m}, ');
      },
      '03:00': (week) => week.fires(...PROBLEMS.slice(0, 2)),
      '03:01': (week) => week.fires(...PROBLEMS.slice(2)),
      '03:02': acknowledge,
      '03:06': null,
    },
    { postsAcknowledgements: true, steps: '[{notify: [primary, team], wait: 1h}]' },
  );
  return /\[DIGEST\].*/.exec(ledger)?.[0];
}

test('the digest says who has which alerts, and is no open page if all are acknowledged', async () => {
  expect(await digestAfter({ ana: 'C|D|E', ben: 'F' })).toMatchInlineSnapshot(
    `"[DIGEST] [ACKNOWLEDGED:4] C on db-1; D on db-1; E on db-1 | C on db-1 | D on db-1 | E on db-1 | ana has them. | ben has acknowledged F on db-1."`,
  );
});

test('the digest begins with the alert that nobody has, and counts only that alert as firing', async () => {
  expect(await digestAfter({ ana: 'C|D|E' })).toMatchInlineSnapshot(
    `"[DIGEST] [FIRING:1] F on db-1 | ana has acknowledged C on db-1; D on db-1; E on db-1. | Digest of 4 groups: 4 firing, 0 resolved."`,
  );
});
