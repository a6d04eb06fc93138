/**
 * Prepares the certificates and the proxy for connections to etcd, following the same rules as all other connections.
 */

import type { ConnectionOptions } from 'node:tls';
import { environmentProxies, proxyFor } from '#base/lib/net/proxy.ts';
import { certificatesIn, tlsOptionsFor, trustedRoots } from '#base/lib/net/trusted-roots.ts';
import { readSecretFile, UnusableSetting } from '#base/lib/secret-files.ts';

/** The paths given with `--etcd-ca`, `--etcd-cert` and `--etcd-key`. */
export interface EtcdTlsFiles {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

/** Reads the TLS files anew, and returns the options for a connection to `host`. Throws {@link UnusableSetting}. */
export type TlsReader = (host: string) => Promise<ConnectionOptions>;

/** Checks the TLS files. Returns null if etcd is reached over plain `http`. Throws {@link UnusableSetting}. */
export async function tlsReader(
  hosts: readonly string[],
  files: EtcdTlsFiles,
): Promise<TlsReader | null> {
  if (!hosts.some((host) => host.startsWith('https:'))) {
    if ((files.ca ?? files.cert ?? files.key) === undefined) return null;
    throw new UnusableSetting('--etcd-ca, --etcd-cert and --etcd-key need https:// in --etcd');
  }
  // Any host will do to check the files.
  await readTls('localhost', files);
  return (host) => readTls(host, files);
}

async function readTls(host: string, files: EtcdTlsFiles): Promise<ConnectionOptions> {
  const trusted = await authorities(files.ca);
  if (files.cert === undefined && files.key === undefined) return tlsOptionsFor(host, trusted);
  if (files.cert === undefined || files.key === undefined) {
    throw new UnusableSetting('--etcd-cert and --etcd-key must be given together');
  }
  const cert = await readSecretFile('--etcd-cert', files.cert);
  const key = await readSecretFile('--etcd-key', files.key);
  return tlsOptionsFor(host, { ...trusted, cert, key }).catch(() => {
    throw new UnusableSetting('--etcd-cert and --etcd-key: not a PEM certificate and its key');
  });
}

/** Returns the TLS setting for the CAs in `file`. Without a file the setting is empty, which means the system's CAs. */
async function authorities(file: string | undefined): Promise<{ readonly ca?: string }> {
  if (file === undefined) {
    const { problem } = await trustedRoots();
    if (problem !== null) throw new UnusableSetting(`--etcd: ${problem}`);
    return {};
  }
  const ca = await readSecretFile('--etcd-ca', file);
  if (certificatesIn(ca).length > 0) return { ca };
  throw new UnusableSetting(`--etcd-ca: ${file} contains no PEM certificate`);
}

/**
 * Returns the environment variables that make gRPC choose its proxy as Go's gRPC does, which uses the proxy for `https`
 * URLs for every target. The Node.js library has different rules. These two variables override them.
 */
export function grpcProxyVariables(
  hosts: readonly string[],
  environment: NodeJS.ProcessEnv,
): { readonly grpc_proxy: string; readonly no_grpc_proxy: string } {
  const rules = environmentProxies(environment);
  const ways = hosts.map((host) => {
    const address = host.replace(/^https?:\/\//, '');
    const proxy = proxyFor(new URL(`https://${address}`), rules);
    return { name: address.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1'), proxy };
  });
  const direct = ways.filter(({ proxy }) => proxy === null).map(({ name }) => name);
  return {
    grpc_proxy: ways.find(({ proxy }) => proxy !== null)?.proxy?.href ?? '',
    // If this list were empty, gRPC would fall back to `no_proxy`. So name a host that cannot exist.
    no_grpc_proxy: direct.join(',') || 'none.invalid',
  };
}
