/**
 * Builds the histories (stories) of the alerts that a query selects, from a recorded log. `tocsin explain`, the history
 * API and reports show them.
 */

import { isNotice } from '../../../commands/notifications/decisions.ts';
import { INTAKE_LABEL } from '../../../commands/input/intakes.ts';
import {
  fingerprint,
  labelsFrom,
  labelsText,
  labelValue,
  type Labels,
} from '../../../commands/labels.ts';
import { limitReached } from '../../../projections/alerts/deferrals.ts';
import type { Alert, State } from '../../../projections/state.ts';
import { runToCompletion } from '../../../projections/store/steps.ts';
import { get } from '../../../projections/store/table.ts';
import { Suppressions } from '../../../projections/suppressors/suppressions.ts';
import { localTimeIn } from '../../lib/time/zone.ts';
import type { Stories, Story } from '../../api/stories.ts';
import { evaluationOfAlert } from '../../queries/checks/evaluations.ts';
import { explainedChecks } from '../../queries/explain/explained-checks.ts';
import { intakeAlertText } from '../../queries/explain/intakes.ts';
import { openAlertKey } from '../../../projections/intakes/definitions.ts';
import { intakeOriginOf } from '../../../projections/intakes/open-alerts.ts';
import { waitingAlerts } from '../../../projections/sources/registry.ts';
import { AlertFilter, type AlertQuery } from '../timeline/alert-filter.ts';
import type { Folded } from '../recording/fold.ts';
import { isAfter, type Range } from '../recording/point.ts';
import type { Recording } from '../recording/recording.ts';
import { isInRange, Replay } from '../recording/run.ts';
import { timeText } from '../../lib/time/time-text.ts';
import {
  definitionOf,
  detailText,
  type EventOf,
  type TimelineEvent,
} from '../timeline/timeline-event.ts';
import { AlertStory } from './alert-story.ts';
import { intakeLine, type IntakeEvent } from './intake-lines.ts';
import { NoDataFinder } from '../../../projections/census/no-data.ts';

/**
 * The most histories in one answer. Further alerts are only counted, and the user must narrow the query to see them.
 */
export const STORIES_MAX = 100;

export interface ExplainOptions {
  readonly range: Range;
  readonly query: AlertQuery;
  /** The query as the user wrote it. */
  readonly text: string;
  /** The receiver that `--why-not` asks about, or null. */
  readonly whyNot: string | null;
  readonly onProgress: (index: number) => void;
  /** Called for each alert that fires in the range, even if the query does not select the alert. */
  readonly onFired?: (alert: Alert) => void;
}

export interface Explained {
  readonly stories: Stories;
  /** The replay that produced the histories. It says which parts of the log were damaged or unknown. */
  readonly run: Replay;
}

/** Reads the range once and returns the histories. The promise rejects only if the files cannot be read at all. */
export async function explain(
  recording: Recording,
  { onFired, onProgress, query, range, text, whyNot }: ExplainOptions,
): Promise<Explained> {
  const alertFilter = new AlertFilter(query);
  const collector = new StoryCollector(alertFilter);
  let hasBegun = false;
  const begin = (state: State | null, index: number): void => {
    hasBegun = true;
    if (state === null) return;
    collector.begin(state, index);
    collector.addWaiting(state);
  };
  // If the range ends at a time, the replay also folds the first entry after that time. Keep the state from before that
  // entry.
  let beyondRange = null as { readonly state: State | null } | null;
  const entry = (folded: Folded): void => {
    const { after, batch, before, index, transitions } = folded;
    collector.entry(folded);
    if (onFired !== undefined && after !== null && isInRange(range, index, batch.at)) {
      for (const each of transitions) {
        const alert = each.kind === 'firing' ? get(after.alerts, each.fingerprint) : undefined;
        if (alert !== undefined) onFired(alert);
      }
    }
    if (range.to?.kind === 'time' && batch.at > range.to.at) beyondRange ??= { state: before };
    if (hasBegun || (range.from !== null && isAfter(range.from, index, batch.at))) return;
    // If the range has no entries, the state before the next entry is the state during the range, unless a part of the
    // log is unknown.
    const isOfRange = isInRange(range, index, batch.at) || run.unknown.length === 0;
    begin(isOfRange ? before : null, index - 1);
  };
  const follower = { begin: () => undefined, entry };
  const run: Replay = new Replay(recording, { range, alertFilter, follower, onProgress });
  for await (const event of run.events()) collector.take(event, run);
  if (!hasBegun && run.unknown.length === 0) begin(run.state, run.tally.lastIndex);
  const end = { state: (beyondRange ?? run).state, unknown: run.unknown };
  collector.addFiring(end);
  const { firstAt, firstIndex, lastAt, lastIndex } = run.tally;
  const endsAt = range.to?.kind === 'time' ? Math.min(range.to.at, lastAt) : lastAt;
  const { more, stories: found } = collector.finish(whyNot, end, endsAt);
  const known = run.unknown.length === 0 ? end.state : null;
  const hasNoStory = found.length === 0 && known !== null && query.kind === 'matchers';
  const noData = known && new NoDataFinder(known, endsAt, (series) => run.seriesId(series));
  const withNoData = (story: Story): Story => {
    const alert = known && get(known.alerts, story.fingerprint);
    const missing = alert && noData && runToCompletion(noData.of(alert));
    return missing ? { ...story, noDataSince: timeText(missing.since) } : story;
  };
  const withIntake = (story: Story): Story => {
    const alert = known && get(known.alerts, story.fingerprint);
    const origin = alert?.resolved === false ? intakeOriginOf(alert) : undefined;
    if (!known || !alert || !origin) return story;
    return { ...story, intakeText: intakeAlertText(known, alert, origin) };
  };
  const stories: Stories = {
    schema: 'tocsin.explain/1',
    alert: text,
    from: { index: firstIndex, at: firstAt === 0 ? null : timeText(firstAt) },
    to: { index: lastIndex, at: lastAt === 0 ? null : timeText(lastAt) },
    stories: found
      .map((story) => withIntake(withNoData(story)))
      .map((story) => {
        const isWaiting = story.breach !== null && story.breach.state !== 'ended';
        if (story.check === null || (story.firings > 0 && !isWaiting)) return story;
        const atEnd = valuesOf(labelsFrom(Object.entries(story.labels)), known, endsAt, run);
        return atEnd === undefined ? story : { ...story, atEnd };
      }),
    ...(hasNoStory ? runToCompletion(explainedChecks(known, query.matchers, endsAt)) : {}),
    more,
    unknown: collector.unknown,
  };
  return { stories, run };
}

/** Returns the values of the expression check that raises an alert, or undefined if no expression check raises it. */
function valuesOf(
  labels: Labels,
  state: State | null,
  at: number,
  run: Replay,
): Story['whenFired'] {
  if (state?.config?.command.config.expressionChecks === undefined) return undefined;
  return (
    runToCompletion(evaluationOfAlert(state, labels, at, (series) => run.seriesId(series))) ??
    undefined
  );
}

interface Carried {
  readonly labels: Labels;
  readonly addTo: (story: AlertStory) => void;
}

/**
 * The most leader changes that are remembered for carried breaches. After that, time without a leader counts towards
 * the stage that the breach is in.
 */
const LEADERS_MAX = 1_000;

export class StoryCollector {
  readonly unknown: string[] = [];
  readonly #filter: AlertFilter;
  readonly #stories = new Map<string, AlertStory>();
  /** For each id at an intake, the history of the alert that last had this id. */
  readonly #lastOfId = new Map<string, AlertStory>();
  readonly #others = new Set<string>();
  /** The most recent unknown part of the log. */
  #gap: { readonly event: TimelineEvent; readonly text: string } | null = null;
  /** The unknown part that the replay is in now. The next snapshot ends it. */
  #openGap: TimelineEvent | null = null;
  /** The breaches that began before the range and have no history yet, by fingerprint. */
  readonly #carried = new Map<string, Carried>();
  /** The leader changes since the start of the range. They are applied to a carried breach when its history begins. */
  readonly #leaders: EventOf<'leader'>[] = [];

  constructor(filter: AlertFilter) {
    this.#filter = filter;
  }

  /**
   * Records the pending and deferred alerts in `state`, which is the state just before the range, after the entry at
   * `index`.
   */
  begin(state: State, index: number): void {
    const beginning = { index, limit: limitReached(state), config: state.config?.command.config };
    for (const waiting of waitingAlerts(state)) {
      const { labels } = waiting;
      if (!this.#filter.select(labels)) continue;
      const addTo = (story: AlertStory): void => story.addCarriedBreach(waiting, beginning);
      this.#carried.set(fingerprint(labels), { labels, addTo });
    }
  }

  /** Starts a history for each carried breach now, so that a breach without any event in the range also gets one. */
  addWaiting(state: State): void {
    for (const [key, { labels }] of this.#carried) this.#storyOf(key, labels, state);
  }

  /** Takes each entry before its events. The events leave out alerts that are not selected, such as an inhibitor. */
  entry({ after, batch, transitions }: Folded): void {
    if (after === null || !transitions.some(({ kind }) => kind === 'resolved')) return;
    for (const story of this.#stories.values()) story.onAnyResolved(after, batch.at);
  }

  take(event: TimelineEvent, run: Replay): void {
    const { state } = run;
    switch (event.what) {
      case 'breach':
      case 'recovered':
      case 'firing':
      case 'resolved': {
        // Breach events carry no fingerprint, so that it is computed only here, for the few that the query selects.
        const key = 'fingerprint' in event ? event.fingerprint : fingerprint(event.labels);
        const story = this.#storyOf(key, event.labels, state);
        if (story !== null && 'intake' in event && event.intake !== undefined)
          this.#lastOfId.set(openAlertKey(event.intake.name, event.intake.id), story);
        if (event.what === 'firing')
          story?.onFiring(
            event,
            state,
            event.check === null ? undefined : valuesOf(event.labels, state, event.at, run),
          );
        else if (event.what === 'breach') story?.onBreach(event);
        else if (event.what === 'recovered') story?.onRecovered(event);
        else story?.onResolved(event, state);
        return;
      }
      case 'deferred':
        this.#storyOf(fingerprint(event.labels), event.labels, state)?.onDeferred(event);
        return;
      case 'ping':
      case 'overdue':
        if (event.what === 'ping' && (event.signal !== 'fail' || event.effectUnknown)) return;
        this.#storyOf(fingerprint(event.labels), event.labels, state)?.onHeartbeatDown(event);
        return;
      case 'intakeEvent':
      case 'intakeRefusal': {
        const line = intakeLine(event);
        if (line !== null)
          for (const story of this.#ofIntake(event, state)) story.onIntake(event, line);
        return;
      }
      case 'held':
        this.#storyOf(fingerprint(event.labels), event.labels, state)?.mention(event);
        return;
      case 'dropped':
        this.#storyOf(event.fingerprint, event.labels, state)?.onDropped(event);
        return;
      case 'ack':
      case 'unack':
      case 'escalate':
      case 'page':
      case 'close':
      case 'step':
      case 'paused':
      case 'resumed':
      case 'moved':
      case 'stopped':
        if (event.effectUnknown === true) return;
        for (const story of this.#named(
          'alerts' in event ? event.alerts : [event.fingerprint],
          state,
        ))
          story.onEscalation(event);
        return;
      case 'notify':
      case 'withhold': {
        if (isNotice(event.reason)) return;
        const muted = event.muted.map((each) => each.fingerprint);
        const named = [...event.firing, ...event.resolved, ...muted];
        for (const story of this.#named(named, state)) {
          if (event.effectUnknown === true) story.onUnknownDecision(event);
          else story.onDecision(event, state);
        }
        return;
      }
      case 'attempt':
      case 'accepted':
      case 'outcome':
      case 'replaced':
        // A latency cannot be computed from a decision whose effect is unknown.
        if (event.effectUnknown === true) return;
        for (const story of this.#named([...event.firing, ...event.resolved], state)) {
          if (isAboutNotice(event, state)) story.onNotice(event, state);
          else if (event.what === 'attempt') story.onAttempt(event, state);
          else if (event.what === 'accepted') story.onAccepted(event, state);
          else if (event.what === 'outcome') story.onOutcome(event, state);
          else story.onAbandoned(event, state);
        }
        return;
      case 'config':
        for (const story of this.#stories.values()) story.onConfig(event, state);
        return;
      case 'definition':
        for (const story of this.#stories.values()) story.onDefinition(event, state);
        return;
      case 'leader':
        for (const story of this.#stories.values()) story.onLeader(event);
        if (this.#carried.size > 0 && this.#leaders.length < LEADERS_MAX) this.#leaders.push(event);
        return;
      case 'gap':
      case 'unreadable':
      case 'damage': {
        if (event.what === 'gap' && event.cause === 'nobody listened') return;
        const text = detailText(event);
        this.unknown.push(text);
        if (event.what === 'gap') this.#openGap = event;
        // The missing start of a log has no time of its own, so its line gets the time from which the state is known.
        const dated =
          event.what === 'gap' && event.at === 0 ? { ...event, at: event.knownAt } : event;
        this.#gap = { event: dated, text };
        for (const story of this.#stories.values()) story.onUnknownPart(dated, text);
        return;
      }
      case 'snapshot':
        this.#openGap = null;
        if (state !== null)
          for (const story of this.#stories.values()) story.onSnapshot(event, state);
        return;
      default:
        if (definitionOf(event).storyLine === undefined) return;
        for (const story of this.#stories.values()) story.mention(event);
    }
  }

  /**
   * Adds a history for each selected alert that fires at the end of the range but had no event in it. Does nothing if a
   * part of the range is unknown.
   */
  addFiring({ state, unknown }: Pick<Replay, 'state' | 'unknown'>): void {
    if (state === null || unknown.length > 0) return;
    for (const [key, labels] of this.#filter.alerts) {
      if (get(state.alerts, key)?.resolved === false) this.#storyOf(key, labels, state);
    }
  }

  /**
   * Returns the finished histories. `state` is the state at the end of the range, and `now` is the time of that end.
   */
  finish(
    whyNot: string | null,
    { state }: Pick<Replay, 'state'>,
    now: number,
  ): Pick<Stories, 'stories' | 'more'> {
    const gap = this.#openGap;
    if (gap !== null) for (const story of this.#stories.values()) story.endInUnknownPart(gap);
    const waiting = new Map(state === null || gap !== null ? [] : this.#waitingIn(state));
    const end =
      whyNot === null || state === null || gap !== null
        ? null
        : { state, suppressions: runToCompletion(Suppressions.at({ state, now, localTimeIn })) };
    const stories = [...this.#stories].map(([key, story]) =>
      story.finish(whyNot, state, waiting.get(key) ?? null, end),
    );
    return { stories, more: this.#others.size };
  }

  /** Yields the fingerprint and breach of each pending or deferred alert that has a history. */
  *#waitingIn(state: State): Generator<readonly [string, Story['breach']]> {
    const withStory = new Set([...this.#stories.values()].map(({ labels }) => labelsText(labels)));
    for (const { deferredAt, firesAt, labels, waitsFor } of waitingAlerts(state)) {
      if (!withStory.has(labelsText(labels))) continue;
      const isDeferred = deferredAt !== null;
      yield [
        fingerprint(labels),
        {
          state: isDeferred ? 'deferred' : 'pending',
          firesAt: firesAt === null ? null : timeText(firesAt),
          ...(waitsFor === undefined ? {} : { waitsFor }),
          endedAt: null,
          limit: isDeferred ? limitReached(state) : null,
        },
      ];
    }
  }

  /** Returns the histories that an event of an intake belongs to. A refusal may concern any open alert of the intake. */
  #ofIntake(event: IntakeEvent, state: Replay['state']): Iterable<AlertStory> {
    if (event.what === 'intakeRefusal') {
      return [...this.#stories.values()].filter(
        ({ isOver, labels }) => !isOver && labelValue(labels, INTAKE_LABEL) === event.intake,
      );
    }
    if (event.effect !== 'not open') return this.#named([fingerprint(event.labels)], state);
    const story = this.#lastOfId.get(openAlertKey(event.intake, event.id));
    return story?.isOver === true ? [story] : [];
  }

  *#named(fingerprints: readonly string[], state: Replay['state']): Generator<AlertStory> {
    for (const key of new Set(fingerprints)) {
      const labels = this.#filter.alerts.get(key);
      if (labels === undefined) continue;
      const story = this.#storyOf(key, labels, state);
      if (story !== null) yield story;
    }
  }

  #storyOf(key: string, labels: Labels, state: Replay['state']): AlertStory | null {
    const known = this.#stories.get(key);
    if (known !== undefined) return known;
    if (this.#stories.size >= STORIES_MAX) {
      this.#others.add(key);
      return null;
    }
    const story = new AlertStory(key, labels, state);
    const carried = this.#carried.get(key);
    if (carried !== undefined) {
      this.#carried.delete(key);
      carried.addTo(story);
      for (const event of this.#leaders) story.onLeader(event);
    }
    // Earlier events of this alert may lie in the unknown part.
    if (this.#gap !== null) story.onUnknownPart(this.#gap.event, this.#gap.text);
    this.#stories.set(key, story);
    return story;
  }
}

function isAboutNotice(
  { notification }: { readonly notification: string },
  state: State | null,
): boolean {
  return state !== null && isNotice(get(state.notifications, notification)?.reason ?? '');
}
