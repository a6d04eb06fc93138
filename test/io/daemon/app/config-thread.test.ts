/**
 * The node's side of the thread that reads configurations: whatever the thread does, each question
 * ends and the node continues.
 */

import { afterEach, describe, expect, it } from 'vitest';
import {
  CONFIG_THREAD_LIMITS,
  ConfigThread,
} from '../../../../src/io/daemon/app/config/config-thread.ts';
import { HandClock } from '../../../support/hand-clock.ts';

/**
 * A thread that numbers its answers, fails to answer `fails`, and exits at `dies`.
 */
const PROGRAM = `
import { parentPort } from 'node:worker_threads';
let count = 0;
parentPort.on('message', (request) => {
  const about = request.about.trim();
  if (about === 'dies') process.exit(1);
  parentPort.postMessage(about === 'fails' ? { error: 'no' } : { value: about + ++count });
});
`;

const closing: ConfigThread[] = [];
afterEach(async () => {
  for (const thread of closing.splice(0)) await thread.close();
});

/** Returns a text that is too long for the main thread. */
const long = (text: string): string => text.padEnd(CONFIG_THREAD_LIMITS.shortTextMax + 1);

function open() {
  const clock = new HandClock(0);
  const program = new URL(`data:text/javascript,${encodeURIComponent(PROGRAM)}`);
  const thread = new ConfigThread(program, clock);
  closing.push(thread);
  return { clock, thread };
}

describe('a configuration thread', () => {
  it('answers one question after the other, and the same one once for all who wait', async () => {
    const { thread } = open();
    // The first one is being answered when the second one comes.
    const asked = ['a', 'a', 'b', 'a'].map((about) => thread.ask('redact', long(about)));
    expect(await Promise.all(asked)).toEqual(['a1', 'a2', 'b3', 'a2']);
  });

  it('is not asked about a short text, unless that text has an anchor', async () => {
    const { thread } = open();
    expect(await thread.ask('redact', 'api_key: abcdef')).toBe('api_key: <secret>');
    expect(await thread.ask('redact', '&a')).toBe('&a1');
  });

  it('is not asked to redact the text that the node has redacted at its start', async () => {
    const { thread } = open();
    const source = long('api_key: abcdef');
    await thread.redactAhead(source);
    expect((await thread.ask('redact', source)).trim()).toBe('api_key: <secret>');
    expect(await thread.ask('alertmanager', source)).toBe('api_key: abcdef1');
    expect(await thread.ask('redact', long('a'))).toBe('a2');
  });

  it('that exits or fails rejects its question, and the next one is answered', async () => {
    const { thread } = open();
    const asked = ['dies', 'fails', 'a'].map((about) => thread.ask('redact', long(about)));
    expect(await Promise.allSettled(asked)).toMatchObject([
      { reason: { message: 'failed to read the configuration: worker thread exited' } },
      { reason: { message: 'no' } },
      { value: 'a1' },
    ]);
  });

  it('ends after a while without questions, and starts again for the next one', async () => {
    const { clock, thread } = open();
    expect(await thread.ask('redact', long('a'))).toBe('a1');
    clock.advance(CONFIG_THREAD_LIMITS.idleMs);
    expect(await thread.ask('redact', long('a'))).toBe('a1');
  });
});
