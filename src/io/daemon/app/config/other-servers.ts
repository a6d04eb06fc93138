/** Finds the channels of the API that send to a public service, although a configuration file names another server. */

import { PUBLIC_URLS, type ProviderSettings } from '#base/schema/providers.ts';
import type { Fields, Value } from '#base/schema/tree.ts';
import { definitionKey, singular } from '#commands/config/definitions.ts';
import { treeOf } from '#config/definitions/tree.ts';
import { otherServerWarning } from '#config/warnings/other-servers.ts';
import { definedRecipients } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';

/** The most warnings about the definitions of the API. Further channels are named once these are corrected. */
const WARNINGS_MAX = 100;

/** Returns the warnings for the receivers and people of the API, under the `global` section of a file. */
export function* otherServerWarningsOfApi(
  { config, definitions }: State,
  global: ProviderSettings,
): Interruptible<readonly string[]> {
  const warnings: string[] = [];
  for (const { kind, name } of config === null ? [] : definedRecipients(config.command.config)) {
    yield;
    const text = get(definitions, definitionKey(kind, name))?.text ?? '{}';
    const definition = treeOf(JSON.parse(text)) as Fields;
    for (const type of Object.keys(PUBLIC_URLS)) {
      const channels = definition[`${type}_configs`];
      if (!Array.isArray(channels)) continue;
      for (const [i, channel] of (channels as readonly Value[]).entries()) {
        const found = otherServerWarning(type, channel, global);
        if (found === null) continue;
        const place = `${type}_configs[${i}] of the ${singular(kind)} ${JSON.stringify(name)} of the API`;
        warnings.push(`${place}: ${found.message} (hint: ${found.hint})`);
        if (warnings.length === WARNINGS_MAX) return warnings;
      }
    }
  }
  return warnings;
}
