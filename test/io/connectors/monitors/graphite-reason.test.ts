/** The reason that a failed poll quotes from an HTML page. */

import { expect, it } from 'vitest';
import { reasonIn } from '../../../../src/io/connectors/monitors/graphite/error-reason.ts';

it.each([
  ['<html><title>502</title><body><h1>Bad gateway</h1></body></html>', 'Bad gateway'],
  ['<html><title>Sign in</title><body><script>go()</script></body></html>', 'Sign in'],
])('is the text of the page, or else its title: %s', (page, reason) => {
  expect(reasonIn(Buffer.from(page), [])).toBe(reason);
});
