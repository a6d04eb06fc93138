/** The real fold, HTTP server and Twilio integration in one process, with a mock of Twilio and a clock that tests move. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { ackUrlOf } from '../../../../../src/io/base/lib/ack-links.ts';
import { interactionOf } from '../../../../../src/io/base/lib/buttons.ts';
import { timeZones } from '../../../../../src/io/base/lib/time/template-zones.ts';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import type { Interactive } from '../../../../../src/io/base/ports/answers.ts';
import type { DeliveryResult, Notifier } from '../../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { createNotifiers } from '../../../../../src/io/connectors/notify/notifiers.ts';
import { takeSms } from '../../../../../src/io/daemon/answers/sms.ts';
import { integrationAt } from '../../../../../src/io/daemon/node/delivery/integrations.ts';
import { messageOfAttempt } from '../../../../../src/projections/fold/alerting/bundles/bundles.ts';
import type { State } from '../../../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../../../src/projections/fold/state/store/table.ts';
import { NOON, openHarness, type ApiHarness } from '../../http/harness.ts';
import { TwilioMock } from './twilio-mock.ts';

export const ANA = '+15005550009',
  BEN = '+15005550010',
  STRANGER = '+15005550099';
export const EXTERNAL = 'https://tocsin.example.com';

/** Waits for work on real sockets. */
export async function settled(holds: () => boolean): Promise<void> {
  while (!holds()) await nextTurn();
}

export class PhoneHarness {
  readonly logged: string[] = [];
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly harness: ApiHarness;
  readonly twilio: TwilioMock;
  readonly #log = (...line: unknown[]): void => void this.logged.push(JSON.stringify(line));
  readonly logger = { debug: this.#log, info: this.#log, warn: this.#log, error: this.#log };
  #leader = new AbortController();
  #polls = 0;
  /** Why the poller has ended, or undefined while it runs. */
  problem: string | undefined;

  /** `keys` are further keys of the integrations of ana and ben, who are steps 1 and 2 of a policy. */
  static async open(keys = ''): Promise<PhoneHarness> {
    const harness = await openHarness();
    const twilio = await new TwilioMock(() => harness.clock.now()).start();
    const phone = new PhoneHarness(harness, twilio);
    onTestFinished(() => {
      phone.#leader.abort();
      twilio.stop();
    });
    phone.configure(keys);
    harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
    return phone;
  }

  private constructor(harness: ApiHarness, twilio: TwilioMock) {
    [this.harness, this.twilio] = [harness, twilio];
    const modules = { clock: harness.clock, zones: timeZones };
    this.notifiers = createNotifiers({ version: '1' }, modules).byType;
  }

  get state(): State {
    return this.harness.node.view().state;
  }

  get interactive(): Interactive {
    return this.notifiers.get('twilio')?.interactive as Interactive;
  }

  get settings(): string {
    const receivers = this.state.config?.command.config.receivers ?? [];
    return receivers.flatMap(({ integrations }) => integrations)[0]?.settings ?? '';
  }

  configure(keys: string, edit = (source: string) => source): void {
    const item = (to: string) => `[{${this.twilio.keys(to)}, interactive: true, ${keys}}]`;
    const source = `route: {receiver: team, group_by: [alertname], group_wait: 0s, escalation: ops}
receivers: [{name: team}]
people: [{name: ana, twilio_configs: ${item(ANA)}}, {name: ben, twilio_configs: ${item(BEN)}}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 1d}, {notify: [ben], wait: 1d}]}]`;
    const read = readConfig(edit(source), { file: 'c.yml', externalUrl: EXTERNAL });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    this.harness.node.fold([{ kind: 'config', ...read.command }]);
  }

  async fire(
    alertname: string,
    summary = 'it is down',
    labels = {},
  ): Promise<readonly DeliveryResult[]> {
    const endsAt = new Date(NOON + 100 * 3_600_000).toISOString();
    await this.harness.post('/api/v2/alerts', [
      { labels: { alertname, ...labels }, annotations: { summary }, endsAt },
    ]);
    return this.notify();
  }

  /** Takes the decisions that are due, and sends their notifications as the dispatcher does. */
  async notify(): Promise<readonly DeliveryResult[]> {
    const { node } = this.harness;
    node.decide(['twilio']);
    const results: DeliveryResult[] = [];
    for (const [owed, { tries, waitsUntil = 0 }] of entries(this.state.notifications)) {
      if (get(this.state.notifications, owed)?.status !== 'owed' || waitsUntil > node.time().at)
        continue;
      const begun = { kind: 'attempt', notification: owed, try: tries + 1, node: 'n1' } as const;
      node.fold([begun]);
      const [id, notification] = messageOfAttempt(this.state, begun) ?? [];
      if (notification === undefined) continue;
      const attempt = { notification: id, try: notification.tries };
      const delivery = {
        id,
        notification,
        try: attempt.try,
        idempotencyKey: id,
        settings: integrationAt(this.state, notification.integration)?.settings ?? '',
        externalUrl: EXTERNAL,
        ackUrl: ackUrlOf(this.state, EXTERNAL, id, notification),
        interaction: interactionOf(this.state, id, notification),
        state: () => this.state,
        confirm: () => Promise.resolve({ isFresh: () => true }),
      };
      const sent = await (this.notifiers.get('twilio') as Notifier).send(
        delivery,
        new AbortController().signal,
      );
      const { detail, obstacle, receipt, result, status: code } = sent;
      node.fold([
        {
          kind: 'outcome',
          ...attempt,
          result,
          status: code,
          detail,
          tookMs: 1,
          ...(receipt && { receipt }),
          ...(obstacle && { obstacle }),
        },
      ]);
      results.push(sent);
    }
    return results;
  }

  /** Starts a poller without any memory, as a new leader does, and waits for its first poll. */
  async lead(): Promise<void> {
    this.#leader.abort();
    const { signal } = (this.#leader = new AbortController());
    const modules = { node: this.harness.node, localTimeIn, random: { uuid: () => 'fresh' } };
    const [before] = [this.#polls, (this.problem = undefined)];
    void this.interactive
      .listen(
        this.settings,
        {
          logger: this.logger,
          onUp: () => {
            this.#polls++;
          },
          press: () => Promise.reject(new Error('a phone has no buttons')),
          report: () => Promise.resolve('unchanged'),
          wasRefused: () => false,
          sms: (sms) => takeSms(modules, sms),
        },
        signal,
      )
      .then((reason) => (this.problem = signal.aborted ? this.problem : reason));
    await settled(() => this.#polls > before || this.problem !== undefined);
  }

  /** Lets the running poller poll once more. */
  async poll(): Promise<void> {
    const before = this.#polls;
    this.harness.clock.advance(5_000);
    await settled(() => this.#polls > before || this.problem !== undefined);
  }

  /** Sends an SMS from a phone, and resolves to the next text that the phone gets. */
  async text(from: string, body: string): Promise<string | undefined> {
    const { length } = this.twilio.textsTo(from);
    this.twilio.reply(from, body);
    await this.poll();
    await settled(() => this.twilio.textsTo(from).length > length);
    return this.twilio.textsTo(from)[length];
  }

  /** Returns the acknowledgements, such as `A by ana`. */
  async acks(): Promise<readonly string[]> {
    const rows = (await this.harness.get('/tocsin/v1/acks')).json() as {
      labels: { alertname: string };
      author: string;
    }[];
    return rows.map(({ author, labels }) => `${labels.alertname} by ${author}`).sort();
  }

  unacknowledge(): void {
    this.harness.node.fold([
      { kind: 'unack', alerts: [...entries(this.state.acks)].map(([key]) => key) },
    ]);
  }
}
