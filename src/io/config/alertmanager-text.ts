/**
 * Writes the part of a configuration that Alertmanager supports, for `config.original` of `/api/v2/status`. amtool
 * parses that text strictly, and would reject Tocsin's own sections and keys.
 *
 * The text has the values of the source in their original order, without anchors and comments. Every secret is replaced
 * with `<secret>`. Where amtool requires a URL, the replacement is a URL that contains `<secret>`.
 */

import { PROVIDER_FIELDS } from '#base/schema/providers.ts';
import { isFields, Scalar, scalarText, type Fields, type Value } from '#base/schema/tree.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import { parseYaml } from './files/yaml.ts';
import { isPlainTopic, SECRET, withoutUrlSecrets } from './redact.ts';
import { isSecret } from './secret-keys.ts';
import { SecretMasker } from './secret-masker.ts';
import { ALERTMANAGER_SECTIONS } from './sections.ts';
import { DELIVERY_KEYS } from './sections/receivers.ts';

/** The sections to write. Both Tocsin's own sections and unknown sections are left out. */
const SECTIONS: ReadonlySet<string> = new Set(Object.keys(ALERTMANAGER_SECTIONS));

/** The keys that Tocsin adds to Alertmanager's integrations. */
const INTEGRATION_KEYS = [
  'interactive',
  'known_people_only',
  'send_acknowledged',
  'socket_token',
  'socket_token_file',
];

/** Returns whether a path ends in a key that Tocsin adds to `global`, a time interval, a route, a receiver or an integration. */
function isOwnKey([section, ...keys]: readonly string[]): boolean {
  if (section === 'global') return Object.hasOwn(PROVIDER_FIELDS, keys[0] ?? '');
  if (section?.endsWith('time_intervals') === true) return keys[0] === 'team';
  if (section === 'receivers') {
    const [ofReceiver = '', ofIntegration = ''] = keys;
    const isOwnType = channelTraits(ofReceiver.replace(/_configs$/, ''))?.isTocsinOnly === true;
    if (keys.length === 1) return isOwnType || DELIVERY_KEYS.includes(ofReceiver);
    if (ofReceiver === 'pushover_configs' && ofIntegration === 'api_url') return true;
    return ofReceiver.endsWith('_configs') && INTEGRATION_KEYS.includes(ofIntegration);
  }
  const isOfRoute = section === 'route' && keys.slice(0, -1).every((key) => key === 'routes');
  return isOfRoute && keys.at(-1) === 'escalation';
}

/** amtool requires a token in each Pushover integration. So an integration that inherits its token gets a mask. */
function withPushoverToken(value: Fields, keys: readonly string[]): Fields {
  const lacksToken =
    keys.at(-1) === 'pushover_configs' &&
    scalarText(value['token']) + scalarText(value['token_file']) === '';
  return lacksToken ? { ...value, token: new Scalar(SECRET, true) } : value;
}

/** Returns the text for amtool, or the empty string if `source` is not a YAML map. */
export function alertmanagerConfig(source: string): string {
  const { root } = parseYaml(source, { ignoresLater: () => true });
  if (!isFields(root)) return '';
  const secrets: string[] = [];
  collect(root, [], false, secrets);
  const writer = new Writer(secrets);
  const sections = Object.entries(root).filter(([name]) => SECTIONS.has(name));
  return sections.map(([name, value]) => `${name}:${writer.after(value, [name], '')}`).join('');
}

/**
 * Adds every secret in `value` to `secrets`. `keys` is the path to `value`, and `hidden` is true inside a secret key.
 */
function collect(value: Value, keys: readonly string[], hidden: boolean, secrets: string[]): void {
  if (value instanceof Scalar) {
    if (hidden && value.text !== SECRET && !isPlainTopic(keys, value.text))
      secrets.push(value.text);
  } else if (isFields(value)) {
    for (const [key, inner] of Object.entries(value)) {
      const path = [...keys, key];
      collect(inner, path, hidden || isSecret(path), secrets);
    }
  } else if (value !== null) {
    for (const item of value) collect(item, keys, hidden, secrets);
  }
}

class Writer {
  readonly #secrets: SecretMasker;

  constructor(secrets: readonly string[]) {
    this.#secrets = new SecretMasker(secrets);
  }

  /** Returns the YAML that follows the colon of a key, including the final line break. */
  after(value: Value, keys: readonly string[], indent: string, hidden = false): string {
    if (value === null) return ' null\n';
    if (value instanceof Scalar) return ` ${this.#scalar(value, keys, hidden)}\n`;
    if (isFields(value)) {
      const theirs = Object.entries(withPushoverToken(value, keys)).filter(
        ([key]) => !isOwnKey([...keys, key]),
      );
      const lines = theirs.map(([key, inner]) => {
        const path = [...keys, key];
        const text = this.after(inner, path, `${indent}  `, hidden || isSecret(path));
        return `${indent}  ${keyText(key)}:${text}`;
      });
      return lines.length === 0 ? ' {}\n' : `\n${lines.join('')}`;
    }
    const items = value.map((item) => `${indent}  -${this.#item(item, keys, indent, hidden)}`);
    return items.length === 0 ? ' []\n' : `\n${items.join('')}`;
  }

  /** Returns the YAML that follows the dash of a list item. A nested map or list begins on the line of the dash. */
  #item(item: Value, keys: readonly string[], indent: string, hidden: boolean): string {
    const text = this.after(item, keys, `${indent}  `, hidden);
    return text.startsWith('\n') ? ` ${text.slice(1).trimStart()}` : text;
  }

  #scalar({ text, plain }: Scalar, keys: readonly string[], hidden: boolean): string {
    if (hidden && text !== '') return isWebhookUrl(keys) ? hiddenUrl(text) : SECRET;
    const isUrl = /^[a-z][a-z0-9+.-]*:\/\//i.test(text);
    const mask = isUrl ? URL_MASK : SECRET;
    const shown = this.#secrets.replace(withoutUrlSecrets(text, URL_MASK), mask);
    return plain && shown === text && !/[\n\r]/.test(text) ? text : quoted(shown);
  }
}

/** The mask that Go uses for the password in a URL. `<secret>` would make the URL invalid. */
const URL_MASK = 'xxxxx';

/**
 * Returns whether a path is the URL of a webhook. Up to version 0.25 that URL was not a secret, so amtool requires a
 * valid URL there.
 */
function isWebhookUrl(keys: readonly string[]): boolean {
  return keys.at(-1) === 'url' && keys.includes('webhook_configs');
}

function hiddenUrl(text: string): string {
  return `${text.startsWith('https:') ? 'https' : 'http'}://${URL_MASK}/${SECRET}`;
}

function keyText(key: string): string {
  return /^[A-Za-z_][A-Za-z0-9_]*$/.test(key) && !YAML_WORD.test(key) ? key : quoted(key);
}

/** Words that mean a boolean or null when they are written without quotes. */
const YAML_WORD = /^(?:y|n|yes|no|on|off|true|false|null)$/i;

/** Returns a string in double quotes, with an escape for each character that YAML does not count as printable. */
function quoted(text: string): string {
  return JSON.stringify(text).replace(NOT_PRINTABLE, (char) => {
    return `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}

const NOT_PRINTABLE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;
