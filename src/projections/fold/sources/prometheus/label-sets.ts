/**
 * Turns the label sets that a Prometheus rule returns into alerts, applying `for` and `keep_firing_for` as Prometheus
 * does.
 *
 * Rules that produce the same labels share one alert and its transitions. The alert resolves when the last of these
 * rules stops firing it. For speed, each evaluation writes rows directly.
 */

import type { RuleResult } from '#commands/input/evaluation.ts';
import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import { withItem, withoutItem } from '#state/store/sorted-list.ts';
import type { LabelSet, RuleAlert, RuleRow } from '#state/tables/prometheus.ts';
import type { Transaction } from '#state/transaction.ts';
import type { EndCause } from '#state/transitions.ts';
import { keepUnanswered } from '../../alerting/alerts/unreported.ts';
import {
  endAlert,
  fireAlert,
  makePending,
  replaceAlert,
  type SourceAlert,
} from '../../alerting/life-cycle/life-cycle.ts';
import type { ConfiguredRule } from './definitions.ts';
import { isConfirmed, withLacking } from './replicas.ts';
import { firesAtOf } from './rule-time.ts';

/** Updates the label sets of one rule. The caller must store `row` afterwards. */
export class RuleLabelSets {
  readonly #tx: Transaction;
  readonly #configured: ConfiguredRule;
  row: RuleRow;

  constructor(tx: Transaction, configured: ConfiguredRule, row: RuleRow) {
    this.#tx = tx;
    this.#configured = configured;
    this.row = row;
  }

  /** Adds a label set that is in the result, or updates it if the rule already has it. */
  appear(appeared: RuleResult['appeared'][number]): void {
    const { annotations, labels, lackedBy, value } = appeared;
    const key = fingerprint(labels);
    if (this.#own(key) !== undefined) return this.update(key, appeared);
    const { rule } = this.#configured;
    const { clock, evaluatedAt, sets } = this.row;
    const alert: RuleAlert = {
      rule: rule.id,
      phase: 'pending',
      activeAt: evaluatedAt,
      since: clock,
      absentSince: null,
      annotations,
      value,
      ...(lackedBy === undefined ? {} : { lackedBy }),
    };
    const alerts = [...(this.#tx.get('labelSets', key)?.alerts ?? []), alert];
    this.#tx.put('labelSets', key, { labels, alerts });
    this.row = { ...this.row, sets: withItem(sets, key) };
    // After an edit, delay the transition: the label set may still inherit the start time of a predecessor.
    if (this.row.edit === undefined) this.notePending(key);
  }

  /** Records that a new label set is pending, unless another rule already has the same labels. */
  notePending(key: string): void {
    const { alert, labels } = this.at(key);
    if (this.#set(key).alerts.length === 1)
      this.#notePending(labels, alert, firesAtOf(this.#configured, this.row, alert));
  }

  /** Returns the labels and the state of one of the rule's label sets. Throws if the rule does not have it. */
  at(key: string): { readonly labels: Labels; readonly alert: RuleAlert } {
    const alert = this.#own(key);
    if (alert === undefined) throw new Error(`the rule has no label set ${key}`);
    return { labels: this.#set(key).labels, alert };
  }

  #notePending(labels: Labels, { value }: RuleAlert, firesAt: number | null): void {
    makePending(this.#tx, this.#alertWith(labels), { value: finiteValue(value), firesAt });
  }

  #alertWith(labels: Labels): SourceAlert {
    const isEdited = this.row.edit !== undefined;
    return {
      kind: 'rule',
      check: isEdited ? labelValue(labels, 'alertname') : this.#configured.rule.name,
      labels,
    };
  }

  /** Updates a label set that is still in the result. If `annotations` is null, they stay unchanged. */
  update(key: string, updated: Omit<RuleResult['updated'][number], 'fingerprint'>): void {
    const { annotations, lackedBy = [], value } = updated;
    const alert = this.#own(key);
    if (alert === undefined) return;
    const texts = annotations ?? alert.annotations;
    this.#replace(
      key,
      withLacking({ ...alert, absentSince: null, annotations: texts, value }, lackedBy),
    );
  }

  /** Records that a label set is no longer in the result. */
  vanish(key: string): void {
    const alert = this.#own(key);
    if (alert === undefined || alert.absentSince !== null) return;
    if (alert.phase === 'pending' && this.row.edit === undefined) this.end(key, 'recovered');
    else this.#replace(key, { ...alert, absentSince: this.row.clock });
  }

  /** Fires, keeps or ends the alert of a label set. Called for each label set once the whole result has been folded. */
  evaluate(key: string): void {
    const alert = this.#own(key);
    if (alert === undefined) return;
    // If only replicas that are now failing had the label set, nothing shows a recovery, so the label set expires.
    if (this.hasEnded(alert))
      return isConfirmed(this.row, alert) ? this.end(key, 'recovered') : void this.expire(key);
    if (alert.phase === 'pending' && this.row.clock - alert.since < this.#configured.rule.forMs)
      return;
    if (alert.phase !== 'firing' && !isConfirmed(this.row, alert)) return;
    const phase = this.#fire(key, alert);
    if (phase !== alert.phase) this.#replace(key, { ...alert, phase });
  }

  /**
   * Ends a label set that nothing confirms any more, unless an unanswered page keeps its alert firing. Returns when to try
   * again, or Infinity if the label set has ended.
   */
  expire(key: string): number {
    const firing = this.#set(key).alerts.filter(({ phase }) => phase === 'firing');
    const isOnlySource = firing.length === 1 && firing[0] === this.#own(key);
    const keptUntil = isOnlySource ? keepUnanswered(this.#tx, key) : 0;
    if (keptUntil === 0) this.end(key, 'expired');
    return keptUntil || Infinity;
  }

  /** Whether a label set has left the result, and `keep_firing_for` no longer keeps it firing. */
  hasEnded({ absentSince, phase }: RuleAlert): boolean {
    if (absentSince === null) return false;
    return (
      phase === 'pending' || this.row.clock - absentSince >= this.#configured.rule.keepFiringMs
    );
  }

  /** Gives a successor the start time of its predecessor, so that `for` does not start again. */
  keepTime(key: string, predecessor: RuleAlert): void {
    const { alert } = this.at(key);
    if (predecessor.since >= alert.since) return;
    this.#replace(key, { ...alert, activeAt: predecessor.activeAt, since: predecessor.since });
  }

  /** Fires a label set without waiting for `for`, because the alert that it replaces is firing. */
  fireAsSuccessor(key: string, predecessor: Labels): void {
    const { alert } = this.at(key);
    if (alert.phase === 'firing') return;
    this.#replace(key, { ...alert, phase: this.#fire(key, alert, this.#alertWith(predecessor)) });
  }

  /**
   * Removes a label set from the rule, and ends its alert unless another rule has it too. If one of `successors` is
   * firing, the alert ends as `replaced`.
   */
  end(key: string, cause: EndCause, successors: readonly string[] = []): void {
    const alert = this.#own(key);
    if (alert === undefined) return;
    const tx = this.#tx;
    const { alerts, labels } = this.#set(key);
    const others = alerts.filter((each) => each !== alert);
    if (others.length === 0) tx.remove('labelSets', key);
    else tx.put('labelSets', key, { labels, alerts: others });
    this.row = { ...this.row, sets: withoutItem(this.row.sets, key) };
    const [other] = others;
    if (alert.phase !== 'firing') {
      if (other === undefined) endAlert(tx, this.#alertWith(labels), alert.phase, cause);
    } else if (!others.some(({ phase }) => phase === 'firing')) {
      if (successors.length > 0) replaceAlert(tx, this.#alertWith(labels), successors);
      else endAlert(tx, this.#alertWith(labels), 'firing', cause);
      if (other !== undefined) this.#notePending(labels, other, null);
    }
  }

  /**
   * Fires or defers the alert. If several rules produce these labels, the first rule that fires supplies the
   * annotations.
   */
  #fire(key: string, alert: RuleAlert, continues?: SourceAlert): 'deferred' | 'firing' {
    const tx = this.#tx;
    const { alerts, labels } = this.#set(key);
    const first = alerts.find((each) => each === alert || each.phase === 'firing') ?? alert;
    if (first !== alert && tx.get('alerts', key)?.resolved === false) return 'firing';
    const { evaluatedAt, generatorUrl } = this.row;
    const phase = alerts.every((each) => each.phase === 'pending') ? 'pending' : 'deferred';
    return fireAlert(tx, this.#alertWith(labels), phase, {
      annotations: first.annotations,
      generatorUrl,
      value: finiteValue(first.value) ?? 0,
      startsAt: Math.min(evaluatedAt, tx.at),
      continues,
    });
  }

  #set(key: string): LabelSet {
    const set = this.#tx.get('labelSets', key);
    if (set === undefined) throw new Error(`there is no label set ${key}`);
    return set;
  }

  #own(key: string): RuleAlert | undefined {
    const { id } = this.#configured.rule;
    return this.#tx.get('labelSets', key)?.alerts.find(({ rule }) => rule === id);
  }

  #replace(key: string, alert: RuleAlert): void {
    const { alerts, labels } = this.#set(key);
    const replaced = alerts.map((each) => (each.rule === alert.rule ? alert : each));
    this.#tx.put('labelSets', key, { labels, alerts: replaced });
  }
}

/** Parses a sample value. Returns null for `NaN` and the infinities, which the state cannot hold. */
export function finiteValue(value: string): number | null {
  const number = Number(value);
  // Adding 0 turns -0 into 0, so that zero has a single encoding.
  return Number.isFinite(number) ? number + 0 : null;
}
