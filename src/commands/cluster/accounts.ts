/**
 * The commands for accounts and for the tokens of the API. An account is a person with a role.
 *
 * No command has a password, a token or the secret of an invitation. Each has only a hash, and that hash is a secret too.
 */

import { actorField } from '../actor.ts';
import { LIMITS } from '../limits.ts';
import {
  hexText,
  list,
  mintedId,
  oneOf,
  optional,
  record,
  text,
  time,
  type WithOptional,
} from '../schema.ts';
import { ROLES, STORED_SCOPES } from './roles.ts';

/** The most accounts. Every member holds them in memory. */
export const ACCOUNTS_MAX = 4_096;
/** The most tokens of the API, including the tokens that have expired. */
export const TOKENS_MAX = 1_000;
export const TOKEN_TEAMS_MAX = 64;

/** What the audit records about accounts and tokens. The subject is the name of the person or of the token. */
export type CredentialAction =
  | 'invite'
  | 'redeemInvitation'
  | 'changePassword'
  | 'changeRole'
  | 'endAccount'
  | 'createToken'
  | 'revokeToken';

/** The person of an account and a token are actors, so their names have the length of an actor's name. */
const name = text(LIMITS.actorName);
const sha256 = hexText(64);

export const inviteSchema = record(
  {
    person: name,
    /** With null, an existing account keeps its role, and a new account gets the default role. */
    role: optional(oneOf(ROLES)),
    id: mintedId,
    hash: sha256,
    /** A time on the believed clock. */
    expiresAt: time,
    actor: actorField,
  },
  {
    /** The person who has made the invitation, and so knows its link. Absent if the maker is no person. */
    maker: text(LIMITS.name),
  },
);

/** Creates a missing account, and replaces its invitation. The old password works until the new invitation is redeemed. */
export type Invite = { readonly kind: 'invite' } & WithOptional<typeof inviteSchema, 'actor'>;

export const setPasswordSchema = record({
  person: name,
  /** The id of the invitation or of the old password that the user has presented. The fold accepts each id once. */
  replaces: mintedId,
  id: mintedId,
  hash: text(128),
  actor: actorField,
});

/** Redeems an invitation, or changes a password. It ends the invitation and the sessions of the account. */
export type SetPassword = { readonly kind: 'password' } & WithOptional<
  typeof setPasswordSchema,
  'actor'
>;

export const setRoleSchema = record({
  person: name,
  /** Null ends the account. */
  role: optional(oneOf(ROLES)),
  actor: actorField,
});

export type SetRole = { readonly kind: 'role' } & WithOptional<typeof setRoleSchema, 'actor'>;

export const createTokenSchema = record({
  name,
  hash: sha256,
  scopes: list(oneOf(STORED_SCOPES), STORED_SCOPES.length),
  teams: list(text(LIMITS.name), TOKEN_TEAMS_MAX),
  /** A time on the believed clock, or null if the token never expires. */
  expiresAt: optional(time),
  /** The person who has made the token, or null if the maker is no person. */
  maker: optional(text(LIMITS.name)),
  actor: actorField,
});

export type CreateToken = { readonly kind: 'token' } & WithOptional<
  typeof createTokenSchema,
  'actor'
>;

export const revokeTokenSchema = record({ name, actor: actorField });

export type RevokeToken = { readonly kind: 'revokeToken' } & WithOptional<
  typeof revokeTokenSchema,
  'actor'
>;

export type CredentialCommand = Invite | SetPassword | SetRole | CreateToken | RevokeToken;
