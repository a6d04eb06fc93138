/**
 * Computes the warm-up: how long before its range a what-if starts. Waits that end inside the range, such as `for`,
 * must have begun in both folds.
 */

import type { Config, Route } from '#commands/config/config.ts';
import { expressionCheckSchema, type ExpressionCheck } from '#commands/config/expression-checks.ts';
import { parseExpression, type Expression } from '#fold/sources/conditions/expression.ts';
import { indexRules } from '#fold/sources/prometheus/definitions.ts';
import { changedLists, fileCommandOf, withLists } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import type { MergedConfig } from '#state/tables/config.ts';
import { PageHashes } from '#storage/snapshots/root.ts';
import { stateAt } from '../reader/state-at.ts';
import { recordedState, type Recording } from '../recording/recording.ts';
import { definitionEdits, applyEdits, type RequestedChange } from './changes.ts';
import { editedDefinitions } from './definitions.ts';

const WARM_UP_MS_MAX = 4 * 3_600_000;
/**
 * The longest extra warm-up for expression checks: enough for the longest window, plus a day of `for` or `cooldown`.
 */
const EXPRESSION_WARM_UP_MS_MAX = 52 * 3_600_000;
/** The warm-up if the configuration is unknown. It covers a typical `for` plus the wait of a group. */
const WARM_UP_MS = 30 * 60_000;

/**
 * Returns the warm-up in milliseconds: the longest `for`, `missing` or `repeat_interval` in the configurations of both
 * sides, at most four hours. It is 0 if the range starts with the log. A changed expression check starts with empty
 * windows, so the time to fill them is added, even beyond four hours.
 */
export async function warmUpOf(
  recording: Recording,
  from: number,
  wanted: readonly RequestedChange[],
): Promise<number> {
  if (from === -Infinity) return 0;
  const manifest = recording.manifests.findLast(({ at }) => at <= from);
  const state =
    manifest === undefined
      ? null
      : await recordedState(recording, manifest, new PageHashes(), ['config', 'definitions']);
  const recorded =
    state === null || typeof state === 'string' || state.config === null ? null : state;
  const inForce =
    recorded ??
    (wanted.length === 0 ? null : (await stateAt(recording, { kind: 'time', at: from }))?.state) ??
    null;
  const applied = inForce?.config?.command.config;
  const files = wanted.flatMap((each) => (each.kind === 'config' ? [each.command] : []));
  const ofFiles = files.map((command) => applyEdits(command, wanted).config);
  const ofRecord = inForce === null ? [] : editedConfig(inForce, wanted);
  const longest = [
    ...wanted.map((each) => (each.kind === 'longer for' ? each.extraMs : 0)),
    recorded === null || applied === undefined ? WARM_UP_MS : longestWait(applied),
    ...[...ofFiles, ...(recorded === null ? [] : ofRecord)].map(longestWait),
  ];
  const unchanged = new Set(applied?.expressionChecks?.map(canonicalText));
  const memoryMs = [...ofFiles, ...ofRecord]
    .flatMap((config) => config.expressionChecks ?? [])
    .filter((check) => !unchanged.has(canonicalText(check)))
    .reduce((max, check) => Math.max(max, memoryOf(check)), 0);
  const waitMs = Math.min(WARM_UP_MS_MAX, Math.max(...longest));
  return waitMs + Math.min(EXPRESSION_WARM_UP_MS_MAX, memoryMs);
}

/** Returns the configuration file of a state with the requested edits, plus the definitions that these edits change. */
function editedConfig(state: State, wanted: readonly RequestedChange[]): readonly Config[] {
  if (state.config === null) return [];
  const file = applyEdits(fileCommandOf(state.config), wanted);
  const changes = [
    ...wanted.flatMap((each) => (each.kind === 'definitions' ? each.puts : [])),
    ...editedDefinitions(state, file, definitionEdits(wanted)),
  ];
  return [withLists(file.config, changedLists(file.config, changes))];
}

/**
 * Returns a canonical string for a check. Plain JSON would not do, because a configuration from a snapshot has its keys
 * in another order.
 */
export function canonicalText(check: ExpressionCheck): string {
  return JSON.stringify(expressionCheckSchema.encode(check, 'check'));
}

/**
 * Returns how long a reading can affect the alerts of a check. For `among`, it assumes that readings arrive before they
 * go stale. A written `step` adds the two steps for which a new instance waits, and a step closes up to `delay` late.
 */
export function memoryOf(check: ExpressionCheck): number {
  const { among, cooldownMs, forMs, keepFiringMs, staleAfterMs, value, when } = check;
  const spans = [value, when].map((text) => (text === null ? 0 : spanOf(parseExpression(text))));
  const { stepMs = 0, delayMs = 1.5 * stepMs } = check;
  const countedMs = (among?.readings ?? 1) * Math.max(staleAfterMs, stepMs);
  const waitingMs = 2 * stepMs + Math.ceil(delayMs);
  return Math.max(...spans) + countedMs + waitingMs + forMs + keepFiringMs + cooldownMs;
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
