/**
 * Senders: the clusters that forward alerts to this one. Labels and annotations stay as they are, so what a forwarded alert
 * says about its way is at the end of its generator URL: in the fragment, which browsers do not send and Alertmanager keeps.
 */

import type { Config } from './config.ts';
import { actorField } from './actor.ts';
import { LIMITS } from './limits.ts';
import { finite, hexText, list, oneOf, optional, record, text, whole } from './schema.ts';
import type { Since2, TypeOf } from './schema.ts';

/**
 * `via`: a cluster that has forwarded it. `below`: the severity of a higher level of its check. `series` and `value`: what
 * another shard needs to take it over. `wait`: the milliseconds that another shard needs to raise it anew.
 */
type Mark = 'via' | 'below' | 'series' | 'value' | 'wait' | 'sender';

const MARKS = /[#?&]tocsin-(via|below|series|value|wait|sender)=([^#?&]*)/g;
/** The sender is the last mark. */
const SENDER = /[#?&]tocsin-sender=[^#?&]*$/;

/** The URL with one more mark. A fragment such as `#/alerts/ID` gets it as a parameter. */
export function withMark(url: string, mark: Mark, value: string): string {
  const fragmentAt = url.indexOf('#');
  const hasParameters = url.includes('?', fragmentAt) || url.startsWith('#tocsin-', fragmentAt);
  const separator = fragmentAt === -1 ? '#' : hasParameters ? '&' : '?';
  return `${url}${separator}tocsin-${mark}=${encodeURIComponent(value.toWellFormed())}`;
}

/** The values of one mark; a malformed one is left out. */
export function marksOf(url: string, mark: Mark): readonly string[] {
  if (!url.includes(`tocsin-${mark}=`)) return [];
  return [...url.matchAll(MARKS)].flatMap(([, name, value = '']) => {
    try {
      return name === mark ? [decodeURIComponent(value)] : [];
    } catch {
      return [];
    }
  });
}

/** The URL with this sender in place of an earlier one. */
export function withSender(url: string, name: string): string {
  return withMark(url.replace(SENDER, ''), 'sender', name);
}

/** The sender that a generator URL names, or null. */
export function senderOf(url: string): string | null {
  return marksOf(url, 'sender').at(-1) ?? null;
}

/** The name under which a cluster forwards. */
export function senderName({ shard }: Pick<Config, 'shard'>, clusterId: string): string {
  return shard?.name ?? `cluster-${shortId(clusterId)}`;
}

/** Names of shards need not be unique beyond one tier, so `via` has the id of the cluster. */
export function withVia(url: string, clusterId: string): string {
  return withMark(url.replace(SENDER, ''), 'via', shortId(clusterId));
}

/** The alerts that this cluster has not forwarded itself. In a loop the others would refresh one another for ever. */
export function withoutReturned<Alert extends { readonly generatorUrl: string }>(
  alerts: readonly Alert[],
  clusterId: () => string,
): readonly Alert[] {
  if (!alerts.some(({ generatorUrl }) => generatorUrl.includes('tocsin-via='))) return alerts;
  const own = `tocsin-via=${encodeURIComponent(shortId(clusterId()))}&`;
  return alerts.filter(({ generatorUrl }) => !generatorUrl.includes(own));
}

function shortId(clusterId: string): string {
  return clusterId.slice(-8);
}

/** Rows of the table `senders`, and so the shards that one sender can list. */
export const SENDERS_MAX = 1_024;
/** How long a sender that is down is kept, and its alerts with it. */
export const SENDER_KEEP_MS = 7 * 86_400_000;
export const CLUSTER_MARK_LENGTH = 8;

const name = text(LIMITS.name);
const duration = whole(0, SENDER_KEEP_MS);

export const senderSchema = record({
  sender: name,
  /** `alive` and `goodbye` come from the sender, `forget` from an operator. */
  signal: oneOf(['alive', 'goodbye', 'forget']),
  /** Null if they are those of its row, which keeps most announcements small. */
  terms: optional(
    record({
      /** The end of its cluster id: another one means that it has lost its state. */
      cluster: text(CLUSTER_MARK_LENGTH),
      /** Between two announcements. */
      periodMs: duration,
      /** Within this time it refreshes each alert that it has. */
      refreshMs: duration,
      /** Within this time it raises an alert anew, from an empty state. */
      settleMs: duration,
      /** All shards of its installation; empty if it is no shard. */
      shards: list(name, SENDERS_MAX),
    }),
  ),
  actor: actorField,
});

/** Appended by the member that a sender or an operator has called. */
export type SenderSignal = { readonly kind: 'sender' } & Since2<typeof senderSchema, 'actor'>;

export type SenderTerms = NonNullable<SenderSignal['terms']>;

/** The series in one `takeOver`, and the alerts of each. */
export const TAKE_OVER_MAX = 256;

const movedSeriesSchema = record({
  name: text(LIMITS.seriesName),
  /** Those that fire, each with the reading with which it did. */
  alerts: list(record({ fingerprint: hexText(16), value: finite }), TAKE_OVER_MAX),
});

export type MovedSeries = TypeOf<typeof movedSeriesSchema>;

export const takeOverSchema = record({ series: list(movedSeriesSchema, TAKE_OVER_MAX) });

/** Appended by the leader of a shard, with what its target has answered to an announcement. */
export type TakeOver = { readonly kind: 'takeOver' } & TypeOf<typeof takeOverSchema>;
