/** Validates the body of `POST /schedules/{name}/overrides`. */

import type { ZodSafeParseResult } from 'zod';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import {
  OVERRIDE_COMMENT_MAX,
  OVERRIDE_KEEP_MS,
  overridePeopleFields,
  type SetOverride,
} from '#commands/on-call/overrides.ts';
import { PEOPLE_ON_CALL_MAX } from '#commands/on-call/schedules.ts';
import type { PostedOverride } from '../../api/schedules.ts';
import { bodyProblem, readAuthor, readInstant, readText } from '../posted-fields.ts';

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

export function readPostedOverride(
  parsed: ZodSafeParseResult<PostedOverride>,
  now: number,
): Parsed<Content> {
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
  const startsAt = start.value;
  const endsAt = end.value;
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
