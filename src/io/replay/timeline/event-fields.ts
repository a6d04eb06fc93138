/**
 * The schemas of fields that several timeline events have. At run time a schema describes the JSON that `event-json.ts`
 * writes. Its TypeScript input type is the type of the field in memory.
 */

import { z } from 'zod';
import { actorText, type Actor } from '#commands/actor.ts';
import type { Labels } from '#commands/labels.ts';
import { actorSchema, labels, optionalTime } from '#service/api/common-schemas.ts';

/** Declares a field that has the schema `json` in JSON, but the type `Value` in memory. */
export function storedAs<Value>(json: z.ZodType): z.ZodType<unknown, Value> {
  return json as z.ZodType<unknown, Value>;
}

/**
 * Declares a field that holds one of several strings. The published schema allows any string, so that later builds can
 * add values.
 */
export function openEnum<Value extends string>(): z.ZodType<unknown, Value> {
  return storedAs<Value>(z.string());
}

export const timeField = storedAs<number>(optionalTime);

export const labelsField = storedAs<Labels>(labels);

/** The authenticated actor. It is null if unknown, as in the logs of earlier builds. */
export const actorField = actorSchema.nullable();

/**
 * Returns the suffix that names the actor in an event's text. Undefined means that nobody acted, and gives no suffix.
 * Null means an unknown actor.
 */
export function actorSuffix(actor: Actor | null | undefined): string {
  return actor === undefined ? '' : `, actor: ${actorText(actor)}`;
}
