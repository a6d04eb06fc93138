/**
 * Imports the storage of Alertmanager into a new cluster: silences and the notification log.
 *
 * Promise: the files are only read. Records that cannot be read or stored are logged, and do not
 * prevent the start.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { hasRule } from '../../../projections/rules.ts';
import { finished } from '../../../projections/store/steps.ts';
import { clientTime } from '../../http/modules.ts';
import { proposeInTurn } from '../../http/proposals.ts';
import { importCommands } from '../../http/tocsin/import.ts';
import type { NodeHandle } from '../../ports/node.ts';
import type { Logger } from '../../ports/system.ts';
import { readStorage } from './alertmanager-files.ts';

export interface TakeOverOptions {
  /** Alertmanager's `--storage.path`. */
  readonly folder: string;
  readonly classicNames: boolean;
}

/** How often the node checks whether all members can read an import. */
const LOOK_MS = 50;

/** Resolves when all is committed; rejects when `signal` aborts. */
export async function takeOver(
  node: NodeHandle,
  { classicNames, folder }: TakeOverOptions,
  { logger, signal }: { readonly logger: Logger; readonly signal: AbortSignal },
): Promise<void> {
  const stored = await readStorage(folder).catch((error: Error) => error);
  if (stored === null) return;
  if (stored instanceof Error) {
    logger.error('import from Alertmanager failed', { error: stored.message });
    return;
  }
  while (!hasRule(node.view().state, 'imports')) await sleep(LOOK_MS, undefined, { signal });
  const { state } = node.view();
  const rules = {
    classicNames,
    keepsEmptyAnnotations: hasRule(state, 'emptyAnnotations'),
    over: () => undefined,
    now: clientTime(node),
  };
  const { commands, response } = finished(importCommands(stored, rules, state));
  const { groups, refused, silences } = response;
  for (const { id, reason } of refused) {
    logger.error('silence not imported from Alertmanager', { silence: id, reason });
  }
  const proposed = await proposeInTurn(node, commands);
  if (proposed?.ok === false) {
    logger.error('import from Alertmanager incomplete', { error: proposed.message });
  } else logger.info('imported from Alertmanager', { silences, groups });
}
