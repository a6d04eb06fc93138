/**
 * What a reload does to the definitions of the API.
 *
 * Promise: a name that the file has is the file's from that entry on. The others stay, and their routes inherit from the
 * new root.
 */

import type { Config } from '../../commands/config.ts';
import { definitionKey } from '../../commands/definitions.ts';
import type { Steps } from '../store/steps.ts';
import type { MergedConfig, OwnRoutes } from '../tables/config.ts';
import type { Transaction } from '../transaction.ts';
import { countsOf, isInFile } from './lists.ts';
import { RoutePlacer, withoutUnusedRoutes } from './own-routes.ts';
import { withRemaining, type DefinitionsView } from './refusals.ts';

export function definitionsOf(tx: Transaction): DefinitionsView {
  return {
    config: tx.config,
    get: (key) => tx.get('definitions', key),
    all: () => tx.entries('definitions'),
  };
}

/** Removes the rows that `file` takes over, and returns it with the remaining definitions. */
export function* withDefinitions(tx: Transaction, file: Config): Steps<MergedConfig> {
  const applied = tx.config?.command.config;
  if (applied?.defined === undefined) return file;
  const taken = [];
  let remaining = 0;
  for (const [key, { kind, name }] of tx.entries('definitions')) {
    yield;
    if (isInFile(file, kind, name)) taken.push({ key, kind, name });
    else remaining++;
  }
  for (const { key, kind, name } of taken.sort((a, b) => (a.key < b.key ? -1 : 1))) {
    yield;
    tx.remove('definitions', key);
    tx.note({ kind: 'definition', of: kind, name, change: 'taken over', actor: null });
  }
  const placer = new RoutePlacer(file.route, applied.defined.nextRoute);
  const all: OwnRoutes[] = [];
  for (const own of applied.defined.routes) {
    yield;
    const row = tx.get('definitions', definitionKey(own.kind, own.name));
    if (row !== undefined)
      all.push({ ...own, routes: placer.place(row.name, row.routes, own.routes ?? []) });
    // A deleted one may still owe ends. The copy gets nodes under the new root.
    else if (own.routes === null) all.push({ ...own });
  }
  const routes = yield* withoutUnusedRoutes(tx, all);
  if (remaining + routes.length === 0) return file;
  const defined = { ...applied.defined, ofFile: countsOf(file), routes, nextRoute: placer.next };
  return { ...withRemaining(file, applied), defined };
}
