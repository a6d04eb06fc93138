/**
 * Changes of the state, collected once for all event streams, and kept for a while for clients that
 * reconnect.
 *
 * Promise: the index of an event is that of the log, so that a client can continue at another
 * member: it gets all changes after the index that it names, or the instruction to read everything
 * again. The work is the same for one client and for hundreds; memory is bounded by {@link
 * HTTP_LIMITS}.
 */

import type { AppliedTransition, AppliedTransitions, NodeHandle, View } from '../../ports/node.ts';
import type { Clock } from '../../ports/system.ts';
import type { AppliedEvent, Changed, EventLine, ReloadEvent } from '../../api/events.ts';
import { deferredAlerts } from '../../../projections/sources/registry.ts';
import { failingCount } from '../../../projections/notifications/deliveries.ts';
import { detailText, eventsOf, whoText } from '../../replay/timeline/timeline-event.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { bothChanges, isNothing, stateChanges } from './state-changes.ts';
import { forwardingShardOf } from '../../queries/shard-writes.ts';

/** What changed up to `index`, behind the change before it. */
interface Change {
  readonly index: number;
  readonly changed: Changed;
  readonly lines: readonly EventLine[];
  readonly omitted: number;
}

const NO_CHANGE: Changed = {
  alerts: [],
  silences: [],
  notifications: [],
  pending: false,
  acks: false,
  escalations: false,
  overrides: false,
  members: false,
  config: false,
};

type Modules = {
  readonly node: Pick<NodeHandle, 'onApplied' | 'status' | 'view'>;
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>;
};

export class EventFeed {
  readonly #modules: Modules;
  readonly #publish: (bytes: Uint8Array, index: number) => void;
  readonly #stopListening: () => void;
  #hasClients = false;
  #cancelBeat: () => void = () => undefined;
  /** Set while changes are being collected. */
  #cancelCollecting: (() => void) | null = null;
  #collectedAtMs = -Infinity;
  /** The state up to which changes are collected. */
  #seen: View;
  #seenMembers: string;
  #lines: EventLine[] = [];
  #omitted = 0;
  /** The latest changes, the oldest first; those up to `#keptFrom` were dropped. */
  #kept: Change[] = [];
  #keptFrom: number;
  #keptSize = 0;

  /** `publish` is called with each event and its index; it must not throw. */
  constructor(modules: Modules, publish: (bytes: Uint8Array, index: number) => void) {
    this.#modules = modules;
    this.#publish = publish;
    this.#seen = modules.node.view();
    this.#seenMembers = this.#members();
    this.#keptFrom = this.#seen.index;
    this.#stopListening = modules.node.onApplied(({ index }, happened) => {
      // The node has given up its state to read a snapshot, and needs the memory now.
      if (index < this.#seen.index) this.#collect();
      this.#applied(happened);
    });
  }

  close(): void {
    this.#stopListening();
    this.#cancelBeat();
    this.#cancelCollecting?.();
  }

  /** Heartbeats run only while there are clients, so that an idle node does no work. */
  setHasClients(hasClients: boolean): void {
    if (hasClients === this.#hasClients) return;
    this.#hasClients = hasClients;
    if (hasClients) this.#beatLater();
    else this.#cancelBeat();
  }

  /** The index of the last event that was sent to all clients. */
  get index(): number {
    return this.#seen.index;
  }

  /** Publishes pending changes, so that a new client misses nothing. */
  flush(): void {
    this.#collect();
  }

  /** Publishes changes that no entry has made, with those that are pending. */
  add(changed: Partial<Changed>): void {
    this.#collect({ ...NO_CHANGE, ...changed });
  }

  /** The present state, for a new client. */
  present(): Uint8Array {
    return this.#event({ index: this.#seen.index, changed: NO_CHANGE, lines: [], omitted: 0 });
  }

  /** All changes after an index that a client has got, here or at another member. */
  since(seenIndex: number): Uint8Array {
    const { index } = this.#seen;
    if (seenIndex < this.#keptFrom) {
      return this.reload(`changes up to entry ${this.#keptFrom} are no longer retained`);
    }
    const missed = this.#kept.filter((change) => change.index > seenIndex);
    let changed: Changed = { ...NO_CHANGE, members: true };
    for (const change of missed) changed = bothChanges(changed, change.changed);
    // Another member may have combined other entries into one event.
    const lines = missed.flatMap((change) => change.lines).filter((line) => line.index > seenIndex);
    const newest = lines.slice(-HTTP_LIMITS.missedLines);
    const omitted = missed.reduce(
      (sum, change) => sum + change.omitted,
      lines.length - newest.length,
    );
    return this.#event({ index, changed, lines: newest, omitted });
  }

  reload(why: string): Uint8Array {
    const { index } = this.#seen;
    return eventBytes('reload', index, { index, why } satisfies ReloadEvent);
  }

  #applied({ transitions: all, omitted }: AppliedTransitions): void {
    // Routine pings would crowd out everything else, as readings would.
    const facts = all.filter(
      ({ transition: each }) => each.kind !== 'ping' || each.signal === 'fail',
    );
    // One transition may be two lines.
    const room = Math.max(0, HTTP_LIMITS.eventLines - this.#lines.length);
    const lines = facts.slice(0, room).flatMap(linesOf);
    this.#lines.push(...lines);
    this.#omitted += omitted + Math.max(0, facts.length - room);
    if (this.#cancelCollecting !== null) return;
    const { clock } = this.#modules;
    const waitMs = this.#collectedAtMs + HTTP_LIMITS.collectMs - clock.monotonicMs();
    if (waitMs <= 0) this.#collectNow();
    else this.#cancelCollecting = clock.after(waitMs, () => this.#collectNow());
  }

  #collectNow(): void {
    this.#cancelCollecting = null;
    this.#collectedAtMs = this.#modules.clock.monotonicMs();
    this.#collect();
  }

  /** Makes one event of all changes; false if there were none. */
  #collect(more = NO_CHANGE): boolean {
    const { node } = this.#modules;
    const before = this.#seen;
    this.#seen = node.view();
    const members = this.#members();
    const changed = bothChanges(more, {
      ...stateChanges(before.state, this.#seen.state),
      members: members !== this.#seenMembers || before.state.members !== this.#seen.state.members,
    });
    this.#seenMembers = members;
    // A node that has just started: the transitions of its log before that are not known here.
    if (before.index === 0) this.#keptFrom = this.#seen.index;
    const isQuiet = this.#lines.length === 0 && this.#omitted === 0 && isNothing(changed);
    if (!isQuiet) this.#keep(changed);
    return !isQuiet;
  }

  #keep(changed: Changed): void {
    const { index } = this.#seen;
    const change = { index, changed, lines: this.#lines, omitted: this.#omitted };
    this.#lines = [];
    this.#omitted = 0;
    this.#kept.push(change);
    this.#keptSize += sizeOf(change);
    while (
      this.#kept.length > HTTP_LIMITS.changesKept ||
      this.#keptSize > HTTP_LIMITS.changedKeysKept
    ) {
      const oldest = this.#kept.shift() ?? change;
      this.#keptSize -= sizeOf(oldest);
      this.#keptFrom = oldest.index;
    }
    if (this.#hasClients) this.#publish(this.#event(change), index);
    this.#beatLater();
  }

  /** A client must see that a stream without events works, and the last index. */
  #beatLater(): void {
    this.#cancelBeat();
    if (!this.#hasClients) return;
    this.#cancelBeat = this.#modules.clock.after(HTTP_LIMITS.heartbeatMs, () => {
      if (this.#collect()) return;
      this.#publish(this.present(), this.#seen.index);
      this.#beatLater();
    });
  }

  /** Changes whenever a member is added or removed or changes its role or health. */
  #members(): string {
    const { leader, members } = this.#modules.node.status();
    return [
      leader,
      ...members.map(({ health, nodeId, role }) => `${nodeId} ${role} ${health}`),
    ].join('\n');
  }

  #event({ changed, index, lines, omitted }: Change): Uint8Array {
    const { at, state, term } = this.#seen;
    const { clusterId, leader, members, name } = this.#modules.node.status();
    const event: AppliedEvent = {
      index,
      term,
      at,
      member: name,
      clusterId,
      leader,
      down: members.filter(({ health }) => health === 'down').map((member) => member.name),
      alerts: state.alerts.size,
      groups: state.groups.size,
      silences: state.silences.size,
      notifications: state.notifications.size,
      failing: failingCount(state),
      deferred: deferredAlerts(state),
      shard: forwardingShardOf(state),
      changed,
      events: lines,
      omitted,
    };
    return eventBytes('applied', index, event);
  }
}

/** Keys and lines that it holds. */
function sizeOf({ changed, lines }: Change): number {
  const lists = [changed.alerts, changed.silences, changed.notifications, lines];
  return lists.reduce((sum, list) => sum + (list?.length ?? 0), 0);
}

const utf8 = new TextEncoder();

function eventBytes(name: string, index: number, data: AppliedEvent | ReloadEvent): Uint8Array {
  return utf8.encode(`id: ${index}\nevent: ${name}\ndata: ${JSON.stringify(data)}\n\n`);
}

/** Characters of a detail, which may name a group of any length. */
const DETAIL_MAX = 300;

/** A transition as the timeline of a replay prints it. */
function linesOf({ at, index, term, transition }: AppliedTransition): readonly EventLine[] {
  return eventsOf(transition, { index, at }, { term, before: null, after: null }).map((event) => ({
    index: event.index,
    at: event.at,
    what: event.what,
    who: whoText(event).slice(0, DETAIL_MAX).toWellFormed(),
    detail: detailText(event).slice(0, DETAIL_MAX).toWellFormed(),
  }));
}
