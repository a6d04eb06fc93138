/**
 * Simulates members that evaluate Prometheus rules, and checks the laws of the rules' state. A random member makes each
 * evaluation, as if a hand-over never ended. So evaluations are repeated, overtaken, and compared with outdated states.
 *
 * A law is broken if:
 * - an alert fires early, or without an evaluation;
 * - the state differs from the last result of a rule;
 * - a label set does not survive a fault, or is stuck at the end of the run.
 */

import type { Config } from '../../../src/commands/config/config.ts';
import type { AlertingRule, RuleGroup } from '../../../src/commands/config/rule-groups.ts';
import { fingerprint, labelsFrom, labelValue, type Labels } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import {
  indexRules,
  type RuleIndex,
} from '../../../src/projections/fold/sources/prometheus/definitions.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import {
  evaluationCommands,
  type RuleOutcome,
} from '../../../src/projections/views/prometheus/changes.ts';
import {
  activeSets,
  groupStatus,
  presentSets,
  ruleStatus,
} from '../../../src/projections/views/prometheus/views.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Listening } from './listening.ts';

/**
 * The label sets of each rule. `stays` is always in the result, `ends` until the faults end, and `flaps` comes and
 * goes.
 */
const INSTANCES = ['stays', 'ends', 'flaps'] as const;
const FLAP_MS = 4_000;
const FAILURE_SHARE = 0.1;

interface PollersModules {
  readonly cluster: SimulatedCluster;
  readonly listening: Listening;
  readonly count: (condition: string) => void;
}

interface Pending {
  readonly since: number;
  readonly leaders: number;
}

export class RulePollers {
  readonly #index: RuleIndex;
  readonly #seed: number;
  readonly #modules: PollersModules;
  readonly #random: SeededRandom;
  readonly #pending = new Map<string, Pending>();
  #leaders = 0;
  /** The true wall-clock time at which the faults end. */
  #faultsEndAt = Infinity;

  constructor(config: Config, seed: number, modules: PollersModules) {
    this.#index = indexRules(config);
    this.#seed = seed;
    this.#modules = modules;
    this.#random = new SeededRandom(seed ^ 0x9011);
  }

  start(faultyMs: number): void {
    this.#faultsEndAt = this.#modules.cluster.wallMs() + faultyMs;
    for (const group of this.#index.groups.values()) this.#poll(group);
  }

  #poll(group: RuleGroup): void {
    const { cluster } = this.#modules;
    cluster.time.after(group.intervalMs * this.#random.next(), () => this.#poll(group));
    const hosts = cluster.living();
    const node = hosts[Math.floor(this.#random.next() * hosts.length)]?.process?.node;
    if (node === undefined || !node.ready()) return;
    const { state } = node.view();
    const at = Math.floor(node.time().at / group.intervalMs) * group.intervalMs;
    if (at <= (groupStatus(state, group.id)?.evaluatedAt ?? 0)) return;
    const rules = group.rules.map((rule) => this.#outcomeOf(rule, at));
    const outcome = { group: group.id, at, isAnswered: true, rules };
    void node.propose(runToCompletion(evaluationCommands(state, outcome)));
  }

  #outcomeOf(rule: AlertingRule, at: number): RuleOutcome {
    const fails = at < this.#faultsEndAt && this.#random.next() < FAILURE_SHARE;
    const value = String(at % 7);
    const alerts = (fails ? [] : this.#resultAt(rule, at)).map(
      (labels) => [fingerprint(labels), { labels, annotations: ['value', value], value }] as const,
    );
    const error = fails ? 'no answer' : null;
    return { rule: rule.id, error, tookMs: 0, generatorUrl: null, alerts: new Map(alerts) };
  }

  /** Returns the result of a rule's query. As with a real query, the result depends only on the evaluation time. */
  #resultAt({ name }: AlertingRule, at: number): readonly Labels[] {
    const isFaulty = at < this.#faultsEndAt;
    const isUp = new SeededRandom(this.#seed ^ Math.floor(at / FLAP_MS)).next() < 0.6;
    const isPresent = { stays: true, ends: isFaulty, flaps: isFaulty && isUp };
    return INSTANCES.filter((instance) => isPresent[instance]).map((instance) =>
      labelsFrom(Object.entries({ alertname: name, instance })),
    );
  }

  /** Called once for each entry, when the first node folds it. `state` is the current state of that node. */
  applied({ batch, transitions }: AppliedEntry, state: State | undefined): void {
    if (this.#index.rules.size === 0) return;
    const isEvaluation = batch.commands.some(({ kind }) => kind === 'evaluation');
    for (const transition of transitions) {
      if (transition.kind === 'leader') this.#leaders++;
      if (transition.kind === 'ignored' && transition.command === 'evaluation')
        this.#modules.count('evaluation ignored');
      if (!('labels' in transition) || labelValue(transition.labels, 'instance') === '') continue;
      const key = transition.labels.join(' ');
      const hasEnded = transition.kind === 'resolved' || transition.kind === 'alertCleared';
      if (hasEnded && labelValue(transition.labels, 'instance') === 'stays') {
        throw new LawBroken('the state of a rule survives every fault', key);
      }
      if (transition.kind === 'alertPending') {
        this.#pending.set(key, { since: batch.at, leaders: this.#leaders });
      } else if (transition.kind === 'firing') {
        if (!isEvaluation) throw new LawBroken('only an evaluation fires a rule', key);
        this.#fired(key, transition.labels);
      }
    }
    if (isEvaluation && state !== undefined) this.#expectResults(state);
  }

  #fired(key: string, labels: Labels): void {
    const name = labelValue(labels, 'alertname');
    const placed = [...this.#index.rules.values()].find(({ rule }) => rule.name === name);
    const pending = this.#pending.get(key);
    if (placed === undefined || pending === undefined)
      throw new LawBroken('pending comes first', key);
    const changes = this.#leaders - pending.leaders;
    this.#modules.count(changes > 0 ? 'rule fired under another leader' : 'rule fired');
    // Allow one interval for the age of the first evaluation, and one for each change of leader.
    const forMs = placed.rule.forMs - (1 + changes) * placed.group.intervalMs;
    this.#modules.listening.expectListened(key, pending.since, forMs);
  }

  #expectResults(state: State): void {
    for (const [id, { rule }] of this.#index.rules) {
      const row = ruleStatus(state, id);
      if (row?.error !== null) continue;
      const expected = this.#resultAt(rule, row.evaluatedAt).map((labels) => fingerprint(labels));
      const present = Array.from(presentSets(state, id), (set) => set.fingerprint);
      if (present.join() === expected.sort().join()) continue;
      throw new LawBroken('a rule has its last result', `${rule.name} at ${row.evaluatedAt}`);
    }
  }

  /** Returns the first law that does not hold yet at the end of a run, or null if all hold. */
  unsettled(): LawBroken | null {
    const { cluster } = this.#modules;
    const state = cluster.living()[0]?.process?.node.view().state;
    for (const [id, { rule }] of this.#index.rules) {
      const sets = state === undefined ? [] : [...activeSets(state, id)];
      const isNotified = cluster.receivers.notifications.some(
        ({ accepted, firing }) => accepted && firing.includes(`${rule.name}(stays)`),
      );
      if (sets.length === 1 && sets[0]?.phase === 'firing' && isNotified) continue;
      return new LawBroken('no alert of a rule is stuck', rule.name);
    }
    return null;
  }
}
