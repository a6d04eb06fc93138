/**
 * The values of `/metrics` as lines of carbon's plaintext protocol.
 *
 * Promise: the same metric always has the same path, and a path contains only characters that
 * Graphite accepts. docs/metrics.md documents the rules, because dashboards depend on them.
 */

import { compareStrings } from '../../projections/store/compare-strings.ts';

/**
 * One line for each value in `exposition`, the text format of Prometheus, all with the same time.
 * `root` is the prefix of every path.
 */
export function graphiteLines(exposition: string, root: string, atSeconds: number): string {
  let lines = '';
  for (const line of exposition.split('\n')) {
    const figure = figureIn(line);
    if (figure !== null) lines += `${root}.${pathOf(figure)} ${figure.value} ${atSeconds}\n`;
  }
  return lines;
}

/** Any text as one node of a path: `web-1.example` is `web-1_example`. */
export function pathNode(text: string): string {
  return text.replaceAll(/[^\w-]/g, '_') || '_';
}

interface Figure {
  readonly name: string;
  readonly labels: readonly (readonly [label: string, value: string])[];
  readonly value: string;
}

const LINE = /^([a-z]\w*)(?:\{(.*)\})? (\S+)/i;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/g;

/**
 * Null for a comment, for a value that is not a number to carbon, and for metrics whose value only
 * carries labels with texts.
 */
function figureIn(line: string): Figure | null {
  const [, name = '', labels = '', value = ''] = LINE.exec(line) ?? [];
  if (name === '' || name.endsWith('_info') || !Number.isFinite(Number(value))) return null;
  const pairs = [...labels.matchAll(LABEL)].map(
    ([, label = '', text = '']) => [label, text] as const,
  );
  return { name, labels: pairs.toSorted(([a], [b]) => compareStrings(a, b)), value };
}

function pathOf({ name, labels }: Figure): string {
  const nodes = [name.replace(/^tocsin_/, ''), ...labels.map(([, value]) => value)];
  return nodes.map(pathNode).join('.');
}
