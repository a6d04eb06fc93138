/**
 * Keeps the targets of `forward_configs` up to date while this node leads.
 *
 * A target gets every alert that is routed to it, even a muted alert, because the target treats an alert that is not
 * refreshed as resolved. The pushes are derived from the state and can be repeated safely, so they are not logged. The
 * notifications of a group record whether they arrive. Nothing is sent unless a quorum has just confirmed that this
 * process leads.
 */

import { Canceller } from '#base/lib/cancellation.ts';
import type {
  Confirmation,
  Delivery,
  DeliveryResult,
  ForwardedAlert,
  Notifier,
} from '#base/ports/notifier.ts';
import { senderName } from '#commands/input/senders.ts';
import { OWN_FAULT_STATUS } from '#commands/notifications/delivery.ts';
import { FORWARD, forwardsOf, type Forward } from '#fold/alerting/notifications/forwards.ts';
import { configOf } from '#state/match/routing.ts';
import type { DispatcherModules, DispatcherOptions } from './dispatcher.ts';
import { ForwardStream } from './forward-stream.ts';

type ForwarderOptions = Omit<DispatcherOptions, 'node'>;
type ForwarderModules = Omit<DispatcherModules, 'report'>;

const NOT_LEADING: DeliveryResult = {
  result: 'retry',
  status: OWN_FAULT_STATUS,
  detail: 'leadership was not confirmed',
};

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #modules: ForwarderModules;
  /** The stream of each target, by integration key. */
  readonly #streams = new Map<string, ForwardStream>();
  #forwards: readonly Forward[] = [];
  /**
   * The notifiers that the dispatcher uses. The `forward` notifier is replaced by a wrapper that sends through the
   * streams, so that requests keep their order.
   */
  readonly notifiers: ReadonlyMap<string, Notifier>;

  constructor(options: ForwarderOptions, modules: ForwarderModules) {
    this.#options = options;
    this.#modules = modules;
    const own = modules.notifiers.get(FORWARD);
    const send = (delivery: Delivery): Promise<DeliveryResult> => this.#attempt(delivery);
    this.notifiers =
      own?.forward === undefined
        ? modules.notifiers
        : new Map(modules.notifiers).set(FORWARD, { ...own, send });
  }

  /** Called on every tick while this node leads. */
  tick(): void {
    const config = this.#modules.state().config?.command.config;
    if (config === undefined || this.notifiers === this.#modules.notifiers) return;
    const forwards = forwardsOf(config);
    if (forwards !== this.#forwards) this.#keepOnly(forwards);
    for (const forward of forwards) this.#streamOf(forward).tick(forward);
  }

  /** Closes all streams. Called while this node does not lead. In its next term it starts by sending all alerts. */
  pause(): void {
    if (this.#streams.size > 0) this.#keepOnly([]);
  }

  #keepOnly(forwards: readonly Forward[]): void {
    this.#forwards = forwards;
    const keys = new Set(forwards.map(({ key }) => key));
    for (const [key, stream] of this.#streams) {
      if (keys.has(key)) continue;
      stream.close(NOT_LEADING);
      this.#streams.delete(key);
    }
  }

  #streamOf(forward: Forward): ForwardStream {
    const stream =
      this.#streams.get(forward.key) ??
      new ForwardStream(forward, { ...this.#modules, push: (...all) => this.#push(...all) });
    this.#streams.set(forward.key, stream);
    return stream;
  }

  async #attempt({ notification }: Delivery): Promise<DeliveryResult> {
    const { config } = configOf(this.#modules.state()).command;
    const forward = forwardsOf(config).find(({ key }) => key === notification.integration);
    return forward === undefined
      ? NOT_LEADING
      : this.#streamOf(forward).attempt(notification.firing);
  }

  async #push(
    { integration, key }: Forward,
    alerts: readonly ForwardedAlert[],
  ): Promise<DeliveryResult> {
    const { confirmLeadership, notifiers, onConnect, state } = this.#modules;
    const { clusterId } = this.#options;
    const { config, externalUrl } = configOf(state()).command;
    const stream = this.#streams.get(key);
    let isStale = false;
    const confirm = async (): Promise<Confirmation> => {
      const confirmed = await confirmLeadership();
      const isFresh = (): boolean => {
        isStale = !confirmed.isFresh() || this.#streams.get(key) !== stream;
        return !isStale;
      };
      return { isFresh };
    };
    const forwarding = {
      alerts,
      sender: senderName(config, clusterId),
      clusterId,
      externalUrl: externalUrl ?? this.#options.externalUrl(),
      confirm,
    };
    const notifier = notifiers.get(FORWARD);
    const result = await notifier?.forward?.(integration.settings, forwarding, new Canceller());
    if (result === undefined || (isStale && result.result === 'retry')) return NOT_LEADING;
    if (result.connected !== undefined) onConnect(key, result.connected);
    return result;
  }
}
