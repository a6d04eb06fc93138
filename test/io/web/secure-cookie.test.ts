/** One browser signs in through a proxy with TLS, and then at the node's own plain port. */

import { once } from 'node:events';
import { request } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { webCertificate } from '../../support/web-certificates.ts';
import { scratch } from '../../system/blackbox/program.ts';
import { openSite, PASSWORD } from '../daemon/http/accounts/site.ts';
import { CHROMIUM, openBrowser, openPage } from './browser.ts';

/** Chromium treats `localhost` and 127.0.0.1 as secure even without TLS, so the test needs another name for loopback. */
const HOST = 'pager.test';

it.skipIf(CHROMIUM === '')(
  'signs in over HTTPS and at the plain port',
  async () => {
    const { harness, join } = await openSite();
    await join('ana');
    const proxy = createServer(
      await webCertificate(await scratch(), HOST),
      (incoming, outgoing) => {
        const { headers, method, url } = incoming;
        const forwarded = request(`${harness.url}${url}`, { headers, method }, (answer) =>
          answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
        );
        incoming.pipe(forwarded.on('error', () => outgoing.destroy()));
      },
    );
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const browser = await openBrowser(`--host-resolver-rules=MAP ${HOST} 127.0.0.1`);
    onTestFinished(async () => {
      await browser.close();
      proxy.close().closeAllConnections();
    });
    const secure = `https://${HOST}:${(proxy.address() as AddressInfo).port}`;
    const plain = `http://${HOST}:${new URL(harness.url).port}`;
    const { page } = await openPage(browser, 'about:blank', { ignoreHTTPSErrors: true });
    const statusAt = async (origin: string, path: string, init: RequestInit = {}) => {
      await page.goto(`${origin}/-/healthy`);
      return page.evaluate(async ([to, how]) => (await fetch(to, how)).status, [
        path,
        init,
      ] as const);
    };
    const signIn = { method: 'POST', body: JSON.stringify({ name: 'ana', password: PASSWORD }) };

    for (const origin of [secure, plain]) {
      expect(await statusAt(origin, '/tocsin/v1/sign-in', signIn)).toBe(200);
      expect(await statusAt(origin, '/tocsin/v1/me')).toBe(200);
    }
    expect(await statusAt(secure, '/logout', { method: 'POST' })).toBe(204);
    expect(await page.context().cookies()).toEqual([]);
  },
  120_000,
);
