/**
 * Folds the command `escalate`, by which a person asks for the next escalation step now.
 *
 * The fold only makes the step due. The leader then takes the step like any other, because only the leader evaluates
 * who is on call and what is muted. So a failover between the command and the step loses nothing, and several requests
 * that arrive before the step is taken cause one step.
 *
 * A request for an alert in a dip is stored in the alert's row, and makes the step due when the alert fires again.
 */

import { castDraft, type Draft } from 'immer';
import type { Escalate } from '#commands/on-call/acks.ts';
import { audit } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import { groupOf, routeOfGroup } from '#state/match/routing.ts';
import type { Alert, Group, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Escalation, LastStep } from '#state/tables/groups.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Transaction } from '#state/transaction.ts';
import { markEscalatedSirens } from '../answers/messages.ts';
import { endHolds } from './ack-holds.ts';
import { endAck, handBackInDip, isOccurrenceBefore, subjectOf } from './acks.ts';
import { isExpectedToReturn, isInDip, lastStepsInDip } from './dips.ts';
import { escalatesIn, escalatingRoutesOf } from './directory.ts';
import { lastStepOf, startToRecord, withoutEscalation } from './escalations.ts';
import { wake } from './pauses.ts';

/** The number of alerts to fold before yielding to the event loop. */
const ALERTS_PER_YIELD = 256;

/** The most authors that an escalation remembers as having asked for a step. Beyond it, the earliest are forgotten. */
const REQUESTERS_MAX = 64;

type Position = Pick<LastStep, 'round' | 'step'>;

const BEFORE_STEP_1: Position = { round: 1, step: 0 };

/** The part of a request that concerns one group. */
export interface StepRequest {
  readonly group: Group;
  /** The name of the group's escalation policy. */
  readonly policy: string;
  readonly alerts: string[];
  /** The furthest step that the acknowledgements of `alerts` have recorded for the policy, if any. */
  lastStep: LastStep | undefined;
}

/** Collects the alerts of a request by group. The fold and the queries share this class, so that they agree. */
export class StepRequests {
  readonly byGroup = new Map<string, StepRequest>();
  readonly #state: Pick<State, 'config'>;
  readonly #groupOf: (key: string) => Group | undefined;

  constructor(state: Pick<State, 'config'>, groupOf: (key: string) => Group | undefined) {
    this.#state = state;
    this.#groupOf = groupOf;
  }

  /**
   * Adds an alert to each of its groups that has an escalation policy. Returns false if it has no such group.
   * `recorded` says how far the alert had escalated before it was acknowledged or handed back.
   */
  add(
    fingerprint: string,
    alert: Pick<Alert, 'groups' | 'reassigned'>,
    recorded: readonly LastStep[] = [],
  ): boolean {
    const requests = alert.groups.flatMap((key) => this.#requestOf(key, alert) ?? []);
    // A reload may have renamed or replaced a policy since its step was recorded.
    const ofFormerPolicy = recorded.find(
      ({ name }) => !requests.some((each) => each.policy === name),
    );
    for (const request of requests) {
      request.alerts.push(fingerprint);
      const last = recorded.find(({ name }) => name === request.policy) ?? ofFormerPolicy;
      if (last !== undefined && isFurther(last, request.lastStep)) request.lastStep = last;
    }
    return requests.length > 0;
  }

  #requestOf(key: string, alert: Pick<Alert, 'reassigned'>): StepRequest | undefined {
    const group = this.#groupOf(key);
    const policy = group && routeOfGroup(this.#state, group).route.escalation;
    if (group === undefined || policy === undefined || !escalatesIn(alert, group)) return undefined;
    const request = this.byGroup.get(key) ?? { group, policy, alerts: [], lastStep: undefined };
    this.byGroup.set(key, request);
    return request;
  }
}

function isFurther(a: Position, b: Position | undefined): boolean {
  return b === undefined || (a.round - b.round || a.step - b.step) > 0;
}

/**
 * Returns the group's escalation if the request continues it, or undefined if the request begins another escalation. A
 * paused escalation continues only for the alerts that would resume it by themselves.
 */
export function continuedEscalation(
  { alerts, group: { escalation } }: StepRequest,
  now: number,
): Escalation | undefined {
  if (escalation?.pause === undefined) return escalation;
  if (escalation.pause.until <= now) return undefined;
  const notified = new Set(escalation.alerts);
  const resumes = !escalation.pause.hasTicked || alerts.some((each) => notified.has(each));
  return resumes ? escalation : undefined;
}

/** Folds an `escalate` command. An alert without an escalation policy is skipped, and keeps its acknowledgement. */
export function* requestNextStep(tx: Transaction, command: Escalate): Interruptible<void> {
  const { actor, author } = command;
  const requests = new StepRequests(tx, (key) => tx.get('groups', key));
  const escalated = new Map<string, Alert>();
  const inDip = new Map<string, Alert>();
  for (const [i, fingerprint] of [...new Set(command.alerts)].entries()) {
    if (i % ALERTS_PER_YIELD === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (isInDip(alert, command.before, tx.at)) {
      if (escalatingRoutesOf(tx, alert).length === 0) continue;
      inDip.set(fingerprint, alert);
    } else if (
      !isOccurrenceBefore(alert, command.before) ||
      !requests.add(fingerprint, alert, tx.get('acks', fingerprint)?.lastSteps)
    )
      continue;
    const { labels } = alert;
    tx.note({ kind: 'stepRequested', fingerprint, labels, author, actor: actor ?? null });
    endAck(tx, fingerprint, 'escalated', actor);
    // An acknowledgement earlier in this entry must not end the escalation when the entry is reviewed.
    tx.acknowledgedAlerts.delete(fingerprint);
    escalated.set(fingerprint, alert);
  }
  for (const [key, request] of requests.byGroup) {
    yield;
    makeStepDue(tx, key, request, [author]);
  }
  yield* requestStepsInDips(tx, inDip, command);
  yield* endHolds(tx, escalated.keys());
  yield* markEscalatedSirens(tx, new Set(escalated.keys()));
  if (escalated.size > 0) {
    audit(tx, {
      action: 'escalate',
      subject: subjectOf([...escalated.values()]),
      actor,
      createdBy: author,
    });
    return;
  }
  const why = 'none of its alerts fires on a route with an escalation policy';
  tx.note({ kind: 'ignored', command: 'escalate', subject: command.alerts[0] ?? '', why });
}

/** Stores a request for the next step in each of `alerts`, which are in a dip, together with the last step taken. */
function* requestStepsInDips(
  tx: Transaction,
  alerts: ReadonlyMap<string, Alert>,
  { actor, author }: Escalate,
): Interruptible<void> {
  const requests = new StepRequests(tx, (key) => tx.get('groups', key));
  const groupsOf = (alert: Alert): readonly string[] =>
    escalatingRoutesOf(tx, alert).map((node) => groupOf(node, alert.labels).key);
  for (const [fingerprint, alert] of alerts) {
    yield;
    requests.add(fingerprint, { ...alert, groups: groupsOf(alert) });
  }
  const lastStepOfGroup = new Map<string, LastStep>();
  for (const [key, request] of requests.byGroup) {
    yield;
    const escalation = continuedEscalation(request, tx.at);
    if (escalation !== undefined) lastStepOfGroup.set(key, lastStepOf(escalation));
  }
  for (const [fingerprint, alert] of alerts) {
    yield;
    const current = groupsOf(alert).flatMap((key) => lastStepOfGroup.get(key) ?? []);
    const earlier = lastStepsInDip(alert).filter(({ name }) =>
      current.every((each) => each.name !== name),
    );
    const lastSteps = [...current, ...earlier];
    const requester = hasRule(tx, 'stepRequesters') && { requestedBy: author };
    handBackInDip(tx, fingerprint, { lastSteps, isStepRequested: true, ...requester }, actor);
  }
}

/**
 * Makes the steps due that people requested during the dips which have ended in this entry. A group that has taken a
 * step since the request takes no further step, so alerts that return one after the other cause one step.
 */
export function* requestStepsOfReturns(tx: Transaction): Interruptible<void> {
  const requests = new StepRequests(tx, (key) => tx.get('groups', key));
  for (const [fingerprint, { lastSteps }] of tx.escalatedReturns) {
    yield;
    const alert = tx.get('alerts', fingerprint);
    // A later command of this entry may have resolved or acknowledged the alert.
    if (alert?.resolved === false && tx.get('acks', fingerprint) === undefined)
      requests.add(fingerprint, alert, lastSteps);
  }
  for (const [key, request] of requests.byGroup) {
    yield;
    const escalation = continuedEscalation(request, tx.at);
    const authors = request.alerts.flatMap(
      (each) => tx.escalatedReturns.get(each)?.requestedBy ?? [],
    );
    if (escalation === undefined || !isFurther(escalation, request.lastStep ?? BEFORE_STEP_1))
      makeStepDue(tx, key, request, authors);
  }
}

/** Makes the next step of a group due now. If the group has no escalation to continue, creates the escalation. */
function makeStepDue(
  tx: Transaction,
  key: string,
  request: StepRequest,
  authors: readonly string[],
): void {
  const continued = continuedEscalation(request, tx.at);
  const before = continued ?? newEscalation(tx, request);
  const group =
    continued === undefined ? withoutEscalation(tx, key, request.group, 'resolved') : request.group;
  const earlierAuthors = (before.requestedBy ?? []).filter((each) => !authors.includes(each));
  const escalation: Escalation = {
    ...before,
    // The clock of a paused escalation stands at the start of the pause.
    nextAt: Math.min(before.nextAt, before.pause?.since ?? tx.at),
    alerts: [...new Set(before.alerts.concat(request.alerts))],
    // Changing `index` makes the fold ignore any decision that the leader made before the request.
    index: tx.index,
    isStepRequested: true,
    ...(hasRule(tx, 'stepRequesters') && {
      requestedBy: [...new Set([...earlierAuthors, ...authors])].slice(-REQUESTERS_MAX),
    }),
  };
  // Write directly, because the new row builds on the copy of the group in the request.
  tx.put('groups', key, { ...group, escalation });
  if (escalation.pause !== undefined) wake(tx, key);
}

/** Returns an escalation that stands at the last step which the acknowledgements recorded, or else before step 1. */
function newEscalation(tx: Transaction, { group, lastStep, policy }: StepRequest): Escalation {
  const startedAt = startToRecord(tx, group);
  const position = lastStep ?? { ...BEFORE_STEP_1, ...(startedAt !== undefined && { startedAt }) };
  // Keep waiting for the resolved alerts of a paused escalation that the new escalation replaces.
  const alerts = (group.escalation?.alerts ?? []).filter((each) =>
    isExpectedToReturn(tx.get('alerts', each), tx.at),
  );
  return { ...position, name: policy, nextAt: tx.at, reached: [], alerts, index: tx.index };
}

/**
 * Records the last step of an escalation in the acknowledgements of its alerts. The acknowledgement of the last open
 * alert removes the escalation, so a later request could not otherwise know which step comes next.
 */
export function* recordLastStep(tx: Transaction, escalation: Escalation): Interruptible<void> {
  const { alerts, name, round, step } = escalation;
  if (step === 0 || !hasRule(tx, 'requestedSteps')) return;
  const last = castDraft(lastStepOf(escalation));
  const record = (ack: Draft<Ack>): void => {
    ack.lastSteps = [last, ...(ack.lastSteps ?? []).filter((each) => each.name !== name)];
  };
  for (const [i, fingerprint] of alerts.entries()) {
    if (i % ALERTS_PER_YIELD === ALERTS_PER_YIELD - 1) yield;
    const ack = tx.get('acks', fingerprint);
    if (ack !== undefined) {
      const known = ack.lastSteps?.find((each) => each.name === name);
      if (known?.round !== round || known.step !== step) tx.update('acks', fingerprint, record);
    } else if (tx.get('alerts', fingerprint)?.dip !== undefined) {
      tx.update('alerts', fingerprint, ({ dip }) => {
        if (dip?.suspended !== undefined) record(dip.suspended.ack);
      });
    }
  }
}
