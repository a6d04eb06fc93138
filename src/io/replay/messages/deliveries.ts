/** Follows each message from its first decision to its result, across the notifications that replace one another. */

import type { FinalOutcome } from '#commands/notifications/delivery.ts';
import type { Message } from './message.ts';

export interface Delivery extends Message {
  /** `unconfirmed` means that a service has accepted the message, and has not reported whether it reached a person. */
  result: 'delivered' | 'waiting' | 'refused' | 'given up' | 'unconfirmed';
  /** When the message got its result; 0 while it waits. */
  endedAt: number;
  /** Whether the receiver may have received the message more than once. */
  isUncertain: boolean;
}

export const WAITING = { result: 'waiting', endedAt: 0 } as const;

export class Deliveries<M extends Delivery> {
  #all: M[] = [];
  /** The dropped messages that are still in `#all`. Removing each at once would cost the square of a storm. */
  readonly #dropped = new Set<M>();
  /** The number of messages beyond the limit. They are counted but not kept. */
  more = 0;
  readonly #beyond = new WeakSet<M>();
  /** Waiting messages, by the id of their current notification. */
  readonly #waiting = new Map<string, M>();
  readonly #messagesMax: number;

  constructor(messagesMax: number) {
    this.#messagesMax = messagesMax;
  }

  /** The messages, in the order of their first decisions. */
  get all(): M[] {
    if (this.#dropped.size > 0) this.#all = this.#all.filter((each) => !this.#dropped.has(each));
    this.#dropped.clear();
    return this.#all;
  }

  waiting(id: string): M | undefined {
    return this.#waiting.get(id);
  }

  add(id: string, message: M): M {
    this.#waiting.set(id, message);
    if (this.all.length < this.#messagesMax) this.all.push(message);
    else {
      this.#beyond.add(message);
      this.more++;
    }
    return message;
  }

  /** Marks a message as accepted by a service. It stays in `#waiting`, because its outcome may still arrive. */
  onAccepted(id: string, at: number): void {
    const message = this.#waiting.get(id);
    if (message !== undefined) Object.assign(message, { result: 'unconfirmed', endedAt: at });
  }

  /** Records the outcome of an attempt. The message keeps waiting if another attempt will follow. */
  onOutcome(id: string, result: FinalOutcome['result'], at: number): void {
    const message = this.#waiting.get(id);
    if (result === 'unknown' && message?.result === 'unconfirmed') this.#waiting.delete(id);
    else if (result === 'unknown' && message !== undefined) message.isUncertain = true;
    if (result === 'delivered') this.#end(id, 'delivered', at);
    if (result === 'rejected') this.#end(id, 'refused', at);
  }

  /** Removes a waiting message that its receiver never gets as a message of its own, because a bundle carries it. */
  drop(id: string): void {
    const message = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (message === undefined) return;
    if (this.#beyond.delete(message)) this.more--;
    else this.#dropped.add(message);
  }

  onGivenUp(id: string, at: number): void {
    this.#end(id, 'given up', at);
  }

  /**
   * Records that the notification `id` continues the undelivered `message`. If a new message was added for `id`, it is
   * removed.
   */
  resume(id: string, message: M): void {
    const own = this.#waiting.get(id);
    const position = own === undefined ? -1 : this.all.lastIndexOf(own);
    if (position >= 0) this.all.splice(position, 1);
    else if (own !== undefined) this.more--;
    this.#waiting.set(id, Object.assign(message, WAITING));
  }

  #end(id: string, result: Delivery['result'], endedAt: number): void {
    const message = this.#waiting.get(id);
    if (message !== undefined) Object.assign(message, { result, endedAt });
    this.#waiting.delete(id);
  }
}
