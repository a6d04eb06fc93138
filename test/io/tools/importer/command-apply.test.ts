/** `tocsin definition apply` of an imported file keeps what the node has from somewhere else. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { definitionsIn } from '../../../../src/io/cli/client/definition-file.ts';
import { recordImport } from '../../../../src/io/cli/vendors/apply-record.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { configFile, isReady, scratch, start, until } from '../../../system/blackbox/program.ts';
import { openHarness } from '../../daemon/http/harness.ts';
import { opsgenieMock } from './opsgenie/mock.ts';
import { accountWith } from './support/account-of-today.ts';
import { serveVendor } from './support/vendor-server.ts';

const person = (name: string, port = 1, email = `${name}@example.com`) =>
  `{name: ${name}, email: ${email}, webhook_configs: [{url: 'http://127.0.0.1:${port}/', max_alerts: ${port}}]}`;
const policy = (wait: string) =>
  `escalations: [{name: urgent, steps: [{notify: [ana], wait: ${wait}}]}]\n`;
const heartbeat = (interval: string) =>
  `heartbeats: [{name: sync, interval: ${interval}, grace: 1m}]\n`;
const INTAKE =
  'intakes: [{name: zabbix, key: 0123456789abcdef0123, routes: [{escalation: urgent}]}]\n';

/** Serves a configuration in the process of the test, with a fixed clock and a fixed cluster id. Returns the URL. */
async function serveInProcess(source: string): Promise<string> {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const harness = await openHarness();
  harness.node.fold([{ kind: 'config', ...read.command }]);
  return harness.url;
}

/** Serves a configuration with a daemon, which has the real time and its own cluster id. Returns the URL. */
async function serveByDaemon(source: string): Promise<string> {
  const home = await scratch();
  const config = await configFile(home, source);
  const daemon = await start({ config, dataDir: path.join(home, 'data') });
  await until(() => isReady(daemon));
  return daemon.url('');
}

/** Starts a node whose configuration file has the receiver `nobody`, and the given sections. */
async function node(sections = '', serve = serveInProcess) {
  const home = await scratch();
  const url = await serve(`route: {receiver: nobody}\nreceivers: [{name: nobody}]\n${sections}`);
  const definition = (...args: string[]) =>
    inProcess('definition', ...args, '--url', url, '--timeout', '1m');
  const byHand = async (text: string) => {
    await writeFile(path.join(home, 'own.yml'), text);
    expect(await definition('apply', path.join(home, 'own.yml'))).toMatchObject({ code: 0 });
  };
  const exported = async () => (await definition('export')).stdout;
  return { definition, byHand, exported, url };
}

async function imported(file: string, text: string) {
  const read = definitionsIn(text, file);
  await writeFile(file, text);
  if (read.ok) recordImport(file, read.items);
  return file;
}

it('keeps edits on the node and in the file, reports a conflict once, and applies all to a second cluster', async () => {
  const { byHand, definition, exported } = await node();
  const file = path.join(await scratch(), 'definitions.yml');
  const account = (wait: string, port: number) =>
    `people: [${person('ana', port)}]\n${policy(wait)}${heartbeat('1y')}${INTAKE}`;
  await definition('apply', await imported(file, account('5m', 1)));
  await writeFile(file, account('5m', 1).replace('1y', '7m'));
  expect((await definition('apply', file)).stdout).toContain('heartbeats/sync changed');
  await byHand(policy('9m'));
  await definition('rename', 'intakes', 'zabbix', 'hosts');

  expect(await definition('apply', await imported(file, account('5m', 2)))).toMatchObject({
    code: 0,
    stdout: [
      'people/ana changed',
      'escalations/urgent kept: somebody has edited it',
      'heartbeats/sync kept: somebody has edited it',
      'intakes/zabbix kept: somebody has removed or renamed it',
      '',
    ].join('\n'),
  });

  expect(await definition('apply', await imported(file, account('6m', 2)))).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/ --overwrite escalations\/urgent\n$/),
  });
  expect(await definition('apply', file)).toMatchObject({ code: 0 });
  expect((await exported()).match(/\b[5-9]m\b/g)?.sort()).toEqual(['7m', '9m']);
  expect((await definition('apply', file, '--overwrite', 'urgent')).stderr).toContain(
    'write KIND/NAME',
  );
  await definition('apply', file, '--overwrite', 'escalations/urgent');
  expect((await exported()).match(/\b[5-9]m\b/g)?.sort()).toEqual(['6m', '7m']);

  const second = await node('', serveByDaemon);
  expect((await second.definition('apply', file)).stdout.match(/created/g)).toHaveLength(4);
  await imported(file, account('6m', 2).replaceAll('ana', 'kai'));
  expect((await second.definition('apply', file)).stderr).toContain(
    'warning: the import no longer has people/ana, but the node keeps it (hint: tocsin definition rm people ana)\n',
  );
});

it("keeps a person of another source, and applies nothing if another source has an item's name", async () => {
  const { byHand, definition, exported } = await node();
  const file = path.join(await scratch(), 'definitions.yml');
  await byHand(`people: [${person('ana', 7)}, ${person('ben')}]\n${policy('9m')}`);
  const before = await exported();

  await imported(
    file,
    `people: [${person('ana')}, ${person('ben', 1, 'b@example.org')}]\n${policy('5m')}${INTAKE}`,
  );
  const refused = await definition('apply', file);
  expect([refused.code, await exported()]).toEqual([1, before]);
  expect(refused.stderr.match(/(?<=the node has the )\w+ "\w+"(?= from another source)/g)).toEqual([
    'person "ben"',
    'policy "urgent"',
  ]);

  await imported(
    file,
    `people: [${person('ana')}]\n${policy('5m')}${INTAKE}`.replaceAll('urgent', 'other'),
  );
  expect(await definition('apply', file)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('people/ana kept: the node already had this person'),
  });
  expect(await exported()).toContain('max_alerts: 7');
  expect(await readFile(`${file}.applied`, 'utf8')).not.toContain('0123456789abcdef');
});

it('gives a team its rotation if the configuration file already has its people', async () => {
  const home = await scratch();
  const folder = path.join(home, 'moved');
  const token = path.join(home, 'token');
  const file = path.join(folder, 'definitions.yml');
  const names = path.join(folder, 'names.yml');
  const account = accountWith(['eve', -5, 5]);
  const server = await serveVendor(opsgenieMock(account));
  onTestFinished(() => server.close());
  await writeFile(token, account.token);
  const vendor = ['--api-url', server.url, '--token-file', token];
  await inProcess('import', 'opsgenie', ...vendor, '--save', folder);
  const { definition, exported, url } = await node(
    `global: {smtp_smarthost: '127.0.0.1:9', smtp_from: tocsin@example.com}
people: [${person('ben', 7, 'Ben@example.com')}, ${person('evelyn', 7, 'eve@example.com')}]\n`,
    serveByDaemon,
  );

  // The configuration file has Eve under another name. The hint of the refusal solves that.
  const before = await exported();
  expect(await definition('apply', file)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('change the name "eve" to "evelyn" in names.yml'),
  });
  expect(await exported()).toBe(before);
  await writeFile(names, (await readFile(names, 'utf8')).replace(/(name: "?)eve\b/, '$1evelyn'));
  await inProcess('import', 'opsgenie', '--saved', folder);

  for (const flags of [[], [], ['--overwrite', 'all']]) {
    const { code, stdout } = await definition('apply', file, ...flags);
    expect([code, stdout.match(/^.* kept: .*/gm)]).toEqual([
      0,
      ['ben', 'evelyn'].map(
        (name) =>
          `people/${name} kept: the configuration file has this person, who is paged on the channels in that file`,
      ),
    ]);
  }
  const overrides = ['--saved', folder, '--overrides', '--url', url];
  expect(await inProcess('import', 'opsgenie', ...overrides)).toMatchObject({ code: 0 });
  expect((await inProcess('oncall', 'who', '--url', url)).stdout).toMatch(
    /platform_schedule.*evelyn/,
  );
  expect((await definition('ls', 'people')).stdout).toMatch(/evelyn +file/);
});

it("applies nothing if an item of the configuration file could be paged in an imported item's place", async () => {
  const schedule = (name: string) =>
    `schedules: [{name: ${name}, rotations: [{people: [ana], start: '2026-01-05T09:00', shift: 1w}]}]\n`;
  const noEmail = "{name: cho, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}";
  const { definition, exported } = await node(
    `people: [${person('ana')}, ${noEmail}]\n${schedule('primary')}${policy('9m')}`,
  );
  const file = path.join(await scratch(), 'definitions.yml');
  const before = await exported();
  const refusalOf = async (text: string, overwrite = 'all') => {
    await imported(file, text + heartbeat('1y'));
    const { code, stderr } = await definition('apply', file, '--overwrite', overwrite);
    expect([code, await exported()]).toEqual([1, before]);
    return stderr;
  };

  expect(await refusalOf(`people: [${person('ana', 1, 'a@example.org')}]\n`)).toMatch(
    /definitions.yml:1:\d+: .*"ana" with the email ana@example.com, but the imported person has the email a@example.org .*names.yml/,
  );
  expect(await refusalOf(`people: [${person('cho')}]\n`)).toMatch(
    /"cho" with no email.*set "email: cho@example.com" in the configuration file/,
  );
  expect(await refusalOf(schedule('primary') + policy('5m'))).toMatch(
    /file already has the schedule "primary".*names.yml.*\n.*file already has the policy "urgent".*names.yml/,
  );
  expect(await refusalOf(schedule('nobody'))).toMatch(/has the receiver "nobody".*names.yml/);
  expect(await refusalOf(`people: [${person('primary')}]\n`)).toMatch(
    /has the schedule "primary".*names.yml/,
  );
  expect(await refusalOf(`people: [${person('ana')}]\n`, 'people/ana')).toContain(
    '--overwrite cannot replace the person "ana"',
  );

  // A file that no import wrote is refused even for the same person.
  const own = path.join(path.dirname(file), 'own.yml');
  await writeFile(own, `people: [${person('ana')}]\n`);
  expect(await definition('apply', own)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is owned by the configuration file: change it there'),
  });
});
