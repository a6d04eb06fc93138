/** The words for definitions of the API that a reload has replaced: in its answer, the log and the status. */

import { singular, type DefinitionKind } from '../../commands/definitions.ts';

/** One sentence for each name, and one for the others of `count`. */
export function replacementWarnings(
  first: readonly { readonly kind: DefinitionKind; readonly name: string }[],
  count: number,
): readonly string[] {
  const more = count - first.length;
  return [
    ...first.map(
      ({ kind, name }) =>
        `the configuration file has replaced the ${singular(kind)} ${JSON.stringify(name)} of the API with a different definition; \`tocsin config log\` shows the former one`,
    ),
    ...(more > 0
      ? [`the configuration file has replaced ${more} more of the API's definitions`]
      : []),
  ];
}
