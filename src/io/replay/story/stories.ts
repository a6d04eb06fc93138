/** Collects the histories (stories) of the selected alerts from the events of a range, for `explain` and for reports. */

import { timeText } from '#base/lib/time/time-text.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { fingerprint, labelsText, labelValue, type Labels } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import { limitReached } from '#fold/alerting/alerts/deferrals.ts';
import type { Stories, Story } from '#service/api/stories.ts';
import { openAlertKey } from '#state/config/intakes.ts';
import type { AlertingState } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { breachEventOf } from '../journal/annexes.ts';
import type { HistoryEntry, Moment } from '../reader/question.ts';
import type { HistoryReader } from '../reader/reader.ts';
import type { AlertFilter } from '../timeline/alert-filter.ts';
import { LONE_EVENTS_MAX, lonePageKey } from '../timeline/events/lone-pages.ts';
import {
  alertsOf,
  definitionOf,
  detailText,
  type EventOf,
  type TimelineEvent,
} from '../timeline/timeline-event.ts';
import { AlertStory } from './alert-story.ts';
import { intakeLine, type IntakeEvent } from './intake-lines.ts';
import { loneLine } from './lone-lines.ts';
import { renamingOf } from './renames.ts';
import { LINES_MAX, type Line } from './story-lines.ts';

/**
 * The most histories in one answer. Further alerts are only counted, and the user must narrow the query to see them.
 */
export const STORIES_MAX = 100;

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
  /** The lines of the pages without a majority, by the fingerprint of their alert and by {@link lonePageKey}. */
  readonly #lone = new Map<
    string,
    { readonly labels: Labels; readonly lines: Map<string, Line> }
  >();
  #loneCount = 0;
  /** The entry whose events are being read. */
  #entry: HistoryEntry | null = null;

  constructor(filter: AlertFilter) {
    this.#filter = filter;
  }

  /**
   * Records the pending and deferred alerts in `before`, which is the state just before the range, after the entry at
   * `index`. `note` says why their breaches have no events.
   */
  begin(before: Moment, index: number, note = 'before the range'): void {
    const { state } = before;
    const beginning = {
      index,
      note,
      limit: limitReached(state),
      config: state.config?.command.config,
    };
    for (const waiting of before.waiting()) {
      const { labels } = waiting;
      if (!this.#filter.select(labels)) continue;
      const addTo = (story: AlertStory): void => story.addCarriedBreach(waiting, beginning);
      this.#carried.set(fingerprint(labels), { labels, addTo });
    }
  }

  get isEmpty(): boolean {
    return this.#stories.size === 0 && this.#lone.size === 0;
  }

  /**
   * Whether the series at the end of the range can add to a history, so that the end must be folded. If the journal has
   * left out breaches, only the series show whether the alert of a check is pending again.
   */
  needsSeries({ cursor, state }: Pick<HistoryReader, 'cursor' | 'state'>): boolean {
    const checks = state?.config?.command.config.expressionChecks;
    const names = new Set(checks?.map(({ name }) => name));
    return [...this.#stories.values()].some((story) =>
      story.isPushed ? !story.isOver : cursor.breachesLeftOut > 0 || !story.isSettled(names),
    );
  }

  /** Starts a history for each carried breach now, so that a breach without any event in the range also gets one. */
  addWaiting(state: AlertingState): void {
    for (const [key, { labels }] of this.#carried) this.#storyOf(key, labels, state);
  }

  /** Takes each entry before its events. The events leave out alerts that are not selected, such as an inhibitor. */
  entry(entry: HistoryEntry): void {
    const { after, at, events } = (this.#entry = entry);
    if (after === null || !events.some(({ what }) => what === 'resolved')) return;
    for (const story of this.#stories.values()) story.onAnyResolved(after.state, at);
  }

  take(event: TimelineEvent, reader: HistoryReader): void {
    const { state } = reader;
    if (event.what === 'firing' || event.what === 'deferred') {
      // The journal may have left out a breach that began before the range.
      const breach = breachEventOf(event, reader.annexOf(event));
      const story = breach && this.#storyOf(fingerprint(event.labels), event.labels, state);
      if (breach && story?.hasEpisode === false) story.onBreach(breach);
    }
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
          story?.onFiring(event, state, reader.annexOf(event)?.whenFired);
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
      case 'notify':
      case 'withhold': {
        if (isNotice(event.reason)) return;
        const muted = event.muted.map((each) => each.fingerprint);
        const named = [...alertsOf(event), ...muted];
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
        for (const story of this.#named(alertsOf(event), state)) {
          if (isAboutNotice(event, state)) story.onNotice(event, state);
          else if (event.what === 'attempt') story.onAttempt(event, state);
          else if (event.what === 'accepted') story.onAccepted(event, state);
          else if (event.what === 'outcome') story.onOutcome(event, state);
          else story.onAbandoned(event, state);
        }
        return;
      case 'lonePage':
        return this.#takeLonePage(event, state);
      case 'config':
      case 'definition': {
        const renaming = renamingOf(this.#entry, reader.annexOf(event));
        for (const story of this.#stories.values()) {
          if (event.what === 'config') story.onConfig(event, state, renaming);
          else story.onDefinition(event, state, renaming);
        }
        return;
      }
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
        this.#takeLine(event, state);
    }
  }

  /**
   * Adds a history for each selected alert that fires at the end of the range but had no event in it. Does nothing if a
   * part of the range is unknown.
   */
  addFiring({ state, unknown }: Pick<HistoryReader, 'state' | 'unknown'>): void {
    if (state === null || unknown.length > 0) return;
    for (const [key, labels] of this.#filter.alerts) {
      if (get(state.alerts, key)?.resolved === false) this.#storyOf(key, labels, state);
    }
  }

  /**
   * Returns the finished histories. `last` is the state at the end of the range, and `now` is the time of that end.
   */
  finish(
    whyNot: string | null,
    last: Moment | null,
    now: number,
  ): Pick<Stories, 'stories' | 'more'> {
    const gap = this.#openGap;
    const state = last?.state ?? null;
    // The cluster may never have heard of the alert of such a page.
    for (const [key, { labels }] of this.#lone) this.#storyOf(key, labels, state);
    if (gap !== null) for (const story of this.#stories.values()) story.endInUnknownPart(gap);
    const waiting = new Map(last === null || gap !== null ? [] : this.#waitingIn(last));
    const end =
      whyNot === null || state === null || gap !== null
        ? null
        : {
            state,
            now,
            suppressions: runToCompletion(Suppressions.at({ state, now, localTimeIn })),
          };
    const stories = [...this.#stories].map(([key, story]) =>
      story.finish(
        whyNot,
        state,
        waiting.get(key) ?? null,
        end,
        this.#lone.get(key)?.lines.values() ?? [],
      ),
    );
    return { stories, more: this.#others.size };
  }

  /** Passes an event that needs nothing but its line to the histories of its alerts. */
  #takeLine(event: TimelineEvent, state: AlertingState | null): void {
    const definition = definitionOf(event);
    if (definition.lineKind === undefined) return;
    if ('isAbout' in definition)
      for (const story of this.#stories.values()) story.mention(event, state);
    else if (!event.effectUnknown)
      for (const story of this.#named(alertsOf(event), state)) story.tell(event, state);
  }

  #takeLonePage(event: EventOf<'lonePage'>, state: AlertingState | null): void {
    const { labels } = event;
    if (labels.length === 0 || this.#loneCount++ >= LONE_EVENTS_MAX) return;
    const begin = () => ({ labels, lines: new Map<string, Line>() });
    const { lines } = this.#lone.getOrInsertComputed(fingerprint(labels), begin);
    if (lines.size < LINES_MAX) lines.getOrInsert(lonePageKey(event), loneLine(event, state));
  }

  /** Yields the fingerprint and breach of each pending or deferred alert that has a history. */
  *#waitingIn(last: Moment): Generator<readonly [string, Story['breach']]> {
    const withStory = new Set([...this.#stories.values()].map(({ labels }) => labelsText(labels)));
    for (const { deferredAt, firesAt, labels, waitsFor } of last.waiting()) {
      if (!withStory.has(labelsText(labels))) continue;
      const isDeferred = deferredAt !== null;
      yield [
        fingerprint(labels),
        {
          state: isDeferred ? 'deferred' : 'pending',
          firesAt: firesAt === null ? null : timeText(firesAt),
          ...(waitsFor === undefined ? {} : { waitsFor }),
          endedAt: null,
          limit: isDeferred ? limitReached(last.state) : null,
        },
      ];
    }
  }

  /** Returns the histories that an event of an intake belongs to. A refusal may concern any open alert of the intake. */
  #ofIntake(event: IntakeEvent, state: AlertingState | null): Iterable<AlertStory> {
    if (event.what === 'intakeRefusal') {
      return [...this.#stories.values()].filter(
        ({ isOver, labels }) => !isOver && labelValue(labels, INTAKE_LABEL) === event.intake,
      );
    }
    if (event.effect !== 'not open') return this.#named([fingerprint(event.labels)], state);
    const story = this.#lastOfId.get(openAlertKey(event.intake, event.id));
    return story?.isOver === true ? [story] : [];
  }

  *#named(fingerprints: readonly string[], state: AlertingState | null): Generator<AlertStory> {
    for (const key of new Set(fingerprints)) {
      const labels = this.#filter.alerts.get(key);
      if (labels === undefined) continue;
      const story = this.#storyOf(key, labels, state);
      if (story !== null) yield story;
    }
  }

  #storyOf(key: string, labels: Labels, state: AlertingState | null): AlertStory | null {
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
  state: AlertingState | null,
): boolean {
  return state !== null && isNotice(get(state.notifications, notification)?.reason ?? '');
}
