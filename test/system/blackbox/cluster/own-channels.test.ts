/** A person changes their number on three real processes, with each request on another member. */

import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { TwilioMock } from '../../../io/daemon/answers/phone/twilio-mock.ts';
import {
  codeIn,
  HASH,
  NEW,
  OLD,
  otherThan,
  twilioProvider,
} from '../../../io/daemon/http/me/rig.ts';
import { inProcess } from '../in-process.ts';
import { configFile, scratch, start, until, type Daemon } from '../program.ts';

it('a code and its tries count on every member, and the code is in no file or log', async () => {
  const twilio = await new TwilioMock().start();
  onTestFinished(() => twilio.stop());
  const folder = await scratch();
  const source = `global: {${twilioProvider(twilio)}}\nroute: {receiver: team}\nreceivers: [{name: team}]`;
  const config = await configFile(folder, source);
  await writeFile(`${folder}/web.yml`, `basic_auth_users: {ana: '${HASH}'}`);
  const member = (name: string, ...more: readonly string[]) => {
    const flags = ['--web-config', `${folder}/web.yml`, ...more];
    return start({ config, dataDir: `${folder}/${name}`, name, flags });
  };
  const first = await member('n1');
  const join = ['--join', first.addresses.peer];
  const second = await member('n2', ...join);
  const third = await member('n3', ...join);
  const all = [first, second, third];
  const send = (to: Daemon, method: string, path: string, body?: object) =>
    fetch(to.url(`/tocsin/v1${path}`), {
      method,
      headers: { authorization: `Basic ${btoa('ana:secret')}` },
      body: JSON.stringify(body),
    });
  const ana = { login: 'ana', twilio_configs: [{ to: OLD }] };
  await until(async () => (await send(third, 'PUT', '/definitions/people/ana', ana)).ok);
  for (const each of all) await until(async () => (await send(each, 'GET', '/me/channels')).ok);
  await second.logged('the user \\"ana\\" is an admin');
  const askForCode = async (at: Daemon): Promise<string> => {
    const body = { channels: [{ type: 'sms', to: NEW }] };
    expect((await send(at, 'PUT', '/me/channels', body)).status).toBe(202);
    return codeIn(twilio.textsTo(NEW).at(-1));
  };
  const verify = async (at: Daemon, code: string): Promise<number> =>
    (await send(at, 'POST', '/me/channels/verify', { code })).status;

  const spent = await askForCode(second);
  const guesses = [...all, ...all, ...all].map((each) => verify(each, otherThan(spent)));
  expect((await Promise.all(guesses)).filter((status) => status === 400)).toHaveLength(5);
  expect(await verify(first, spent)).toBe(409);

  const code = await askForCode(third);
  await third.kill('SIGKILL');
  await until(async () => (await verify(second, code)) === 200);
  await until(async () => (await (await send(first, 'GET', '/me/channels')).text()).includes(NEW));

  const shown = await inProcess('replay', `${folder}/n3`, '-o', 'json');
  const pattern = `(^|[^0-9a-f])(${spent}|${code})([^0-9a-f]|$)`;
  expect(shown.code).toBe(0);
  expect(shown.stdout + all.flatMap(({ log }) => log).join()).not.toMatch(new RegExp(pattern));
  // Exit status 1 of grep means that no file has a code.
  expect(() => execFileSync('grep', ['-rqE', pattern, folder])).toThrow(
    expect.objectContaining({ status: 1 }) as Error,
  );
}, 240_000);
