/**
 * Defines the commands and URL marks for senders, which here are the clusters that forward alerts to this cluster.
 *
 * Forwarding must not change an alert's labels or annotations. So the forwarding cluster appends its own data as marks
 * to the fragment of the generator URL. Browsers do not send the fragment, and Alertmanager preserves it.
 */

import { actorField } from '../actor.ts';
import type { Config } from '../config/config.ts';
import { LIMITS } from '../limits.ts';
import {
  finite,
  hexText,
  list,
  oneOf,
  optional,
  record,
  text,
  whole,
  type TypeOf,
  type WithOptional,
} from '../schema.ts';

/**
 * The marks that a generator URL can have:
 * - `via`: a cluster that has forwarded the alert.
 * - `below`: the severity of a higher level of the alert's check.
 * - `series` and `value`: what another shard needs to continue the alert after a hand-over.
 * - `wait`: the milliseconds that another shard needs to raise the alert again.
 * - `ended`: how a resolved alert has ended, if it has not recovered.
 * - `sender`: the name of the cluster that forwarded the alert last.
 */
type Mark = 'via' | 'below' | 'series' | 'value' | 'wait' | 'ended' | 'sender';

const MARKS = /[#?&]tocsin-(via|below|series|value|wait|ended|sender)=([^#?&]*)/g;
/** The `sender` mark always comes last in the URL. */
const SENDER = /[#?&]tocsin-sender=[^#?&]*$/;

/**
 * Returns the URL with one more mark. If the fragment is a path such as `#/alerts/ID`, the mark becomes a parameter of
 * that path.
 */
export function withMark(url: string, mark: Mark, value: string): string {
  const fragmentAt = url.indexOf('#');
  const hasParameters = url.includes('?', fragmentAt) || url.startsWith('#tocsin-', fragmentAt);
  const separator = fragmentAt === -1 ? '#' : hasParameters ? '&' : '?';
  return `${url}${separator}tocsin-${mark}=${encodeURIComponent(value.toWellFormed())}`;
}

/** Returns all values that a URL has for one mark. A value with invalid percent-encoding is skipped. */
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

/** Returns the URL with the `sender` mark set to `name`. An earlier `sender` mark is removed. */
export function withSender(url: string, name: string): string {
  return withMark(url.replace(SENDER, ''), 'sender', name);
}

/** Returns the sender that a generator URL names, or null if it names none. */
export function senderOf(url: string): string | null {
  return marksOf(url, 'sender').at(-1) ?? null;
}

/** Returns the name under which this cluster forwards alerts. */
export function senderName({ shard }: Pick<Config, 'shard'>, clusterId: string): string {
  return shard?.name ?? `cluster-${shortId(clusterId)}`;
}

/**
 * Returns the URL with a `via` mark for this cluster, and without a `sender` mark. The mark holds the end of the
 * cluster id, because shard names need only be unique within one tier.
 */
export function withVia(url: string, clusterId: string): string {
  return withMark(url.replace(SENDER, ''), 'via', shortId(clusterId));
}

/**
 * Drops the alerts that this cluster has itself forwarded earlier. Otherwise clusters that forward in a loop would keep
 * refreshing these alerts for ever.
 */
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

/** The maximum number of rows in the table `senders`, and so of shards that one sender can list. */
export const SENDERS_MAX = 1_024;
/** How long the state keeps a sender that is down, together with its alerts. */
export const SENDER_KEEP_MS = 7 * 86_400_000;
export const CLUSTER_MARK_LENGTH = 8;

const name = text(LIMITS.name);
const duration = whole(0, SENDER_KEEP_MS);

export const senderSchema = record({
  sender: name,
  /** `alive` and `goodbye` come from the sender, `forget` from an operator. */
  signal: oneOf(['alive', 'goodbye', 'forget']),
  /**
   * The terms that the sender announces. Null if they equal the terms in the sender's row, which keeps most
   * announcements small.
   */
  terms: optional(
    record({
      /** The last characters of the sender's cluster id. If they change, the sender has lost its state. */
      cluster: text(CLUSTER_MARK_LENGTH),
      /** The time between two announcements. */
      periodMs: duration,
      /** The sender refreshes each of its alerts within this time. */
      refreshMs: duration,
      /** Starting from an empty state, the sender needs at most this long to raise an alert again. */
      settleMs: duration,
      /** The names of all shards of the sender's installation; empty if the sender is not a shard. */
      shards: list(name, SENDERS_MAX),
    }),
  ),
  actor: actorField,
});

/** The member that receives the request of a sender or an operator appends this command. */
export type SenderSignal = { readonly kind: 'sender' } & WithOptional<typeof senderSchema, 'actor'>;

export type SenderTerms = NonNullable<SenderSignal['terms']>;

/** The maximum number of series in one `takeOver` command, and of alerts for each series. */
export const HAND_OVER_MAX = 256;

const movedSeriesSchema = record({
  name: text(LIMITS.seriesName),
  /** The firing alerts of the series, each with the reading at which it fired. */
  alerts: list(record({ fingerprint: hexText(16), value: finite }), HAND_OVER_MAX),
});

export type MovedSeries = TypeOf<typeof movedSeriesSchema>;

export const handOverSeriesSchema = record({ series: list(movedSeriesSchema, HAND_OVER_MAX) });

/**
 * Hands the firing alerts of moved series over to this shard. The shard's leader learns these alerts when the cluster
 * to which it forwards responds to an announcement, and then appends this command.
 */
export type HandOverSeries = { readonly kind: 'takeOver' } & TypeOf<typeof handOverSeriesSchema>;
