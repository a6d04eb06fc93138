/**
 * Each part of a data directory is restored from an older copy while the other parts are current,
 * with real processes. The node then either refuses to start, with the reason, or heals; nothing
 * acknowledged is lost.
 */

import { cp, rm } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { longIt } from '../../../support/long.ts';
import { thorough } from '../../../support/thorough.ts';
import { configFile, isReady, refused, scratch, start, until } from '../program.ts';
import { CONFIG, hasAll, pushed, said, threeMembers, TIMEOUT_MS } from './put-back.ts';

/** The whole directory, in which the one part is replaced. */
const PARTS = thorough(['log', 'snapshots', 'node.json', 'acknowledged', '.'], ['log']);

longIt('parts of a member of a cluster', { timeout: TIMEOUT_MS }, async () => {
  const { folder, founder, options, ...started } = await threeMembers();
  let { member } = started;
  const acknowledged: string[] = [];
  const push = async (prefix: string): Promise<void> => {
    for (let i = 0; i < 5; i++) {
      const response = await pushed(founder, `${prefix}-${i}`);
      if (response === 200) acknowledged.push(`${prefix}-${i}`);
    }
  };
  for (const part of PARTS) {
    await push(`before-${part}`);
    await until(() => hasAll(member, acknowledged));
    // An orderly stop takes a snapshot.
    await member.kill('SIGTERM');
    await rm(path.join(folder, 'copy'), { recursive: true, force: true });
    await cp(options.dataDir, path.join(folder, 'copy'), { recursive: true });
    member = await start(options);
    await until(() => isReady(member));
    await push(`after-${part}`);
    await until(() => hasAll(member, acknowledged));
    await member.kill(part === 'snapshots' ? 'SIGTERM' : 'SIGKILL');

    await rm(path.join(options.dataDir, part), { recursive: true, force: true });
    await cp(path.join(folder, 'copy', part), path.join(options.dataDir, part), {
      recursive: true,
    });
    member = await start(options);
    if (part === '.') {
      // The other members know this incarnation from another process: they log it and accept
      // nothing from the node.
      await until(() => said(founder, 'two processes have the identity of node n2'));
      await until(() => said(member, 'data folder is older than what this node has acknowledged'));
      expect(await member.kill('SIGKILL')).toBeNull();
      // The next start has a new incarnation: the leader sends the missing entries.
      member = await start(options);
    }
    await until(async () => (await isReady(member)) && (await hasAll(member, acknowledged)));
    if (part === 'log') expect(said(member, 'log damaged: quarantined')).toBe(true);
    if (part === 'log' || part === '.') {
      await until(() => said(member, 'healed: this node votes again'));
    }
    if (part === 'node.json') expect(said(member, 'node.json recreated')).toBe(true);
    // The founder may follow by now, and apply a moment later.
    await until(() => hasAll(founder, acknowledged));
  }
});

test('parts of a single node', { timeout: TIMEOUT_MS }, async () => {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  for (const part of PARTS.filter((each) => each !== '.')) {
    const options = { config, dataDir: path.join(folder, `alone-${part}`) };
    let daemon = await start(options);
    expect(await pushed(daemon, 'before')).toBe(200);
    await daemon.kill('SIGTERM');
    await cp(options.dataDir, path.join(folder, `copy-${part}`), { recursive: true });
    daemon = await start(options);
    expect(await pushed(daemon, 'after')).toBe(200);
    await daemon.kill('SIGKILL');
    await rm(path.join(options.dataDir, part), { recursive: true, force: true });
    const from = path.join(folder, `copy-${part}`, part);
    await cp(from, path.join(options.dataDir, part), { recursive: true });
    if (part === 'log') {
      const result = await refused(options);
      expect(result).toMatchObject({ code: 5 });
      expect(result.stderr).toMatch(/is shorter now|is missing/);
      continue;
    }
    daemon = await start(options);
    expect(await hasAll(daemon, ['before', 'after'])).toBe(true);
    await daemon.kill('SIGKILL');
  }
});
