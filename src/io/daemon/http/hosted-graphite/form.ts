/**
 * Reads the fields of request bodies for the Hosted Graphite API. For an invalid value, each function throws a {@link
 * Refusal} that names the field.
 */

import type { Context } from 'hono';
import { editDistance, EDITED_LENGTH_MAX } from '#base/lib/text/edit-distance.ts';
import { MINUTE_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { jsonBody, refusedBody } from '../body/request-body.ts';
import type { HttpEnv } from '../env.ts';

export class Refusal extends Error {
  readonly status: 400 | 404 | 409;

  constructor(status: Refusal['status'], message: string) {
    super(message.toWellFormed());
    this.status = status;
  }
}

export type Form = Readonly<Record<string, unknown>>;

export function invalid(field: string, message: string): Refusal {
  return new Refusal(400, `${field}: ${message}`);
}

/** Returns the body as a form, or the error response if it cannot be read. */
export async function bodyOf(
  c: Context<HttpEnv>,
  fields: readonly string[],
): Promise<Form | Response> {
  const body = await jsonBody(c);
  return body.ok ? formOf('the body', body.value, fields) : refusedBody(c, body);
}

/**
 * Checks that a value is a JSON object. Unknown fields are ignored, because scripts send back what they have read. But
 * a field that looks like a misspelling of one of `fields` is rejected.
 */
export function formOf(field: string, value: unknown, fields: readonly string[]): Form {
  if (isAbsent(value)) throw invalid(field, 'is required');
  if (typeof value !== 'object' || Array.isArray(value)) {
    throw invalid(field, 'must be a JSON object');
  }
  for (const key of Object.keys(value).slice(0, COMPARED_KEYS_MAX)) {
    if (fields.includes(key) || key.length > EDITED_LENGTH_MAX) continue;
    const meant = fields.find((each) => editDistance(key.toLowerCase(), each) <= 1);
    if (meant !== undefined) throw invalid(field, `has no field ${key}: did you mean ${meant}?`);
  }
  return value as Form;
}

const COMPARED_KEYS_MAX = 32;

export function isAbsent(value: unknown): value is null | undefined | '' {
  return value === undefined || value === null || value === '';
}

export function textOf(field: string, value: unknown, lengthMax: number): string {
  if (isAbsent(value)) throw invalid(field, 'is required');
  if (typeof value !== 'string') throw invalid(field, 'must be a string');
  if (value.length > lengthMax) throw invalid(field, `has over ${lengthMax} characters`);
  return value.toWellFormed();
}

/**
 * A little shorter than the limit for a definition's name, which leaves space for the suffix of the check for failed
 * queries.
 */
const NAME_LENGTH_MAX = 1_000;

export function nameOf(field: string, value: unknown): string {
  const name = textOf(field, value, NAME_LENGTH_MAX);
  if (name.trim() === '') throw invalid(field, 'is blank');
  if (/\p{Cc}/u.test(name)) throw invalid(field, 'has a control character');
  return name;
}

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;

/** Reads a number. A numeric string is accepted too, because shell scripts and URL queries send numbers that way. */
export function numberOf(field: string, value: unknown): number {
  if (isAbsent(value)) throw invalid(field, 'is required');
  const number = typeof value === 'string' && DECIMAL.test(value) ? Number(value) : value;
  if (typeof number === 'number' && Number.isFinite(number)) return number;
  throw invalid(field, 'must be a number');
}

export function minutesOf(field: string, value: unknown): number {
  const minutes = numberOf(field, value);
  if (minutes > 0 && minutes * MINUTE_MS <= YEAR_MS) return minutes;
  throw invalid(field, `must be a number of minutes over 0, at most ${YEAR_MS / MINUTE_MS}`);
}

export function choiceOf<Choice extends string>(
  field: string,
  value: unknown,
  choices: readonly Choice[],
): Choice {
  const choice = choices.find((each) => each === value);
  if (choice !== undefined) return choice;
  throw invalid(
    field,
    `${isAbsent(value) ? 'is required:' : 'must be'} one of ${choices.join(', ')}`,
  );
}

/** Reads a list of strings and removes duplicates. An absent field gives an empty list. */
export function textsOf(field: string, value: unknown, countMax: number): readonly string[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw invalid(field, 'must be a list of strings');
  if (value.length > countMax) throw invalid(field, `has over ${countMax} items`);
  return [...new Set(value.map((each, i) => textOf(`${field}[${i}]`, each, 2 * NAME_LENGTH_MAX)))];
}
