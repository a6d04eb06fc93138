/**
 * The results of a group's rules as `evaluation` commands: their difference to a state.
 *
 * Promise: pure and in short steps; no command is much larger than {@link COMMAND_LENGTH}, for results of any size.
 */

import type { Evaluation, RuleResult } from '../../commands/evaluation.ts';
import { sameLabels, type Labels } from '../../commands/labels.ts';
import { hasRule } from '../rules.ts';
import { awaitsScrape } from './alerts-series.ts';
import { isHeld, lackingReplicas, withLacking } from './replicas.ts';
import { groupStatus, presentSets, ruleStatus } from './views.ts';
import type { State } from '../state.ts';
import type { Steps } from '../store/steps.ts';

export type RuleAlert = RuleResult['appeared'][number];

export interface RuleOutcome extends Pick<
  RuleResult,
  'rule' | 'error' | 'tookMs' | 'generatorUrl' | 'replicas'
> {
  /** By their fingerprints; none with an error. `lackedBy` names only replicas that gave a result this time. */
  readonly alerts: ReadonlyMap<string, RuleAlert>;
  /** The fingerprints in incomplete answers. Such an answer begins no alert, but shows that these alerts go on. */
  readonly stillSeen?: ReadonlySet<string>;
  /** Why each replica gave no result while another gave one, by its id. It is not recorded. */
  readonly replicaErrors?: ReadonlyMap<string, string>;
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
    // The first result after an edit decides the successors, so it cannot hold alerts. An empty one is left out.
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
    for (const set of presentSets(state, rule)) {
      yield;
      const { annotations, fingerprint, lackedBy: lackedBefore = [] } = set;
      const alert = alerts.get(fingerprint);
      present.add(fingerprint);
      const goesOn =
        set.phase === 'firing' && (endsNothing || stillSeen?.has(fingerprint) === true);
      if (alert === undefined && !goesOn && !isHeld(replicas, lackedBefore)) {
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
