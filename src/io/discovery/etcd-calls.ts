/**
 * Wraps the calls that discovery makes to etcd. This is the only file that uses the client `etcd3`.
 *
 * Every call ends with an answer or an error within a timeout that is set here. etcd may have executed a call that
 * failed, so every call is safe to repeat. Only the client's single requests are used, because its leases and watches
 * retry in the background, late and more than once, and keep the process alive.
 */

import type { Etcd3 } from 'etcd3';
import { AdaptiveTimeout } from '../lib/net/adaptive-timeout.ts';
import { UnusableSetting } from '../lib/secret-files.ts';
import type { Clock } from '../ports/system.ts';
import {
  grpcProxyVariables,
  readCredentials,
  type EtcdCredentials,
  type EtcdTlsFiles,
} from './etcd-connection.ts';
import type { EtcdSettings, Refused } from './settings.ts';
import { within } from '../lib/time/within.ts';

export interface EtcdCalls {
  read(key: string): Promise<string | null>;
  /** Returns up to `countMax` entries whose keys begin with `prefix`, sorted by key. */
  list(prefix: string, countMax: number): Promise<readonly Entry[]>;
  /**
   * Writes `value` if the key currently has the value `expected`, where null means that the key must not exist. `found`
   * is the value after the call.
   */
  replace(key: string, expected: string | null, value: string): Promise<Replaced>;
  /** Creates a lease and returns its id. etcd may round the duration up. */
  grant(seconds: number): Promise<string>;
  /** Renews a lease. Also rejects if the lease has expired. */
  renew(lease: string): Promise<void>;
  /** Ensures that `key` has this value and is attached to this lease. Writes only if necessary. */
  keep(key: string, value: string, lease: string): Promise<void>;
  /** Revokes the lease, which deletes its keys. */
  revoke(lease: string): Promise<void>;
  close(): void;
}

export interface Entry {
  readonly key: string;
  readonly value: string;
}

export interface Replaced {
  readonly done: boolean;
  readonly found: string | null;
}

/** How long one member of etcd may take to answer. */
export interface AnswerLimits {
  /** The normal timeout. It allows for many round trips and disk syncs. */
  readonly firstMs: number;
  /**
   * The timeout after a call got no answer. It allows for slow DNS lookups, which each gRPC channel makes separately.
   */
  readonly slowMs: number;
}

const ANSWER_LIMITS: AnswerLimits = { firstMs: 1_500, slowMs: 15_000 };

/** How long `slowMs` applies. */
const SLOW_FOR_MS = 10 * 60_000;

/** The bounds on the pause before an unreachable etcd member is tried again. By default gRPC would wait for minutes. */
const RECONNECT_MS = { least: 100, most: 1_000 };

/**
 * Matches etcd's refusal of a JWT after a change of users or roles. We must log in again, because etcd3 does so only
 * for an expired token.
 */
const OUTDATED_LOGIN = /revision (?:of auth store|in header) is old|user name is empty/;

/** Creates the client. It connects only when a call needs it. */
export async function openEtcdCalls(
  settings: EtcdSettings,
  files: EtcdTlsFiles,
  clock: Clock,
  limits: AnswerLimits = ANSWER_LIMITS,
): Promise<{ readonly ok: true; readonly calls: EtcdCalls } | Refused> {
  try {
    const open = await clientOpener(settings, await readCredentials(settings.hosts, files));
    return { ok: true, calls: callsOver(open, settings, clock, limits) };
  } catch (error) {
    if (error instanceof UnusableSetting) return { ok: false, message: `${error.message}.` };
    throw error;
  }
}

type Deadline = () => { readonly deadline: number };

function callsOver(
  open: (deadline: Deadline) => Etcd3,
  { auth, hosts }: EtcdSettings,
  clock: Clock,
  { firstMs, slowMs }: AnswerLimits,
): EtcdCalls {
  const timeout = new AdaptiveTimeout({ longMs: slowMs, remembersMs: SLOW_FOR_MS });
  const answerMs = (): number => timeout.limitMs('etcd', firstMs, clock);
  // gRPC compares deadlines with the machine's clock, not with the injected clock.
  const deadline: Deadline = () => ({ deadline: Date.now() + answerMs() });
  let client = open(deadline);
  let isClosed = false;
  const once = <T>(call: () => Promise<T>): Promise<T> =>
    // Each etcd member gets its own deadline. This outer timeout applies only if the client loses a call.
    within(call(), answerMs() * (hosts.length + 1), clock).catch((error: unknown) => {
      if (/deadline.exceeded|no response within/i.test(String(error)))
        timeout.noteSlow('etcd', clock);
      throw error;
    });
  const ask = async <T>(call: () => Promise<T>): Promise<T> => {
    const used = client;
    try {
      return await once(call);
    } catch (error) {
      if (isClosed || auth === null || !OUTDATED_LOGIN.test(String(error))) throw error;
      if (client === used) {
        used.close();
        client = open(deadline);
      }
      return once(call);
    }
  };
  return {
    // Use a serializable read, which any etcd member may answer, so that addresses are available even while etcd has no
    // majority.
    list: (prefix, countMax) =>
      ask(async () => {
        const range = client.getAll().prefix(prefix).limit(countMax).serializable(true);
        const { kvs } = await range.exec();
        return kvs.map(({ key, value }) => ({ key: key.toString(), value: value.toString() }));
      }),
    read: (key) => ask(() => client.get(key).string()),
    replace: (key, expected, value) => ask(() => replace(client, key, expected, value)),
    grant: (seconds) => ask(async () => (await client.leaseClient.leaseGrant({ TTL: seconds })).ID),
    renew: (lease) => ask(() => renew(client, lease, deadline)),
    keep: (key, value, lease) => ask(() => keep(client, key, value, lease)),
    revoke: (lease) =>
      ask(async () => {
        await client.leaseClient.leaseRevoke({ ID: lease });
      }),
    close: () => {
      isClosed = true;
      client.close();
    },
  };
}

/** Loads the client on demand, because it takes 150 ms and 26 MB that a node without etcd need not spend. */
async function clientOpener(
  { hosts, auth }: EtcdSettings,
  credentials: EtcdCredentials | null,
): Promise<(deadline: Deadline) => Etcd3> {
  const { Etcd3, isRecoverableError } = await import('etcd3');
  const { ConstantBackoff, handleWhen, noop, retry } = await import('cockatiel');
  Object.assign(process.env, grpcProxyVariables(hosts, process.env));
  return (deadline) =>
    new Etcd3({
      hosts: [...hosts],
      ...(auth === null ? {} : { auth: { ...auth } }),
      ...(credentials === null ? {} : { credentials }),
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
}

async function replace(
  client: Etcd3,
  key: string,
  expected: string | null,
  value: string,
): Promise<Replaced> {
  const condition =
    expected === null ? client.if(key, 'Create', '==', 0) : client.if(key, 'Value', '==', expected);
  const { succeeded, responses } = await condition
    .then(client.put(key).value(value))
    .else(client.get(key))
    .commit();
  if (succeeded) return { done: true, found: value };
  const [there] = responses[0]?.response_range.kvs ?? [];
  return { done: false, found: there?.value.toString() ?? null };
}

async function keep(client: Etcd3, key: string, value: string, lease: string): Promise<void> {
  await client
    .if(key, 'Value', '==', value)
    .and(key, 'Lease', '==', lease)
    .else(client.put(key).value(value).lease(lease))
    .commit();
}

/** Renews a lease with one request on a new stream, because etcd renews leases only over streams. */
async function renew(client: Etcd3, lease: string, deadline: Deadline): Promise<void> {
  const stream = await client.leaseClient.leaseKeepAlive(deadline());
  try {
    const { TTL } = await new Promise<{ TTL: string }>((resolve, reject) => {
      stream.on('data', resolve);
      stream.on('error', reject);
      stream.on('end', () => reject(new Error('etcd closed the stream')));
      stream.write({ ID: lease });
    });
    // A TTL of 0 is how etcd reports that the lease no longer exists.
    if (TTL === '0') throw new Error('lease expired');
  } finally {
    stream.end();
  }
}
