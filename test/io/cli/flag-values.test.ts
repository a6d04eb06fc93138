/** Values of flags that `tocsin start` and `tocsin alertmanager` read as Alertmanager does. */

import { expect, it } from 'vitest';
import { parseExternalUrl, parsePrefix } from '../../../src/io/cli/shared/flag-values.ts';

it.each([
  ['am', '/am'],
  ['am/', '/am'],
  ['//am//eu/', '/am/eu'],
  ['/a/../team@ops', '/team@ops'],
  ['/', ''],
  ['', ''],
])('the prefix %j is %j', (text, prefix) => {
  expect(parsePrefix(text)).toBe(prefix);
});

it.each(['/${PREFIX}', '/a/*', '/:name'])('the prefix %s is refused', (text) => {
  expect(() => parsePrefix(text)).toThrow('write a path such as /alerts.');
});

it.each([
  ['http://am.example.org/', 'http://am.example.org'],
  ['https://example.org:8443/am//', 'https://example.org:8443/am'],
  ['http://example.org/am/?to=/', 'http://example.org/am?to=/'],
])('the external URL %s is %s', (text, url) => {
  expect(parseExternalUrl(text)).toBe(url);
});
