/** The history tools take, or else suggest, the words that a person copies from a page or a list. */

import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { commandList } from '../../../src/io/cli/command-list.ts';
import { freePort } from '../../support/ports.ts';
import { FILE, scenarioWith, recorded } from '../replay/incident.ts';
import { Captured } from './recording.ts';

function site(file = FILE): Promise<string> {
  const scenario = scenarioWith(file);
  scenario.readings({ 'servers.web1.cpu': 95, 'servers.web10.cpu': 95 });
  scenario.push(
    { alertname: 'DiskFull', instance: 'db-1:9100' },
    { annotations: { summary: 'The disk is full' } },
  );
  return recorded(scenario.at('2:00'), [2]);
}

async function tocsin(name: string, ...args: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured();
  let code = -1;
  const finish = (given: number): void => void (code = given);
  const command = await commandList({ stdout, stderr, finish }, finish)[name]?.();
  command?.exitOverride().configureOutput({ writeErr: (text) => void stderr.write(text) });
  await command?.parseAsync(args, { from: 'user' }).catch(() => finish(2));
  return { code, text: stdout.text, talk: stderr.text };
}

describe.each(['explain', 'replay', 'incidents'])('%s', (tool) => {
  test('takes a series, a title, a subject, a fingerprint or a short id', async () => {
    // Each server has a group of its own. Otherwise one incident would name both servers.
    const folder = await site(FILE.replace('[alertname]', '[alertname, series]'));
    const { text } = await tocsin('explain', folder, 'series=servers.web1.cpu');
    const [, id = ''] = /\[([0-9a-f]{16})\]/.exec(text) ?? [];

    for (const words of [
      'servers.web1.cpu',
      'web1',
      'HighCpu on servers.web1.cpu',
      '[FIRING:1] HighCpu on servers.web1.cpu: 95',
      'HighCpu{series="servers.web1.cpu"}',
      `[${id}]`,
      id.slice(0, 8),
    ]) {
      const answer = await tocsin(tool, folder, words);
      expect(answer, `${words}`).toMatchObject({
        code: 0,
        text: expect.stringContaining('web1.cpu'),
      });
      expect(answer.text, `${words}`).not.toContain('web10');
    }
  });

  test('takes a name, a host or a summary', async () => {
    const folder = await site();

    for (const words of ['DiskFull', 'diskfull', 'db-1', 'The disk is full']) {
      const answer = await tocsin(tool, folder, words);
      expect(answer, `${words}`).toMatchObject({
        code: 0,
        text: expect.stringContaining('DiskFull'),
      });
      expect(answer.text, `${words}`).not.toContain('HighCpu');
    }
  });

  test('suggests the alerts that have the words as a part, and begins with the error', async () => {
    const { code, talk, text } = await tocsin(tool, await site(), 'rvers.web');

    expect({ code, text }).toEqual({ code: 1, text: '' });
    expect(talk).toMatch(/^error: /);
    expect(talk.match(/^ {2}[0-9a-f]{16} {2}HighCpu on servers\.web10?\.cpu$/gm)).toHaveLength(2);
  });

  test('says what it has read only with --verbose', async () => {
    const args = [await site(), 'HighCpu', '--from', '4'];

    const quiet = await tocsin(tool, ...args);
    const verbose = await tocsin(tool, ...args, '--verbose');

    expect(quiet.talk).toMatch(tool === 'replay' ? /^from the log: replayed .*\n$/ : /^$/);
    expect(verbose.talk).toMatch(/the state was taken from the snapshot at 2\n[^]*replayed/);
  });
});

test('a time of day that has not come yet in UTC is not taken for a directory', async () => {
  vi.stubEnv('TOCSIN_URL', `http://127.0.0.1:${await freePort()}`);
  onTestFinished(() => void vi.unstubAllEnvs());

  const { talk } = await tocsin('snapshot', 'show', '23:59:59', '--tz', 'Asia/Tokyo');

  expect(talk).toContain('did not respond');
});

test('a word goes to the node as an alert, and a mistyped directory is still reported', async () => {
  const url = `--url=http://127.0.0.1:${await freePort()}`;

  const word = await tocsin('replay', 'dta', url);

  expect(word.talk).toMatch(/did not respond[^]*dta: there is no such directory/);
  expect(word.code).toBe(1);
  for (const args of [
    ['data/n1'],
    ['./dta'],
    ['--data-dir', 'dta'],
    ['dta', '--against', 'other'],
  ]) {
    const { code, talk } = await tocsin('replay', ...args, url);
    expect({ code, talk }).toEqual({
      code: 1,
      talk: expect.stringMatching(/^error: \S+ there is no such dir/),
    });
  }
});

test.each([
  ['noise', ['HighCpu'], 1, 'run tocsin explain HighCpu'],
  ['report', ['data', 'HighCpu'], 2, 'run tocsin explain HighCpu'],
  ['what-if', ['data', 'HighCpu', '--without', 'config:2'], 2, 'add --alert HighCpu'],
])('%s says where the name of an alert belongs', async (tool, args, code, hint) => {
  expect(await tocsin(tool, ...args)).toMatchObject({ code, talk: expect.stringContaining(hint) });
});
