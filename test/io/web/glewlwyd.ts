/** Runs Debian's Glewlwyd on loopback, and sets it up through its API as the recipe in the manual says. */

import { execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { cp, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Page } from 'playwright-core';
import { onTestFailed, onTestFinished } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { CLIENT_ID, CLIENT_SECRET, CookieClient } from '../../support/provider.ts';
import { scratch, until } from '../../system/blackbox/program.ts';
import { signInLink } from './sign-in.ts';

/** Where `npm run test:long` unpacks the packages. */
export const GLEWLWYD_FILES = path.join(
  import.meta.dirname,
  '../../../node_modules/.cache/debian-tools/glewlwyd',
);
/** The password of each user. */
const PASSWORD = 'password-of-a-user';

const inPackages = (file: string): string => path.join(GLEWLWYD_FILES, file);

/** Starts a provider with a user for each of `addresses`, who is named as the part before the @. Returns its URL. */
export async function startGlewlwyd(
  redirectUri: string,
  addresses: readonly string[],
): Promise<string> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const child = spawn('glewlwyd', ['--config-file', await writeFiles(port)]);
  const log: string[] = [];
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data) => log.push(String(data)));
  onTestFailed(() => console.error(log.join('')));
  onTestFinished(() => void child.kill('SIGKILL'));
  await until(async () => {
    if (child.exitCode !== null) throw new Error('Glewlwyd has ended');
    return fetch(`${url}/config`).then(
      ({ ok }) => ok,
      () => false,
    );
  });

  const admin = new CookieClient();
  const post = async (route: string, body: object): Promise<void> => {
    const headers = { 'content-type': 'application/json' };
    const response = await admin.fetch(`${url}/api/${route}/`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(`${route}: ${response.status} ${await response.text()}`);
  };
  // The package's database comes with this administrator.
  await post('auth', { username: 'admin', password: 'password' });
  await post('mod/plugin', {
    module: 'oidc',
    name: 'oidc',
    display_name: 'OIDC',
    parameters: pluginParameters(url),
  });
  await post('client', {
    client_id: CLIENT_ID,
    name: 'Tocsin',
    confidential: true,
    password: CLIENT_SECRET,
    redirect_uri: [redirectUri],
    authorization_type: ['code'],
    token_endpoint_auth_method: ['client_secret_basic'],
    scope: [],
  });
  for (const email of addresses) {
    await post('user', {
      username: email.split('@')[0],
      email,
      password: PASSWORD,
      scope: ['openid'],
    });
  }
  return url;
}

/** Takes a page from Tocsin's sign-in page through a user's first sign-in. The page must have the locale `en`. */
export async function signInWithGlewlwyd(page: Page, name: string): Promise<void> {
  await signInLink(page).click();
  await page.locator('#username').fill(name);
  await page.locator('#password').fill(PASSWORD);
  await page.locator('#password').press('Enter');
  await page.getByRole('checkbox').check();
  await page.getByRole('button', { name: 'Grant access' }).click();
  await page.getByRole('button', { name: 'Continue' }).click();
}

function pluginParameters(url: string): object {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  return {
    iss: `${url}/api/oidc`,
    'jwt-type': 'rsa',
    'jwt-key-size': '256',
    key: privateKey.export({ type: 'pkcs1', format: 'pem' }),
    cert: publicKey.export({ type: 'spki', format: 'pem' }),
    'jwks-show': true,
    'access-token-duration': 600,
    'refresh-token-duration': 600,
    'code-duration': 600,
    'auth-type-code-enabled': true,
    'pkce-allowed': true,
    'allowed-scope': ['openid'],
    'subject-type': 'public',
    'email-claim': 'mandatory',
  };
}

/** Writes the database, the login page and the configuration. Returns the path of the configuration. */
async function writeFiles(port: number): Promise<string> {
  const folder = await scratch();
  execFileSync('sqlite3', [`${folder}/db`], {
    input: await readFile(inPackages('usr/share/dbconfig-common/data/glewlwyd/install/sqlite3')),
    env: { PATH: `${inPackages('usr/bin')}:${process.env['PATH']}` },
  });
  // Glewlwyd follows no link that leaves its folder, and the page needs none of the other linked files.
  const filter = (file: string): boolean =>
    !/config\.json$|\.map$|\/fonts$|awesome|compat|popper-utils/.test(file);
  await cp(inPackages('usr/share/glewlwyd/webapp'), `${folder}/webapp`, {
    recursive: true,
    dereference: true,
    filter,
  });
  await cp(inPackages('usr/share/glewlwyd/templates/config.json'), `${folder}/webapp/config.json`);
  const template = await readFile(
    inPackages('usr/share/glewlwyd/templates/glewlwyd-debian.conf.properties'),
    'utf8',
  );
  const config = template
    .replace(
      /^port=.*/m,
      `port=${port}\nbind_address="127.0.0.1"\nstatic_files_path="${folder}/webapp/"`,
    )
    .replace('_G_EXTRNAL_URL_', `http://127.0.0.1:${port}`)
    .replace(/^log_mode=.*/m, 'log_mode="console"')
    .replace(/^cookie_same_site=.*/m, 'cookie_same_site="lax"')
    .replaceAll('"/usr/lib/', `"${inPackages('usr/lib')}/`)
    .replace(/^@include .*/m, `database = { type = "sqlite3"; path = "${folder}/db"; };`);
  await writeFile(`${folder}/glewlwyd.conf`, config);
  return `${folder}/glewlwyd.conf`;
}
