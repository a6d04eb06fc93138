/** Converts the JSON of `POST /api/v2/silences` to a command, and validates it as Alertmanager does. */

import { bad, good } from '#base/lib/parsed.ts';
import { cutMatcher } from '#base/lib/text/cut-labels.ts';
import { readTime, storedTime } from '#base/lib/time/alertmanager-times.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { SetSilence } from '#commands/notifications/silences.ts';
import { matches } from '#state/match/matching.ts';
import { listFault, regexpFault } from '#state/match/regexps.ts';
import { nameFault } from './names.ts';
import { fieldNames, fieldsOf, textOf, type Fields } from './posted-fields.ts';
import { readAnnotations, type LabelRules } from './posted-labels.ts';
import type { Query } from './query.ts';

export type PostedSilence = Omit<SetSilence, 'kind' | 'freshId' | 'actor'>;

export interface PostedSilenceRules extends LabelRules {
  /** The current time in epoch milliseconds. */
  readonly now: number;
}

export function readPostedSilence(
  posted: unknown,
  rules: PostedSilenceRules,
): Query<PostedSilence> {
  if (typeof posted !== 'object' || posted === null || Array.isArray(posted)) {
    return bad('the body is not a silence');
  }
  const fields = fieldsOf(posted, SILENCE_FIELDS);
  const texts = readTexts(fields);
  if (!texts.ok) return texts;
  const matchers = readMatchers(fields['matchers'], rules);
  if (!matchers.ok) return matchers;
  const times = readTimes(fields, rules.now);
  if (!times.ok) return times;
  const annotations = readAnnotations(fields['annotations'], rules);
  if (typeof annotations === 'string') return bad(`invalid annotations: ${annotations}`);
  return good({ ...texts.value, ...times.value, matchers: matchers.value, annotations });
}

const TEXT_FIELDS = ['id', 'createdBy', 'comment'] as const;
const SILENCE_FIELDS = fieldNames(...TEXT_FIELDS, 'matchers', 'startsAt', 'endsAt', 'annotations');

type Texts = Pick<PostedSilence, (typeof TEXT_FIELDS)[number]>;

function readTexts(fields: Fields): Query<Texts> {
  const texts = { id: '', createdBy: '', comment: '' };
  for (const name of TEXT_FIELDS) {
    const text = textOf(name, fields[name]);
    if (!text.ok) return text;
    texts[name] = text.value;
  }
  return texts.id.length > LIMITS.name
    ? bad(`id is longer than ${LIMITS.name} characters`)
    : good(texts);
}

/**
 * Reads `startsAt` and `endsAt`. An empty `startsAt`, as some scripts send, means now. A start in the past is moved to
 * now later, by the fold.
 */
function readTimes(fields: Fields, now: number): Query<Pick<PostedSilence, 'startsAt' | 'endsAt'>> {
  const startsAt = fields['startsAt'] === '' ? now : readTime(fields['startsAt']);
  const endsAt = readTime(fields['endsAt']);
  if (startsAt === null || startsAt === 0) return bad('startsAt is missing or not a time');
  if (endsAt === null || endsAt === 0) return bad('endsAt is missing or not a time');
  if (endsAt <= startsAt)
    return bad('Failed to create silence: start time must be before end time');
  if (endsAt <= now) return bad("Failed to create silence: end time can't be in the past");
  return good({ startsAt: storedTime(startsAt), endsAt: storedTime(endsAt) });
}

function readMatchers(posted: unknown, rules: PostedSilenceRules): Query<readonly Matcher[]> {
  if (!Array.isArray(posted) || posted.length === 0)
    return bad('invalid silence: at least one matcher required');
  if (posted.length > LIMITS.matchersPerList) {
    return bad(`at most ${LIMITS.matchersPerList} matchers are allowed`);
  }
  const matchers: Matcher[] = [];
  for (const [i, each] of (posted as readonly unknown[]).entries()) {
    const matcher = readMatcher(each, rules);
    if (!matcher.ok) return bad(`invalid silence: invalid label matcher ${i}: ${matcher.message}`);
    matchers.push(matcher.value);
  }
  const fault = listFault(matchers);
  if (fault !== null) return bad(`the expressions of all matchers: ${fault}`);
  return matchers.every(isMetByNothing)
    ? bad('invalid silence: at least one matcher must not match the empty string')
    : good(matchers);
}

/**
 * Whether a `=` or `=~` matcher also matches an absent label, which is probably a mistake. As in Alertmanager, negative
 * matchers do not count: `team!=web` is meant to include alerts without a team.
 */
export function isMetByNothing(matcher: Matcher): boolean {
  return !matcher.op.startsWith('!') && matches(matcher, '');
}

const MATCHER_FIELDS = fieldNames('name', 'value', 'isRegex', 'isEqual');

function readMatcher(posted: unknown, rules: PostedSilenceRules): Query<Matcher> {
  if (typeof posted !== 'object' || posted === null) return bad('is not an object');
  const fields = fieldsOf(posted, MATCHER_FIELDS);
  const name = requiredText('name', fields['name']);
  if (!name.ok) return name;
  const fault = nameFault(name.value, rules.classicNames, 'label name');
  if (fault !== null) return bad(fault);
  const value = requiredText(name.value, fields['value']);
  if (!value.ok) return value;
  const isRegex = fields['isRegex'] ?? false;
  const isEqual = fields['isEqual'] ?? true;
  if (typeof isRegex !== 'boolean') return bad('isRegex must be a boolean');
  if (typeof isEqual !== 'boolean') return bad('isEqual must be a boolean');
  const problem = isRegex ? regexpFault(value.value) : null;
  if (problem !== null)
    return bad(
      `invalid regular expression ${JSON.stringify(value.value.slice(0, 200))}: ${problem}`,
    );
  return good(
    cutMatcher({ name: name.value, op: operatorOf(isRegex, isEqual), value: value.value }),
  );
}

/**
 * Reads a string without truncating it. `cutMatcher` truncates it later, and needs the whole string to compute the same
 * hash as for the label.
 */
function requiredText(name: string, value: unknown): Query<string> {
  if (typeof value === 'string') return good(value.toWellFormed());
  return bad(`${JSON.stringify(name)} is not a string`);
}

function operatorOf(isRegex: boolean, isEqual: boolean): Matcher['op'] {
  if (isRegex) return isEqual ? '=~' : '!~';
  return isEqual ? '=' : '!=';
}
