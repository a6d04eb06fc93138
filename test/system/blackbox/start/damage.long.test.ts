/** One member of three real processes is damaged again and again, and heals each time without help. */

import { rm } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { DAMAGES, filesBelow } from '../../../support/file-damage.ts';
import { lasting } from '../../../support/ports.ts';
import { CONFIG, hasAll, pushed } from '../cluster/put-back.ts';
import { configFile, isReady, scratch, start, together, until } from '../program.ts';

const FILES = [
  /^snapshots.\d+\.ldb/,
  /^snapshots.MANIFEST/,
  /^snapshots.\d+\.log/,
  /^log.\d.*\.log$/,
  /^lock.CURRENT/,
];

/** The damaged member has created the cluster, so its command line names no other member. */
async function cluster() {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const options = { config, dataDir: `${folder}/n1`, flags: await lasting('--peer') };
  let member = await start(options);
  const flags = ['--join', member.addresses.peer];
  const join = (name: string) => start({ config, dataDir: `${folder}/${name}`, name, flags });
  const others = [await join('n2'), await join('n3')] as const;
  await together([member, ...others]);
  const alerts: string[] = [];
  const push = async (): Promise<void> => {
    const name = `A${alerts.length}`;
    await until(async () => (await pushed(others[0], name)) === 200);
    alerts.push(name);
  };
  const healed = async (): Promise<void> => {
    await until(async () => (await isReady(member)) && (await hasAll(member, alerts)));
  };
  const restart = async (meanwhile?: () => Promise<void>): Promise<void> => {
    expect(await member.kill('SIGTERM')).toBe(0);
    await meanwhile?.();
    await push();
    member = await start(options);
    await healed();
  };
  return { dataDir: options.dataDir, member: () => member, others, restart };
}

it.for(Object.entries(DAMAGES))(
  'a member heals when a file is %s',
  { timeout: 600_000 },
  async ([, damage]) => {
    const { dataDir, member, restart } = await cluster();
    // LevelDB writes a table when it opens a folder that has a snapshot.
    await restart();
    for (const pattern of FILES) {
      await restart(async () => {
        const file = (await filesBelow(dataDir)).findLast((each) => pattern.test(each));
        await damage(path.join(dataDir, file ?? `nothing matches ${pattern}`));
      });
    }
    await restart();
    expect(member().log.filter((line) => line.includes('damaged'))).toEqual([]);
  },
);

it(
  'a member that has lost its log and its vote joins as a new node',
  { timeout: 300_000 },
  async () => {
    const { dataDir, member, others, restart } = await cluster();
    await restart(async () => {
      for (const name of ['log', 'acknowledged'])
        await rm(`${dataDir}/${name}`, { recursive: true });
    });
    await member().logged('joins its cluster as a new node');
    await together([member(), ...others]);
  },
);

it(
  'a member whose snapshot store vanishes while it runs heals in the same process',
  { timeout: 300_000 },
  async () => {
    const { dataDir, member, others } = await cluster();
    await rm(`${dataDir}/snapshots`, { recursive: true });
    // The first entry of each minute causes a snapshot.
    await until(async () => {
      await pushed(others[0], `At${Math.floor(Date.now() / 1000)}`);
      return member().log.filter((line) => line.includes('"msg":"listening"')).length === 2;
    });
    await together([member(), ...others]);
    expect(await member().kill('SIGTERM')).toBe(0);
  },
);
