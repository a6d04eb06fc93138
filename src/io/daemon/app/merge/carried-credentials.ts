/**
 * Decides what a merge does with accounts and tokens. All functions are pure.
 *
 * A cluster that lacks a row has either revoked the row, or has never had it. The audit says which of the two. If the
 * audit no longer reaches back to the creation of the row, the row counts as revoked.
 *
 * Sessions are not carried over, so the users of the old cluster sign in again.
 */

import type { Actor } from '#commands/actor.ts';
import type { CredentialAction, CredentialCommand } from '#commands/cluster/accounts.ts';
import { ROLES } from '#commands/cluster/roles.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Carried, MergeStates } from '#decisions/carried/rows.ts';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import { isSameData } from '#log/codec.ts';
import { isLaterEpoch } from '#log/epoch.ts';
import { auditEvents, oldestAudited } from '#state/audit.ts';
import { routingOf } from '#state/match/routing.ts';
import type { AuditEvent, State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import type { Account, Token } from '#state/tables/accounts.ts';

export interface CredentialStates extends MergeStates {
  /** The id of the old cluster. */
  readonly from: string;
  /** The present state from before the people of the old state were carried over. */
  readonly beforeDefinitions: State;
  readonly actor: Actor;
}

/** Returns the commands for the account or the token with this name. */
export type CarryCredential = (
  name: string,
  states: CredentialStates,
) => Carried<readonly CredentialCommand[]>;

/** The actions with which the audit records the creation and the end of a row. */
type Actions = Readonly<Record<'creation' | 'end', CredentialAction>>;

const OF_TOKENS: Actions = { creation: 'createToken', end: 'revokeToken' };
const OF_ACCOUNTS: Actions = { creation: 'invite', end: 'endAccount' };
const SECRET_CHANGES = ['invite', 'redeemInvitation', 'changePassword'] as const;

/** Revokes a token of the present cluster if the old cluster may have revoked that token. */
export const planRevocation: CarryCredential = (name, states) => {
  const token = get(states.present.tokens, name);
  if (token === undefined || get(states.old.tokens, name)?.hash === token.hash) return 'known';
  return mayHaveEndedInOld(name, token, OF_TOKENS, states)
    ? [{ kind: 'revokeToken', name, actor: states.actor }]
    : 'known';
};

export const carriedToken: CarryCredential = (name, states) => {
  const token = get(states.old.tokens, name);
  const known = get(states.present.tokens, name);
  if (token === undefined || known?.hash === token.hash) return 'known';
  const { expiresAt, hash, scopes, teams } = token;
  if ((expiresAt ?? Infinity) <= states.now) return 'known';
  if (known !== undefined || mayHaveEndedInPresent(name, token, OF_TOKENS, states)) return 'stale';
  const maker = token.maker !== null && isSamePerson(token.maker, states) ? token.maker : null;
  return [{ kind: 'token', name, hash, scopes, teams, expiresAt, maker, actor: states.actor }];
};

/** Applies to an account of the present cluster what the old cluster has revoked or replaced. It never raises a role. */
export const planAccountChange: CarryCredential = (person, states) => {
  const { actor } = states;
  const present = get(states.present.accounts, person);
  if (present === undefined) return 'known';
  const end = [{ kind: 'role', person, role: null, actor }] as const;
  const old = indexOf(states.old).accounts.get(present.id);
  if (old === undefined)
    return mayHaveEndedInOld(person, present, OF_ACCOUNTS, states) ? end : 'known';
  const isNewer = (field: keyof Account['changedAt']): boolean =>
    old.changedAt[field] > present.changedAt[field] && !isSameData(old[field], present[field]);
  const commands: CredentialCommand[] = [];
  if (isNewer('role') && ROLES.indexOf(old.role) < ROLES.indexOf(present.role))
    commands.push({ kind: 'role', person, role: old.role, actor });
  const replaced = (['password', 'invitation'] as const).filter(isNewer);
  // If both clusters have changed a secret, the old cluster's password may stem from a secret that is revoked here.
  const lastChangeAt = present.changedAt.invitation;
  if (
    replaced.length > 0 &&
    lastChangeAt > 0 &&
    oldClusterMayKnow(SECRET_CHANGES, lastChangeAt, states)
  )
    commands.push(
      ...copySecrets(person, old, (present.password ?? present.invitation)?.id ?? '', actor),
    );
  else if (replaced.some((field) => present[field] !== undefined)) return end;
  return commands.length === 0 ? 'known' : commands;
};

export const carriedAccount: CarryCredential = (person, states) => {
  const { actor, old, present } = states;
  const account = get(old.accounts, person);
  if (account === undefined || indexOf(present).accounts.has(account.id)) return 'known';
  if (get(present.accounts, person) !== undefined || !isSamePerson(person, states)) return 'stale';
  if (mayHaveEndedInPresent(person, account, OF_ACCOUNTS, states)) return 'stale';
  const { id, role } = account;
  // Nobody can redeem this invitation. It creates the account under its old id, and the same entry replaces it.
  return [
    { kind: 'invite', person, role, id, hash: '', expiresAt: 0, actor },
    ...copySecrets(person, account, id, actor),
  ];
};

/** Yields the commands that give a person the password and the invitation of an old account. */
function* copySecrets(
  person: string,
  { invitation, password }: Account,
  replaces: string,
  actor: Actor,
): Generator<CredentialCommand> {
  if (password !== undefined && password.id !== replaces)
    yield { kind: 'password', person, replaces, ...password, actor };
  if (invitation !== undefined) yield { kind: 'invite', person, role: null, ...invitation, actor };
}

/** Whether this merge has carried the person over, or both states give the name the same e-mail address or channels. */
function isSamePerson(
  name: string,
  { beforeDefinitions, old, present }: CredentialStates,
): boolean {
  const [was, is] = [old, present].map(
    ({ config }) => config && routingOf(config.command.config).receivers.get(name),
  );
  if (!was || is?.isPerson !== true) return false;
  if (was.email !== undefined && is.email !== undefined) return was.email === is.email;
  const isComparable = is.integrations.length > 0 || !hasPerson(beforeDefinitions, name);
  return isComparable && isSameData(was.integrations, is.integrations);
}

/** Whether the old cluster may have ended a row that only the present cluster has. */
function mayHaveEndedInOld(
  name: string,
  { at }: Account | Token,
  { creation, end }: Actions,
  states: CredentialStates,
): boolean {
  if (oldClusterMayKnow([creation], at, states)) return true;
  // A member that had not seen the end may have merged first, and carried the row over.
  const wasCarried = eventsOf(states.present, creation).some(
    (each) => each.at === at && each.actor?.kind === 'node',
  );
  return wasCarried && eventsOf(states.old, end).some(({ subject }) => subject === name);
}

/** Whether the old cluster may have folded the entry in which the present cluster took one of `actions` at the time `at`. */
function oldClusterMayKnow(
  actions: readonly CredentialAction[],
  at: number,
  { from, isRelated, old, present }: CredentialStates,
): boolean {
  if (actions.some((action) => eventsOf(old, action).some((each) => each.at === at))) return true;
  const isAfterRecovery = eventsOf(present, 'forceNewCluster').some(
    (each) => each.at <= at && isLaterEpoch(each.subject, from),
  );
  return isRelated && !isAfterRecovery && hasForgotten(old, at);
}

/** Whether the present cluster, or another member of the old cluster, may have ended a row that only the old state has. */
function mayHaveEndedInPresent(
  name: string,
  { at }: Account | Token,
  { creation, end }: Actions,
  states: CredentialStates,
): boolean {
  const { from, isRelated, oldAt, present } = states;
  return (
    hasForgotten(present, isRelated ? at : oldAt) ||
    eventsOf(present, creation).some((each) => each.at === at) ||
    // An end by a node does not count, because a merge revokes a replaced token before it carries the new token over.
    eventsOf(present, end).some(
      (each) => each.at >= at && each.subject === name && each.actor?.kind !== 'node',
    ) ||
    // The member that has merged first did not bring the row, so that member may have seen its end.
    eventsOf(present, 'mergeCluster').some((each) => each.at >= at && each.subject === from)
  );
}

/** Whether the audit may have dropped an event from the time `at` or later. */
function hasForgotten(state: State, at: number): boolean {
  const oldest = oldestAudited(state);
  return oldest > 1 && (rowAt(state.audit, oldest)?.at ?? Infinity) >= at;
}

function eventsOf(state: State, action: AuditEvent['action']): readonly AuditEvent[] {
  return indexOf(state).events.get(action) ?? [];
}

interface Index {
  /** The audit events by their action. */
  readonly events: ReadonlyMap<string, readonly AuditEvent[]>;
  /** The accounts by their id. */
  readonly accounts: ReadonlyMap<string, Account>;
}

/** The key is the audit, because each change of an account changes the audit too. */
const indexes = new WeakMap<State['audit'], Index>();

function indexOf(state: State): Index {
  const index = indexes.get(state.audit) ?? {
    events: Map.groupBy(
      auditEvents(state, { before: Infinity, limit: LIMITS.auditEvents }),
      ({ action }) => action,
    ),
    accounts: new Map(Array.from(entries(state.accounts), ([, each]) => [each.id, each])),
  };
  indexes.set(state.audit, index);
  return index;
}
