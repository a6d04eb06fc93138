/** What a node sends while a remote tool prints nothing, and what the client makes of it. */

import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { askTool } from '../../../src/io/cli/history/ask-tool.ts';
import { runTool } from '../../../src/io/cli/node-tools.ts';
import { ask as askNode } from '../../../src/io/cli/shared/ask-node.ts';
import { send } from '../../../src/io/cli/shared/http-request.ts';
import { withTextAnswer } from '../../../src/io/cli/shared/node-operations.ts';
import { SIGN_OF_LIFE_MS } from '../../../src/io/daemon/http/tool-answer.ts';
import { HISTORY_OPERATIONS } from '../../../src/io/service/api/history.ts';
import { openHarness } from '../daemon/http/harness.ts';
import { incident, recorded } from '../replay/incident.ts';
import { Captured } from './recording.ts';
import { slowClock } from './slow-clock.ts';

const OUTPUT = '/tocsin/v1/history/output?arg=replay';
const ANSWER = '{"out":"rows\\n"}\n{"exit":0}\n';

/** Opens a node whose clock runs, and whose history is in `state` until `finish` is called. */
async function nodeThatIs(state: 'waiting' | 'working' | 'stuck') {
  const harness = await openHarness();
  const timer = setInterval(() => harness.clock.advance(SIGN_OF_LIFE_MS), 2);
  onTestFinished(() => clearInterval(timer));
  let finish;
  const finished = new Promise((resolve) => (finish = resolve));
  harness.askHistory = async (_query, _gone, onState) => {
    onState(state);
    const refusal = state === 'waiting' ? await finished : undefined;
    const pull = async (controller) => {
      await finished;
      controller.enqueue(Buffer.from(ANSWER));
      controller.close();
    };
    return refusal ?? { ok: true, status: 200, headers: {}, body: new ReadableStream({ pull }) };
  };
  return { url: harness.url, finish };
}

function ask(url: string, ...flags: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured({ isTTY: true });
  return { stdout, stderr, exit: askTool(['replay', '--url', url, ...flags], { stdout, stderr }) };
}

test('a client shows that its query waits, and then erases the bar', async () => {
  const { finish, url } = await nodeThatIs('waiting');
  slowClock();
  const { exit, stderr, stdout } = ask(url);

  await expect.poll(() => stderr.text).toContain('waiting for other queries on the node');
  finish();

  expect(await exit).toBe(0);
  expect(stdout.text).toBe('rows\n');
  expect(stderr.text.endsWith('\r\u001b[K')).toBe(true);
});

test.for([
  ['a tool', (url) => ask(url, '--timeout=1s').exit.then((exit) => exit === 0)],
  ['a streamed answer', (url) => askFor({ isStreamed: true }, url)],
  ['an answer from the history', (url) => askFor({ readsHistory: true }, url)],
] as const)('%s may take longer than the timeout', async ([, succeeds]) => {
  const { finish, url } = await nodeThatIs('working');
  setTimeout(() => finish(), 1_500);

  expect(await succeeds(url)).toBe(true);
});

async function askFor(kind: object, url: string): Promise<boolean> {
  const operation = withTextAnswer(HISTORY_OPERATIONS.output, /json/, z.string());
  return (await askNode(operation, { query: { arg: [] }, ...kind }, { url, timeout: 1_000 })).ok;
}

test('a query that is stuck times out', async () => {
  const { exit, stderr } = ask((await nodeThatIs('stuck')).url, '--timeout=100ms');

  expect(await exit).toBe(4);
  expect(stderr.text).toMatch(/Timeout Error \(hint: .*--timeout/);
});

test.for([
  [4, { ok: false, status: 503, message: 'no memory' }],
  [1, { ok: true, status: 403, headers: {}, body: Response.json('no memory').body }],
])('a refusal after the wait gives the exit code %i', async ([code, refusal]) => {
  const { finish, url } = await nodeThatIs('waiting');
  slowClock();
  const { exit, stderr } = ask(url);

  await expect.poll(() => stderr.text).toContain('waiting');
  finish(refusal);

  expect(await exit).toBe(code);
  expect(stderr.text).toContain(`answered ${refusal.status}: no memory\n`);
});

test('a client leaves a busy member for the next, and waits if all are busy', async () => {
  const busy = await nodeThatIs('waiting');
  const other = await nodeThatIs('waiting');
  const free = await nodeThatIs('working');
  free.finish();
  slowClock(30_000);

  const moved = ask(`${busy.url},${free.url}`);
  expect(await moved.exit).toBe(0);
  expect(moved.stderr.text).toContain(`the answer comes from ${free.url}`);

  const patient = ask(`${busy.url},${other.url}`);
  await expect.poll(() => patient.stderr.text).toContain('waiting');
  busy.finish();
  expect(await patient.exit).toBe(0);
  expect(patient.stdout.text).toBe('rows\n');
});

test('a client that asks for no progress gets empty lines of `err` as signs of life', async () => {
  const { finish, url } = await nodeThatIs('working');
  const { body } = await fetch(`${url}${OUTPUT}&catch_up=true`);
  const reader = body.getReader();

  const [line] = Buffer.from((await reader.read()).value)
    .toString()
    .split('\n');
  finish();

  expect(z.strictObject({ err: z.literal('') }).parse(JSON.parse(line))).toEqual({ err: '' });
  await reader.cancel();
});

test('the steps of a tool go only to a client that asks for them, and draw its bar', async () => {
  const scenario = incident();
  const node = { directory: await recorded(scenario), lastIndex: scenario.log.length };
  const harness = await openHarness();
  harness.askHistory = ({ url }) => {
    const query = new URL(url, 'http://past').searchParams;
    const { body } = runTool(query.getAll('arg'), {
      ...node,
      sendsProgress: query.has('progress'),
    });
    return Promise.resolve({ ok: true, status: 200, headers: {}, body });
  };
  slowClock();

  const { exit, stderr } = ask(harness.url);
  expect(await exit).toBe(0);
  expect(stderr.text).toMatch(/\r\[[#.]{30}\] entry \d+/);
  expect((await harness.get(OUTPUT)).text).not.toContain('"progress"');
});

test('a client whose pager does not read for a minute keeps its connection', async () => {
  const harness = await openHarness();
  const piece = Buffer.from(`${JSON.stringify({ out: 'x'.repeat(1_000_000) })}\n`);
  let sent = 0;
  let isLeft = false;
  harness.askHistory = (_query, gone) => {
    gone.addEventListener('abort', () => (isLeft = true));
    const pull = (controller): void => {
      sent++;
      controller.enqueue(piece);
    };
    const body = new ReadableStream({ pull });
    return Promise.resolve({ ok: true, status: 200, headers: {}, body });
  };
  const { close } = await send(harness.url + OUTPUT, { web: undefined });
  onTestFinished(close);
  let before;
  await expect.poll(() => before === (before = sent), { timeout: 20_000 }).toBe(true);

  harness.clock.advance(60_000);
  await harness.get('/-/healthy');

  expect(isLeft).toBe(false);
});
