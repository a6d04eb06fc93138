/** Accounts that release 0.6.0 has made, after the upgrade to this build. */

import { expect, it } from 'vitest';
import { hasTool } from '../support/tools.ts';
import { until } from '../system/blackbox/program.ts';
import { StoredData } from './stored-data.ts';

it.skipIf(!hasTool('faketime'))(
  'keeps passwords and sessions, and stays closed after a start without --accounts',
  async () => {
    const stored = await StoredData.unpack('9b162487b');
    // This build would refuse the stored password as a new one.
    const { cookie, password } = stored.recorded.account!;
    const upgraded = await stored.start({ flags: ['--accounts'] });
    const showFacts = ['snapshot', 'show', 'now', '--table=facts', '-ojson'];
    await until(async () => {
      const { stdout } = await stored.tocsin(...showFacts, '--url', upgraded.url(''));
      return stdout.includes('hasRunWithAccounts');
    });
    await upgraded.kill('SIGTERM');

    const node = await stored.start();

    const signedIn = await fetch(node.url('/tocsin/v1/sign-in'), {
      method: 'POST',
      headers: { 'x-forwarded-proto': 'https' },
      body: JSON.stringify({ name: 'ana', password }),
    });
    expect(signedIn.headers.getSetCookie()[0]).toMatch(/^__Host-tocsin_session_/);
    const statusWith = async (headers: Record<string, string>) =>
      (await fetch(node.url('/tocsin/v1/me'), { headers })).status;
    expect([await statusWith({ cookie }), await statusWith({})]).toEqual([200, 401]);
  },
);
