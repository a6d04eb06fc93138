/**
 * A program written against a release keeps working: each fact in `COMMIT.txt` holds for this build,
 * and the example configuration of the release, `COMMIT.yml`, is accepted.
 *
 * To record a release: `TOCSIN_RECORD_RELEASE=COMMIT=PATH/TO/main.js npx vitest run test/released`.
 * Use an idle machine. If a restart takes over ten seconds, the record gets the keys of a gap, which other runs lack.
 */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { commandList } from '../../src/io/cli/command-list.ts';
import { thorough } from '../support/thorough.ts';
import { inProcess } from '../system/blackbox/in-process.ts';
import { PROGRAM, tocsin } from '../system/blackbox/program.ts';
import { helpOf, survey, type Help, type Runner } from './survey.ts';

const TODAY = PROGRAM[1] ?? '';

const fileOf = (name: string) => path.join(import.meta.dirname, name);
const RELEASES = readdirSync(import.meta.dirname)
  .filter((name) => name.endsWith('.yml'))
  .map((name) => path.parse(name).name);

/** Where two releases contradict each other, only one can hold. */
const CONTRADICTED = [
  // Bare arrays in 5502540, documents in 5dea275c.
  /^json (members list|snapshot (ls|verify)) .*-o json \[\]/,
  // 5502540 took a range beyond the end, and 5dea275c refused it.
  /^exit replay DATA --from 0 --to 1000000 2$/,
];

/** The value is null when the command starts long after the last write, as on a slow machine. The routes show its type. */
const TIMED = /^json status .*\.fitness\.syncMs:number$/;

/** The program lists its commands; their help comes from this process, which saves one start for each. */
const helpInProcess: Help = async ([first, ...words]) => {
  if (first === undefined) return helpOf(TODAY)([]);
  const io = { stdout: new PassThrough(), stderr: new PassThrough(), finish: () => undefined };
  let found = await commandList(io, io.finish)[first]?.();
  for (const word of words) {
    found = found?.commands.find((each) => [each.name(), ...each.aliases()].includes(word));
  }
  return found?.helpInformation() ?? '';
};

/** Starts the program for the first call of each command, and for each `start`. All other calls run in this process. */
function repeatsInProcess(): Runner {
  const called = new Set<string>();
  return (name, ...args) => {
    if (called.has(name) && name !== 'start') return inProcess(name, ...args);
    called.add(name);
    return tocsin(name, ...args);
  };
}

async function record(release: string, main: string): Promise<void> {
  // Only what all runs show: some keys depend on timing.
  const [first, ...others] = [await survey(main), await survey(main), await survey(main)];
  const facts = [...first].filter((fact) => others.every((run) => run.has(fact)));
  const isImplied = (fact: string) => facts.some((other) => other.startsWith(`${fact}:`));
  const lines = facts.filter((fact) => !isImplied(fact)).toSorted();
  writeFileSync(fileOf(`${release}.txt`), `${lines.join('\n')}\n`);
}

it('everything that a release offered is there', { timeout: 900_000 }, async () => {
  const [recorded, main] = process.env['TOCSIN_RECORD_RELEASE']?.split('=') ?? [];
  if (recorded !== undefined && main !== undefined) await record(recorded, main);

  const offered = await survey(
    TODAY,
    thorough(helpOf(TODAY), helpInProcess),
    thorough(tocsin, repeatsInProcess()),
  );
  for (const release of RELEASES) {
    const facts = readFileSync(fileOf(`${release}.txt`), 'utf8')
      .trimEnd()
      .split('\n');
    const gone = facts.filter(
      (fact) => !offered.has(fact) && ![...CONTRADICTED, TIMED].some((kind) => kind.test(fact)),
    );
    expect(facts.length).toBeGreaterThan(500);
    expect.soft(gone, `gone since ${release}`).toEqual([]);
  }
});

it.each(RELEASES)('the example configuration of %s is accepted', async (release) => {
  const checked = await thorough(tocsin, inProcess)('check', 'config', fileOf(`${release}.yml`));
  expect(checked).toMatchObject({ code: 0, stdout: expect.stringContaining('is good') });
});
