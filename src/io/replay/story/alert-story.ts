/**
 * Builds the history of one alert: its breach, when it fired, which receivers were notified, and why others were not.
 *
 * The input is the events of the timeline in order, each with the state after the event.
 */

import { isOfIntake } from '#base/lib/text/alert-places.ts';
import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import type { Config } from '#commands/config/config.ts';
import { SOURCE_KINDS } from '#commands/config/kinds.ts';
import { labelPairs, type Labels } from '#commands/labels.ts';
import { valueOf } from '#fold/alerting/alerts/values.ts';
import type { Story } from '#service/api/stories.ts';
import { mutedBlocker } from '#service/queries/why-not/blocker.ts';
import { replacementOf, type Replacement } from '#service/queries/why-not/replacement.ts';
import { unrecoveredIn } from '#service/queries/wording/endings.ts';
import {
  mutedPhrase,
  causeName,
  integrationName,
  reasonText,
  receiverOf,
  roundedSpan,
} from '#service/queries/wording/names.ts';
import { deferredText } from '#service/queries/wording/waiting.ts';
import { routesOfLabels, routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { GAP_MS } from '#state/time/gaps.ts';
import type { AlertLimit } from '#state/transitions.ts';
import { checkOfAlert } from '#views/conditions/check-of-alert.ts';
import type { WaitingAlert } from '#views/sources/source.ts';
import { breachWords, readingText } from '../checks/breach-words.ts';
import { joinsCatchAll } from '../timeline/events/on-call.ts';
import { GIVEN_UP, nothingSent } from '../timeline/message-sentences.ts';
import {
  briefText,
  definitionOf,
  detailText,
  mergeKeyOf,
  sentenceOf,
  type EventOf,
  type TimelineEvent,
} from '../timeline/timeline-event.ts';
import { definitionLine, keepsReceivers, reloadLine } from './definitions.ts';
import { EscalationTrail } from './escalation-trail.ts';
import { withLoneLines } from './lone-lines.ts';
import {
  addReceiverLine,
  noteOutcome,
  noteOwed,
  noteWithheld,
  joinsLate,
  newProgress,
  noteAccepted,
  noteBundle,
  notifiedTimes,
  owedLines,
  type Progress,
} from './progress.ts';
import { Renames, type Renaming } from './renames.ts';
import { StageClock } from './stage-clock.ts';
import {
  END_NOT_KNOWN,
  linesJson,
  StoryLines,
  type Line,
  type LineContent,
} from './story-lines.ts';
import { Waits } from './waits.ts';
import { whyNot, type RangeEnd } from './why-not.ts';

type Decision = EventOf<'notify' | 'withhold'>;

/** The parts of the state before the range that the first lines of a history need. */
interface Beginning {
  /** Says why the breach has no event. */
  readonly note: string;
  /** The index of the entry before the range. */
  readonly index: number;
  readonly limit: AlertLimit | null;
  readonly config: Config | undefined;
}

const ENDED = { state: 'ended', firesAt: null, endedAt: null, limit: null } as const;

export class AlertStory {
  readonly fingerprint: string;
  readonly #labels: Labels;
  readonly #lines = new StoryLines();
  readonly #trail = new EscalationTrail();
  readonly #renames: Renames;
  /** The progress towards each integration, by integration key. */
  readonly #progress = new Map<string, Progress>();
  /** Measures the current episode. Null while the alert is resolved, or if the start of the episode was not seen. */
  #clock: StageClock | null = null;
  /** What the last firing has waited for. Null if the alert has not fired in the range. */
  #waits: Waits | null = null;
  #episode = 0;
  #firings = 0;
  #firedAt: number | null = null;
  #lastFiredAt: number | null = null;
  #resolvedAt: number | null = null;
  #ending: Replacement & Pick<Story, 'unrecovered'> = {};
  #state: Story['state'] = 'pending';
  #check: string | null = null;
  /**
   * The last breach, or null once it has fired. It is stored as ended; the state at the end of the range shows whether
   * it is in fact still pending.
   */
  #breach: Story['breach'] = null;
  #texts: Pick<Story, 'annotations' | 'generatorUrl'> = { annotations: {}, generatorUrl: '' };
  #whenFired: Story['whenFired'];
  #receivers: readonly string[] = [];
  /**
   * The alert's receivers when it last resolved. They are kept because a later configuration does not apply to that
   * firing.
   */
  #receiversAtEnd: readonly string[] | null = null;
  /** When each receiver and integration was last notified of the alert, before the first event of this history. */
  readonly #notifiedBefore: ReadonlyMap<string, number> = new Map();

  constructor(fingerprint: string, labels: Labels, state: AlertingState | null) {
    this.fingerprint = fingerprint;
    this.#labels = labels;
    this.#renames = new Renames(state);
    this.#receivers = this.#receiversIn(state);
    const row = state === null ? undefined : get(state.alerts, fingerprint);
    if (state === null || row === undefined) return;
    this.#notifiedBefore = notifiedTimes(state, fingerprint, row);
    this.#trail.begin(state, fingerprint);
    this.#state = row.resolved ? 'resolved' : 'firing';
    this.#ending = replacementOf(state, row);
    this.#check = row.origin?.check ?? null;
    this.#readTexts(state);
  }

  /** Updates the annotations with the newest value, if the state still has the alert. */
  #readTexts(state: AlertingState | null): void {
    const row = state === null ? undefined : get(state.alerts, this.fingerprint);
    if (state === null || row === undefined) return;
    const { annotations, generatorUrl, labels } = row;
    const value = valueOf(state, row);
    this.#texts = { annotations: alertTexts({ annotations, labels, value }), generatorUrl };
  }

  /** Whether the alert has resolved, or its breach has ended before it fired, and no new breach has begun. */
  get #isIdle(): boolean {
    const hasBreached = this.#state === 'pending' && this.#breach !== null;
    return (this.#state === 'resolved' || hasBreached) && this.#clock === null;
  }

  get labels(): Labels {
    return this.#labels;
  }

  /** Whether the history has ended. If it has not fired in the range, an expression check still shows its last values. */
  isSettled(expressionChecks: ReadonlySet<string | null>): boolean {
    return this.#isIdle && (this.#firings > 0 || !expressionChecks.has(this.#check));
  }

  get isPushed(): boolean {
    return this.#check === null;
  }

  /** Whether the history has the start of the alert's current breach or firing. */
  get hasEpisode(): boolean {
    return this.#clock !== null;
  }

  get isOver(): boolean {
    return this.#state === 'resolved';
  }

  onBreach(event: EventOf<'breach'>): void {
    const { at, check, condition, waitsFor } = event;
    this.#begin('for', at);
    this.#check = check;
    this.#breach = waitsFor === undefined ? ENDED : { ...ENDED, waitsFor };
    const text = readingText(event) + (waitsFor === 'cooldown' ? ', during its cooldown' : '');
    this.#lines.add(event, { what: 'breach', text, key: condition });
  }

  /** Adds a breach that began before the range. */
  addCarriedBreach(waiting: WaitingAlert, { index, limit, note, config }: Beginning): void {
    const { check, deferredAt, gapsMs, labels, since, value, waitsFor } = waiting;
    const words = breachWords(checkOfAlert(config, labels), value);
    this.#begin('for', since);
    this.#check = check;
    this.#breach = waitsFor === undefined ? ENDED : { ...ENDED, waitsFor };
    const shortText = readingText(words);
    const key = words.condition;
    const text = `${shortText} (${note})`;
    this.#lines.add({ at: since, index }, { what: 'breach', text, shortText, key });
    // Gaps do not count towards the check's `for` duration.
    this.#clock?.pause(gapsMs, since + gapsMs);
    if (deferredAt === null || limit === null) return;
    this.#breach = { ...ENDED, limit };
    this.#clock?.move('deferred', deferredAt);
    const why = `it was deferred before the range: ${deferredText({ limit })}`;
    this.#lines.add({ at: deferredAt, index }, { what: 'deferred', text: why });
  }

  onDeferred(event: EventOf<'deferred'>): void {
    // The alert of a heartbeat can be deferred without being pending first.
    if (this.#clock === null) this.#begin('for', event.at);
    this.#clock?.move('deferred', event.at);
    this.#check = event.check;
    this.#breach = { ...ENDED, limit: event.limit };
    this.#lines.add(event, { what: 'deferred', text: `it was deferred: ${deferredText(event)}` });
  }

  onRecovered(event: EventOf<'recovered'>): void {
    const { at, isByReload = false } = event;
    this.#breach = { ...(this.#breach ?? ENDED), endedAt: isByReload ? null : timeText(at) };
    const text = `${isByReload ? 'its check changed' : 'it recovered'} before it fired`;
    this.#lines.add(event, { what: 'recovered', text });
    this.#end(event);
  }

  onFiring(
    event: EventOf<'firing'>,
    state: AlertingState | null,
    values: Story['whenFired'],
  ): void {
    this.#whenFired = values;
    const { annotations, at, check, generatorUrl, labels, value } = event;
    if (this.#clock === null || check === null) this.#begin('group', at);
    else this.#clock.move('group', at);
    this.#waits = new Waits(this.fingerprint, this.#labels, at);
    this.#waits.onJoined(state, at);
    if (state !== null) this.#trail.begin(state, this.fingerprint);
    for (const progress of this.#progress.values()) progress.knowsOfLastFiring = false;
    this.#firings++;
    this.#breach = null;
    this.#firedAt ??= at;
    this.#lastFiredAt = at;
    this.#resolvedAt = null;
    this.#receiversAtEnd = null;
    this.#state = 'firing';
    this.#check = check;
    this.#texts = { annotations: alertTexts({ annotations, labels, value }), generatorUrl };
    this.#receivers = this.#receiversIn(state);
    this.#ending = {};
    this.#addLine(event, state);
  }

  onResolved(event: EventOf<'resolved'>, state: AlertingState | null): void {
    this.#readTexts(state);
    const { hasRisen, replacedBy } = event;
    const unrecovered = unrecoveredIn(state, this.fingerprint);
    this.#ending = { ...(replacedBy && { replacedBy }), ...(hasRisen && { hasRisen }) };
    if (unrecovered !== undefined) this.#ending = { ...this.#ending, unrecovered };
    this.#resolvedAt = event.at;
    this.#receiversAtEnd = this.#receivers;
    this.#state = 'resolved';
    this.#addLine(event, state);
    this.#end(event);
  }

  /** Adds the line that says why a heartbeat fires. */
  onHeartbeatDown(event: EventOf<'overdue' | 'ping'>): void {
    const key = event.what === 'ping' ? 'failed' : event.reason;
    this.#check = event.heartbeat;
    const text = `${event.what === 'ping' ? 'the job ' : ''}${detailText(event)}`;
    this.#lines.add(event, { what: 'breach', text, key });
  }

  /** Adds the line about an event of the alert's intake. Repeated events share one line. */
  onIntake(event: TimelineEvent, line: LineContent): void {
    this.#lines.addOrRepeat(event, line);
  }

  /** Takes an event that has a `lineKind`, and that lists this alert. */
  tell(event: TimelineEvent, state: AlertingState | null): void {
    if (event.what === 'rerouted' && joinsCatchAll(event.cause))
      this.#receivers = this.#receiversIn(state);
    const isRepeat = event.what === 'ack' && this.#trail.repeatsComment(event);
    this.#addLine(isRepeat ? { ...event, comment: '' } : event, state);
    this.#trail.take(event);
  }

  onDecision(event: Decision, state: AlertingState | null): void {
    this.#trail.observe(state, this.fingerprint);
    const { at, firing, integration, muted, reason, resolved, what } = event;
    const progress = this.#progressOf(integration, state);
    const by = muted.find(({ fingerprint }) => fingerprint === this.fingerprint)?.by;
    this.#waits?.onDecision(event, by ?? [], progress.clock, state);
    // A notification about other alerts can list an alert that a higher level inhibits.
    const isListed = what === 'notify' && firing.includes(this.fingerprint);
    if (by !== undefined && !isListed) {
      progress.clock?.move('group', at);
      const causes = mutedPhrase(by.map((cause) => causeName(cause, state)));
      const blocker = mutedBlocker(by, state);
      addReceiverLine(this.#lines, progress, event, {
        what: 'held back',
        text: `${nothingSent(integration, state)}: ${causes}`,
        blocker,
      });
    } else if (what === 'notify') {
      const isAboutThis = isListed && progress.clock?.stage !== 'receiver';
      if (isAboutThis) progress.clock?.move('queue', at);
      const text = reasonText(event);
      const isRouted = this.#receivers.includes(receiverOf(integration));
      const isLate = !isRouted && joinsLate(progress, this.#progress);
      if (!progress.isNotified)
        progress.hasWaited = text !== reason || reason === 'digest' || isLate;
      noteOwed(progress, event, { fingerprint: this.fingerprint, state }, text);
    } else if ([...firing, ...resolved].includes(this.fingerprint)) {
      noteWithheld(this.#lines, progress, event, { fingerprint: this.fingerprint, state });
    }
  }

  onAttempt(event: EventOf<'attempt'>, state: AlertingState | null): void {
    const progress = this.#progressOf(event.integration, state);
    if (event.firing.includes(this.fingerprint)) progress.clock?.move('receiver', event.at);
    noteBundle(progress, event, { fingerprint: this.fingerprint, state });
  }

  onAccepted(event: EventOf<'accepted'>, state: AlertingState | null): void {
    const progress = this.#progressOf(event.integration, state);
    noteAccepted(this.#lines, progress, event, state);
  }

  onOutcome(event: EventOf<'outcome'>, state: AlertingState | null): void {
    // If the alert has left the state before this history began, only the message shows that it has resolved.
    const isFirstNews = state !== null && this.#state === 'pending' && this.#breach === null;
    if (isFirstNews && event.resolved.includes(this.fingerprint)) this.#state = 'resolved';
    const alert = { fingerprint: this.fingerprint, state };
    noteOutcome(this.#lines, this.#progressOf(event.integration, state), event, alert);
  }

  /** Adds a line for the end of a notice about an acknowledgement. A notice is no page, so it changes no progress. */
  onNotice(
    event: EventOf<'accepted' | 'attempt' | 'outcome' | 'replaced'>,
    state: AlertingState | null,
  ): void {
    if (event.what !== 'outcome' || !['delivered', 'rejected'].includes(event.result)) return;
    const what = event.result === 'delivered' ? 'notified' : 'refused';
    const receiver = integrationName(event.integration, state);
    this.#lines.add(event, { what, receiver, ...sentenceOf(event, { state }), isDetail: true });
  }

  onAbandoned(event: EventOf<'replaced'>, state: AlertingState | null): void {
    const { at, cause, integration } = event;
    if (cause === 'newer decision') return;
    const progress = this.#progressOf(integration, state);
    progress.clock?.move('routing', at);
    progress.owed = null;
    const text = `will not get its pending notification: ${GIVEN_UP[cause]}`;
    addReceiverLine(this.#lines, progress, event, {
      what: 'given up',
      text: briefText(event, { state }),
      blocker: { kind: 'given up', text },
    });
  }

  /**
   * Handles a new configuration. Adds a line if it changes the alert's check, renames the alert's receivers, or routes
   * the alert to other receivers.
   */
  onConfig(
    event: EventOf<'config' | 'definition'>,
    state: AlertingState | null,
    renaming: Renaming | null,
  ): void {
    if (!this.#isIdle) this.#waits?.onJoined(state, event.at);
    const edit = event.what === 'config' && !this.#isIdle ? reloadLine(event, this.#check) : null;
    if (edit !== null) this.#lines.add(event, edit);
    const renamed = this.#renames.take(renaming, state, this.#progress, this.#trail);
    if (renamed !== null && !this.#isIdle) this.#lines.add(event, renamed);
    const before = this.#renames.receiversAfter(this.#receivers);
    this.#receiversAtEnd &&= this.#renames.receiversAfter(this.#receiversAtEnd);
    if (!this.#isIdle && keepsReceivers(state, this.fingerprint)) return;
    const after = this.#receiversIn(state);
    this.#receivers = after;
    if (this.#isIdle || before.length === 0 || before.join() === after.join()) return;
    for (const receiver of after) {
      if (!before.includes(receiver)) this.#waits?.routedSince.set(receiver, event.at);
    }
    const text = `new ${event.what === 'config' ? 'configuration' : 'routes'}: goes to ${after.join(', ')} instead of ${before.join(', ')}`;
    this.#lines.add(event, { what: 'config', text });
  }

  onDefinition(
    event: EventOf<'definition'>,
    state: AlertingState | null,
    renaming: Renaming | null,
  ): void {
    const line = definitionLine(event, this.#labels, this.#check, state);
    if (line !== null && !this.#isIdle) this.#lines.add(event, line);
    // After this change the alert may no longer take the subscription, or the route to the renamed person.
    const canConcern = !SOURCE_KINDS.includes(event.kind);
    if (canConcern || (line !== null && event.change !== 'deleted'))
      this.onConfig(event, state, renaming);
  }

  /** Called after each entry in which any alert has resolved, because that alert may have inhibited this alert. */
  onAnyResolved(state: AlertingState, at: number): void {
    this.#waits?.endInhibitions(state, at);
  }

  onLeader(event: EventOf<'leader'>): void {
    const { at, leaderlessMs } = event;
    if (leaderlessMs === 0 || this.#isIdle) return;
    this.#clock?.pause(leaderlessMs, at);
    for (const { clock } of this.#progress.values()) clock?.pause(leaderlessMs, at);
    if (leaderlessMs < GAP_MS) return;
    const text = `Tocsin was not running, or had no leader, for ${roundedSpan(leaderlessMs)}`;
    this.#lines.add(event, { what: 'no leader', text, key: 'nobody led' });
  }

  /** Takes an event that lists no alerts, such as a silence. Adds its line if the event is about this alert. */
  mention(event: TimelineEvent, state: AlertingState | null): void {
    if (this.#isIdle) return;
    const kind = (state && get(state.alerts, this.fingerprint))?.origin?.kind ?? 'expression';
    const needsReadings =
      this.#check !== null && kind === 'expression' && !isOfIntake(this.#labels);
    const alert = { labels: this.#labels, check: this.#check, needsReadings };
    if (definitionOf(event).isAbout?.(event, alert)) this.#addLine(event, state);
  }

  /** Marks a part of the log, before or after this event, in which the alert's events are unknown. */
  onUnknownPart(event: TimelineEvent, text: string): void {
    this.#lines.add(event, { what: 'not known', text });
    this.#progress.clear();
    this.#breach = null;
    this.#clock = null;
  }

  /** Continues from the snapshot after an unknown part, in which the alert may have fired or resolved. */
  onSnapshot(event: EventOf<'snapshot'>, state: AlertingState): void {
    const row = get(state.alerts, this.fingerprint);
    const isFiring = row?.resolved === false;
    if (isFiring === (this.#state === 'firing')) return;
    this.#state = isFiring ? 'firing' : 'resolved';
    this.#ending = replacementOf(state, row);
    this.#resolvedAt = isFiring ? null : (row?.endsAt ?? null);
    this.#receiversAtEnd = isFiring ? null : this.#receivers;
    const text = `it ${isFiring ? 'fired' : 'resolved'} in the part that is not known`;
    this.#lines.add(event, { what: this.#state, text });
  }

  /** Notes that the range ends inside an unknown part of the log. */
  endInUnknownPart(position: Pick<TimelineEvent, 'at' | 'index'>): void {
    if (this.#state === 'firing')
      this.#lines.add(position, { what: 'not known', text: END_NOT_KNOWN });
  }

  /** Adds a decision that was recorded in an unknown part of the log, so its effect is unknown. */
  onUnknownDecision(event: Decision): void {
    const { integration: receiver, reason, what } = event;
    const decided = what === 'notify' ? 'was to be notified' : 'was not to be notified';
    const text = `${receiver} ${decided} (${reason}); whether it took effect is not known`;
    this.#lines.add(event, { what: 'not known', receiver, text });
  }

  /**
   * Returns the finished history. `why` is the receiver that `--why-not` asks about, or null. `waiting` is the alert's
   * pending or deferred breach in `state`, or null. `lone` has the lines of its pages without a majority.
   */
  finish(
    why: string | null,
    state: AlertingState | null,
    waiting: Story['breach'],
    end: RangeEnd | null,
    lone: Iterable<Line>,
  ): Story {
    this.#readTexts(state);
    const breach = waiting ?? this.#breach;
    for (const [position, line] of owedLines(this.#progress, state))
      this.#lines.add(position, line);
    const own = this.#lines.all.toSorted((a, b) => a.index - b.index);
    const lines = withLoneLines(own, lone);
    const asked = this.#renames.asked(why ?? '');
    const about = {
      fingerprint: this.fingerprint,
      end,
      ...this.#ending,
      // If the alert resolved before the range and breached again inside it, the answer is about the new breach.
      isFiring:
        this.#firings > 0 ||
        this.#state === 'firing' ||
        (this.isOver && (this.#resolvedAt !== null || breach === null)),
      receivers: this.#receiversAtEnd ?? this.#receivers,
      resolvedAt: this.#resolvedAt,
      breach,
      trail: this.#trail,
      // If the alert fired again inside the range, a notification from before the range does not count.
      notifiedAt: this.#firings > 0 ? undefined : this.#renames.timeOf(this.#notifiedBefore, asked),
    };
    const named = this.#renames.withLastNames(lines);
    return {
      fingerprint: this.fingerprint,
      labels: Object.fromEntries(labelPairs(this.#labels)),
      ...this.#texts,
      check: this.#check,
      firings: this.#firings,
      firedAt: timeOrNull(this.#firedAt ?? 0),
      lastFiredAt: timeOrNull(this.#lastFiredAt ?? 0),
      resolvedAt: timeOrNull(this.#resolvedAt ?? 0),
      ...this.#ending,
      state: this.#state,
      breach,
      ...(this.#whenFired === undefined ? {} : { whenFired: this.#whenFired }),
      receivers: this.#receivers,
      lines: linesJson(lines),
      whyNot:
        why === null
          ? null
          : { receiver: why, ...whyNot(integrationName(asked, state), named, about) },
    };
  }

  #addLine(event: TimelineEvent, state: AlertingState | null): void {
    const what = definitionOf(event).lineKind;
    const sentence = sentenceOf(event, { name: 'it', state, isAgain: this.#firings > 1 });
    if (what !== undefined) this.#lines.add(event, { what, ...sentence, key: mergeKeyOf(event) });
  }

  #begin(stage: 'for' | 'group', at: number): void {
    this.#clock = new StageClock(stage, at);
    this.#episode = this.#lines.length;
    for (const progress of this.#progress.values()) {
      progress.clock = null;
      progress.isNotified = false;
    }
  }

  #end({ at }: TimelineEvent): void {
    this.#lines.endEpisode(Math.min(this.#episode, this.#lines.length));
    this.#clock?.move('group', at);
    this.#clock = null;
  }

  #progressOf(integration: string, state: AlertingState | null): Progress {
    const progress =
      this.#progress.get(integration) ?? newProgress(integrationName(integration, state), null);
    this.#progress.set(integration, progress);
    if (!progress.isNotified)
      progress.clock ??= this.#waits?.clockFor(integration, this.#clock) ?? null;
    return progress;
  }

  #receiversIn(state: AlertingState | null): readonly string[] {
    const config = state?.config?.command.config;
    if (state === null || config === undefined) return this.#receivers;
    const row = get(state.alerts, this.fingerprint);
    const routes = routesOfLabels(routingOf(config), this.#labels, row).map(({ route }) => route);
    if (!this.isOver) this.#trail.routed(config, routes);
    return [...new Set(routes.map(({ receiver }) => receiver))];
  }
}
