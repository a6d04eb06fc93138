/** A client of Hosted Graphite's API, in front of the real fold. */

import { expect } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { openHarness, type ApiResponse } from '../harness.ts';

/** No test here sends a notification or polls. */
export const FILE = `
global: {smtp_from: a@example.test, smtp_smarthost: '127.0.0.1:1'}
route:
  receiver: team
  routes: [{matchers: ['alertname="Web"'], receiver: web}]
receivers: [{name: team}, {name: web}]
checks: [{name: OfFile, series: 'disk.*', above: 90}]
hosted_graphite: {graphite_url: 'http://127.0.0.1:1'}
`;

export const LOAD = {
  name: 'Load',
  metric: 'load.*',
  alert_criteria: { type: 'above', above_value: 5 },
};
export const HOOK = {
  type: 'webhook',
  description: 'hook',
  destination: 'http://127.0.0.1:1/s3cr3t',
};

export async function openClient(source = FILE) {
  const harness = await openHarness();
  const apply = (text: string): void => {
    const read = readConfig(text, { file: 'tocsin.yml' });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    harness.node.fold([{ kind: 'config', ...read.command }]);
  };
  apply(source);
  const send = (method: string, path: string, body?: unknown): Promise<ApiResponse> =>
    harness.request(path.startsWith('/') ? path : `/v2/${path}`, {
      method,
      body: JSON.stringify(body),
    });
  const ok = async (method: string, path: string, body?: unknown): Promise<unknown> => {
    const answer = await send(method, path, body);
    expect(answer.status < 300 || answer.text).toBe(true);
    return answer.text === '' ? null : answer.json();
  };
  const pass = (seconds: number): void => {
    harness.clock.advance(seconds * 1_000);
    harness.node.fold([{ kind: 'clock' }]);
  };
  return {
    harness,
    apply,
    send,
    ok,
    pass,
    get: (path: string) => ok('GET', path),
    create: async (collection: string, body: object): Promise<string> =>
      ((await ok('POST', `${collection}/`, body)) as { readonly id: string }).id,
    /** Named inputs are judged once a second. */
    observe: async (values: Readonly<Record<string, number>>): Promise<void> => {
      const readings = Object.entries(values).map(([series, value]) => ({ series, value }));
      await ok('POST', '/tocsin/v1/observations', { readings });
      pass(1);
      pass(1);
    },
    /** `KIND/NAME` of all that the API owns. */
    defined: async (kind: string): Promise<readonly string[]> => {
      const items = (await ok('GET', `/tocsin/v1/${kind}`)) as { name: string; owner: string }[];
      return items
        .filter(({ owner }) => owner === 'api')
        .map(({ name }) => name)
        .sort();
    },
  };
}
