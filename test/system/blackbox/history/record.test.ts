/**
 * The questions of the table in docs/guides/history.md, each answered by one command.
 * Every JSON document is validated against its schema.
 */

import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { DOCUMENTS } from '../../../../src/io/cli/shared/documents.ts';
import { inProcess } from '../in-process.ts';
import { stageIncident } from '../incident.ts';
import { scratch, tocsin } from '../program.ts';

async function hasSchema(...args: readonly string[]): Promise<void> {
  const { code, stderr, stdout } = await inProcess(...args, '-o', 'json');
  const document = JSON.parse(stdout) as { readonly schema?: string };
  const [, name = ''] = /^tocsin\.(\w+)\/\d$/.exec(document.schema ?? '') ?? [];
  const read = DOCUMENTS[name]?.safeParse(document);
  expect(read?.error?.message, `${args.join(' ')}: ${stderr}`).toBeUndefined();
  expect({ args, schema: document.schema, isKnown: read?.success }).toMatchObject({
    isKnown: true,
  });
  // A what-if exits with 1 when something would have been different.
  expect(code, `${args.join(' ')}: ${stderr}`).toBe(args[0] === 'what-if' ? 1 : 0);
}

const GUIDE = path.resolve(import.meta.dirname, '../../../../docs/guides/history.md');

/** The commands of the table of questions, as arguments. */
async function questions(): Promise<readonly string[]> {
  const text = await readFile(GUIDE, 'utf8');
  const [, table = ''] = /\| question \| command \|\n(.*?)\n\n/s.exec(text) ?? [];
  return [...table.matchAll(/\| `tocsin (.*?)` \|/g)].map(([, command = '']) => command);
}

describe('after an incident', { timeout: 120_000 }, () => {
  it('each question has one command', async () => {
    const kept = process.env['KEEP_INCIDENT'];
    const folder = kept ?? (await scratch());
    await mkdir(folder, { recursive: true });
    const { config, daemon, dataDir, silence } = await stageIncident(folder);
    const url = ['--url', daemon.url('')];
    await hasSchema('alert', 'ls', '--silenced', ...url);
    await hasSchema('silence', 'ls', ...url);
    await hasSchema('members', 'list', ...url);
    await hasSchema('status', ...url);
    await hasSchema('check', 'receiver', 'web', ...url);
    await daemon.kill('SIGTERM');

    const notified = await inProcess('replay', dataDir, '--what', 'notify', '-o', 'jsonl');
    const [, notification = ''] = /"notification":"(\d+\.\d+)"/.exec(notified.stdout) ?? [];

    const commands = await questions();
    expect(commands.length).toBeGreaterThan(12);
    for (const command of commands) {
      const real = command
        .replace(' DIR', '')
        .replaceAll("'", '')
        .replace('silence:2a6e', `silence:${silence.slice(0, 8)}`)
        .replace('45.0', notification)
        .replace('03:10', '5')
        .replace('03:12', 'now');
      const { code, stderr, stdout } = await inProcess(...real.split(' '), '--data-dir', dataDir);
      if (real === 'explain servers.web1.cpu') {
        // This question is about a series without an alert, so its answer comes with the exit code 1.
        expect({ code, stderr }).toEqual({
          code: 1,
          stderr: expect.stringMatching(
            /No reading of the series .*\n(.*\n)*The check HighCpu .* matches/,
          ),
        });
        continue;
      }
      expect({ real, stderr, isEmpty: stdout === '' }).toMatchObject({
        stderr: expect.not.stringMatching(/^error/m),
        isEmpty: false,
      });
      // The alert still fires, so the log may end before the longer `for` does.
      const without = real.includes('--without ') ? [0, 1] : [0];
      expect(real.includes('--set ') ? [1, 3] : without, `${real}: ${stderr}`).toContain(code);
    }

    const hot = await tocsin('explain', dataDir, 'series=servers.web-07.cpu');
    expect(hot.stdout).toMatch(/web was not reached by webhook: 503/);
    expect(hot.stdout).toMatch(
      /web was notified by webhook · first notification .* after it began = .*receiver/,
    );
    expect(hot.stdout).toMatch(/new configuration: goes to chat instead of web/);
    const said = await tocsin('message', dataDir, notification);
    expect(said.stdout).toMatch(/^\d+\.\d+ to 127\.0\.0\.1:\d+\n.*"summary": "CPU at 95 %"/s);
    const [, sent = ''] = /#(\d+) +web was notified/.exec(hot.stdout) ?? [];
    expect((await inProcess('message', dataDir, sent)).stdout).toContain(
      '"summary": "CPU at 95 %"',
    );
    expect(await inProcess('message', dataDir, '1.0')).toMatchObject({ code: 1, stdout: '' });
    const held = ['explain', dataDir, 'series=servers.web-08.cpu', '--why-not', 'web'];
    expect((await inProcess(...held)).stdout).toMatch(
      /why not web: the alert is muted by silence [\w-]{36} of ann \(deploy\) on /,
    );

    for (const args of [
      ['explain', dataDir, 'HighCpu'],
      ['message', dataDir, notification],
      ['log', dataDir],
      ['log', dataDir, '--series', 'servers.*.cpu'],
      ['noise', dataDir],
      ['replay', dataDir],
      ['replay', dataDir, '--against', dataDir],
      ['report', dataDir, '--what-if'],
      ['what-if', dataDir, '--config', `${config}@3`],
      ['verify', dataDir],
      ['config', 'log', dataDir],
      ['snapshot', 'ls', dataDir],
      ['snapshot', 'verify', dataDir],
      ['snapshot', 'show', dataDir, 'now'],
      ['snapshot', 'diff', dataDir, '3', 'now'],
      ['check', 'config', config],
      ['check', 'routes', config, 'severity=critical'],
    ]) {
      await hasSchema(...args);
    }
  });
});

describe('docs/schema', () => {
  it.each(Object.entries(DOCUMENTS))('has the schema of tocsin.%s', async (name, schema) => {
    const json = z.toJSONSchema(schema, { io: 'input' });
    const [, version] =
      /"tocsin\.\w+\/(\d)"/.exec(JSON.stringify(json.properties?.['schema'])) ?? [];
    await expect(`${JSON.stringify(json, null, 2)}\n`).toMatchFileSnapshot(
      `../../../../docs/schema/${name}-${version}.json`,
    );
  });
});
