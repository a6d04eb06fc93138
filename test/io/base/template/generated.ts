/**
 * Templates that nobody thought of: calls of all functions with values of all types. Those of which Go
 * prints its memory (a time under a verb for numbers) are left out.
 */

import * as fc from 'fast-check';

/** Picks from a list, or builds with a part that is drawn. */
type Draw = <T>(from: readonly T[]) => T;

const LETTERS = Array.from(`aBé世🚀 <&"'\\\n\t$1%{.ßŉǆİ\u00a0\u200b\u2028+/-_,σΣ\u0301x`);
const TEXTS = [
  '.Status',
  '.Receiver',
  '.ExternalURL',
  '.CommonLabels.region',
  '(index .Alerts 0).GeneratorURL',
  '(index .Alerts 0).Annotations.summary',
  '(index .Alerts 1).Annotations.summary',
];
const LISTS = ['.GroupLabels.Names', '.CommonLabels.SortedPairs.Values', '(stringSlice "a" "B é")'];
const INTEGERS = '0 1 -1 2 3 42 -7 255 65 128640 1000000 0x1F 9223372036854775807'.split(' ');
const FLOATS =
  '0.1 1.5 -2.25 1e6 1e21 1e20 123456789.0 0.00001 1e-7 2.5 1e100 5e-324 0.0 -0.0 99999.95 9.995'.split(
    ' ',
  );
const OTHERS = [
  'true',
  'nil',
  '.GroupLabels',
  '.GroupLabels.SortedPairs',
  '.CommonAnnotations',
  '(index .GroupLabels.SortedPairs 0)',
  '(index .Alerts 0).StartsAt.Month',
  '(index "é" 0)',
  '(safeHtml "<b>")',
  '(dict "a" 1 "b" "c")',
  '(list 1 "a" 2.5 nil)',
];
/** Too large to iterate over. */
const DURATION = '((index .Alerts 1).EndsAt.Sub (index .Alerts 0).StartsAt)';
const EXPRESSIONS = 'a|.|[a-z]+|(.)(.)|x*|$|^|(?i)b|(?P<n>.)||[^a]|(a|B)?|\\s|\\b'.split('|');
const REPLACEMENTS = '$1 ${1}x $1x $n $$ - $0 ${n} $ ${ $2$1 ${1 $- $x_1'.split(' ');
const LAYOUTS =
  '2006|06|01|1|Jan|January|02|2|_2|002|__2|Mon|Monday|15|03|3|04|4|05|5|.000|.999|,000000|PM|pm|MST|Z07:00|-07|-0700|-07:00:00| |/|T|:|é|0|7|Janu|st'.split(
    '|',
  );
const FLAGS = ['', '', '+', '-', '#', ' ', '0', '+#', '-0', ' +', '0+'];
const WIDTHS = ['', '', '1', '5', '12', '*', '[1]', '[2]', '[9]', '[x]'];
const PRECISIONS = ['', '', '.0', '.1', '.3', '.', '.10', '.*', '.[1]*'];
const VERBS = Array.from('vdsqxXfFgGeEtTcUboOwz%!');

const range = (count: number): readonly number[] => Array.from({ length: count }, (_, i) => i);

class Generator {
  readonly #draw: Draw;

  constructor(draw: Draw) {
    this.#draw = draw;
  }

  /** One or two actions with text between them. */
  template(): string {
    return range(1 + this.#draw([0, 1]))
      .map(() => this.#draw(['', ' ', 'a ', '\n']) + this.#action())
      .join('');
  }

  #action(): string {
    switch (this.#draw(range(10))) {
      case 0:
        return `{{ ${this.#any()} }}`;
      case 1:
        return `{{ len ${this.#any()} }}`;
      case 2:
        return `{{ if ${this.#condition()} }}a{{ else if ${this.#condition()} }}b{{ else }}c{{ end }}`;
      case 3:
        return `{{ with ${this.#any()} }}{{ . }}{{ else }}{{ .Status }}{{ end }}`;
      case 4: {
        const items = this.#draw([...LISTS, ...OTHERS, '3']);
        return `{{ range $i := ${items} }}{{ . }},{{ else }}none{{ end }}`;
      }
      case 5:
        return `{{ ${this.#text(1)} | ${this.#draw(['title', 'len', 'html', 'js', 'urlquery', 'toJson', 'print 1'])} }}`;
      default:
        return `{{ ${this.#call(2)} }}`;
    }
  }

  #condition(): string {
    const compared = this.#draw(['eq', 'ne', 'lt', 'le', 'gt', 'ge']);
    return this.#draw([`${compared} ${this.#any()} ${this.#any()}`, `not ${this.#any()}`]);
  }

  /** A call that gives a text; its texts are calls again, down to `depth`. */
  #call(depth: number): string {
    const text = () => this.#text(depth - 1);
    const any = () => this.#any();
    const calls: readonly (() => string)[] = [
      () => `${this.#draw(['toUpper', 'toLower', 'title', 'trimSpace', 'urlUnescape'])} ${text()}`,
      () => `join ${text()} ${this.#draw(LISTS)}`,
      () => `${this.#draw(['print', 'println'])} ${any()} ${any()} ${any()}`,
      () => `${this.#draw(['html', 'js', 'urlquery', 'toJson'])} ${any()}`,
      () => `reReplaceAll \`${this.#draw(EXPRESSIONS)}\` "${this.#draw(REPLACEMENTS)}" ${text()}`,
      () => `(index .Alerts ${this.#draw([0, 1, 2])}).StartsAt.Format "${this.#some(LAYOUTS, 7)}"`,
      () => `humanizeDuration ${this.#draw([...INTEGERS, ...FLOATS])}`,
      () => `slice ${text()} ${this.#draw([0, 1, 2])}`,
      () => `${this.#draw(['or', 'and'])} ${text()} ${text()}`,
    ];
    return this.#draw([() => this.#printf(), () => this.#printf(), ...calls])();
  }

  #printf(): string {
    const directives = range(1 + this.#draw([0, 1, 2])).map(
      () => `%${[FLAGS, WIDTHS, PRECISIONS, VERBS].map((part) => this.#draw(part)).join('')}|`,
    );
    const values = range(this.#draw([0, 1, 2, 3])).map(() => this.#any());
    return ['printf', `"${directives.join('')}"`, ...values].join(' ');
  }

  #any(): string {
    const others = this.#draw([...OTHERS, DURATION]);
    return this.#draw([this.#text(0), this.#draw(INTEGERS), this.#draw(FLOATS), others]);
  }

  #text(depth: number): string {
    if (depth > 0 && this.#draw([true, false])) return `(${this.#call(depth)})`;
    if (this.#draw([true, false])) return this.#draw(TEXTS);
    return `"${this.#some(LETTERS, 6).replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;
  }

  #some(parts: readonly string[], most: number): string {
    return range(this.#draw(range(most + 1)))
      .map(() => this.#draw(parts))
      .join('');
  }
}

/** The same templates for the same seed. */
export async function generatedTemplates(seed: number, count: number): Promise<readonly string[]> {
  const template = fc.gen().map((value) => {
    const draw: Draw = (from) =>
      from[value(fc.nat, { max: from.length - 1 })] as (typeof from)[number];
    return new Generator(draw).template();
  });
  return [...new Set(await fc.sample(template, { seed, numRuns: count }))];
}
