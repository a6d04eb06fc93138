/** The troubles of shards, which meet on the notifying cluster. */

import { expect, test } from 'vitest';
import { placeLabels, placeTexts } from '../../../src/io/base/lib/text/alert-places.ts';
import { troubleRows } from '../../../src/io/service/queries/troubles/reports.ts';
import { REFUSED } from './cases.ts';
import { MINUTE, Watch } from './watch.ts';

test('the same trouble on two shards is two alerts, and each alert names its shard', async () => {
  const alerts = [];
  for (const name of ['a', 'b']) {
    const watch = await Watch.withoutSetup();
    await watch.load(`shard: {name: ${name}, of: [a, b]}`);
    watch.troubles = [REFUSED];
    await watch.pass(MINUTE);
    alerts.push(...troubleRows(watch.harness.node.view().state).map(([, row]) => row.labels));
  }
  expect(placeTexts(alerts, placeLabels(alerts))).toEqual(['refused-sender shard=a', 'shard=b']);
});
