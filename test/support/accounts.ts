/** Sketches of the commands for accounts and tokens. Each hash begins with `HASH_MARK`, so that a test can search for it. */

import type { SignIn } from '../../src/commands/actor.ts';
import type {
  CreateToken,
  Invite,
  RevokeToken,
  SetPassword,
  SetRole,
} from '../../src/commands/cluster/accounts.ts';
import type { SetMember } from '../../src/commands/cluster/membership.ts';
import type { Role } from '../../src/commands/cluster/roles.ts';
import type { Command } from '../../src/commands/command.ts';
import { issuerOf } from '../../src/projections/fold/state/tables/accounts.ts';

export const HASH_MARK = '5ec2e7654321';
const EXPIRES_AT = 1_800_000_000_000;

function hashOf(secret: string): string {
  return (HASH_MARK + secret.replaceAll(/./g, (each) => each.charCodeAt(0).toString(16))).slice(
    0,
    64,
  );
}

export function invite(person: string, id: string, role: Role | null = null): Invite {
  return { kind: 'invite', person, role, id, hash: hashOf(id), expiresAt: EXPIRES_AT };
}

export function password(person: string, replaces: string, id: string): SetPassword {
  return { kind: 'password', person, replaces, id, hash: hashOf(id) };
}

/** Makes an account whose password has the id `id`. */
export function account(person: string, id: string, role: Role | null = null): readonly Command[] {
  return [invite(person, `link-${id}`, role), password(person, `link-${id}`, id)];
}

export function setRole(person: string, role: Role | null): SetRole {
  return { kind: 'role', person, role };
}

export function session(id: string, name: string, passwordId: string): SignIn {
  const issuer = issuerOf({ id: passwordId });
  return { kind: 'signIn', id, name, issuer, email: null, groups: [], endsAt: EXPIRES_AT };
}

export function token(name: string, secret = name): CreateToken {
  return {
    kind: 'token',
    name,
    hash: hashOf(secret),
    scopes: ['push'],
    teams: [],
    expiresAt: null,
    maker: null,
  };
}

export function revoke(name: string): RevokeToken {
  return { kind: 'revokeToken', name };
}

/** Has a command of each kind. It leaves an account with a password and a session, and the token `prometheus`. */
export function credentials(person: string, id: string): readonly Command[] {
  return [
    ...account(person, id),
    setRole(person, 'editor'),
    session(id, person, id),
    revoke('prometheus'),
    { ...token('prometheus', id), maker: person },
  ];
}

/** The announcement of a member that runs with `--accounts`. */
export function memberWithAccounts(node = 'node-1'): SetMember {
  const build = { version: '1', reducersMax: 13, configHash: '' };
  return { kind: 'member', node, name: 'n1', peer: '', http: '', ...build, hasAccounts: true };
}
