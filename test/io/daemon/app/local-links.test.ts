/** How a node finds out that a phone cannot reach the links in its messages, and when it warns of that. */

import { expect, test } from 'vitest';
import { readConfig } from '../../../../src/io/config/read.ts';
import { warnOfLocalLinks } from '../../../../src/io/daemon/app/config/local-links.ts';
import { reachOf } from '../../../../src/io/daemon/app/reach.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';

const reach = (url: string, http: string) => reachOf(url, { http, carbon: '' }, []);

test.each([
  ['http://127.0.0.1:9093', '127.0.0.1:9093', 'url'],
  ['http://localhost:9093/alerts', '0.0.0.0:9093', 'url'],
  ['http://[::1]:9093', '[::1]:9093', 'url'],
  ['http://pager.example:9093', '127.0.0.1:9093', 'listener'],
  ['http://pager.example:9093', '[::]:9093', null],
  ['https://proxy.example', '127.0.0.1:9093', null],
])('links to %s with a listener on %s have the problem %s', (url, http, problem) => {
  expect(reach(url, http).linkProblem).toBe(problem);
});

test('a further listener in the network makes the links work', () => {
  const bound = { http: '127.0.0.1:9093', carbon: '127.0.0.1:2003' };
  expect(
    reachOf('http://pager.example:9093', bound, [{ host: '0.0.0.0', port: 9093 }]),
  ).toMatchObject({
    linkProblem: null,
    isHttpLocal: false,
    isCarbonLocal: true,
  });
});

const NTFY = "ntfy_configs: [{api_url: 'http://127.0.0.1:1', topic: t}]";

/** Starts the check, and returns a function that applies a file and returns the warnings so far. */
function watch(url: string): (sections: string) => readonly unknown[] {
  const warnings = [] as unknown[];
  const timers = [] as (() => void)[];
  let state: State = INITIAL_STATE;
  warnOfLocalLinks(reach(url, '127.0.0.1:9093'), {
    node: { view: () => ({ state, index: 0, term: 0, at: 0 }) },
    clock: {
      after: (_, task) => {
        timers.push(task);
        return () => undefined;
      },
    },
    logger: { warn: (_, details) => void warnings.push(details) },
    signal: new AbortController().signal,
  });
  return (sections) => {
    const read = readConfig(`route: {receiver: team}\n${sections}`, { file: 'tocsin.yml' });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    state = { ...state, config: { command: read.command } } as State;
    timers.pop()?.();
    return warnings;
  };
}

test('a node warns once, when a channel first depends on a link to loopback', () => {
  const apply = watch('http://127.0.0.1:9093');
  const team = 'receivers: [{name: team}]\n';
  const telegram = 'telegram_configs: [{chat_id: 1, bot_token: t, interactive: true}]';
  expect(apply(`receivers: [{name: team, ${NTFY}}]`)).toEqual([]);
  expect(apply(`${team}people: [{name: ana, ${telegram}}]`)).toEqual([]);
  const elsewhere = NTFY.replace('127.0.0.1:1', 'ntfy.example');
  expect(apply(`${team}people: [{name: ana, ${elsewhere}}]`)).toEqual([]);
  apply(`${team}people: [{name: ana, ${NTFY}}]`);
  expect(apply(`${team}people: [{name: ben, ${NTFY}}]`)).toMatchObject([
    { receiver: 'ana', hint: expect.stringContaining('--http :9093 --external-url http://') },
  ]);
});

test('a node behind a proxy does not warn', () => {
  const apply = watch('https://proxy.example');
  expect(apply(`receivers: [{name: team}]\npeople: [{name: ana, ${NTFY}}]`)).toEqual([]);
});
