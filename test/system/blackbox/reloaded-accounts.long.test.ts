/** An account outlasts the move of its person into the file. A reload or a start that ends an account says so. */

import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { configFile, isReady, scratch, start, until } from './program.ts';

const ADMIN = 'a-token-that-administers';

it('only a file without the person ends the account', async () => {
  const folder = await scratch();
  const write = (people: string) =>
    configFile(folder, `route: {receiver: nobody}\nreceivers: [{name: nobody}]\npeople: ${people}`);
  await writeFile(`${folder}/admin`, ADMIN);
  await writeFile(
    `${folder}/web.yml`,
    'tokens: [{name: admin, scopes: [admin], token_file: admin}]',
  );
  const flags = ['--accounts', '--web-config', `${folder}/web.yml`];
  const options = { config: await write('[]'), dataDir: `${folder}/data`, flags };
  const daemon = await start(options);
  await until(() => isReady(daemon));
  const headers = { authorization: `Bearer ${ADMIN}`, 'content-type': 'application/json' };
  const post = async (path: string, body = {}) =>
    (await fetch(daemon.url(path), { method: 'POST', headers, body: JSON.stringify(body) })).text();
  for (const name of ['ana', 'ben'])
    await post(`/tocsin/v1/people/${name}/invitation`, { createPerson: true });

  // An invitation gives a new person this notice, so the file defines the same people.
  await write('[{name: ana, shift_notice: 12h}, {name: ben, shift_notice: 12h}]');
  expect(await post('/-/reload')).toBe('OK\n');
  await write('[{name: anna}, {name: ben}]');
  expect(await post('/-/reload')).toMatch(
    /account of "ana" has ended.*only a rename through the API/,
  );

  await daemon.kill('SIGTERM');
  await write('[{name: anna}]');
  const restarted = await start(options);
  expect(await restarted.logged('has ended')).toContain('ben');
});
