/**
 * The calls to etcd that discovery makes, over the client `etcd3`.
 *
 * Promise: every call ends within a time limit that is set here, with an answer or an error. Etcd
 * may have executed a failed call, so every call is safe to repeat. Boundary: the only file that
 * knows `etcd3`. It uses only single requests of that client, because its leases and watches retry
 * in the background, late and more than once, and keep the process alive.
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
  /** Entries whose keys begin with `prefix`, sorted by key, and at most so many. */
  list(prefix: string, countMax: number): Promise<readonly Entry[]>;
  /**
   * Writes `value` if the key has the value `expected` now (null: if there is no such key).
   * `found` is the value after the call.
   */
  replace(key: string, expected: string | null, value: string): Promise<Replaced>;
  /** A new lease. Etcd may round its time up. */
  grant(seconds: number): Promise<string>;
  /** Also rejects when the lease has expired. */
  renew(lease: string): Promise<void>;
  /**
   * Ensures that the key has this value and is attached to this lease; writes only if necessary.
   */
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
  /** Many round trips and disk syncs. */
  readonly firstMs: number;
  /** After a call without an answer: enough for slow look-ups, of which each channel makes its own. */
  readonly slowMs: number;
}

const ANSWER_LIMITS: AnswerLimits = { firstMs: 1_500, slowMs: 15_000 };

/** How long `slowMs` applies. */
const SLOW_FOR_MS = 10 * 60_000;

/**
 * The longest time until a recovered member of etcd is tried again; gRPC itself would wait minutes.
 */
const RECONNECT_MS = { least: 100, most: 1_000 };

/** Etcd refuses a JWT after any change of users or roles; etcd3 logs in again only for an expired token. */
const OUTDATED_LOGIN = /revision (?:of auth store|in header) is old|user name is empty/;

/** Opens the client; connections are made when they are needed. */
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
  // gRPC compares deadlines with the clock of the machine, not with the injected clock.
  const deadline: Deadline = () => ({ deadline: Date.now() + answerMs() });
  let client = open(deadline);
  let isClosed = false;
  const once = <T>(call: () => Promise<T>): Promise<T> =>
    // Each member has its own deadline. This one applies if the client loses a call.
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
    // Any member of etcd may answer, so that addresses are there also while etcd has no majority.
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
    revoke: (lease) => ask(async () => void (await client.leaseClient.leaseRevoke({ ID: lease }))),
    close: () => {
      isClosed = true;
      client.close();
    },
  };
}

/**
 * Loads the client only here: it takes 150 ms and 26 MB, which a node without etcd does not need.
 */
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
        // Callers retry by themselves, so the client never excludes a member for a time.
        host: () => noop,
        global: retry(handleWhen(isRecoverableError), {
          maxAttempts: hosts.length - 1,
          backoff: new ConstantBackoff(0),
        }),
      },
      grpcOptions: {
        // The back-off belongs to a connection, so connections are not shared with other clients.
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

/**
 * One request and one answer on a separate stream, because etcd renews leases only over streams.
 */
async function renew(client: Etcd3, lease: string, deadline: Deadline): Promise<void> {
  const stream = await client.leaseClient.leaseKeepAlive(deadline());
  try {
    const { TTL } = await new Promise<{ TTL: string }>((resolve, reject) => {
      stream.on('data', resolve);
      stream.on('error', reject);
      stream.on('end', () => reject(new Error('etcd closed the stream')));
      stream.write({ ID: lease });
    });
    // With this etcd reports that the lease does not exist (any more).
    if (TTL === '0') throw new Error('lease expired');
  } finally {
    stream.end();
  }
}
