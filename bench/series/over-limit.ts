/**
 * Runs the real program on a data directory with more series names than a `Map` can hold. A build without `max_series`
 * could have left such a directory. The program must start, refuse a new name, accept a known name, and restart from
 * its snapshot.
 *
 * The configuration has a `missing` check, so that folding it visits all series.
 */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { brotliCompressor } from '../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import { createRealDisk } from '../../src/io/storage/disk/real-disk.ts';
import { encodeBatch } from '../../src/log/codec.ts';
import { openLog } from '../../src/log/open-log.ts';
import { startNode, type Member, type NodeFiles } from '../cluster/members.ts';
import { inScratch, kill, progress, until } from '../cluster/process.ts';

const SERIES = Number(process.env['SERIES'] ?? 2 ** 24 + 65_536);
const NAMES_PER_ENTRY = 65_536;
const NODE = 'n1';

const CONFIG = `
max_series: 1000
route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: Gone, series: 'probe.*', missing: 1h}]
`;

export function overLimit(): Promise<void> {
  return inScratch(async (folder) => {
    const config = path.join(folder, 'tocsin.yml');
    await writeFile(config, CONFIG);
    await writeLog(path.join(folder, NODE, 'log'));
    progress(`the log has ${SERIES} names`);
    const files = { folder, config, nodeFlags: ['--max-old-space-size=12288'] };
    console.log('START FROM   SERIES     READY S   NEW NAME   KNOWN NAME   PEAK MIB');
    const first = await measure('log', files);
    // It takes a snapshot when it stops.
    first.child.kill('SIGTERM');
    await once(first.child, 'exit');
    await kill((await measure('snapshot', files)).child);
  });
}

async function writeLog(directory: string): Promise<void> {
  const opened = await openLog(
    { clusterId: 'bench', nodeId: 'bench', create: true },
    { disk: await createRealDisk({ directory }), digest: nodeDigest, compressor: brotliCompressor },
  );
  if (!opened.ok) throw new Error(opened.refusal.message);
  for (let from = 0, index = 1; from < SERIES; from += NAMES_PER_ENTRY, index++) {
    const length = Math.min(NAMES_PER_ENTRY, SERIES - from);
    const names = Array.from({ length }, (_, i) => nameOf(from + i));
    const ids = Int32Array.from(names, (_, i) => -1 - i);
    const values = new Float64Array(length);
    const commands = [{ kind: 'observe', source: 'bench', names, ids, values }] as const;
    const data = encodeBatch({ at: Date.now(), commands });
    const hardState = { term: 1, vote: null, commit: index };
    await opened.log.append({ entries: [{ term: 1, index, type: 1, data }], hardState });
  }
  await opened.log.close();
}

function nameOf(id: number): string {
  return `h${id.toString(36)}`;
}

async function measure(from: string, files: NodeFiles): Promise<Member> {
  const beganMs = performance.now();
  const member = await startNode(files, NODE, []);
  const hasEnded = (): boolean => (member.child.exitCode ?? member.child.signalCode) !== null;
  await until(async () => hasEnded() || (await fetch(`${member.url}/-/ready`)).ok, 250);
  if (hasEnded()) throw new Error(`the node ended after its start from the ${from}`);
  const readySeconds = (performance.now() - beganMs) / 1_000;
  // The limit holds once the leader has switched to the present version of the fold.
  let tries = 0;
  await until(async () => (await post(member, `new.n${tries++}`)) === 429, 250);
  const known = await post(member, nameOf(SERIES - 1));
  const series = await member.metric('tocsin_series');
  const snapshotIndex = await member.metric('tocsin_snapshot_index');
  const status = readFileSync(`/proc/${member.child.pid}/status`, 'utf8');
  const peakMib = Math.round(Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1_024);
  const cells = [from, series, readySeconds.toFixed(0), 429, known, peakMib];
  const widths = [13, 11, 10, 11, 13, 0];
  console.log(cells.map((cell, i) => String(cell).padEnd(widths[i] ?? 0)).join(''));
  const figures = { from, series, readySeconds, known, snapshotIndex, peakMib };
  console.log(JSON.stringify({ bench: 'series-over-limit', ...figures }));
  if (known !== 200 || series < SERIES) process.exitCode = 1;
  return member;
}

async function post({ url }: Member, series: string): Promise<number> {
  const body = JSON.stringify({ readings: [{ series, value: 1 }] });
  const answer = await fetch(`${url}/tocsin/v1/observations`, { method: 'POST', body });
  await answer.arrayBuffer();
  return answer.status;
}
