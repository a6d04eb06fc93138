/**
 * Restores a name with slashes in a path of Tocsin's API. Clients escape such a slash, but a proxy may decode it, and
 * merge it with its neighbours. nginx does both if `proxy_pass` has a path.
 */

import type { NodeHandle } from '#base/ports/node.ts';
import type { Config } from '#commands/config/config.ts';
import { DEFINITION_KINDS, KINDS } from '#commands/config/definitions.ts';
import { TOCSIN_API } from '#service/api/operation.ts';
import { OPERATIONS } from '#service/api/operations.ts';
import { itemsIn } from '#state/config/lists.ts';
import { decoded, withMergedSlashes } from '../intakes/paths.ts';

/** The routes with a name in their path. Longer paths come first, so that `/dependents` is not taken as a part of a name. */
const NAMED_ROUTES = OPERATIONS.filter(({ path }) => path.includes('{name}'))
  .toSorted((a, b) => b.path.length - a.path.length)
  .map(({ method, path }) => {
    const [before = '', after = ''] = path.split('{name}');
    const kind = DEFINITION_KINDS.find((each) => before.endsWith(`/${each}/`));
    const rest = new RegExp(`^(.+)(${after.replaceAll(/\{\w+\}/g, '[^/]+')})$`);
    return { method, before, rest, lists: kind === undefined ? [] : KINDS[kind].lists };
  });

/** Returns the function that escapes the slashes of the name in a path. It returns any other path as it is. */
export function nameRestorer(
  prefix: string,
  node: Pick<NodeHandle, 'view'>,
): (method: string, path: string) => string {
  const root = prefix + TOCSIN_API;
  return (asked, path) => {
    if (!path.startsWith(root)) return path;
    const method = asked === 'HEAD' ? 'GET' : asked;
    for (const { before, lists, rest, ...route } of NAMED_ROUTES) {
      if (route.method !== method || !path.startsWith(before, root.length)) continue;
      const [, written, after] = rest.exec(path.slice(root.length + before.length)) ?? [];
      if (written === undefined) continue;
      // Without a slash in the path, a DELETE of `var` must not remove the definition `/var`.
      if (!written.includes('/') && before !== '/schedules/') return path;
      const config = node.view().state.config?.command.config;
      const name = config && knownName(config, lists, decoded([written]));
      // A final slash is more likely a mistake in the URL than a part of a new name.
      if (name === undefined && written.endsWith('/')) return path;
      return root + before + encodeURIComponent(name ?? decoded([written])) + after;
    }
    return path;
  };
}

/** Returns `name` if an item has it, or else the name of the only item that differs from it just by merged slashes. */
function knownName(
  config: Config,
  lists: (typeof NAMED_ROUTES)[number]['lists'],
  name: string,
): string | undefined {
  const items = lists.map((list) => itemsIn(config, list));
  if (items.some((list) => list.some((item) => item.name === name))) return name;
  const merged = withMergedSlashes(name);
  const [found, another] = items.flatMap((list) =>
    list.filter((item) => item.name.includes('/') && withMergedSlashes(item.name) === merged),
  );
  return another === undefined ? found?.name : undefined;
}
