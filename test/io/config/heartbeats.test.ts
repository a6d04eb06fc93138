/** `heartbeats`, as the reader takes and refuses them, and the secrecy of their keys. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { keyHashOf } from '../../../src/io/base/lib/key-hash.ts';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { readConfig, type ReadConfig } from '../../../src/io/config/read.ts';
import { redactSecrets } from '../../../src/io/config/redact.ts';

const KEY = '0123456789abcdef';
const EVERY = 'interval: 1m, grace: 1s';

/** The first heartbeat is on line 4, and its first key in column 6. */
const fileOf = (...items: readonly string[]): string =>
  `route: {receiver: a}\nreceivers: [{name: a}]\nheartbeats:\n${items.map((item) => `  - {${item}}\n`).join('')}`;

const read = (...items: readonly string[]) => readConfig(fileOf(...items), { file: 'f.yml' });

function configOf(result: ReadConfig) {
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.command.config;
}

const problemsOf = (result: ReadConfig): readonly string[] =>
  result.ok ? [] : result.problems.map((each) => `${each.line} ${each.path}: ${each.message}`);

describe('the reader', () => {
  it('takes a schedule, a key, labels and routes', () => {
    const { heartbeats, route } = configOf(
      read(
        `name: sync, ${EVERY}, routes: [{repeat_interval: 1h}]`,
        `name: b, cron: '0  3 * * *', location: Europe/Berlin, grace: 1h, key: ${KEY}, severity: page`,
      ),
    );
    expect(heartbeats).toMatchObject([
      { intervalMs: 60_000, cron: null, graceMs: 1_000, keyHash: '' },
      {
        cron: { expression: '0 3 * * *', zone: 'Europe/Berlin' },
        keyHash: keyHashOf(KEY),
        labels: ['alertname', 'b', 'severity', 'page'],
      },
    ]);
    expect(route.routes).toMatchObject([{ matchers: [{ name: 'alertname', value: 'sync' }] }]);
  });

  it.each([
    [`name: a.b, ${EVERY}`, '.name: "a.b" cannot be part of a URL'],
    [`name: first, ${EVERY}`, '.name: a heartbeat "first" is already on line 4'],
    ['name: b, interval: 1m', '.grace: is missing'],
    ['name: b, grace: 1m', ': has no schedule'],
    ['name: b, grace: 1m, interval: 0', '.interval: "0" is not possible'],
    [`name: b, ${EVERY}, cron: '* * * * *'`, '.cron: cannot be used with interval'],
    [`name: b, ${EVERY}, location: UTC`, '.location: applies only to cron'],
    ["name: b, grace: 1m, cron: '0 0 30 2 *'", '.cron: "0 0 30 2 *" never occurs'],
    ["name: b, grace: 1m, cron: '0 0 * * *', location: Mars", '.location: "Mars" is not'],
    [`name: b, ${EVERY}, key: ${KEY}`, '.key: the heartbeat "first" has the same key'],
    [`name: b, ${EVERY}, key: ${KEY.slice(1)}`, '.key: the key has 15 characters'],
    [`name: b, ${EVERY}, key: ${KEY}/x/y`, '.key: the key has a character'],
    [`name: b, ${EVERY}, key: short/${KEY}`, '.key: the key has 5 characters before its slash'],
    [`name: x${KEY}, ${EVERY}, key: x${KEY}`, '.key: the key is the name of a heartbeat'],
    [`name: b, ${EVERY}, key: x${KEY}, key_file: k`, '.key_file: at most one'],
    [`name: b, ${EVERY}, labels: {alertname: c}`, '.labels.alertname: alertname cannot be set'],
    [`name: b, ${EVERY}, annotations: {reason: c}`, '.annotations.reason: reason cannot be set'],
  ])('refuses %s', (item, problem) => {
    const problems = problemsOf(read(`name: first, ${EVERY}, key: ${KEY}`, item));
    expect(problems).toEqual([expect.stringContaining(`5 heartbeats[1]${problem}`)]);
    expect(problems[0]).not.toContain(KEY.slice(1));
  });

  it('refuses the labels of a check', () => {
    const source = `${fileOf(`name: b, ${EVERY}`)}checks: [{name: b, series: {x: x}, above: 1}]`;
    expect(problemsOf(readConfig(source, { file: 'f.yml' }))).toEqual([
      expect.stringContaining('has the same labels as a check'),
    ]);
  });
});

describe('a key', () => {
  it('is hidden in the text of the file', () => {
    expect(redactSecrets(fileOf(`name: b, ${EVERY}, key: ${KEY}`))).toContain('key: <secret>}');
  });

  it('comes from the environment, and the name of a variable is none', () => {
    const source = fileOf(`name: b, ${EVERY}, key: '\${THE_KEY_OF_THE_JOB}'`);
    const hashWith = (environment: Record<string, string> | null) =>
      configOf(readConfig(source, { file: 'f.yml', environment })).heartbeats?.[0]?.keyHash;
    expect([hashWith({ THE_KEY_OF_THE_JOB: KEY }), hashWith(null)]).toEqual([keyHashOf(KEY), '']);
  });

  it('comes from a file beside the configuration, which only those that take pings need', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'tocsin-key-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const options = { file: join(folder, 'f.yml'), needsKeys: true };
    await writeFile(options.file, fileOf(`name: b, ${EVERY}, key_file: b.key`));
    expect((await readConfigFile({ file: options.file })).ok).toBe(true);
    expect(problemsOf(await readConfigFile(options))).toEqual([
      expect.stringMatching(/^4 heartbeats\[0\].key_file: cannot read .*ENOENT/),
    ]);
    await writeFile(join(folder, 'b.key'), 'short\n');
    expect(problemsOf(await readConfigFile(options))[0]).toContain('has 5 characters');
    await writeFile(join(folder, 'b.key'), `${KEY}\n`);
    const result = await readConfigFile(options);
    expect(configOf(result).heartbeats?.[0]?.keyHash).toBe(keyHashOf(KEY));
    expect(JSON.stringify(result)).not.toContain(KEY);
  });
});
