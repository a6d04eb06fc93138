/**
 * Publishes notifications to Amazon SNS: to a topic, an endpoint or a phone number.
 *
 * Only a FIFO topic drops a duplicate, and only within five minutes. So a possible duplicate is marked.
 */

import { problemOf } from '#base/http-client/errors.ts';
import { UnusableSetting } from '#base/lib/secret-files.ts';
import { unlessAborted } from '#base/lib/time/within.ts';
import { httpDialogue, classifyByStatus, type ResponseOutcome } from '../http-integration.ts';
import type { Integration } from '../integration.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { readableFrom } from '../readable-message.ts';
import { withAwsDefaults } from './aws-defaults.ts';
import { awsLogin, loadAwsPackages, type AwsLogin } from './credentials.ts';
import { publication } from './publication.ts';
import { snsSchema, type SnsSettings } from './schema.ts';
import { signed } from './sigv4.ts';

/** The error codes that are retried although their status is 400, as AWS's own clients do. */
const PASSING = /Throttl|^(?:RequestLimitExceeded|TooManyRequests|RequestTimeout)/;

/** The error codes which mean that temporary credentials are no longer valid. */
const STALE = /^(?:ExpiredToken|InvalidClientTokenId)/;

const dialogue = httpDialogue<SnsSettings & { readonly login?: AwsLogin }>({
  schema: snsSchema,
  repeatability: 'marked',
  extractReadable: readableFrom('Subject', 'Message'),
  url: (settings, texts) => Promise.resolve(endpointOf(settings, texts)),
  preview: (delivery, settings, texts) => ({
    headers: {},
    body: Buffer.from(formOf(publication(delivery, settings, texts))),
  }),
  converse: async (ask, delivery, settings, { texts, clock }): Promise<ResponseOutcome> => {
    const { credentials, forget } = settings.login as AwsLogin;
    const { region = '', service_name: service = 'sns' } = settings.sigv4 ?? {};
    const url = endpointOf(settings, texts);
    const body = Buffer.from(formOf(publication(delivery, settings, texts)));
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const scope = { region, service, atMs: clock.now() };
    const answer = await ask({
      url,
      headers: await signed({ method: 'POST', url, headers, body }, credentials, scope),
      body,
      secrets: [credentials.accessKey, credentials.secretKey, credentials.sessionToken],
    });
    const code = /<Code>([^<]*)/.exec(answer.body)?.[1] ?? '';
    const isStale = STALE.test(code) && credentials.sessionToken !== '';
    if (isStale) forget();
    return { result: isStale || PASSING.test(code) ? 'retry' : classifyByStatus(answer) };
  },
});

/**
 * The `sns` integration. Before each attempt, it fills in the settings and credentials from the machine's AWS files,
 * environment variables and roles.
 */
export const sns: Integration<SnsSettings> = {
  ...dialogue,
  preload: loadAwsPackages,
  send: async (delivery, given, context, signal) => {
    let settings: SnsSettings;
    let login: AwsLogin;
    try {
      settings = await withAwsDefaults(given);
      login = await unlessAborted(awsLogin(settings, context.clock), signal);
    } catch (error) {
      const why = error instanceof UnusableSetting ? error.message : problemOf(error);
      return { result: 'retry', status: 0, detail: `cannot be sent: ${why}`, connected: false };
    }
    return dialogue.send(delivery, { ...settings, login }, context, signal);
  },
  probe: (given, context, signal) =>
    withAwsDefaults(given).then(
      (settings) => dialogue.probe(settings, context, signal),
      () => false,
    ),
};

function endpointOf(settings: SnsSettings, texts: NotificationTexts | undefined): URL {
  const { api_url: template = '', sigv4: { region = '' } = {} } = settings;
  const given = texts === undefined ? template : texts.exact(template);
  const usual = `https://sns.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}/`;
  const text = given || usual;
  if (URL.canParse(text) && /^https?:/i.test(text)) return new URL(text);
  throw new UnusableSetting('api_url: not an http or https URL');
}

/** Encodes the parameters as a form for AWS's query protocol, sorted by name. `*` and `~` are written as Go writes them. */
function formOf(query: Readonly<Record<string, string>>): string {
  return new URLSearchParams(query)
    .toString()
    .replaceAll('*', '%2A')
    .replaceAll('%7E', '~')
    .split('&')
    .toSorted()
    .join('&');
}
