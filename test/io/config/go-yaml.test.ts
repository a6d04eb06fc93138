/** YAML that Go's reader takes has the values that amtool and promtool get. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { isFields, Scalar, type Value } from '../../../src/io/base/schema/tree.ts';
import { alertmanagerConfig } from '../../../src/io/config/alertmanager-text.ts';
import { standardYaml } from '../../../src/io/config/compose.ts';
import { parseYaml } from '../../../src/io/config/files/yaml.ts';
import { redactSecrets } from '../../../src/io/config/redact.ts';
import { readRuleFile } from '../../../src/io/config/rule-files/rule-file.ts';
import { recordedAnswers } from '../../support/recorded.ts';
import { thorough } from '../../support/thorough.ts';
import { BASE, configOf, problemsOf, warningsOf } from './reading.ts';

/** Each form is a map with the key KEY. Both tools quote the value of that key in an error message. */
const FORMS = [
  "\n  KEY: 'The host is down.\nLook at its console.'\n",
  '\n  KEY: "a\nb\n\n c\n\td"\n',
  "\n  KEY: 'a\n'\n",
  "\n  KEY: 'a\n- b\nc: d\n# e'\n",
  "\n  KEY: 'a\r\nb'\r\n",
  '\n  KEY: "a\\\nb"\n',
  '\n  KEY: "a\\\n\n   b"\n',
  '\n  KEY: "it\\\'s"\n',
  '\n  KEY: "\\x41\\u00e9\\U0001F525\\e\\_\\ "\n',
  "\n  KEY: 'a'#comment\n",
  "\n  KEY: 'a\u0085b \u2028 c'\n",
  '\n  KEY: |#comment\n    a\n',
  '\n  KEY:\n  |\n    a\n',
  '\n  KEY:\n  >-\n   a\n   b\n',
  '\n  KEY: |\n    a\n    b',
  '\n  KEY: >\n    a\n    b',
  '\n  KEY: |+\n    a\n\n  ',
  '\n  KEY: >2\n      a\n    b\n\n    c\n',
  '\n  KEY: a\r    b\n',
  '\n  KEY: a\r\r\n',
  '\n  KEY: !!binary aGk=\n',
  '\n  KEY: !!timestamp 2026-01-01\n',
  "\n  KEY: ! 'a'\n",
  '\n  KEY: !unsafe a b\n',
  '\n  KEY:\ta\t# comment\n',
  '\n  <<: {KEY: a}\n',
  '\n  !!merge <<: {KEY: a}\n',
  '\n  <<: [{KEY: a}, {KEY: b}]\n',
  '\n  <<: {KEY: a}\n  <<: {KEY: b}\n',
  '\n  <<: {&k KEY: a}\n  *k: b\n',
  '\n  KEY: a\n---\nother: [\n',
  '\n  KEY: a\n...\nanything\n',
  ' {\nKEY: a\n}\n',
  ' {\n\tKEY: a,\n\t}\n',
  ' {KEY: a\nb}\n',
  ' {KEY:\n"a\nb"}\n',
  ' {KEY: a}#comment\n',
  ' {#comment\nKEY: a,#comment\n}\n',
  ' {KEY: a:}\n',
  ' {KEY: -}\n',
  ' {"KEY":a}\n',
  ' {? KEY : a}\n',
];

const PIECES = [
  ...'a|b c|\n|\n |\n  |\n   |\n    |\n\n| |\t|\r\n|\r|\'|"|\\|\\n|#| #|:|: |- |-|?|,|[|]|{|}'.split(
    '|',
  ),
  ...'|,>,|-,>+,|1,&x ,!!str ,---,\u2028'.split(','),
];

const someForm = fc
  .tuple(
    fc.constantFrom(
      ['\n  KEY:', ''],
      ['\n  KEY: ', '\n'],
      ["\n  KEY: '", "'\n"],
      ['\n  KEY: "', '"\n'],
      ['\n  KEY: >\n   ', ''],
      ['\n  KEY: |+\n', '\n'],
      [' {KEY: ', '}\n'],
    ),
    fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 7 }),
  )
  .map(([[before, after], pieces]) => before + pieces.join('') + after);

const TOOLS = [
  {
    program: 'amtool',
    command: 'check-config',
    sourceOf: (form: string) => `route:${form.replaceAll('KEY', 'receiver')}`,
    path: ['route', 'receiver'],
    quoted: /undefined receiver (".*") used in route/,
    readsAtLeast: FORMS.length,
  },
  {
    program: 'promtool',
    command: 'check rules',
    sourceOf: (form: string) => `groups:\n-${form.replaceAll('KEY', 'interval')}`,
    path: ['groups', 0, 'interval'],
    quoted: /not a valid duration string: (".*")/,
    // It refuses `<<` twice in a map.
    readsAtLeast: FORMS.length - 1,
  },
];

/** The value in each source; empty where the tool refuses the text, or finds no value. */
function valuesByTool(
  { command, program, quoted }: (typeof TOOLS)[number],
  sources: readonly string[],
) {
  const ask = (some: readonly string[]): readonly string[] => {
    const cwd = mkdtempSync(path.join(tmpdir(), 'tocsin-go-yaml-'));
    try {
      for (const [i, source] of some.entries()) writeFileSync(path.join(cwd, `${i}`), source);
      const script = `${program} ${command} ${[...some.keys()].join(' ')} 2>&1`;
      const { stdout } = spawnSync('sh', ['-c', script], { cwd, encoding: 'utf8', maxBuffer: 1e8 });
      const answers = stdout.split(/^Checking /m).slice(1);
      expect(answers).toHaveLength(some.length);
      // promtool quotes the value even if it refuses the file because a key is a list or a map.
      const hasNestedKey = /cannot unmarshal !!(seq|map) into string/;
      return answers.map((answer) =>
        hasNestedKey.test(answer) ? '' : unquoted(quoted.exec(answer)?.[1]),
      );
    } finally {
      rmSync(cwd, { recursive: true });
    }
  };
  return recordedAnswers(sources, { program, ask, kept: (value) => value });
}

/** Go's `%q` has escapes that JSON lacks. */
function unquoted(text = '""'): string {
  const escapes: Record<string, string> = { x: '\\u00', a: '\\u0007', v: '\\u000b' };
  return JSON.parse(
    text.replace(/\\(.)/g, (all, letter: string) => escapes[letter] ?? all),
  ) as string;
}

function textAt(root: Value, steps: readonly (string | number)[]): string | null {
  const value = steps.reduce<Value | undefined>(
    (parent, step) =>
      isFields(parent) || Array.isArray(parent) ? (parent as Record<string, Value>)[step] : null,
    root,
  );
  return value instanceof Scalar ? value.text : null;
}

test.each(TOOLS)('what $program reads has the same value here', async (tool) => {
  const sources = [...FORMS, ...(await fc.sample(someForm, thorough(6_000, 0)))].map(tool.sourceOf);
  const theirs = valuesByTool(tool, sources);
  const differing = sources.flatMap((source, i) => {
    const { faults, root } = parseYaml(source, { ignoresLater: () => true });
    // Both tools refuse a list or a map as a key too, but may first complain about the value.
    if (faults[0]?.message === 'a key must be plain text' && i >= FORMS.length) return [];
    const ours = textAt(root, tool.path);
    return theirs[i] === '' || theirs[i] === ours
      ? []
      : [JSON.stringify([source, theirs[i], ours])];
  });
  expect(differing).toEqual([]);
  const unread = FORMS.filter((_, i) => theirs[i] === '');
  expect(unread).toHaveLength(FORMS.length - tool.readsAtLeast);
});

describe('a file that only Go reads', () => {
  const LAX = `${BASE}    slack_configs:
      - api_url: 'http://slack.example.com/s3cr3t'
        text: 'The host is down.
Look at its console.'
        channel: '#ops'#comment
`;
  const TEXT = 'The host is down. Look at its console.';

  test('loads as a configuration and as a rule file', () => {
    expect(configOf(LAX).receivers[0]?.integrations[0]?.settings).toContain(TEXT);
    const rules = `groups:\n- name: g\n  rules:\n  - alert: A\n    expr: up\n    annotations:\n      description: '${TEXT.replace('. ', '.\n')}'\n`;
    expect(readRuleFile(rules, 'r.yml', false).groups[0]?.rules[0]?.annotations).toEqual([
      'description',
      TEXT,
    ]);
  });

  test('is shown without its secrets', () => {
    expect(redactSecrets(LAX)).toBe(LAX.replace(/'http:.*'/g, '<secret>'));
    expect(alertmanagerConfig(LAX)).toContain(TEXT);
  });

  test('can be given to the yaml library', () => {
    const source = "a: 'x\ny'\nb: &n 5\nc:\nd: [*n, '6', ~]\n";
    expect(parse(standardYaml(source))).toEqual({ a: 'x y', b: 5, c: null, d: [5, '6', null] });
  });

  test('has a mistake reported at its own line', () => {
    expect(problemsOf(`${LAX}        title: a: b\n`)).toEqual([
      expect.stringContaining('tocsin.yml:10:16: a second ": "'),
    ]);
    expect(problemsOf(`${LAX}        titel: a\n`)).toEqual([
      expect.stringContaining('tocsin.yml:10:9: '),
    ]);
  });

  test('has a quote that is never closed reported where it was before', () => {
    expect(problemsOf("route:\n  receiver: 'team\nreceivers: [{name: 'team'}]\n")[0]).toMatch(
      /^tocsin.yml:2:.*missing closing/,
    );
  });
});

test('YAML 1.2 that Go refuses still loads', () => {
  expect(
    configOf("route: {receiver: a?b}\n\t\nreceivers:\n-\t{name: 'a?b', labels:}\n").route.receiver,
  ).toBe('a?b');
});

test('a second document is ignored with a warning, unless it has sections of Tocsin', () => {
  expect(warningsOf(`${BASE}---\nroute: {receiver: other}\n`)).toEqual([
    expect.stringContaining('tocsin.yml:5:1: only the first document of a file is read'),
  ]);
  expect(problemsOf(`${BASE}---\nchecks: []\n`)[0]).toContain('a second document starts here');
});

test('a merge key below a key that it also has gets a warning, because Alertmanager takes the merged value', () => {
  const source = BASE.replace('team}', 'team, group_wait: 1s, <<: {group_wait: 2s}}');
  expect(configOf(source).route.groupWaitMs).toBe(1_000);
  expect(warningsOf(source)).toEqual([
    expect.stringContaining('"group_wait" is set above this "<<"'),
  ]);
  expect(valuesByTool(TOOLS[0]!, ['route: {receiver: a, <<: {receiver: b}}'])).toEqual(['b']);
});
