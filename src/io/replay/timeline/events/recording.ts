/** Events about the recording itself, which a replay makes while it reads. They concern every alert. */

import { z } from 'zod';
import { defineEvent } from '../event-definition.ts';

/** A file of the log is damaged at the byte `offset`. */
export const damage = defineEvent(
  'damage',
  { file: z.string(), offset: z.number(), problem: z.string() },
  {
    stage: 'recording',
    subject: ({ file }) => file,
    text: ({ offset, problem }) => `at byte ${offset}: ${problem}`,
    concerns: () => true,
  },
);

/** This build cannot read or fold an intact entry. */
export const unreadable = defineEvent(
  'unreadable',
  { problem: z.string() },
  { stage: 'recording', text: ({ problem }) => problem, concerns: () => true },
);

/** The state was taken from a snapshot, because entries before it are missing. */
export const snapshot = defineEvent(
  'snapshot',
  { root: z.string() },
  {
    stage: 'recording',
    text: ({ index }) => `the state is taken from the snapshot at ${index}`,
    concerns: () => true,
  },
);
