/** Clusters for tests of the peer port, and frames of every kind to send there. */

import { rename, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { blockOf } from '../../../../src/io/daemon/net/blocks.ts';
import { encodeHello, frameTag, type PeerHello } from '../../../../src/io/daemon/net/hello.ts';
import { encodeFrame, type Frame } from '../../../../src/io/daemon/node/consensus/wire.ts';
import { EMPTY_CONFIG } from '../../../../src/raft/confchange.ts';
import { TERM_LIMIT } from '../../../../src/raft/guard.ts';
import type { Message } from '../../../../src/raft/types.ts';
import { lasting } from '../../../support/ports.ts';
import { configFile, scratch, start, together, type Daemon } from '../program.ts';

export const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
export const OLD = 'the old secret of this cluster';

interface Site {
  readonly start: (name: string, ...flags: readonly string[]) => Promise<Daemon>;
  readonly file: (name: string, text: string) => Promise<string>;
}

export async function site(): Promise<Site> {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  return {
    start: (name, ...flags) => start({ config, dataDir: `${folder}/${name}`, name, flags }),
    file: async (name, text) => {
      // A running node looks at its secret every few seconds, and must not find half a file.
      await writeFile(`${folder}/${name}.new`, text, { mode: 0o600 });
      await rename(`${folder}/${name}.new`, `${folder}/${name}`);
      return `${folder}/${name}`;
    },
  };
}

export async function three(at: Site, ...flags: readonly string[]): Promise<Daemon[]> {
  const n1 = await at.start('n1', ...flags, ...(await lasting('--peer')));
  const join = ['--join', n1.addresses.peer, ...flags];
  const daemons = [n1];
  for (const name of ['n2', 'n3']) {
    daemons.push(await at.start(name, ...join, ...(await lasting('--peer'))));
  }
  await together(daemons);
  return daemons;
}

export async function push(daemons: readonly Daemon[], alertname: string): Promise<void> {
  for (const daemon of daemons) {
    const answer = await daemon.post('/api/v2/alerts', [{ labels: { alertname } }]);
    expect(answer.status).toBe(200);
  }
}

// ---------------------------------------------------------------------------------------------
// Non-members and wrong data, at a port without a secret

export interface Status {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly role: string;
  readonly term: number;
  readonly lastIndex: number;
}

export const statusOf = async (daemon: Daemon): Promise<Status> =>
  (await daemon.get('/tocsin/v1/status')) as Status;

/**
 * Sends a hello as `from`, and then these bytes; resolves when the other side closes the
 * connection.
 */
export function say(
  daemon: Daemon,
  hello: PeerHello,
  blocks: readonly Uint8Array[],
): Promise<void> {
  const [host = '', port = ''] = daemon.addresses.peer.split(':');
  const socket = connect(Number(port), host);
  return new Promise((resolve) => {
    socket.on('error', () => undefined);
    socket.on('close', () => resolve());
    socket.on('data', () => undefined);
    socket.write(encodeHello({ kind: 'peer', ...hello }));
    for (const block of blocks) socket.write(block);
    setTimeout(() => socket.destroy(), 60);
  });
}

export const STRANGER = '00000000-0000-4000-8000-000000000001';
export const LAST_TERM = 2 ** 48 - 1;

function messagesOf(from: string, to: string, { term, lastIndex }: Status): readonly Message[] {
  const data = new Uint8Array([1, 2, 3]);
  const passage = { from, to };
  return [term, term + 1, LAST_TERM].flatMap((named): readonly Message[] => {
    const envelope = { ...passage, term: named };
    const last = { lastIndex: lastIndex + 100, lastTerm: named - 1 };
    const at = { prevIndex: lastIndex, prevTerm: term, commit: lastIndex };
    return [
      { type: 'heartbeat', ...envelope, commit: lastIndex, round: 0 },
      { type: 'heartbeatReply', ...envelope, round: 1_000_000 },
      { type: 'vote', ...envelope, ...last, transfer: true },
      { type: 'voteReply', ...envelope, granted: true },
      { type: 'preVote', ...envelope, ...last },
      { type: 'preVoteReply', ...envelope, granted: true },
      { type: 'timeoutNow', ...envelope },
      { type: 'readIndex', ...envelope, readId: 1 },
      { type: 'readIndexReply', ...envelope, readId: 1, index: 9, lastIndex: 9 },
      { type: 'append', ...envelope, ...at, entries: [] },
      {
        type: 'append',
        ...envelope,
        ...at,
        entries: [{ term: named, index: lastIndex + 1, type: 'command', data }],
      },
      {
        type: 'append',
        ...envelope,
        prevIndex: 0,
        prevTerm: 0,
        commit: 1,
        entries: [{ term: named, index: 1, type: 'config', data }],
      },
      {
        type: 'appendReply',
        ...envelope,
        ok: true,
        index: lastIndex + 1_000,
        hintIndex: 0,
        hintTerm: 0,
        lost: false,
      },
      {
        type: 'snapshot',
        ...envelope,
        snapshot: {
          index: lastIndex + 1_000,
          term,
          config: { index: 1, confState: { ...EMPTY_CONFIG, voters: [from] } },
        },
      },
    ];
  });
}

const hash = 'ab'.repeat(32);

export function framesOf(from: string, to: string, status: Status): readonly Frame[] {
  const bytes = new Uint8Array([0x91, 1]);
  const index = status.lastIndex;
  return [
    ...messagesOf(from, to, status).map((message): Frame => ({
      kind: 'raft',
      messages: [message],
    })),
    { kind: 'forward', sequence: 1, settledBelow: 1, batch: bytes },
    {
      kind: 'forwarded',
      incarnation: 1,
      sequence: 1,
      result: 'ok',
      index,
      at: 1,
      message: '',
    },
    { kind: 'ask', ref: 1, request: { op: 'remove', node: to } },
    { kind: 'ask', ref: 2, request: { op: 'transfer', node: null } },
    { kind: 'answer', ref: 1, code: 'ok', message: '' },
    { kind: 'offer', manifest: bytes },
    { kind: 'want', index, hashes: [hash], missing: 1, total: 1 },
    { kind: 'chunks', index, chunks: [{ hash, bytes }] },
    { kind: 'part', index, hash, size: 2 ** 40, offset: 0, bytes },
    { kind: 'wantPart', index, hash, offset: 2 ** 40 },
    { kind: 'wantJournal', ref: 1, from: 1, to: 2 ** 40, sinceAt: 0, offset: 0 },
    { kind: 'journal', ref: 1, from: 1, size: 2 ** 40, bytes },
    { kind: 'wantOlderLog', ref: 1, query: '{"what":"segment","index":1}', offset: 0 },
    { kind: 'olderLog', ref: 1, size: 2 ** 40, bytes },
    { kind: 'have', index },
    { kind: 'gone', index },
    { kind: 'root', index, root: hash },
    { kind: 'time', at: 1, offsetMs: 1_000_000 },
    { kind: 'fitnessRequest', round: 1, integrations: ['team/webhook[0]', 'nobody/webhook[9]'] },
    {
      kind: 'fitnessReport',
      round: 1,
      syncMs: Number.MAX_SAFE_INTEGER,
      lagMs: 0,
      descriptorsFree: 0,
      unreachable: ['nobody/webhook[9]'],
      lastTransfer: { term: 2 ** 48, tries: 1, agoMs: 0 },
      heapPercent: Number.MAX_SAFE_INTEGER,
    },
    { kind: 'held', term: TERM_LIMIT - 1, index: index + 1_000 },
    { kind: 'members', members: [{ node: 'nobody', lag: null, silentMs: 2 ** 50 }] },
    { kind: 'recall' },
    { kind: 'recalled', incarnation: 1, term: TERM_LIMIT - 1, index: index + 1_000 },
  ];
}

let nonces = 0;

export function helloFrom(from: string, to: Status, incarnation: number): PeerHello {
  return {
    clusterId: to.clusterId,
    nodeId: from,
    name: 'nobody',
    incarnation,
    nonce: `nonce ${nonces++}`,
    to: to.nodeId,
    channel: 'control',
    address: '127.0.0.1:9',
  };
}

/** A frame that fits the connection of `hello`, as it is or with some of its bytes changed. */
export function blockFor(
  hello: PeerHello,
  frame: Frame,
  changes: readonly (readonly [number, number])[],
) {
  const sender = { ...hello };
  const bytes = Uint8Array.from(encodeFrame(sender, hello.to, Date.now(), frame));
  for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
  return blockOf(frameTag(hello), bytes);
}

const changesOf = fc.array(fc.tuple(fc.nat(400), fc.nat(255)), { minLength: 1, maxLength: 4 });

/** Frames of every kind, whole and mutated, from a node that belongs and from one that does not. */
export async function attack(
  daemon: Daemon,
  from: string,
  rounds: number,
  seed: number,
): Promise<void> {
  const to = await statusOf(daemon);
  const frames = framesOf(from, to.nodeId, to);
  for (const frame of frames) {
    const hello = helloFrom(from, to, 1_000);
    await say(daemon, hello, [blockFor(hello, frame, [])]);
  }
  for (const changes of await fc.sample(fc.array(changesOf, { maxLength: 20 }), {
    numRuns: rounds,
    seed,
  })) {
    const hello = helloFrom(from, to, 1_000);
    const blocks = changes.map((each, i) => {
      return blockFor(hello, frames[(i * 7 + each.length) % frames.length] as Frame, each);
    });
    await say(daemon, hello, blocks);
  }
}

export const ROUNDS = Number(process.env['TOCSIN_FUZZ_ROUNDS'] ?? 15);
