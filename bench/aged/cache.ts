/** Keeps aged installations under node_modules/.cache, by their options. A node must only ever run on a copy. */

import { createHash } from 'node:crypto';
import { cp, mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { DAY_MS } from '../../src/io/base/lib/time/durations.ts';
import {
  readInstallation,
  writeInstallation,
  type AgedOptions,
  type Installation,
} from '../../src/io/tools/sample/installation.ts';
import { progress } from '../cluster/process.ts';

const CACHE = path.resolve('node_modules/.cache/tocsin-aged');
/** A history that should end now is written again when its end is older than this. */
const AGE_MS_MAX = DAY_MS;
const PROGRESS_MS = 15_000;

/** Returns the cached installation. It is written first if it is missing or outdated, or if `isFresh` is set. */
export async function cachedInstallation(
  options: AgedOptions,
  isFresh: boolean,
): Promise<Installation> {
  const hash = createHash('sha256').update(JSON.stringify(options)).digest('hex');
  const folder = path.join(CACHE, `${options.days}d-${hash.slice(0, 12)}`);
  const cached = isFresh ? null : await readInstallation(folder).catch(() => null);
  const oldestEnd = options.endsAt ?? Date.now() - AGE_MS_MAX;
  if (cached !== null && cached.ledger.endsAt >= oldestEnd) return cached;
  progress(`writing ${folder}`);
  await mkdir(CACHE, { recursive: true });
  const unfinished = await mkdtemp(`${folder}-unfinished-`);
  let shownAt = performance.now();
  try {
    await writeInstallation(unfinished, options, (days) => {
      if (performance.now() - shownAt < PROGRESS_MS) return;
      shownAt = performance.now();
      progress(`${days.toFixed(2)} of ${options.days} days`);
    });
    await rm(folder, { recursive: true, force: true });
    await rename(unfinished, folder);
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
  return readInstallation(folder);
}

/** Copies an installation. Rejects instead of overwriting a file. */
export async function copyInstallation(
  { folder }: Installation,
  target: string,
): Promise<Installation> {
  await cp(folder, target, { recursive: true, force: false, errorOnExist: true });
  return readInstallation(target);
}
