/** From the defaults, a provider that refuses the shared credentials of many channels is one trouble. */

import { expect, test } from 'vitest';
import { runGuidedSetup } from '../week/guided.ts';
import { lines, MINUTE, Watch } from './watch.ts';

test('Twilio refuses the token: one quiet message names the cause, for the SMS and calls of all people', async () => {
  const watch = await Watch.withoutSetup();
  await watch.load(watch.team.twilioProvider());
  await runGuidedSetup(watch.harness, watch.team, {});
  await watch.pass(15 * MINUTE);
  watch.team.twilio.intercept = () => [401, { code: 20003, message: 'Authenticate' }];
  watch.every(MINUTE, () => watch.pushes({ alertname: 'DiskFull', severity: 'critical' }));

  const troubles = lines(await watch.pass(12 * MINUTE)).filter((line) => /Trouble/.test(line));

  expect(troubles).toEqual([
    expect.stringMatching(/^ana quiet: \[FIRING:1\] TocsinTrouble.*Twilio refuses the credentials/),
  ]);
});
