/** A member gives a message its new id only once the upgrade is finalized, and still closes the alerts from before. */

import { expect, it } from 'vitest';
import { intake } from '../../../connectors/intakes/fixtures.ts';
import { consoleEvent, type Sent } from '../../../connectors/intakes/kind-bodies.ts';
import { NOON, openHarness } from '../harness.ts';
import { openIds, WEBHOOK } from './harness.ts';

it("closes an event of Checkmk's Event Console that was opened under its former id", async () => {
  const harness = await openHarness({}, { intakes: [intake()] }, 11);
  const post = (message: Sent) =>
    harness.request(WEBHOOK, { method: 'POST', body: JSON.stringify(message(NOON).body) });
  await post(consoleEvent('PROBLEM', 1));

  await harness.node.propose([{ kind: 'reducers', version: 12 }]);
  await post(consoleEvent('PROBLEM', 2));
  expect(openIds(harness)).toEqual(['db-1/kernel', 'db-1/kernel/ec-id-2']);

  await post(consoleEvent('RECOVERY', 1));
  expect(openIds(harness)).toEqual(['db-1/kernel/ec-id-2']);
});
