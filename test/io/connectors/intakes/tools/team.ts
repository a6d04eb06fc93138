/** A team whose rotation is paged for the alerts of its intakes. The nodes are real processes; Twilio is a mock. */

import {
  configFile,
  Receiver,
  scratch,
  start,
  until,
  type Daemon,
} from '../../../../system/blackbox/program.ts';
import { started } from '../../../daemon/answers/chat/adapter.ts';
import { TwilioMock } from '../../../daemon/answers/phone/twilio-mock.ts';

const PHONE = '+15005550009';

/** The key of each intake, by the intake's name. */
export const KEYS = {
  alertmanager: 'a1e27a9a9e2a4b6c8d0e1f2a3b4c5d6e',
  zabbix: '2abb1c5d-0000-4000-8000-00000000000a',
  scripts: '5c21975d-0000-4000-8000-00000000000b',
} as const;

type Texts = Readonly<Record<string, string>>;

export interface FiringAlert {
  readonly labels: Texts;
  readonly annotations: Texts;
  readonly generatorURL: string;
}

export class Team {
  /** The webhook of Ana, who is on call. */
  readonly webhook: Receiver;
  readonly #twilio: TwilioMock;
  readonly #folder: string;
  readonly #config: string;

  private constructor(webhook: Receiver, twilio: TwilioMock, folder: string, config: string) {
    this.webhook = webhook;
    this.#twilio = twilio;
    this.#folder = folder;
    this.#config = config;
  }

  /** Writes the configuration, in which all times have their defaults. `more` has further top-level keys. */
  static async open(more = ''): Promise<Team> {
    const folder = await scratch();
    const webhook = await Receiver.listen();
    const twilio = await started(new TwilioMock());
    const intakes = Object.entries(KEYS).map(
      ([name, key]) => `  - {name: ${name}, key: ${key}, routes: [{escalation: urgent}]}`,
    );
    const config = await configFile(
      folder,
      `route: {receiver: team}
receivers: [{name: team}]
people:
  - name: ana
    webhook_configs: [{url: '${webhook.url}'}]
    twilio_configs: [{${twilio.keys(PHONE)}, send_resolved: true, interactive: false}]
schedules: [{name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}]
escalations: [{name: urgent, steps: [{notify: [primary], wait: 1h}]}]
intakes:
${intakes.join('\n')}
${more}`,
    );
    return new Team(webhook, twilio, folder, config);
  }

  /** Starts a node, or starts it again with its data, and waits until it listens. */
  start(name = 'n1', ...flags: readonly string[]): Promise<Daemon> {
    return start({ config: this.#config, dataDir: `${this.#folder}/${name}`, name, flags });
  }

  /** Waits until Ana has `count` SMS, and returns the text of each SMS without its link. */
  async sms(count: number): Promise<readonly string[]> {
    await until(() => this.#twilio.textsTo(PHONE).length >= count);
    return this.#twilio.textsTo(PHONE).map((text) => text.replace(/\nAck: .*/s, ''));
  }
}

/** Starts a team with one node, and waits until the node is ready. */
export async function teamWithNode(more = ''): Promise<{ team: Team; node: Daemon }> {
  const team = await Team.open(more);
  const node = await team.start();
  await firingAlerts(node);
  return { team, node };
}

export async function firingAlerts(node: Daemon): Promise<readonly FiringAlert[]> {
  return (await node.getWhenReady('/api/v2/alerts')) as readonly FiringAlert[];
}

/** Returns the author of each acknowledgement that is in force. */
export async function acknowledgers(node: Daemon): Promise<readonly string[]> {
  const acks = (await node.getWhenReady('/tocsin/v1/acks')) as readonly { author: string }[];
  return acks.map(({ author }) => author);
}

/** Acknowledges every alert of an intake, as Ana. */
export async function acknowledgeAll(node: Daemon): Promise<void> {
  const answer = await node.post('/tocsin/v1/acks', { filter: '{intake!=""}', author: 'ana' });
  if (!answer.ok) throw new Error(`${answer.status}: ${await answer.text()}`);
}
