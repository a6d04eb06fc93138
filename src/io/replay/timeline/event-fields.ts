/**
 * Schemas of the fields that events share. A schema describes the JSON that `event-json.ts` writes,
 * and its input type is the value in memory.
 */

import { z } from 'zod';
import { actorText, type Actor } from '../../../commands/actor.ts';
import type { Labels } from '../../../commands/labels.ts';
import { actorSchema, labels, optionalTime } from '../../api/words.ts';

/** A field whose value in memory is not of the type of its JSON. */
export function storedAs<Value>(json: z.ZodType): z.ZodType<unknown, Value> {
  return json as z.ZodType<unknown, Value>;
}

/** One of several texts. The published schema allows any, so that later builds can add some. */
export function openEnum<Value extends string>(): z.ZodType<unknown, Value> {
  return storedAs<Value>(z.string());
}

export const timeField = storedAs<number>(optionalTime);

export const labelsField = storedAs<Labels>(labels);

/** The authenticated actor; null if unknown, as in the logs of earlier builds. */
export const actorField = actorSchema.nullable();

/** The end of a text that names the actor; empty where nobody acted. */
export function actorSuffix(actor: Actor | null | undefined): string {
  return actor === undefined ? '' : `, actor: ${actorText(actor)}`;
}
