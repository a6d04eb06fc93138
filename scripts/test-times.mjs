/**
 * Reports the processor time of test files, from the lines that `test/support/processor-time.ts` has written. The report
 * fails nothing, because the times depend on the machine.
 */

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from './prepare.mjs';
import { COSTLY } from './test-suites.mjs';

/** The budget for the short form of a file that starts no program, without the time to load its modules. */
const BUDGET_SECONDS = 3;
/** A file whose child processes have used more than this counts as a test of programs. */
const CHILD_SECONDS_MAX = 0.5;
const LISTED_MAX = 10;

export function timeReport(timesFile, hasBudget) {
  if (!existsSync(timesFile)) return [];
  const files = readFileSync(timesFile, 'utf8')
    .trimEnd()
    .split('\n')
    .map(parseLine)
    .toSorted((a, b) => b.total - a.total);
  const isOverBudget = ({ children, name, own }) =>
    hasBudget && own > BUDGET_SECONDS && children <= CHILD_SECONDS_MAX && !COSTLY.includes(name);
  const sum = files.reduce((seconds, { total }) => seconds + total, 0);
  return [
    ` processor time: ${Math.round(sum)} s in ${files.length} files; see ${path.relative(root, timesFile)}`,
    ...files
      .slice(0, LISTED_MAX)
      .map(({ name, total }) => ` costly: ${total.toFixed(1)} s ${name}`),
    ...files
      .filter(isOverBudget)
      .slice(0, LISTED_MAX)
      .map(
        ({ name, own }) =>
          ` over ${BUDGET_SECONDS} s, and not in test/costly.txt: ${own} s ${name}`,
      ),
  ];
}

function parseLine(line) {
  const [file, ...seconds] = line.split('\t');
  const [load, own, children] = seconds.map(Number);
  return { name: path.relative(root, file), own, children, total: load + own + children };
}
