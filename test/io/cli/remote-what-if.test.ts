/** What a member does with the request for a what-if: it reads only the files of the request, and shows no secret. */

import { mkdir, rm, writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { COMMANDS } from '../../../src/io/cli/command-list.ts';
import { NODE_FLAGS } from '../../../src/io/cli/history/node-flags.ts';
import { runTool, runWhatIf } from '../../../src/io/cli/node-tools.ts';
import { whatIfRequest } from '../../../src/io/cli/what-if/remote-request.ts';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { filesOf, packConfig } from '../../../src/io/config/files/sent-files.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { laneOf } from '../../../src/io/daemon/app/history/lanes.ts';
import { WHAT_IF_BYTES_MAX } from '../../../src/io/service/api/what-if-request.ts';
import { define, put } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';
import { openHarness } from '../daemon/http/harness.ts';
import { configOf, FILE, incident, recorded, scenarioWith } from '../replay/incident.ts';
import { temporaryFolder } from './recording.ts';

async function memberWith(scenario = incident()) {
  const node = { directory: await recorded(scenario), lastIndex: scenario.log.length };
  const ask = async (body: unknown) => {
    const answer = await runWhatIf(Buffer.from(JSON.stringify(body)), node);
    return { status: answer.status, text: await answer.text() };
  };
  return { node, ask };
}

test('the files of a request give the same configuration as the disk, and include no secret file', async () => {
  const folder = await temporaryFolder();
  await mkdir(`${folder}/ci/rules`, { recursive: true });
  const files = {
    'ci/new.yml': `${FILE}
templates: ['../*.tmpl', 'none/*']
intakes: [{name: a, key_file: key}, {name: b, key_file: only-in-production}]
monitors: [{name: p, prometheus: {url: 'http://127.0.0.1:1', rule_files: ['./rules/*.yml']}}]`,
    'ci/key': 'a-key-of-enough-characters',
    'ci/rules/a.yml': 'groups: [{name: g, rules: [{alert: Down, expr: up == 0}]}]',
    'a.tmpl': '{{ define "a" }}text{{ end }}',
  };
  for (const [name, text] of Object.entries(files)) await writeFile(`${folder}/${name}`, text);
  const file = `${folder}/ci/new.yml`;
  const ofDisk = await readConfigFile({ file });
  expect(ofDisk).toMatchObject({ ok: true, summary: expect.stringContaining('1 alerting rule') });

  const { sent } = await packConfig(file, '--config');
  await rm(`${folder}/ci`, { recursive: true });
  const ofRequest = await readConfigFile({ file }, '--config', filesOf(sent));

  expect(ofRequest.command).toEqual(ofDisk.command);
  expect(sent.files).toHaveLength(3);
  expect(JSON.stringify(sent)).not.toContain(files['ci/key']);
});

test('a member reads no file of its own that a request names', async () => {
  const { ask } = await memberWith();
  const folder = await temporaryFolder();
  const own = `${folder}/own.yml`;
  await writeFile(own, '{{ content_of_the_member');
  const withFile = (text: string, patterns = []) =>
    ask({
      args: ['what-if', '--config', 'new.yml'],
      config: { files: [{ path: 'new.yml', text: FILE + text }], patterns },
    });
  const rules = `monitors: [{name: p, prometheus: {url: 'http://127.0.0.1:1', rule_files: ['${own}']}}]`;
  const listed = [{ pattern: own, paths: [own] }];

  for (const answer of [
    await ask({ args: ['what-if', '--config', own] }),
    await ask({ args: ['what-if', `--config=${own}@1`] }),
    await withFile(`templates: ['${own}']`, listed),
    await withFile(rules, listed),
  ])
    expect(answer.text).toMatch(/own.yml:1:1: is not among the files of the request[^]*"exit":2/);
  expect((await withFile(`templates: ['${folder}/*']`)).text).toContain('"exit":0');
  for (const flag of ['--data-dir', '--against', '--out'])
    expect((await ask({ args: ['what-if', '--set', 'a=b', flag, folder] })).status).toBe(400);
});

test('an edit that makes a recorded secret invalid does not quote it, and other errors keep their reason', async () => {
  // An earlier release may have accepted a value that this release refuses, and so would quote.
  const source = FILE.replace("'http://127.0.0.1:1/chat'", "'http://127.0.0.1:1/{{ hunter2 }}'");
  const scenario = scenarioWith();
  scenario.append({ kind: 'config', ...scenario.state.config.command, source }).wait('1m');
  const { ask } = await memberWith(scenario);

  const { text } = await ask({ args: ['what-if', '--set', 'checks.HighCpu.for=1s'] });
  const ordinary = await ask({ args: ['what-if', '--set', 'route.receiver=nobody'] });

  expect(text).toContain(
    'receivers[0].webhook_configs[0].url: is not valid; the reason is not shown',
  );
  expect(text).not.toContain('hunter2');
  expect(ordinary.text).toContain('there is no receiver \\"nobody\\"');
});

test('an error about a definition of the API does not quote its secret, and other errors keep their reason', async () => {
  const change = put({ ...configOf(FILE).receivers[0], name: 'api' });
  // This release refuses the URL, which an earlier release may have accepted.
  const webhooks = [{ url: 'http://127.0.0.1:1/{{ hunter2 }}' }];
  const text = JSON.stringify({ name: 'api', webhook_configs: webhooks });
  const defined = define({ ...change, definition: { ...change.definition, text } });
  const { ask } = await memberWith(scenarioWith().append(defined).wait('1m'));
  const withAlerts = async (value: string) =>
    (await ask({ args: ['what-if', `--set=receivers.api.webhook_configs[0].max_alerts=${value}`] }))
      .text;

  const valid = await withAlerts('1');
  const invalid = await withAlerts('many');

  expect(valid).toContain('webhook_configs[0].url: is not valid; the reason is not shown');
  expect(invalid).toContain('max_alerts: \\"many\\" is not a whole number');
  expect(valid + invalid).not.toContain('hunter2');
});

test('a configuration whose secrets are variables can be edited and replaced without the variables', async () => {
  const source = FILE.replace('http://127.0.0.1:1/chat', '${CHAT}').replace(
    ':1/web',
    ':${PORT}/web',
  );
  const environment = { CHAT: 'http://127.0.0.1:1/hunter2', PORT: '1' };
  const { command } = readConfig(source, { file: 'tocsin.yml', environment });
  const scenario = new Scenario({ config: null }).append({ kind: 'config', ...command });
  const { ask } = await memberWith(scenario.readings({ 'servers.a.cpu': 95 }).wait('5m'));
  const config = { files: [{ path: 'new.yml', text: source }] };

  for (const flag of ['--set=checks.HighCpu.above=91', '--config=new.yml'])
    expect((await ask({ args: ['what-if', flag], config })).text).toContain(
      '1 in A, 1 in B; nothing would differ',
    );
});

test('the route for readers runs no what-if, and the route for what-ifs runs nothing else', async () => {
  const { ask, node } = await memberWith();

  for (const args of [['what-if'], ['tune'], ['what-if', '--without=check:HighCpu']])
    expect(runTool(args, node).status).toBe(400);
  for (const body of [{ args: ['log'] }, { args: ['replay'] }, { args: 'tune' }, null])
    expect((await ask(body)).status).toBe(400);
  const lanes = ['what-if', 'output?arg=replay'].map((end) =>
    laneOf({ url: `/tocsin/v1/history/${end}` }),
  );
  expect(lanes).toEqual(['whatIf', 'tool']);
});

test.for(['plan', 'what-if', 'tune', 'incidents', 'review', 'noise', 'explain'])(
  'a member accepts every flag of %s',
  async (name) => {
    const { options } = await COMMANDS[name].load({}, () => undefined);

    expect(NODE_FLAGS[name]).toEqual(expect.arrayContaining(options.map(({ long }) => long)));
  },
);

test('the client and the member refuse a request over the limit', async () => {
  const folder = await temporaryFolder();
  const harness = await openHarness();
  // JSON needs six bytes for each control character, and two for each quotation mark.
  for (const name of 'abcd') await writeFile(`${folder}/${name}.tmpl`, '\x01'.repeat(250_000));
  await writeFile(`${folder}/new.yml`, `${FILE}templates: ['*.tmpl']\n# ${'"'.repeat(1_500_000)}`);

  const request = await whatIfRequest(['what-if', '--config', `${folder}/new.yml`]);
  const body = ' '.repeat(WHAT_IF_BYTES_MAX + 1);
  const answer = await harness.request('/tocsin/v1/history/what-if', { method: 'POST', body });

  expect(request).toMatchObject({ ok: false, hint: 'run the command on a data directory' });
  expect(answer).toMatchObject({ status: 413, text: expect.stringContaining('data directory') });
});

test.for([
  ['arguments', { args: Array<number>(100_000).fill(1) }, 'the body has more than'],
  [
    'files',
    { args: ['tune'], config: { files: Array<object>(100_000).fill({}) } },
    'the body has more than',
  ],
  [
    'YAML values',
    {
      args: ['what-if', '--config=a'],
      config: { files: [{ path: 'a', text: `checks: [${'1,'.repeat(200_000)}]` }] },
    },
    'run the command on a data directory',
  ],
] as const)(
  'a request with too many %s is refused before it is validated',
  async ([, body, text]) => {
    const answer = await runWhatIf(Buffer.from(JSON.stringify(body)), {
      directory: '',
      lastIndex: 0,
    });

    expect(answer.status).toBe(400);
    expect(await answer.text()).toContain(text);
  },
);

test('commas and quotes inside the text of a file are no values of the request', async () => {
  const { ask } = await memberWith();
  const config = { files: [{ path: 'new.yml', text: `${FILE}# ${'\\",'.repeat(100_000)}` }] };

  const answer = await ask({ args: ['what-if', '--config=new.yml'], config });

  expect(answer).toMatchObject({ status: 200, text: expect.stringContaining('"exit":0') });
});

test('what-ifs that wait with large files leave memory for a large push', async () => {
  const harness = await openHarness();
  const ends: (() => void)[] = [];
  let onAsked = (): void => undefined;
  harness.askHistory = () =>
    new Promise((resolve) => {
      ends.push(() => resolve({ ok: false, status: 503, message: 'ended' }));
      onAsked();
    });
  const post = (path: string, body: string) => harness.request(path, { method: 'POST', body });
  const answers = [];
  const sendWhatIf = () =>
    new Promise((resolve) => {
      onAsked = () => resolve('waits');
      answers.push(post('/tocsin/v1/history/what-if', ' '.repeat(WHAT_IF_BYTES_MAX)));
      answers.at(-1).then(({ status }) => resolve(status));
    });

  const states = [await sendWhatIf(), await sendWhatIf(), await sendWhatIf(), await sendWhatIf()];
  const push = await post('/api/v2/alerts', `[{"labels":{"a":"b"}}${' '.repeat(2_000_000)}]`);
  ends.shift()();
  await answers[0];
  const next = await sendWhatIf();
  for (const end of ends) end();
  await Promise.all(answers);

  expect(push.status).toBe(200);
  expect([...states, next]).toEqual(['waits', 429, 429, 429, 'waits']);
});
