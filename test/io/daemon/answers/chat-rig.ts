/** A leader with the real fold and the real work for answers, and a chat service that exists only in memory. */

import { expect, onTestFinished } from 'vitest';
import type { Command } from '../../../../src/commands/command.ts';
import { fingerprint, labelsFrom } from '../../../../src/commands/labels.ts';
import { interactionOf } from '../../../../src/io/base/lib/buttons.ts';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import type {
  ConnectionModules,
  Interaction,
  Press,
  Reply,
} from '../../../../src/io/base/ports/answers.ts';
import type { DeliveryResult, Notifier } from '../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { runAnswers } from '../../../../src/io/daemon/answers/run-answers.ts';
import { messageOfAttempt } from '../../../../src/projections/fold/alerting/bundles/bundles.ts';
import { entries, get } from '../../../../src/projections/fold/state/store/table.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { InstantNode } from '../../../support/instant-node.ts';
import { checkTimers } from '../../../support/invariants/state.ts';

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;

const CHAT =
  "channel: '#ops', app_url: 'http://127.0.0.1:1/chat.postMessage', app_token: xoxb-1, socket_token: xapp-1, interactive: true";

export const CONFIG = `
global: {resolve_timeout: 1000h}
route: {receiver: chat, group_by: [team], group_wait: 0s, group_interval: 1m, repeat_interval: 500h, escalation: ops}
receivers: [{name: chat, slack_configs: [{${CHAT}}]}]
people:
  - {name: ana, slack_id: U1, webhook_configs: [{url: 'http://127.0.0.1:1/ana'}]}
  - {name: ben, webhook_configs: [{url: 'http://127.0.0.1:1/ben'}]}
escalations: [{name: ops, steps: [{notify: [chat, ana], wait: 10m}, {notify: [ben], wait: 100h}]}]
`;

export interface ChatMessage {
  shown: Interaction;
  editCount: number;
}

export const print = (alertname: string, team = 'db'): string =>
  fingerprint(labelsFrom(Object.entries({ alertname, team })));

/** Lets the leader finish its work, which runs in slices, each in its own turn of the event loop. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));
}

export class ChatRig {
  readonly clock = new HandClock(Date.UTC(2026, 0, 5, 12));
  readonly node: InstantNode;
  readonly messages: ChatMessage[] = [];
  /** The receivers that got a notification, in order. */
  readonly notified: string[] = [];
  /** What the service answers to an edit. */
  editResult: DeliveryResult = { result: 'delivered', status: 200, detail: '' };
  editAttempts = 0;
  /** While this is set, the service refuses connections with this reason. */
  refusal: string | null = null;
  #connection: { readonly modules: ConnectionModules; end: (why: string) => void } | null = null;
  #presses = 0;

  constructor(config = CONFIG, key = 'the key') {
    this.node = new InstantNode(this.clock);
    const log = (): void => undefined;
    const errors: unknown[] = [];
    let uuids = 0;
    const stop = runAnswers({
      node: this.node,
      clock: this.clock,
      notifiers: new Map(['slack', 'telegram'].map((type) => [type, this.#notifier(type)])),
      logger: { debug: log, info: log, warn: log, error: (...line) => void errors.push(line) },
      random: { uuid: () => `00000000-0000-4000-8000-${String(++uuids).padStart(12, '0')}` },
      localTimeIn,
      externalUrl: () => 'http://127.0.0.1:1',
    });
    onTestFinished(async () => {
      await stop();
      expect(errors).toEqual([]);
      checkTimers(this.node.view().state);
    });
    this.reload(config);
    this.fold([{ kind: 'linkKey', key }]);
  }

  get isConnected(): boolean {
    return this.#connection !== null;
  }

  fold(commands: readonly Command[]): void {
    expect(this.node.fold(commands)).toMatchObject({ ok: true });
  }

  reload(text: string): void {
    const read = readConfig(text, { file: 'tocsin.yml' });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    this.fold([{ kind: 'config', ...read.command }]);
  }

  fire(alertname: string, team = 'db', labels = {}): void {
    this.#push(alertname, team, 0, labels);
  }

  resolve(alertname: string, team = 'db'): void {
    this.#push(alertname, team, this.clock.now());
  }

  /** Lets `ms` pass in steps of at most `stepMs`. After each step the leader decides, sends and edits. */
  async pass(ms = 1_000, stepMs = 250): Promise<void> {
    await settle();
    for (let left = ms; left > 0; left -= stepMs) {
      this.clock.advance(Math.min(left, stepMs));
      this.node.decide(['slack', 'telegram', 'webhook']);
      this.#sendOwed();
      await settle();
    }
  }

  /** Returns a press of a button that the message shows now. */
  pressOf(message: number, label: string, more: Partial<Press> = {}): Press {
    const value = this.messages[message]?.shown.buttons.find((each) => each.label === label)?.value;
    if (value === undefined) throw new Error(`message ${message} has no button ${label}`);
    const id = `press-${++this.#presses}`;
    return { channel: 'slack', id, value, userId: 'U1', userName: 'ana.k', ...more };
  }

  deliver(press: Press): Promise<Reply> {
    if (this.#connection === null) throw new Error('the leader is not connected');
    return this.#connection.modules.press(press);
  }

  async press(message: number, label: string, more: Partial<Press> = {}): Promise<string> {
    const { text } = await this.deliver(this.pressOf(message, label, more));
    await this.pass();
    return text;
  }

  /** Returns the status line of a message, followed by the labels of its buttons. */
  look(message: number): readonly string[] {
    const { buttons = [], status = 'no such message' } = this.messages[message]?.shown ?? {};
    return [status, ...buttons.map(({ label }) => label)];
  }

  cutOff(reason: string): void {
    this.refusal = reason;
    this.#connection?.end(reason);
  }

  #push(alertname: string, team: string, endsAt: number, more = {}): void {
    const labels = labelsFrom(Object.entries({ alertname, team, ...more }));
    const alert = { labels, annotations: [], startsAt: 0, endsAt, generatorUrl: '' };
    this.fold([{ kind: 'alerts', source: 'client', alerts: [alert] }]);
  }

  #sendOwed(): void {
    for (const [owed, { wakeAt }] of entries(this.node.view().state.notifications)) {
      const isOwed = get(this.node.view().state.notifications, owed)?.status === 'owed';
      if (!isOwed || wakeAt > this.node.time().at) continue;
      const attempt = { kind: 'attempt', notification: owed, try: 1, node: 'n1' } as const;
      this.fold([attempt]);
      const { state } = this.node.view();
      const [notification, row] = messageOfAttempt(state, attempt) ?? [];
      if (row === undefined) continue;
      this.notified.push(row.receiver);
      const shown = interactionOf(state, notification, row);
      const position = shown && this.messages.push({ shown, editCount: 0 }) - 1;
      const receipt = position === undefined ? {} : { receipt: { ts: String(position) } };
      const sent = { result: 'delivered', status: 200, detail: '', tookMs: 1, ...receipt } as const;
      this.fold([{ kind: 'outcome', notification, try: 1, ...sent }]);
    }
  }

  #notifier(type: string): Notifier {
    return {
      type,
      send: async ({ ackUrl, interaction }) => {
        const message = this.messages[Number(interaction?.edits?.['ts'])];
        if (message === undefined || interaction === undefined) throw new Error('not an edit');
        this.editAttempts++;
        if (this.editResult.result === 'delivered')
          Object.assign(message, { ackUrl, shown: interaction, editCount: message.editCount + 1 });
        return this.editResult;
      },
      interactive: {
        runsOn: 'leader',
        editPace: { per: 'connection', everyMs: 1_000, burst: 5, isShared: type === 'telegram' },
        connectionOf: async () => 'the app',
        check: async () => this.refusal,
        listen: async (_settings, modules, signal) => {
          if (this.refusal !== null) return this.refusal;
          const reason = await new Promise<string>((end) => {
            this.#connection = { modules, end };
            signal.addEventListener('abort', () => end('closed'));
            modules.onUp();
          });
          this.#connection = null;
          return reason;
        },
      },
    };
  }
}

/** Returns a rig in which the alert A fires, and step 1 has notified the chat and ana. */
export async function paged(config?: string, key?: string): Promise<ChatRig> {
  const rig = new ChatRig(config, key);
  rig.fire('A');
  await rig.pass();
  return rig;
}
