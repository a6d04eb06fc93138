/**
 * Reads the keys `email`, `login`, `slack_id` and `telegram_id` of a person. They say which person is acting when
 * somebody signs in, gives a password, or presses a button in Slack or Telegram.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { leaf, maybe } from '#base/schema/fields.ts';
import { matching } from '#base/schema/json-schema.ts';
import type { Fields, Path } from '#base/schema/tree.ts';
import type { Receiver } from '#commands/config/config.ts';
import type { Reader } from '../reader.ts';

const EMAIL = /^[^\s@<>]{1,64}@[^\s@<>]{1,189}$/;
/** Basic authentication ends the user's name at the first colon. */
const LOGIN = /^[^:]{1,256}$/;
const SLACK_ID = /^[UW][A-Z0-9]{1,31}$/;
const TELEGRAM_ID = /^[1-9]\d{0,19}$/;

function identity(pattern: RegExp, what: string, hint: string, type: readonly string[]) {
  const parse = (text: string): Parsed<string> =>
    pattern.test(text) ? good(text) : bad(`"${text}" is not ${what}`, hint);
  return maybe(leaf(parse, undefined, { type, ...matching([pattern], `Write ${what}.`) }));
}

export const IDENTITY_FIELDS = {
  email: identity(EMAIL, 'an e-mail address', 'write for example ana@example.com', ['string']),
  login: identity(LOGIN, 'a user name', 'write a name of basic_auth_users, which has no colon', [
    'string',
  ]),
  slack_id: identity(
    SLACK_ID,
    'a Slack member id',
    'open the profile in Slack and choose "Copy member ID", which gives for example U0123ABCDEF',
    ['string'],
  ),
  telegram_id: identity(
    TELEGRAM_ID,
    'a Telegram user id',
    'write the number of the account, not its @name and not the id of a group',
    ['string', 'integer'],
  ),
};

/** The field of the model that holds each key. */
const FIELDS = {
  email: 'email',
  login: 'login',
  slack_id: 'slackId',
  telegram_id: 'telegramId',
} as const;

const KEYS = ['email', 'login', 'slack_id', 'telegram_id'] as const;

type Identities = Pick<Receiver, (typeof FIELDS)[keyof typeof FIELDS]>;

/** Returns the identities that the person `value` has. An e-mail address is stored in lower case. */
export function readIdentities(reader: Reader, value: Fields, path: Path): Identities {
  return Object.fromEntries(
    KEYS.flatMap((key) => {
      const read = reader.read(IDENTITY_FIELDS[key], value[key], [...path, key]);
      return read === undefined ? [] : [[FIELDS[key], key === 'email' ? read.toLowerCase() : read]];
    }),
  );
}

/** Records a problem for each identity that an earlier person has too, because it could not say who is acting. */
export function refuseSharedIdentities(reader: Reader, placed: ReadonlyMap<Receiver, Path>): void {
  for (const key of KEYS) {
    const owners = new Map<string, string>();
    for (const [person, path] of placed) {
      const id = person[FIELDS[key]];
      if (id === undefined) continue;
      const owner = owners.get(id);
      if (owner === undefined) owners.set(id, person.name);
      else reader.problem([...path, key], `"${owner}" has the same ${key}`, 'correct one of them');
    }
  }
}
