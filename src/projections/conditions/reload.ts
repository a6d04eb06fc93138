/**
 * What a reload does to expression checks.
 *
 * Promise: an unchanged check keeps all its rows and timers. A changed one keeps its windows if its inputs and expressions
 * are the same. A pending or firing alert goes on wherever the new configuration has one with its labels, also between a
 * plain check and an expression check; the next reading is judged by the new condition.
 */

import type { Check } from '../../commands/config.ts';
import type { ExpressionCheck } from '../../commands/expression-checks.ts';
import { fingerprint, labelValue, sameLabels, type Labels } from '../../commands/labels.ts';
import { endAlert } from '../life-cycle/life-cycle.ts';
import { alertLabels } from '../match/checks.ts';
import { gapsSince, listeningTime } from '../series/gaps.ts';
import { seriesName } from '../series/series-ids.ts';
import { adoptBreach } from '../series/breaches.ts';
import { requireSeries, watchers } from '../series/series.ts';
import { LargeMap } from '../store/large-map.ts';
import { listChanges } from '../store/list-changes.ts';
import { EMPTY_LIST, itemsOf } from '../store/sorted-list.ts';
import type { Steps } from '../store/steps.ts';
import {
  newInstance,
  type Instance,
  type LevelAlert,
  type NamedInstance,
  type Track,
} from '../tables/conditions.ts';
import type { Breach } from '../tables/series.ts';
import type { Transaction } from '../transaction.ts';
import {
  checkWithId,
  isSameData,
  requiredSeries,
  type CompiledExpressionCheck,
  type ExpressionChecks,
  type Feed,
} from './compiled-checks.ts';
import { silentSince } from './evaluation.ts';
import { clearTimerOf, instanceTimer, trackTimer } from './instance-timers.ts';
import { fireLevel, labelsOf, lowestBits, QUIET, type Subject } from './levels.ts';
import { ensureInstance, instanceKey, subjectOf } from './named-instances.ts';
import { startTrack, subjectOfSeries } from './tracks.ts';
import { emptySamples } from './windows.ts';

/** An alert whose check was changed or removed, until another check takes it. */
interface Orphan {
  readonly check: string;
  readonly labels: Labels;
  readonly alert: LevelAlert;
  /** From when its `missing` counted, if it was in breach under one. */
  readonly missingFrom: number | null;
}

export class ConditionsReload {
  readonly #tx: Transaction;
  readonly #before: ExpressionChecks;
  readonly #after: ExpressionChecks;
  /** The series of the checks that differ; null where all are read. */
  readonly #series: readonly number[] | null;
  /** The new and the changed checks. */
  readonly #started: readonly CompiledExpressionCheck[];
  /** The removed ones, and the changed ones as they were. */
  readonly #stopped: readonly CompiledExpressionCheck[];
  readonly #startedNames: ReadonlySet<string>;
  readonly #keepWindows = new Set<CompiledExpressionCheck>();
  /** By fingerprint. */
  readonly #orphans = new LargeMap<string, Orphan>();
  readonly #earlierInstances = new LargeMap<string, Instance>();

  constructor(
    tx: Transaction,
    before: ExpressionChecks,
    after: ExpressionChecks,
    series: readonly number[] | null = null,
  ) {
    this.#tx = tx;
    this.#series = series;
    this.#before = before;
    this.#after = after;
    const { added, removed } = listChanges(before.all, after.all);
    this.#started = added.filter(({ id }) => !this.#isUnchanged(id));
    this.#stopped = removed.filter(({ id }) => !this.#isUnchanged(id));
    this.#startedNames = new Set(this.#started.map(({ check }) => check.name));
  }

  /** Takes the breach of a removed plain check, if an expression check may continue it. */
  takesBreach(check: Check, series: number, breach: Breach): boolean {
    if (!this.#startedNames.has(check.name)) return false;
    const { facts } = this.#tx;
    const { firesAt, since } = breach;
    const { kind, missingMs } = check.condition;
    const value =
      (kind === 'missing' ? undefined : this.#tx.rowAt('values', series)) ?? breach.value;
    const labels = alertLabels(check, seriesName(this.#tx, series));
    const phase = firesAt === 0 ? 'firing' : 'pending';
    const changedAt = listeningTime(facts, since) + gapsSince(facts, since);
    const alert = { level: 0, ...QUIET, phase, isInBreach: true, changedAt, since, value } as const;
    const missingFrom = kind === 'missing' ? changedAt - missingMs : null;
    this.#orphans.set(fingerprint(labels), { check: check.name, labels, alert, missingFrom });
    return true;
  }

  get hasChanges(): boolean {
    return this.#started.length > 0 || this.#before.byId.size !== this.#after.byId.size;
  }

  *run(): Steps<void> {
    yield* this.#stopInstances();
    yield* this.#stopTracks();
    for (const compiled of this.#started) {
      yield;
      if (this.#hasSameFormula(compiled)) this.#keepWindows.add(compiled);
      if (compiled.check.isNamed) ensureInstance(this.#tx, compiled, []);
    }
    yield* this.#startTracks();
    yield* this.#continueInstances();
    yield* this.#settleOrphans();
  }

  #isUnchanged(id: number): boolean {
    return this.#before.byId.get(id) === this.#after.byId.get(id);
  }

  #hasSameFormula({ id, check }: CompiledExpressionCheck): boolean {
    const before = this.#before.byId.get(id)?.check;
    const formulaOf = ({ inputs, value, when }: ExpressionCheck) => [inputs, value, when];
    return before !== undefined && isSameData(formulaOf(before), formulaOf(check));
  }

  #orphan(subject: Subject, instance: Instance): void {
    const { check, formula } = subject.compiled;
    for (const alert of instance.alerts) {
      const labels = labelsOf(subject, alert);
      const missingFrom = formula.usesMissing && alert.isInBreach ? silentSince(instance) : null;
      this.#orphans.set(fingerprint(labels), { check: check.name, labels, alert, missingFrom });
    }
  }

  *#stopInstances(): Steps<void> {
    const tx = this.#tx;
    for (const entry of this.#series === null ? tx.walk('instances') : this.#changedInstances()) {
      yield* tx.pauseAmong('foldTimers');
      if (entry === undefined || this.#isUnchanged(entry[1].checkId)) continue;
      const [key, row] = entry;
      this.#orphan(subjectOf(checkWithId(this.#before, row.checkId), row), row);
      this.#earlierInstances.set(key, row);
      clearTimerOf(tx, instanceTimer(key), row);
      tx.remove('instances', key);
    }
  }

  *#changedInstances(): Generator<readonly [string, NamedInstance] | undefined> {
    for (const { check, id } of this.#stopped) {
      if (!check.isNamed) continue;
      const shared = instanceKey(id, []);
      const listed = this.#tx.get('instances', shared)?.instances ?? EMPTY_LIST;
      for (const key of [shared, ...itemsOf(listed)]) {
        const row = this.#tx.get('instances', key);
        yield row === undefined ? undefined : [key, row];
      }
    }
  }

  *#stopTracks(): Steps<void> {
    const tx = this.#tx;
    for (const row of tx.rowsAmong('tracks', this.#series)) {
      yield* tx.pauseAmong('foldTimers');
      if (row === undefined) continue;
      const [id, tracks] = row;
      for (const { checkId, instance } of tracks) {
        if (typeof instance === 'string' || this.#isUnchanged(checkId)) continue;
        this.#orphan(subjectOfSeries(tx, checkWithId(this.#before, checkId), id), instance);
        clearTimerOf(tx, trackTimer(checkId, id), instance);
      }
    }
  }

  *#startTracks(): Steps<void> {
    const tx = this.#tx;
    for (const row of tx.rowsAmong('series', this.#series)) {
      yield* tx.pauseAmong('foldTimers');
      if (row === undefined) continue;
      const [id, name] = row;
      const before = tx.rowAt('tracks', id) ?? [];
      const kept = before.filter(({ checkId }) => this.#isUnchanged(checkId));
      const feeds = this.#after.feedsOf(name).filter(([each]) => !this.#isUnchanged(each.id));
      if (feeds.length === 0 && kept.length === before.length) continue;
      const tracks = [...kept, ...feeds.map((feed) => this.#trackOf(feed, id, before))];
      if (tracks.length === 0) tx.removeRow('tracks', id);
      else tx.setRow('tracks', id, tracks);
    }
    for (const compiled of this.#started) {
      yield;
      requireSeries(tx, requiredSeries(compiled));
    }
  }

  #trackOf(feed: Feed, id: number, before: readonly Track[]): Track {
    const [compiled, input] = feed;
    const own = before.find((each) => each.checkId === compiled.id && each.input === input);
    const kept = own !== undefined && this.#keepWindows.has(compiled) ? own : undefined;
    const windows = compiled.formula.inputs[input]?.windows ?? [];
    const samples = kept?.samples ?? emptySamples(windows, before[0]?.samples);
    let instance = newInstance(listeningTime(this.#tx.facts, this.#tx.at));
    if (!compiled.check.isNamed) {
      const earlier = typeof kept?.instance === 'object' ? kept.instance : undefined;
      instance = this.#continued(subjectOfSeries(this.#tx, compiled, id), instance, earlier);
    }
    return startTrack(this.#tx, feed, id, samples, instance);
  }

  *#continueInstances(): Steps<void> {
    const tx = this.#tx;
    for (const key of tx.instancesToJudge.keys()) {
      yield;
      const row = tx.get('instances', key);
      if (row === undefined || this.#isUnchanged(row.checkId)) continue;
      const compiled = checkWithId(this.#after, row.checkId);
      if (row.captures.length < compiled.formula.captures.length) continue;
      const earlier = this.#keepWindows.has(compiled) ? this.#earlierInstances.get(key) : null;
      tx.put('instances', key, this.#continued(subjectOf(compiled, row), row, earlier ?? row));
      // Without a series there is no reading to wait for.
      if (row.series.every((list) => list.length === 0)) tx.instancesToJudge.set(key, 'timer');
    }
  }

  /** A new instance with the history of `earlier`, and with the orphans that have the labels of its levels. */
  #continued<Row extends Instance>(subject: Subject, fresh: Row, earlier: Instance = fresh): Row {
    const { hadValue, held, startedAt } = earlier;
    const { among, levels } = subject.compiled.check;
    const alerts: LevelAlert[] = [];
    let { missingFrom } = earlier;
    for (let level = 0; level < levels.length && this.#orphans.size > 0; level++) {
      const key = fingerprint(labelsOf(subject, { level }));
      const found = this.#orphans.get(key) ?? null;
      if (found === null) continue;
      this.#orphans.set(key, null);
      missingFrom = found.missingFrom ?? missingFrom;
      const orphan = found.alert;
      // A firing alert that had no count of readings must not resolve at the next one in breach.
      const isUncounted = orphan.recent === 0 && orphan.isInBreach && orphan.phase === 'firing';
      const recent =
        among === null ? 0 : lowestBits(isUncounted ? -1 : orphan.recent, among.readings);
      const alert = { ...orphan, level, recent };
      if (alert.phase === 'firing') fireLevel(this.#tx, subject, alert);
      alerts.push(alert);
    }
    const row = { ...fresh, startedAt, hadValue, held, alerts };
    return missingFrom === undefined ? row : { ...row, missingFrom };
  }

  /** Plain checks take what they can continue; the rest ends. */
  *#settleOrphans(): Steps<void> {
    const tx = this.#tx;
    for (const [, orphan] of this.#orphans) {
      yield* tx.pauseAmong('foldTimers');
      if (orphan === null) continue;
      const { alert, check, labels } = orphan;
      const name = labelValue(labels, 'series');
      const id = tx.series.ids.get(name);
      const plain = id === undefined || alert.phase === 'clear' ? [] : watchers(tx, id);
      const next = plain.find((each) => sameLabels(alertLabels(each.check, name), labels));
      const isFiring = alert.phase === 'firing';
      if (id !== undefined && next !== undefined && (isFiring || alert.isInBreach)) {
        adoptBreach(tx, id, next, { isFiring, since: alert.since, value: alert.value });
      } else {
        endAlert(tx, { kind: 'expression', check, labels }, alert.phase, 'check changed');
      }
    }
  }
}
