/** `tocsin template render`, compared with `amtool template render` with the same arguments. */

import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { templateCommand } from '../../../src/io/cli/check/template.ts';
import { recordedAnswers } from '../../support/recorded.ts';
import { SAMPLE } from '../base/template/sample.ts';
import { Captured, temporaryFolder } from './recording.ts';

let folder = '';

beforeEach(async () => {
  folder = await temporaryFolder();
  await writeFile(path.join(folder, 'data.json'), SAMPLE);
  await writeFile(
    path.join(folder, 'a.tmpl'),
    '{{ define "mine" }}{{ range .Alerts }}<b>{{ .Labels.instance }}</b>\n{{ end }}{{ end }}',
  );
  await writeFile(path.join(folder, 'b.tmpl'), '{{ define "other" }}\n  {{ .Nope }}{{ end }}');
  await writeFile(path.join(folder, 'broken.txt'), '{{ define "x" }}\n{{ if }}');
  await writeFile(path.join(folder, 'list.json'), '{"alerts": [{"startsAt": "soon"}]}');
});

async function render(...args: readonly string[]) {
  const io = { stdout: new Captured(), stderr: new Captured(), codes: [] as number[] };
  const command = templateCommand({ ...io, finish: (code) => io.codes.push(code) });
  for (const each of [command, ...command.commands]) {
    each.exitOverride().configureOutput({ writeErr: (text) => void io.stderr.write(text) });
  }
  const given = args.map((arg) => arg.replace('FOLDER', folder));
  await command.parseAsync(['render', ...given], { from: 'user' });
  return { code: io.codes[0], out: io.stdout.text, talk: io.stderr.text };
}

const ALL = '--template.glob=FOLDER/*.tmpl';
const DATA = '--template.data=FOLDER/data.json';

/** What amtool prints; null if it fails. */
function printedByAmtool(args: readonly string[]): string | null {
  const given = args.map((arg) => arg.replace('FOLDER', folder));
  const run = spawnSync('amtool-later', ['template', 'render', ...given], { encoding: 'utf8' });
  return run.status === 0 ? run.stdout : null;
}

describe('template render prints what amtool prints', () => {
  test.each([
    ['for its example of a notification', ALL, '--template.text={{ template "mine" . }}'],
    [
      'of the example, field by field',
      ALL,
      `--template.text={{ .Receiver }} {{ .Status }} {{ .ExternalURL }} {{ .GroupLabels }} {{ .CommonLabels }}
        {{ .CommonAnnotations }} {{ range .Alerts }}{{ .Status }} {{ .Labels }} {{ .Annotations }}
        {{ .GeneratorURL }} {{ .Fingerprint }} {{ (.EndsAt.Sub .StartsAt).Minutes | printf "%.0f" }}{{ end }}`,
    ],
    ['for data from a file', ALL, DATA, '--template.text={{ template "mine" . }}'],
    [
      'as HTML',
      ALL,
      DATA,
      '--template.type=html',
      '--template.text=<p>{{ "<" }}{{ template "mine" . }}',
    ],
    [
      'for flags with their values behind them',
      '--template.glob',
      'FOLDER/a.tmpl',
      '--template.text',
      'x',
    ],
    ['for several patterns', ALL, '--template.glob=FOLDER/b.tmpl', '--template.text=x\n'],
  ])('%s', async (_story, ...args) => {
    const [out] = recordedAnswers([JSON.stringify(args)], {
      program: 'amtool-later',
      context: SAMPLE,
      ask: () => [printedByAmtool(args)],
      kept: (text) => text,
    });
    expect(await render(...args)).toEqual({ code: 0, out, talk: '' });
  });
});

describe('template render', () => {
  test('has the default templates without any file', async () => {
    const { code, out } = await render(
      DATA,
      '--template.text={{ template "slack.default.title" . }}',
    );
    expect(out).toBe('[FIRING:2] HighCpu node (eu)');
    expect(code).toBe(0);
  });

  test.each([
    [
      'a template that fails, at the line of its file',
      [ALL, '--template.text={{ template "other" . }}'],
      /^error: .*b\.tmpl:2:6: can't evaluate field Nope/,
    ],
    [
      'a file that cannot be parsed',
      ['--template.glob=FOLDER/broken.txt', '--template.text=x'],
      /^error: .*broken\.txt:2:7: missing value for if/,
    ],
    ['a text that cannot be parsed', ['--template.text={{ end }}'], /^error: template:1:4: /],
    [
      'a file of data that is not there',
      ['--template.text=x', '--template.data=FOLDER/none.json'],
      /none\.json:1:1: there is no such file/,
    ],
    [
      'data with a wrong value',
      ['--template.text=x', '--template.data=FOLDER/list.json'],
      /list\.json: alerts\[0\]\.startsAt must be a time/,
    ],
    ['an invalid pattern', ['--template.glob=[', '--template.text=x'], /--template\.glob: /],
  ])('refuses %s', async (_story, args, message) => {
    const { code, out, talk } = await render(...args);
    expect(talk).toMatch(message);
    expect(out).toBe('');
    expect(code).toBe(1);
  });

  test('needs a text', async () => {
    await expect(render(ALL)).rejects.toThrow("required option '--template.text <template>'");
  });
});
