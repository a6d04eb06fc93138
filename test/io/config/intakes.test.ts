/** `intakes`, as the reader takes and refuses them, and the secrecy of their keys. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { keyHashOf } from '../../../src/io/base/lib/key-hash.ts';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { redactSecrets } from '../../../src/io/config/redact.ts';
import { BASE, configOf, problemsOf, warningsOf } from './reading.ts';

const KEY = '0123456789abcdef';
const fileOf = (...items: readonly string[]): string =>
  `${BASE}intakes:\n${items.map((item) => `  - {${item}}\n`).join('')}`;

it('fills in the defaults, and stores only the hash of the key', () => {
  expect(configOf(fileOf(`name: zabbix, key: ${KEY}`)).intakes).toEqual([
    {
      name: 'zabbix',
      keyHash: keyHashOf(KEY),
      labels: [],
      mapping: null,
      severity: 'critical',
      closeAfterMs: 30 * 86_400_000,
      maxOpen: 10_000,
    },
  ]);
  expect(redactSecrets(fileOf(`name: zabbix, key: ${KEY}`))).not.toContain(KEY);
});

it('groups each incident alone and without a wait, unless a route says otherwise', () => {
  const routes =
    "[{matchers: ['severity=info'], group_by: [intake], group_wait: 1m}, {routes: [{}]}]";
  const alone = { groupBy: ['intake', 'intake_id'], groupWaitMs: 0, groupIntervalMs: 300_000 };
  expect(configOf(fileOf(`name: z, key: ${KEY}, routes: ${routes}`)).route.routes).toMatchObject([
    { intake: 'z', groupBy: ['intake'], groupWaitMs: 60_000 },
    { intake: 'z', matchers: [{ name: 'intake', value: 'z' }], ...alone, routes: [alone] },
  ]);
});

it.each([
  ['name: b', 'key: is missing'],
  ['name: b, key: short', 'the key has 5 characters'],
  [`name: b, key: ${KEY}`, 'the intake "first" has the same key'],
  [`name: b, key: ${KEY}x/slug`, 'cannot be part of a URL path'],
  [`name: first, key: x${KEY}`, 'an intake "first" is already on line 6'],
  [`name: a/b, key: x${KEY}`, 'cannot be the name of an intake'],
  [`name: b, key: x${KEY}, key_file: k`, 'at most one of key & key_file'],
  [`name: b, key: x${KEY}, close_after: 0s`, 'it must be from 1s to 1y'],
  [`name: b, key: x${KEY}, close_after: 2y`, 'it must be from 1s to 1y'],
  [`name: b, key: x${KEY}, max_open: 0`, 'max_open'],
  [`name: b, key: x${KEY}, labels: {intake_id: x}`, 'intake_id cannot be set'],
  [`name: b, key: x${KEY}, labels: {host: '{{ .host'}`, 'labels.host: is not a template'],
  [
    `name: b, key: x${KEY}, mapping: {summary: '{{ nope .x }}'}`,
    'mapping.summary: is not a template',
  ],
  [`name: b, key: x${KEY}, mapping: {id: '{{ template "x" . }}'}`, 'cannot use template files'],
  [`name: b, key: x${KEY}, mapping: {sumary: x}`, 'summary'],
  [`name: b, key: x${KEY}, routes: [{escalation: nope}]`, 'routes[0].escalation'],
])('refuses %s', (item, message) => {
  const problems = problemsOf(fileOf(`name: first, key: ${KEY}`, item));
  expect(problems).toEqual([expect.stringContaining(message)]);
  expect(problems.join()).not.toContain(KEY);
});

it.each([
  ["{closed: '{{ .ok }}'}", 'can close no alert, because the mapping has no id'],
  ['{id: .monitor.id}', "write '{{ .monitor.id }}'"],
  ["{id: '{{ .id }}', closed: eq .status 1}", "write '{{ eq .status 1 }}'"],
])('warns of the mapping %s', (mapping, message) => {
  expect(warningsOf(fileOf(`name: a, key: ${KEY}, mapping: ${mapping}`))).toEqual([
    expect.stringContaining(message),
  ]);
});

it('reads the key files of intakes beside the key files of heartbeats', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tocsin-intakes-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'tocsin.yml');
  const heartbeat = 'heartbeats: [{name: h, interval: 1m, grace: 1s, key_file: h.key}]\n';
  await writeFile(file, fileOf('name: a, key_file: a.key') + heartbeat);
  await writeFile(join(folder, 'a.key'), `a${KEY}\n`);
  await writeFile(join(folder, 'h.key'), `h${KEY}\n`);
  const read = await readConfigFile({ file, needsKeys: true });
  expect(read.ok && read.command.config).toMatchObject({
    intakes: [{ keyHash: keyHashOf(`a${KEY}`) }],
    heartbeats: [{ keyHash: keyHashOf(`h${KEY}`) }],
  });
});
