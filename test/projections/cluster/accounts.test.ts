/** Accounts and tokens in the fold: races, limits, and what happens when a person is renamed or removed. */

import { expect, it } from 'vitest';
import { ACCOUNTS_MAX, TOKENS_MAX } from '../../../src/commands/cluster/accounts.ts';
import type { Command } from '../../../src/commands/command.ts';
import { parseMatchers } from '../../../src/io/config/matcher-text.ts';
import { planRename } from '../../../src/io/daemon/http/tocsin/renaming.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import {
  changedTable,
  emptyTable,
  entries,
  get,
  type Table,
} from '../../../src/projections/fold/state/store/table.ts';
import {
  account,
  credentials,
  invite,
  memberWithAccounts,
  password,
  revoke,
  session,
  setRole,
  token,
} from '../../support/accounts.ts';
import { config, receiver } from '../../support/scenario-config.ts';
import { define, put, remove } from '../../support/scenario-definitions.ts';
import { pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';

const person = (name: string) => ({ ...receiver('same channel'), name, isPerson: true as const });
const fileWith = (...names: string[]) =>
  config({ receivers: [receiver('team'), ...names.map(person)] });
const keysOf = (table: Table<unknown>) => Array.from(entries(table), ([key]) => key).sort();
const renaming = (from: string, to: string) => ({ ...remove('people', from), renamedTo: to });

/** The API owns ana, and the file owns ben. */
function company(): Scenario {
  return new Scenario({ config: fileWith('ben') }).append(define(put(person('ana'))));
}

function folded(state: State, at: number, ...commands: readonly Command[]): State {
  const projection = new Projection(state);
  projection.apply(1_000, { at, commands });
  return projection.state;
}

it('only the first of two redeemers gets a password and a session', () => {
  const { state } = company()
    .append(invite('ana', 'link'))
    .append(
      ...['first', 'second'].flatMap((id) => [password('ana', 'link', id), session(id, 'ana', id)]),
    );
  expect(get(state.accounts, 'ana')).toMatchObject({
    role: 'responder',
    password: { id: 'first' },
  });
  expect(keysOf(state.sessions)).toEqual(['first']);
});

it('a new link voids the old link, and ends the password and the sessions only when it is redeemed', () => {
  const site = company().append(...credentials('ana', 'p1'), ...credentials('ben', 'b1'));
  site.append(invite('ana', 'old'), invite('ana', 'new'), password('ana', 'old', 'p2'));
  expect(get(site.state.accounts, 'ana')).toMatchObject({ role: 'editor', password: { id: 'p1' } });
  expect(keysOf(site.state.sessions)).toEqual(['b1', 'p1']);
  site.append(
    password('ana', 'new', 'p3'),
    password('ana', 'p1', 'p4'),
    session('late', 'ana', 'p1'),
  );
  expect(get(site.state.accounts, 'ana')?.password?.id).toBe('p3');
  expect(keysOf(site.state.sessions)).toEqual(['b1']);
});

it('commands that arrive after the end of an account, or for no person, make no account', () => {
  const { state } = company()
    .append(...credentials('ana', 'p1'), setRole('ana', null))
    .append(
      setRole('ana', 'admin'),
      password('ana', 'p1', 'p2'),
      invite('team', 'a'),
      invite('nobody', 'b'),
    );
  expect([state.accounts.size, state.sessions.size]).toEqual([0, 0]);
});

it('the first token of a name stays until it is revoked', () => {
  const site = company().append(token('ci', 'first'), token('ci', 'second'));
  expect(get(site.state.tokens, 'ci')?.hash).toBe(token('ci', 'first').hash);
  site.append(revoke('ci'), token('ci', 'third'));
  expect(get(site.state.tokens, 'ci')?.hash).toBe(token('ci', 'third').hash);
});

it('the limits count the rows of the same entry, and a full table still takes a new link', () => {
  const { now, state } = company();
  const filled = (length: number) =>
    changedTable(
      emptyTable<never>(),
      Array.from({ length }, (_, i) => [`row-${i}`, {} as never] as const),
    );
  const nearlyFull = {
    ...state,
    accounts: filled(ACCOUNTS_MAX - 1),
    tokens: filled(TOKENS_MAX - 1),
  };
  const { accounts, tokens } = folded(
    nearlyFull,
    now,
    invite('ana', 'a'),
    invite('ben', 'b'),
    invite('ana', 'c'),
    token('a'),
    token('b'),
  );
  expect([accounts.size, tokens.size]).toEqual([ACCOUNTS_MAX, TOKENS_MAX]);
  expect(get(accounts, 'ana')?.invitation?.id).toBe('c');
});

it("the API's rename moves the account, its sessions and the maker of a token", () => {
  const site = company().append(...credentials('ana', 'p1'));
  const before = get(site.state.accounts, 'ana');
  const { state } = site.append(define(put(person('anna')), renaming('ana', 'anna')));
  expect([...entries(state.accounts)]).toEqual([['anna', before]]);
  expect(get(state.sessions, 'p1')?.name).toBe('anna');
  expect(get(state.tokens, 'prometheus')?.maker).toBe('anna');
});

it.each(['ben', 'team'])(
  'a rename to %s, which cannot take the account, ends the account',
  (to) => {
    const site = company().append(...account('ben', 'b1'), ...credentials('ana', 'p1'));
    site.append(define(renaming('ana', to)));
    expect([...entries(site.state.accounts)]).toMatchObject([['ben', { password: { id: 'b1' } }]]);
  },
);

it('a reload never moves an account, a later namesake inherits nothing, and the token stays', () => {
  const site = company().append(...account('ana', 'p1'), ...credentials('ben', 'b1'));
  expect(keysOf(site.config(fileWith('ben', 'cy')).state.accounts)).toEqual(['ana', 'ben']);
  expect(keysOf(site.config(fileWith('benno', 'cy')).state.accounts)).toEqual(['ana']);
  const { state } = site.config(fileWith('ben'));
  expect([keysOf(state.accounts), keysOf(state.sessions)]).toEqual([['ana'], []]);
  expect(get(state.tokens, 'prometheus')?.maker).toBeNull();
});

it('an account ends even if one entry makes it, removes the person, and adds a namesake', () => {
  const { state } = company().append(
    ...credentials('ana', 'p1'),
    define(remove('people', 'ana')),
    define(put(person('ana'))),
  );
  expect([state.accounts.size, state.sessions.size]).toEqual([0, 0]);
});

it('a member that has loaded a snapshot ends many accounts in the same order', () => {
  const names = Array.from({ length: 150 }, (_, i) => `p${150 - i}`);
  const site = new Scenario({ config: fileWith(...names), skipsInvariants: true });
  for (const name of names) site.append(...credentials(name, name));
  const reload = {
    kind: 'config',
    origin: '',
    source: '',
    externalUrl: null,
    config: fileWith(),
  } as const;
  const live = folded(site.state, site.now, reload);
  expect(live.accounts.size).toBe(0);
  expect(pageBytes(folded(reloaded(site.state), site.now, reload))).toEqual(pageBytes(live));
});

it('a rename stores the new name', () => {
  const { now, state } = new Scenario().append(define(put(person('ana'))));
  const situation = { state, now, parseMatchers: (text: string) => parseMatchers(text, false) };
  const plan = runToCompletion(planRename(situation, 'people', 'ana', 'anna'));
  expect('changes' in plan && plan.changes.at(-1)?.renamedTo).toBe('anna');
});

/** ana is an admin, and has invited ben. */
function withLinkOfAna(reducers?: number): Scenario {
  return new Scenario({ config: fileWith('ana', 'ben'), ...(reducers && { reducers }) }).append(
    ...account('ana', 'p1', 'admin'),
    { ...invite('ben', 'link', 'admin'), maker: 'ana' },
  );
}

const isLinkValid = ({ state }: Scenario) =>
  get(state.accounts, 'ben')?.invitation?.expiresAt !== 0;

it.for([
  ['a change of her role', setRole('ana', 'editor')],
  ['an invitation with another role', invite('ana', 'again', 'viewer')],
] as const)('the links of an admin end with %s', ([, demotion]) => {
  expect(isLinkValid(withLinkOfAna().append(demotion))).toBe(false);
});

it('the links of a person stay unless she stops being an admin', () => {
  const kept = [setRole('ana', 'admin'), invite('ana', 'again')];
  expect(isLinkValid(withLinkOfAna().append(...kept))).toBe(true);
  // Single sign-on can make somebody an admin whose account has another role.
  const ofProvider = withLinkOfAna().append(setRole('ana', 'viewer'), {
    ...invite('ben', 'second'),
    maker: 'ana',
  });
  expect(isLinkValid(ofProvider.append(setRole('ana', 'editor')))).toBe(true);
});

it('the links of a demoted admin stay before version 13', () => {
  expect(isLinkValid(withLinkOfAna(12).append(setRole('ana', 'viewer')))).toBe(true);
});

it('the state remembers a member with --accounts, also after that member has gone', () => {
  const { hasAccounts: _, ...withoutFlag } = memberWithAccounts('node-2');
  const scenario = company().append(withoutFlag);
  expect(scenario.state.facts).not.toHaveProperty('hasRunWithAccounts');
  scenario.append(memberWithAccounts('node-2')).append(withoutFlag);
  scenario.append({ kind: 'forgetMember', node: 'node-2' });
  expect(scenario.state.facts.hasRunWithAccounts).toBe(true);
});
