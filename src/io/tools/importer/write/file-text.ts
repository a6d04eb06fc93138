/**
 * Writes the definitions of a conversion as YAML for a person to read and edit. The text means the same to
 * `tocsin definition apply` as in the configuration file.
 */

import { isObject } from '#base/lib/text/json-values.ts';
import { fits, inUnits, truncate } from '#base/lib/text/truncate.ts';
import { KEY_LENGTH_MAX, scalarOf } from '#config/definitions/yaml-text.ts';
import type { Conversion, Definition } from '../conversion.ts';

/** A list or a map is written in one line if that line has at most this many characters. */
const LINE_LENGTH_MAX = 110;

/** A longer name of the vendor is cut in a comment. */
const COMMENT_LIMIT = inUnits(100);

type Section = keyof Conversion['definitions'];

/** Each section refers only to the sections before it. A new section does not compile until it is listed here. */
const SECTIONS = Object.keys({
  people: true,
  teams: true,
  time_intervals: true,
  schedules: true,
  escalations: true,
  intakes: true,
  heartbeats: true,
} satisfies Record<Section, true>) as readonly Section[];

/** `fetchedAt` is the time at which the vendor's answers were fetched, in epoch milliseconds. */
export function definitionsText(
  conversion: Conversion,
  vendorTitle: string,
  fetchedAt: number,
): string {
  const time = `${new Date(fetchedAt).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  const { definitions, globalKeys, vendorNames } = conversion;
  const head = [
    `# Written by \`tocsin import\` from the account at ${vendorTitle}, as it was on ${time}.`,
    '# This file holds keys and other secrets. Keep it private.',
    '# You may edit this file. Converting again then keeps your version under another name.',
    '# Apply it with `tocsin definition apply FILE`, or paste its sections into the configuration file.',
    ...(globalKeys.length === 0
      ? []
      : [`# The section \`global\` of the configuration file needs: ${globalKeys.join(', ')}`]),
  ];
  const sections = SECTIONS.filter((section) => (definitions[section] ?? []).length > 0).flatMap(
    (section) => [
      '',
      `${section}:`,
      ...(definitions[section] ?? []).flatMap((item) =>
        itemLines(item, vendorNames?.[section]?.get(item.name)),
      ),
    ],
  );
  return `${[...head, ...sections].join('\n')}\n`;
}

function itemLines(item: Definition, vendorName: string | undefined): readonly string[] {
  const comment = vendorName === undefined || vendorName === item.name ? '' : oneLine(vendorName);
  return [...(comment === '' ? [] : [`  # ${comment}`]), ...blockOf([item], '  ')];
}

/** Replaces every character that could end a comment, or that a YAML file cannot have. */
function oneLine(text: string): string {
  const line = text.replace(/[\p{Cc}\p{Cf}\p{Cs}\p{Z}\ufffe\uffff]+/gu, ' ').trim();
  return fits(line, COMMENT_LIMIT) ? line : truncate(line, COMMENT_LIMIT);
}

/** Returns the lines of a list or a map that is not empty, with one item or key after the other. */
function blockOf(value: object, indent: string): readonly string[] {
  const deeper = `${indent}  `;
  if (Array.isArray(value)) {
    return value.flatMap((item: unknown) => {
      const line = lineOf(`${indent}- `, item);
      if (line !== null) return [line];
      const [first = '', ...rest] = blockOf(item as object, deeper);
      return [`${indent}- ${first.slice(deeper.length)}`, ...rest];
    });
  }
  return entriesOf(value).flatMap(([name, inner]) => {
    const key = scalarOf(name);
    const [before, head] =
      key.length > KEY_LENGTH_MAX
        ? [[`${indent}? ${key}`], `${indent}:`]
        : [[], `${indent}${key}:`];
    const line = lineOf(`${head} `, inner);
    return [...before, ...(line === null ? [head, ...blockOf(inner as object, deeper)] : [line])];
  });
}

/** Returns `start` and the value in one line. Returns null for a list or a map that needs several lines. */
function lineOf(start: string, value: unknown): string | null {
  const line = start + flowOf(value);
  const canBreak = typeof value === 'object' && value !== null && entriesOf(value).length > 0;
  return canBreak && line.length > LINE_LENGTH_MAX ? null : line;
}

function flowOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowOf).join(', ')}]`;
  if (!isObject(value)) return typeof value === 'string' ? scalarOf(value) : JSON.stringify(value);
  const pairs = entriesOf(value).map(([key, inner]) => `${scalarOf(key)}: ${flowOf(inner)}`);
  return `{${pairs.join(', ')}}`;
}

/** As in JSON, a key whose value is undefined does not exist. */
function entriesOf(value: object): readonly (readonly [string, unknown])[] {
  return Object.entries(value).filter(([, inner]) => inner !== undefined);
}
