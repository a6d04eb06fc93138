/**
 * A mock of Twilio that follows its documents: it sends and lists messages, makes calls, and posts pressed keys.
 * Twilio's own package signs these requests.
 */

import { createServer, type IncomingMessage } from 'node:http';
import { getExpectedTwilioSignature } from 'twilio/lib/webhooks/webhooks.js';
import { listenOnNewPort } from '../../../../support/listen.ts';

export const ACCOUNT = `AC${'a1'.repeat(16)}`;
export const AUTH_TOKEN = 'a-planted-auth-token';
export const OUR_NUMBER = '+15005550006';

interface Resource {
  readonly sid: string;
  readonly from: string;
  readonly to: string;
  status: string;
}

interface Sms extends Resource {
  readonly body: string;
  readonly direction: 'inbound' | 'outbound-api';
  readonly date_sent: string;
}

export interface Call extends Resource {
  /** The document that the call is running. */
  twiml: string;
}

export interface KeyPost {
  readonly url: string;
  readonly init: RequestInit;
}

type Response = readonly [status: number, body: object, headers?: Record<string, string>];

export class TwilioMock {
  readonly messages: Sms[] = [];
  readonly calls: Call[] = [];
  /** The method and the path of every request. */
  readonly requests: string[] = [];
  origin = '';
  /** If this returns a response, the mock sends it and does nothing else. */
  intercept: (method: string, form: URLSearchParams) => Response | undefined = () => undefined;
  readonly #now: () => number;
  readonly #server = createServer((request, response) => {
    void this.#serve(request).then(
      ([status, body, headers]) =>
        response
          .writeHead(status, { 'content-type': 'application/json', ...headers })
          .end(JSON.stringify(body)),
      () => response.destroy(),
    );
  });

  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  async start(): Promise<this> {
    this.origin = `http://127.0.0.1:${await listenOnNewPort(this.#server)}`;
    return this;
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  /** Returns the keys of an item of `twilio_configs` that reaches a number through this mock. */
  keys(to: string): string {
    return `api_url: '${this.origin}', account_sid: ${ACCOUNT}, auth_token: ${AUTH_TOKEN}, from: '${OUR_NUMBER}', to: '${to}'`;
  }

  /** Returns the texts that a phone has got. */
  textsTo(to: string): readonly string[] {
    return this.messages.filter((each) => each.to === to).map(({ body }) => body);
  }

  /** Returns the code in the last SMS to a phone that has a code. */
  codeOf(to: string): string {
    const codes = this.textsTo(to).flatMap(
      (text) => /Reply (\d+) to acknowledge$/.exec(text)?.[1] ?? [],
    );
    return codes.at(-1) ?? '';
  }

  /** A phone sends an SMS to our number. */
  reply(from: string, body: string, at = this.#now()): void {
    this.#add({ from, to: OUR_NUMBER, body, direction: 'inbound', status: 'received' }, at);
  }

  /** Returns the signed request that reports a key. With `signedUrl`, the signature covers another form of the URL. */
  keyPost(
    call: Call,
    key: string,
    { token = AUTH_TOKEN, signedUrl = (url: string) => url } = {},
  ): KeyPost {
    const action = /<Gather [^>]*action="([^"]*)"/.exec(call.twiml)?.[1];
    if (action === undefined) throw new Error(`the call waits for no key: ${call.twiml}`);
    const url = action.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));
    const fields = {
      msg: 'Gather End',
      Digits: key,
      To: call.to,
      ToCity: 'MÜNCHEN',
      From: call.from,
      CallSid: call.sid,
      CallStatus: 'in-progress',
      Called: call.to,
      AccountSid: ACCOUNT,
      FinishedOnKey: '',
    };
    const headers = {
      'x-twilio-signature': getExpectedTwilioSignature(token, signedUrl(url), fields),
    };
    return { url, init: { method: 'POST', headers, body: new URLSearchParams(fields) } };
  }

  /** Sends a request to the member at `origin`, as a proxy would. Resolves to what the call says, or else to the status. */
  async post(call: Call, { init, url }: KeyPost, origin: string): Promise<string | number> {
    const response = await fetch(origin + new URL(url).pathname, init);
    const twiml = await response.text();
    const isXml = response.headers.get('content-type')?.startsWith('text/xml') === true;
    if (!response.ok || !isXml) return response.status;
    call.twiml = twiml;
    if (!twiml.includes('<Gather')) call.status = 'completed';
    return twiml.replace(/<[^>]*>/g, '');
  }

  press(call: Call, key: string, origin: string): Promise<string | number> {
    return this.post(call, this.keyPost(call, key), origin);
  }

  #add(sms: Omit<Sms, 'date_sent' | 'sid'>, at: number): Sms {
    const sid = `SM${String(this.messages.length).padStart(32, '0')}`;
    const added = { ...sms, sid, date_sent: new Date(at).toUTCString().replace('GMT', '+0000') };
    this.messages.push(added);
    return added;
  }

  async #serve(request: IncomingMessage): Promise<Response> {
    const form = new URLSearchParams(
      Buffer.concat((await request.toArray()) as Buffer[]).toString(),
    );
    const { method = '', url = '' } = request;
    const { pathname, searchParams } = new URL(url, this.origin);
    this.requests.push(`${method} ${pathname}`);
    const intercepted = this.intercept(method, form);
    if (intercepted !== undefined) return intercepted;
    if (request.headers.authorization !== `Basic ${btoa(`${ACCOUNT}:${AUTH_TOKEN}`)}`)
      return [401, { code: 20_003 }];
    const [, list, sid] =
      new RegExp(`^/2010-04-01/Accounts/${ACCOUNT}/(Messages|Calls)(?:/(\\w+))?\\.json$`).exec(
        pathname,
      ) ?? [];
    const found = [...this.messages, ...this.calls].find((each) => each.sid === sid);
    if (found !== undefined) return [200, found];
    if (list === undefined || sid !== undefined) return [404, { code: 20_404 }];
    return method === 'GET' ? this.#list(pathname, searchParams) : this.#create(list, form);
  }

  #create(list: string, form: URLSearchParams): Response {
    const from = form.get('From') ?? '';
    const to = form.get('To') ?? '';
    const body = form.get('Body') ?? '';
    const twiml = form.get('Twiml') ?? '';
    if (body.length > 1_600) return [400, { code: 21_617 }];
    if (twiml.length > 4_000) return [400, { code: 32_018 }];
    if (list === 'Messages') {
      const sms = { from, to, body, direction: 'outbound-api', status: 'delivered' } as const;
      return [201, { ...this.#add(sms, this.#now()), status: 'queued' }];
    }
    const sid = `CA${String(this.calls.length).padStart(32, '0')}`;
    this.calls.push({ sid, from, to, twiml, status: 'in-progress' });
    return [201, { sid, status: 'queued' }];
  }

  /** Lists the newest messages first. The token of a page names the last message before that page. */
  #list(pathname: string, query: URLSearchParams): Response {
    const day = query.get('DateSent>') ?? '1970-01-01';
    const size = Number(query.get('PageSize') ?? 50);
    if (!/^\d{4}-\d\d-\d\d$/.test(day) || size > 1_000) return [400, { code: 20_001 }];
    const all = this.messages
      .filter(
        ({ date_sent: at, to }) => to === query.get('To') && Date.parse(at) >= Date.parse(day),
      )
      .reverse()
      .sort((a, b) => Date.parse(b.date_sent) - Date.parse(a.date_sent));
    const start = all.findIndex(({ sid }) => `PA${sid}` === query.get('PageToken')) + 1;
    const messages = all.slice(start, start + size);
    query.set('PageToken', `PA${messages.at(-1)?.sid}`);
    const next = start + size < all.length ? `${pathname}?${query.toString()}` : null;
    return [200, { messages, page_size: size, next_page_uri: next }];
  }
}
