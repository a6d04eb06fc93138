/**
 * Wraps the calls that discovery makes to etcd.
 *
 * Every call ends with an answer or an error within a timeout that is set here. etcd may have executed a call that
 * failed, so every call is safe to repeat. Only the client's single requests are used, because its leases and watches
 * retry in the background, late and more than once, and keep the process alive.
 */

import type { Etcd3 } from 'etcd3';
import { AdaptiveTimeout } from '#base/lib/net/adaptive-timeout.ts';
import { UnusableSetting } from '#base/lib/secret-files.ts';
import { within } from '#base/lib/time/within.ts';
import type { Clock } from '#base/ports/system.ts';
import { openEtcdClient, type Deadline, type EtcdClient } from './etcd-client.ts';
import { tlsReader, type EtcdTlsFiles } from './etcd-connection.ts';
import type { EtcdSettings, Refused } from './settings.ts';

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

/**
 * Matches the errors after which a new login may help: the token has expired, a change of users or roles has outdated
 * it, or authentication was switched on since the last login.
 */
const OUTDATED_LOGIN =
  /invalid auth token|revision (?:of auth store|in header) is old|user name is empty/;

/** Creates the client. It connects only when a call needs it. */
export async function openEtcdCalls(
  settings: EtcdSettings,
  files: EtcdTlsFiles,
  clock: Clock,
  limits: AnswerLimits = ANSWER_LIMITS,
): Promise<{ readonly ok: true; readonly calls: EtcdCalls } | Refused> {
  try {
    const readTls = await tlsReader(settings.hosts, files);
    const open = (deadline: Deadline): Promise<EtcdClient> =>
      openEtcdClient(settings, readTls, deadline);
    return { ok: true, calls: await callsOver(open, settings, clock, limits) };
  } catch (error) {
    if (error instanceof UnusableSetting) return { ok: false, message: `${error.message}.` };
    throw error;
  }
}

async function callsOver(
  open: (deadline: Deadline) => Promise<EtcdClient>,
  { auth, hosts }: EtcdSettings,
  clock: Clock,
  { firstMs, slowMs }: AnswerLimits,
): Promise<EtcdCalls> {
  const timeout = new AdaptiveTimeout({ longMs: slowMs, remembersMs: SLOW_FOR_MS });
  const answerMs = (): number => timeout.limitMs('etcd', firstMs, clock);
  // gRPC compares deadlines with the machine's clock, not with the injected clock.
  const deadline: Deadline = () => ({ deadline: Date.now() + answerMs() });
  const { etcd: client, close, forgetLogin } = await open(deadline);
  const once = <T>(call: () => Promise<T>): Promise<T> =>
    // Each etcd member gets its own deadline. This outer timeout applies only if the client loses a call.
    within(call(), answerMs() * (hosts.length + 1), clock).catch((error: unknown) => {
      if (/deadline.exceeded|no response within/i.test(String(error)))
        timeout.noteSlow('etcd', clock);
      throw error;
    });
  const ask = async <T>(call: () => Promise<T>): Promise<T> => {
    try {
      return await once(call);
    } catch (error) {
      if (auth === null || !OUTDATED_LOGIN.test(String(error))) throw error;
      forgetLogin();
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
    close,
  };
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
