/** The timeline event for an obstacle that keeps all messages from getting through an integration. */

import { z } from 'zod';
import { OBSTACLES } from '#commands/notifications/obstacles.ts';
import { defineEvent } from '../event-definition.ts';

/** A connection for answers went down, or came back. */
export const obstacle = defineEvent(
  'obstacle',
  {
    integration: z.string(),
    obstacle: z.enum(OBSTACLES),
    /** True if the obstacle has gone, and false if it has appeared. */
    isGone: z.boolean(),
  },
  {
    stage: 'input',
    subject: ({ integration }) => integration,
    label: ({ isGone }) => (isGone ? 'reachable' : 'unreachable'),
    text: (event) =>
      `${event.isGone ? 'no longer refused' : 'cannot be reached'}: ${event.obstacle}`,
    shortText: (event) =>
      event.isGone
        ? 'can be reached again'
        : `cannot be reached: ${event.obstacle.replace('-', ' ')}`,
    concerns: () => false,
    fromTransition: {
      obstacle: ({ kind: _kind, ...fields }, position) => [
        { ...position, what: 'obstacle', ...fields },
      ],
    },
  },
);
