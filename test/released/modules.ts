/** Imports modules from another build, in which they may stand in other folders than today. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

/** For today's path of a module, its paths in releases. All paths are below `dist`, and have no extension. */
const RELEASED_PATHS: Readonly<Record<string, readonly string[]>> = {
  'io/daemon/node/node': ['io/node/node'],
  'io/daemon/node/storage/open': ['io/node/storage/open'],
  'io/storage/snapshots/root': ['io/snapshots/root'],
  'io/storage/snapshots/store': ['io/snapshots/store'],
  'projections/fold/projection': ['projections/projection'],
  'projections/fold/state/initial': ['projections/initial'],
  'projections/fold/state/reducers': ['projections/reducers'],
  'projections/fold/state/tables/snapshot-pages': [
    'projections/snapshot-pages',
    'projections/store/snapshot-pages',
    'projections/tables/snapshot-pages',
  ],
  'projections/fold/state/transaction': ['projections/transaction'],
};

/** Returns the exports of all named modules of the build in `dist`, in one object. Name each module by today's path. */
export async function importFromBuild<Exports>(
  dist: string,
  names: readonly string[],
): Promise<Exports> {
  const modules = names.map((name) => {
    const file = [name, ...(RELEASED_PATHS[name] ?? [])]
      .map((each) => path.resolve(dist, `${each}.js`))
      .find((each) => existsSync(each));
    if (file === undefined)
      throw new Error(`${dist} has no ${name}; add its path to RELEASED_PATHS`);
    return import(pathToFileURL(file).href);
  });
  return Object.assign({}, ...(await Promise.all(modules))) as Exports;
}
