/**
 * The laws of a simulated cluster, checked after every step.
 *
 * Promise: the first step that breaks a law throws {@link LawBroken} with the law's name and the
 * facts. It reads the events of the witness and the disks; it never affects the cluster.
 */

import type { Command } from '../../src/commands/command.ts';
import { labelValue } from '../../src/commands/labels.ts';
import type { Digest } from '../../src/log/disk.ts';
import type { Effect, Entry } from '../../src/raft/types.ts';
import type { Proposed } from '../../src/io/ports/ingest.ts';
import type { AppliedEntry } from '../../src/io/ports/node.ts';
import type { Host } from './host.ts';
import type { ReceivedNotification } from './receivers.ts';

export class LawBroken extends Error {
  readonly law: string;

  constructor(law: string, facts: string) {
    super(`${law}: ${facts}`);
    this.law = law;
  }
}

/** Marks the alerts that are pushed more than once. */
export const RECURRING_LABEL = 'recurring';

/** The result of one command of a client. */
interface Acknowledged {
  readonly index: number;
  readonly name: string;
}

/** The entry that was folded first at an index. */
interface Folded {
  readonly term: number;
  readonly digest: string;
  /** It was committed in this term at the latest. */
  readonly committedBy: number;
}

export class Checker {
  readonly #digest: Digest;
  readonly #leaders = new Map<number, string>();
  /** Digest of each entry that was appended to any log, by term and index. */
  readonly #written = new Map<string, string>();
  readonly #folded = new Map<number, Folded>();
  /** `id/try` of every attempt that is in the folded log. */
  readonly #attempts = new Set<string>();
  /** `id/try` of every attempt whose outcome is in the folded log. */
  readonly #ended = new Set<string>();
  /** How often each client command took effect, by the name it carries. */
  readonly #effects = new Map<string, number>();
  readonly #countedAt = new Set<number>();
  readonly #acknowledged: Acknowledged[] = [];
  /** `id/try` of every notification that was sent, and the key of each id. */
  readonly #sent = new Set<string>();
  readonly #keys = new Map<string, string>();
  /** Ids of the notifications that arrived without the mark of a possible duplicate. */
  readonly #unmarked = new Set<string>();
  /** For each process that was not ready yet, the last index that was acknowledged before its start. */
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

  /** Called when a node has folded an entry; the batch is without repeated requests. */
  applied(host: Host, { index, batch }: AppliedEntry): void {
    if (this.#countedAt.has(index)) return;
    this.#countedAt.add(index);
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

  /** Called when a client got the acknowledgement of its command. */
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

  /** Checks the notifications since the last call. */
  notifications(notifications: readonly ReceivedNotification[]): void {
    for (; this.#notificationsChecked < notifications.length; this.#notificationsChecked++) {
      const notification = notifications[this.#notificationsChecked];
      if (notification !== undefined) this.#onNotification(notification);
    }
  }

  /** The names of everything that was acknowledged and has not taken effect: always none. */
  lost(): readonly string[] {
    return this.#acknowledged
      .filter(({ name }) => !this.#effects.has(name))
      .map(({ name }) => name);
  }

  #onLeader(host: Host, { term }: Extract<Effect, { type: 'roleChanged' }>): void {
    const before = this.#leaders.get(term);
    this.#leaders.set(term, host.nodeId);
    if (before !== undefined && before !== host.nodeId) {
      throw new LawBroken('election safety', `${before} and ${host.nodeId} lead in term ${term}`);
    }
    // A leader that was stopped during its election must have only the entries that were committed
    // before its term; an entry of an earlier term may have been committed by a leader of a later
    // one.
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
    // Another leader has recorded its outcome: a later request is stale, and may contradict that
    // record.
    if (this.#ended.has(key)) throw new LawBroken('nothing is sent for a try that is over', key);
    if (this.#sent.has(key)) throw new LawBroken('one attempt is started once', key);
    this.#sent.add(key);
    const keyBefore = this.#keys.get(notification.id) ?? notification.idempotencyKey;
    this.#keys.set(notification.id, notification.idempotencyKey);
    if (keyBefore !== notification.idempotencyKey)
      throw new LawBroken('the key of a notification is stable', key);
    if (!notification.accepted || notification.uncertain) return;
    // One of two duplicates is marked; not always the later one, because a process may be stopped.
    if (this.#unmarked.has(notification.id))
      throw new LawBroken('a duplicate notification is marked', key);
    this.#unmarked.add(notification.id);
  }

  #digestOf({ type, data }: Entry): string {
    const kind = Uint8Array.of(type.length);
    return String(this.#digest.crc32(data, this.#digest.crc32(kind))) + data.length;
  }
}

/** Each alert of a client has its own name, so that they can be distinguished. */
function namesIn(command: Command): readonly string[] {
  if (command.kind !== 'alerts') return [];
  return command.alerts
    .filter(({ labels }) => labelValue(labels, RECURRING_LABEL) === '')
    .map(({ labels }) => labelValue(labels, 'alertname'));
}
