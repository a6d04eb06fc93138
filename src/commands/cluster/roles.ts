/** The scopes of clients, and the roles of accounts. The log stores both by name. */

/** The permissions that a client can have. No scope implies another, except that `admin` implies all others. */
export const SCOPES = ['read', 'push', 'silence', 'define', 'admin'] as const;

export type Scope = (typeof SCOPES)[number];

/** Each role has all scopes of the role before it. */
export const ROLES = ['viewer', 'responder', 'editor', 'admin'] as const;

export type Role = (typeof ROLES)[number];

export const DEFAULT_ROLE: Role = 'responder';

export const SCOPES_OF_ROLE: Readonly<Record<Role, readonly Scope[]>> = {
  viewer: ['read'],
  responder: ['read', 'silence'],
  editor: ['read', 'silence', 'define'],
  admin: ['admin'],
};
