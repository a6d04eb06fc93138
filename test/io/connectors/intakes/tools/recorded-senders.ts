/**
 * Lets a test use a monitoring tool, such as Nagios, without running it: the node gets the requests that the tool once sent.
 *
 * `npm run test:senders` runs the same tests with the real tools. A relay then stands between the tool and the node, and
 * each test that passes writes its requests to `test/support/recorded`. All other suites replay these requests. So a new
 * habit of a tool, or its timing on a busy machine, can fail only `test:senders`.
 */

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished } from 'vitest';
import type { Daemon } from '../../../../system/blackbox/program.ts';

const TESTS = path.resolve(import.meta.dirname, '../../../..');
const isLive = process.env['TOCSIN_TEST_SENDERS'] === '1';

/** These headers describe one connection, and not the request. */
const CONNECTION_HEADERS = new Set(['connection', 'content-length', 'expect', 'host']);
/** These fields of an answer hold a sentence or a time. A tool needs them, but their text may change. */
const FREE_TEXTS = new Set(['errors', 'message', 'processedAt', 'result']);
/** Matches the start of a problem in a body of the manual's script, in seconds since 1970. */
const PROBLEM_START = /(?<="changed": ")\d{10}/;

interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** When the tool sent the request, in seconds since 1970. */
  readonly sentAt: number;
}

interface Exchange {
  readonly request: Request;
  readonly answer: { readonly status: number; readonly body: unknown };
}

/** One call of {@link fromSender}, and one line of a recording. */
interface Step {
  readonly test: string;
  readonly action: string;
  readonly exchanges: readonly Exchange[];
  readonly result?: unknown;
}

/**
 * Lets a tool do something, and returns when the node has answered the requests that follow from it.
 *
 * Only `test:senders` calls `act`. It gets the URL that the tool must use for the node, and it must wait for the tool's
 * requests; a later request counts to the next call. Its result is recorded as JSON, with that URL removed.
 *
 * The other suites send the recorded requests, and return the recorded result. They fail if the node answers otherwise
 * than it did then, because the tool might then go on differently. They also fail if `action` has changed.
 */
export async function fromSender<Result>(
  node: Daemon,
  action: string,
  act: (url: string) => Promise<Result>,
): Promise<Result> {
  running ??= isLive ? new Recorder() : new Player();
  return (await running.step(node, action, act)) as Result;
}

/** Names the settings of a tool in an action, so that other settings need a new recording. */
export function digestOf(...settings: readonly string[]): string {
  return createHash('sha256').update(settings.join('\n')).digest('hex').slice(0, 8);
}

/** The recorder or player of the test that runs now. */
let running: Recorder | Player | undefined;
/** The steps that this process has recorded, by the file of their recording. */
const recorded = new Map<string, readonly Step[]>();

class Player {
  readonly #steps: Step[];

  constructor() {
    const { file, test } = currentTest();
    const lines = existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : [];
    this.#steps = lines.map((line) => JSON.parse(line) as Step).filter((s) => s.test === test);
    onTestFinished(() => void (running = undefined));
  }

  async step(node: Daemon, action: string): Promise<unknown> {
    const fix = 'On Debian, `npm run test:senders` records the requests again';
    const step = this.#steps.shift();
    if (step?.action !== action) {
      const found = step === undefined ? 'no further step' : `the step "${step.action}"`;
      throw new Error(
        `the test needs the step "${action}", but its recording has ${found}. ${fix}`,
      );
    }
    for (const { answer, request } of step.exchanges) {
      const response = await send(node, asIfSentNow(request));
      const given = answerOf(response.status, await response.text());
      try {
        expect(given).toMatchObject(answer);
      } catch (cause) {
        throw new Error(`the answer to ${request.path} differs from the recording. ${fix}`, {
          cause,
        });
      }
    }
    return step.result;
  }
}

class Recorder {
  readonly #steps: Step[] = [];
  /** The exchanges since the end of the last step. */
  readonly #exchanges: Exchange[] = [];
  /** The URL of the relay of each node. */
  readonly #relays = new Map<Daemon, string>();
  /** Requests reach the node one after the other, so that the recording has their true order. */
  #lastRequest: Promise<unknown> = Promise.resolve();

  constructor() {
    const { file } = currentTest();
    onTestFinished(({ task }) => {
      running = undefined;
      if (task.result?.state === 'fail') return;
      const steps = [...(recorded.get(file) ?? []), ...this.#steps];
      recorded.set(file, steps);
      writeFileSync(file, steps.map((step) => `${JSON.stringify(step)}\n`).join(''));
    });
  }

  async step(node: Daemon, action: string, act: (url: string) => Promise<unknown>) {
    const url = this.#relays.get(node) ?? (await this.#startRelay(node));
    const json = JSON.stringify(await act(url))?.replaceAll(url, '');
    const result: unknown = json === undefined ? undefined : JSON.parse(json);
    await this.#lastRequest;
    const { test } = currentTest();
    this.#steps.push({ test, action, exchanges: this.#exchanges.splice(0), result });
    return result;
  }

  async #startRelay(node: Daemon): Promise<string> {
    const server = createServer((incoming, outgoing) => {
      this.#lastRequest = this.#lastRequest
        .then(async () => {
          const request = await readRequest(incoming);
          const response = await send(node, request);
          const status = response.status;
          const body = await response.text();
          this.#exchanges.push({ request, answer: answerOf(status, body) });
          const type = response.headers.get('content-type') ?? 'text/plain';
          outgoing.writeHead(status, { 'content-type': type }).end(body);
        })
        // The end of a test kills the node, which may be answering a request.
        .catch(() => outgoing.destroy());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    this.#relays.set(node, url);
    return url;
  }
}

/** Returns the title of the test that runs now, and the file that has its recording. */
function currentTest(): { readonly test: string; readonly file: string } {
  const { currentTestName = '', testPath = '' } = expect.getState();
  const name = path.relative(import.meta.dirname, testPath).replace(/(\.long)?\.test\.ts$/, '');
  const file = path.join(TESTS, `support/recorded/senders-${name.replaceAll(path.sep, '-')}.jsonl`);
  return { test: currentTestName, file };
}

async function readRequest(incoming: IncomingMessage): Promise<Request> {
  const headers = Object.entries(incoming.headers).filter(([key]) => !CONNECTION_HEADERS.has(key));
  return {
    method: incoming.method ?? '',
    path: incoming.url ?? '',
    headers: Object.fromEntries(headers) as Request['headers'],
    body: await text(incoming),
    sentAt: nowInSeconds(),
  };
}

function send(node: Daemon, request: Request): Promise<Response> {
  const { body, headers, method } = request;
  return fetch(node.url(request.path), { method, headers, ...(body !== '' && { body }) });
}

/** Moves the start of the problem, so that the problem is as old now as it was when the tool sent the request. */
function asIfSentNow(request: Request): Request {
  const moved = (start: string): string => `${Number(start) + nowInSeconds() - request.sentAt}`;
  return { ...request, body: request.body.replace(PROBLEM_START, moved) };
}

/** Returns the part of an answer on which a tool depends. */
function answerOf(status: number, json: string): Exchange['answer'] {
  const withoutText = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(withoutText);
    return typeof value === 'string' ? '(text)' : value;
  };
  const body: unknown = JSON.parse(json, (key, value: unknown) =>
    FREE_TEXTS.has(key) ? withoutText(value) : value,
  );
  return { status, body };
}

function nowInSeconds(): number {
  return Math.floor(Date.now() / 1_000);
}
