/** The warnings about definitions of the API that a reload has replaced with different ones of the file. */

import { singular, type DefinitionKind } from '../../commands/definitions.ts';
import type { State } from '../../projections/state.ts';
import type { NodeStatusAnswer } from '../api/status.ts';
import { timeOrNull } from '../lib/time/time-text.ts';

/** How long the status has them, unless a changed file is applied before. */
const SHOWN_MS = 24 * 3_600_000;

export function replacedDefinitions(
  { facts: { replaced } }: State,
  now: number,
): NodeStatusAnswer['replacedDefinitions'] {
  if (replaced === undefined || now - replaced.at > SHOWN_MS) return undefined;
  return { ...replaced, at: timeOrNull(replaced.at) };
}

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
