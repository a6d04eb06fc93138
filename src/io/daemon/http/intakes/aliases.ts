/** Finds the alert that an action of Opsgenie's API means, if a proxy has merged the slashes of the alias in the path. */

import type { NodeHandle } from '#base/ports/node.ts';
import type { OpsgenieAction } from '#connectors/intakes/opsgenie.ts';
import { openAlertKey } from '#state/config/intakes.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get, pagesOf } from '#state/store/table.ts';
import type { RequestWork } from '../server/request-work.ts';
import { withMergedSlashes, type ActionInPath } from './paths.ts';

/**
 * Returns the action with the alias of an open alert. A proxy turns the alias `/var/log` into `var/log`, and
 * `https://shop/` into `https:/shop`. The alias stays as it is if the path shows no sign of such a proxy, if an open
 * alert has the alias, or if several alerts would fit.
 */
export async function withRestoredAlias(
  node: NodeHandle,
  work: RequestWork,
  intake: string,
  { hasRawSlash, ...about }: ActionInPath,
): Promise<OpsgenieAction> {
  const alias = about.alias.trim();
  const isOpen = (): boolean =>
    get(node.view().state.intakeAlerts, openAlertKey(intake, alias)) !== undefined;
  if (!hasRawSlash || isOpen() || alias !== withMergedSlashes(alias)) return about;
  // A follower may not have applied the trigger yet. If it cannot catch up, the commit reports that.
  if (!node.isServing()) await node.linearizableRead();
  if (isOpen()) return about;
  const [found, another] = await work.steps(idsThatMergeTo(node, intake, alias));
  return found === undefined || another !== undefined ? about : { ...about, alias: found };
}

function* idsThatMergeTo(node: NodeHandle, intake: string, alias: string): Interruptible<string[]> {
  const start = openAlertKey(intake, '');
  const ids: string[] = [];
  for (const { keys } of pagesOf(node.view().state.intakeAlerts)) {
    for (const key of keys) {
      if (!key.includes('/', start.length) || !key.startsWith(start)) continue;
      const id = key.slice(start.length);
      if (withMergedSlashes(id) === alias) ids.push(id);
    }
    yield;
  }
  return ids;
}
