/** Validates the body of `POST /schedules/{name}/overrides`, and parses the times that the schedule routes accept. */

import type { ZodError } from 'zod';
import { LIMITS } from '../../../../commands/limits.ts';
import {
  OVERRIDE_COMMENT_MAX,
  OVERRIDE_KEEP_MS,
  overridePeopleFields,
  type SetOverride,
} from '../../../../commands/on-call/overrides.ts';
import { PEOPLE_ON_CALL_MAX } from '../../../../commands/on-call/schedules.ts';
import { bad, good, type Parsed } from '../../../base/lib/parsed.ts';
import { timeText } from '../../../base/lib/time/time-text.ts';
import { postedOverrideSchema, type PostedOverride } from '../../../service/api/schedules.ts';
import { readTime } from '../alertmanager/times.ts';

type Content = Pick<
  SetOverride,
  'author' | 'comment' | 'endsAt' | 'people' | 'person' | 'startsAt'
> & {
  /** The only person whom the override replaces. Undefined if it replaces everybody. */
  readonly replaces: string | undefined;
  readonly isDryRun: boolean;
};

const FORM =
  'write {"person": NAME, "startsAt"?: TIME, "endsAt": TIME, "author": TEXT, "comment"?: TEXT}, or "people": [NAME, …] in place of "person"';
/** The latest accepted time. The default range of shifts that starts before it still ends in a four-digit year. */
const TIME_MAX = Date.UTC(9999, 11, 1);

export function readPostedOverride(body: unknown, now: number): Parsed<Content> {
  // Reject unknown keys. With a misspelt `startsAt`, the override would begin at once.
  const parsed = postedOverrideSchema.strict().safeParse(body);
  if (!parsed.success) {
    const isAboutPeople = parsed.error.issues[0]?.path[0] === 'people';
    return bad(isAboutPeople ? 'people must be a list of names' : bodyProblem(parsed.error), FORM);
  }
  const people = readPeople(parsed.data);
  if (!people.ok) return people;
  const author = readAuthor(parsed.data.author, 'say who makes the override');
  if (!author.ok) return author;
  const comment = readText('comment', parsed.data.comment ?? '', OVERRIDE_COMMENT_MAX);
  if (!comment.ok) return comment;
  const start = readInstant('startsAt', parsed.data.startsAt ?? timeText(now));
  if (!start.ok) return start;
  const end = readInstant('endsAt', parsed.data.endsAt);
  if (!end.ok) return end;
  const [startsAt, endsAt] = [start.value, end.value];
  if (endsAt <= startsAt) {
    return bad(
      `the override ends at ${timeText(endsAt)}`,
      `give an endsAt after its start, ${timeText(startsAt)}`,
    );
  }
  if (endsAt + OVERRIDE_KEEP_MS <= now) {
    return bad('the override ended over 30 days ago and would not be kept', 'check endsAt');
  }
  return good({
    ...overridePeopleFields(people.value),
    startsAt,
    endsAt,
    author: author.value,
    comment: comment.value,
    replaces: parsed.data.replaces,
    isDryRun: parsed.data.dryRun === true,
  });
}

function readPeople({ people, person }: PostedOverride): Parsed<readonly string[]> {
  if (people === undefined)
    return person === undefined ? bad('person or people is missing', FORM) : good([person]);
  if (person !== undefined) return bad('the body has both person and people', 'keep one of them');
  if (people.length > PEOPLE_ON_CALL_MAX)
    return bad(`people has ${people.length} names`, `name at most ${PEOPLE_ON_CALL_MAX}`);
  const repeated = people.find((each, i) => people.indexOf(each) < i);
  if (repeated === undefined) return good(people);
  return bad(`people has ${JSON.stringify(repeated.slice(0, 64))} twice`, 'name each person once');
}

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
