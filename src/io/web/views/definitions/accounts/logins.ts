/** Finds out how each person signs in: with an account, with a password of the file, or with single sign-on. */

import { signal } from '@preact/signals';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { SetupProgress } from '#service/api/forms.ts';
import type { AccountRow } from '#service/api/people/accounts.ts';
import { access } from '../../../core/access.ts';
import { useData, usePolling, type Data } from '../../../core/data.ts';

/** The person whom the editor has just added, and who gets an invitation once the editor has closed. */
export const addedPerson = signal<string | null>(null);

/** Whether the node needs no login. Only such a node knows a client by nothing but its address. */
export function isPortOpen(): boolean {
  return access.value?.actor.kind === 'address';
}

/** Whether the node has accounts, and the user is an admin. */
export function managesAccounts(): boolean {
  return access.value?.hasAccounts === true && access.value.scopes.includes('admin');
}

export function useAccounts(): Data<readonly AccountRow[]> {
  const accounts = useData(managesAccounts() ? '/accounts' : null, ['config']);
  // A redeemed invitation causes no event.
  usePolling(accounts.refresh, managesAccounts());
  return accounts;
}

interface Login {
  readonly role: AccountRow['role'] | undefined;
  /** A few words on what keeps the person from signing in as that person, or null. */
  readonly obstacle: string | null;
  /** Present if the person's only way is single sign-on. Whether a grant matches shows only at the sign-in. */
  readonly needsGrant?: true;
}

/** Returns a function that looks up a person's login. Returns null while it loads, on an open port, and unless the user is an admin. */
export function useLogins(
  progress: SetupProgress | null,
): ((person: DefinitionItem) => Login) | null {
  const users = isPortOpen() ? undefined : progress?.fileUsers;
  const methods = useData(users === undefined ? null : '/login/methods').value;
  const accounts = useAccounts().value;
  if (users === undefined || methods === null || (methods.accounts && accounts === null))
    return null;
  const hasSingleSignOn = methods.oidc || methods.proxy !== undefined;
  const ofFile = new Set(users.map(({ person }) => person));
  const byPerson = new Map(accounts?.map((each) => [each.person, each]));
  return ({ definition, name }) => {
    const { role, status } = byPerson.get(name) ?? {};
    if (status === 'active' || ofFile.has(name)) return { role, obstacle: null };
    if (hasSingleSignOn && 'email' in definition) return { role, obstacle: null, needsGrant: true };
    if (status !== undefined)
      return {
        role,
        obstacle: status === 'invited' ? 'invited, no password yet' : 'invitation expired',
      };
    if (hasSingleSignOn) return { role, obstacle: 'no e-mail address for signing in' };
    // People may share a user of the file.
    return { role, obstacle: users.length > 0 ? 'no personal login' : 'cannot sign in' };
  };
}
