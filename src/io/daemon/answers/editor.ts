/**
 * Keeps messages with buttons true. The leader compares what each message shows with the state, and edits the messages
 * that differ.
 *
 * Guarantees:
 * - An edit is recorded after it was made. A new leader repeats an unrecorded edit, which is harmless.
 * - Edits keep to the pace of their service, and use none of the slots of notifications. Where they count towards the
 *   same limit as notifications, they wait until no notification is owed there.
 * - An edit is given up only if the service refuses the message itself, and not its token or its chat.
 * - A message whose button was just pressed is edited first, and otherwise the newest message.
 */

import { ackUrlOf, nameHash, tokenOf, withoutToken } from '#base/lib/ack-links.ts';
import { buttonsOf } from '#base/lib/buttons.ts';
import { runInSlices } from '#base/lib/long-work.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Delivery, DeliveryResult, Notifier } from '#base/ports/notifier.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { EDITS_PER_COMMAND, type Edited } from '#commands/notifications/delivery.ts';
import {
  integrationOfMessage,
  interactiveIntegrations,
  type InteractiveIntegration,
} from '#fold/alerting/answers/interactive.ts';
import { firingInMessage } from '#fold/alerting/answers/messages.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { deliveriesInterruptibly } from '#fold/alerting/notifications/deliveries.ts';
import { ackInForce } from '#service/queries/on-call/acks.ts';
import { routeLabelsOf } from '#state/match/route-labels.ts';
import type { Notification, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { Message } from '#state/tables/on-call/answers.ts';
import { EditLane } from './edit-lane.ts';
import { momentOf, viewOf, type MessageView, type Moment } from './message-view.ts';
import { reportObstacle } from './obstacle-reports.ts';

export interface EditorModules {
  readonly node: Pick<NodeHandle, 'isServing' | 'seriesId' | 'propose' | 'time' | 'view'>;
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly localTimeIn: LocalTimeIn;
  /** Returns the external URL of this cluster, used if the configuration sets none. */
  readonly externalUrl: () => string;
  /** Returns the name of the connection that an integration uses, or undefined if that is not known yet. */
  readonly connectionOf: (integration: string) => string | undefined;
}

/** The most edits that run at once, over all services. */
const EDITS_MAX = 16;
/** The most messages that wait for their turn at the front, after a press. */
const PRESSED_MAX = 64;

/** How often messages are compared while the state stays the same. A silence can end without a change of the state. */
const SETTLED_MS = 3_000;

/** How long the edits of a destination wait after the service has refused the token or the chat. */
const REFUSED_PAUSE_MS = 30_000;

/** The HTTP statuses that are about the login, the URL or a proxy, and say nothing about the message. */
const STATUSES_OF_ACCESS: ReadonlySet<number> = new Set([401, 403, 404, 407, 408]);

interface Edit {
  readonly id: string;
  readonly message: Message;
  /** An index into the copies of the message. */
  readonly copy: number;
  readonly view: MessageView;
  readonly shown: string;
  readonly integration: InteractiveIntegration;
}

export class MessageEditor {
  readonly #modules: EditorModules;
  /** By the name of a connection or a destination. A lane is removed once it is idle. */
  readonly #lanes = new Map<string, EditLane>();
  /** The ids of the messages whose buttons were pressed most recently. */
  #pressed: readonly string[] = [];
  /** The ids of the messages that are being edited, or whose edit is being recorded. */
  readonly #busy = new Set<string>();

  /** The monotonic time until which each refused destination gets no edit. */
  readonly #refusedUntil = new Map<string, number>();

  /** The tables at the last search, and until when no search is needed if they stay the same. */
  #settled: { readonly tables: readonly unknown[]; readonly until: number } = {
    tables: [],
    until: 0,
  };

  constructor(modules: EditorModules) {
    this.#modules = modules;
  }

  notePress(id: string): void {
    this.#pressed = [...this.#pressed.slice(1 - PRESSED_MAX), id];
  }

  /** Starts the edits that are due, and records the messages that are finished. Call this regularly on the leader. */
  async review(signal: Cancellation): Promise<void> {
    const { clock, node } = this.#modules;
    const { state } = node.view();
    const tables = [state.messages, state.alerts, state.acks, state.silences, state.config];
    const { tables: before, until } = this.#settled;
    if (clock.monotonicMs() < until && tables.every((each, i) => each === before[i])) return;
    // The search may take several turns. An edit that ends meanwhile is not in `state`, and must not be made again.
    const busy = new Set(this.#busy);
    for (const [destination, end] of this.#refusedUntil) {
      if (end <= clock.monotonicMs()) this.#refusedUntil.delete(destination);
    }
    const { due, finished } = await runInSlices(this.#search(state, busy));
    if (signal.aborted) return;
    const isSettled = due.size + busy.size + finished.length === 0;
    this.#settled = { tables, until: isSettled ? clock.monotonicMs() + SETTLED_MS : 0 };
    for (const [lane, edit] of due) {
      if (this.#busy.size < EDITS_MAX && !this.#busy.has(edit.id) && lane.take(clock.monotonicMs()))
        void this.#edit(lane, edit, state, signal);
    }
    for (const [name, lane] of this.#lanes) {
      if (lane.isIdle(clock.monotonicMs())) this.#lanes.delete(name);
    }
    if (finished.length > 0) await node.propose([{ kind: 'edited', edits: [], finished }]);
  }

  /** Returns the most pressing edit of each lane, and the messages that will never need another edit. */
  *#search(
    state: State,
    busy: ReadonlySet<string>,
  ): Interruptible<{ readonly due: ReadonlyMap<EditLane, Edit> } & Pick<Edited, 'finished'>> {
    const due = new Map<EditLane, Edit>();
    const finished = [] as string[];
    const config = state.config?.command.config;
    if (config === undefined) return { due, finished };
    const time = this.#modules.node.time();
    let moment: Moment | undefined;
    let awaited: ReadonlySet<string> | undefined;
    for (const [id, message] of entries(state.messages)) {
      yield;
      const integration = integrationOfMessage(config, message);
      const pace =
        integration && this.#modules.notifiers.get(integration.type)?.interactive?.editPace;
      if (integration === undefined || pace === undefined || busy.has(id)) continue;
      moment ??= yield* momentOf(state, time, this.#modules.localTimeIn);
      const view = yield* viewOf(moment, id, message);
      const shown = view.status === '' ? '' : nameHash(`${view.actions.join()} ${view.status}`);
      const copy = message.copies.findIndex((each) => each.shown !== shown);
      if (copy === -1) {
        if (view.isFinal && !isOwed(state, id) && finished.length < EDITS_PER_COMMAND)
          finished.push(id);
        continue;
      }
      if (this.#refusedUntil.has(integration.destination)) continue;
      if (
        pace.isShared &&
        (awaited ??= yield* awaitedDestinations(state, time.at)).has(integration.destination)
      )
        continue;
      const connection = this.#modules.connectionOf(integration.key);
      const name = (pace.per === 'connection' ? connection : undefined) ?? integration.destination;
      const lane = this.#lanes.get(name) ?? new EditLane(pace);
      this.#lanes.set(name, lane);
      const edit = { id, message, copy, view, shown, integration };
      const rival = due.get(lane);
      if (rival === undefined || this.#compare(lane, edit, rival) > 0) due.set(lane, edit);
    }
    return { due, finished };
  }

  /** Returns a positive number if `a` goes before `b`. An edit that has just failed must not block the others. */
  #compare(lane: EditLane, a: Edit, b: Edit): number {
    return (
      lane.failed.indexOf(b.id) - lane.failed.indexOf(a.id) ||
      this.#pressed.lastIndexOf(a.id) - this.#pressed.lastIndexOf(b.id) ||
      a.message.decidedAt - b.message.decidedAt
    );
  }

  async #edit(lane: EditLane, edit: Edit, state: State, signal: Cancellation): Promise<void> {
    const { clock, logger, node, notifiers } = this.#modules;
    const { copy, id, integration, shown } = edit;
    this.#busy.add(id);
    try {
      const delivery = await runInSlices(this.#deliveryOf(state, edit));
      const sent = await notifiers.get(integration.type)?.send(delivery, signal);
      const { detail = '', result = 'rejected', retryAfterMs } = sent ?? {};
      if (result !== 'delivered' && !signal.aborted) {
        const fields = { notification: id, integration: integration.key, result };
        const secret = delivery.interaction?.token;
        logger.warn('message not edited', { ...fields, detail: withoutToken(detail, secret) });
      }
      if (result === 'retry' || result === 'unknown')
        return lane.fail(id, clock.monotonicMs(), retryAfterMs);
      await this.#reportLogin(integration, sent);
      if (
        result === 'rejected' &&
        (sent?.obstacle !== undefined || STATUSES_OF_ACCESS.has(sent?.status ?? 0))
      ) {
        // The lane goes on, because its other destinations may work.
        this.#refusedUntil.set(integration.destination, clock.monotonicMs() + REFUSED_PAUSE_MS);
        return lane.succeed();
      }
      // A rejected edit is recorded too, because another attempt would fail in the same way.
      await node.propose([
        { kind: 'edited', edits: [{ notification: id, copy, shown }], finished: [] },
      ]);
      lane.succeed();
    } catch (error) {
      logger.error('notifier failed', { integration: integration.key, error });
      lane.fail(id, clock.monotonicMs());
    } finally {
      this.#busy.delete(id);
    }
  }

  /** Records what the response to an edit shows about the integration's token. */
  async #reportLogin(
    integration: InteractiveIntegration,
    sent: DeliveryResult | undefined,
  ): Promise<void> {
    const [obstacle, isGone] = ['invalid-credentials', sent?.result === 'delivered'] as const;
    if (!isGone && sent?.obstacle !== obstacle) return;
    await reportObstacle(this.#modules.node, [{ key: integration.key, integration }], {
      obstacle,
      isGone,
    });
  }

  *#deliveryOf(
    state: State,
    { copy, id, integration, message, view }: Edit,
  ): Interruptible<Delivery> {
    const { node } = this.#modules;
    const command = state.config?.command;
    const externalUrl = command?.externalUrl ?? this.#modules.externalUrl();
    const firing = firingInMessage(message, get(state.notifications, id));
    const notification = yield* asItIsNow(state, node.time().at, { ...message, firing }, view);
    const token = tokenOf(state, id, message) ?? '';
    const buttons = buttonsOf(token, view.actions);
    const edits = message.copies[copy]?.receipt ?? {};
    return {
      id,
      notification,
      try: 1,
      idempotencyKey: id,
      settings: integration.settings,
      externalUrl,
      ackUrl: buttons.length === 0 ? undefined : ackUrlOf(state, externalUrl, id, notification),
      interaction: { token, buttons, status: view.status, edits },
      templates: command?.templates,
      ...(command && { config: command.config }),
      state: () => node.view().state,
      seriesId: (name) => node.seriesId(name),
      ...routeLabelsOf(command, notification),
      // An edit notifies nobody, so it needs no confirmation by a quorum.
      confirm: () => Promise.resolve({ isFresh: () => node.isServing() }),
    };
  }
}

function isOwed(state: State, id: string): boolean {
  const status = get(state.notifications, id)?.status;
  return status === 'owed' || status === 'trying';
}

/** Returns the destinations of the interactive integrations to which a notification is owed, unless it waits for a bundle. */
function* awaitedDestinations(state: State, now: number): Interruptible<ReadonlySet<string>> {
  const all = interactiveIntegrations(state.config?.command.config ?? { receivers: [] });
  const owed = (yield* deliveriesInterruptibly(state)).filter(
    ({ failures, nextTryAt, owed }) => owed > 0 && (failures > 0 || nextTryAt <= now),
  );
  return new Set(owed.flatMap(({ integration }) => all.get(integration)?.destination ?? []));
}

/** Returns the notification of a message, with the resolutions and acknowledgements that have come since. */
function* asItIsNow(
  state: State,
  now: number,
  { copies: _copies, destination: _destination, ...message }: Message,
  { over }: MessageView,
): Interruptible<Notification> {
  const acknowledged: (readonly [string, string])[] = [];
  const alerts: Notification['alerts'][number][] = [];
  for (const alert of message.alerts) {
    const { fingerprint } = alert;
    const author = ackInForce(state, now, fingerprint)?.author;
    if (author !== undefined) acknowledged.push([fingerprint, author]);
    const endsAt = get(state.alerts, fingerprint)?.endsAt ?? now;
    alerts.push(over.has(fingerprint) ? { ...alert, resolved: true, endsAt } : alert);
    yield;
  }
  return {
    ...message,
    ...(message.onCall && { onCall: { ...message.onCall, acknowledged } }),
    alerts,
    firing: message.firing.filter((each) => !over.has(each)),
    resolved: [...message.resolved, ...over],
    status: 'trying',
    uncertain: false,
    node: '',
    lastResult: '',
    lastAt: now,
  };
}
