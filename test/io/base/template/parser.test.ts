/** The parser: which templates are none, and what the message says of each. */

import { describe, expect, it } from 'vitest';
import { positionOf } from '../../../../src/io/base/template/parse/ast.ts';
import { parseSource } from '../../../../src/io/base/template/parse/parser.ts';

const options = {
  hasFunction: (name: string) => ['len', 'print', 'eq'].includes(name),
  hintFor: (name: string) => (name === 'default' ? 'use "or"' : ''),
};

const parse = (text: string) => parseSource({ name: 'a.tmpl', text }, options);

describe('template parser: a fault is named with its place', () => {
  it.each([
    ['{{ .A', '1:1: unclosed action'],
    ['a\n  {{ .A} }}', '2:8: unexpected character "}" in an action'],
    ['{{ end }}', '1:4: unexpected {{end}}'],
    ['{{ if 1 }}\nx', '2:2: unexpected end of file: an {{end}} is missing'],
    ['{{ if }}x{{ end }}', '1:7: missing value for if'],
    ['{{ len ( ) }}', '1:10: missing value for a parenthesized pipeline'],
    ['{{ (len .A }}', '1:12: unclosed left parenthesis'],
    ['{{ len .A) }}', '1:10: unexpected right parenthesis'],
    ['{{ len(.A) }}', '1:7: unexpected "(" in command'],
    ['{{ nofunc }}', '1:4: function "nofunc" not defined'],
    ['{{ .A | default "x" }}', '1:9: function "default" not defined: use "or"'],
    ['{{ $x }}', '1:4: undefined variable "$x"'],
    ['{{ if $x := 1 }}{{ end }}{{ $x }}', '1:29: undefined variable "$x"'],
    ['{{ $x = 1 }}', '1:4: undefined variable "$x"'],
    ['{{ $x := 1 }}{{ define "a" }}{{ $x }}{{ end }}', '1:33: undefined variable "$x"'],
    ['{{ $a, $b := . }}', '1:6: too many declarations in command'],
    ['{{ range $a, $b, $c := . }}{{ end }}', '1:16: too many declarations in range'],
    ['{{ 1 | 2 }}', '1:8: only a function or method can follow a "|"'],
    ['{{ true.x }}', '1:4: unexpected . after "true"'],
    ['{{ "a }}', '1:4: unterminated quoted string'],
    ['{{ `a }}', '1:4: unterminated raw quoted string'],
    ["{{ 'ab' }}", "1:4: malformed character constant: 'ab'"],
    ['{{ "\\X41" }}', '1:4: invalid string syntax: "\\X41"'],
    ['{{ 08 }}', '1:4: illegal number syntax: "08"'],
    ['{{ 1.5e999 }}', '1:4: illegal number syntax: "1.5e999"'],
    ['{{ -x }}', '1:4: bad number syntax: "-x"'],
    ['{{ 1i }}', '1:4: complex numbers are not supported'],
    ['{{/* a', '1:1: unclosed comment'],
    ['{{/* a */ }}', '1:8: a comment fills its whole action: "*/}}" or "*/ -}}"'],
    ['{{ break }}', '1:4: {{break}} outside of {{range}}'],
    ['{{ range . }}{{ else if 1 }}{{ end }}', '1:22: unexpected {{else if}} in {{range}}'],
    ['{{ if 1 }}{{ else with 1 }}{{ end }}', '1:19: unexpected {{else with}} in {{if}}'],
    ['{{ if 1 }}{{ else }}{{ else }}{{ end }}', '1:28: expected {{end}}, found {{else}}'],
    ['{{ if 1 }}{{ define "a" }}{{ end }}{{ end }}', '1:14: unexpected {{define}}'],
    ['{{ template a }}', '1:13: {{template}} needs the name of a template in quotes'],
    ['{{ $x : 1 }}', '1:7: expected :='],
    [`${'{{ if 1 }}'.repeat(101)}`, 'nested over 100 levels deep'],
    [`{{ ${'('.repeat(101)}1${')'.repeat(101)} }}`, 'nested over 100 levels deep'],
  ])('%s', (text, message) => {
    expect(() => parse(text)).toThrow(message);
  });
});

describe('template parser: the tree', () => {
  it('has no trimmed text and no comment', () => {
    const { main } = parse('a \n{{- /* c */ -}}\t b {{- 1 }} {{ 2 -}} c');
    const texts = main.map((node) => (node.kind === 'text' ? node.text : node.kind));
    expect(texts).toEqual(['a', 'b', 'action', ' ', 'action', 'c']);
  });

  it('makes one node of a long chain of else if', () => {
    const { main } = parse(`{{ if 1 }}${'{{ else if 2 }}x'.repeat(5_000)}{{ end }}`);
    expect(main).toHaveLength(1);
    expect(main[0]).toMatchObject({ kind: 'if', branches: { length: 5_001 }, otherwise: null });
  });

  it('knows where each node begins', () => {
    const [, action] = parse('a\nbc{{ len .A }}').main;
    expect(action && positionOf(action)).toEqual({ file: 'a.tmpl', line: 2, column: 3 });
  });

  it('keeps what a block defines, and calls it in its place', () => {
    const { main, definitions } = parse('{{ block "b" .A }}x{{ end }}');
    expect(main).toMatchObject([{ kind: 'template', name: 'b' }]);
    expect(definitions).toMatchObject([{ name: 'b', body: [{ kind: 'text', text: 'x' }] }]);
  });
});
