/** `hosted_graphite.metric_prefix`, from the file to the names of readings. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { alertmanagerConfig } from '../../../../src/io/config/alertmanager-text.ts';
import { readConfigFile } from '../../../../src/io/config/files/file.ts';
import { redactSecrets } from '../../../../src/io/config/redact.ts';
import { CarbonLines } from '../../../../src/io/connectors/monitors/carbon/carbon-lines.ts';
import { PrefixCutter } from '../../../../src/io/connectors/monitors/carbon/metric-prefix.ts';
import {
  PickleFrames,
  PickleWork,
} from '../../../../src/io/connectors/monitors/carbon/pickle-frames.ts';
import { SeriesTable } from '../../../../src/io/connectors/monitors/carbon/series-table.ts';
import { IngestCounters } from '../../../../src/io/connectors/monitors/ingest-counters.ts';
import { ReadingBatch } from '../../../../src/io/connectors/monitors/reading-batch.ts';
import { BASE, configOf, problemsOf } from '../../config/reading.ts';
import { KeepingIngest, KeepingLogger, StandingClock } from './world.ts';

const KEY = '0f3a9c1e-77b2-4d10';
const fileWith = (key: string): string => `${BASE}hosted_graphite: {metric_prefix: '${key}'}\n`;

function sender() {
  const clock = new StandingClock();
  const ingest = new KeepingIngest();
  const logger = new KeepingLogger();
  const ingestCounters = new IngestCounters({ clock, logger });
  const batch = new ReadingBatch({ source: 'carbon' }, { clock, ingest, ingestCounters });
  let config = configOf(fileWith(KEY));
  const prefix = new PrefixCutter(() => config.hostedGraphite?.prefix);
  const modules = { table: new SeriesTable(), batch, ingestCounters, clock, prefix };
  const lines = new CarbonLines({ lateAfterMs: 60_000 }, modules);
  const work = new PickleWork();
  const frames = new PickleFrames({ work, lines, ingestCounters, host: 'a', close: () => {} });
  return {
    logger,
    lines,
    names: () => ingest.readings().map(([name]) => name),
    reload: (source: string) => (config = configOf(source)),
    send: (text: string) => {
      lines.read(Buffer.from(text));
      batch.flush();
    },
    pickle: (name: string, value: string) => {
      const frame = `(l(V${name}\n(I-1\nV${value}\ntta.`;
      const bytes = Buffer.concat([Buffer.of(0, 0, 0, frame.length), Buffer.from(frame)]);
      do frames.read(bytes);
      while (frames.isUnfinished);
      batch.flush();
    },
  };
}

test('the prefix is cut from lines and frames, and other names stay', () => {
  const { names, pickle, send } = sender();
  send(`${'x'.repeat(KEY.length)}.a 1\n${KEY}.a.b 1\n${KEY}.cpu;b=2;a=1 1\na.b 1\n${KEY}x.c 1\n`);
  pickle(`${KEY}.d`, '1');
  const other = `${'x'.repeat(KEY.length)}.a`;
  expect(names()).toEqual([other, 'a.b', 'cpu;a=1;b=2', 'a.b', `${KEY}x.c`, 'd']);
});

test('a reload changes the prefix, also for names that are known', () => {
  const { names, reload, send } = sender();
  for (const source of [fileWith(KEY), fileWith('new-key.'), BASE]) {
    reload(source);
    for (let i = 0; i < 3; i++) send('new-key.a 1\n');
  }
  expect(names().filter((_, i) => i % 3 === 2)).toEqual(['new-key.a', 'a', 'new-key.a']);
});

test('no warning about dropped input shows the prefix', () => {
  const { lines, logger, pickle, send } = sender();
  send(`put ${KEY}.a one\n${KEY}.a nan\n${KEY}.a 1 5\n${KEY}. 1\n${KEY}.${'a'.repeat(9_000)} 1\n`);
  pickle(`${KEY}.d`, 'two words');
  send(KEY.slice(0, -2));
  lines.abort();
  const logged = JSON.stringify(logger);
  expect(logged.match(/<secret>/g)).toHaveLength(7);
  expect(logged).not.toContain(KEY.slice(0, 8));
});

test('neither the model, the shown file nor a problem has the prefix', () => {
  const source = `${fileWith(KEY)}# senders write ${KEY}.name\n`;
  const problems = problemsOf(fileWith(`${KEY} x`));
  expect(problems).toEqual([expect.stringContaining('hosted_graphite.metric_prefix')]);
  const shown = [configOf(source), redactSecrets(source), alertmanagerConfig(source), problems];
  expect(JSON.stringify(shown)).not.toContain(KEY);
});

test('metric_prefix_file is read with the configuration', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'prefix-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'tocsin.yml');
  writeFileSync(file, `${BASE}hosted_graphite: {metric_prefix_file: api.key}\n`);
  expect(await readConfigFile({ file, needsKeys: true })).toMatchObject({
    problems: [{ path: 'hosted_graphite.metric_prefix_file', line: 5 }],
  });
  writeFileSync(path.join(folder, 'api.key'), `${KEY}\n`);
  const read = await readConfigFile({ file, needsKeys: true });
  expect(read.ok && read.command.config).toEqual(configOf(fileWith(KEY)));
});
