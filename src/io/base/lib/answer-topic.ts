/**
 * Lets the button Acknowledge of ntfy work while phones cannot reach Tocsin. The button then publishes a token to the
 * *answer topic* on its own ntfy server, and the leader reads that topic.
 *
 * A cluster has one answer topic, so everybody who has got a page can read the tokens that colleagues publish. Therefore
 * these tokens are signed with a key of their own: they open no link, and each acknowledges only once.
 */

import { createHmac } from 'node:crypto';
import type { Integration } from '#commands/config/config.ts';
import { isInteractive } from '#fold/alerting/answers/interactive.ts';
import { linkKeyOf } from '#fold/alerting/on-call/acks.ts';
import { settingsOf } from '#state/config/settings.ts';
import type { Notification, State } from '#state/state.ts';
import type { TopicButton } from '../ports/answers.ts';
import { hasLink, tokenSignedWith } from './ack-links.ts';
import { isLoopbackUrl } from './net/addresses.ts';
import { isPrivateUrl } from './net/private-hosts.ts';
import { isObject } from './text/json-values.ts';

/** The keys of `http_config` that can hold a login. */
const HTTP_LOGIN_KEYS = [
  'authorization',
  'basic_auth',
  'bearer_token',
  'bearer_token_file',
  'http_headers',
  'oauth2',
];

/** Whether the button of this integration publishes to the answer topic, instead of posting to the link. */
export function usesAnswerTopic(integration: Integration, externalUrl: string): boolean {
  if (integration.type !== 'ntfy') return false;
  const server = serverOf(integration);
  // If Tocsin and ntfy both have private addresses, phones may know ntfy under another address than Tocsin does.
  const isOutOfReach =
    isLoopbackUrl(externalUrl) || (isPrivateUrl(externalUrl) && !isPrivateUrl(server));
  // The button would need the login too, and everybody who can read the message would then have that login.
  return isOutOfReach && !hasLogin(integration);
}

/** Whether an answer to a message of this integration can arrive from a phone only through the external URL. */
export function needsExternalUrl(integration: Integration, externalUrl: string): boolean {
  if (usesAnswerTopic(integration, externalUrl)) return isLoopbackUrl(serverOf(integration));
  return !isInteractive(integration) || settingsOf(integration)['type'] === 'call';
}

/** Returns the name of the cluster's answer topic, which is a secret. Returns undefined if the cluster has no key yet. */
export function answerTopicOf(state: State): string | undefined {
  const key = linkKeyOf(state);
  if (key === undefined) return undefined;
  return `tocsin-answers-${createHmac('sha256', key).update('topic').digest('hex').slice(0, 32)}`;
}

/** Returns the key that signs the tokens for the answer topic, or undefined if the cluster has no key yet. */
export function topicKeyOf(state: State): string | undefined {
  const key = linkKeyOf(state);
  return key === undefined ? undefined : `${key} for the answer topic`;
}

/** Returns what the button of a notification publishes, or undefined if the notification has no button. */
export function topicButtonOf(
  state: State,
  id: string,
  notification: Notification,
): TopicButton | undefined {
  const topic = answerTopicOf(state);
  const key = topicKeyOf(state);
  if (topic === undefined || key === undefined || !hasLink(notification)) return undefined;
  return { topic, token: tokenSignedWith(key, id, notification) };
}

function serverOf(integration: Integration): string {
  return String(settingsOf(integration)['api_url']);
}

/** Whether the requests of an ntfy integration carry anything that a server or its proxy may demand as a login. */
function hasLogin(integration: Integration): boolean {
  const settings = settingsOf(integration);
  const http = settings['http_config'];
  const tls = isObject(http) ? http['tls_config'] : undefined;
  const url = URL.parse(serverOf(integration));
  const hasAny = (map: unknown, keys: readonly string[]): boolean =>
    isObject(map) && keys.some((key) => Boolean(map[key]));
  return (
    [url?.username, url?.password, url?.search].some(Boolean) ||
    hasAny(settings, ['token', 'token_file']) ||
    hasAny(http, HTTP_LOGIN_KEYS) ||
    hasAny(tls, ['cert', 'cert_file'])
  );
}
