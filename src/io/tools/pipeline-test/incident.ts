/**
 * Reads an incident from a range of a recorded log. An incident has the inputs that matter for notifications: the
 * series that were in breach, pushed alerts, pings, events of intakes, silences, acknowledgements and overrides. It also
 * has the attempts to deliver notifications.
 *
 * If data of the range is missing, the result is an error and no incident.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import type { Ping } from '#commands/input/heartbeats.ts';
import { timeOfPoint } from '#commands/input/observe.ts';
import { labelsText, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { decodeBatch } from '#log/codec.ts';
import { stateAt, stateBeforeLog, type StateAt } from '#replay/reader/state-at.ts';
import { definitionIn, definitionsIn, type Put } from '#replay/recording/definitions.ts';
import { COMMANDS, Fold } from '#replay/recording/fold.ts';
import { entryUpTo } from '#replay/recording/range.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import { hasRule } from '#state/fold-rules.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { Alert, State } from '#state/state.ts';
import { rowAt, rowsOf } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type { Transition } from '#state/transitions.ts';
import { IntakeNotes } from './incident-intakes.ts';
import { addInputs, isAlignedIn } from './incident-series.ts';
import { sentAlertsOf } from './run-test.ts';

const RETURNED_SHIFT =
  'an absence also covers the shifts that were given back to the absent person';

/** The recorded inputs and deliveries of a range of the log. All times are epoch milliseconds. */
export interface Incident {
  readonly from: number;
  readonly to: number;
  /** The configuration that was applied at the start of the range. */
  readonly config: Omit<ApplyConfig, 'kind'>;
  /**
   * The definitions that the API owned at the start, and the first version of each definition that it created later.
   */
  readonly definitions: readonly Put[];
  /** The readings by series name. Each list begins with the last reading before the range, if there is one. */
  readonly series: ReadonlyMap<string, readonly Reading[]>;
  /** The series whose points a check puts into steps, by their timestamps. */
  readonly aligned: ReadonlySet<string>;
  readonly alerts: readonly RecordedAlert[];
  readonly pings: readonly { readonly at: number; readonly ping: Ping }[];
  readonly intakes: Pick<IntakeNotes, 'closes' | 'events'>;
  readonly silences: readonly RecordedSilence[];
  readonly acks: readonly RecordedAck[];
  /** The overrides, oldest first. Some may lie outside the range. */
  readonly overrides: readonly RecordedOverride[];
  readonly tries: readonly RecordedAttempt[];
  /** Whether the recorded cluster bundled the pages of people. */
  readonly hasBundles: boolean;
  /** Sentences that describe what a test cannot reproduce. */
  readonly remarks: readonly string[];
}

export interface Reading {
  readonly at: number;
  /** The time that the sender gave the point, or `at` if it gave none. */
  readonly time: number;
  readonly replaces: boolean;
  readonly value: number;
}

export interface RecordedAlert {
  readonly labels: Labels;
  readonly from: number;
  /** When the alert resolved; null if it still fired at the end of the range. */
  to: number | null;
}

export interface RecordedSilence {
  readonly id: string;
  readonly matchers: readonly Matcher[];
  readonly by: string;
  readonly from: number;
  /** The scheduled end of the silence. */
  readonly to: number;
  /** When a user ended the silence early; otherwise null. */
  expiredAt: number | null;
}

export interface RecordedAck {
  readonly at: number;
  readonly labels: Labels;
  /** The acknowledgement; null if a user withdrew the acknowledgement at this time. */
  readonly ack: Ack | null;
  /** Present if the user reassigned the alert at this time, which also ends an acknowledgement. */
  readonly reassigned?: { readonly to: string; readonly author: string };
}

export interface RecordedOverride extends Override {
  readonly schedule: string;
  cancelledAt: number | null;
}

export interface RecordedAttempt {
  readonly at: number;
  readonly receiver: string;
  readonly integration: string;
  readonly isDelivered: boolean;
  readonly tookMs: number;
  readonly firing: readonly Labels[];
}

/** The maximum total number of alerts, series, pings and acknowledgements. A test with more would be unreadable. */
const ITEMS_MAX = 2_000;
const READINGS_MAX = 2_000_000;
/** How far before the range to search for the last reading of a series. */
const LOOK_BACK_MS = 10 * 60_000;
const SHORTER = 'take a shorter range';

export async function readIncident(
  recording: Recording,
  range: { readonly from: number; readonly to: number },
): Promise<Parsed<Incident>> {
  const begin = await beginningOf(recording, range.from);
  if (begin === null) {
    return bad('the state at the beginning of the range is not known', 'begin later');
  }
  const from = Math.max(range.from, begin.at);
  const notes = new IncidentNotes(begin.state, from);
  let { config } = begin.state;
  const fold = new Fold();
  fold.resumeFrom(begin.index, begin.state);
  for await (const item of recording.read({ from: begin.index + 1 })) {
    if (item.kind === 'tail') continue;
    if (item.kind === 'damage' || item.entry.index !== fold.nextIndex) {
      return bad('part of the range is damaged or missing', 'tocsin replay shows which');
    }
    const folded = fold.entry(item.entry);
    if (folded === null) continue;
    if (folded.batch.at > range.to) break;
    config ??= folded.after?.config ?? null;
    for (const transition of folded.transitions)
      notes.note(transition, folded.batch.at, folded.after);
    if (notes.size > ITEMS_MAX) return bad(`over ${ITEMS_MAX} alerts, series and pings`, SHORTER);
  }
  if (config === null) return bad('no configuration was in force', 'take a later range');
  const to = Math.min(range.to, fold.tally.lastAt);
  if (to < from) return bad('the range contains no log entries', 'take an earlier range');
  for (const state of [begin.state, fold.state]) {
    if (state !== null) addInputs(notes.names, state, notes.breached);
  }
  if (notes.size > ITEMS_MAX) {
    return bad(`its checks read over ${ITEMS_MAX} series`, 'write a test with some of them');
  }
  const names = idsOf(notes.names, [begin.state, fold.state]);
  const series = await readingsOf(recording, names, { from, to });
  if (!series.ok) return series;
  const isAligned = (name: string): boolean =>
    [begin.state, fold.state].some((state) => state !== null && isAlignedIn(state, name));
  const aligned = new Set([...series.value.keys()].filter(isAligned));
  return good({
    from,
    to,
    config: fileCommandOf(config),
    series: series.value,
    aligned,
    hasBundles: hasRule(fold.state ?? begin.state, 'bundles'),
    ...notes.inputs(),
  });
}

/** Returns the state just before `from`, with its log index and time. Returns null if that state is unknown. */
async function beginningOf(
  recording: Recording,
  from: number,
): Promise<Pick<StateAt, 'state' | 'index' | 'at'> | null> {
  const begin = await stateAt(recording, { kind: 'time', at: from - 1 });
  if (begin !== null) return begin;
  if (recording.segments[0] !== 1) return stateBeforeLog(recording, from);
  for await (const item of recording.read({})) {
    if (item.kind !== 'entry') return null;
    if (item.entry.type !== COMMANDS) continue;
    const { at } = decodeBatch(item.entry.data);
    return at < from ? null : { state: INITIAL_STATE, index: 0, at };
  }
  return null;
}

/** Collects the inputs of an incident from the transitions of the fold. */
class IncidentNotes {
  readonly names = new Set<string>();
  /** The labels, as strings, of the alerts of expression checks and Prometheus rules that became pending. */
  readonly breached = new Set<string>();
  readonly #from: number;
  readonly #alerts: RecordedAlert[] = [];
  readonly #firing = new Map<string, RecordedAlert>();
  readonly #silences = new Map<string, RecordedSilence>();
  readonly #pings: Incident['pings'][number][] = [];
  readonly #intakes: IntakeNotes;
  readonly #acks: RecordedAck[] = [];
  /** The overrides by id. */
  readonly #overrides = new Map<string, RecordedOverride>();
  readonly #tries: RecordedAttempt[] = [];
  /**
   * The labels of the firing alerts by notification id. They are saved at the attempt, because a final notification no
   * longer has its alerts.
   */
  readonly #sent = new Map<string, readonly Labels[]>();
  readonly #remarks = new Set<string>();
  readonly #definitions = new Map<string, Put>();
  #hasConfig: boolean;

  constructor(begin: State, from: number) {
    this.#hasConfig = begin.config !== null;
    this.#from = from;
    this.#intakes = new IntakeNotes(begin, from);
    for (const put of definitionsIn(begin))
      this.#definitions.set(definitionKey(put.kind, put.name), put);
    if (begin.config?.command.config.expressionChecks !== undefined) {
      this.#remarks.add(
        'windows, counts of readings and cooldowns are empty at the start of the test',
      );
    }
    for (const [schedule, { list }] of entries(begin.overrides)) {
      for (const override of list) this.#overridden(schedule, override);
    }
    if (begin.heartbeats.size > 0) {
      this.#remarks.add('heartbeats count from the start of the test, not from an earlier ping');
    }
    for (const [id] of rowsOf(begin.breaches)) this.names.add(rowAt(begin.series, id) ?? '');
    for (const [fingerprint, { labels, origin, resolved }] of entries(begin.alerts)) {
      if (!resolved && this.#isInput(origin)) this.#fires(fingerprint, labels, from);
      if (!resolved)
        this.#remarks.add('alerts fired before the range began: they are notified anew');
    }
    for (const [, { labels, reassigned }] of entries(begin.alerts))
      if (reassigned !== undefined) this.#acks.push({ at: from, labels, ack: null, reassigned });
    for (const [fingerprint, ack] of entries(begin.acks)) {
      if (ack.isHeld === true) continue;
      this.#acks.push({ at: from, labels: get(begin.alerts, fingerprint)?.labels ?? [], ack });
    }
    for (const [id, silence] of entries(begin.silences)) {
      if (silenceStatus(silence, from) === 'expired') continue;
      const { createdBy: by, endsAt, matchers, startsAt } = silence;
      const times = { from: Math.max(from, startsAt), to: endsAt, expiredAt: null };
      this.#silences.set(id, { id, matchers, by, ...times });
    }
  }

  get size(): number {
    const inputs = this.#alerts.length + this.#pings.length + this.#intakes.size;
    return this.names.size + inputs + this.#acks.length;
  }

  inputs(): Omit<Incident, 'aligned' | 'config' | 'from' | 'hasBundles' | 'series' | 'to'> {
    return {
      alerts: this.#alerts,
      definitions: [...this.#definitions.values()],
      acks: this.#acks,
      overrides: [...this.#overrides.values()],
      pings: this.#pings,
      intakes: this.#intakes,
      silences: [...this.#silences.values()],
      tries: this.#tries,
      remarks: [...this.#remarks],
    };
  }

  note(transition: Transition, at: number, after: State | null): void {
    if (after !== null) this.#intakes.note(transition, at, after);
    switch (transition.kind) {
      case 'breach':
      case 'recovered':
        this.names.add(transition.series);
        return;
      case 'ping': {
        // Drop the output of the job, because it may hold secrets and a test gets shared.
        const { exitStatus, heartbeat, kind, runId, signal } = transition;
        const ping = {
          kind,
          heartbeat,
          signal,
          exitStatus,
          output: '',
          ...(runId !== undefined && { runId }),
        };
        if (signal !== 'log') this.#pings.push({ at, ping });
        return;
      }
      case 'alertPending':
        this.breached.add(labelsText(transition.labels));
        return;
      case 'firing': {
        const origin =
          after === null ? undefined : get(after.alerts, transition.fingerprint)?.origin;
        if (transition.check === null || this.#isInput(origin))
          this.#fires(transition.fingerprint, transition.labels, at);
        return;
      }
      case 'resolved': {
        const alert = this.#firing.get(transition.fingerprint);
        if (alert !== undefined) alert.to = at;
        this.#firing.delete(transition.fingerprint);
        return;
      }
      case 'silence': {
        const { createdBy: by, endsAt: to, matchers, startsAt } = transition.silence;
        this.#expires(transition.edits, at);
        const id = this.#silences.has(transition.id) ? `${transition.id} ${at}` : transition.id;
        const from = Math.max(at, startsAt);
        this.#silences.set(id, { id: transition.id, matchers, by, from, to, expiredAt: null });
        return;
      }
      case 'expired':
        this.#expires(transition.id, at);
        return;
      case 'acknowledged':
        if (transition.isRestored !== true && transition.ack.isHeld !== true)
          this.#acks.push({ at, labels: transition.labels, ack: transition.ack });
        return;
      case 'unacknowledged':
        if (transition.cause === 'by hand' || transition.cause === 'escalated')
          this.#acks.push({ at, labels: transition.labels, ack: null });
        return;
      case 'reassigned': {
        const { author, labels, policy: to } = transition;
        this.#acks.push({ at, labels, ack: null, reassigned: { to, author } });
        return;
      }
      case 'stepRequested':
        this.#remarks.add(
          'a person asked for the next escalation step: the test waits for that step',
        );
        return;
      case 'pageOpened':
        this.#remarks.add('a person paged somebody by hand: a test cannot do that');
        return;
      case 'notification':
        if (transition.row.bundle === undefined) this.#noteTry(transition, at, after);
        return;
      case 'config':
        if (this.#hasConfig) {
          this.#remarks.add('the configuration changed: the test uses the one before that');
        }
        // If the range starts at the beginning of the log, its first configuration is not a change.
        this.#hasConfig = true;
        return;
      case 'definition':
        this.#defined(transition, after);
        return;
      case 'overridden':
        this.#overridden(transition.schedule, transition.override);
        return;
      case 'overrideCancelled': {
        const override = this.#overrides.get(transition.override.id);
        if (override !== undefined) override.cancelledAt = at;
        else this.#remarks.add(RETURNED_SHIFT);
        return;
      }
      case 'gap':
        this.#remarks.add('for a while nobody listened');
        return;
      default:
    }
  }

  #defined(
    { change, name, of: kind }: Extract<Transition, { readonly kind: 'definition' }>,
    after: State | null,
  ): void {
    if (kind === 'monitors' || change === 'taken over') return;
    const key = definitionKey(kind, name);
    const definition = after === null ? null : definitionIn(after, { kind, name });
    if (definition === null || this.#definitions.has(key)) {
      this.#remarks.add(
        'the API changed or deleted definitions: the test uses their first versions',
      );
      return;
    }
    this.#definitions.set(key, { kind, name, expected: null, definition });
    this.#remarks.add('the API created definitions: the test has them from its start');
  }

  /**
   * Returns whether the test must push this alert as an input. That holds for a pushed alert. It also holds for the
   * alert of a Prometheus rule and for a trouble, because the log lacks the data from which a test could derive them.
   */
  #isInput(origin: Alert['origin'] | undefined): boolean {
    if (origin?.kind !== 'rule' && origin?.kind !== 'trouble') return origin === null;
    const alerts = origin.kind === 'rule' ? 'alerts of Prometheus rules' : 'troubles of Tocsin';
    this.#remarks.add(`the ${alerts} are given as they fired`);
    return true;
  }

  #fires(fingerprint: string, labels: Labels, from: number): void {
    const alert: RecordedAlert = { labels, from, to: null };
    this.#alerts.push(alert);
    this.#firing.set(fingerprint, alert);
  }

  #overridden(schedule: string, override: Override): void {
    if (override.coveredShifts?.some(({ isReturned }) => isReturned) === true)
      this.#remarks.add(RETURNED_SHIFT);
    this.#overrides.set(override.id, { ...override, schedule, cancelledAt: null });
  }

  #expires(id: string | null, at: number): void {
    for (const silence of this.#silences.values()) {
      if (silence.id === id && silence.to > at) silence.expiredAt ??= at;
    }
  }

  #noteTry(
    {
      acceptance,
      id,
      outcome: ended,
      row,
      wasAccepted,
    }: Extract<Transition, { readonly kind: 'notification' }>,
    at: number,
    after: State | null,
  ): void {
    if (row.status === 'trying') {
      const firing = (after === null ? row.alerts : sentAlertsOf(after, row)).filter(
        ({ resolved }) => !resolved,
      );
      this.#sent.set(
        id,
        firing.map(({ labels }) => labels),
      );
    }
    // A test has no delivery reports. So a notification counts as delivered when a service accepts it, and the later
    // report is ignored.
    const outcome = wasAccepted === true ? undefined : (acceptance ?? ended);
    if (outcome === undefined || outcome.result === 'rejected') return;
    const { integration, receiver } = row;
    const { result, tookMs } = outcome;
    const about = { integration, receiver, firing: this.#sent.get(id) ?? [] };
    const isDelivered = result === 'delivered' || result === 'accepted';
    this.#tries.push({ at: Math.max(this.#from, at - tookMs), ...about, isDelivered, tookMs });
  }
}

/** Returns the wanted series names by their ids in `states`. */
function idsOf(
  names: ReadonlySet<string>,
  states: readonly (State | null)[],
): ReadonlyMap<number, string> {
  const ids = new Map<number, string>();
  for (const state of states) {
    if (state === null) continue;
    for (const [id, name] of rowsOf(state.series)) if (names.has(name)) ids.set(id, name);
  }
  return ids;
}

/**
 * Returns the readings of the series `names` in the range, preceded by the last reading of each series before the
 * range.
 */
async function readingsOf(
  recording: Recording,
  names: ReadonlyMap<number, string>,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<Parsed<Incident['series']>> {
  const series = new Map([...names.values()].map((name): [string, Reading[]] => [name, []]));
  if (series.size === 0) return good(series);
  const begin = await entryUpTo(recording, { kind: 'time', at: from - LOOK_BACK_MS });
  let count = 0;
  for await (const item of recording.read({ from: begin?.index ?? 1 })) {
    if (item.kind !== 'entry' || item.entry.type !== COMMANDS) continue;
    const { at, commands } = decodeBatch(item.entry.data);
    if (at > to) break;
    for (const command of commands) {
      if (command.kind !== 'observe') continue;
      for (const [i, id] of command.ids.entries()) {
        const name = id < 0 ? command.names[-1 - id] : names.get(id);
        const readings = name === undefined ? undefined : series.get(name);
        if (readings === undefined) continue;
        // Keep only the last reading from before the range.
        if (at <= from) readings.length = 0;
        const time = at < from ? from : timeOfPoint(command, i, at);
        const value = command.values[i] ?? 0;
        const replaces = command.replaces === true;
        readings.push({ at: Math.max(at, from), time, replaces, value });
        if (++count > READINGS_MAX) return bad(`over ${READINGS_MAX} readings`, SHORTER);
      }
    }
  }
  return good(series);
}
