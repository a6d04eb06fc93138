/**
 * Tells a shard which of its series have alerts that still fire in this notifying cluster, although no shard refreshes
 * these alerts any more.
 */

import type { Announcement, MovedAnswer } from '#base/ports/announcement.ts';
import type { View } from '#base/ports/node.ts';
import { marksOf, senderOf, HAND_OVER_MAX, type MovedSeries } from '#commands/input/senders.ts';
import { fingerprint } from '#commands/labels.ts';
import { hasForwardHold } from '#fold/alerting/alerts/forward-holds.ts';
import { settledMs } from '#fold/alerting/alerts/shard-moves.ts';
import { owns } from '#state/match/ownership.ts';
import type { Alert, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';

/** The most characters of series names in one answer. The asking shard reads at most 1 MiB of an answer. */
const NAMES_LENGTH_MAX = 150_000;

type Found = Map<string, { readonly name: string; alerts: MovedSeries['alerts'] }>;

/**
 * An alert counts as abandoned after this many announcement periods without a refresh. A shard normally refreshes each
 * alert once in four periods.
 */
const ANNOUNCEMENTS_UNTIL_STALE = 6;

/**
 * Returns whether a shard should ask for its moved series. It should while the shards are being resized, or after a
 * shard has been silent.
 */
export function shouldAsk({ senders }: State, { name, refreshMs, shards }: Announcement): boolean {
  return shards.length > 0 && settledMs(senders, name) < 2 * refreshMs;
}

/**
 * Returns the next batch of moved series after the cursor `after`. Series are ordered by a hash of their name, so that
 * the cursor is short enough for an HTTP header.
 */
export function* movedSeries(
  { at, state }: Pick<View, 'at' | 'state'>,
  asker: Announcement,
  after: string,
): Interruptible<MovedAnswer> {
  let found: Found = new Map();
  let last: string | null = null;
  if (asker.shards.length === 0) return { series: [], next: null };
  for (const [key, row] of entries(state.alerts)) {
    yield;
    const { generatorUrl, resolved } = row;
    const [name] = resolved ? [] : marksOf(generatorUrl, 'series');
    if (name === undefined || !hasMoved(state, asker, name, row, at)) continue;
    const position = fingerprint([name]);
    if (position <= after || (last !== null && position > last)) continue;
    const value = Number(marksOf(generatorUrl, 'value')[0]);
    const alert = { fingerprint: key, value: Number.isFinite(value) ? value : 0 };
    const alerts = [...(found.get(position)?.alerts ?? []), alert].slice(0, HAND_OVER_MAX);
    found.set(position, { name, alerts });
    if (found.size <= 2 * HAND_OVER_MAX) continue;
    found = firstPage(found);
    last = [...found.keys()].at(-1) ?? null;
  }
  const page = firstPage(found);
  const isWhole = last === null && page.size === found.size;
  return { series: [...page.values()], next: isWhole ? null : ([...page.keys()].at(-1) ?? null) };
}

/** Returns whether the asking shard owns the series, and the shard that forwarded the alert has given the series up. */
function hasMoved(
  { senders }: State,
  asker: Announcement,
  name: string,
  alert: Alert,
  at: number,
): boolean {
  const url = alert.generatorUrl;
  if (!owns({ name: asker.name, of: asker.shards }, name)) return false;
  const sender = senderOf(url) ?? '';
  if (sender === asker.name) {
    // The alert came from this shard under another cluster id, so the shard has lost its state since then.
    if (marksOf(url, 'via').at(-1) !== asker.cluster) return true;
    // A shard that gave a series up and got it back no longer refreshes the old alert.
    const staleMs = Math.min(ANNOUNCEMENTS_UNTIL_STALE * asker.periodMs, asker.refreshMs / 2);
    return hasForwardHold(alert) || at - alert.updatedAt > staleMs;
  }
  const row = get(senders, sender);
  // Ignore alerts from unrelated shards: another installation may also forward to this cluster.
  if (row?.terms.shards.some((each) => asker.shards.includes(each)) !== true) return false;
  return row.state === 'left' || !owns({ name: sender, of: row.terms.shards }, name);
}

function firstPage(found: Found): Found {
  const page: Found = new Map();
  let length = 0;
  for (const [position, series] of [...found].sort(([a], [b]) => compareStrings(a, b))) {
    length += series.name.length + 64 * series.alerts.length;
    if (page.size === HAND_OVER_MAX || length > NAMES_LENGTH_MAX) break;
    page.set(position, series);
  }
  return page;
}
