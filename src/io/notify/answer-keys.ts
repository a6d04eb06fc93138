/** The keys that all integration types share through which a person can answer. */

import type { z } from 'zod';
import { flag, maybe, refuse } from '../schema/fields.ts';
import type { Given } from './integration-schema.ts';

export const answerKeys = { interactive: maybe(flag), known_people_only: maybe(flag) };

export function checkAnswerKeys(
  given: Given<typeof answerKeys>,
  context: z.core.$RefinementCtx,
): void {
  if (given.known_people_only !== true || given.interactive === true) return;
  const fix = 'add interactive: true, or remove known_people_only';
  refuse(context, ['known_people_only'], 'known_people_only needs interactive: true', fix);
}
