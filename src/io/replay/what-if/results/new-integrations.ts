/**
 * Decides whether an integration that a change adds may take the place of another integration. Their URLs are secret, so a
 * renamed chat looks like a new pager. In doubt, an added integration is a removed integration under a new name.
 */

import { integrationKey, type Config } from '#commands/config/config.ts';
import { recipientOf } from '#fold/alerting/on-call/directory.ts';

/** Both arguments are keys of integrations. */
export type MayReplace = (added: string, lost: string) => boolean;

/** `a` and `b` are the last configurations of the two sides. Added and removed integrations of one type are paired in their order. */
export function replacementsBetween(a: Config, b: Config): MayReplace {
  const removed = Map.groupBy(integrationsOnlyIn(a, b), ({ type }) => type);
  const formerKeys = new Map(
    integrationsOnlyIn(b, a).map(({ key, type }) => [key, removed.get(type)?.shift()?.key]),
  );
  return (added, lost) => {
    if (recipientOf(a, added) !== undefined || recipientOf(b, added) === undefined) return false;
    // If A has renamed `lost` since, its present name is not known.
    return (formerKeys.get(added) ?? lost) === lost || recipientOf(a, lost) === undefined;
  };
}

function integrationsOnlyIn(
  config: Config,
  other: Config,
): readonly Record<'key' | 'type', string>[] {
  return config.receivers
    .flatMap(({ integrations, name }) =>
      integrations.map((each) => ({ key: integrationKey(name, each), type: each.type })),
    )
    .filter(({ key }) => recipientOf(other, key) === undefined);
}
