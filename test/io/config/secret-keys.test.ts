/** The schemas mark the secrets, and the texts of a configuration hide what is marked. */

import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { alertmanagerConfig } from '../../../src/io/config/alertmanager-text.ts';
import { writtenDefinitions } from '../../../src/io/config/definitions/written.ts';
import { redactSecrets } from '../../../src/io/config/redact.ts';
import { isSecret } from '../../../src/io/config/secret-keys.ts';
import { isMarked, PLANTED, SCHEMA_KEYS } from './planted-secrets.ts';

it('every key that is named like a secret is marked as a secret', () => {
  const named = /(^|_)(password|secrets?|token|token_id|credentials|key|webhook_url)$/;
  const unmarked = SCHEMA_KEYS.filter((key) => named.test(key.path.at(-1) ?? '') && !isMarked(key));
  expect(unmarked.map(({ path }) => path.join('.'))).toEqual([]);
});

it('the mark alone decides about a key that a schema names', () => {
  const differing = SCHEMA_KEYS.filter((key) => isSecret(key.path) !== isMarked(key));
  expect(differing.map(({ path }) => path.join('.'))).toEqual([]);
  expect(isSecret(['receivers', 'webhook_configs', 'url'])).toBe(true);
  expect(isSecret(['receivers', 'pagerduty_configs', 'url'])).toBe(false);
});

it.each([
  `http://me:a@b'${PLANTED}@host/`,
  `https://${PLANTED}@host:8080/`,
  `https://${PLANTED}:@host`,
  `https://me@example.com:${PLANTED}@host/`,
])('the credentials of %s are hidden, and its host is shown', (url) => {
  const source = stringify({
    global: { pagerduty_url: url },
    monitors: [{ name: 'a', http: { url } }],
  });
  for (const view of [redactSecrets, alertmanagerConfig, writtenDefinitions]) {
    const shown = JSON.stringify(view(source));
    expect(shown).not.toContain(PLANTED);
    expect(shown).toContain('@host');
  }
});

it.each([
  ['escapes', `monitors: [{http: {url: "http:\\/\\/me:${PLANTED}\\x40host/"}}]`],
  ['a merge key', `receivers: [{webhook_configs: [{<<: {url: 'http://host/${PLANTED}'}}]}]`],
  [
    'an anchor in a place without secrets',
    `tracing: &hook {url: 'http://host/${PLANTED}'}\nreceivers: [{webhook_configs: [*hook]}]`,
  ],
])('a secret that is written with %s is hidden', (_name, source) => {
  const shown = redactSecrets(source);
  expect(shown).not.toContain(PLANTED);
  expect(shown).not.toContain('not one YAML document');
});
