/**
 * The laws of acknowledgements and escalations, for a configuration whose routes all have its first policy.
 *
 * Promise: reports an open alert without a next step, a step that is lost, early or taken twice, an acknowledgement that
 * covers a later occurrence, and a reload that ends an escalation or repeats a page. It keeps its own account of the
 * transitions, and trusts no index in a row. It knows an integration by its settings, which must be unique.
 */

import type { Config } from '../../src/commands/config.ts';
import type { Flush, Reason } from '../../src/commands/decisions.ts';
import { recipientOf } from '../../src/projections/on-call/directory.ts';
import { offTickAt } from '../../src/projections/on-call/off-ticks.ts';
import type { Notification, State } from '../../src/projections/state.ts';
import { entries, get } from '../../src/projections/store/table.ts';
import type { LocalTimeIn } from '../../src/projections/suppressors/muting.ts';
import type { Transition } from '../../src/projections/transitions.ts';
import type { AppliedEntry } from '../../src/io/ports/node.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';
import { ClimbingLaw } from './on-call/climbing-law.ts';
import { OffCallLaw } from './on-call/off-call-law.ts';

const NEXT_STEP = 'an open alert has a next step';
const NOT_LOST = 'no step is lost';
const ONCE = 'no step is taken twice';
const CLIMBS = 'an alert that flaps climbs';
const ONE_OCCURRENCE = 'an acknowledgement covers one occurrence';
const SAME_MEANING = 'a reload that means the same changes nothing';

/** In a cluster without faults. */
const LATE_MS_MAX = 2_000;
/** Simulated receivers are slow, and fail at times. */
const DELIVERED_WITHIN_MS = 25_000;

type TransitionOf<Kind> = Extract<Transition, { readonly kind: Kind }>;

interface Page {
  /** The log index of its decision. */
  readonly index: number;
  readonly row: Notification;
}

/** The reasons that say that an integration does not know an alert yet. */
const NEWS: readonly Reason[] = ['first notification', 'new alerts added', 'escalation step'];

interface Running {
  readonly startedAt: number;
  readonly round: number;
  readonly step: number;
  readonly nextAt: number;
  readonly pausedAt?: number;
  /** By integration, the time of the first step that it has not got. */
  readonly undelivered: Map<string, number>;
  /** By integration, the last page that it has got since the last step or pause. */
  readonly paged: Map<string, Page>;
  /** The time of that step or pause. */
  readonly pagedFrom: number;
}

interface World {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
}

export class EscalationLaws {
  #config: Config;
  /** The log index of the last reload. */
  #reloadedAt = 0;
  readonly #count: (condition: string) => void;
  readonly #furtherLaws: readonly (ClimbingLaw | OffCallLaw)[];
  readonly #running = new Map<string, Running>();
  /** Log indexes: by alert when it began to fire and when it last became open, by group its last tick. */
  readonly #fired = new Map<string, number>();
  readonly #opened = new Map<string, number>();
  readonly #ticked = new Map<string, number>();
  readonly #acknowledged = new Set<string>();
  /** Alerts that have resolved without an acknowledgement. */
  readonly #dipped = new Set<string>();
  /** The time of the last entry. */
  #at = 0;

  constructor(config: Config, { cluster, count }: World, localTimeIn: LocalTimeIn) {
    this.#config = config;
    this.#count = count;
    this.#furtherLaws = [new ClimbingLaw(count), new OffCallLaw(cluster, localTimeIn, count)];
  }

  /** Called when the first node folds an entry. */
  applied(entry: AppliedEntry, state: State | undefined): void {
    if (this.#config.escalations === undefined) return;
    for (const law of this.#furtherLaws) law.applied(entry, state);
    const { batch, index, transitions } = entry;
    this.#at = batch.at;
    const ticks = new Set<Flush>();
    for (const transition of transitions) {
      this.#follow(transition, index, batch.at);
      if (transition.kind === 'decision' && transition.flush.isOffTick !== true)
        ticks.add(transition.flush);
    }
    if (state === undefined) return;
    for (const tick of ticks) this.#expectNextStep(state, tick, index);
    for (const [alert] of entries(state.acks)) {
      if (!this.#acknowledged.has(alert)) throw new LawBroken(ONE_OCCURRENCE, alert);
    }
  }

  /** Called when the faults have been over for some time. */
  expectOnTime(state: State | undefined): void {
    const now = this.#at;
    for (const [key, { pausedAt, undelivered }] of this.#running) {
      if (pausedAt !== undefined) continue;
      if (offTickAt(state && get(state.groups, key)) < now - LATE_MS_MAX)
        throw new LawBroken(NEXT_STEP, `${key} is overdue`);
      for (const [integration, since] of undelivered) {
        if (since < now - DELIVERED_WITHIN_MS)
          throw new LawBroken(NOT_LOST, `${key} has not reached ${integration}`);
      }
    }
  }

  #follow(transition: Transition, index: number, at: number): void {
    if (transition.kind === 'config') {
      [this.#config, this.#reloadedAt] = [transition.config, index];
    } else if (transition.kind === 'escalationMoved') {
      this.#count('escalation moved');
      const running = this.#running.get(transition.from);
      this.#running.delete(transition.from);
      if (running !== undefined) this.#running.set(transition.group, running);
    } else if (transition.kind === 'firing') {
      // An alert that returns to its escalation may still be acknowledged as the occurrence before its dip.
      if (!this.#dipped.delete(transition.fingerprint))
        this.#fired.set(transition.fingerprint, index);
      this.#opened.set(transition.fingerprint, index);
    } else if (transition.kind === 'resolved') {
      if (!this.#acknowledged.delete(transition.fingerprint))
        this.#dipped.add(transition.fingerprint);
    } else if (transition.kind === 'acknowledged') {
      if (transition.isRestored === true) this.#fired.delete(transition.fingerprint);
      if ((this.#fired.get(transition.fingerprint) ?? 0) > Number(transition.ack.comment))
        throw new LawBroken(ONE_OCCURRENCE, `${transition.fingerprint} at ${index}`);
      this.#acknowledged.add(transition.fingerprint);
    } else if (transition.kind === 'unacknowledged') {
      this.#count(`acknowledgement ended: ${transition.cause}`);
      this.#acknowledged.delete(transition.fingerprint);
      this.#opened.set(transition.fingerprint, index);
    } else if (transition.kind === 'escalationEnded') {
      this.#count(`escalation ended: ${transition.cause}`);
      if (transition.cause === 'reload')
        throw new LawBroken(SAME_MEANING, `${transition.group} has ended`);
      this.#running.delete(transition.group);
    } else if (transition.kind === 'escalationPaused' || transition.kind === 'escalationResumed') {
      this.#onPause(transition, at);
    } else if (transition.kind === 'escalated') this.#onStep(transition, at);
    else if (transition.kind === 'notification') this.#onNotification(transition, index);
  }

  /** A pause postpones the next step by its own length and no more, so the times of firing add up to the waits. */
  #onPause(
    { escalation, group, kind }: TransitionOf<'escalationPaused' | 'escalationResumed'>,
    at: number,
  ): void {
    const running = this.#running.get(group);
    if (running === undefined)
      throw new LawBroken(ONCE, `${group} pauses or resumes without a start`);
    const { pausedAt = at, ...rest } = {
      ...running,
      paged: new Map<string, Page>(),
      pagedFrom: at,
    };
    if (kind === 'escalationPaused') {
      this.#count('escalation paused');
      this.#running.set(group, { ...rest, nextAt: escalation.nextAt, pausedAt: at });
      return;
    }
    this.#count('escalation resumed');
    const { nextAt, round, step } = escalation;
    const latest = Math.max(at, running.nextAt + at - pausedAt) + LATE_MS_MAX;
    if (round !== running.round || step !== running.step || nextAt > latest)
      throw new LawBroken(CLIMBS, `${group} resumes at step ${step}, with the next at ${nextAt}`);
    const undelivered = new Map([...running.undelivered.keys()].map((each) => [each, at]));
    this.#running.set(group, { ...rest, nextAt: running.nextAt, undelivered });
  }

  #onStep({ escalation, group }: TransitionOf<'escalated' | 'escalationEnded'>, at: number): void {
    const { nextAt, round, step } = escalation;
    const steps = this.#config.escalations?.[0]?.steps ?? [];
    const before = this.#running.get(group);
    const position = (each: { readonly round: number; readonly step: number }): number =>
      (each.round - 1) * steps.length + each.step;
    const [from, to] = [before === undefined ? 0 : position(before), position(escalation)];
    const facts = `${group} takes step ${step} of round ${round}`;
    if (to <= from || at < (before?.nextAt ?? 0)) throw new LawBroken(ONCE, facts);
    // Only a schedule can have nobody.
    for (let skipped = from; skipped < to - 1; skipped++) {
      if (this.#integrationsOf(steps[skipped % steps.length]?.notify).length > 0)
        throw new LawBroken(NOT_LOST, facts);
      this.#count('step skipped');
    }
    const { startedAt = at, undelivered = new Map<string, number>() } = before ?? {};
    for (const each of this.#integrationsOf(steps[step - 1]?.notify))
      if (!undelivered.has(each)) undelivered.set(each, at);
    this.#running.set(group, {
      startedAt,
      round,
      step,
      nextAt,
      undelivered,
      paged: new Map(),
      pagedFrom: at,
    });
    this.#count('step taken');
  }

  #onNotification({ givenUp, id, row }: TransitionOf<'notification'>, index: number): void {
    const running = this.#running.get(row.group);
    const settings = recipientOf(this.#config, row.integration)?.integration.settings ?? '';
    const decidedAt = Number.parseInt(id, 10);
    if (decidedAt === index && NEWS.includes(row.reason) && !row.uncertain)
      this.#expectNews(running?.paged.get(settings), row, `${id} to ${row.integration}`);
    if (row.status === 'delivered' || row.status === 'unconfirmed') {
      this.#count(`${row.status}: ${row.reason}`);
      if (row.decidedAt >= (running?.undelivered.get(settings) ?? Infinity))
        running?.undelivered.delete(settings);
      // An earlier decision may be delivered after the step.
      if (row.decidedAt >= (running?.pagedFrom ?? Infinity))
        running?.paged.set(settings, { index: decidedAt, row });
    }
    const isExcused = givenUp?.cause === 'escalation paused' || givenUp?.cause === 'off call';
    const isDropped =
      row.reason === 'escalation step' && givenUp?.replacedBy === null && !isExcused;
    if (isDropped && row.decidedAt >= (running?.startedAt ?? Infinity))
      throw new LawBroken(NOT_LOST, `${id} to ${row.integration}: ${givenUp.cause}`);
  }

  /** A page after a reload must have an alert that the last page before that reload lacked. */
  #expectNews(last: Page | undefined, row: Notification, facts: string): void {
    const { firing } = row;
    if (last === undefined || last.index > this.#reloadedAt || firing.length === 0) return;
    // The notification of a step may come after a page for another reason: it waits for its `after`, or for a running attempt.
    const stepOf = ({ onCall, reason }: Notification): string =>
      `${reason} ${onCall?.round} ${onCall?.step}`;
    if (row.reason === 'escalation step' && stepOf(row) !== stepOf(last.row)) return;
    const isKnown = (alert: string): boolean =>
      last.row.firing.includes(alert) && (this.#opened.get(alert) ?? 0) < last.index;
    if (firing.every(isKnown)) throw new LawBroken(SAME_MEANING, `${facts} repeats a page`);
  }

  /** What changed since the last tick may have been folded after this one was decided. */
  #expectNextStep(state: State, { firing, group, verdicts }: Flush, index: number): void {
    const since = this.#ticked.get(group) ?? 0;
    this.#ticked.set(group, index);
    if (verdicts.some(({ reason }) => reason === 'nobody is on call')) return;
    const open = firing.find(
      (alert) =>
        (this.#opened.get(alert) ?? 0) < since &&
        get(state.alerts, alert)?.resolved === false &&
        get(state.acks, alert) === undefined,
    );
    if (open === undefined) return;
    this.#count('tick with an open alert');
    const escalation = get(state.groups, group)?.escalation;
    if (escalation === undefined || escalation.pause !== undefined)
      throw new LawBroken(NEXT_STEP, `${open} in ${group} at ${index}`);
  }

  /** The settings of the integrations that are notified at once. */
  #integrationsOf(names: readonly string[] = []): readonly string[] {
    return this.#config.receivers
      .filter(({ name }) => names.includes(name))
      .flatMap(({ integrations }) =>
        integrations.filter(({ afterMs }) => afterMs === undefined).map(({ settings }) => settings),
      );
  }
}
