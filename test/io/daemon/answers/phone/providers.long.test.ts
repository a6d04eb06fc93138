/** The providers of `global` on a real node: a rotated token, a new server of ntfy, and what the views show. */

import { readdir, readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { configFile, scratch, start, tocsin, until } from '../../../../system/blackbox/program.ts';
import { NTFY_TOKEN, numberOf, PEOPLE, REVOKED, startCompany } from './company.ts';
import { ACCOUNT, AUTH_TOKEN, OUR_NUMBER } from './twilio-mock.ts';

it('a reload gives the people of the API a new token, and resends only the refused page', async () => {
  const { dataDir, node, ntfy, reload, twilio } = await startCompany('global');
  const run = async (...args: string[]) => (await tocsin(...args, '--url', node.url(''))).stdout;
  const get = async (path: string) => (await fetch(node.url(path))).text();
  const status = await run('status');
  expect(status.match(/refuses the credentials/g)).toHaveLength(1);
  expect(status).toMatch(
    /channels of 19 people .*\n.*in global.*\n +no other channel works for sam\n +other channels still reach ana \(on call\), ben,/,
  );

  expect(await reload(AUTH_TOKEN)).toBe('OK\n');
  await until(() => twilio.textsTo(numberOf('ana')).length > 0);
  await until(async () => !(await get('/tocsin/v1/attention')).includes('unreachable'));
  expect(twilio.messages.map(({ to }) => to)).toEqual([numberOf('ana')]);
  expect(ntfy.logins).toEqual([`Bearer ${NTFY_TOKEN}`]);

  const tested = await run('check', 'receiver', 'sam');
  expect(twilio.textsTo(numberOf('sam'))).toHaveLength(1);

  const moved = await reload(AUTH_TOKEN, `${ntfy.url}/other`);
  expect(moved).toContain(
    `the ntfy topics of ${PEOPLE.slice(0, -1).join(', ')} move from ${ntfy.url} to ${ntfy.url}/other`,
  );

  const paths = ['definitions', 'definitions/people', 'setup', 'forms/people', 'status'];
  const views = await Promise.all(paths.map((path) => get(`/tocsin/v1/${path}`)));
  views.push(await get('/api/v2/status'));
  await node.kill('SIGTERM');
  const log = await tocsin('config', 'log', dataDir);
  expect(log.stdout).toContain('people/ana changed');

  const journal = await contentsOf(`${dataDir}/journal`);
  const shown = [status, tested, moved, ...views, log.stdout, ...node.log, journal].join('\n');
  expect([REVOKED, AUTH_TOKEN, NTFY_TOKEN].filter((token) => shown.includes(token))).toEqual([]);
});

it('a redacted export has nothing of the providers that a person of the API uses', async () => {
  const folder = await scratch();
  const url = 'http://127.0.0.1:1/planted';
  const config = await configFile(
    folder,
    `global:
  {twilio_api_url: '${url}', twilio_account_sid: ${ACCOUNT}, twilio_auth_token: planted-1, twilio_from: '${OUR_NUMBER}',
   ntfy_api_url: '${url}', ntfy_token: planted-2, pushover_api_url: '${url}', pushover_token: planted-3}
route: {receiver: team}
receivers: [{name: team}]`,
  );
  const node = await start({ config, dataDir: `${folder}/data` });
  await node.define('definitions/people/ana', {
    twilio_configs: [{ to: numberOf('ana') }],
    ntfy_configs: [{ topic: 'pager' }],
    pushover_configs: [{ user_key: 'user' }],
  });
  await node.kill('SIGTERM');
  const exported = await tocsin('export', `${folder}/data`, '--redact', '--out', `${folder}/out`);
  expect(exported.code).toBe(0);
  const contents = await contentsOf(`${folder}/out`);
  expect(contents).toContain('pushover');
  expect(['planted', ACCOUNT, OUR_NUMBER].filter((text) => contents.includes(text))).toEqual([]);
});

async function contentsOf(folder: string): Promise<string> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((each) => each.isFile());
  expect(files).not.toEqual([]);
  const read = files.map(({ name, parentPath }) => readFile(`${parentPath}/${name}`, 'latin1'));
  return (await Promise.all(read)).join('\n');
}
