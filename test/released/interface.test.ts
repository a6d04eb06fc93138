/**
 * A program written against the last release keeps working: each fact in `COMMIT.txt` holds for this build,
 * and the example configuration of that release, `COMMIT.yml`, is accepted. If the changelog announces a break,
 * remove exactly the lines of that break from `COMMIT.txt`.
 *
 * To record the last release: `TOCSIN_RECORD_INTERFACE=1 npx vitest run test/released/interface.test.ts`.
 * Use an idle machine. If a restart takes over ten seconds, the record gets the keys of a gap, which other runs lack.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { commandList } from '../../src/io/cli/command-list.ts';
import { thorough } from '../support/thorough.ts';
import { inProcess } from '../system/blackbox/in-process.ts';
import { PROGRAM, tocsin } from '../system/blackbox/program.ts';
import { lastReleaseBuild } from './builds.ts';
import { LAST_RELEASE } from './from-git.ts';
import { helpOf, survey, type Help, type Runner } from './survey.ts';

const TODAY = PROGRAM[1] ?? '';

const FACTS = path.join(import.meta.dirname, `${LAST_RELEASE}.txt`);
const EXAMPLE = path.join(import.meta.dirname, `${LAST_RELEASE}.yml`);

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

async function record(main: string): Promise<void> {
  // Only what all runs show: some keys depend on timing.
  const [first, ...others] = [await survey(main), await survey(main), await survey(main)];
  const facts = [...first].filter((fact) => others.every((run) => run.has(fact)));
  const isImplied = (fact: string) => facts.some((other) => other.startsWith(`${fact}:`));
  const lines = facts.filter((fact) => !isImplied(fact)).toSorted();
  writeFileSync(FACTS, `${lines.join('\n')}\n`);
}

it('everything that the last release offered is there', { timeout: 900_000 }, async ({ skip }) => {
  if (process.env['TOCSIN_RECORD_INTERFACE'] === '1') await record(await lastReleaseBuild(skip));

  const offered = await survey(
    TODAY,
    thorough(helpOf(TODAY), helpInProcess),
    thorough(tocsin, repeatsInProcess()),
  );
  const facts = readFileSync(FACTS, 'utf8').trimEnd().split('\n');
  expect(facts.length).toBeGreaterThan(500);
  expect(facts.filter((fact) => !offered.has(fact) && !TIMED.test(fact))).toEqual([]);
});

it('the example configuration of the last release is accepted', async () => {
  const checked = await thorough(tocsin, inProcess)('check', 'config', EXAMPLE);
  expect(checked).toMatchObject({ code: 0, stdout: expect.stringContaining('is good') });
});
