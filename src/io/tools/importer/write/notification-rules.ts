/**
 * Turns the notification rules of one person into channels.
 *
 * The channels for high urgency and for low urgency are chosen separately, because Tocsin has other rules for each: a
 * person needs a channel that takes urgent pages at once, and a policy of low urgency uses no call and no `after`.
 */

import type { JsonObject } from '#base/lib/text/json-values.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { DEFINITION_TEXT_MAX } from '#commands/config/definitions.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { METHODS, type Method, type NotificationRule, type Person } from '../account.ts';
import { subjectOf, type Note } from '../notes.ts';
import { acceptedDuration } from './acceptance.ts';
import {
  filled,
  PLAIN_EMAIL,
  problemsOfChannel,
  usableEmail,
  usablePhone,
  usableSlackId,
  type ChannelTemplate,
  type Values,
} from './channels.ts';
import { isCall, type PersonTemplate } from './person-template.ts';

type Urgency = 'high' | 'low';

/** A channel of a person, with the person's addresses filled in. */
export interface Channel {
  readonly template: ChannelTemplate;
  /** The method of the template that the channel comes from. */
  readonly method: Method;
  readonly settings: JsonObject;
  readonly afterMs: number;
  /** Absent if the channel needs no key `urgency`. */
  readonly urgency?: Urgency;
}

export interface RuleContext {
  readonly template: PersonTemplate;
  /** The person's name in Tocsin. */
  readonly name: string;
  /** Returns the value of `${secret}`. It is called only if a channel needs the value. */
  readonly secret: () => string;
  /** Whether any policy of the account has low urgency. */
  readonly hasLowUrgency: boolean;
  readonly notes: Note[];
}

/** The methods that can replace a method of the vendor, the best first. */
const REPLACEMENTS: Readonly<Record<Urgency, Readonly<Record<Method, readonly Method[]>>>> = {
  high: {
    email: ['email'],
    sms: ['sms', 'app', 'call'],
    call: ['call', 'app', 'sms'],
    app: ['app', 'sms', 'call'],
    chat: ['chat', 'app'],
  },
  low: { email: ['email'], sms: ['sms', 'app'], call: [], app: ['app'], chat: ['chat', 'app'] },
};

export const WORDS: Readonly<Record<Method, string>> = {
  email: 'e-mail',
  sms: 'SMS',
  call: 'call',
  app: 'app',
  chat: 'chat',
};

export const PHONE_METHODS: readonly Method[] = ['app', 'call', 'sms'];

/** The most channels of one person. Real people have fewer than ten. Beyond the limit, the latest are left out. */
const CHANNELS_MAX = 64;

/** The most characters of the channels of one person, as JSON. The rest of the definition needs less than the margin. */
const CHANNELS_TEXT_MAX = DEFINITION_TEXT_MAX - 4_096;

/** Returns the person's channels, the earliest first. The list is empty if nothing can reach the person. */
export function channelsOf(person: Person, context: RuleContext): readonly Channel[] {
  return new RuleTranslation(person, context).channels();
}

/** Returns the address with which the person would sign in, or null if the vendor has no usable address. */
export function emailOf({ email, login }: Person): string | null {
  return usableEmail(email) ?? usableEmail(login);
}

class RuleTranslation {
  readonly #person: Person;
  readonly #context: RuleContext;
  /** The person's rules, the earliest first. */
  readonly #rules: readonly NotificationRule[];
  /** The addresses for a rule that reveals no address of its own. */
  readonly #values: Values;
  /** Whether a node accepts a channel, by the channel's {@link destinationOf}. */
  readonly #isAccepted = new Map<string, boolean>();
  /** The details of the notes about this person, by the text of the note. */
  readonly #remarks = new Map<Remark, Set<string>>();

  constructor(person: Person, context: RuleContext) {
    this.#person = person;
    this.#context = context;
    this.#rules = person.rules
      .map((rule) => ({ ...rule, afterMs: acceptedDuration(rule.afterMs) }))
      .sort(
        (a, b) =>
          a.afterMs - b.afterMs ||
          compareStrings(a.method, b.method) ||
          compareStrings(a.address ?? '', b.address ?? ''),
      );
    const revealed = this.#rules.map(addressesOf);
    this.#values = {
      email: emailOf(person) ?? revealed.find(({ email }) => email)?.email ?? null,
      phone: revealed.find(({ phone }) => phone)?.phone ?? null,
      name: context.name,
      slack_id: usableSlackId(person.slackId),
      secret: null,
    };
  }

  channels(): readonly Channel[] {
    const urgent = this.#urgentChannels();
    const all =
      urgent.length === 0 ? [] : this.#withinLimits(merged(urgent, this.#quietChannels(urgent)));
    if (all.length > 0) this.#remarkOnPhone(all.filter(({ urgency }) => urgency !== 'low'));
    if (this.#rules.some(({ method }) => method === 'email') && !all.some(isEmail)) {
      const hasTemplate = this.#context.template.email.length > 0;
      if (hasTemplate) this.#remark(REMARKS.dropped, WORDS.email);
      else this.#remark(REMARKS.noEmail);
    }
    const subject = subjectOf('person', this.#person);
    for (const [remark, details] of this.#remarks) {
      // The note on a person without channels says all that matters, unless a channel was refused.
      if (all.length === 0 && remark.level !== 'action') continue;
      const detail = [...details].sort().join('; ');
      this.#context.notes.push({ ...remark, subject, ...(detail !== '' && { detail }) });
    }
    return all;
  }

  #urgentChannels(): readonly Channel[] {
    let channels = this.#ofRules('high');
    if (channels.length === 0) {
      channels = this.#lastResort('high');
      if (!channels.every(isEmail)) this.#remark(REMARKS.noRule);
    }
    const earliestMs = Math.min(...channels.map(({ afterMs }) => afterMs));
    if (earliestMs > 0 && channels.length > 0) {
      this.#remark(REMARKS.movedForward, `by ${durationText(earliestMs)}`);
    }
    return channels.map((channel) => ({ ...channel, afterMs: channel.afterMs - earliestMs }));
  }

  #quietChannels(urgent: readonly Channel[]): readonly Channel[] {
    const rules = this.#rulesFor('low');
    if (
      rules.some((rule) => rule.urgency === 'low' && (rule.afterMs > 0 || rule.method === 'call'))
    )
      this.#remark(REMARKS.quiet);
    const channels = this.#ofRules('low');
    if (channels.length === 0) {
      // The vendor sends this person no alert of low urgency either.
      if (rules.length === 0 && this.#rules.length > 0) return [];
      if (this.#context.hasLowUrgency) return this.#lastResort('low');
      // The person needs no further channel today. But a policy of low urgency that is added later must not skip the person.
      return urgent.filter(
        ({ afterMs, template }) =>
          afterMs === 0 && !isCall(template) && template.urgency !== 'high',
      );
    }
    const earliestMs = Math.min(...channels.map(({ afterMs }) => afterMs));
    return channels
      .filter(({ afterMs }) => afterMs === earliestMs)
      .map((channel) => ({ ...channel, afterMs: 0 }));
  }

  #rulesFor(urgency: Urgency): readonly NotificationRule[] {
    return this.#rules.filter((rule) => (rule.urgency ?? urgency) === urgency);
  }

  #ofRules(urgency: Urgency): readonly Channel[] {
    return this.#rulesFor(urgency).flatMap((rule) => {
      for (const method of REPLACEMENTS[urgency][rule.method]) {
        const channels = this.#fill(method, this.#context.template[method], urgency, rule);
        if (channels.length === 0) continue;
        if (method !== rule.method) {
          this.#remark(REMARKS.replaced, `${WORDS[method]} in place of ${WORDS[rule.method]}`);
        }
        return channels;
      }
      if (urgency === 'high' && rule.method !== 'email') {
        this.#remark(REMARKS.dropped, WORDS[rule.method]);
      }
      return [];
    });
  }

  /** Returns the channels for a person whose rules give no channel. Plain e-mail comes last, as it needs `global`. */
  #lastResort(urgency: Urgency): readonly Channel[] {
    const groups: readonly (readonly Method[])[] =
      urgency === 'high' ? [['email', 'app'], ['sms'], ['call'], ['chat']] : [['email', 'app']];
    for (const methods of groups) {
      const channels = methods.flatMap((method) =>
        this.#fill(method, this.#context.template[method], urgency),
      );
      if (channels.length > 0) return channels;
    }
    return this.#fill('email', [PLAIN_EMAIL], urgency);
  }

  /** Returns a channel for each of the templates that serves the urgency, and for which the person has the addresses. */
  #fill(
    method: Method,
    templates: readonly ChannelTemplate[],
    urgency: Urgency,
    rule?: NotificationRule,
  ): readonly Channel[] {
    const own = rule === undefined ? undefined : addressesOf(rule);
    return templates.flatMap((template) => {
      if ((template.urgency ?? urgency) !== urgency) return [];
      if (urgency === 'low' && (isCall(template) || template.afterMs > 0)) return [];
      const values = {
        ...this.#values,
        email: own?.email ?? this.#values.email,
        phone: own?.phone ?? this.#values.phone,
        secret: template.placeholders.includes('secret') ? this.#context.secret() : null,
      };
      if (template.placeholders.some((name) => values[name] === null)) return [];
      const afterMs = Math.max(rule?.afterMs ?? 0, template.afterMs);
      const channel = { template, method, settings: filled(template.settings, values), afterMs };
      return this.#accepts(channel) ? [channel] : [];
    });
  }

  /** A channel that is valid for most people can be invalid for one person, as when a long name makes a topic too long. */
  #accepts(channel: Channel): boolean {
    const { settings, template } = channel;
    if (template === PLAIN_EMAIL) return true;
    const destination = destinationOf(channel);
    if (!this.#isAccepted.has(destination)) {
      const [problem] = problemsOfChannel(template.list, settings);
      if (problem !== undefined)
        this.#remark(REMARKS.refused, `${problem.path}: ${problem.message}`);
      this.#isAccepted.set(destination, problem === undefined);
    }
    return this.#isAccepted.get(destination) === true;
  }

  #withinLimits(channels: readonly Channel[]): readonly Channel[] {
    let length = 0;
    const kept = channels.slice(0, CHANNELS_MAX).filter((channel) => {
      length += destinationOf(channel).length;
      return length <= CHANNELS_TEXT_MAX;
    });
    if (kept.length < channels.length) this.#remark(REMARKS.tooMany);
    return kept;
  }

  #remarkOnPhone(urgent: readonly Channel[]): void {
    const before = PHONE_METHODS.filter((method) =>
      this.#rulesFor('high').some((rule) => rule.method === method),
    );
    const detail = before.length === 0 ? '' : `had ${before.map((each) => WORDS[each]).join(', ')}`;
    const isEmailAlone = urgent.every(isEmail);
    const needsPhone =
      before.length > 0 && !urgent.some(({ method }) => PHONE_METHODS.includes(method));
    const { call, sms } = this.#context.template;
    const lacksNumber =
      this.#values.phone === null &&
      before.some((method) => method !== 'app') &&
      [...call, ...sms].some(({ placeholders }) => placeholders.includes('phone'));
    if (lacksNumber) this.#remark(REMARKS.noNumber, detail);
    if (isEmailAlone) this.#remark(REMARKS.emailAlone, detail);
    else if (needsPhone && !lacksNumber) this.#remark(REMARKS.noPhone, detail);
    if (lacksNumber || isEmailAlone || needsPhone) {
      // These notes already name the methods that the person has lost.
      for (const method of before) this.#remarks.get(REMARKS.dropped)?.delete(WORDS[method]);
      if (this.#remarks.get(REMARKS.dropped)?.size === 0) this.#remarks.delete(REMARKS.dropped);
    }
    if (urgent.some(({ template }) => template.list === 'ntfy_configs')) {
      this.#remark(REMARKS.subscribe);
    }
  }

  #remark(remark: Remark, detail = ''): void {
    this.#remarks.set(remark, (this.#remarks.get(remark) ?? new Set<string>()).add(detail));
  }
}

function addressesOf({ address, method }: NotificationRule): Pick<Values, 'email' | 'phone'> {
  return {
    email: method === 'email' ? usableEmail(address) : null,
    phone: method === 'sms' || method === 'call' ? usablePhone(address) : null,
  };
}

function isEmail({ template }: Channel): boolean {
  return template.list === 'email_configs';
}

/** Returns a text that is equal for two channels exactly if they send the same message to the same address. */
function destinationOf({ settings, template }: Channel): string {
  return `${template.list} ${JSON.stringify(settings)}`;
}

/**
 * Returns each channel once, the earliest first, and at equal times the channels for high urgency first. A channel gets
 * `urgency` only if policies of the other urgency would use the channel without that key.
 */
function merged(urgent: readonly Channel[], quiet: readonly Channel[]): readonly Channel[] {
  const byKey = (channels: readonly Channel[]): ReadonlyMap<string, Channel> =>
    new Map(channels.map((channel) => [`${channel.afterMs} ${destinationOf(channel)}`, channel]));
  const high = byKey(urgent);
  const low = byKey(quiet);
  const all = [...new Map([...low, ...high])].map(([key, channel]): Channel => {
    if (!high.has(key)) return { ...channel, urgency: 'low' };
    const needsNoKey = low.has(key) || channel.afterMs > 0 || isCall(channel.template);
    return needsNoKey ? channel : { ...channel, urgency: 'high' };
  });
  return all.sort(
    (a, b) =>
      a.afterMs - b.afterMs ||
      Number(a.urgency === 'low') - Number(b.urgency === 'low') ||
      METHODS.indexOf(a.method) - METHODS.indexOf(b.method) ||
      compareStrings(destinationOf(a), destinationOf(b)),
  );
}

type Remark = Pick<Note, 'level' | 'text' | 'isRoutine'>;

const REMARKS = {
  emailAlone: {
    level: 'action',
    text: 'The person is left with e-mail alone, and an e-mail wakes nobody. Add a channel for the phone to the person, or convert again with a --person-template that has such a channel.',
  },
  noPhone: {
    level: 'action',
    text: "The person's phone still needs a channel: the vendor used its app, an SMS or a call, and no channel of the person template replaces them. Add such a channel to the person.",
  },
  noNumber: {
    level: 'action',
    text: 'The person gets no SMS and no call, because the vendor reveals no usable phone number. In the file of definitions, give the person the SMS and call channels of the person template, with the number written in. Repeat this after each conversion.',
  },
  subscribe: {
    isRoutine: true,
    level: 'action',
    text: "The person's phone gets no push message until it subscribes to the person's topic in the ntfy app. The topic is in the file of definitions.",
  },
  refused: {
    level: 'action',
    text: "A channel of the person template is not valid with the person's name or address, and is left out. Add the channel by hand, or change the template.",
  },
  tooMany: {
    level: 'action',
    text: 'The person has more channels than fit into one definition. The latest channels are left out.',
  },
  noRule: {
    level: 'approximated',
    text: 'No notification rule of the person gives a channel for urgent pages, so the person gets other channels of the person template.',
  },
  movedForward: {
    level: 'approximated',
    text: "In Tocsin, a person's first channel is notified at once. So all channels of the person are notified earlier than at the vendor.",
  },
  replaced: {
    level: 'approximated',
    text: "A notification rule uses another method, because the person template has no channel for the vendor's method that can reach the person.",
  },
  quiet: {
    level: 'approximated',
    text: 'A policy of low urgency places no call, and uses no delayed channel. So the person gets only the first message for an alert of low urgency, and gets it at once.',
  },
  noEmail: {
    level: 'dropped',
    text: 'The person gets no e-mail, because the person template has no channel for e-mail. To keep the e-mails, add "email: {email_configs: [{}]}" to the template, and convert again.',
  },
  dropped: {
    level: 'dropped',
    text: "A notification rule is left out, because the person template is absent or has no channel for the rule's method, or because the vendor does not reveal the person's address.",
  },
} as const satisfies Readonly<Record<string, Remark>>;
