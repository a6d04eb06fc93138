/**
 * Integrations against `amtool check-config` of the newest Debian: each of their keys in turn is left out, empty, of
 * another type or unknown, and both give the same result except for the differences that are listed
 * with a reason.
 */

import { describe, expect, test } from 'vitest';
import { isMap, isScalar, isSeq, parseDocument } from 'yaml';
import { problemText } from '../../../src/io/config/problems.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { thorough } from '../../support/thorough.ts';
import { CASES, GLOBAL } from '../connectors/notify/alertmanager-cases.ts';
import { amtoolVerdicts } from './amtool.ts';

type Path = readonly (string | number)[];

/** The replacement for a value; undefined for none. */
const VALUES: readonly unknown[] = [
  undefined,
  null,
  '',
  'x',
  true,
  5,
  -1,
  1.5,
  [],
  ['a'],
  {},
  { a: 'b' },
];

/** Where the verdicts differ on purpose: `type path = value`. */
const EXCEPTIONS: readonly (readonly [about: RegExp, why: string])[] = [
  [/ = 1\.5$/, 'Go cuts fractions off; no number here has one'],
  [/^telegram parse_mode = null$/, 'amtool reads null as an unknown key here'],
];

interface Mutation {
  readonly at: string;
  readonly source: () => string;
}

/** Selects one value for each key, and another value for the next key. */
function isSampled(_: Mutation, i: number): boolean {
  return (i + Math.floor(i / VALUES.length)) % VALUES.length === 0;
}

function mutations(type: string, item: string): readonly Mutation[] {
  const http = type === 'webex' ? ', http_config: {authorization: {credentials: t}}}' : '}';
  const text = `global:${GLOBAL}
route: {receiver: team}
receivers:
  - name: team
    ${type}_configs:
      - ${item.replaceAll('\n', ' ').replace(/\s*\}$/, item === '{}' ? '}' : http)}
`;
  const root: Path = ['receivers', 0, `${type}_configs`, 0];
  const paths: Path[] = [root, [...root, 'unknown']];
  const walk = (node: unknown, path: Path): void => {
    if (isMap(node)) {
      for (const { key, value } of node.items) {
        const at = [...path, isScalar(key) ? String(key.value) : ''];
        paths.push(at);
        walk(value, at);
      }
    } else if (isSeq(node)) {
      for (const [i, value] of node.items.entries()) {
        paths.push([...path, i]);
        walk(value, [...path, i]);
      }
    }
  };
  const original = parseDocument(text);
  walk(original.getIn(root), root);
  return paths.flatMap((path) =>
    VALUES.map((value) => {
      const key = path.slice(root.length).join('.');
      return {
        at: `${type} ${key} = ${JSON.stringify(value) ?? 'none'}`,
        source: () => {
          const document = original.clone();
          if (value === undefined) document.deleteIn(path);
          else document.setIn(path, value);
          return document.toString();
        },
      };
    }),
  );
}

test('a password may have braces, and a text for people must be a template', () => {
  const item = "{bot_token: '1:a{{b', chat_id: 1, message: 'a{{b'}";
  const source = `route: {receiver: a}\nreceivers: [{name: a, telegram_configs: [${item}]}]\n`;
  const read = readConfig(source, { file: 'c' });
  expect(read.ok ? [] : read.problems.map(({ path }) => path)).toEqual([
    'receivers[0].telegram_configs[0].message',
  ]);
});

describe('amtool check-config and this reader agree', () => {
  const types = [...new Set(CASES.map(({ type }) => type))];

  test.each([...types, 'email'])('on %s', (type) => {
    const items = [
      ...CASES.filter((each) => each.type === type).map(({ item }) => item),
      ...(type === 'email' ? [EMAIL] : []),
    ]
      // Take the two longest items, which have the most keys.
      .toSorted((a, b) => b.length - a.length)
      .slice(0, 2);
    const all = items.flatMap((item) => mutations(type, item));
    // The second item adds the keys that the first one lacks.
    const distinct = [...new Map(all.map((each) => [each.at, each])).values()];
    const cases = thorough(all, distinct.filter(isSampled)).map(({ at, source }) => ({
      at,
      source: source(),
    }));
    const verdicts = amtoolVerdicts(
      cases.map(({ source }) => source),
      'amtool-later',
    );
    const differences = cases.flatMap(({ at, source }, i) => {
      const read = readConfig(source, { file: 'c', localZone: 'UTC' });
      const ours = read.ok ? 'accepted' : 'refused';
      const theirs = verdicts[i];
      if (theirs?.kind === ours || (theirs?.kind === 'crashed' && ours === 'refused')) return [];
      if (EXCEPTIONS.some(([about]) => about.test(at))) return [];
      const why = read.ok ? '' : read.problems.map(problemText).join('; ');
      const theirReason = theirs?.kind === 'refused' ? theirs.why : (theirs?.kind ?? 'silent');
      return [`${at}: amtool ${theirReason}, ours ${ours} ${why}`];
    });
    expect([...new Set(differences)]).toEqual([]);
  });
});

const EMAIL = `{
  to: a@example.com, from: b@example.com, smarthost: 'mail.example.com:25', hello: h, auth_username: u, auth_password: p, auth_secret: s,
  auth_identity: i, headers: {x-a: b, Subject: c}, html: h, text: t, require_tls: false, tls_config: {insecure_skip_verify: true},
  force_implicit_tls: true, threading: {enabled: true, thread_by_date: daily}}`;
