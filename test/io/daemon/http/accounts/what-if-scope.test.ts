/** The scope `what-if` of a token is shown by its name, and is stored in a form that release 0.6.0 can read. */

import { expect, it } from 'vitest';
import { SCOPES, scopesOfStored, storedScopes } from '../../../../../src/commands/cluster/roles.ts';
import { hasScope } from '../../../../../src/io/base/ports/principal.ts';
import { KEY, openSite } from './site.ts';

it('a stored token keeps its rights, and an earlier release gives it none that it lacks', () => {
  const released = ['read', 'push', 'silence', 'define', 'admin'];
  for (let bits = 1; bits < 2 ** SCOPES.length; bits++) {
    const given = SCOPES.filter((_, i) => bits & (1 << i));

    const stored = storedScopes(given);

    const rights = (scopes) => SCOPES.filter((scope) => hasScope(scopes, scope));
    expect(rights(scopesOfStored(stored))).toEqual(rights(given));
    expect(stored.length).toBeLessThanOrEqual(released.length);
    expect(stored.filter((scope) => !released.includes(scope) || !hasScope(given, scope))).toEqual(
      [],
    );
  }
});

it('the list of tokens, the audit and the token itself name the scope', async () => {
  const { ok, token } = await openSite();

  const client = await token({ name: 'ci', scopes: ['push', 'what-if'] });

  expect(await ok(KEY, 'GET tokens')).toMatchObject([{ scopes: ['what-if', 'push'] }]);
  expect((await ok(KEY, 'GET audit'))['events'][0]).toMatchObject({ detail: 'what-if, push' });
  expect(await ok(client, 'GET access')).toMatchObject({ scopes: ['read', 'push', 'what-if'] });
  expect((await ok(KEY, 'GET access'))['scopes']).toContain('what-if');
});
