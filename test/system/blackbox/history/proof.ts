/** What the replay tool and the snapshot commands must show of a node that has stopped. */

import { expect } from 'vitest';
import { tocsin } from '../program.ts';

/** Expects that a replay reaches the root hash of each snapshot, and that the last snapshot has these alerts. */
export async function expectProvenHistory(
  dataDir: string,
  alertNames: readonly string[],
): Promise<void> {
  const replay = await tocsin('replay', dataDir);
  expect(replay.stderr).toMatch(/\b([1-9]\d*) of \1 root hashes match/);
  expect(replay.code).toBe(0);

  const snapshot = await tocsin('snapshot', 'show', dataDir, '-o', 'json');
  expect(snapshot.code).toBe(0);
  for (const name of alertNames) expect(snapshot.stdout).toContain(`"${name}"`);
}
