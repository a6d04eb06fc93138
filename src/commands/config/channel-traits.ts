/**
 * Describes each type of channel, for all code outside `src/io/connectors/notify`. The browser loads this file too.
 *
 * The fold reads `isBundled`, `keepsIncidents`, `destinationKeys`, `loginKeys` and `isChatChannel`. For a released type, any
 * change of these traits needs a fold rule, even a change of the order of the keys.
 */

export interface ChannelTraits {
  /** The name that people see. */
  readonly title: string;
  /** The name in the forms, if `title` is not enough to choose the type. */
  readonly formTitle?: string;
  /** Set if Alertmanager does not have the type. */
  readonly isTocsinOnly?: true;
  /** Set if the destination is usually the phone or the mailbox of one person. */
  readonly isPersonal?: true;
  /** Set if each message rings a phone, so that a person's pages are bundled in a storm. */
  readonly isBundled?: true;
  /** Set if a message is meant to wake somebody, also if it goes to a receiver that is not a person. */
  readonly isPager?: true;
  /** Set if the service keeps one incident for each group key. */
  readonly keepsIncidents?: true;
  /** The settings that select the phone, mailbox, room or service. Each key includes its `_file` variant. */
  readonly destinationKeys: readonly string[];
  /** The settings with which the channel logs in, by default all settings. Each key includes its `_file` variant. */
  readonly loginKeys?: readonly string[];
  /** The login key that gets the pseudonym of the credentials in a redacted export. Required with `loginKeys`. */
  readonly tokenKey?: string;
  /** Channels with equal values of these settings share a rate limit, and so a queue. List `_file` variants too. */
  readonly rateLimitKeys?: readonly string[];
  /** The most concurrent attempts in one such queue. Urgent notifications may use twice as many. */
  readonly concurrentMax?: number;
  /** What the text of an obstacle calls the settings that the user must correct. */
  readonly obstacleNouns?: { readonly credentials: string; readonly recipient: string };
  /**
   * Returns the required settings with dummy values, for a redacted export. `to` is the pseudonym of the destination,
   * such as `destination-7`. A destination key must depend on `to`, because a reload pairs channels by destination.
   */
  readonly redactedSettings: (to: string) => object;
}

export const REDACTED_URL = 'http://redacted.invalid/';

/** The traits of a service that needs only a secret `webhook_url`. */
const BY_WEBHOOK_URL = {
  destinationKeys: ['webhook_url'],
  rateLimitKeys: ['webhook_url', 'webhook_url_file'],
  redactedSettings: (to: string) => ({ webhook_url: REDACTED_URL + to }),
};

/** The forms offer the types in this order, so the most used types come first. */
const CHANNEL_TRAITS = {
  email: {
    title: 'E-mail',
    isPersonal: true,
    destinationKeys: ['to'],
    redactedSettings: (to) => ({
      to: `${to}@redacted.invalid`,
      from: 'from@redacted.invalid',
      smarthost: 'redacted.invalid:25',
    }),
  },
  slack: {
    title: 'Slack',
    destinationKeys: ['api_url', 'channel'],
    loginKeys: ['api_url', 'app_url', 'app_token', 'http_config'],
    tokenKey: 'app_token',
    rateLimitKeys: ['api_url', 'api_url_file', 'app_token', 'app_token_file'],
    obstacleNouns: { credentials: 'app_token or api_url', recipient: 'channel' },
    redactedSettings: (to) => ({ api_url: REDACTED_URL + to }),
  },
  ntfy: {
    title: 'ntfy',
    isPager: true,
    isTocsinOnly: true,
    isPersonal: true,
    isBundled: true,
    destinationKeys: ['api_url', 'topic'],
    loginKeys: ['api_url', 'token', 'http_config'],
    tokenKey: 'token',
    rateLimitKeys: ['api_url'],
    concurrentMax: 8,
    obstacleNouns: { credentials: 'token or login', recipient: 'topic' },
    redactedSettings: (to) => ({ api_url: REDACTED_URL, topic: to }),
  },
  telegram: {
    title: 'Telegram',
    isPersonal: true,
    isBundled: true,
    destinationKeys: ['chat_id', 'message_thread_id'],
    loginKeys: ['api_url', 'bot_token'],
    tokenKey: 'bot_token',
    rateLimitKeys: ['api_url', 'bot_token', 'bot_token_file'],
    obstacleNouns: { credentials: 'bot_token', recipient: 'chat_id' },
    redactedSettings: (to) => ({ bot_token: 'redacted', chat_id: numberIn(to) }),
  },
  twilio: {
    title: 'Twilio',
    isPager: true,
    formTitle: 'SMS or call (Twilio)',
    isTocsinOnly: true,
    isPersonal: true,
    isBundled: true,
    destinationKeys: ['to', 'type'],
    loginKeys: ['api_url', 'account_sid', 'auth_token', 'api_key_sid', 'api_key_secret'],
    tokenKey: 'auth_token',
    rateLimitKeys: ['api_url', 'account_sid'],
    obstacleNouns: { credentials: 'auth_token or API key', recipient: 'number' },
    redactedSettings: (to) => ({
      api_url: REDACTED_URL,
      account_sid: `AC${'0'.repeat(32)}`,
      auth_token: 'redacted',
      from: 'redacted',
      to: `+1555${String(numberIn(to)).padStart(7, '0')}`,
    }),
  },
  webhook: {
    title: 'Webhook',
    // The payload counts too, because behind a gateway with a single URL it selects the recipient.
    destinationKeys: ['url', 'payload'],
    redactedSettings: (to) => ({ url: REDACTED_URL + to }),
  },
  pagerduty: {
    title: 'PagerDuty',
    isPager: true,
    keepsIncidents: true,
    destinationKeys: ['url', 'routing_key', 'service_key'],
    rateLimitKeys: ['routing_key', 'routing_key_file', 'service_key', 'service_key_file'],
    redactedSettings: (to) => ({ routing_key: to }),
  },
  msteamsv2: { title: 'Microsoft Teams', ...BY_WEBHOOK_URL },
  discord: { title: 'Discord', ...BY_WEBHOOK_URL },
  mattermost: {
    title: 'Mattermost',
    ...BY_WEBHOOK_URL,
    destinationKeys: ['webhook_url', 'channel'],
  },
  pushover: {
    title: 'Pushover',
    isPager: true,
    isPersonal: true,
    isBundled: true,
    destinationKeys: ['user_key', 'device'],
    loginKeys: ['api_url', 'token'],
    tokenKey: 'token',
    rateLimitKeys: ['token', 'token_file'],
    concurrentMax: 2,
    obstacleNouns: { credentials: 'token', recipient: 'user_key' },
    redactedSettings: (to) => ({ user_key: to, token: 'redacted' }),
  },
  opsgenie: {
    title: 'Opsgenie',
    isPager: true,
    keepsIncidents: true,
    destinationKeys: ['api_url', 'api_key', 'responders'],
    rateLimitKeys: ['api_key', 'api_key_file'],
    redactedSettings: (to) => ({ api_key: to }),
  },
  incidentio: {
    title: 'incident.io',
    isPager: true,
    keepsIncidents: true,
    destinationKeys: ['url'],
    redactedSettings: (to) => ({ url: REDACTED_URL + to, alert_source_token: 'redacted' }),
  },
  jira: {
    title: 'Jira',
    keepsIncidents: true,
    destinationKeys: ['api_url', 'project'],
    redactedSettings: (to) => ({ api_url: REDACTED_URL, project: to, issue_type: 'redacted' }),
  },
  rocketchat: {
    title: 'Rocket.Chat',
    destinationKeys: ['api_url', 'channel'],
    rateLimitKeys: ['api_url', 'token_id', 'token_id_file'],
    redactedSettings: (to) => ({ channel: to, token: 'redacted', token_id: 'redacted' }),
  },
  webex: {
    title: 'Webex',
    destinationKeys: ['room_id'],
    rateLimitKeys: ['api_url', 'http_config'],
    redactedSettings: (to) => ({
      room_id: to,
      http_config: { authorization: { credentials: 'redacted' } },
    }),
  },
  victorops: {
    title: 'VictorOps',
    isPager: true,
    keepsIncidents: true,
    destinationKeys: ['api_url', 'api_key', 'routing_key'],
    redactedSettings: (to) => ({ api_key: 'redacted', routing_key: to }),
  },
  sns: {
    title: 'Amazon SNS',
    destinationKeys: ['topic_arn', 'target_arn', 'phone_number'],
    redactedSettings: (to) => ({ topic_arn: to }),
  },
  wechat: {
    title: 'WeChat',
    destinationKeys: ['corp_id', 'to_user', 'to_party', 'to_tag'],
    rateLimitKeys: ['api_url', 'corp_id'],
    redactedSettings: (to) => ({ api_secret: 'redacted', corp_id: to }),
  },
  msteams: {
    title: 'Microsoft Teams',
    formTitle: 'Microsoft Teams (connector)',
    ...BY_WEBHOOK_URL,
  },
  forward: {
    title: 'Another Tocsin or Alertmanager',
    isTocsinOnly: true,
    destinationKeys: ['urls'],
    redactedSettings: (to) => ({ urls: [`http://${to}.redacted.invalid/`] }),
  },
} satisfies Readonly<Record<string, ChannelTraits>>;

export type ChannelType = keyof typeof CHANNEL_TRAITS;

export const CHANNEL_TYPES = Object.keys(CHANNEL_TRAITS) as readonly ChannelType[];

/** Returns undefined for a type that this build does not know. */
export function channelTraits(type: string): ChannelTraits | undefined {
  return Object.hasOwn(CHANNEL_TRAITS, type) ? CHANNEL_TRAITS[type as ChannelType] : undefined;
}

/** The types that post to a chat room. */
export const CHAT_TYPES =
  'slack msteams msteamsv2 discord mattermost rocketchat telegram webex'.split(' ');

/** A webhook may lead to any program, so it counts as a chat only if it has `send_acknowledged`. */
export function isChatChannel(type: string, sendsAcknowledged: boolean): boolean {
  return type === 'webhook' ? sendsAcknowledged : CHAT_TYPES.includes(type);
}

function numberIn(pseudonym: string): number {
  return Number(pseudonym.slice(pseudonym.lastIndexOf('-') + 1));
}
