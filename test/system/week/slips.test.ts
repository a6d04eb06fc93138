/** A week on call: slips in the routes while nothing fires. `week.ts` describes the team and the ledgers. */

import { expect, test } from 'vitest';
import { play } from './week.ts';

async function warningsOfEdit(from: string, to: string): Promise<readonly string[]> {
  const { ledger } = await play(
    { '03:00': (week) => week.editsFile(from, to) },
    { hasPolicyForWarnings: true },
  );
  return ledger.split('\n').filter((line) => line.includes('> warning: '));
}

test('the root route loses its policy, while another policy stays in use: the reload warns', async () => {
  expect(await warningsOfEdit('escalation: ops, ', '')).toEqual([
    expect.stringContaining('after this change, no route uses the policy "ops"'),
  ]);
});

test.each([
  ['a negated matcher', 'severity=warning', 'severity!=warning'],
  [
    'a policy that only a child route keeps',
    'escalation: ops, routes: [',
    'routes: [{matchers: [team=db], escalation: ops}, ',
  ],
])('critical alerts become quiet through %s: the reload warns', async (_, from, to) => {
  expect(await warningsOfEdit(from, to)).toEqual([
    expect.stringContaining('severity="critical" wakes nobody; it had the policy "ops"'),
  ]);
});

test.each([
  ['a renamed policy', 'can-wait', 'later'],
  [
    'a new policy for pages by hand',
    'escalations:',
    'escalations:\n  - {name: boss, steps: [{notify: [eli]}]}',
  ],
])('%s causes no warning', async (_, from, to) => {
  expect(await warningsOfEdit(from, to)).toEqual([]);
});
