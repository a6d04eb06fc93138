/**
 * Imports the silences and sent notifications that were in the data directory before this node existed. There are two
 * sources: Alertmanager's storage, which goes into a new cluster, and the data that a merge has set aside.
 *
 * Each source is imported once, so a silence that is expired later does not come back. The files are only read. Records
 * that cannot be read or stored are logged, and do not prevent the start.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { proposeInTurn } from '#base/lib/proposals.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { clientTime } from '../../http/modules.ts';
import { importCommands } from '../../http/tocsin/import.ts';
import { carryOver, type CarryOverModules } from '../merge/carry-over.ts';
import type { DaemonOptions } from '../options.ts';
import type { Storage } from './storage.ts';

type ImportOptions = Pick<DaemonOptions, 'classicNames' | 'dataDirectory'>;

/** How often an import checks whether the node is ready. */
const POLL_MS = 50;

export function hasPendingImports({ file, merges }: Storage): boolean {
  return file.facts.takesOver === true || merges.some(({ step }) => step !== 'done');
}

/** Runs the pending imports, and resolves when they are committed. Rejects if `signal` aborts. */
export async function runImports(
  storage: Storage,
  options: ImportOptions,
  modules: CarryOverModules,
): Promise<void> {
  if (storage.file.facts.takesOver === true) {
    await importAlertmanager(options, modules);
    await storage.file.change({ takesOver: false });
  }
  for (const merge of storage.merges.filter(({ step }) => step !== 'done')) {
    await carryOver(merge, modules);
    await storage.completeMerge(merge);
  }
}

async function importAlertmanager(
  { classicNames, dataDirectory: folder }: ImportOptions,
  { logger, node, signal }: CarryOverModules,
): Promise<void> {
  // Loaded on use, because protobufjs takes memory and few nodes ever need it.
  const { readStorage } = await import('./alertmanager-files.ts');
  const stored = await readStorage(folder).catch((error: Error) => error);
  if (stored === null) return;
  if (stored instanceof Error) {
    logger.error('import from Alertmanager failed', { error: stored.message });
    return;
  }
  while (!node.ready()) await sleep(POLL_MS, undefined, { signal });
  const { state } = node.view();
  const rules = { classicNames, over: () => undefined, now: clientTime(node) };
  const { commands, response } = runToCompletion(importCommands(stored, rules, state));
  const { groups, refused, silences } = response;
  for (const { id, reason } of refused) {
    logger.error('silence not imported from Alertmanager', { silence: id, reason });
  }
  const proposed = await proposeInTurn(node, commands);
  if (proposed?.ok === false) {
    logger.error('import from Alertmanager incomplete', { error: proposed.message });
  } else logger.info('imported from Alertmanager', { silences, groups });
}
