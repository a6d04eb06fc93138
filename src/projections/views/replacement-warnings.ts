/**
 * Words the warning that a reload has replaced definitions of the API. It appears in the response to the reload, in the
 * log and in the status.
 */

import { singular, type DefinitionKind } from '#commands/config/definitions.ts';

/**
 * Returns one sentence for each definition in `first`, and one more for the remaining definitions if `count` is larger.
 */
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
