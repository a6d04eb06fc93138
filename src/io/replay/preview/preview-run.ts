/**
 * Runs a preview: folds its inputs into a state that has no other check, under a leader in virtual time.
 *
 * The fold and the decisions use the same code as a node. Every receiver accepts at once, and nothing is sent.
 */

import { localTimeIn } from '#base/lib/time/zone.ts';
import { PREVIEW_LIMITS, type PreviewQuery } from '#base/ports/preview.ts';
import type { Lead } from '#commands/cluster/leadership.ts';
import type { Command } from '#commands/command.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { timesField, type Observe } from '#commands/input/observe.ts';
import type { Labels } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { Projection } from '#fold/projection.ts';
import { expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import { seriesGenerationOf, seriesIdsOf } from '#fold/sources/series/series-ids.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import { ownerOf } from '#state/match/routing.ts';
import { REDUCERS_MAX, THIS_BUILD } from '#state/reducers.ts';
import type { Alert, KeptState, Notification, State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { changedTable, get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import { unknownCountOf } from '#views/census/unknown.ts';
import type { Checkpoint } from '../recording/checkpoints.ts';
import { delivering } from '../what-if/outcome-models.ts';
import { VirtualLeader } from '../what-if/virtual-leader.ts';
import type { TimedEvent, Inputs } from './inputs.ts';
import { resolutionMsOf } from './resolution.ts';

export interface Firing {
  readonly labels: Labels;
  readonly value: number | null;
  readonly startsAt: number;
  endsAt: number | null;
}

export interface PreviewRunOptions {
  readonly query: Pick<PreviewQuery, 'config' | 'definition' | 'name'> &
    Partial<Pick<PreviewQuery, 'limits'>>;
  /** The state before the first input. */
  readonly before: Pick<State, 'facts' | 'overrides' | 'silences'>;
  /** The range in log time, inclusive at both ends. */
  readonly from: number;
  readonly to: number;
  /**
   * Returns whether the preview has run out of time. It is called at intervals, and may throw to cancel the preview.
   */
  readonly isLate: () => boolean;
  readonly checkpoint: Checkpoint | undefined;
  /** For each position in `inputs.names`, whether the readings of that series are folded. By default all are. */
  readonly selects?: readonly boolean[];
  /** Called after each entry inside the range. */
  readonly onEntry?: (state: State, at: number) => void;
}

/** Thrown when the fold rejects the definition of the check. */
export class RefusedCheck extends Error {}

class LimitReached extends Error {}

/**
 * A search for estimated windows evaluates every instance. So a run searches only at its end, and each time it has folded
 * this many readings for each series.
 */
const READINGS_PER_SEARCH = 128;

export class PreviewRun {
  readonly firings: Firing[] = [];
  readonly notifications = new Map<string, number>();
  /** Whether a decision has found an alert of the check firing or muted. That takes the `group_wait` of its route. */
  hasDecidedAlert = false;
  /** The series that existed in the range, as positions in `inputs.names`. */
  readonly series = new Set<number>();
  /** The limit that stopped the run early, or null. The run stopped at the time {@link at}. */
  limit: string | null = null;
  /** The time of the last entry that was folded. */
  at = 0;
  /** The length of a window whose value was an estimate, or 0 if none was found. */
  estimatedMs = 0;
  /** Readings within this many milliseconds are folded as one entry. With 0, each reading is folded at its own time. */
  readonly resolutionMs: number;
  readonly #inputs: Inputs;
  readonly #options: PreviewRunOptions;
  readonly #leader: VirtualLeader;
  readonly #names = runToCompletion(seriesIdsOf(INITIAL_STATE));
  /** For each position in `inputs.names`, the id of the series in the preview's fold; -1 until it is known. */
  readonly #ids: Int32Array;
  /** The newest firing of each alert of the check, by fingerprint. */
  readonly #newest = new Map<string, Firing>();
  /** The bundle of the last message that was counted. The outcomes of one bundle follow each other. */
  #countedBundle: string | undefined;
  #projection: Projection;
  #index = 0;
  #hasBegun = false;
  /** The number of readings that had been folded at the last search for estimated windows. */
  #searchedAt = 0;

  constructor(inputs: Inputs, options: PreviewRunOptions) {
    this.#inputs = inputs;
    this.#options = options;
    this.resolutionMs = resolutionMsOf(options.query.definition.model, inputs, options);
    this.#ids = new Int32Array(inputs.names.length).fill(-1);
    const { overrides, silences } = options.before;
    // Copy the recorded gaps, because the buckets of windows are aligned to log time minus gaps.
    const { gaps } = options.before.facts;
    const facts = { ...INITIAL_STATE.facts, ...(gaps && { gaps }) };
    this.#projection = this.#projectionOf({ ...INITIAL_STATE, facts, overrides, silences });
    const state = (): State => this.#projection.state;
    const log = {
      get state(): State {
        return state();
      },
      append: (at: number, commands: readonly Command[]): void => void this.#append(at, commands),
    };
    const { receivers } = options.query.config;
    const types = receivers.flatMap(({ integrations }) => integrations.map(({ type }) => type));
    this.#leader = new VirtualLeader(
      { node: 'preview', integrationTypes: new Set(types), entriesMax: Infinity },
      { log, localTimeIn, outcomes: delivering() },
    );
  }

  /** Folds all inputs, or as many as the limits allow. Throws {@link RefusedCheck} if the fold rejects the check. */
  async run(): Promise<this> {
    try {
      await this.#foldAll();
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error;
      this.limit = error.message;
    }
    this.#searchEstimates();
    return this;
  }

  #searchEstimates(): void {
    const { state } = this.#projection;
    const [compiled] = expressionChecksOf(state).all;
    if (compiled === undefined || compiled.formula.windowMs === 0 || this.estimatedMs > 0) return;
    const notes = runToCompletion(unknownCountOf(state, compiled, this.at)).notes.get(compiled.id);
    this.estimatedMs = notes?.find(({ kind }) => kind === 'estimate')?.estimatedMs ?? 0;
  }

  async #foldAll(): Promise<void> {
    const { from, query, to } = this.#options;
    const { events, rowTimes } = this.#inputs;
    const { config, limits } = query;
    const file = { origin: '', source: '', externalUrl: null, config, ...(limits && { limits }) };
    this.#append(0, [
      { kind: 'reducers', version: REDUCERS_MAX },
      { kind: 'config', ...file },
    ]);
    let row = 0;
    let end = to;
    for (const event of events) {
      row = await this.#foldRows(row, event.row);
      if (event.at <= to) this.#foldEvent(event);
      else if (event.kind === 'command' && event.command.kind === 'lead') {
        // This leader took office after the range. If the gap before it began inside the range, stop where the gap
        // began.
        end = Math.min(end, event.command.previousAt);
      }
    }
    await this.#foldRows(row, rowTimes.length);
    this.#advanceTo(Math.max(from, end) + 1);
  }

  /** Folds the rows from `first` up to but excluding `end`, and returns `end`. */
  async #foldRows(first: number, end: number): Promise<number> {
    const { checkpoint, from, to } = this.#options;
    const { rowEnds, rowTimes } = this.#inputs;
    for (let row = first; row < end && (rowTimes[row] as number) <= to; row++) {
      await checkpoint?.();
      const begin = rowEnds[row - 1] ?? 0;
      const beganAt = rowTimes[row] as number;
      const until = beganAt < from ? from : Math.min(beganAt + this.resolutionMs, to);
      while (row + 1 < end && (rowTimes[row + 1] as number) < until) row++;
      const at = rowTimes[row] as number;
      // At a coarse resolution, deadlines and ticks that fall between two consecutive entries wait for the later entry.
      const isConsecutive = this.#hasBegun && at - this.at < 2 * this.resolutionMs;
      if (!isConsecutive) this.#advanceTo(at);
      this.#append(at, this.#commands(begin, rowEnds[row] as number));
      if (isConsecutive) this.#leader.start(at);
      if (this.resolutionMs > 0 && this.#hasBegun) this.#leader.advanceTo(at + 1);
      if (begin - this.#searchedAt < READINGS_PER_SEARCH * this.series.size) continue;
      this.#searchedAt = begin;
      this.#searchEstimates();
    }
    return end;
  }

  /**
   * Returns the commands for the readings from `begin` up to but excluding `end`. Polled and pushed points go into
   * separate commands.
   */
  #commands(begin: number, end: number): readonly Observe[] {
    const { replaces } = this.#inputs;
    const commands: Observe[] = [];
    let first = begin;
    for (let i = begin + 1; i <= end; i++) {
      if (i < end && replaces[i] === replaces[first]) continue;
      commands.push(this.#observe(first, i));
      first = i;
    }
    return commands.filter(({ ids }) => ids.length > 0);
  }

  #observe(begin: number, end: number): Observe {
    const { selects } = this.#options;
    const all = this.#inputs.series.subarray(begin, end);
    const isSelected = (_: number, i: number): boolean => selects?.[all[i] as number] === true;
    const selected = (column: Float64Array): Float64Array =>
      selects ? column.subarray(begin, end).filter(isSelected) : column.subarray(begin, end);
    const positions = selects ? all.filter(isSelected) : all;
    const newIds = new Map<string, number>();
    const ids = new Int32Array(positions.length);
    for (let i = 0; i < positions.length; i++) {
      const position = positions[i] as number;
      let id = this.#ids[position] as number;
      if (id < 0) {
        const name = this.#inputs.names[position] as string;
        this.series.add(position);
        id = this.#ids[position] = this.#projection.seriesId(name);
        if (id < 0) newIds.set(name, (id = newIds.get(name) ?? -1 - newIds.size));
      }
      ids[i] = id;
    }
    const values = selected(this.#inputs.values);
    const generation = seriesGenerationOf(this.#projection.state.facts);
    return {
      kind: 'observe',
      source: 'preview',
      names: [...newIds.keys()],
      ids,
      values,
      generation,
      ...timesField(selected(this.#inputs.times)),
      replaces: this.#inputs.replaces[begin] === 1,
    };
  }

  #foldEvent(event: TimedEvent): void {
    const { at } = event;
    if (event.kind === 'command' && event.command.kind === 'lead') {
      return this.#lead(at, event.command);
    }
    this.#advanceTo(at);
    if (event.kind === 'command') this.#append(at, [event.command]);
    else if (event.kind === 'source') this.#setSource(at, event.fingerprint, event.labels);
    else this.#forget(at, event.series, event.hasExpired);
  }

  /**
   * Folds a change of leader. The virtual leader is stopped during the gap before the change. If the gap began before
   * the range, only its part inside the range counts.
   */
  #lead(at: number, lead: Lead): void {
    const { from } = this.#options;
    if (at < from) return void this.#append(at, [lead]);
    const previousAt = Math.min(at, Math.max(lead.previousAt, from, this.at));
    this.#advanceTo(previousAt);
    this.#leader.stop();
    this.#append(at, [
      { ...lead, previousAt, stepMs: Math.min(lead.stepMs ?? 0, at - previousAt) },
    ]);
    this.#leader.start(at);
  }

  #forget(at: number, positions: readonly number[], hasExpired: boolean): void {
    const ids = positions.map((position) => {
      this.#ids[position] = -1;
      if (!this.#hasBegun) this.series.delete(position);
      return this.#projection.seriesId(this.#inputs.names[position] as string);
    });
    const known = Int32Array.from(ids.filter((id) => id >= 0));
    const generation = seriesGenerationOf(this.#projection.state.facts);
    const byHand = hasExpired ? undefined : { subject: '', generation, author: '', actor: null };
    this.#append(at, [{ kind: 'forgetSeries', ids: known, knownUntil: at, byHand }]);
  }

  /**
   * Adds an inhibiting alert to the state, or removes it if `labels` is null. The alert joins no group, so it inhibits
   * other alerts but causes no notification itself.
   */
  #setSource(at: number, fingerprint: string, labels: Labels | null): void {
    const { state } = this.#projection;
    if ((get(state.alerts, fingerprint)?.origin ?? null) !== null) return;
    const row: Alert | null = labels && {
      labels,
      annotations: [],
      generatorUrl: '',
      origin: null,
      startsAt: at,
      endsAt: 0,
      endsByTimeout: false,
      resolved: false,
      updatedAt: at,
      wakeAt: 0,
      groups: [],
    };
    const alerts = changedTable(state.alerts, [[fingerprint, row]]);
    this.#projection = this.#projectionOf({ ...this.#projection.keep(), alerts });
  }

  #projectionOf(state: KeptState): Projection {
    return new Projection(state, THIS_BUILD, this.#names);
  }

  /** Advances the virtual leader to `at`. The first call inside the range also defines the check. */
  #advanceTo(at: number): void {
    const { from, query } = this.#options;
    if (at < from) return;
    if (!this.#hasBegun) {
      this.#hasBegun = true;
      const { definition, name } = query;
      const changes = [{ kind: 'checks', name, expected: null, definition } as const];
      const done = this.#append(from, [{ kind: 'define', request: name, readWith: null, changes }]);
      for (const each of done) if (each.kind === 'ignored') throw new RefusedCheck(each.why);
      this.#leader.start(from);
    }
    this.#leader.advanceTo(at);
  }

  #append(at: number, commands: readonly Command[]): readonly Transition[] {
    this.at = at;
    const transitions = this.#projection.apply(++this.#index, { at, commands });
    for (const transition of transitions) this.#count(at, transition);
    this.hasDecidedAlert ||= commands.some((command) => this.#decidesAlert(command));
    if (this.#hasBegun && commands.length > 0) this.#options.onEntry?.(this.#projection.state, at);
    if (this.#options.isLate()) throw new LimitReached(`${PREVIEW_LIMITS.totalMs / 1_000} s`);
    return transitions;
  }

  #decidesAlert(command: Command): boolean {
    if (command.kind !== 'flush') return false;
    const muted = command.muted.map(({ fingerprint }) => fingerprint);
    return [...command.firing, ...muted].some((fingerprint) => this.#newest.has(fingerprint));
  }

  #count(at: number, transition: Transition): void {
    if (transition.kind === 'firing') {
      // A schedule with a gap raises an alert too.
      const origin = get(this.#projection.state.alerts, transition.fingerprint)?.origin;
      if (origin && ownerOf(origin) !== definitionKey('checks', this.#options.query.name)) return;
      const { alerts } = PREVIEW_LIMITS;
      if (this.firings.length >= alerts) throw new LimitReached(`${alerts} alerts`);
      const firing = {
        labels: transition.labels,
        value: transition.value,
        startsAt: at,
        endsAt: null,
      };
      this.firings.push(firing);
      this.#newest.set(transition.fingerprint, firing);
    } else if (transition.kind === 'resolved') {
      const firing = this.#newest.get(transition.fingerprint);
      if (firing !== undefined) firing.endsAt = at;
    } else if (transition.kind === 'notification' && transition.outcome?.result === 'delivered') {
      this.#countMessage(transition.row);
    }
  }

  /** Counts a delivered message if it is about an alert of the check. A notice of a shift, for example, is not. */
  #countMessage({ bundle, carries, firing, reason, receiver, resolved }: Notification): void {
    if (isNotice(reason) || ![...firing, ...resolved].some((each) => this.#newest.has(each)))
      return;
    // A bundle is one message. It is counted with the first of the notifications that it carries.
    if (carries !== undefined || (bundle !== undefined && bundle === this.#countedBundle)) return;
    this.#countedBundle = bundle;
    this.notifications.set(receiver, (this.notifications.get(receiver) ?? 0) + 1);
  }
}
