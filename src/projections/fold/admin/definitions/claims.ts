/**
 * Merges a reloaded configuration file with the definitions of the API.
 *
 * If the file has a definition of the same name, the file claims it and owns it from that entry on. The other
 * definitions stay with the API, and their routes inherit from the file's new root route.
 */

import type { ApplyConfig, Config } from '#commands/config/config.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { countsOf, isInFile } from '#state/config/lists.ts';
import { hasRule } from '#state/fold-rules.ts';
import { RouteResolver, withoutUnusedRoutes } from '#state/match/own-routes.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { MergedConfig, OwnRoutes } from '#state/tables/config.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import type { Transaction } from '#state/transaction.ts';
import { fileComparison } from './file-comparison.ts';
import { withRemaining, type DefinitionsView } from './refusals.ts';

/** The most replaced definitions that the warning lists by name. */
export const REPLACED_NAMED_MAX = 100;

export function definitionsOf(tx: Transaction): DefinitionsView {
  return {
    config: tx.config,
    get: (key) => tx.get('definitions', key),
    all: () => tx.entries('definitions'),
    now: tx.at,
    overrides: () => tx.entries('overrides'),
    alerts: () => tx.entries('alerts'),
  };
}

/**
 * Removes the definitions that `file` claims from the API. Returns the file's configuration merged with the remaining
 * definitions.
 */
export function* withDefinitions(
  tx: Transaction,
  file: Config,
  { routeLabels, source }: ApplyConfig,
): Interruptible<MergedConfig> {
  // Clear the warning about replaced definitions only when a different file is loaded, because every member reloads the
  // same file.
  if (tx.facts.replaced !== undefined && source !== tx.config?.command.source) {
    const { replaced: _replaced, ...facts } = tx.facts;
    tx.facts = facts;
  }
  const applied = tx.config?.command.config;
  if (applied?.defined === undefined) return file;
  const claimed: (readonly [key: string, row: DefinitionRow])[] = [];
  let remaining = 0;
  for (const [key, row] of tx.entries('definitions')) {
    yield;
    if (isInFile(file, row.kind, row.name)) claimed.push([key, row]);
    else remaining++;
  }
  if (claimed.length > 0) {
    claimed.sort(([a], [b]) => compareStrings(a, b));
    yield* removeClaimed(tx, claimed, yield* fileComparison(applied, file, routeLabels));
  }
  const resolver = new RouteResolver(file.route, applied.defined.nextRoute);
  const all: OwnRoutes[] = [];
  for (const own of applied.defined.routes) {
    yield;
    const row = tx.get('definitions', definitionKey(own.kind, own.name));
    if (row !== undefined)
      all.push({ ...own, routes: resolver.resolve(own, row.routes, own.routes ?? []) });
    // The groups of a deleted definition may still owe resolutions, so keep its routes. They are copied so that their
    // nodes are rebuilt under the new root.
    else if (own.routes === null) all.push({ ...own });
  }
  const routes = yield* withoutUnusedRoutes(tx, all);
  if (remaining + routes.length === 0) return file;
  const merged = withRemaining(file, applied);
  const ofFile = countsOf(file, merged);
  return { ...merged, defined: { ...applied.defined, ofFile, routes, nextRoute: resolver.next } };
}

function* removeClaimed(
  tx: Transaction,
  claimed: readonly (readonly [key: string, row: DefinitionRow])[],
  isSameInFile: (row: DefinitionRow) => boolean,
): Interruptible<void> {
  const replaced = [];
  for (const [key, row] of claimed) {
    yield;
    const { kind, name } = row;
    const isReplaced = !isSameInFile(row);
    if (isReplaced) replaced.push({ kind, name });
    tx.remove('definitions', key);
    const change = { of: kind, name, change: 'taken over', actor: null } as const;
    tx.note({ kind: 'definition', ...change, ...(isReplaced && { isReplaced }) });
  }
  if (replaced.length === 0 || !hasRule(tx, 'replacedDefinitions')) return;
  const first = replaced.slice(0, REPLACED_NAMED_MAX);
  tx.facts = { ...tx.facts, replaced: { at: tx.at, count: replaced.length, first } };
}
