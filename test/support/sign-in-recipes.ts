/** Reads the blocks of code in docs/guides/sign-in-recipes.md. */

import { readFileSync } from 'node:fs';
import path from 'node:path';

const PAGE = readFileSync(
  path.join(import.meta.dirname, '../../docs/guides/sign-in-recipes.md'),
  'utf8',
);

/** Returns the blocks below a heading. A block that begins by naming a file is another program's, and is left out. */
export function recipeBlocks(heading: string, language: 'yaml' | 'sh' = 'yaml'): readonly string[] {
  const section = PAGE.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^```(\w+)\n(.*?)\n```/gms)]
    .filter(([, written, code = '']) => written === language && !code.startsWith('# '))
    .map(([, , code = '']) => code);
  if (blocks.length === 0) throw new Error(`no section "${heading}" with ${language}`);
  return blocks;
}
