/**
 * Collects the changes of the state once for all event streams, and keeps recent changes for clients that reconnect.
 *
 * An event's id is a log index, so a client can resume at any member. It then gets all changes after the index that it
 * names, or a `reload` event if they are no longer kept. The work is the same for one client as for hundreds, and
 * {@link HTTP_LIMITS} bounds the memory.
 */

import { isMissed } from '#base/lib/text/failure-tolerance.ts';
import type { AppliedTransition, AppliedTransitions, NodeHandle, View } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import { failingCount } from '#fold/alerting/notifications/deliveries.ts';
import { detailText, eventsOf, whoText } from '#replay/timeline/timeline-event.ts';
import type { AppliedEvent, Changed, EventLine, ReloadEvent } from '#service/api/events.ts';
import { forwardingShardOf } from '#service/queries/shards/shard-writes.ts';
import { deferredAlerts } from '#views/sources/registry.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { HttpModules } from '../modules.ts';
import { troublesJson } from '../status-json.ts';
import { bothChanges, isNothing, stateChanges } from './state-changes.ts';

/** The changes since the previous `Change`, up to log index `index`. */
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

type Modules = Pick<HttpModules, 'troubles'> & {
  readonly node: Pick<NodeHandle, 'onApplied' | 'status' | 'view'>;
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>;
};

export class EventFeed {
  readonly #modules: Modules;
  readonly #publish: (bytes: Uint8Array, index: number) => void;
  readonly #stopListening: () => void;
  #hasClients = false;
  #cancelBeat: () => void = () => undefined;
  /** Cancels the timer that ends the current collection period. Null if no period is running. */
  #cancelCollecting: (() => void) | null = null;
  #collectedAtMs = -Infinity;
  /** The state whose changes were collected last. The next collection compares with it. */
  #seen: View;
  #seenMembers: string;
  #lines: EventLine[] = [];
  #omitted = 0;
  /** The most recent changes, oldest first. Changes up to the index `#keptFrom` have been dropped. */
  #kept: Change[] = [];
  #keptFrom: number;
  #keptSize = 0;

  /** `publish` is called with each event and its index. It must not throw. */
  constructor(modules: Modules, publish: (bytes: Uint8Array, index: number) => void) {
    this.#modules = modules;
    this.#publish = publish;
    this.#seen = modules.node.view();
    this.#seenMembers = this.#members();
    this.#keptFrom = this.#seen.index;
    this.#stopListening = modules.node.onApplied(({ index }, happened) => {
      // The node has dropped its state to install a snapshot. Release the old state in `#seen` at once, because the
      // node needs that memory.
      if (index < this.#seen.index) this.#collect();
      this.#applied(happened);
    });
  }

  close(): void {
    this.#stopListening();
    this.#cancelBeat();
    this.#cancelCollecting?.();
  }

  /**
   * Starts or stops the stream's heartbeats. They run only while there are clients, so that an idle node does no work.
   */
  setHasClients(hasClients: boolean): void {
    if (hasClients === this.#hasClients) return;
    this.#hasClients = hasClients;
    if (hasClients) this.#beatLater();
    else this.#cancelBeat();
  }

  /** The log index up to which changes have been published. */
  get index(): number {
    return this.#seen.index;
  }

  /** Publishes pending changes, so that a new client misses nothing. */
  flush(): void {
    this.#collect();
  }

  /**
   * Publishes changes that no log entry caused, such as a silence that has started, together with any pending changes.
   */
  add(changed: Partial<Changed>): void {
    this.#collect({ ...NO_CHANGE, ...changed });
  }

  /** Returns an event with the current counts and no changes, for a new client. */
  present(): Uint8Array {
    return this.#event({ index: this.#seen.index, changed: NO_CHANGE, lines: [], omitted: 0 });
  }

  /**
   * Returns one event with all changes after `seenIndex`, which the client may have got from any member. Returns a
   * `reload` event if they are no longer kept.
   */
  since(seenIndex: number): Uint8Array {
    const { index } = this.#seen;
    if (seenIndex < this.#keptFrom) {
      return this.reload(`changes up to entry ${this.#keptFrom} are no longer retained`);
    }
    const missed = this.#kept.filter((change) => change.index > seenIndex);
    let changed: Changed = { ...NO_CHANGE, members: true };
    for (const change of missed) changed = bothChanges(changed, change.changed);
    // Filter by index again, because another member may have grouped the entries into events differently.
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
    // Leave out pings other than failures. Like readings, they are so frequent that they would crowd out all other
    // lines.
    const transitions = all.filter(
      ({ transition: each }) => each.kind !== 'ping' || each.signal === 'fail',
    );
    // The limit is approximate, because one transition may give two lines.
    const capacity = Math.max(0, HTTP_LIMITS.eventLines - this.#lines.length);
    const lines = transitions.slice(0, capacity).flatMap(linesOf);
    this.#lines.push(...lines);
    this.#omitted += omitted + Math.max(0, transitions.length - capacity);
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

  /** Combines all pending changes into one event and publishes it. Returns false if nothing has changed. */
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
    // The node has just started, so it does not know the transitions before this index.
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

  /** Schedules the next heartbeat, which shows a client that a quiet stream is alive, and gives it the latest index. */
  #beatLater(): void {
    this.#cancelBeat();
    if (!this.#hasClients) return;
    this.#cancelBeat = this.#modules.clock.after(HTTP_LIMITS.heartbeatMs, () => {
      if (this.#collect()) return;
      this.#publish(this.present(), this.#seen.index);
      this.#beatLater();
    });
  }

  /**
   * Returns a string that changes whenever the leader changes, or a member is added, removed, or changes its role or
   * health.
   */
  #members(): string {
    const { leader, members } = this.#modules.node.status();
    return [
      leader,
      ...members.map(
        ({ away, health, nodeId, role }) => `${nodeId} ${role} ${away ? 'away' : health}`,
      ),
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
      down: members.filter(isMissed).map((member) => member.name),
      ...troublesJson(this.#modules.troubles(), name),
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

/** Returns the number of row keys and timeline lines in a change. */
function sizeOf({ changed, lines }: Change): number {
  const lists = [changed.alerts, changed.silences, changed.notifications, lines];
  return lists.reduce((sum, list) => sum + (list?.length ?? 0), 0);
}

const utf8 = new TextEncoder();

function eventBytes(name: string, index: number, data: AppliedEvent | ReloadEvent): Uint8Array {
  return utf8.encode(`id: ${index}\nevent: ${name}\ndata: ${JSON.stringify(data)}\n\n`);
}

/** `who` and `detail` are truncated to this length, because they may contain a group key of any length. */
const DETAIL_MAX = 300;

/** Converts a transition to the lines that the timeline of `tocsin replay` prints for it. */
function linesOf({ at, index, term, transition }: AppliedTransition): readonly EventLine[] {
  return eventsOf(transition, { index, at }, { term, before: null, after: null }).map((event) => ({
    index: event.index,
    at: event.at,
    what: event.what,
    who: whoText(event).slice(0, DETAIL_MAX).toWellFormed(),
    detail: detailText(event).slice(0, DETAIL_MAX).toWellFormed(),
  }));
}
