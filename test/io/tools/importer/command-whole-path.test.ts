/** One short run from the vendor's mock to a page, with the built program. `shows.long.test.ts` has the long runs. */

import { expect, it } from 'vitest';
import { KEYS } from './opsgenie/example.ts';
import { onCallAt, opsgenieMock } from './opsgenie/mock.ts';
import { accountWith } from './support/account-of-today.ts';
import { moveIn, SENDERS } from './support/move-in.ts';

it('after an import, a sender with its old key pages the people whom the vendor has on call', async () => {
  const account = accountWith(['eve', -5, 5]);
  const moved = await moveIn({
    vendor: 'opsgenie',
    mock: opsgenieMock(account),
    token: account.token,
  });

  const paged = await moved.paged(SENDERS.opsgenie(KEYS.prometheus), 2);

  expect(paged).toEqual(['ben@example.com', 'eve@example.com']);
  expect(paged).toEqual(onCallAt(account, 's-platform', Date.now()).toSorted());
});
