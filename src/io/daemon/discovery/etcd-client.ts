/**
 * Creates the client `etcd3`, and replaces two of its parts: the login, and the start of a TLS connection.
 *
 * Neither etcd3 nor gRPC has options for these parts, so this file uses their private members. The types below list
 * those members. test/io/daemon/discovery/security.test.ts fails if an update of either library changes them.
 */

import type { ConnectionOptions } from 'node:tls';
import type { Etcd3 } from 'etcd3';
import { grpcProxyVariables, type TlsReader } from './etcd-connection.ts';
import type { EtcdAuth, EtcdSettings } from './settings.ts';

export interface EtcdClient {
  readonly etcd: Etcd3;
  /** Makes the next call log in again. */
  readonly forgetLogin: () => void;
  readonly close: () => void;
}

export type Deadline = () => { readonly deadline: number };

interface Authenticator {
  readonly credentials: { _createSecureConnector(...args: unknown[]): SecureConnector };
  /** Returns the headers for a call. */
  getMetadata(): Promise<{ set(name: string, value: string): void }>;
  /** Called when etcd refuses a token. If this returns, etcd3 repeats the call, without any limit. */
  invalidateMetadata(): void;
}

interface SecureConnector {
  /** The options for `tls.connect`. */
  readonly connectionOptions: ConnectionOptions & { readonly host: string };
  /** gRPC waits for this before it opens each connection. */
  waitForReady(): Promise<void>;
}

/** The bounds on the pause before an unreachable etcd member is tried again. By default gRPC would wait for minutes. */
const RECONNECT_MS = { least: 100, most: 1_000 };

/**
 * Loads the libraries on demand, because they take 150 ms and 26 MB that a node without etcd need not spend. The client
 * connects only when a call needs it. `readTls` is null for plain `http`.
 */
export async function openEtcdClient(
  { hosts, auth }: EtcdSettings,
  readTls: TlsReader | null,
  deadline: Deadline,
): Promise<EtcdClient> {
  const { Etcd3, isRecoverableError } = await import('etcd3');
  const { ConstantBackoff, handleWhen, noop, retry } = await import('cockatiel');
  Object.assign(process.env, grpcProxyVariables(hosts, process.env));
  const open = (): Etcd3 => {
    const client = new Etcd3({
      hosts: [...hosts],
      defaultCallOptions: ({ isStream }) => (isStream ? {} : deadline()),
      faultHandling: {
        // Disable the circuit breaker, so that the client never excludes a member. The callers do their own retries.
        host: () => noop,
        global: retry(handleWhen(isRecoverableError), {
          maxAttempts: hosts.length - 1,
          backoff: new ConstantBackoff(0),
        }),
      },
      grpcOptions: {
        // Do not share connections with other clients, because the backoff belongs to a connection.
        'grpc.use_local_subchannel_pool': 1,
        'grpc.initial_reconnect_backoff_ms': RECONNECT_MS.least,
        'grpc.max_reconnect_backoff_ms': RECONNECT_MS.most,
      },
    });
    if (readTls !== null) useTls(client, readTls);
    return client;
  };
  const etcd = open();
  if (auth === null) return { etcd, forgetLogin: () => undefined, close: () => etcd.close() };
  const forLogins = open();
  const close = (): void => {
    etcd.close();
    forLogins.close();
  };
  return { etcd, forgetLogin: useLogin(etcd, () => logIn(forLogins, auth)), close };
}

function authenticatorOf(client: Etcd3): Authenticator {
  return (client as unknown as { pool: { authenticator: Authenticator } }).pool.authenticator;
}

/** Makes each new connection of `client` use the options that `readTls` returns at that time. */
function useTls(client: Etcd3, readTls: TlsReader): void {
  const { credentials } = authenticatorOf(client);
  const create = credentials._createSecureConnector.bind(credentials);
  credentials._createSecureConnector = (...args) => {
    const connector = create(...args);
    const options = connector.connectionOptions;
    // gRPC sets the server name even to an IP address, which TLS forbids and Node.js 26 refuses.
    delete options.servername;
    connector.waitForReady = async () => {
      Object.assign(options, await readTls(options.host));
    };
    return connector;
  };
}

/**
 * Makes `client` send the token from `newToken` with each call. Returns a function that forgets the token.
 *
 * etcd3's own login cannot be used, because it opens a gRPC channel for each attempt and never closes that channel.
 */
function useLogin(client: Etcd3, newToken: () => Promise<string | null>): () => void {
  const authenticator = authenticatorOf(client);
  const emptyMetadata = authenticator.getMetadata.bind(authenticator);
  let login: Promise<string | null> | null = null;
  authenticator.getMetadata = async () => {
    login ??= newToken().catch((error: unknown) => {
      login = null;
      throw error;
    });
    const [token, metadata] = await Promise.all([login, emptyMetadata()]);
    if (token !== null) metadata.set('token', token);
    return metadata;
  };
  authenticator.invalidateMetadata = () => {
    throw new Error('etcdserver: invalid auth token');
  };
  return () => {
    login = null;
  };
}

/** Returns a token, or null if authentication is off in etcd. Calls then need no token. */
async function logIn(client: Etcd3, { username, password }: EtcdAuth): Promise<string | null> {
  try {
    return (await client.auth.authenticate({ name: username, password })).token;
  } catch (error) {
    if (String(error).includes('authentication is not enabled')) return null;
    throw error;
  }
}
