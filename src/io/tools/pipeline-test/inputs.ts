/** Turns the inputs of a test into the commands that a node would append. */

import type { Command } from '#commands/command.ts';
import type { PushAlerts } from '#commands/input/alerts.ts';
import { CARBON, POINT_TIME_MAX, timesField, type Observe } from '#commands/input/observe.ts';
import { fingerprint } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { OVERRIDE_KEEP_MS, overridePeopleFields } from '#commands/on-call/overrides.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { commandsFor } from '#service/actions/action.ts';
import { commentCommands } from '#service/actions/note.ts';
import { reassign } from '#service/actions/reassign.ts';
import { matchesAll } from '#state/match/matching.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { matchersText } from './matchers-text.ts';
import type {
  UserAction,
  PipelineTest,
  TestPoint,
  TestAlert,
  TestOverride,
} from './pipeline-test.ts';

/**
 * Inputs that arrive at one time. At equal times the order is: `series`, `points`, alerts, pings, requests to
 * intakes, actions of users, overrides.
 */
export interface Input {
  /** Milliseconds since the start of the test. */
  readonly atMs: number;
  readonly commands: readonly Command[];
  /**
   * The actions `ack`, `unack`, `escalate` and `close`. They become commands only after `commands` are folded, because
   * they select the alerts that fire then; see {@link ackCommands}.
   */
  readonly acks?: readonly UserAction[];
}

/** Yields all inputs of a test in order. Readings carry names and no ids, because a series may expire before they arrive. */
export function* inputsOf(test: PipelineTest): Generator<Input> {
  const events = eventsOf(test);
  let next = 0;
  const steps = test.series.reduce((max, { samples }) => Math.max(max, samples.length), 0);
  for (let step = 0; step < steps; step++) {
    const atMs = step * test.intervalMs;
    for (; (events[next]?.atMs ?? Infinity) < atMs; next++) yield events[next] as Input;
    const commands = readingsOf(test, step);
    if (commands.length > 0) yield { atMs, commands };
  }
  yield* events.slice(next);
}

function eventsOf(test: PipelineTest): readonly Input[] {
  const { alerts, endMs, people, startAt } = test;
  const endAt = startAt + endMs + AFTER_END_MS;
  const pushed = alerts.map((alert): Input => {
    return { atMs: alert.atMs, commands: [alertsCommand(alert, startAt, endAt)] };
  });
  const done = people.map((action, i): Input => {
    if (action.kind !== 'silence' && action.kind !== 'expire')
      return { atMs: action.atMs, commands: [], acks: [action] };
    return { atMs: action.atMs, commands: actionCommands(people, action, i, startAt, endAt) };
  });
  const pinged = test.pings.map(({ atMs, ping }): Input => ({ atMs, commands: [ping] }));
  const requested = test.intakes.map(({ atMs, request }): Input => ({ atMs, commands: [request] }));
  const overridden = test.overrides.flatMap((override, i) =>
    overrideInputs(override, `#${i + 1}`, startAt, endAt),
  );
  // The sort is stable: alerts remain before actions of users.
  return mergeByTime(
    [
      ...pointInputs(test),
      ...recoveryInputs(test),
      ...pushed,
      ...pinged,
      ...requested,
      ...done,
      ...overridden,
    ].sort((a, b) => a.atMs - b.atMs),
  );
}

/** Returns the inputs that create an override and, if the test says so, cancel it. */
function overrideInputs(
  override: TestOverride,
  id: string,
  startAt: number,
  endAt: number,
): readonly Input[] {
  const { atMs, away, cancelledMs, createdMs, forMs, people, schedule } = override;
  const startsAt = startAt + atMs;
  const endsAt = forMs === null ? endAt : startsAt + forMs;
  const content = {
    ...overridePeopleFields(people),
    startsAt,
    endsAt,
    forgetAt: endsAt + OVERRIDE_KEEP_MS,
    author: 'test',
    comment: '',
    ...(away !== undefined && { absence: { person: away, startsAt, endsAt } }),
  };
  const created: Input = {
    atMs: createdMs,
    commands: [{ kind: 'override', schedule, id, ...content }],
  };
  if (cancelledMs === null) return [created];
  return [created, { atMs: cancelledMs, commands: [{ kind: 'cancelOverride', schedule, id }] }];
}

/**
 * Returns the inputs for `points`. Points that arrive together become one command, as they do from a relay or a poll.
 */
function pointInputs({ points, startAt }: PipelineTest): readonly Input[] {
  const batches: TestPoint[][] = [];
  for (const point of points.toSorted((a, b) => a.atMs - b.atMs)) {
    const batch = batches.at(-1) ?? [];
    const [first] = batch;
    const joins = first?.atMs === point.atMs && first.replaces === point.replaces;
    if (joins && batch.length < LIMITS.readingsPerCommand) batch.push(point);
    else batches.push([point]);
  }
  return batches.map((batch) => {
    const { atMs, replaces } = batch[0] as TestPoint;
    const names = [...new Set(batch.map(({ series }) => series))];
    const idOf = new Map(names.map((name, position) => [name, -1 - position]));
    const command: Observe = {
      kind: 'observe',
      source: CARBON,
      names,
      ids: Int32Array.from(batch, ({ series }) => idOf.get(series) as number),
      values: Float64Array.from(batch, ({ value }) => value),
      ...timesField(batch.map(({ timeMs }) => clampPointTime(startAt + timeMs))),
      ...(replaces && { replaces }),
    };
    return { atMs, commands: [command] };
  });
}

function clampPointTime(time: number): number {
  return Math.max(1, Math.min(time, POINT_TIME_MAX));
}

/** Merges the inputs of each time into one entry, because thousands of alerts may start together. */
function mergeByTime(inputs: readonly Input[]): readonly Input[] {
  const all: {
    readonly atMs: number;
    readonly commands: Command[];
    readonly acks: UserAction[];
  }[] = [];
  for (const { acks = [], atMs, commands } of inputs) {
    const last = all.at(-1);
    if (last?.atMs === atMs) {
      last.commands.push(...commands);
      last.acks.push(...acks);
    } else {
      all.push({ atMs, commands: [...commands], acks: [...acks] });
    }
  }
  return all;
}

/**
 * An input without a duration lasts this long beyond the end of the test, so that it does not end just before the last
 * decision.
 */
const AFTER_END_MS = 60_000;

/**
 * Returns a push for each alert that stops firing. Without that push, the alert would only expire, and an unanswered page
 * would keep it firing. An alert goes on if another item with the same labels lasts longer.
 */
function recoveryInputs({ alerts, endMs, startAt }: PipelineTest): readonly Input[] {
  const recoveries: Input[] = [];
  const lastOfLabels = new Map<string, TestAlert>();
  const endOf = ({ atMs, forMs }: TestAlert): number => atMs + (forMs ?? Infinity);
  const recover = (alert: TestAlert): void => {
    if (endOf(alert) > endMs) return;
    recoveries.push({ atMs: endOf(alert), commands: [alertsCommand(alert, startAt, 0)] });
  };
  for (const alert of alerts.toSorted((a, b) => a.atMs - b.atMs)) {
    const key = fingerprint(alert.labels);
    const last = lastOfLabels.get(key);
    if (last !== undefined && endOf(last) <= alert.atMs) recover(last);
    if (last === undefined || endOf(last) <= endOf(alert)) lastOfLabels.set(key, alert);
  }
  for (const alert of lastOfLabels.values()) recover(alert);
  return recoveries;
}

export function alertsCommand(alert: TestAlert, startAt: number, endAt: number): PushAlerts {
  const { annotations, atMs, forMs, labels } = alert;
  const startsAt = startAt + atMs;
  const endsAt = forMs === null ? endAt : startsAt + forMs;
  const pushed = { labels, annotations, startsAt, endsAt, generatorUrl: '' };
  return { kind: 'alerts', source: 'test', alerts: [pushed] };
}

function actionCommands(
  people: readonly UserAction[],
  action: UserAction,
  position: number,
  startAt: number,
  endAt: number,
): readonly Command[] {
  if (!('by' in action)) {
    const text = matchersText(action.matchers);
    return people.slice(0, position).flatMap((each, i): readonly Command[] => {
      const isMeant = each.kind === 'silence' && matchersText(each.matchers) === text;
      return isMeant ? [{ kind: 'expireSilence', id: silenceId(i) }] : [];
    });
  }
  const { atMs, by: createdBy, forMs, matchers } = action;
  const startsAt = startAt + atMs;
  const endsAt = forMs === null ? endAt : startsAt + forMs;
  const freshId = silenceId(position);
  const content = { matchers, startsAt, endsAt, createdBy, comment: '', annotations: [] };
  return [{ kind: 'silence', id: '', freshId, ...content }];
}

/**
 * Returns the commands for a person's action on the matching alerts that fire in `state`. An `unack` also covers the
 * alerts whose acknowledgement is suspended. The list is empty if no alert matches.
 */
export function ackCommands(
  action: UserAction,
  { localTimeIn, now, state }: StateAtTime,
): readonly Command[] {
  const covered = [...entries(state.alerts)]
    .filter(
      ([, { dip, resolved }]) =>
        !resolved || (action.kind === 'unack' && dip?.suspended !== undefined),
    )
    .filter(([, { labels }]) => matchesAll(action.matchers, labels))
    .map(([fingerprint]) => fingerprint);
  if (!('by' in action)) return commandsFor(covered, (alerts) => ({ kind: 'unack', alerts }));
  const { by: author, forMs: durationMs, kind, take, text = '', to = '' } = action;
  const request = { author, before: Number.MAX_SAFE_INTEGER };
  if (kind === 'ack') {
    const terms = { comment: text, durationMs, ...(take && { take }) };
    return commandsFor(covered, (alerts) => ({ kind, alerts, ...request, ...terms }));
  }
  const target = { state, alerts: covered, before: request.before };
  const notes = commentCommands({ author, actor: undefined }, target, text);
  if (kind === 'close')
    return notes.concat(
      covered.map((fingerprint) => ({ kind: 'closePage', fingerprint, closedBy: author })),
    );
  if (kind === 'escalate')
    return notes.concat(commandsFor(covered, (alerts) => ({ kind, alerts, ...request })));
  if (kind !== 'reassign') return notes;
  // As in the API, a refused reassignment changes nothing.
  const principal = { author, actor: undefined, person: null, scopes: ['silence'] } as const;
  const planned = runToCompletion(reassign(principal, { ...target, now, localTimeIn }, to, text));
  return planned.ok ? planned.commands : [];
}

/** Returns the id of a silence, which is its number in the list of user actions. */
function silenceId(position: number): string {
  return `#${position + 1}`;
}

/**
 * Returns the `observe` commands with the samples of all series at one step. A known series is sent by id, as a monitor
 * sends it.
 */
function readingsOf(
  { intervalMs, series, startAt }: PipelineTest,
  step: number,
): readonly Observe[] {
  const commands: Observe[] = [];
  let names: string[] = [];
  let ids: number[] = [];
  let values: number[] = [];
  const finish = (): void => {
    if (ids.length === 0) return;
    const columns = { ids: Int32Array.from(ids), values: Float64Array.from(values) };
    const times = new Float64Array(ids.length).fill(clampPointTime(startAt + step * intervalMs));
    commands.push({ kind: 'observe', source: CARBON, names, ...columns, ...timesField(times) });
    [names, ids, values] = [[], [], []];
  };
  for (const { name, samples } of series) {
    const value = samples[step] ?? null;
    if (value === null) continue;
    ids.push(-names.push(name));
    values.push(value);
    if (ids.length === LIMITS.readingsPerCommand) finish();
  }
  finish();
  return commands;
}
