/** names.yml: an item keeps its name from one import to the next, and a user can choose another name. */

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import { NamesFile } from '../../../../../src/io/tools/importer/source/names.ts';
import { convert } from '../../../../../src/io/tools/importer/write/convert.ts';
import { scratch } from '../../../../system/blackbox/program.ts';
import {
  accountOf,
  heartbeat,
  intake,
  noted,
  person,
  policy,
  schedule,
  secretFor,
  step,
} from '../write/accounts.ts';

async function scene() {
  const folder = await scratch();
  const file = path.join(folder, 'names.yml');
  const read = (): string => readFileSync(file, 'utf8');
  const write = (text: string): void => writeFileSync(file, text);
  const convertOnce = (parts: Partial<Account>) => {
    const savedNames = new NamesFile(folder);
    const conversion = convert(accountOf(parts), { template: null, secretFor, savedNames });
    savedNames.save();
    return { conversion, text: read() };
  };
  return {
    read,
    write,
    rename: (from: string, to: string) => write(read().replace(`name: "${from}"`, `name: ${to}`)),
    /** Converts twice, and checks that the second conversion changes nothing. */
    imported: (parts: Partial<Account>) => {
      const first = convertOnce(parts);
      expect(convertOnce(parts)).toEqual(first);
      return first.conversion;
    },
  };
}

const silva = person('1', { login: 'ana@example.com', name: 'Ana Silva' });
const costa = person('2', { login: 'ana@example.org', name: 'Ana Costa' });
const next = { kind: 'schedule', id: 's', name: 's', turnedBy: 1 } as const;

function everyKind(name: string): Partial<Account> {
  return {
    people: [person('1', { login: `${name}-person@example.com` })],
    schedules: [schedule('s', ['1'], name)],
    policies: [policy('urgent', [step([next], 5)], { name })],
    intakes: [intake('i', { name })],
    heartbeats: [heartbeat('h', { name: `${name}-job` }), heartbeat('i', { intake: 'i' })],
  };
}

it('an item that is renamed at the vendor keeps its name, and the file shows the new title', async () => {
  const { imported, read } = await scene();
  const before = imported(everyKind('billing'));
  const after = imported(everyKind('payments'));
  expect(after.names).toEqual(before.names);
  expect(after.definitions.escalations).toEqual(before.definitions.escalations);
  expect(noted(after, 'approximated', 'names.yml')).toEqual([]);
  expect(read()).toContain('intakes:\n  - at_vendor: "payments"\n    id: "i"\n    name: "billing"');
});

it.each([
  ['is still there', [silva, costa], { 1: 'ana', 2: 'ana-costa' }],
  ['has left', [costa], { 2: 'ana-costa' }],
])('a newcomer does not take the name of a person who %s', async (_, people, names) => {
  const { imported } = await scene();
  imported({ people: [silva] });
  const conversion = imported({ people });
  expect(Object.fromEntries(conversion.names.person)).toEqual(names);
  expect(noted(conversion, 'approximated', 'names.yml')).toEqual(['2: ana']);
  expect(imported({ people: [silva] }).names.person.get('1')).toBe('ana');
});

it('a new item takes no saved name of a schedule, of its turned copy, or of a heartbeat', async () => {
  const { imported } = await scene();
  imported(everyKind('db'));
  const { names } = imported({
    people: [person('db', { name: 'Dee Bee' })],
    schedules: [schedule('t', ['db'], 'db next')],
    heartbeats: [heartbeat('other', { name: 'db-job' })],
  });
  expect(Object.values(names).flatMap((each) => [...each.values()])).toEqual([
    'dee-bee',
    'db-next-schedule',
    expect.stringMatching(/^db-job-\w{4}$/),
  ]);
});

it("a name that the user chose applies everywhere, also to the intake's heartbeat, and gets no note", async () => {
  const { imported, read, rename } = await scene();
  const account = { ...everyKind('当番'), people: [silva, costa] };
  account.heartbeats = [heartbeat('h', { name: '' }), heartbeat('i', { intake: 'i' })];
  const { names } = imported(account);
  rename('ana-silva', 'ana.s # asked for it');
  for (const kind of ['schedule', 'policy', 'intake', 'heartbeat'] as const)
    rename([...names[kind].values()][0] ?? '', `my-${kind}`);

  const conversion = imported({ ...account, people: [silva, costa, person('new')] });

  const { heartbeats, intakes, schedules } = conversion.definitions;
  expect(heartbeats.map(({ name }) => name)).toEqual(['my-heartbeat', 'my-intake']);
  expect(intakes).toMatchObject([{ name: 'my-intake', routes: [{ escalation: 'my-policy' }] }]);
  expect(JSON.stringify(schedules[0])).toMatch(/"my-schedule".*"ana\.s"/);
  expect(noted(conversion, 'approximated', 'names.yml')).toEqual(['2: ana']);
  expect(noted(conversion, 'action', 'new name')).toEqual([]);
  expect(read()).toContain('# asked for it');
});

it('the file can be read again, whatever the vendor calls an item', async () => {
  const { imported } = await scene();
  const texts = ['', '012', 'null', '${X}', 'a: b #c', '\0\u007f\u0085\ud800"\n', 'x'.repeat(1e5)];
  const intakes = texts.map((name, i) => intake(`0${i}`, { name }));
  expect(imported({ intakes }).names.intake.size).toBe(texts.length);
});

it.each([
  ['intakes:\n  - {id: a, name: a.b}', /names.yml:2:.*cannot be a name.*letters, digits, _ or -/],
  ['people:\n  - {id: a, name: Ana S}', /names.yml:2:.*cannot be a name/],
  [`heartbeats:\n  - {id: a, name: ${'x'.repeat(201)}}`, /names.yml:2:.*1 to 200/],
  ['people:\n  - {id: a}', /names.yml:2:.*is missing.*remove the whole entry/],
  ['policies:\n  - {id: a, name: x}\n  - {id: b, name: x}', /names.yml:3:.*line 2.*another name/],
  ['people: [{id: a, name: x}]\nschedules: [{id: b, name: x}]', /names.yml:2:.*line 1/],
  ['peple: []', /names.yml:1:.*people/],
])('a mistake is reported with its line and its fix: %#', async (text, message) => {
  const { imported, write } = await scene();
  write(text);
  expect(() => imported({})).toThrow(message);
});
