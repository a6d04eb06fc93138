/** A worker that folds a log with modules that have folded nothing before, and answers with the bytes of each page. */

import { parentPort, workerData } from 'node:worker_threads';

const built = (file) => import(new URL(`../../dist/${file}.js`, import.meta.url).href);
const { decodeBatch, encodeCanonical } = await built('log/codec');
const { INITIAL_STATE } = await built('projections/fold/state/initial');
const { Projection } = await built('projections/fold/projection');
const { pagesOf, storedPage } = await built('projections/fold/state/tables/snapshot-pages');

const projection = new Projection(INITIAL_STATE);
for (const [i, bytes] of workerData.entries()) projection.apply(i + 1, decodeBatch(bytes));
const hex = (page) => Buffer.from(encodeCanonical(storedPage(page))).toString('hex');
// oxlint-disable-next-line unicorn/require-post-message-target-origin -- it is no window
parentPort.postMessage(
  new Map([...pagesOf(projection.state)].map((page) => [page.path, hex(page)])),
);
