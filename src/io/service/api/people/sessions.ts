/** The API schemas for the sessions of users who have signed in with an account or with the provider. */

import { z } from 'zod';
import { time } from '../common-schemas.ts';
import { inPath, json, type Operations } from '../operation.ts';
import { messageList } from '../problems.ts';

export const signedInUserSchema = z.object({
  user: z.string().describe('The name under which the audit records the user.'),
  person: z.string().nullable().describe("The user's person, or null if the user has none."),
  sessions: z.number(),
  signedInAt: time.describe('When the newest session began.'),
});

export type SignedInUser = z.infer<typeof signedInUserSchema>;

export const endedSessionsSchema = z.object({
  ended: z.number().describe('The number of sessions that have ended.'),
  warningParts: messageList(
    'The warnings that name the grants with which the user can sign in again.',
  ),
});

export type EndedSessions = z.infer<typeof endedSessionsSchema>;

export const SESSION_OPERATIONS = {
  list: {
    method: 'GET',
    path: '/sessions',
    scope: 'admin',
    summary: 'The users who are signed in with an account or with the provider, sorted by name.',
    answer: json(z.array(signedInUserSchema)),
  },
  end: {
    method: 'DELETE',
    path: '/sessions/{user}',
    scope: 'admin',
    summary: 'Ends all sessions of one user, on every member.',
    parameters: [inPath('user', 'The name of the user or of their person, percent-encoded.')],
    answer: json(endedSessionsSchema),
  },
} as const satisfies Operations;
