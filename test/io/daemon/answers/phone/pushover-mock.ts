/** Pushover on loopback: messages, their sirens, and the receipts API, as https://pushover.net/api/receipts describes it. */

import http, { type IncomingMessage } from 'node:http';
import { listenOnNewPort } from '../../../../support/listen.ts';

export const APP_TOKEN = 'the-token-of-the-application';

export interface PushedMessage {
  readonly fields: Readonly<Record<string, string>>;
  readonly receipt: string;
  /** When the siren ends by itself. For a message without emergency priority, this is the time of its arrival. */
  readonly expiresAt: number;
  endedBy?: 'user' | 'sender';
}

type Response = readonly [status: number, body: object];

export class PushoverMock {
  readonly messages: PushedMessage[] = [];
  /** Every request to the receipts API, in the order of arrival. */
  readonly receiptRequests: { readonly path: string; readonly at: number }[] = [];
  /** While this is set, the receipts API answers with this status. */
  failsWith: number | undefined;
  #origin = '';
  readonly #now: () => number;
  readonly #server = http.createServer((request, response) => {
    this.#respond(request).then(
      ([status, body]) => response.writeHead(status).end(JSON.stringify(body)),
      () => response.destroy(),
    );
  });

  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  async start(): Promise<this> {
    this.#origin = `http://127.0.0.1:${await listenOnNewPort(this.#server)}`;
    return this;
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  /** Returns the keys of an item of `pushover_configs` that sends to `user` at this mock. */
  keys(user: string): string {
    return `api_url: '${this.#origin}', token: ${APP_TOKEN}, user_key: ${user}`;
  }

  /** Returns the user of each message that rings now. */
  ringing(): readonly (string | undefined)[] {
    return this.#sirens().map(({ fields }) => fields['user']);
  }

  /** The user presses Acknowledge on the newest message that rings. */
  acknowledge(user: string): void {
    const message = this.#sirens().findLast(({ fields }) => fields['user'] === user);
    if (message === undefined) throw new Error(`no message rings for ${user}`);
    message.endedBy = 'user';
  }

  #sirens(): readonly PushedMessage[] {
    return this.messages.filter(
      (each) => each.endedBy === undefined && this.#now() < each.expiresAt,
    );
  }

  async #respond(request: IncomingMessage): Promise<Response> {
    const { pathname: path, searchParams } = new URL(request.url ?? '', this.#origin);
    const form = new URLSearchParams(
      Buffer.concat((await request.toArray()) as Buffer[]).toString(),
    );
    const fields = Object.fromEntries([...searchParams, ...form]);
    if (fields['token'] !== APP_TOKEN) return [400, { status: 0, token: 'invalid' }];
    const route = `${request.method} ${path}`;
    if (route === 'POST /1/messages.json') return this.#push(fields);
    this.receiptRequests.push({ path, at: this.#now() });
    if (this.failsWith !== undefined) return [this.failsWith, { status: 0, errors: [APP_TOKEN] }];
    const tag = /^POST \/1\/receipts\/cancel_by_tag\/(.+)\.json$/.exec(route)?.[1];
    if (tag !== undefined) {
      const tagged = this.#sirens().filter((each) => each.fields['tags']?.split(',').includes(tag));
      for (const each of tagged) each.endedBy = 'sender';
      return [200, { status: 1, canceled: tagged.length }];
    }
    const message = this.messages.find(
      ({ receipt }) => route === `GET /1/receipts/${receipt}.json`,
    );
    if (message === undefined) return [404, { status: 0, receipt: 'not found' }];
    const acknowledged = Number(message.endedBy === 'user');
    return [200, { status: 1, acknowledged, expired: Number(this.#now() >= message.expiresAt) }];
  }

  #push(fields: PushedMessage['fields']): Response {
    const isEmergency = fields['priority'] === '2';
    const receipt = String(this.messages.length).padStart(30, 'r');
    const expiresAt = this.#now() + (isEmergency ? 1_000 * Number(fields['expire']) : 0);
    this.messages.push({ fields, receipt, expiresAt });
    return [200, { status: 1, ...(isEmergency && { receipt }) }];
  }
}
