/** The API schemas for accounts, invitations, passwords and tokens. */

import { z } from 'zod';
import { PASSWORD_CHARACTERS_MIN } from '#base/lib/text/password-length.ts';
import { TOKEN_TEAMS_MAX } from '#commands/cluster/accounts.ts';
import { ROLES, SCOPES } from '#commands/cluster/roles.ts';
import { actorSchema, optionalTime, stringList, time } from '../common-schemas.ts';
import { inPath, json, type Operations } from '../operation.ts';
import { messageList } from '../problems.ts';

const role = z.enum(ROLES);
const scopes = z.array(z.enum(SCOPES));
const secret = z.string().describe("The end of the link's fragment, after its last slash.");
const newPassword = z.string().describe(`At least ${PASSWORD_CHARACTERS_MIN} characters.`);

export const accountSchema = z.object({
  person: z.string(),
  role,
  status: z
    .enum(['active', 'invited', 'expired'])
    .describe(
      'An active account has a password. Any other account has only an invitation, which may have expired.',
    ),
  invitationExpiresAt: optionalTime.describe('Null if the account has no unused invitation.'),
});

export type AccountRow = z.infer<typeof accountSchema>;

export const postedInvitationSchema = z.object({
  role: role
    .optional()
    .describe('It applies at once. Default: the role of an existing account, or else `responder`.'),
  createPerson: z
    .boolean()
    .optional()
    .describe('Whether a missing person is created, without channels. Default: false.'),
});

export const invitationSchema = z.object({
  url: z.string().describe('The link, below the origin of this request. It is shown only once.'),
  externalUrl: z
    .string()
    .optional()
    .describe('The same link below `--external-url`, if that differs.'),
  expiresAt: time,
  role,
  isNewPerson: z.boolean(),
  warningParts: messageList('The warnings about the invitation.'),
});

export type InvitationAnswer = z.infer<typeof invitationSchema>;

export const putAccountSchema = z.object({ role });

export const changedAccountSchema = z.object({
  person: z.string(),
  role: role.nullable().describe('Null if the account has ended.'),
  warningParts: messageList('The warnings about the change.'),
});

export type ChangedAccount = z.infer<typeof changedAccountSchema>;

export const checkedInvitationSchema = z.object({ secret });
export const redeemedInvitationSchema = z.object({ secret, password: newPassword });
export const postedSignInSchema = z.object({
  name: z.string().describe('The name or the e-mail address of the person.'),
  password: z.string(),
});
export const putPasswordSchema = z.object({ oldPassword: z.string(), password: newPassword });

const signedInSchema = z.object({
  person: z.string(),
  role,
  warnings: stringList,
});

export type SignedInAnswer = z.infer<typeof signedInSchema>;

export const postedTokenSchema = z.object({
  name: z.string().describe('The name under which the audit records the token.'),
  scopes: scopes.min(1),
  teams: z
    .array(z.string())
    .max(TOKEN_TEAMS_MAX)
    .optional()
    .describe('The teams whose definitions the token may change.'),
  expiresAt: time.nullish().describe('Default: never.'),
});

export const tokenSchema = z.object({
  name: z.string(),
  scopes: scopes.readonly(),
  teams: stringList,
  expiresAt: optionalTime,
  isExpired: z.boolean(),
  createdAt: time,
  createdBy: actorSchema.nullable(),
  lastUsedAt: time
    .optional()
    .describe(
      'When this port last saw the token. Absent if that has not happened since the member started.',
    ),
});

export type TokenRow = z.infer<typeof tokenSchema>;

export const createdTokenSchema = tokenSchema.extend({
  token: z.string().describe('It is shown only once.'),
  warnings: stringList,
});

export type CreatedToken = z.infer<typeof createdTokenSchema>;

const PERSON = inPath('name', 'The name of the person, percent-encoded.');

export const ACCOUNT_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/accounts',
    scope: 'admin',
    summary: 'The people who have an account, sorted by name.',
    answer: json(z.array(accountSchema)),
  },
  invite: {
    method: 'POST',
    path: '/people/{name}/invitation',
    scope: 'admin',
    hasSmallBody: true,
    makesCredentials: true,
    summary:
      'Makes a link with which the person chooses a password. It works once, for seven days, and voids an earlier link.',
    parameters: [PERSON],
    body: json(postedInvitationSchema),
    answer: json(invitationSchema),
  },
  setRole: {
    method: 'PUT',
    path: '/people/{name}/account',
    scope: 'admin',
    makesCredentials: true,
    summary: 'Changes the role of an account.',
    parameters: [PERSON],
    body: json(putAccountSchema),
    answer: json(changedAccountSchema),
  },
  end: {
    method: 'DELETE',
    path: '/people/{name}/account',
    scope: 'admin',
    summary:
      'Ends an account with its password, invitation and sessions. The person is still paged.',
    parameters: [PERSON],
    answer: json(changedAccountSchema),
  },
  checkInvitation: {
    method: 'POST',
    path: '/invitations/check',
    scope: 'public',
    hasSmallBody: true,
    summary:
      'The account that an invitation is for. The invitation is not used up. An invalid invitation gets 410.',
    body: json(checkedInvitationSchema),
    answer: json(accountSchema),
  },
  redeem: {
    method: 'POST',
    path: '/invitations/redeem',
    scope: 'public',
    hasSmallBody: true,
    summary:
      'Sets the password, ends the sessions of the account, and starts a new session. An invalid invitation gets 410.',
    body: json(redeemedInvitationSchema),
    answer: json(signedInSchema),
  },
  signIn: {
    method: 'POST',
    path: '/sign-in',
    scope: 'public',
    hasSmallBody: true,
    summary: 'Starts a session, and sets its cookie. `POST /logout` ends the session.',
    body: json(postedSignInSchema),
    answer: json(signedInSchema),
  },
  changePassword: {
    method: 'PUT',
    path: '/me/password',
    scope: 'read',
    hasSmallBody: true,
    summary:
      "Changes the password of the client's account, and ends the other sessions of that account.",
    body: json(putPasswordSchema),
    answer: json(signedInSchema),
  },
} as const satisfies Operations;

export const TOKEN_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/tokens',
    scope: 'admin',
    summary: 'The tokens that the API has made, sorted by name.',
    answer: json(z.array(tokenSchema)),
  },
  create: {
    method: 'POST',
    path: '/tokens',
    scope: 'admin',
    makesCredentials: true,
    summary: 'Makes a bearer token. It outlives its maker, and cannot make credentials itself.',
    body: json(postedTokenSchema),
    answer: json(createdTokenSchema),
  },
  revoke: {
    method: 'DELETE',
    path: '/tokens/{name}',
    scope: 'admin',
    summary: 'Revokes a token on every member.',
    parameters: [inPath('name', 'The name of the token, percent-encoded.')],
    answer: json(tokenSchema),
  },
} as const satisfies Operations;
