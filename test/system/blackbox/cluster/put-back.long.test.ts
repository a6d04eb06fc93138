/** The data directory of a real member is restored from a copy that the others cannot tell by its incarnation. */

import { cp, rm } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { isReady, start, until } from '../program.ts';
import { hasAll, pushed, said, threeMembers, TIMEOUT_MS } from './put-back.ts';

test(
  'the whole folder of a member, copied during its current start',
  { timeout: TIMEOUT_MS },
  async () => {
    const { folder, founder, options, ...started } = await threeMembers();
    let { member } = started;
    expect(await pushed(founder, 'before')).toBe(200);
    await until(() => hasAll(member, ['before']));
    // Like a snapshot of the file system: its parts are consistent with one another.
    await member.kill('SIGKILL');
    await cp(options.dataDir, path.join(folder, 'copy'), { recursive: true });
    member = await start(options);
    await member.kill('SIGKILL');
    member = await start(options);
    await until(() => isReady(member));
    expect(await pushed(founder, 'after')).toBe(200);
    await until(() => hasAll(member, ['after']));
    await member.kill('SIGKILL');

    // Everything except the incarnation, so that the others do not know the process.
    for (const part of ['log', 'snapshots', 'acknowledged']) {
      await rm(path.join(options.dataDir, part), { recursive: true, force: true });
      await cp(path.join(folder, 'copy', part), path.join(options.dataDir, part), {
        recursive: true,
      });
    }
    member = await start(options);
    await until(() => said(member, 'data folder is older than what this node has acknowledged'));
    await until(() => said(member, 'healed: this node votes again'));
    await until(() => hasAll(member, ['before', 'after']));
  },
);
