/**
 * Converts the values of `/metrics` to lines of carbon's plaintext protocol.
 *
 * A metric always gets the same path, and a path contains only characters that Graphite accepts. Dashboards depend on
 * these paths, so docs/reference/metrics.md documents how they are formed.
 */

import { compareStrings } from '#state/store/compare-strings.ts';

/**
 * Returns one line for each sample in `exposition`, which is in the text format of Prometheus. All lines have the time
 * `atSeconds`, and all paths begin with `root`.
 */
export function graphiteLines(exposition: string, root: string, atSeconds: number): string {
  let lines = '';
  for (const line of exposition.split('\n')) {
    const figure = figureIn(line);
    if (figure !== null) lines += `${root}.${pathOf(figure)} ${figure.value} ${atSeconds}\n`;
  }
  return lines;
}

/** Makes a string usable as one node of a Graphite path: `web-1.example` becomes `web-1_example`. */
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
 * Parses one line of the exposition. Returns null for a comment, for a value that is not finite, and for an `_info`
 * metric, whose information is only in its labels.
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
