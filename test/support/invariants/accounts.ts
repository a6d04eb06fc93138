/** 22. Each account and each maker of a token is a person, and each session of an account has its present password. */

import { hasPerson } from '../../../src/projections/fold/alerting/on-call/directory.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { isOfAccount, issuerOf } from '../../../src/projections/fold/state/tables/accounts.ts';

export function* faultsOfAccounts(state: State): Generator<string> {
  for (const [person, { invitation, password }] of entries(state.accounts)) {
    if (!hasPerson(state, person)) yield `the account of ${person} has no person`;
    if (!invitation && !password)
      yield `the account of ${person} has no password and no invitation`;
  }
  for (const [name, { maker }] of entries(state.tokens))
    if (maker !== null && !hasPerson(state, maker))
      yield `the maker of the token ${name} is no person`;
  for (const [id, session] of entries(state.sessions)) {
    const password = get(state.accounts, session.name)?.password;
    if (isOfAccount(session) && session.issuer !== (password && issuerOf(password)))
      yield `the session ${id} has outlived the password of ${session.name}`;
  }
}
