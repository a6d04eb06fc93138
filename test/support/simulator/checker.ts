/**
 * Checks the safety laws of a simulated cluster after every event.
 *
 * The first event that breaks a law throws {@link LawBroken}, with the law's name and the details. The checker only
 * reads the witness's events and the disks; it never affects the cluster.
 */

import type { Command } from '../../../src/commands/command.ts';
import { labelValue } from '../../../src/commands/labels.ts';
import type { Proposed } from '../../../src/io/base/ports/ingest.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import type { Digest } from '../../../src/log/disk.ts';
import type { Effect, Entry } from '../../../src/raft/types.ts';
import type { Host } from './host.ts';
import type { ReceivedNotification } from './receivers.ts';

export class LawBroken extends Error {
  readonly law: string;

  constructor(law: string, facts: string) {
    super(`${law}: ${facts}`);
    this.law = law;
  }
}

/** The label that marks alerts that are pushed more than once. */
export const RECURRING_LABEL = 'recurring';

/** A client's command that the cluster has acknowledged, with the index of its entry. */
interface Acknowledged {
  readonly index: number;
  readonly name: string;
}

/** The entry that the first node to reach an index has folded there. */
interface Folded {
  readonly term: number;
  readonly digest: string;
  /** The latest term in which the entry can have been committed. */
  readonly committedBy: number;
}

export class Checker {
  readonly #digest: Digest;
  readonly #leaders = new Map<number, string>();
  /** The digest of each entry that was appended to any log, by term and index. */
  readonly #written = new Map<string, string>();
  readonly #folded = new Map<number, Folded>();
  /** The `id/try` of every attempt in the folded log. */
  readonly #attempts = new Set<string>();
  /** The `id/try` of every attempt whose outcome is in the folded log. */
  readonly #ended = new Set<string>();
  /** How often each client command took effect, by the name of its alert. */
  readonly #effects = new Map<string, number>();
  readonly #countedAt = new Set<number>();
  readonly #acknowledged: Acknowledged[] = [];
  /** The `id/try` of every request that a receiver got. `#keys` has the idempotency key of each notification id. */
  readonly #sent = new Set<string>();
  readonly #keys = new Map<string, string>();
  /** The ids of the notifications that arrived without being marked as possible duplicates. */
  readonly #unmarked = new Set<string>();
  /** The ids of the notifications that each bundle carries, by the id of the bundle. */
  readonly #carried = new Map<string, readonly string[]>();
  /** For each process that is not ready yet, the last index that was acknowledged before the process started. */
  readonly #starting = new Map<Host, number>();
  #acknowledgedUpTo = 0;
  #notificationsChecked = 0;
  #foldedUpTo = 0;

  constructor({ digest }: { readonly digest: Digest }) {
    this.#digest = digest;
  }

  get acknowledged(): readonly Acknowledged[] {
    return this.#acknowledged;
  }

  effect(host: Host, effect: Effect): void {
    if (effect.type === 'roleChanged' && effect.role === 'leader') this.#onLeader(host, effect);
    if (effect.type === 'persist') for (const entry of effect.entries) this.#onWritten(entry);
    if (effect.type === 'apply') for (const entry of effect.entries) this.#onCommitted(host, entry);
    if (effect.type === 'refused' && effect.kind === 'absurd') {
      throw new LawBroken('members send nothing absurd', `${effect.problem} (${host.name})`);
    }
  }

  /** Called when a node has folded an entry. Repeated requests have already been removed from the batch. */
  applied(host: Host, { index, batch, transitions }: AppliedEntry): void {
    if (this.#countedAt.has(index)) return;
    this.#countedAt.add(index);
    for (const each of transitions) {
      if (each.kind !== 'notification' || each.row.carries === undefined) continue;
      // The attempt of a waiting notification begins its bundle.
      this.#attempts.add(`${each.id}/1`);
      this.#carried.set(each.id, each.row.carries);
    }
    for (const command of batch.commands) {
      if (command.kind === 'attempt') this.#attempts.add(`${command.notification}/${command.try}`);
      if (command.kind === 'outcome') this.#ended.add(`${command.notification}/${command.try}`);
      for (const name of namesIn(command)) {
        const times = (this.#effects.get(name) ?? 0) + 1;
        this.#effects.set(name, times);
        if (times > 1) {
          throw new LawBroken(
            'a request takes effect once',
            `${name} again at ${index} (${host.name})`,
          );
        }
      }
    }
  }

  /** Called when a client receives the answer to its command. */
  answered(name: string, result: Proposed): void {
    if (!result.ok) return;
    if (!this.#effects.has(name)) {
      throw new LawBroken('an acknowledged command is in the log', `${name} at ${result.index}`);
    }
    this.#acknowledged.push({ name, index: result.index });
    this.#acknowledgedUpTo = Math.max(this.#acknowledgedUpTo, result.index);
  }

  started(host: Host): void {
    this.#starting.set(host, this.#acknowledgedUpTo);
  }

  /** Checks the processes that have become ready since the last call. */
  readiness(): void {
    for (const [host, acknowledged] of this.#starting) {
      if (host.process?.node.ready() === false) continue;
      this.#starting.delete(host);
      const applied = host.process?.node.view().index ?? Infinity;
      if (applied >= acknowledged) continue;
      throw new LawBroken(
        'a ready node shows what was acknowledged before its start',
        `${host.name} at ${applied} lacks ${acknowledged}`,
      );
    }
  }

  /** Checks the notifications that have arrived since the last call. */
  notifications(notifications: readonly ReceivedNotification[]): void {
    for (; this.#notificationsChecked < notifications.length; this.#notificationsChecked++) {
      const notification = notifications[this.#notificationsChecked];
      if (notification !== undefined) this.#onNotification(notification);
    }
  }

  /** Returns the names of the acknowledged commands that have not taken effect. The list must always be empty. */
  lost(): readonly string[] {
    return this.#acknowledged
      .filter(({ name }) => !this.#effects.has(name))
      .map(({ name }) => name);
  }

  /** Checks the entries that a member would keep of its former log. */
  keptOfFormerLog(host: Host, entries: readonly Entry[]): void {
    for (const entry of entries) {
      const folded = this.#folded.get(entry.index);
      if (folded?.term === entry.term && folded.digest === this.#digestOf(entry)) continue;
      throw new LawBroken(
        'only committed entries of a former log are kept',
        `${host.name} keeps entry ${entry.index} of term ${entry.term}`,
      );
    }
  }

  #onLeader(host: Host, { term }: Extract<Effect, { type: 'roleChanged' }>): void {
    const before = this.#leaders.get(term);
    this.#leaders.set(term, host.nodeId);
    if (before !== undefined && before !== host.nodeId) {
      throw new LawBroken('election safety', `${before} and ${host.nodeId} lead in term ${term}`);
    }
    // A leader needs only the entries that were committed before its term. If it was frozen during its election, a
    // leader of a later term may have committed more entries meanwhile, even entries of earlier terms.
    let index = this.#foldedUpTo;
    while ((this.#folded.get(index)?.committedBy ?? 0) >= term) index--;
    const last = this.#folded.get(index);
    const { log } = host.process ?? {};
    if (last === undefined || log === undefined) return;
    const own = log.termAt(index);
    const hasIt = log.lastIndex >= index && (own === undefined || own === last.term);
    if (!hasIt) {
      throw new LawBroken(
        'leader completeness',
        `${host.nodeId} leads in term ${term}, and its log ends at ${log.lastIndex} ` +
          `(term ${String(own)}), but ${index} of term ${last.term} is committed`,
      );
    }
  }

  #onWritten(entry: Entry): void {
    const key = `${entry.term}:${entry.index}`;
    const digest = this.#digestOf(entry);
    const before = this.#written.get(key);
    this.#written.set(key, digest);
    if (before !== undefined && before !== digest) {
      throw new LawBroken(
        'log matching',
        `two entries have term ${entry.term}, index ${entry.index}`,
      );
    }
  }

  #onCommitted(host: Host, entry: Entry): void {
    const { index, term } = entry;
    const digest = this.#digestOf(entry);
    const before = this.#folded.get(index);
    if (before === undefined) {
      const committedBy = host.process?.node.raftStatus().term ?? Infinity;
      this.#folded.set(index, { term, digest, committedBy });
      this.#foldedUpTo = Math.max(this.#foldedUpTo, index);
    } else if (before.digest !== digest || before.term !== term) {
      throw new LawBroken('state machine safety', `${host.nodeId} folds another entry at ${index}`);
    }
  }

  #onNotification(notification: ReceivedNotification): void {
    const key = `${notification.id}/${notification.try}`;
    if (!this.#attempts.has(key)) {
      throw new LawBroken('nothing is sent before its attempt is committed', key);
    }
    // Another leader has recorded the attempt's outcome. A request after that is stale, and may contradict the record.
    if (this.#ended.has(key)) throw new LawBroken('nothing is sent for a try that is over', key);
    if (this.#sent.has(key)) throw new LawBroken('one attempt is started once', key);
    this.#sent.add(key);
    const keyBefore = this.#keys.get(notification.id) ?? notification.idempotencyKey;
    this.#keys.set(notification.id, notification.idempotencyKey);
    if (keyBefore !== notification.idempotencyKey)
      throw new LawBroken('the key of a notification is stable', key);
    if (!notification.accepted || notification.uncertain) return;
    // At least one of two duplicates must be marked. It need not be the later one, because a frozen process may send
    // an earlier attempt late.
    for (const id of this.#carried.get(notification.id) ?? [notification.id]) {
      if (this.#unmarked.has(id)) throw new LawBroken('a duplicate notification is marked', key);
      this.#unmarked.add(id);
    }
  }

  #digestOf({ type, data }: Entry): string {
    const kind = Uint8Array.of(type.length);
    return String(this.#digest.crc32(data, this.#digest.crc32(kind))) + data.length;
  }
}

/** Returns the names of the alerts in a push. Clients give each alert a unique name, except for recurring alerts. */
function namesIn(command: Command): readonly string[] {
  if (command.kind !== 'alerts') return [];
  return command.alerts
    .filter(({ labels }) => labelValue(labels, RECURRING_LABEL) === '')
    .map(({ labels }) => labelValue(labels, 'alertname'));
}
