/** `--config-auto-reload` on real files, with a clock that the test moves. */

import { mkdir, rename, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  fileStamp,
  POLL_MS,
  RETRY_MS,
  startAutoReload,
} from '../../../../src/io/daemon/app/config/auto-reload.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { scratch } from '../../../system/blackbox/program.ts';

/** Tells when a poll has ended, which is when it sets the timer of the next. */
class PollClock extends HandClock {
  #onTimer: () => void = () => undefined;

  override after(delayMs: number, run: () => void): () => void {
    this.#onTimer();
    return super.after(delayMs, run);
  }

  async poll(times: number): Promise<void> {
    for (let done = 0; done < times; done++) {
      await new Promise<void>((resolve) => {
        this.#onTimer = resolve;
        this.advance(POLL_MS);
      });
    }
  }
}

async function watched() {
  const folder = await scratch();
  let version = 0;
  // A kubelet updates a volume in this way.
  const replace = async (): Promise<void> => {
    const name = `version-${version++}`;
    await mkdir(path.join(folder, name));
    await writeFile(path.join(folder, name, 'tocsin.yml'), name);
    await symlink(name, path.join(folder, 'next'));
    await rename(path.join(folder, 'next'), path.join(folder, 'data'));
  };
  await replace();
  const file = path.join(folder, 'data/tocsin.yml');
  const clock = new PollClock(0);
  const node = { isReady: true, isApplied: true, accepts: true, reloads: 0 };
  const reload = (): Promise<{ ok: boolean }> => {
    node.reloads++;
    return Promise.resolve({ ok: node.accepts });
  };
  const stamp = await fileStamp(file);
  const state = { isReady: () => node.isReady, isApplied: () => node.isApplied };
  const rules: string[] = [];
  const otherFiles = (): Promise<readonly string[]> => Promise.resolve(rules);
  onTestFinished(startAutoReload({ file, otherFiles, stamp, clock, reload, ...state }));
  return { clock, folder, node, replace, rules };
}

it('reloads once for a change, when the file has stopped changing', async () => {
  const { clock, node, replace } = await watched();
  await clock.poll(3);
  await replace();
  await clock.poll(1);
  await replace();
  await clock.poll(1);
  expect(node.reloads).toBe(0);
  await clock.poll(RETRY_MS / POLL_MS + 2);
  expect(node.reloads).toBe(1);
});

it('reloads when a rule file is added or changed', async () => {
  const { clock, folder, node, rules } = await watched();
  const file = path.join(folder, 'rules.yml');
  await writeFile(file, 'groups:');
  rules.push(file);
  await clock.poll(3);
  expect(node.reloads).toBe(1);
  await writeFile(file, 'groups: []');
  await clock.poll(3);
  expect(node.reloads).toBe(2);
});

it('applies the file of the start once, if the cluster has another configuration', async () => {
  const { clock, node } = await watched();
  node.isApplied = false;
  await clock.poll(RETRY_MS / POLL_MS + 2);
  expect(node.reloads).toBe(1);
});

it('waits until the node is ready', async () => {
  const { clock, node, replace } = await watched();
  node.isReady = false;
  await replace();
  await clock.poll(4);
  expect(node.reloads).toBe(0);
  node.isReady = true;
  await clock.poll(1);
  expect(node.reloads).toBe(1);
});

it('tries a refused file again each minute, until it is applied', async () => {
  const { clock, node, replace } = await watched();
  node.accepts = false;
  await replace();
  await clock.poll(RETRY_MS / POLL_MS + 1);
  expect(node.reloads).toBe(1);
  node.accepts = true;
  await clock.poll((2 * RETRY_MS) / POLL_MS + 2);
  expect(node.reloads).toBe(2);
});
