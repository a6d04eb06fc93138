/**
 * Formats the results of `tocsin test`: as text for people, or as TAP or JUnit for programs.
 *
 * The TAP output is version 14, with the differences as YAML. The JUnit output has one suite for each file. Names and
 * labels are escaped, so they cannot break either format.
 */

import { counted } from '#base/lib/text/counted.ts';
import type { Comparison, TestOutcome } from '#tools/pipeline-test/compare.ts';
import type { PipelineTest } from '#tools/pipeline-test/pipeline-test.ts';
import { cellText, tableLines, type Column } from '../shared/render-table.ts';

export const TEST_FORMATS = ['text', 'tap', 'junit'] as const;

export type TestFormat = (typeof TEST_FORMATS)[number];

export interface TestResult {
  /** The path of the test file, as the user wrote it. */
  readonly file: string;
  readonly test: PipelineTest;
  readonly judgement: TestOutcome;
  readonly tookMs: number;
}

export function resultLines(results: readonly TestResult[], format: TestFormat): readonly string[] {
  switch (format) {
    case 'text':
      return [...results.flatMap(textLines), sumOf(results)];
    case 'tap':
      return ['TAP version 14', `1..${results.length}`, ...results.flatMap(tapLines)];
    case 'junit':
      return junitLines(results);
  }
}

/** The maximum number of table rows for one failed test in the text output. TAP and JUnit list all differences. */
const LINES_SHOWN = 60;

const COLUMNS: readonly Column<Comparison>[] = [
  { title: 'EXPECTED', text: ({ expected }) => expected },
  { title: 'ACTUAL', text: ({ actual }) => actual },
  { title: 'WHY IT FAILS', text: ({ problem }) => problem },
];

function textLines({ file, test, judgement }: TestResult): readonly string[] {
  const name = cellText(test.name);
  if (judgement.passed) return [`ok    ${name}`];
  const differences = judgement.comparisons.filter(({ problem }) => problem !== '');
  const isLong = judgement.comparisons.length > LINES_SHOWN;
  const rows = isLong ? differences.slice(0, LINES_SHOWN) : judgement.comparisons;
  const left = isLong ? differences.length - rows.length : 0;
  return [
    `FAIL  ${name}  (${file}:${test.line})`,
    ...tableLines(COLUMNS, rows).map((line) => `      ${line}`),
    ...(left > 0 ? [`      … and ${counted(left, 'more difference')}`] : []),
  ];
}

function sumOf(results: readonly TestResult[]): string {
  const failed = results.filter(({ judgement }) => !judgement.passed).length;
  const passed = results.length - failed;
  return failed === 0 ? `${passed} passed` : `${failed} failed, ${passed} passed`;
}

function tapLines({ file, test, judgement }: TestResult, position: number): readonly string[] {
  const name = cellText(`${file}: ${test.name}`).replace(/[\\#]/g, '\\$&');
  if (judgement.passed) return [`ok ${position + 1} - ${name}`];
  // Each difference is written as JSON, which is valid YAML whatever characters it contains.
  const differences = judgement.comparisons
    .filter(({ problem }) => problem !== '')
    .map((each) => `    - ${JSON.stringify(each)}`);
  const at = `  at: ${JSON.stringify({ file, line: test.line })}`;
  return [
    `not ok ${position + 1} - ${name}`,
    '  ---',
    at,
    '  differences:',
    ...differences,
    '  ...',
  ];
}

function junitLines(results: readonly TestResult[]): readonly string[] {
  const files = [...new Set(results.map(({ file }) => file))];
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${countsOf(results)}>`,
    ...files.flatMap((file) => {
      const own = results.filter((result) => result.file === file);
      const start = `  <testsuite name="${xmlText(file)}" ${countsOf(own)}>`;
      return [start, ...own.flatMap(junitCase), '  </testsuite>'];
    }),
    '</testsuites>',
  ];
}

function countsOf(results: readonly TestResult[]): string {
  const failures = results.filter(({ judgement }) => !judgement.passed).length;
  const seconds = results.reduce((sum, { tookMs }) => sum + tookMs, 0) / 1_000;
  return `tests="${results.length}" failures="${failures}" errors="0" time="${seconds.toFixed(3)}"`;
}

function junitCase({ file, test, tookMs, judgement }: TestResult): readonly string[] {
  const time = (tookMs / 1_000).toFixed(3);
  const start = `    <testcase classname="${xmlText(file)}" name="${xmlText(test.name)}" time="${time}"`;
  if (judgement.passed) return [`${start}/>`];
  const differences = judgement.comparisons.filter(({ problem }) => problem !== '');
  const message = `${file}:${test.line}, differences: ${differences.length}`;
  const table = tableLines(COLUMNS, differences).join('\n');
  return [
    `${start}>`,
    `      <failure message="${xmlText(message)}">${xmlText(table)}</failure>`,
    '    </testcase>',
  ];
}

/**
 * Escapes a string for XML. Most control characters are replaced, because XML cannot contain them even when escaped.
 */
function xmlText(text: string): string {
  return text
    .toWellFormed()
    // oxlint-disable-next-line no-control-regex
    .replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '\ufffd')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}
