/**
 * The body of an error response of Tocsin's own API, and the parts of a warning. An error has a sentence for people, and
 * parts for programs, so a client never has to parse the sentence.
 */

import { z } from 'zod';
import {
  MESSAGE_CODES,
  type FormMessage,
  type MessageCode,
  type Warning,
} from '#base/ports/forms.ts';

export type { FormMessage, MessageCode, Warning };

export const PROBLEM_JSON = 'application/problem+json';

/** The errors on which a client acts. Programs rely on these codes, so do not rename a code. */
export type ProblemCode =
  /** None of the alerts that the request names is firing. */
  | 'not-firing'
  /** The request has changed nothing, so it is safe to repeat. After another 5xx, a change may have been applied. */
  | 'not-applied'
  /** The text is not the id of an incident. */
  | 'incident-id-malformed'
  /** The history has the minute of the id, and the alert of the id did not fire then. */
  | 'incident-unknown'
  /** The minute of the id is older than the member's history, or lies in a hole of it. */
  | 'incident-not-recorded'
  /** The history has not said in time which alerts an incident has, so the action on the incident has changed nothing. */
  | 'incident-not-read'
  /** The server has no such path, or does not allow the method there. */
  | 'unknown-route'
  /** A reload has refused one of its two files, but the other file is applied or may still be applied. */
  | 'partly-reloaded';

const formMessageSchema = z.lazy(() =>
  z.object({
    detail: z.string().describe('The whole sentence.'),
    path: z
      .string()
      .describe('The key at fault, such as `steps[0].notify`. Empty for the whole definition.'),
    field: z.string().optional().describe('A key below `path`, at which a form shows the message.'),
    message: z.string().describe('What is wrong, in the words of a form.'),
    hint: z.string().describe('How to fix it in a form. May be empty.'),
    code: z
      .string()
      .optional()
      .describe(`Names the message: ${MESSAGE_CODES.join(', ')}. Expect new codes.`),
    remedy: z
      .object({ value: z.string().optional() })
      .optional()
      .describe(
        'The fix is to give the field this `value`. Without a `value`, the fix is to clear the field.',
      ),
  }),
) as z.ZodType<FormMessage>;

/** Returns the schema of a list of errors or warnings. `description` says what the list holds. */
export const messageList = (description: string) =>
  z
    .array(formMessageSchema)
    .readonly()
    .optional()
    .describe(`${description} Absent if there are none.`);

export const problemSchema = z.lazy(() =>
  z.object({
    detail: z.string().describe('The problem, its location, and how to fix it.'),
    code: z
      .string()
      .optional()
      .describe('Names the error, if a client may want to act on it. Expect new codes.'),
    problems: messageList('The single problems of a refused definition.'),
    filter: z
      .string()
      .optional()
      .describe('The value of `filter` that a list of alerts cannot read.'),
  }),
);

/** What a client may know about an error, apart from its sentence. */
export type ProblemParts = Omit<z.infer<typeof problemSchema>, 'detail' | 'code'> & {
  readonly code?: ProblemCode;
};
