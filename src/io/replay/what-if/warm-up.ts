/** How long before its range a what-if begins, so that what waits for its time there has begun in both sides. */

import type { Config, Route } from '../../../commands/config.ts';
import {
  expressionCheckSchema,
  type ExpressionCheck,
} from '../../../commands/expression-checks.ts';
import { parseExpression, type Expression } from '../../../projections/conditions/expression.ts';
import { changedLists, fileCommandOf, withLists } from '../../../projections/definitions/lists.ts';
import type { State } from '../../../projections/state.ts';
import type { MergedConfig } from '../../../projections/tables/config.ts';
import { indexRules } from '../../../projections/prometheus/definitions.ts';
import { PageHashes } from '../../snapshots/root.ts';
import { recordedState, type Recording } from '../recording/recording.ts';
import { stateAt } from '../recording/state-at.ts';
import { definitionEdits, edited, type Wanted } from './changes.ts';
import { editedDefinitions } from './definitions.ts';

const WARM_UP_MS_MAX = 4 * 3_600_000;
/** Enough for the longest window, and a day of `for` or `cooldown` after it. */
const EXPRESSION_WARM_UP_MS_MAX = 52 * 3_600_000;
/** Where the configuration is not known: a usual `for` and a group that waits. */
const WARM_UP_MS = 30 * 60_000;

/**
 * The longest `for`, `missing` and `repeat_interval` of the configurations of both sides, in milliseconds; at most four
 * hours, and 0 for a range that begins with the log. An expression check that B has otherwise begins with empty windows,
 * and gets the time to fill them beyond that limit.
 */
export async function warmUpOf(
  recording: Recording,
  from: number,
  wanted: readonly Wanted[],
): Promise<number> {
  if (from === -Infinity) return 0;
  const manifest = recording.manifests.findLast(({ at }) => at <= from);
  const state =
    manifest === undefined ? null : await recordedState(recording, manifest, new PageHashes());
  const recorded =
    state === null || typeof state === 'string' || state.config === null ? null : state;
  const inForce =
    recorded ??
    (wanted.length === 0 ? null : (await stateAt(recording, { kind: 'time', at: from }))?.state) ??
    null;
  const applied = inForce?.config?.command.config;
  const files = wanted.flatMap((each) => (each.kind === 'config' ? [each.command] : []));
  const ofFiles = files.map((command) => edited(command, wanted).config);
  const ofRecord = inForce === null ? [] : editedConfig(inForce, wanted);
  const longest = [
    recorded === null || applied === undefined ? WARM_UP_MS : longestWait(applied),
    ...[...ofFiles, ...(recorded === null ? [] : ofRecord)].map(longestWait),
  ];
  const unchanged = new Set(applied?.expressionChecks?.map(textOf));
  const memoryMs = [...ofFiles, ...ofRecord]
    .flatMap((config) => config.expressionChecks ?? [])
    .filter((check) => !unchanged.has(textOf(check)))
    .reduce((max, check) => Math.max(max, memoryOf(check)), 0);
  const waitMs = Math.min(WARM_UP_MS_MAX, Math.max(...longest));
  return waitMs + Math.min(EXPRESSION_WARM_UP_MS_MAX, memoryMs);
}

/** The edited file of a state, with the items of those definitions that are edited. */
function editedConfig(state: State, wanted: readonly Wanted[]): readonly Config[] {
  if (state.config === null) return [];
  const file = edited(fileCommandOf(state.config), wanted);
  const changes = editedDefinitions(state, file, definitionEdits(wanted));
  return [withLists(file.config, changedLists(file.config, changes))];
}

/** A configuration out of a snapshot has its keys in another order. */
function textOf(check: ExpressionCheck): string {
  return JSON.stringify(expressionCheckSchema.encode(check, 'check'));
}

/** For how long a reading can have an effect on the alerts of a check. Counted readings are taken to be fresh. */
function memoryOf(check: ExpressionCheck): number {
  const { among, cooldownMs, forMs, keepFiringMs, staleAfterMs, value, when } = check;
  const spans = [value, when].map((text) => (text === null ? 0 : spanOf(parseExpression(text))));
  const countedMs = (among?.readings ?? 1) * staleAfterMs;
  return Math.max(...spans) + countedMs + forMs + keepFiringMs + cooldownMs;
}

function spanOf(node: Expression): number {
  switch (node.kind) {
    case 'input':
    case 'number':
      return 0;
    case 'window':
      return Math.ceil(node.ms * 1.1) + spanOf(node.of);
    case 'missing':
    case 'held':
      return node.ms + spanOf(node.of);
    case 'binary':
      return Math.max(spanOf(node.left), spanOf(node.right));
    case 'not':
    case 'negate':
    case 'abs':
    case 'aggregate':
    case 'default':
      return spanOf(node.of);
  }
}

function longestWait({ checks, defined, monitors, route }: MergedConfig): number {
  const routes = [route, ...(defined?.routes.flatMap((own) => own.routes ?? []) ?? [])];
  const ofRules = [...indexRules({ monitors }).rules.values()].reduce(
    (longest, { group, rule }) =>
      Math.max(longest, rule.forMs + group.intervalMs, rule.keepFiringMs),
    0,
  );
  return checks.reduce(
    (longest, { condition, forMs }) => Math.max(longest, forMs, condition.missingMs),
    routes.reduce((longest, each) => Math.max(longest, longestRepeat(each)), ofRules),
  );
}

function longestRepeat({ repeatIntervalMs, routes }: Route): number {
  return routes.reduce((longest, each) => Math.max(longest, longestRepeat(each)), repeatIntervalMs);
}
