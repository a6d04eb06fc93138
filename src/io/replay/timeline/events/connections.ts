/** The timeline event for a connection over which answers from a chat or a phone arrive. */

import { z } from 'zod';
import { defineEvent } from '../event-definition.ts';

/** A connection for answers went down, or came back. */
export const connection = defineEvent(
  'connection',
  {
    /** The key of the first integration that uses the connection. */
    integration: z.string(),
    /** Why the connection is down; null if it is back. */
    problem: z.string().nullable(),
  },
  {
    stage: 'input',
    subject: ({ integration }) => integration,
    label: ({ problem }) => (problem === null ? 'reconnected' : 'disconnected'),
    text: ({ problem }) =>
      problem === null ? 'answers arrive again' : `answers cannot arrive: ${problem}`,
    concerns: () => false,
    fromTransition: {
      connection: ({ integration, problem }, position) => [
        { ...position, what: 'connection', integration, problem },
      ],
    },
  },
);
