/** Which configuration a cluster has after its members have started with a new release. */

import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { PROGRAM, until, type Daemon } from '../system/blackbox/program.ts';
import { lastReleaseBuild } from './builds.ts';
import { Cluster } from './cluster.ts';

const TODAY = PROGRAM[1] as string;

function fileWith(check: string): string {
  return `
route: {receiver: team}
receivers: [{name: team}]
delivery_failures: {receiver: team}
checks: [{name: ${check}, series: 'app.errors', above: 1}]
`;
}

async function hasCheck(daemon: Daemon, name: string): Promise<boolean> {
  return JSON.stringify(await daemon.get('/tocsin/v1/checks')).includes(`"${name}"`);
}

it(
  'an upgrade applies the file of a member only if the member has not missed a reload',
  { timeout: 300_000 },
  async ({ skip }) => {
    const cluster = await Cluster.create(await lastReleaseBuild(skip), 3, fileWith('First'));
    const member = (i: number) => cluster.daemons[i] as Daemon;
    await writeFile(cluster.config, fileWith('Reloaded'));
    await until(async () => (await member(0).post('/-/reload', {})).ok);

    await writeFile(cluster.config, fileWith('First'));
    await cluster.replace(1, TODAY, 'SIGTERM');

    await member(1).logged('this file is not applied');
    expect(await hasCheck(member(1), 'Reloaded')).toBe(true);

    await writeFile(cluster.config, fileWith('EditedForTheUpgrade'));
    await cluster.replace(0, TODAY, 'SIGTERM');

    await until(() => hasCheck(member(1), 'EditedForTheUpgrade'));
  },
);
