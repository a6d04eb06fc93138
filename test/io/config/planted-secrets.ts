/** Valid configurations with a secret in every key that the schemas mark, in every URL, and in headers. */

import { stringify } from 'yaml';
import { jsonSchemaOf, type JsonSchema } from '../../../src/io/base/schema/json-schema.ts';
import { formsBelow } from '../../../src/io/config/definitions/tree.ts';
import { problemText } from '../../../src/io/config/problems.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { SECTIONS } from '../../../src/io/config/sections.ts';

/** Every planted secret contains this word. */
export const PLANTED = 'planted';

export interface SchemaKey {
  /** Without list positions; `X-Own` stands for a key that the user chooses. */
  readonly path: readonly string[];
  readonly forms: readonly JsonSchema[];
}

function keysBelow(path: readonly string[], own: readonly JsonSchema[]): readonly SchemaKey[] {
  const forms = [...own, ...formsBelow(own, null)];
  const named = forms.flatMap(({ properties = {} }) => Object.keys(properties));
  const keys = path.at(-1) === 'http_headers' ? ['X-Own'] : [...new Set(named)];
  return keys
    .filter((key) => key !== 'routes')
    .map((key) => ({ path: [...path, key], forms: formsBelow(forms, key) }))
    .flatMap((key) => [key, ...keysBelow(key.path, key.forms)]);
}

const sections = Object.entries(SECTIONS).map(([key, each]) => [key, jsonSchemaOf(each)] as const);

/** Every key that the schemas name, except in child routes. */
export const SCHEMA_KEYS = keysBelow([], [{ properties: Object.fromEntries(sections) }]);

export function isMarked({ forms }: SchemaKey): boolean {
  return forms.some(({ writeOnly }) => writeOnly);
}

/** Addresses that a node connects to. Other URLs are content of a message. */
function isAddress({ path }: SchemaKey): boolean {
  const key = path.slice(-2).join('.');
  return /(api|app|webhook|proxy|token|graphite|pagerduty)_url$|\.urls?$/.test(key) && !isLink(key);
}

function isLink(key: string): boolean {
  return /^(actions|mapping|pushover_configs)\./.test(key);
}

export type Tree = Record<string, unknown>;

/** What a map needs beside the planted key, by the key of the map. The first form that is valid counts. */
function companions(mock: string): Readonly<Record<string, readonly Tree[]>> {
  const api_url = mock;
  const text = 'plain';
  const twilio = { api_url, account_sid: `AC${'0'.repeat(32)}`, from: 'me', to: '+15550100' };
  const sigv4 = { region: 'eu-west-1', access_key: text, secret_key: text };
  const login = { authorization: { credentials: text } };
  const hook = [{ webhook_url: mock }];
  return {
    global: [{}, { twilio_api_key_sid: `SK${'0'.repeat(32)}` }, { ntfy_api_url: mock }],
    discord_configs: hook,
    email_configs: [{ to: 'a@b.test', from: 'a@b.test', smarthost: '127.0.0.1:1' }],
    forward_configs: [{ urls: [mock] }],
    incidentio_configs: [{ url: mock, alert_source_token: text }, { url: mock }],
    jira_configs: [{ api_url, project: text, issue_type: text }],
    mattermost_configs: hook,
    msteams_configs: hook,
    msteamsv2_configs: hook,
    ntfy_configs: [{ api_url, topic: text }],
    opsgenie_configs: [{ api_url, api_key: text }],
    pagerduty_configs: [{ url: mock, routing_key: text }, { url: mock }],
    pushover_configs: [{ user_key: text, token: text }],
    rocketchat_configs: [{ api_url, token: text, token_id: text }],
    slack_configs: [{ api_url }, { app_url: mock }],
    sns_configs: [{ api_url, sigv4, topic_arn: 'arn:aws:sns:eu-west-1:1:a' }],
    telegram_configs: [{ api_url, bot_token: text, chat_id: 1 }],
    twilio_configs: [
      { ...twilio, auth_token: text },
      { ...twilio, api_key_sid: `SK${'0'.repeat(32)}` },
      twilio,
    ],
    victorops_configs: [{ api_url, api_key: text, routing_key: text }],
    webex_configs: [
      { api_url, room_id: text, http_config: login },
      { api_url, room_id: text },
    ],
    webhook_configs: [{ url: mock }],
    wechat_configs: [{ api_url, api_secret: text, corp_id: text }],
    graphite: [{ url: mock, targets: ['a'] }],
    http: [{ url: mock }],
    prometheus: [{ url: mock, rule_files: ['rules.yml'] }],
    tcp: [{ address: new URL(mock).host, tls: true }, { address: new URL(mock).host }],
    heartbeats: [{ interval: '1h', grace: '1h' }],
    basic_auth: [{ username: text }],
    oauth2: [{ client_id: text, token_url: mock }],
  };
}

function merged(base: unknown, more: unknown): unknown {
  const isMap = (value: unknown): value is Tree =>
    typeof value === 'object' && value !== null && !Array.isArray(value);
  if (!isMap(base) || !isMap(more)) return more;
  const pairs = Object.entries(more).map(([key, each]) => [key, merged(base[key], each)]);
  return { ...base, ...Object.fromEntries(pairs) };
}

function valueFor(key: SchemaKey, mock: string, secret: string): unknown {
  const [name = '', parent] = key.path.toReversed();
  if (name === 'proxy_connect_header') return { 'X-Own': [secret] };
  if (name === 'http_headers') return { 'X-Api-Auth': { values: [secret] } };
  if (name === 'headers') return { Authorization: secret };
  if (name === 'endpoint_params') return { password: secret };
  if (parent === 'X-Own') return [secret];
  if (!isAddress(key)) return secret;
  if (isMarked(key)) return `${mock}${secret}`;
  // A password may contain `@` and `'`, and a user without a password is a token.
  const login = secret.length % 2 === 0 ? `me:a@b'${secret}` : secret;
  const url = `${mock.replace('//', `//${login}@`)}?token=${secret}`;
  return name === 'urls' ? [url] : url;
}

export interface Planted {
  readonly section: string;
  readonly path: readonly string[];
  /** An item of a section that is a list, or else the section. */
  readonly item: Tree;
}

export const LEAST_FILE = { route: { receiver: 'nobody' }, receivers: [{ name: 'nobody' }] };

function problemsWith({ item, section }: Planted): readonly string[] {
  const list = section === 'receivers' ? [...LEAST_FILE.receivers, item] : [item];
  const source = stringify({ ...LEAST_FILE, [section]: 'name' in item ? list : item });
  const read = readConfig(source, { file: 'tocsin.yml' });
  return read.ok ? [] : read.problems.map(problemText);
}

const HOLDS_HEADERS = /^(http_headers|headers|endpoint_params)$/;

/** One valid item for each key. Every address leads to `mock`, a URL that ends with a slash; only Pushover has no key for it. */
export function plantedItems(mock: string): readonly Planted[] {
  const needed = companions(mock);
  const keys = SCHEMA_KEYS.filter(({ path }) => path[0] !== 'people').filter(
    (key) => isMarked(key) || isAddress(key) || HOLDS_HEADERS.test(key.path.at(-1) ?? ''),
  );
  return keys.flatMap((key, i) => {
    const { path } = key;
    const [section = ''] = path;
    const secret = `${PLANTED}-secret-${1_000 + i}${i % 2 === 0 ? '' : 'x'}`;
    const itemOf = (form: number): Tree => {
      const tree = path.reduceRight<unknown>(
        (inner, name) => {
          const value = merged(needed[name]?.[form] ?? needed[name]?.[0], inner);
          return { [name]: name.endsWith('_configs') ? [value] : value };
        },
        valueFor(key, mock, secret),
      );
      const own = (tree as Record<string, Tree>)[section] ?? {};
      return /^(global|hosted_graphite)$/.test(section) ? own : { name: `item-${i}`, ...own };
    };
    const tried = [0, 1, 2].map((form) => ({ section, path, item: itemOf(form) }));
    const valid = tried.find((each) => problemsWith(each).length === 0);
    if (valid !== undefined) return [valid];
    // Some integrations have a login of their own, and refuse the logins of `http_config`.
    if (section === 'receivers' && path[2] === 'http_config') return [];
    throw new Error(`${path.join('.')}: ${tried.flatMap(problemsWith).join('\n')}`);
  });
}
