/** The team of every scenario: its configuration file, and the mocks of its services with what they have received. */

import { onTestFinished } from 'vitest';
import { MockService, type MockResponse } from '../../io/daemon/answers/chat/mock-service.ts';
import { SlackMock, type SlackMessage } from '../../io/daemon/answers/chat/slack-mock.ts';
import { PushoverMock } from '../../io/daemon/answers/phone/pushover-mock.ts';
import { TwilioMock } from '../../io/daemon/answers/phone/twilio-mock.ts';

export const EXTERNAL_URL = 'https://tocsin.example.com';
export const PEOPLE = ['ana', 'ben', 'cem', 'dia', 'eli'];

export const numberOf = (person: string): string => `+1500555010${PEOPLE.indexOf(person)}`;
const personAt = (number: string): string => PEOPLE[Number(number.at(-1))] ?? number;

/** How a scenario differs from the usual team. */
export interface Setup {
  /** Further keys of the policy, such as `ack_hold: 1h`. */
  readonly policy?: string;
  /** A further schedule, as a map on one line. */
  readonly schedule?: string;
  /** The steps of the policy, in place of its usual steps. */
  readonly steps?: string;
  /** Whether warnings take a second policy, `can-wait`, which has low urgency and notifies the primary. */
  readonly hasPolicyForWarnings?: boolean;
  /** Whether #ops gets a post for each acknowledgement. */
  readonly postsAcknowledgements?: boolean;
  /** Further keys of each person, such as `shift_notice: 1h`. */
  readonly person?: string;
  /** The key `announce` of the schedule `primary`. */
  readonly announce?: string;
  /** Further sections of the file. */
  readonly sections?: string;
  /** The people of the team, in the order of their turns as primary. Ana's shift ends at 09:00. */
  readonly people?: readonly string[];
  /** Whether the ledger has the notices that tell the people their shifts, two minutes after the setup. */
  readonly showsSetup?: boolean;
  readonly push?: 'ntfy' | 'pushover';
  readonly hasOnlySms?: boolean;
  /** Whether the team comes from `tocsin init` and the guided setup. Of the keys above, only `sections` and `people` then count. */
  readonly isGuided?: boolean;
  /** Whether the file of a guided team lacks the keys of Twilio, so that its people have only ntfy. */
  readonly hasNoTwilio?: boolean;
  /** Whether each push message is also recorded as the mail that its reader would get. */
  readonly recordsMail?: boolean;
}

/** Something that a phone or the team's channel has received. */
export interface Received {
  readonly to: string;
  readonly channel: string;
  readonly text: string;
  /** The JSON of a push message or a chat message. */
  readonly body?: Readonly<Record<string, unknown>>;
}

class NtfyMock extends MockService {
  protected respond(): MockResponse {
    return { body: { id: String(this.calls.length), event: 'message' } };
  }
}

export class Team {
  readonly slack = new SlackMock();
  readonly twilio: TwilioMock;
  readonly #ntfy = new NtfyMock();
  readonly #pushover: PushoverMock;
  /** The version of each message that `takeReceived` has last seen. An edit makes a new version. */
  readonly #seen = new Map<object, unknown>();

  constructor(now: () => number) {
    [this.twilio, this.#pushover] = [new TwilioMock(now), new PushoverMock(now)];
    // The mock counts its rate limits in real time, in which a whole night passes within a second.
    this.slack.postsPerMinute = this.slack.updatesPerMinute = Infinity;
  }

  async start(): Promise<this> {
    for (const service of [this.slack, this.twilio, this.#ntfy, this.#pushover]) {
      await service.start();
      onTestFinished(() => service.stop());
    }
    return this;
  }

  file(setup: Setup): string {
    const { people = PEOPLE, policy = '', sections = '', hasPolicyForWarnings = false } = setup;
    const { steps = '[{notify: [primary], wait: 15m}, {notify: [secondary], wait: 30m}]' } = setup;
    const routes = hasPolicyForWarnings
      ? '{matchers: [severity=warning], escalation: can-wait}'
      : '';
    const keysOf = (name: string): string =>
      [this.#channels(name, setup), setup.person ?? []].flat().join(', ');
    const rotation = (names: readonly string[]): string =>
      `[{people: [${names.join()}], start: 2024-01-24T09:00, shift: 1w}]`;
    return `
route: {receiver: team, group_by: [alertname], escalation: ops, routes: [${routes}]}
receivers:
  - {name: team, slack_configs: [{${this.slack.keys()}, send_acknowledged: ${setup.postsAcknowledgements === true}}]}
people:
${people.map((name) => `  - {name: ${name}, slack_id: U${name.toUpperCase()}, ${keysOf(name)}}`).join('\n')}
schedules:
  - {name: primary, announce: ${setup.announce ?? '{}'}, rotations: ${rotation(people)}}
  - {name: secondary, rotations: ${rotation([...people.slice(1), ...people.slice(0, 1)])}}${setup.schedule === undefined ? '' : `\n  - ${setup.schedule}`}
escalations:
  - name: ops
    steps: ${steps}
    ${policy}
  ${hasPolicyForWarnings ? '- {name: can-wait, urgency: low, steps: [{notify: [primary], wait: 4h}]}' : ''}
${sections}`;
  }

  /** From now on, ntfy answers each message to this person with this HTTP status. */
  breaksPhoneOf(person: string, status = 502): void {
    this.#ntfy.intercept = ({ body }) =>
      body['topic'] === person ? { status, body: {} } : undefined;
  }

  get ntfyOrigin(): string {
    return this.#ntfy.origin;
  }

  /** Returns the section `global` with the keys of the mock of Twilio. */
  twilioProvider(): string {
    const keys = this.twilio
      .keys('')
      .split(', ')
      .filter((each) => !each.startsWith('to:'));
    return `global: {${keys.map((each) => `twilio_${each}`).join(', ')}}`;
  }

  #channels(name: string, { hasOnlySms = false, push = 'ntfy' }: Setup): string {
    const phone = `${this.twilio.keys(numberOf(name))}, interactive: true`;
    if (hasOnlySms) return `twilio_configs: [{${phone}}]`;
    const app =
      push === 'ntfy'
        ? `api_url: '${this.#ntfy.origin}', topic: ${name}`
        : this.#pushover.keys(name);
    return `${push}_configs: [{${app}}], twilio_configs: [{${phone}}, {${phone}, type: call, after: 5m}]`;
  }

  /** Returns what the services have received since the last call. */
  takeReceived(): readonly Received[] {
    const received: Received[] = [];
    const add = (
      message: object,
      version: unknown,
      to: string,
      channel: string,
      text: string,
      body = {},
    ) => {
      if (this.#seen.get(message) !== version) received.push({ to, channel, text, body });
      this.#seen.set(message, version);
    };
    for (const { body } of this.#ntfy.calls) {
      const { message, priority, title, topic = '' } = body as Record<string, string>;
      add(body, 0, topic, `ntfy ${priority}`, `${title}\n${message}`, body);
    }
    for (const pushed of this.#pushover.messages) {
      const { message, priority, title, user = '' } = pushed.fields;
      if (pushed.endedBy !== undefined) add(pushed, 1, user, 'siren', 'stops');
      else add(pushed, 0, user, `Pushover ${priority}`, `${title}\n${message}`);
    }
    for (const sms of this.twilio.messages) add(sms, 0, personAt(sms.to), 'SMS', sms.body);
    for (const call of this.twilio.calls)
      add(call, 0, personAt(call.to), 'call', call.twiml.replace(/<[^>]*>/g, ''));
    for (const [i, message] of this.slack.messages.entries()) {
      const isEdit = this.#seen.has(message);
      const channel = `${isEdit ? 'edit' : 'post'} ${i + 1}`;
      add(message, message.editCount, '#ops', channel, slackText(message, isEdit), message.body);
    }
    return received;
  }
}

/** Returns the title, the text and the status line of a message. The text of an edit is left out. */
function slackText({ body, status }: SlackMessage, isEdit: boolean): string {
  const [{ text, title }] = body['attachments'] as [{ text: string; title: string }];
  return [title, isEdit ? '' : text, status].join('\n');
}
