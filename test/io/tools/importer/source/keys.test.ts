/** keys.yml: generated keys stay the same, and a user can paste the old key of an intake. */

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import { KeysFile } from '../../../../../src/io/tools/importer/source/keys.ts';
import { scratch } from '../../../../system/blackbox/program.ts';

const OLD_KEY = '11111111-1111-4111-8111-111111111111';

function accountWith(keys: Readonly<Record<string, string | null>>): Account {
  const intakes = Object.entries(keys).map(([id, key]) => {
    return { id, name: `Tool ${id}`, tool: 'API', key, oldUrl: '', path: '', routes: [] };
  });
  return { people: [], schedules: [], policies: [], heartbeats: [], intakes, notes: [] };
}

async function folderWith(text: string): Promise<string> {
  const folder = await scratch();
  writeFileSync(path.join(folder, 'keys.yml'), text);
  return folder;
}

const textIn = (folder: string): string => readFileSync(path.join(folder, 'keys.yml'), 'utf8');

it('a generated value stays with its id, whatever the id looks like, also after a rename', async () => {
  const folder = await scratch();
  const ids = ['1', '012', 'null', '~', 'a: b #c', '__proto__', '*x', 'é"\n'];
  const valuesAs = (name: string): readonly string[] => {
    const keys = new KeysFile(folder);
    const values = ids.flatMap((id) => [
      keys.secretFor('intake', id, name),
      keys.secretFor('person', id, name),
    ]);
    keys.save();
    return values;
  };

  const first = valuesAs('before');

  expect(new Set(first).size).toBe(2 * ids.length);
  expect(valuesAs('after')).toEqual(first);
  expect(textIn(folder)).toContain(
    `intakes:\n  - name: "after"\n    id: "1"\n    key: "${first[0]}"\n`,
  );
  const { intakes } = new KeysFile(folder).withPastedKeys(accountWith({ 1: null }), new Set());
  expect(intakes[0]?.key).toBeNull();
});

it('a pasted key counts as the old key, and keeps its spelling and its comment', async () => {
  const pasted = '00123456789012345678901234567e89';
  const folder = await folderWith(
    `intakes:\n  - {name: a, id: a, key: ${pasted}} # from the wiki\npeople:\n`,
  );
  const keys = new KeysFile(folder);

  const { intakes } = keys.withPastedKeys(accountWith({ a: null, b: null }), new Set());
  keys.secretFor('intake', 'b', 'b');
  keys.secretFor('person', 'p', 'ana');
  keys.save();

  expect(intakes.map(({ key }) => key)).toEqual([pasted, null]);
  expect(textIn(folder)).toMatch(new RegExp(`key: ${pasted} ?} # from the wiki\n[^]*name: "ana"`));
});

it('an intake whose key was the token gets a note, until its key is pasted', async () => {
  const keys = new KeysFile(await folderWith(`intakes: [{id: a, key: ${OLD_KEY}}]`));

  const { notes } = keys.withPastedKeys(
    accountWith({ a: null, b: null, c: null }),
    new Set(['a', 'b']),
  );

  expect(notes.map(({ subject }) => subject?.id)).toEqual(['b']);
  expect(notes[0]?.text).toContain('the import never saves its token');
});

it.each([
  ['key: short-key', '4:10: intakes[0].key: the key has 9 characters'],
  [`key: GenieKey ${OLD_KEY}`, '4:10: intakes[0].key: the key has a character that cannot be'],
  [`key: https://api.example.com/?apiKey=${OLD_KEY}`, 'paste only the key of this intake'],
  ['key: ${THE_KEY_OF_THE_TOOL}', 'a variable is not expanded here'],
  ['key:', 'intakes[0].key: is missing (hint: paste it here'],
  [`kye: ${OLD_KEY}`, '4:5: intakes[0].kye: unknown key (hint: did you mean "key"?)'],
  [`key: "${OLD_KEY}`, 'keys.yml:5:1: broken YAML'],
  [
    `key: ${OLD_KEY}\n  - {id: b, key: ${OLD_KEY}}`,
    '5:18: intakes[1].key: the intake "zabbix" has the same key',
  ],
  [
    `key: ${OLD_KEY}\n  - {id: a, key: x${OLD_KEY}}`,
    'intakes[1].id: an entry near line 4 has the same id',
  ],
  [
    `key: ${OLD_KEY}\npeople: [{id: a, secret: a/b}]`,
    'people[0].secret: cannot be the secret of a person',
  ],
])('the mistake in "%s" is reported with its place, and without the key', async (line, words) => {
  const folder = await folderWith(`intakes:\n  - name: zabbix\n    id: a\n    ${line}\n`);

  expect(() => new KeysFile(folder)).toThrow(words);
  expect(() => new KeysFile(folder)).not.toThrow(OLD_KEY);
});

it('a pasted key that the vendor has revealed for another intake is refused', async () => {
  const keys = new KeysFile(await folderWith(`intakes: [{id: a, key: ${OLD_KEY}}]`));

  const withRevealed = (id: string) => () =>
    keys.withPastedKeys(accountWith({ [id]: OLD_KEY }), new Set());

  expect(withRevealed('a')).not.toThrow();
  expect(withRevealed('b')).toThrow(
    'keys.yml:1:24: intakes[0].key: the intake "Tool b" has the same key',
  );
});
