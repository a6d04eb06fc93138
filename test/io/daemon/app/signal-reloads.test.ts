/** SIGHUP at a node that is not ready. */

import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { SignalReloads } from '../../../../src/io/daemon/app/config/signal-reloads.ts';
import { KeepingLogger, StandingClock } from '../../connectors/monitors/world.ts';

function daemon() {
  const signals = new EventTarget();
  const clock = new StandingClock();
  const ending = new AbortController();
  const logger = new KeepingLogger();
  const reloads = new SignalReloads(signals, { clock, logger, signal: ending.signal });
  const node = { isReady: false, reloaded: [] as string[] };
  return {
    node,
    ending,
    hangUp: () => signals.dispatchEvent(new Event('reload')),
    start: () =>
      reloads.start({
        reloadOwnFiles: () => node.reloaded.push('own files'),
        isReady: () => node.isReady,
        reloadConfiguration: () => node.reloaded.push('configuration'),
      }),
    pass: async (durationMs: number) => {
      clock.pass(durationMs);
      await setImmediate();
    },
  };
}

it('signals during the start cause one reload of the configuration, however long the start takes', async () => {
  const { hangUp, node, pass, start } = daemon();
  hangUp();
  start();
  await pass(3_600_000);
  hangUp();
  expect(node.reloaded.splice(0)).toEqual(['own files', 'own files']);
  node.isReady = true;
  await pass(1_000);
  expect(node.reloaded.splice(0)).toEqual(['configuration']);
  hangUp();
  expect(node.reloaded).toEqual(['own files', 'configuration']);
});

it('a start without a signal reloads nothing, and a stop ends the wait of a reload', async () => {
  const { ending, hangUp, node, pass, start } = daemon();
  start();
  expect(node.reloaded).toEqual([]);
  hangUp();
  ending.abort();
  node.isReady = true;
  await pass(1_000);
  expect(node.reloaded).toEqual(['own files']);
});
