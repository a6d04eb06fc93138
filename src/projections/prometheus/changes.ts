/**
 * The results of a group's rules as `evaluation` commands: their difference to a state.
 *
 * Promise: pure and in short steps; no command is much larger than {@link COMMAND_LENGTH}, for results of any size.
 */

import type { Evaluation, RuleResult } from '../../commands/evaluation.ts';
import { sameLabels, type Labels } from '../../commands/labels.ts';
import { groupStatus, presentSets, ruleStatus } from './views.ts';
import type { State } from '../state.ts';
import type { Steps } from '../store/steps.ts';

export type RuleAlert = RuleResult['appeared'][number];

export interface RuleOutcome extends Pick<
  RuleResult,
  'rule' | 'error' | 'tookMs' | 'generatorUrl'
> {
  /** By their fingerprints; none with an error. */
  readonly alerts: ReadonlyMap<string, RuleAlert>;
}

export interface GroupOutcome extends Pick<Evaluation, 'group' | 'at' | 'isAnswered'> {
  readonly rules: readonly RuleOutcome[];
}

/** Characters of one command: it is encoded and decoded at once, in some ten milliseconds. */
const COMMAND_LENGTH = 262_144;
/** What a rule or a label set takes besides its texts. */
const ITEM_LENGTH = 64;

interface OpenResult extends Omit<RuleResult, 'appeared' | 'updated' | 'vanished' | 'hasMore'> {
  readonly appeared: RuleAlert[];
  readonly updated: RuleResult['updated'][number][];
  readonly vanished: string[];
  hasMore: boolean;
}

/** To be appended in their order. None if the state has a later evaluation. */
export function* evaluationCommands(
  state: State,
  outcome: GroupOutcome,
): Steps<readonly Evaluation[]> {
  const { at, group, isAnswered } = outcome;
  const previousAt = groupStatus(state, group)?.evaluatedAt ?? 0;
  if (previousAt > at) return [];
  let results: OpenResult[] = [];
  const parts = [results];
  let length = 0;
  for (const { alerts, error, generatorUrl, rule, tookMs } of outcome.rules) {
    const isKnown = generatorUrl === ruleStatus(state, rule)?.generatorUrl;
    const open = (): OpenResult => {
      if (length > COMMAND_LENGTH) {
        [results, length] = [[], 0];
        parts.push(results);
      }
      const head = { rule, error, tookMs, generatorUrl: isKnown ? null : generatorUrl };
      const opened = { ...head, appeared: [], updated: [], vanished: [], hasMore: false };
      length += ITEM_LENGTH + lengthOf([error ?? '', head.generatorUrl ?? '']);
      results.push(opened);
      return opened;
    };
    let result = open();
    /** The result that takes a further label set with these texts. */
    const next = (...texts: readonly Labels[]): OpenResult => {
      if (length > COMMAND_LENGTH) {
        result.hasMore = true;
        result = open();
      }
      length += texts.reduce((sum, list) => sum + lengthOf(list), ITEM_LENGTH);
      return result;
    };
    if (error !== null) continue;
    const present = new Set<string>();
    for (const { annotations, fingerprint, value } of presentSets(state, rule)) {
      yield;
      const alert = alerts.get(fingerprint);
      present.add(fingerprint);
      if (alert === undefined) {
        next().vanished.push(fingerprint);
        continue;
      }
      const changed = sameLabels(alert.annotations, annotations) ? null : alert.annotations;
      if (changed === null && alert.value === value) continue;
      next(changed ?? []).updated.push({ fingerprint, annotations: changed, value: alert.value });
    }
    for (const [fingerprint, alert] of alerts) {
      yield;
      if (!present.has(fingerprint)) next(alert.labels, alert.annotations).appeared.push(alert);
    }
  }
  return parts.map((part, i) => ({
    kind: 'evaluation',
    group,
    at,
    previousAt: i === 0 ? previousAt : at,
    isAnswered,
    results: part,
  }));
}

function lengthOf(texts: readonly string[]): number {
  return texts.reduce((sum, text) => sum + text.length + 3, 0);
}
