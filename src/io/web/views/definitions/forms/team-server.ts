/** Finds the ntfy server that the team uses, so that a new channel does not send pages to ntfy.sh by accident. */

import { read } from '../../../core/request.ts';
import { listOf, valueAt } from './values.ts';

/**
 * Returns the `api_url` that most ntfy channels of people have. Returns undefined if most use the default server, or if
 * `global` names a server: a channel with its own `api_url` would not inherit the token.
 */
export async function usualNtfyServer(): Promise<string | undefined> {
  const setup = await read('/setup').catch(() => null);
  if (setup?.providers.ntfy) return undefined;
  const people = await read('/definitions/people').catch(() => []);
  const counts = new Map<unknown, number>();
  for (const channel of people.flatMap(({ definition }) => listOf(definition['ntfy_configs']))) {
    const url = valueAt(channel, ['api_url']);
    counts.set(url, (counts.get(url) ?? 0) + 1);
  }
  const [usual] = [...counts].toSorted(([, a], [, b]) => b - a)[0] ?? [];
  // The server masks a URL that has a password, and a mask cannot be copied to another definition.
  return typeof usual === 'string' && /^https?:[^<@]*$/.test(usual) ? usual : undefined;
}
