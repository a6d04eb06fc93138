/**
 * Stops the sirens that need no answer any more, and takes an acknowledgement in the service's own app as an answer. A
 * siren is a message that rings again and again: a Pushover message with emergency priority.
 *
 * Guarantees:
 * - A message stays in the table `messages` until its siren is over. So a new leader continues the work, and at worst
 *   stops a siren twice.
 * - One request runs at a time, so notifications always have the other request that Pushover allows.
 * - Stopping a siren goes before reading a receipt.
 */

import { sirenTagOf, tokenOf } from '#base/lib/ack-links.ts';
import { runInSlices } from '#base/lib/long-work.ts';
import { HOUR_MS } from '#base/lib/time/durations.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Notifier, SirenRequest, SirenResult } from '#base/ports/notifier.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { LIMITS } from '#commands/limits.ts';
import { EDITS_PER_COMMAND } from '#commands/notifications/delivery.ts';
import {
  integrationOfMessage,
  isInteractive,
  type InteractiveIntegration,
} from '#fold/alerting/answers/interactive.ts';
import { firingInMessage } from '#fold/alerting/answers/messages.ts';
import { receiverOfKey } from '#fold/alerting/on-call/directory.ts';
import { configOf, integrationsOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { Message } from '#state/tables/on-call/answers.ts';
import { takeAnswer, type AnswerModules } from './answer.ts';
import { momentOf, viewOf, type Moment } from './message-view.ts';
import { verifyToken } from './verify.ts';

export interface SirensModules extends AnswerModules {
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Pushover lets no message ring for longer than this, so an older message is forgotten without a request. */
const RINGS_MS_MAX = 3 * HOUR_MS;
/** The pause before the same request is sent again. Pushover asks for the minimum. Repeated failures double the pause. */
const REPEAT_MS = { min: 5_000, max: 60_000 };
/** The least time between two reads of any receipts. If many sirens ring, each receipt is read less often. */
const READ_GAP_MS = 500;

/** A request about one message, which the leader repeats until the siren is over. */
interface Task {
  readonly id: string;
  readonly message: Message;
  readonly integration: InteractiveIntegration;
  readonly request: SirenRequest;
  /** The monotonic time from which the request may be sent. */
  dueAt: number;
  /** How often in a row the request has failed. */
  failures: number;
}

export class Sirens {
  readonly #modules: SirensModules;
  /** The tasks that the last search has found, by the id of their message. */
  #tasks: ReadonlyMap<string, Task> = new Map();
  /**
   * The integration that this node last saw for each siren, by the id of the message. If a reload removes the
   * integration, its settings are still needed to stop the siren.
   */
  #lastIntegrations: ReadonlyMap<string, InteractiveIntegration> = new Map();
  #isRequestRunning = false;
  /** The monotonic time at which the last read of a receipt began. */
  #readAt = -Infinity;
  /** The monotonic time until which the service has asked for no further request. */
  #quietUntil = -Infinity;

  constructor(modules: SirensModules) {
    this.#modules = modules;
  }

  /** Starts the most pressing request, and forgets the sirens that have expired. Call this regularly on the leader. */
  async review(signal: Cancellation): Promise<void> {
    if (this.#isRequestRunning) return;
    const expired = await runInSlices(this.#search());
    if (signal.aborted) return;
    const task = this.#nextTask();
    if (task !== undefined) {
      this.#isRequestRunning = true;
      void this.#run(task, signal)
        .catch((error: unknown) => this.#modules.logger.error('answers failed', { error }))
        .finally(() => (this.#isRequestRunning = false));
    }
    if (expired.length > 0) await this.#forget(expired);
  }

  /** Brings the tasks up to date, and returns the ids of the messages that are too old to ring. */
  *#search(): Interruptible<readonly string[]> {
    const { clock, node } = this.#modules;
    const { state } = node.view();
    const { at: now, offsetMs } = node.time();
    const tasks = new Map<string, Task>();
    const expired = [] as string[];
    const integrations = new Map<string, InteractiveIntegration>();
    let moment: Moment | undefined;
    for (const [id, message] of entries(state.messages)) {
      yield;
      if (message.isSiren !== true) continue;
      const configured = integrationOfMessage(configOf(state).command.config, message);
      const integration = configured ?? this.#lastIntegrations.get(id);
      if (integration !== undefined) integrations.set(id, integration);
      const row = get(state.notifications, id);
      // Wait for the last attempt. Otherwise its message could reach the service after the request to stop it.
      if (row?.status === 'owed' || row?.status === 'trying') continue;
      if (now - (row?.lastAt ?? message.decidedAt) > RINGS_MS_MAX) {
        if (expired.length < EDITS_PER_COMMAND) expired.push(id);
        continue;
      }
      if (integration === undefined) continue;
      moment ??= yield* momentOf(state, { at: now, offsetMs }, this.#modules.localTimeIn);
      const request = yield* requestFor(moment, id, message, integration);
      // An integration that a reload has removed takes no answers.
      if (request === null || (request.kind === 'read' && configured === undefined)) continue;
      const known = this.#tasks.get(id);
      // The first read waits, because the previous leader may just have read the same receipt.
      const firstAt = clock.monotonicMs() + (request.kind === 'read' ? REPEAT_MS.min : 0);
      const { dueAt, failures } =
        known?.request.kind === request.kind ? known : { dueAt: firstAt, failures: 0 };
      tasks.set(id, { id, message, integration, request, dueAt, failures });
    }
    this.#tasks = tasks;
    this.#lastIntegrations = integrations;
    return expired;
  }

  /** Returns the stop that has been due for longest, or else such a read. Returns undefined if nothing is due. */
  #nextTask(): Task | undefined {
    const now = this.#modules.clock.monotonicMs();
    if (now < this.#quietUntil) return undefined;
    const oldest: Partial<Record<SirenRequest['kind'], Task>> = {};
    for (const task of this.#tasks.values()) {
      const { kind } = task.request;
      if (task.dueAt <= (oldest[kind]?.dueAt ?? now)) oldest[kind] = task;
    }
    return oldest.stop ?? (now - this.#readAt >= READ_GAP_MS ? oldest.read : undefined);
  }

  async #run(task: Task, signal: Cancellation): Promise<void> {
    const { clock, notifiers } = this.#modules;
    const { id, integration, request } = task;
    if (request.kind === 'read') this.#readAt = clock.monotonicMs();
    const sent = await notifiers
      .get(integration.type)
      ?.siren?.(integration.settings, request, signal);
    if (sent === undefined || signal.aborted) return;
    this.#scheduleRepeat(task, sent);
    const isOver =
      request.kind === 'stop'
        ? sent.result === 'delivered' || sent.result === 'rejected'
        : sent.ended === 'expired' ||
          (sent.ended === 'acknowledged' && (await this.#acknowledge(task)));
    if (isOver) await this.#forget([id]);
  }

  #scheduleRepeat(task: Task, { detail, result, retryAfterMs = 0 }: SirenResult): void {
    const { clock, logger } = this.#modules;
    const isStop = task.request.kind === 'stop';
    // Pushover's own pace puts the minimum on every retry, and that pause concerns only this request.
    if (result === 'retry' && retryAfterMs > REPEAT_MS.min)
      this.#quietUntil = clock.monotonicMs() + Math.min(retryAfterMs, LIMITS.retryAfterMs);
    task.failures = result === 'delivered' ? 0 : task.failures + 1;
    const pauseMs = Math.min(REPEAT_MS.max, REPEAT_MS.min * 2 ** Math.max(0, task.failures - 1));
    // Pushover blocks an address that keeps sending requests which it rejects.
    task.dueAt =
      result === 'rejected' ? Infinity : clock.monotonicMs() + Math.max(pauseMs, retryAfterMs);
    if (task.failures !== 1 && result !== 'rejected') return;
    const fields = { notification: task.id, integration: task.integration.key, result, detail };
    logger.warn(isStop ? 'siren not stopped' : 'receipt of a siren not read', fields);
  }

  /** Takes the acknowledgement in the app as an answer. Resolves to whether the message can be forgotten. */
  async #acknowledge({ id, message }: Task): Promise<boolean> {
    const { node } = this.#modules;
    const link = await verifyToken(node, tokenOf(node.view().state, id, message) ?? '');
    if (typeof link === 'string') return link !== 'behind';
    const answer = {
      link,
      action: 'acknowledge',
      channel: 'pushover',
      id: sirenTagOf(id, message),
    } as const;
    const { result } = await takeAnswer(this.#modules, answer);
    // An earlier attempt may have left a second copy, which rings until the leader stops it.
    return result !== 'unavailable' && message.tries === 1;
  }

  async #forget(ids: readonly string[]): Promise<void> {
    await this.#modules.node.propose([{ kind: 'edited', edits: [], finished: ids }]);
  }
}

/** Returns what to ask of the service about a message, or null if its siren may ring and takes no answers. */
function* requestFor(
  moment: Moment,
  id: string,
  message: Message,
  integration: InteractiveIntegration,
): Interruptible<SirenRequest | null> {
  const routing = routingOf(configOf(moment.state).command.config);
  const isReceiverRemoved = integrationsOf(routing, integration.receiver).length === 0;
  const mustStop =
    isReceiverRemoved ||
    message.isEscalated === true ||
    !(yield* viewOf(moment, id, message)).hasUnansweredAlert ||
    (yield* isHandedOver(moment.state, id, message, integration.receiver));
  if (mustStop) return { kind: 'stop', tag: sirenTagOf(id, message) };
  const receipt = message.copies.at(-1)?.receipt;
  return receipt !== undefined && isInteractive(integration) ? { kind: 'read', receipt } : null;
}

/** Whether the escalation that has sent a message to `person` has since found that person off call. */
function* isHandedOver(
  state: State,
  id: string,
  message: Message,
  person: string,
): Interruptible<boolean> {
  if ((message.onCall?.step ?? message.onCall?.bundle) === undefined) return false;
  const groups = new Set([message.group]);
  // A reload may have moved the escalation to other groups.
  if (get(state.groups, message.group)?.escalation === undefined) {
    for (const each of firingInMessage(message, get(state.notifications, id)))
      yield get(state.alerts, each)?.groups.forEach((key) => groups.add(key));
  }
  let isOffCall = false;
  for (const key of groups) {
    yield;
    for (const reach of get(state.groups, key)?.escalation?.reached ?? []) {
      if (receiverOfKey(reach.integration) !== person) continue;
      if (reach.isOffCall !== true) return false;
      isOffCall = true;
    }
  }
  return isOffCall;
}
