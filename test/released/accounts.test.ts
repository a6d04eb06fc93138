/** Accounts that release 0.6.0 has made, through the upgrade to this build. */

import { expect, it } from 'vitest';
import { inProcess } from '../system/blackbox/in-process.ts';
import { configFile, isReady, scratch, start, until } from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';

/** This build would refuse it as a new password. */
const PASSWORD = 'passwordpassword';
const HTTPS = { 'x-forwarded-proto': 'https' };

it('keeps passwords and sessions, and remembers --accounts once the upgrade is finalized', async ({
  skip,
}) => {
  const [main, folder] = [await releasedBuild('9b162487b', skip), await scratch()];
  const config = await configFile(folder, 'route: {receiver: team}\nreceivers: [{name: team}]');
  const options = { config, dataDir: `${folder}/data` };
  let node = await start({ ...options, main, flags: ['--accounts'] });
  const restart = async (...flags: readonly string[]): Promise<void> => {
    await node.kill('SIGTERM');
    node = await start({ ...options, flags });
    await until(() => isReady(node));
  };
  const run = async (...args: readonly string[]) =>
    (await inProcess(...args, '--url', node.url(''))).stdout;
  const cookieFrom = async (path: string, body: object): Promise<string> => {
    const request = { method: 'POST', headers: HTTPS, body: JSON.stringify(body) };
    const answer = await fetch(node.url(`/tocsin/v1/${path}`), request);
    return answer.headers.getSetCookie()[0]?.split(';')[0] ?? '';
  };
  const signIn = () => cookieFrom('sign-in', { name: 'ana', password: PASSWORD });
  const statusWith = async (cookie: string) =>
    (await fetch(node.url('/tocsin/v1/me'), { headers: { cookie } })).status;
  await until(() => isReady(node));
  const secret = (await run('invite', 'ana', '--role=admin')).trim().split('/').at(-1);
  const session = await cookieFrom('invitations/redeem', { secret, password: PASSWORD });

  await restart('--accounts');
  expect(await signIn()).toMatch(/^tocsin_session_/);
  await run('members', 'finalize');
  await until(async () =>
    (await run('snapshot', 'show', 'now', '--table=facts', '-ojson')).includes(
      'hasRunWithAccounts',
    ),
  );

  await restart();
  expect(await signIn()).toMatch(/^__Host-tocsin_session_/);
  expect([await statusWith(session), await statusWith('')]).toEqual([200, 401]);
}, 180_000);
