/** A member still closes the alerts that an earlier release has opened under other ids. */

import { expect, it } from 'vitest';
import { intake } from '../../../connectors/intakes/fixtures.ts';
import { FORMER } from '../../../connectors/intakes/former-events.ts';
import { consoleEvent, type Sent } from '../../../connectors/intakes/kind-bodies.ts';
import { NOON, openHarness } from '../harness.ts';
import { openIds, WEBHOOK } from './harness.ts';

it("closes an event of Checkmk's Event Console that was opened under its former id", async () => {
  const harness = await openHarness({}, { intakes: [intake()] });
  const post = (message: Sent) =>
    harness.request(WEBHOOK, { method: 'POST', body: JSON.stringify(message(NOON).body) });
  const events = [FORMER.consoleEvent()];
  harness.node.fold([{ kind: 'intake', intake: 'zabbix', format: 'oncall', events }]);

  await post(consoleEvent('PROBLEM', 2));
  expect(openIds(harness)).toEqual(['db-1/kernel', 'db-1/kernel/ec-id-2']);

  await post(consoleEvent('RECOVERY', 1));
  expect(openIds(harness)).toEqual(['db-1/kernel/ec-id-2']);
});
