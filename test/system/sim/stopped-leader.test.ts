/** A leader that was stopped does not send what its successor has sent. */

import { expect, test } from 'vitest';
import { thorough } from '../../support/thorough.ts';
import { problemOfStop } from './stopped-leader.ts';

test('at whichever instant between the push and the notification it was stopped', async () => {
  for (let step = 1; step <= 40; step += thorough(1, 3))
    expect(await problemOfStop(step), `step ${step}`).toBeNull();
});
