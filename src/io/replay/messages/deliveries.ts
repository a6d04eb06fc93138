/** Follows messages from their first decision to their result, through the notifications that replace each other. */

import type { FinalOutcome } from '../../../commands/delivery.ts';
import type { Message } from './message.ts';

export interface Delivery extends Message {
  /** `unconfirmed`: a service has accepted it, and has not reported whether it reached somebody. */
  result: 'delivered' | 'waiting' | 'refused' | 'given up' | 'unconfirmed';
  /** When it got that result; 0 while it waits. */
  endedAt: number;
  /** Whether the receiver may have got it more than once. */
  isUncertain: boolean;
}

export const WAITING = { result: 'waiting', endedAt: 0 } as const;

export class Deliveries<M extends Delivery> {
  /** In the order of their first decisions. */
  readonly all: M[] = [];
  /** Messages beyond the limit, which are only counted. */
  more = 0;
  /** Waiting messages, by the id of their current notification. */
  readonly #waiting = new Map<string, M>();
  readonly #messagesMax: number;

  constructor(messagesMax: number) {
    this.#messagesMax = messagesMax;
  }

  waiting(id: string): M | undefined {
    return this.#waiting.get(id);
  }

  add(id: string, message: M): M {
    this.#waiting.set(id, message);
    if (this.all.length < this.#messagesMax) this.all.push(message);
    else this.more++;
    return message;
  }

  /** The message stays known by its id, because its outcome may still come. */
  accepted(id: string, at: number): void {
    const message = this.#waiting.get(id);
    if (message !== undefined) Object.assign(message, { result: 'unconfirmed', endedAt: at });
  }

  /** Takes the outcome of an attempt; the message goes on waiting if another attempt follows. */
  answered(id: string, result: FinalOutcome['result'], at: number): void {
    const message = this.#waiting.get(id);
    if (result === 'unknown' && message?.result === 'unconfirmed') this.#waiting.delete(id);
    else if (result === 'unknown' && message !== undefined) message.isUncertain = true;
    if (result === 'delivered') this.#end(id, 'delivered', at);
    if (result === 'rejected') this.#end(id, 'refused', at);
  }

  givenUp(id: string, at: number): void {
    this.#end(id, 'given up', at);
  }

  /** The notification `id` continues a message that was not delivered, and is no message of its own. */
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
