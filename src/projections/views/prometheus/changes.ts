/**
 * Converts the results of a Prometheus rule group into `evaluation` commands, which hold only the differences from the
 * current state.
 *
 * The conversion is pure, and yields often. However large a result is, no command is much larger than
 * {@link COMMAND_LENGTH}.
 */

import type { Evaluation, RuleResult } from '#commands/input/evaluation.ts';
import { sameLabels, type Labels } from '#commands/labels.ts';
import { awaitsReplica, lackingReplicas, withLacking } from '#fold/sources/prometheus/replicas.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { awaitsScrape } from './alerts-series.ts';
import { groupStatus, presentSets, ruleStatus } from './views.ts';

export type RuleAlert = RuleResult['appeared'][number];

export interface RuleOutcome extends Pick<
  RuleResult,
  'rule' | 'error' | 'tookMs' | 'generatorUrl' | 'replicas'
> {
  /**
   * The label sets in the result, by fingerprint; empty if there is an error. Their `lackedBy` lists only replicas that
   * answered this time.
   */
  readonly alerts: ReadonlyMap<string, RuleAlert>;
  /** The fingerprints found in partial responses. A partial response starts no alert, but keeps these alerts firing. */
  readonly stillSeen?: ReadonlySet<string>;
  /** The error of each replica that failed while another one answered, by replica id. It is not written to the log. */
  readonly replicaErrors?: ReadonlyMap<string, string>;
}

export interface GroupOutcome extends Pick<Evaluation, 'group' | 'at' | 'isAnswered'> {
  readonly rules: readonly RuleOutcome[];
}

/**
 * The target size of one command, in characters. A command is encoded and decoded without yielding, which takes about
 * ten milliseconds at this size.
 */
const COMMAND_LENGTH = 262_144;
/** The estimated size of a rule or a label set in a command, excluding its strings. */
const ITEM_LENGTH = 64;

interface OpenResult extends Omit<RuleResult, 'appeared' | 'updated' | 'vanished' | 'hasMore'> {
  readonly appeared: RuleAlert[];
  readonly updated: RuleResult['updated'][number][];
  readonly vanished: string[];
  hasMore: boolean;
}

/**
 * Returns the commands for one evaluation of a rule group, to be appended in order. The list is empty if the state
 * already has a later evaluation.
 */
export function* evaluationCommands(
  state: State,
  outcome: GroupOutcome,
): Interruptible<readonly Evaluation[]> {
  const { at, group, isAnswered } = outcome;
  const previousAt = groupStatus(state, group)?.evaluatedAt ?? 0;
  if (previousAt > at) return [];
  let results: OpenResult[] = [];
  const parts = [results];
  let length = 0;
  const recordsReplicas = hasRule(state, 'ruleReplicas');
  for (const {
    alerts,
    error,
    generatorUrl,
    replicas = [],
    rule,
    stillSeen,
    tookMs,
  } of outcome.rules) {
    const isEarly = error === null && awaitsScrape(state, rule, at);
    const isEdited = ruleStatus(state, rule)?.edit !== undefined;
    // The result may be incomplete. After an edit it cannot be used to keep alerts firing, because the first result
    // determines their successors. So skip it if it is empty.
    if (isEarly && isEdited && alerts.size === 0) continue;
    const endsNothing = isEarly && !isEdited;
    const recorded = recordsReplicas && replicas.length > 0 ? { replicas } : {};
    const isKnown = generatorUrl === ruleStatus(state, rule)?.generatorUrl;
    const open = (): OpenResult => {
      if (length > COMMAND_LENGTH) {
        [results, length] = [[], 0];
        parts.push(results);
      }
      const head = { rule, error, tookMs, generatorUrl: isKnown ? null : generatorUrl };
      const opened = {
        ...head,
        ...recorded,
        appeared: [],
        updated: [],
        vanished: [],
        hasMore: false,
      };
      length += ITEM_LENGTH + lengthOf([error ?? '', head.generatorUrl ?? '']);
      results.push(opened);
      return opened;
    };
    let result = open();
    /**
     * Returns the result to which the next label set is added, starting a new command if the current one is full.
     * `texts` are the label set's strings.
     */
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
    for (const set of presentSets(state, rule)) {
      yield;
      const { annotations, fingerprint, lackedBy: lackedBefore = [] } = set;
      const alert = alerts.get(fingerprint);
      present.add(fingerprint);
      const goesOn =
        set.phase === 'firing' && (endsNothing || stillSeen?.has(fingerprint) === true);
      if (alert === undefined && !goesOn && !awaitsReplica(replicas, lackedBefore)) {
        next().vanished.push(fingerprint);
        continue;
      }
      const { annotations: texts, value } = alert ?? set;
      const changed = sameLabels(texts, annotations) ? null : texts;
      const lackedBy = recordsReplicas ? lackingReplicas(replicas, alert, lackedBefore) : [];
      if (changed === null && value === set.value && sameLabels(lackedBy, lackedBefore)) continue;
      const update = { fingerprint, annotations: changed, value };
      next(changed ?? [], lackedBy).updated.push(withLacking(update, lackedBy));
    }
    const all = replicas.map(({ id }) => id);
    for (const [fingerprint, alert] of alerts) {
      yield;
      if (present.has(fingerprint)) continue;
      const lackedBy = recordsReplicas ? lackingReplicas(replicas, alert, all) : [];
      next(alert.labels, alert.annotations, lackedBy).appeared.push(withLacking(alert, lackedBy));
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
