/** Reads the recipes of docs/guides/check-recipes.md from the page itself. */

import { readPage } from '../../repo/reference/markdown.ts';

export interface Recipe {
  /** The name of the recipe's first check. */
  readonly name: string;
  readonly yaml: string;
  /** The Graphite target that draws the value of the check. Undefined if the check polls its target, or if the recipe has none. */
  readonly target: string | undefined;
}

export const RECIPES: readonly Recipe[] = readPage('guides/check-recipes.md')
  .split('\n## ')
  .flatMap((section) => {
    const yaml = /```yaml\n([^`]*)```/.exec(section)?.[1];
    if (yaml === undefined) return [];
    return {
      name: /^checks:\n.*name: (\w+)/m.exec(yaml)?.[1] ?? '',
      yaml,
      target: /```text\n([^`]*)\n```/.exec(section)?.[1]?.replaceAll(/\n */g, ' '),
    };
  });
