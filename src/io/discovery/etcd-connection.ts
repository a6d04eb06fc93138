/**
 * Prepares the certificates and the proxy for connections to etcd, following the same rules as all other connections.
 */

import { environmentProxies, proxyFor } from '../lib/net/proxy.ts';
import { readSecretFile, UnusableSetting } from '../lib/secret-files.ts';
import { certificatesIn, secureContextOf, trustedRoots } from '../lib/net/trusted-roots.ts';

/** The paths given with `--etcd-ca`, `--etcd-cert` and `--etcd-key`. */
export interface EtcdTlsFiles {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

export interface EtcdCredentials {
  readonly rootCertificate: Buffer;
  readonly certChain?: Buffer;
  readonly privateKey?: Buffer;
}

/** Reads the TLS credentials. Returns null if etcd is reached over plain `http`. Throws {@link UnusableSetting}. */
export async function readCredentials(
  hosts: readonly string[],
  files: EtcdTlsFiles,
): Promise<EtcdCredentials | null> {
  if (!hosts.some((host) => host.startsWith('https:'))) {
    if ((files.ca ?? files.cert ?? files.key) === undefined) return null;
    throw new UnusableSetting('--etcd-ca, --etcd-cert and --etcd-key need https:// in --etcd');
  }
  const rootCertificate = Buffer.from((await authorities(files.ca)).join('\n'));
  if (files.cert === undefined && files.key === undefined) return { rootCertificate };
  if (files.cert === undefined || files.key === undefined) {
    throw new UnusableSetting('--etcd-cert and --etcd-key must be given together');
  }
  const cert = await readSecretFile('--etcd-cert', files.cert);
  const key = await readSecretFile('--etcd-key', files.key);
  await secureContextOf({ cert, key, rejectUnauthorized: false }).catch(() => {
    throw new UnusableSetting('--etcd-cert and --etcd-key: not a PEM certificate and its key');
  });
  return { rootCertificate, certChain: Buffer.from(cert), privateKey: Buffer.from(key) };
}

async function authorities(file: string | undefined): Promise<readonly string[]> {
  if (file === undefined) {
    const { certificates, problem } = await trustedRoots();
    if (problem !== null) throw new UnusableSetting(`--etcd: ${problem}`);
    return certificates;
  }
  const certificates = certificatesIn(await readSecretFile('--etcd-ca', file));
  if (certificates.length > 0) return certificates;
  throw new UnusableSetting(`--etcd-ca: ${file} contains no PEM certificate`);
}

/**
 * Returns the environment variables that make gRPC choose its proxy as Go's gRPC does, which uses the proxy for `https`
 * URLs for every target. The Node.js library has different rules. Only these two variables override them for all
 * channels, including the channel without options over which etcd3 logs in.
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
