/** A `prometheus` monitor on a clock that the test moves, and servers for it to ask. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as bodyOf } from 'node:stream/consumers';
import { asyncScheduler } from 'rxjs';
import { onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import type { Command } from '../../../../src/commands/command.ts';
import type { Monitor } from '../../../../src/commands/config/config.ts';
import type { Evaluation } from '../../../../src/commands/input/evaluation.ts';
import {
  fingerprint,
  labelPairs,
  labelValue,
  type Labels,
} from '../../../../src/commands/labels.ts';
import { readConfigFile } from '../../../../src/io/config/files/file.ts';
import type { PollResult } from '../../../../src/io/connectors/monitors/polling.ts';
import { prometheusMonitor } from '../../../../src/io/connectors/monitors/prometheus/prometheus-monitor.ts';
import { slotAfter, slotsOf } from '../../../../src/io/connectors/monitors/prometheus/schedule.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { InstantNode } from '../../../support/instant-node.ts';
import { configFile, scratch } from '../../../system/blackbox/program.ts';
import { BASE } from '../../config/reading.ts';

/** A slot of the first group, if its interval divides a minute. */
export const START = slotAfter(
  slotsOf({ id: fingerprint(['p', 'g0']), intervalMs: 60_000 }),
  1_800_000_000_000,
);

/** A status and a body; null for no answer. */
export type Reply = readonly [status: number, body: unknown] | null;

export const result = (resultType: string, value: unknown): Reply => [
  200,
  {
    status: 'success',
    warnings: ['PromQL info: metric might not be a counter'],
    data: { resultType, result: value, stats: { a: { b: 1 } } },
  },
];
export const vector = (...samples: readonly (readonly [object, string])[]): Reply =>
  result(
    'vector',
    samples.map(([metric, value]) => ({ metric, value: [1, value] })),
  );
/** An empty result with further keys beside `data`. */
export const marked = (keys: object): Reply => [
  200,
  { status: 'success', data: { resultType: 'vector', result: [] }, ...keys },
];
export const failure = (status: number, error: string): Reply => [
  status,
  { status: 'error', error },
];

export async function server(reply: (query: string) => Reply | Promise<Reply>) {
  const asked: Readonly<Record<string, string | undefined>>[] = [];
  const http = createServer((request, response) => {
    void bodyOf(request).then(async (body) => {
      const { pathname, search } = new URL(request.url ?? '', 'http://a');
      const form = Object.fromEntries(new URLSearchParams(`${search}&${body}`));
      const { authorization } = request.headers;
      asked.push({ ...form, authorization, method: request.method, pathname });
      const [status, answer] = (await reply(form['query'] ?? '')) ?? [];
      if (status === undefined) http.emit('silent');
      else
        response
          .writeHead(status)
          .end(typeof answer === 'string' ? answer : JSON.stringify(answer));
    });
  });
  await once(http.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => http.close().closeAllConnections());
  return { asked, http, url: `http://127.0.0.1:${(http.address() as AddressInfo).port}` };
}

class RecordingNode extends InstantNode {
  readonly evaluations: Evaluation[] = [];
  /** Whether it refuses new label sets, as a node does at `max_series`. */
  isFull = false;

  override propose(commands: readonly Command[]): ReturnType<InstantNode['propose']> {
    const evaluations = commands.filter((each) => each.kind === 'evaluation');
    const adds = evaluations.some(({ results }) =>
      results.some(({ appeared }) => appeared.length > 0),
    );
    if (adds && this.isFull)
      return Promise.resolve({ ok: false, code: 'over-limit', message: 'full' });
    this.evaluations.push(...evaluations);
    return super.propose(commands);
  }
}

async function commandOf(settings: object, groups: readonly object[]) {
  const folder = await scratch();
  const named = groups.map((group, i) => ({ name: `g${i}`, ...group }));
  await writeFile(`${folder}/rules.yml`, stringify({ groups: named }));
  const prometheus = { rule_files: ['rules.yml'], interval: '10s', timeout: '1s', ...settings };
  const file = await configFile(
    folder,
    BASE + stringify({ monitors: [{ name: 'p', prometheus }] }),
  );
  const read = await readConfigFile({ file });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command } as const;
}

/** A node with one monitor, whose groups are evaluated each 10 s of a clock that the test moves. */
export async function world(
  settings: Readonly<Record<string, unknown>>,
  ...groups: readonly object[]
) {
  const clock = new HandClock(START);
  const node = new RecordingNode(clock);
  let monitor: Monitor;
  /** Pollers that run keep their settings. */
  const reload = async (changed: object) => {
    const command = await commandOf({ ...settings, ...changed }, groups);
    node.fold([command]);
    [monitor] = command.config.monitors as [Monitor];
  };
  await reload({});
  const context = {
    clock,
    node,
    random: { next: () => 0, uuid: () => '' },
    scheduler: asyncScheduler,
    userAgent: 'test',
    lateAfterMs: 0,
    conditionsOf: () => [],
  };
  /** Runs one group, as the member that polls it. */
  const poller = (position = 0) => {
    const ruleGroups = monitor.ruleGroups?.slice(position, position + 1) ?? [];
    let onResult: (result: PollResult) => void = () => undefined;
    const running = prometheusMonitor
      .run({ ...monitor, ruleGroups }, context)
      .subscribe((each) => onResult(each));
    onTestFinished(() => running.unsubscribe());
    const after = async (ms: number) => {
      const polled = new Promise<PollResult>((resolve) => (onResult = resolve));
      clock.advance(ms);
      const { problem, readings } = await polled;
      return { problem, ...Object.fromEntries(readings) };
    };
    return { after, stop: () => running.unsubscribe() };
  };
  const results = () => node.evaluations.at(-1)?.results ?? [];
  const alerts = () => Array.from(entries(node.view().state.alerts), ([, alert]) => alert);
  /** The values of a label in the firing alerts. */
  const firing = (label = 'n') =>
    alerts()
      .flatMap(({ labels, resolved }) => (resolved ? [] : [labelValue(labels, label)]))
      .sort();
  return { alerts, clock, firing, node, poller, reload, results };
}

export const objectOf = (list: Labels = []) => Object.fromEntries(labelPairs(list));
export const rules = (...queries: readonly string[]) =>
  queries.map((expr, i) => ({ alert: `A${i}`, expr }));
