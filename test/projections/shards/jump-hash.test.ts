/** Ownership agrees with carbon-c-relay. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Shard } from '../../../src/commands/config/config.ts';
import { normalSeriesName } from '../../../src/io/base/lib/text/series-name.ts';
import { ownerOf } from '../../../src/projections/fold/state/match/ownership.ts';
import { BASE, configOf } from '../../io/config/reading.ts';
import { hasTool } from '../../support/tools.ts';

const shardOf = (of: readonly string[]): Shard =>
  configOf(`${BASE}shard: {name: ${of[0]}, of: [${of.join()}]}`).shard as Shard;

test('has the owners that carbon-c-relay 3.7.3 gave', () => {
  const shard = shardOf(['c', 'a', 'b']);
  const owners = Array.from({ length: 14 }, (_, i) => ownerOf(shard, `h${i + 1}.x`));
  expect(owners.join('')).toBe('cbbcbbbccbacbc');
  expect(ownerOf(shard, 'h1.x;z=1')).toBe('c');
});

describe.runIf(hasTool('carbon-c-relay'))('the real relay', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relay-'));
  const file = path.join(folder, 'relay.conf');
  afterAll(() => rmSync(folder, { recursive: true }));
  const cluster = (of: readonly string[], portOf: (i: number) => number): string =>
    `cluster s jump_fnv1a_ch ${of.map((name, i) => `127.0.0.1:${portOf(i)}=${name}`).join(' ')};`;

  test.each([
    ['a'],
    ['b', 'a'],
    ['c', 'a', 'B'],
    ['s1', 's10', 's2', 'x-1', 'x.y'],
    ['b', '10', '9'],
    Array.from({ length: 40 }, (_, i) => String((i * 37) % 40)),
  ])('agrees on 3,000 names with the instances %s, …', (...of) => {
    // Bytes over 0x7f have the sign of the relay's processor.
    const words = process.arch === 'x64' ? ['cpu', 'größe', '温度', '🔥'] : ['cpu'];
    const names = Array.from({ length: 3_000 }, (_, i) => `h${i}.${words[i % words.length]}`);
    writeFileSync(file, `${cluster(of, (i) => 2_000 + i)} match * send to s;`);
    const input = names.map((name) => `${name} 1 1\n`).join('');
    const { stdout } = spawnSync('carbon-c-relay', ['-t', '-f', file], { input, encoding: 'utf8' });
    const ports = [...stdout.matchAll(/jump_fnv1a_ch\(s\)\s+127\.0\.0\.1:(\d+)/g)];
    const shard = shardOf(of);
    expect(ports.map(([, port]) => of[Number(port) - 2_000])).toEqual(
      names.map((name) => ownerOf(shard, name)),
    );
  });

  // `-t` neither cleans names nor knows tags.
  test('sends tagged, cleaned and prefixed names to their owners', async () => {
    const of = ['a', 'b', 'c'];
    const texts = of.map(() => '');
    const servers = of.map((_, i) =>
      net.createServer((socket) => socket.on('data', (data) => (texts[i] += String(data)))),
    );
    await Promise.all(servers.map((each) => once(each.listen(0, '127.0.0.1'), 'listening')));
    const socket = path.join(folder, 'in');
    const portOf = (i: number): number =>
      ((servers[i] as net.Server).address() as net.AddressInfo).port;
    writeFileSync(
      file,
      `listen type linemode ${socket} proto unix; ${cluster(of, portOf)}
      match ^carbon\\.relays\\. send to blackhole stop;
      rewrite ^KEY\\.(.+) into \\1;
      match * send to s;`,
    );
    const relay = spawn('carbon-c-relay', ['-f', file], { stdio: 'ignore' });
    onTestFinished(() => {
      relay.kill('SIGKILL');
      for (const each of servers) each.close();
    });
    const names = Array.from({ length: 50 }, (_, i) => [
      `t${i}.x;z=1;a=${i}`,
      `.d${i}..ä%`,
      `KEY.p${i}.x`,
      `KEY.q${i}.x;z=1;a=2`,
    ]).flat();
    const patience = { timeout: 30_000 };
    await vi.waitFor(async () => {
      const sender = net.connect(socket);
      await once(sender, 'connect');
      sender.end(names.map((name) => `${name} 1 1\n`).join(''));
    }, patience);
    await vi.waitFor(() => expect(texts.join('').match(/\n/g)).toHaveLength(200), patience);
    const shard = shardOf(of);
    const strays = texts.flatMap((text, i) =>
      (text.match(/^\S+/gm) ?? []).filter(
        (name) => name.startsWith('KEY') || ownerOf(shard, normalSeriesName(name) ?? '') !== of[i],
      ),
    );
    expect(strays).toEqual([]);
  }, 60_000);
});
