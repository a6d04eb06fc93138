/** A leader that was stopped does not send what its successor has sent. */

import { expect, test } from 'vitest';
import { problemOfStop } from './stopped-leader.ts';

test('at whichever instant between the push and the notification it was stopped', async () => {
  for (let step = 1; step <= 40; step++)
    expect(await problemOfStop(step), `step ${step}`).toBeNull();
});
