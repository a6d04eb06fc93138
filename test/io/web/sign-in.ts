/** Sets a node up for signing in with a real provider, and signs a browser in. */

import { writeFile } from 'node:fs/promises';
import type { Locator, Page } from 'playwright-core';
import { freePort } from '../../support/ports.ts';
import {
  CLIENT_ID,
  CLIENT_SECRET,
  startProvider,
  type TestProvider,
} from '../../support/provider.ts';

/** A token with the scope `admin`, for the requests that a test sends without the browser. */
export const ADMIN_TOKEN = 'token-of-the-admin-0123456789';

interface SignInOptions {
  /** The scopes of the group `sre`, to which the account `ana` belongs. */
  readonly scopes?: readonly string[];
  /** The path prefix of the node, such as `/ops`. */
  readonly prefix?: string;
  /** Further top-level keys of the web configuration file, as YAML. */
  readonly webConfig?: string;
}

interface SignInSetup {
  readonly provider: TestProvider;
  /** The flags with which to start the node. */
  readonly flags: readonly string[];
  /** The node's external URL, without a trailing slash. */
  readonly root: string;
}

/** Starts a provider that runs until the end of the test, and writes the node's web configuration into `folder`. */
export async function setUpSignIn(
  folder: string,
  { prefix = '', scopes = ['admin'], webConfig = '' }: SignInOptions = {},
): Promise<SignInSetup> {
  const address = `127.0.0.1:${await freePort()}`;
  const root = `http://${address}${prefix}`;
  const provider = await startProvider(`${root}/login/callback`);
  await writeFile(`${folder}/oidc.secret`, CLIENT_SECRET, { mode: 0o600 });
  await writeFile(`${folder}/admin.token`, ADMIN_TOKEN, { mode: 0o600 });
  await writeFile(
    `${folder}/web.yml`,
    `tokens: [{name: admin, scopes: [admin], token_file: admin.token}]
oidc:
  issuer: ${provider.issuer}
  client_id: ${CLIENT_ID}
  client_secret_file: oidc.secret
  grants: [{group: sre, scopes: [${scopes.join(', ')}]}]
${webConfig}`,
  );
  const flags = ['--web-config', `${folder}/web.yml`, '--external-url', root, '--http', address];
  return { provider, root, flags: prefix === '' ? flags : [...flags, '--http-prefix', prefix] };
}

export function signInLink(page: Page): Locator {
  return page.getByRole('link', { name: 'Sign in with single sign-on' });
}

/** Signs a page in that shows Tocsin's sign-in page. The account `ana` has the verified address ana@example.com. */
export async function signIn(page: Page, account = 'ana'): Promise<void> {
  await signInLink(page).click();
  await page.locator('[name=login]').fill(account);
  await page.locator('[name=password]').fill('any');
  await page.getByRole('button', { name: 'Sign-in' }).click();
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.getByRole('button', { name: /^Signed in as / }).waitFor();
}
