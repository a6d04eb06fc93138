/** Reads the code blocks of the pages of the manual about intakes. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';

export type PageName =
  | 'guides/intakes.md'
  | 'guides/intake-recipes.md'
  | 'guides/intake-scripts.md';

/** Returns the section with this heading, or else the whole page. */
export function sectionOf(page: PageName, heading?: string): string {
  const text = readFileSync(path.resolve(import.meta.dirname, '../../../../../docs', page), 'utf8');
  const part =
    heading === undefined
      ? text
      : text.split(/^## /m).find((each) => each.startsWith(`${heading}\n`));
  if (part === undefined) throw new Error(`${page} has no section "${heading}"`);
  return part;
}

/** Returns the blocks in one language, of the section with this heading or else of the whole page. */
export function blocksOf(page: PageName, language: string, heading?: string): readonly string[] {
  const blocks = sectionOf(page, heading).matchAll(
    new RegExp(`^\`\`\`${language}\n(.*?)\n\`\`\`$`, 'gms'),
  );
  return [...blocks].map(([, code = '']) => code);
}

/** Whether a block of YAML is for Tocsin. A block for another program begins with the name of that program's file. */
function isForTocsin(yaml: string): boolean {
  return !/^# \S+\.yml\n/.test(yaml);
}

/** Returns the intake at the top of the recipes, with the keys that one recipe adds in a block or in a sentence. */
export function intakeOf(
  heading: string,
  key: string,
  page: PageName = 'guides/intake-recipes.md',
): Readonly<Record<string, unknown>> {
  const [intake] = parse(blocksOf('guides/intake-recipes.md', 'yaml')[0] ?? '').intakes;
  const added = [
    ...blocksOf(page, 'yaml', heading).filter(isForTocsin),
    ...(sectionOf(page, heading).match(/(?<=`)labels: [^`]+/g) ?? []),
  ];
  return { ...intake, key, ...parse(added.join('\n')) };
}

/** Returns the parameters in the table of the recipe for Zabbix, by their names. */
export function zabbixParameters(): Readonly<Record<string, string>> {
  const rows = sectionOf('guides/intake-recipes.md', 'Zabbix').matchAll(
    /^\| `(\w+)` \| `(.*)` \|$/gm,
  );
  return Object.fromEntries([...rows].map(([, name = '', value = '']) => [name, value]));
}
