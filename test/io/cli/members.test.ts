/**
 * `tocsin members` against the real HTTP server: lists members, removes them, transfers leadership.
 */

import { describe, expect, test } from 'vitest';
import { membersCommand } from '../../../src/io/cli/client/members.ts';
import { openHarness } from '../daemon/http/harness.ts';
import { Captured } from './recording.ts';

async function members(harness: { url: string }, ...args: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured();
  let code = -1;
  const io = { stdout, stderr, finish: (exit: number) => void (code = exit) };
  await membersCommand(io).parseAsync([...args, '--url', harness.url, '--timeout', '1m'], {
    from: 'user',
  });
  return { code, lines: stdout.lines, talk: stderr.text };
}

describe('tocsin members', () => {
  test('lists the members as the leader sees them', async () => {
    const { code, lines } = await members(await openHarness(), 'list');
    expect(lines[0]).toMatch(/^NAME +ROLE +LAG +HEARD +CLOCK +PEER +HTTP +NODE ID$/);
    expect(lines[1]).toMatch(
      /^n1 +leader +- +- +0 ms +127\.0\.0\.1:9094 +127\.0\.0\.1:\d+ +node-1$/,
    );
    expect(code).toBe(0);
  });

  test('removes a member by its name, and confirms it', async () => {
    const harness = await openHarness();
    const { code, talk } = await members(harness, 'remove', 'n1');
    const actor = { kind: 'address', name: '127.0.0.1' };
    expect(harness.node.changes).toEqual([{ op: 'remove', node: 'node-1', actor }]);
    expect(talk).toBe('done\n');
    expect(code).toBe(0);
  });

  test('transfers leadership to the member that the leader chooses, or to the one named', async () => {
    const harness = await openHarness();
    await members(harness, 'transfer');
    await members(harness, 'transfer', 'node-1');
    const actor = { kind: 'address', name: '127.0.0.1' };
    expect(harness.node.changes).toEqual([
      { op: 'transfer', node: null, actor },
      { op: 'transfer', node: 'node-1', actor },
    ]);
  });

  test('names the members when none has the given name, and changes nothing', async () => {
    const harness = await openHarness();
    const { code, talk } = await members(harness, 'remove', 'n2');
    expect(talk).toBe('error: unknown member n2; members: n1\n');
    expect(harness.node.changes).toEqual([]);
    expect(code).toBe(1);
  });

  test('distinguishes a refusal from an error after which a retry helps', async () => {
    const harness = await openHarness();
    harness.node.changeAnswer = { code: 'refused', message: 'the last voter cannot leave' };
    expect(await members(harness, 'remove', 'n1')).toMatchObject({
      code: 1,
      talk: 'error: the last voter cannot leave\n',
    });
    harness.node.changeAnswer = { code: 'retry', message: 'no leader just now' };
    expect(await members(harness, 'transfer')).toMatchObject({
      code: 4,
      talk: 'error: not applied, retry later: no leader just now\n',
    });
  });
});
