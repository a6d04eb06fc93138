/** The mocks of ntfy, Twilio and the teams' chats. They refuse what the life says, and list every message. */

import {
  MockService,
  type Call,
  type MockResponse,
} from '../../io/daemon/answers/chat/mock-service.ts';
import {
  ACCOUNT,
  AUTH_TOKEN,
  OUR_NUMBER,
  TwilioMock,
  type Call as PhoneCall,
} from '../../io/daemon/answers/phone/twilio-mock.ts';
import { MINUTE, type Channel, type Life, type Message } from './life.ts';
import { isUnheard, workingChannels } from './rota.ts';

/** A call in which nobody presses a key ends after this time. */
export const RINGING = MINUTE;

/** The lowest priority at which a push message of ntfy rings through. */
const LOUD_PRIORITY = 4;
/** The highest priority at which a push message of ntfy makes no sound. */
const SILENT_PRIORITY = 2;

/** Twilio's error codes for a phone that has sent STOP, and for a number that cannot be called. */
const REFUSALS = { SMS: 21_610, call: 21_214 };

class JsonService extends MockService {
  protected respond(): MockResponse {
    return { body: { id: String(this.calls.length), event: 'message' } };
  }
}

interface Push {
  readonly topic: string;
  readonly title: string;
  readonly message: string;
  readonly priority: number;
  readonly actions?: readonly { readonly url: string }[];
}

export class Phones {
  readonly messages: Message[] = [];
  readonly twilio: TwilioMock;
  /** The URL behind the button Acknowledge of each push message. */
  readonly buttons = new Map<Message, string | undefined>();
  /** The calls that Twilio has placed. Its mock lists them in the same order. */
  readonly #calls: Message[] = [];
  readonly #json = new JsonService();
  readonly #life: Life;
  readonly #people: readonly string[];
  readonly #now: () => number;

  /** `now` returns the time of the life. */
  constructor(life: Life, now: () => number) {
    [this.#life, this.#now] = [life, now];
    this.#people = life.teams.flatMap(({ people }) => people);
    this.twilio = new TwilioMock();
    this.twilio.intercept = (method, form) => {
      if (method === 'POST') return this.#takeFromTwilio(form);
      this.#endCalls();
      return undefined;
    };
    this.#json.intercept = (call) => this.#takeJson(call);
  }

  async start(): Promise<this> {
    await Promise.all([this.twilio.start(), this.#json.start()]);
    return this;
  }

  stop(): void {
    this.twilio.stop();
    this.#json.stop();
  }

  /** Returns the section `global` of the configuration file. */
  providers(): string {
    const global = {
      ntfy_api_url: this.#json.origin,
      twilio_api_url: this.twilio.origin,
      twilio_account_sid: ACCOUNT,
      twilio_auth_token: AUTH_TOKEN,
      twilio_from: OUR_NUMBER,
    };
    return `global: ${JSON.stringify(global)}`;
  }

  numberOf(person: string): string {
    return `+150055501${10 + this.#people.indexOf(person)}`;
  }

  urlOfChat(name: string): string {
    return `${this.#json.origin}/${name}`;
  }

  callOf(message: Message): PhoneCall {
    return this.twilio.calls[this.#calls.indexOf(message)] as PhoneCall;
  }

  #takeJson({ body, method: chat }: Call): MockResponse | undefined {
    if (chat !== '') {
      const text = `${String(body['status'])} ${JSON.stringify(body['groupLabels'])}`;
      const post = { to: chat, channel: 'chat', text, isPage: false, isRefused: false } as const;
      this.messages.push({ at: this.#now(), ...post });
      return undefined;
    }
    const { actions, message: text, priority, title, topic } = body as unknown as Push;
    const message = this.#take(
      topic,
      'push',
      `${title}\n${text}`,
      priority >= LOUD_PRIORITY,
      priority <= SILENT_PRIORITY,
    );
    this.buttons.set(message, actions?.[0]?.url);
    return message.isRefused ? { status: 403, body: { code: 40_301 } } : undefined;
  }

  #takeFromTwilio(form: URLSearchParams): readonly [number, object] | undefined {
    const person = this.#people.find((each) => this.numberOf(each) === form.get('To')) ?? '';
    const speech = form.get('Twiml')?.replace(/<[^>]*>/g, '');
    const [channel, text] = speech
      ? (['call', speech] as const)
      : (['SMS', form.get('Body') ?? ''] as const);
    // A warning or a notice comes by SMS if the push message is refused. Such an SMS is no page.
    const isLoud = channel === 'call' || (text.includes('FIRING') && !/warning/.test(text));
    const message = this.#take(person, channel, text, isLoud);
    if (message.isRefused) return [400, { code: REFUSALS[channel] }];
    if (channel === 'call') this.#calls.push(message);
    return undefined;
  }

  #take(to: string, channel: Channel, text: string, isLoud: boolean, isSilent = false): Message {
    const at = this.#now();
    const isRefused = !workingChannels(this.#life, to, at).includes(channel);
    const isPage = isLoud && !isRefused && !isUnheard(this.#life, to);
    const message = { at, to, channel, text, isPage, isRefused, ...(isSilent && { isSilent }) };
    this.messages.push(message);
    return message;
  }

  #endCalls(): void {
    for (const [i, call] of this.twilio.calls.entries()) {
      const hasEnded = this.#now() - (this.#calls[i]?.at ?? 0) >= RINGING;
      if (call.status === 'in-progress' && hasEnded) call.status = 'no-answer';
    }
  }
}
