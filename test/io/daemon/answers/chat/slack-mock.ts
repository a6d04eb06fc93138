/**
 * A mock of Slack's Web API and Socket Mode, which follows Slack's documentation: an app has at most 10 sockets, each
 * press goes to one of them and must be confirmed within 3 s, and `chat.update` allows 50 calls a minute.
 */

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer, type WebSocket } from 'ws';
import { MockService, type Call, type Json, type MockResponse } from './mock-service.ts';

export const BOT_TOKEN = 'xoxb-planted-bot-secret';
export const SOCKET_TOKEN = 'xapp-planted-socket-secret';

interface Block {
  readonly type: string;
  readonly text?: { readonly text: string };
  readonly elements?: readonly SlackButton[];
}

interface SlackButton {
  readonly action_id: string;
  readonly text: { readonly text: string };
  readonly value: string;
}

export interface SlackMessage {
  readonly channel: string;
  readonly ts: string;
  /** The fields of the message as they are now, after all updates. */
  body: Json;
  /** The labels of the buttons, and the text of the section blocks, as they are now. */
  labels: readonly string[];
  status: string;
  editCount: number;
}

export interface SlackUser {
  readonly id: string;
  readonly username: string;
}

export interface SlackPress {
  /** The payload, with which `deliver` can repeat the press. */
  readonly payload: Json;
  /** Resolves to whether the envelope was confirmed within 3 s. */
  readonly isConfirmed: Promise<boolean>;
  /** The ephemeral messages that came by the `response_url` of this press. */
  readonly replies: readonly string[];
}

const CONFIRM_MS_MAX = 3_000;
const SOCKETS_MAX = 10;

export class SlackMock extends MockService {
  readonly messages: SlackMessage[] = [];
  /** The open sockets, oldest first. */
  readonly sockets: WebSocket[] = [];
  updatesPerMinute = 50;
  /** Slack allows about one new message a second in each channel. */
  postsPerMinute = 60;
  readonly #tickets = new Set<string>();
  readonly #unconfirmed = new Map<unknown, () => void>();
  readonly #replies = new Map<string, string[]>();
  #lastId = 0;

  /** The keys of an item of `slack_configs` that uses this mock, in YAML's flow style without the braces. */
  keys(channel = '#ops'): string {
    const tokens = `app_token: ${BOT_TOKEN}, socket_token: ${SOCKET_TOKEN}`;
    return `channel: '${channel}', app_url: '${this.origin}/api/chat.postMessage', ${tokens}, interactive: true`;
  }

  override start(): Promise<this> {
    const upgrader = new WebSocketServer({ noServer: true });
    this.server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      // The URL of a socket works only once.
      if (!this.#tickets.delete(request.url ?? '')) socket.end('HTTP/1.1 401 Unauthorized\r\n\r\n');
      else upgrader.handleUpgrade(request, socket, head, (opened) => this.#greet(opened));
    });
    return super.start();
  }

  override stop(): void {
    for (const socket of this.sockets) socket.terminate();
    super.stop();
  }

  /** Presses the button with this label. The press goes to `socket`, or else to the open sockets in turn. */
  press(message: SlackMessage, label: string, user: SlackUser, socket?: WebSocket): SlackPress {
    const button = buttonsOf(message.body).find(({ text }) => text.text === label);
    if (button === undefined) throw new Error(`no button ${label} in ${message.labels.join()}`);
    const id = this.#newId();
    const replies: string[] = [];
    this.#replies.set(`response-${id}`, replies);
    const { channel, ts } = message;
    const payload = {
      type: 'block_actions',
      user: { ...user, name: user.username, team_id: 'T1' },
      container: { type: 'message_attachment', message_ts: ts, channel_id: channel },
      trigger_id: `trigger-${id}`,
      team: { id: 'T1' },
      channel: { id: channel },
      message: { ...message.body, ts },
      response_url: `${this.origin}/actions/T1/response-${id}`,
      actions: [{ ...button, action_ts: `1700000001.${id}` }],
    };
    return { payload, replies, isConfirmed: this.deliver(payload, socket) };
  }

  /** Sends a payload in a new envelope, and resolves to whether the envelope was confirmed within 3 s. */
  deliver(payload: unknown, to?: WebSocket): Promise<boolean> {
    const envelope_id = `envelope-${this.#newId()}`;
    const socket = to ?? this.sockets[this.#lastId % this.sockets.length];
    if (socket === undefined) return Promise.resolve(false);
    socket.send(JSON.stringify({ type: 'interactive', envelope_id, payload }));
    return new Promise((resolve) => {
      const settle = (isConfirmed: boolean): void => {
        clearTimeout(timer);
        this.#unconfirmed.delete(envelope_id);
        resolve(isConfirmed);
      };
      const timer = setTimeout(() => settle(false), CONFIRM_MS_MAX).unref();
      this.#unconfirmed.set(envelope_id, () => settle(true));
    });
  }

  /** Announces the end of every open socket, as Slack does every few hours, and closes them 10 s later. */
  disconnect(reason = 'warning'): void {
    for (const socket of this.sockets) {
      socket.send(JSON.stringify({ type: 'disconnect', reason }));
      setTimeout(() => socket.close(), 10_000).unref();
    }
  }

  protected respond({ authorization, body, method }: Call): MockResponse {
    const replies = this.#replies.get(method);
    if (replies !== undefined) {
      if (replies.length >= 5) return { status: 404, body: { ok: false, error: 'used_url' } };
      const isEphemeral =
        body['response_type'] === 'ephemeral' && body['replace_original'] === false;
      replies.push(isEphemeral ? String(body['text']) : 'THE REPLY REPLACED THE MESSAGE');
      return { body: { ok: true } };
    }
    const token = authorization?.replace('Bearer ', '');
    if (token !== BOT_TOKEN && token !== SOCKET_TOKEN) return refusal('invalid_auth');
    if ((method === 'apps.connections.open') !== (token === SOCKET_TOKEN)) {
      return refusal('not_allowed_token_type');
    }
    if (method === 'apps.connections.open') {
      const path = `/link/?ticket=planted-ticket-${this.#newId()}`;
      this.#tickets.add(path);
      return { body: { ok: true, url: this.origin.replace('http', 'ws') + path } };
    }
    if (method === 'chat.postEphemeral' || method === 'auth.test') return { body: { ok: true } };
    if (!areBlocksValid(body)) return refusal('invalid_attachments');
    if (method === 'chat.postMessage') return this.#post(body);
    return method === 'chat.update' ? this.#update(body) : refusal('unknown_method');
  }

  #post(body: Json): MockResponse {
    if (typeof body['channel'] !== 'string') return refusal('channel_not_found');
    // The response names the channel by its id, which differs from its name.
    const channel = body['channel'].replace('#', 'C').toUpperCase();
    const seconds = this.secondsToWait(channel, this.postsPerMinute);
    if (seconds > 0) return rateLimited(seconds);
    const ts = `1700000000.${this.#newId()}`;
    this.messages.push({ channel, ts, editCount: 0, ...shown(body) });
    return { body: { ok: true, channel, ts, message: body } };
  }

  #update(body: Json): MockResponse {
    const seconds = this.secondsToWait('chat.update', this.updatesPerMinute);
    if (seconds > 0) return rateLimited(seconds);
    const { channel, text = '', ts } = body;
    const message = this.messages.find((each) => each.channel === channel && each.ts === ts);
    if (message === undefined) return refusal('message_not_found');
    if (String(text).length > 4_000) return refusal('msg_too_long');
    // A field that the update leaves out keeps its value.
    Object.assign(message, shown({ ...message.body, ...body }));
    message.editCount += 1;
    return { body: { ok: true, channel, ts, text, message: message.body } };
  }

  #greet(socket: WebSocket): void {
    socket.on('error', () => undefined);
    if (this.sockets.length >= SOCKETS_MAX) {
      socket.send(JSON.stringify({ type: 'disconnect', reason: 'too_many_websockets' }));
      socket.close();
      return;
    }
    this.sockets.push(socket);
    socket.on('message', (data: Buffer) => {
      this.#unconfirmed.get((JSON.parse(data.toString()) as Json)['envelope_id'])?.();
    });
    socket.on('ping', () => this.noteChange());
    socket.on('close', () => {
      this.sockets.splice(this.sockets.indexOf(socket), 1);
      this.noteChange();
    });
    socket.send(JSON.stringify({ type: 'hello', num_connections: this.sockets.length }));
    this.noteChange();
  }

  #newId(): string {
    return String(++this.#lastId).padStart(6, '0');
  }
}

function refusal(error: string): MockResponse {
  return { body: { ok: false, error } };
}

function rateLimited(seconds: number): MockResponse {
  return { ...refusal('ratelimited'), status: 429, headers: { 'retry-after': String(seconds) } };
}

function blocksOf(body: Json): readonly Block[] {
  const parts = [body, ...((body['attachments'] ?? []) as readonly Json[])];
  return parts.flatMap((part) => (part['blocks'] ?? []) as readonly Block[]);
}

function buttonsOf(body: Json): readonly SlackButton[] {
  return blocksOf(body).flatMap(({ elements = [] }) => elements);
}

function areBlocksValid(body: Json): boolean {
  const isWithin = (length: number | undefined, max: number): boolean =>
    length !== undefined && length >= 1 && length <= max;
  const buttons = buttonsOf(body);
  return (
    blocksOf(body).every(({ elements, text, type }) =>
      type === 'actions' ? isWithin(elements?.length, 25) : isWithin(text?.text.length, 3_000),
    ) &&
    buttons.every(
      ({ text, value }) => isWithin(text.text.length, 75) && isWithin(value.length, 2_000),
    ) &&
    new Set(buttons.map(({ action_id }) => action_id)).size === buttons.length
  );
}

function shown(body: Json): Pick<SlackMessage, 'body' | 'labels' | 'status'> {
  return {
    body,
    labels: buttonsOf(body).map(({ text }) => text.text),
    status: blocksOf(body)
      .flatMap(({ text }) => text?.text ?? [])
      .join('\n'),
  };
}
