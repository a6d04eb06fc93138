/**
 * The node's side of the history thread: whatever the thread does, each query ends and the node
 * continues.
 */

import { afterEach, describe, expect, it } from 'vitest';
import {
  HISTORY_LIMITS,
  HistoryThread,
} from '../../../../src/io/daemon/app/history/history-thread.ts';
import { laneOf } from '../../../../src/io/daemon/app/history/lanes.ts';
import type { HistoryAnswer } from '../../../../src/io/daemon/http/history-port.ts';
import { HISTORY_PATHS } from '../../../../src/io/service/api/history.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { InstantNode } from '../../../support/instant-node.ts';

/**
 * A thread that answers `/fine`, never answers `/hangs`, exits at `/dies` and fails in the middle
 * at `/breaks`. At `/stalls` it sends only the head, and at `/throws` it reports an error after a part of the answer.
 * At `/works` it never ends, and sends its flag `hasWorked`, so that the test can set the flag.
 */
const PROGRAM = `
import { parentPort } from 'node:worker_threads';
const urls = new Map();
parentPort.on('message', ({ id, kind, query, hasWorked }) => {
  const say = (message) => parentPort.postMessage({ id, ...message });
  if (kind === 'ask') {
    urls.set(id, query.url);
    if (query.url === '/dies') process.exit(1);
    if (query.url !== '/hangs') say({ kind: 'head', status: 200, headers: {} });
    if (query.url === '/works') say({ kind: 'piece', bytes: hasWorked });
    return;
  }
  const url = urls.get(id);
  if (url === undefined || url === '/hangs' || url === '/stalls' || url === '/works') return;
  if (url === '/breaks') process.exit(1);
  say({ kind: 'piece', bytes: new TextEncoder().encode(url) });
  say({ kind: 'end', error: url === '/throws' ? 'unreadable' : undefined });
  urls.delete(id);
});
`;

const closing: HistoryThread[] = [];
afterEach(async () => {
  for (const thread of closing.splice(0)) await thread.close();
});

function open(freeBytes?: () => number) {
  const clock = new HandClock(0);
  const node = new InstantNode(clock);
  const log = (): void => undefined;
  const counted: string[] = [];
  const settings = {
    dataDirectory: '',
    classicNames: false,
    version: '',
  };
  const file = new URL(`data:text/javascript,${encodeURIComponent(PROGRAM)}`);
  const thread = new HistoryThread(file, settings, {
    clock,
    logger: { debug: log, info: log, warn: log, error: log },
    ...(freeBytes === undefined ? {} : { memory: { heapBytes: Infinity, freeBytes } }),
    counters: { historyAsked: (result) => void counted.push(result) },
    present: () => ({
      appliedIndex: 1,
      appliedAt: 0,
      now: 0,
      offsetMs: 0,
      status: node.status(),
      externalUrl: '',
    }),
  });
  closing.push(thread);
  const ask = (url: string, gone = new AbortController()) => thread.ask({ url }, gone.signal);
  return { ask, clock, counted, thread };
}

async function textOf(answer: HistoryAnswer): Promise<string> {
  return answer.ok ? new Response(answer.body).text() : answer.message;
}

describe('a history thread', () => {
  it('is ended when the process runs out of memory, and not started until there is enough', async () => {
    let freeBytes = HISTORY_LIMITS.startBytes;
    const { ask, clock } = open(() => freeBytes);
    const running = ask('/hangs');
    freeBytes = 0;
    clock.advance(HISTORY_LIMITS.memoryMs);
    expect(await textOf(await running)).toContain('memory limit');
    expect(await textOf(await ask('/a'))).toContain('memory limit');
    freeBytes = HISTORY_LIMITS.startBytes;
    expect(await textOf(await ask('/b'))).toBe('/b');
  });

  it('answers one query after the other', async () => {
    const { ask, counted } = open();
    const answers = await Promise.all(
      ['/a', '/b', '/c'].map(async (url) => textOf(await ask(url))),
    );
    expect(answers).toEqual(['/a', '/b', '/c']);
    expect(counted).toEqual(['answered', 'answered', 'answered']);
  });

  it('answers views, plots and tools while the lane of earlier states is full', async () => {
    const { ask } = open();
    for (let i = 0; i <= HISTORY_LIMITS.waiting; i++) void ask('/hangs');
    const { output, readings, timeline } = HISTORY_PATHS;
    for (const url of [`${timeline}?quick=true`, readings, output])
      expect(await textOf(await ask(url))).toBe(url);
  });

  it('gives explain, noise and replay a lane each, so that none waits for the others', () => {
    const lanes = ['explain', 'noise', 'replay'].map((tool) =>
      laneOf({ url: `${HISTORY_PATHS.output}?arg=${tool}&arg=--full` }),
    );
    expect(new Set(lanes).size).toBe(3);
  });

  it('neither waits for a background query nor counts it', async () => {
    const { ask, counted, thread } = open();
    const gone = new AbortController();
    const background = thread.ask({ url: '/hangs', isBackground: true }, gone.signal);
    expect(await textOf(await ask('/fine'))).toBe('/fine');
    gone.abort();
    expect(await background).toMatchObject({ ok: false });
    expect(counted).toEqual(['answered']);
  });

  it('does not let an answer that ends in an error look complete', async () => {
    await expect(textOf(await open().ask('/throws'))).rejects.toThrow('unreadable');
  });

  it('that exits fails its query, and a new thread answers the next one', async () => {
    const { ask } = open();
    expect(await ask('/dies')).toMatchObject({ ok: false, status: 503 });
    expect(await textOf(await ask('/fine'))).toBe('/fine');
    await expect(textOf(await ask('/breaks'))).rejects.toThrow();
    expect(await textOf(await ask('/fine'))).toBe('/fine');
  });

  it('that does not stop after its client has disconnected is terminated', async () => {
    const { ask, clock, counted } = open();
    const gone = new AbortController();
    const left = ask('/hangs', gone);
    const next = ask('/fine');
    gone.abort();
    expect(await left).toMatchObject({ ok: false });
    clock.advance(HISTORY_LIMITS.cancelMs);
    expect(await textOf(await next)).toBe('/fine');
    expect(counted).toEqual(['given up', 'answered']);
  });

  it('that ends after a while without queries does not fail the next one', async () => {
    const { ask, clock } = open();
    expect(await textOf(await ask('/fine'))).toBe('/fine');
    clock.advance(HISTORY_LIMITS.idleMs);
    expect(await textOf(await ask('/fine'))).toBe('/fine');
  });

  it('that reaches its time limit in an answer does not let the answer look complete', async () => {
    const { ask, clock } = open();
    const begun = await ask('/stalls');
    clock.advance(HISTORY_LIMITS.queryMs);
    await expect(textOf(begun)).rejects.toThrow('use a shorter range');
  });

  it('lets a followed query run for as long as it works, and ends it when it stays stuck', async () => {
    const { clock, thread } = open();
    const states: string[] = [];
    const gone = new AbortController().signal;
    const answer = await thread.ask({ url: '/works' }, gone, (state) => states.push(state));
    const reader = answer.body.getReader();
    const { value: hasWorked } = await reader.read();

    for (let ms = 0; ms < 2 * HISTORY_LIMITS.queryMs; ms += 2_000) {
      Atomics.store(hasWorked, 0, 1);
      clock.advance(2_000);
    }
    expect(new Set(states)).toEqual(new Set(['waiting', 'working']));

    clock.advance(3 * HISTORY_LIMITS.stuckMs);
    expect(states.at(-1)).toBe('stuck');
    clock.advance(2 * HISTORY_LIMITS.queryMs);
    await expect(reader.closed).rejects.toThrow('no progress for 300 s');
  });

  it('lets a patient query wait until it has its turn', async () => {
    const { ask, clock, thread } = open();
    void ask('/hangs');
    const waiting = thread.ask({ url: '/fine', isPatient: true }, new AbortController().signal);
    clock.advance(HISTORY_LIMITS.queryMs + HISTORY_LIMITS.cancelMs);
    expect(await textOf(await waiting)).toBe('/fine');
  });

  it('has a bounded queue with a time limit', async () => {
    const { ask, clock } = open();
    void ask('/hangs');
    const waiting = Array.from({ length: HISTORY_LIMITS.waiting }, () => ask('/fine'));
    expect(await ask('/fine')).toMatchObject({ ok: false, status: 429 });
    clock.advance(HISTORY_LIMITS.waitMs);
    for (const answer of await Promise.all(waiting)) expect(answer).toMatchObject({ status: 503 });
  });
});
