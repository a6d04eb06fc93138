/** Finds the parts of a URL that must be redacted from messages. */

/** A shorter path segment is taken to be a word, such as `hooks`, and not a token. */
const TOKEN_LENGTH_MIN = 8;

/** The longer path segments that are fixed parts of a service's API. Error messages also use them as words. */
const API_SEGMENTS = new Set(
  [
    ['2010-04-01', 'Accounts', 'Messages', 'Messages.json', 'Calls.json'], // Twilio
    ['services', 'chat.postMessage', 'chat.update'], // Slack and Rocket.Chat
    ['webhookb2', 'IncomingWebhook', 'powerautomate', 'automations', 'workflows', 'triggers'], // Teams
    ['sendMessage', 'editMessageText', 'getUpdates'], // Telegram
    ['messages', 'messages.json', 'receipts', 'webhooks'], // Webex, Pushover and Discord
    ['integration', 'integrations', 'acknowledge', 'description'], // VictorOps and Opsgenie
    ['alert_events', 'alertmanager', 'transitions'], // incident.io and Jira
  ].flat(),
);

/** Returns the secret parts of a URL: everything except its scheme, host and port, and the fixed words of its path. */
export function secretsOfUrl(url: URL): readonly string[] {
  const { pathname, search, searchParams } = url;
  const segments = pathname
    .split('/')
    .filter((segment) => segment.length >= TOKEN_LENGTH_MIN && !API_SEGMENTS.has(segment));
  const values = [...searchParams.values()].filter((value) => !/^(?:true|false)$/.test(value));
  const parts = [pathname + search, pathname, ...segments, ...values];
  return [...parts, ...parts.map(decodedPart), ...secretsOfUser(url)];
}

/**
 * Returns the user and password of a URL in each form in which they may be quoted: encoded, decoded, and as
 * `user:password`.
 */
export function secretsOfUser({ username, password }: URL): readonly string[] {
  const user = decodedPart(username);
  const secret = decodedPart(password);
  return [username, password, user, secret, `${user}:${secret}`];
}

function decodedPart(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
