/** The choice of a proxy. No test connects. */

import { describe, expect, it } from 'vitest';
import { proxyOf } from '../../../../src/io/base/http-client/settings.ts';
import { environmentProxies, proxyFor } from '../../../../src/io/base/lib/net/proxy.ts';
import { grpcProxyVariables } from '../../../../src/io/daemon/discovery/etcd-connection.ts';

const PROXY = 'http://proxy.test:3128/';

describe('no_proxy', () => {
  const via = (url: string, no_proxy: string) =>
    proxyFor(new URL(url), proxyOf({ proxy_url: PROXY, no_proxy }))?.href;

  it.each([
    ['*', 'http://a.test', null],
    ['x, *', 'https://10.1.2.3', null],
    ['10.1.0.0/16', 'http://10.1.2.3:8080', 'http://10.2.0.1'],
    ['10.1.2.9/24', 'http://[::ffff:10.1.2.3]', 'http://a.test'],
    ['10.0.0.0/33,10.1.2.3', 'http://10.1.2.3', 'http://10.1.2.4'],
    ['::/0', 'http://[fd00::1]', 'http://10.1.2.3'],
    ['FD00::/8', 'http://[fd00::1]:81', 'http://[fe00::1]'],
    ['fd00:0:0::1', 'http://[fd00::1]:81', 'http://[fd00::2]'],
    ['[fd00::1]:81', 'http://[fd00::1]:81', 'http://[fd00::1]'],
    ['10.1.2.3:443', 'https://10.1.2.3', 'http://10.1.2.3'],
    ['2.3,a.test', 'http://a.test', 'http://10.1.2.3'],
    ['Corp.test', 'http://a.b.CORP.test', 'http://acorp.test'],
    ['.corp.test', 'http://a.corp.test', 'http://corp.test'],
    ['*.corp.test', 'http://a.corp.test', 'http://corp.test'],
    [' corp.test:80 ,, :81', 'http://a.corp.test', 'http://corp.test:81'],
    ['büro.test', 'http://xn--bro-hoa.test', 'http://buro.test'],
    ['x', 'http://localhost:81', 'http://a.localhost'],
    ['x', 'http://127.9.9.9', 'http://128.0.0.1'],
    ['x', 'http://[::1]', 'http://[::2]'],
  ])('%s exempts %s and not %s', (noProxy, direct, proxied) => {
    expect(via(direct, noProxy)).toBeUndefined();
    if (proxied !== null) expect(via(proxied, noProxy)).toBe(PROXY);
  });

  it('that is absent exempts nothing, not even loopback', () => {
    expect(via('http://127.0.0.1', '')).toBe(PROXY);
  });
});

describe('the environment', () => {
  it.each([
    [{ HTTP_PROXY: 'proxy.test:3128' }, 'http://a.test', PROXY],
    [{ http_proxy: 'me:p%40ss@10.0.0.1:81' }, 'http://a.test', 'http://me:p%40ss@10.0.0.1:81/'],
    [{ HTTP_PROXY: PROXY }, 'https://a.test', undefined],
    [{ HTTPS_PROXY: PROXY }, 'http://a.test', undefined],
    [{ HTTPS_PROXY: 'socks5://p.test' }, 'https://a.test', 'socks5://p.test'],
    [{ HTTPS_PROXY: PROXY, https_proxy: 'other' }, 'https://a.test', PROXY],
    [{ HTTPS_PROXY: '', https_proxy: PROXY }, 'https://a.test', PROXY],
    [{ HTTP_PROXY: PROXY, NO_PROXY: 'x', no_proxy: 'a.test' }, 'http://a.test', PROXY],
    [{ HTTP_PROXY: PROXY, no_proxy: 'a.test' }, 'http://a.test', undefined],
    [{ HTTP_PROXY: PROXY }, 'http://127.0.0.1', undefined],
    [{ HTTP_PROXY: 'no proxy' }, 'http://a.test', undefined],
    [{ HTTP_PROXY: PROXY, REQUEST_METHOD: 'GET' }, 'http://a.test', undefined],
  ])('%j sends %s to %s', (environment, url, proxy) => {
    expect(proxyFor(new URL(url), environmentProxies(environment))?.href).toBe(proxy);
  });

  it('gives etcd the proxy for https, whatever its scheme', () => {
    const hosts = ['http://e1.test:2379', 'http://10.0.0.2:2379', 'http://[::1]:2379'];
    const environment = { HTTPS_PROXY: 'proxy.test:3128', NO_PROXY: '10.0.0.0/8' };
    expect(grpcProxyVariables(hosts, environment)).toEqual({
      grpc_proxy: PROXY,
      no_grpc_proxy: '10.0.0.2,::1',
    });
    expect(grpcProxyVariables(hosts, { http_proxy: PROXY }).no_grpc_proxy).toBe(
      'e1.test,10.0.0.2,::1',
    );
  });
});
