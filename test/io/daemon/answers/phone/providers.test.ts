/** A provider is entered once, in `global`, and a channel then needs only its destination. */

import { describe, expect, test } from 'vitest';
import type { FormField } from '../../../../../src/io/base/ports/forms.ts';
import { alertmanagerConfig } from '../../../../../src/io/config/alertmanager-text.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { redactSecrets } from '../../../../../src/io/config/redact.ts';
import { refusalOfGlobal } from '../../../../../src/io/daemon/app/config/file-refusals.ts';
import { runToCompletion } from '../../../../../src/projections/fold/state/store/interruptible.ts';
import { BASE, configOf, problemsOf, warningsOf } from '../../../config/reading.ts';
import { openHarness } from '../../http/harness.ts';
import { ANA } from './phone-harness.ts';
import { ACCOUNT, OUR_NUMBER } from './twilio-mock.ts';

/** These tests send nothing. */
const PROVIDER_URL = 'http://127.0.0.1:1/';
const OWN_URL = 'http://127.0.0.1:2/';
const API_KEY = `SK${'b2'.repeat(16)}`;
const SERVICE = `MG${'c3'.repeat(16)}`;

const LOGIN = `twilio_api_url: '${PROVIDER_URL}', twilio_account_sid: ${ACCOUNT}, twilio_auth_token: planted-1`;
const TWILIO = `${LOGIN}, twilio_from: '${OUR_NUMBER}'`;
const NTFY = `ntfy_api_url: '${PROVIDER_URL}', ntfy_token: planted-2`;
const PUSHOVER = `pushover_api_url: '${PROVIDER_URL}', pushover_token: planted-3`;
const ALL = [TWILIO, NTFY, PUSHOVER].join(', ');
const SMS = `to: '${ANA}'`;

function sourceOf(global: string, type = 'webhook', keys = `url: '${OWN_URL}'`): string {
  return `global: {${global}}\n${BASE}people: [{name: ana, ${type}_configs: [{${keys}}]}]\n`;
}

function settingsOf(global: string, type: string, keys: string): object {
  const { receivers } = configOf(sourceOf(global, type, keys), { file: '/etc/tocsin/c.yml' });
  return JSON.parse(receivers[1]?.integrations[0]?.settings ?? '') as object;
}

function commandOf(source: string) {
  const read = readConfig(source, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command } as const;
}

async function harnessWith(global: string) {
  const harness = await openHarness();
  harness.node.fold([commandOf(sourceOf(global))]);
  return harness;
}

describe('a channel', () => {
  const url = `api_url: '${PROVIDER_URL}'`;

  test.each([
    [
      'twilio',
      SMS,
      `${url}, account_sid: ${ACCOUNT}, auth_token: planted-1, from: '${OUR_NUMBER}'`,
    ],
    ['ntfy', 'topic: t', `${url}, token: planted-2`],
    ['pushover', 'user_key: u', `${url}, token: planted-3`],
  ])('of %s that has only its destination equals a channel with copies', (type, keys, copies) => {
    expect(settingsOf(ALL, type, keys)).toEqual(settingsOf('', type, `${keys}, ${copies}`));
  });

  test('inherits the file of a secret, relative to the configuration file', () => {
    expect(settingsOf(TWILIO.replace('token:', 'token_file:'), 'twilio', SMS)).toMatchObject({
      auth_token_file: '/etc/tocsin/planted-1',
    });
  });

  test.each([
    ['ntfy', `topic: t, api_url: '${OWN_URL}'`],
    ['ntfy', `topic: t, api_url: '${OWN_URL}', token: ''`],
    ['ntfy', `topic: t, http_config: {proxy_url: '${OWN_URL}'}`],
    ['ntfy', 'topic: t, token: own'],
    ['pushover', 'user_key: u, token_file: own'],
    ['twilio', `${SMS}, account_sid: ${ACCOUNT}, auth_token: own, from: Ops`],
  ])('of %s inherits nothing if it has %s', (type, keys) => {
    const own = keys.includes('api_url') ? keys : `${keys}, api_url: '${OWN_URL}'`;
    expect(settingsOf(ALL, type, own)).toEqual(settingsOf('', type, own));
  });

  test.each([
    ['twilio', `${SMS}, api_url: '${OWN_URL}'`, 'twilio_auth_token'],
    ['twilio', `${SMS}, http_config: {proxy_url: '${OWN_URL}'}`, 'twilio_auth_token'],
    ['twilio', `${SMS}, auth_token: own`, 'twilio_account_sid'],
    ['pushover', `user_key: u, api_url: '${OWN_URL}'`, 'pushover_token'],
  ])('of %s with %s is refused, and told why it inherits nothing', (type, keys, globalKey) => {
    expect(problemsOf(sourceOf(ALL, type, keys)).join('\n')).toContain(
      `${globalKey} to global; a channel inherits from global only if it has no api_url`,
    );
  });

  test('without a provider is told each key of global that it lacks', () => {
    const keysIn = (type: string, keys: string) =>
      problemsOf(sourceOf('', type, keys)).map((text) => /or (\w+) to global/.exec(text)?.[1]);
    expect(keysIn('twilio', SMS)).toEqual([
      'twilio_account_sid',
      'twilio_auth_token',
      'twilio_from',
    ]);
    expect(keysIn('pushover', 'user_key: u')).toEqual(['pushover_token']);
  });

  test('keeps its own sender, and a call does not use the messaging service', () => {
    const global = `${TWILIO}, twilio_messaging_service_sid: ${SERVICE}`;
    const senderOf = (keys: string) =>
      Object.values(settingsOf(global, 'twilio', keys)).filter((value: string) =>
        [OUR_NUMBER, SERVICE, 'Ops'].includes(value),
      );
    expect(senderOf(SMS)).toEqual([OUR_NUMBER, SERVICE]);
    expect(senderOf(`${SMS}, type: call`)).toEqual([OUR_NUMBER]);
    expect(senderOf(`${SMS}, from: Ops`)).toEqual(['Ops']);
  });
});

describe('global', () => {
  test.each([
    ['ntfy_token: t', 'global.ntfy_token: needs ntfy_api_url'],
    ['ntfy_token_file: f', 'global.ntfy_token_file: needs ntfy_api_url'],
    [`${TWILIO}, twilio_auth_token_file: f`, 'at most one of twilio_auth_token &'],
    [`${TWILIO}, twilio_api_key_sid: ${API_KEY}, twilio_api_key_secret: s`, 'cannot be used with'],
    [`twilio_api_key_sid: ${API_KEY}`, 'come together'],
    ['twilio_account_sid: AC1', 'global.twilio_account_sid: must be AC and 32'],
    ["twilio_from: '0151 1234 5678 9'", 'global.twilio_from: is not a phone number'],
  ])('with %s is refused', (global, message) => {
    expect(problemsOf(sourceOf(global))).toEqual([expect.stringContaining(message)]);
  });

  test('shows no secret of a provider, and hides its keys from amtool', () => {
    expect(redactSecrets(sourceOf(ALL))).not.toContain('planted');
    expect(alertmanagerConfig(sourceOf(ALL))).not.toMatch(/twilio|ntfy|pushover/);
    const pushing = `global: {${PUSHOVER}}\n${BASE}    pushover_configs: [{user_key: planted}]\n`;
    expect(alertmanagerConfig(pushing)).toMatch(/- user_key: <secret>\n +token: <secret>\n/);
  });
});

describe('the browser', () => {
  const withApiKey = `twilio_api_key_sid: ${API_KEY}, twilio_api_key_secret:`;

  test.each([
    ['', {}],
    [LOGIN, {}],
    [ALL, { sms: true, call: true, pushover: true, ntfy: { url: PROVIDER_URL } }],
    [`${LOGIN}, twilio_from: Ops`, { sms: true }],
    [TWILIO.replace('twilio_auth_token:', withApiKey), { sms: true, call: true }],
    ["ntfy_api_url: 'http://u:planted@127.0.0.1:1/?auth=planted'", { ntfy: { url: PROVIDER_URL } }],
  ])('learns which providers global has: %s', async (global, providers) => {
    const answer = await (await harnessWith(global)).get('/tocsin/v1/setup');
    const none = { sms: false, call: false, pushover: false, telegram: false, ntfy: null };
    expect(answer.json()).toHaveProperty('providers', { ...none, ...providers });
    expect(answer.text).not.toContain('planted');
  });

  test("gets a person's form that asks for no key of a provider", async () => {
    const askedWith = async (global: string) => {
      const form = (await (await harnessWith(global)).get('/tocsin/v1/forms/people')).json();
      return ((form as FormField).fields ?? [])
        .filter(({ key = '' }) => /^(?:ntfy|twilio|pushover)_/.test(key))
        .flatMap(({ item }) => item?.fields ?? [])
        .filter(({ isMain, type }) => isMain === true && type === 'text')
        .map(({ key }) => key);
    };
    expect(await askedWith(ALL)).toEqual(['topic', 'to', 'user_key']);
    expect(await askedWith(NTFY)).toEqual(expect.arrayContaining(['auth_token', 'token']));
  });
});

describe('a channel with its own credentials and no URL', () => {
  const ownTwilio = `${SMS}, from: '${OUR_NUMBER}', account_sid: ${ACCOUNT}, auth_token: own`;
  const both = (server: string): unknown =>
    expect.stringMatching(`could be http://127.0.0.1:1, .* or https://${server}`);

  test.each([
    ['ntfy', 'topic: t, token: own', 'ntfy.sh'],
    ['ntfy', 'topic: t, http_config: {basic_auth: {username: a, password: b}}', 'ntfy.sh'],
    ['pushover', 'user_key: u, token_file: own.txt', 'api.pushover.net'],
    ['twilio', ownTwilio, 'api.twilio.com'],
  ])('of %s with {%s} is refused with the names of both servers', (type, keys, server) => {
    expect(problemsOf(sourceOf(ALL, type, keys))).toEqual([both(server)]);
    expect(readConfig(sourceOf(ALL, type, keys), { file: 'c.yml', isRecorded: true }).ok).toBe(
      true,
    );
    expect(warningsOf(sourceOf(ALL, type, `${keys}, api_url: 'https://${server}'`))).toEqual([]);
    expect(warningsOf(sourceOf(`${type}_api_url: 'https://${server}'`, type, keys))).toEqual([]);
  });

  async function savedUnder(global: string) {
    const harness = await harnessWith(global);
    const body = JSON.stringify({ ntfy_configs: [{ topic: 'a' }, { topic: 'b', token: 'own' }] });
    const saved = await harness.request('/tocsin/v1/definitions/people/ben', {
      method: 'PUT',
      body,
    });
    return { saved, state: harness.node.view().state };
  }

  test('of the API is refused when it is saved', async () => {
    const { saved } = await savedUnder(NTFY);

    expect(saved).toMatchObject({ status: 400, text: both('ntfy.sh') });
  });

  test('of the API keeps out a later file that names another server', async () => {
    const { state } = await savedUnder('');
    const source = sourceOf("ntfy_api_url: 'http://user:planted-4@127.0.0.1:1/'");
    const details = readConfig(source, { file: 'c.yml' });

    const refusal = runToCompletion(refusalOfGlobal(commandOf(source), details, state, false));

    expect(refusal).toEqual(both('ntfy.sh'));
    expect(refusal).toContain('the person "ben" of the API is not valid: ntfy_configs[1]');
  });
});

describe('a pasted number', () => {
  const pasted = (number: string): string => `\u202d${number}\u202c`;

  test('of the file and of global is stored in the form that earlier releases read', () => {
    const global = `${LOGIN}, twilio_from: '${pasted(OUR_NUMBER)}'`;
    expect(settingsOf(global, 'twilio', `to: '${pasted(ANA)}', type: call`)).toEqual(
      settingsOf(TWILIO, 'twilio', `${SMS}, type: call`),
    );
  });

  test('of the API is stored in that form too, and a short number is saved with a warning', async () => {
    const harness = await harnessWith(TWILIO);
    const path = '/tocsin/v1/definitions/people/ben';
    const body = JSON.stringify({
      twilio_configs: [{ to: pasted('+1 500 555 0010') }, { to: '+49' }],
    });

    const saved = await harness.request(path, { method: 'PUT', body });

    expect([saved.status, saved.json()]).toMatchObject([
      201,
      {
        warningParts: [
          { detail: expect.stringContaining('twilio_configs[1].to: has too few digits') },
        ],
      },
    ]);
    expect(JSON.stringify(harness.node.view().state)).not.toContain('\u202d');
    expect((await harness.get(path)).text).toContain('+15005550010');
  });
});
