/**
 * Computes the size of the imported notifications, which `max_alerts` limits. Each notification counts as 1, and so
 * does each alert that it names. The sum is cached per page, so a later call reads only the pages that changed.
 */

import type { Imported } from '#commands/notifications/imported.ts';
import { importedKey } from '#fold/alerting/notifications/imported.ts';
import type { State } from '#state/state.ts';
import type { RowPage } from '#state/store/row-page.ts';
import { get } from '#state/store/table.ts';
import type { ImportedGroup, ImportedNotification } from '#state/tables/imported.ts';

const ofPages = new WeakMap<object, number>();

export function importedSize({ imported }: State): number {
  let size = 0;
  for (const directory of Object.values(imported.directories)) {
    for (const page of Object.values(directory)) size += sizeOfPage(page);
  }
  return size;
}

/** Returns how much `command` adds to that size. A repeated import adds 0. */
export function importedGrowth({ imported }: State, command: Imported): number {
  const before = get(imported, importedKey(command.receiver, command.group))?.notified;
  let growth = 0;
  for (const each of command.notified) {
    const known = before?.[each.integration];
    if (known === undefined) growth += sizeOf(each);
    else if (each.at > known.at) growth += Math.max(0, sizeOf(each) - sizeOf(known));
  }
  return growth;
}

function sizeOfPage(page: RowPage<ImportedGroup>): number {
  const size =
    ofPages.get(page) ??
    page.rows
      .flatMap(({ notified }) => Object.values(notified))
      .reduce((sum, each) => sum + sizeOf(each), 0);
  ofPages.set(page, size);
  return size;
}

function sizeOf({ firing, resolved }: ImportedNotification): number {
  return 1 + firing.length + resolved.length;
}
