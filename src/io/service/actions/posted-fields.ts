/** Validates the fields that many requests share: an author, a text and a time. */

import type { ZodError } from 'zod';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { readTime } from '#base/lib/time/alertmanager-times.ts';
import { LIMITS } from '#commands/limits.ts';

/** The latest accepted time. The default range of shifts that starts before it still ends in a four-digit year. */
const TIME_MAX = Date.UTC(9999, 11, 1);

/** Validates the `author` of a request. `hint` says whom to name if the author is empty. */
export function readAuthor(author: string, hint: string): Parsed<string> {
  return author.trim() === ''
    ? bad('author is empty', hint)
    : readText('author', author, LIMITS.name);
}

/** Validates the length of a text in a request, and makes it well-formed so that the log can store it. */
export function readText(key: string, text: string, lengthMax: number): Parsed<string> {
  if (text.length <= lengthMax) return good(text.toWellFormed());
  return bad(`${key} is too long`, `use at most ${lengthMax} characters`);
}

/** Describes the first validation error of a body that should be an object with string values. */
export function bodyProblem({ issues: [issue] }: ZodError): string {
  if (issue?.code === 'unrecognized_keys') return `unknown key "${issue.keys[0]?.slice(0, 64)}"`;
  const [key] = issue?.path ?? [];
  if (key === 'dryRun') return 'dryRun must be true or false';
  return key === undefined ? 'the body is not an object' : `${String(key)} must be a text`;
}

/**
 * Parses an RFC 3339 time into epoch milliseconds. A time without an offset is rejected, because it could mean either
 * UTC or the schedule's zone.
 */
export function readInstant(key: string, text: string): Parsed<number> {
  // In a URL query, an unencoded plus is decoded as a space.
  const written = text.toUpperCase().replace(/ (?=\d\d:\d\d$)/, '+');
  const at = /(?:Z|[+-]\d\d:\d\d)$/.test(written) ? readTime(written) : null;
  if (at !== null && at > 0 && at < TIME_MAX) return good(at);
  const hint = 'write one between 1970 and 9999 with its zone, such as 2027-01-05T09:00:00+01:00';
  return bad(`${key} is not an RFC 3339 time`, hint);
}
