/** How much of `--finalize-after` is left at a start. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { NodeFile } from '../../../../src/io/daemon/app/data/node-file.ts';
import { finalizeInMs } from '../../../../src/io/daemon/app/data/release-time.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';

test('the time survives restarts, and begins anew after another release or a wrong clock', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'tocsin-release-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const open = () => NodeFile.open({ directory, copies: directory }, { nodeId: 'n1', starts: 1 });

  expect(await finalizeInMs(await open(), null, 1_000)).toBeNull();
  expect(await finalizeInMs(await open(), 500, 1_200)).toBe(300);
  expect(await finalizeInMs(await open(), 500, 1_600)).toBe(-100);
  await (await open()).change({ release: { reducersMax: REDUCERS_MAX - 1, since: 1_000 } });
  expect(await finalizeInMs(await open(), 500, 2_000)).toBe(500);
  expect(await finalizeInMs(await open(), 500, 100)).toBe(500);
});
