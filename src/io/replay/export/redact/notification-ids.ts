/**
 * Maps the ids of notifications to their ids in the redacted log.
 *
 * The fold numbers the notifications of an entry as it creates them, and it creates some notices in the order of their
 * receivers' names. Pseudonyms sort differently. Without the map, a later attempt could start somebody else's notice.
 */

import type { Notification } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { get } from '#state/store/table.ts';
import type { Folded } from '../../recording/fold.ts';
import type { Pseudonyms } from './pseudonyms.ts';

type Subject = Pick<Notification, 'firing' | 'integration' | 'reason' | 'resolved'>;

export class NotificationIds {
  readonly #names: Pseudonyms;
  /** Has only the ids that differ in the redacted log. */
  readonly #changed = new Map<string, string>();

  constructor(names: Pseudonyms) {
    this.#names = names;
  }

  of(id: string): string {
    return this.#changed.get(id) ?? id;
  }

  /** Pairs the notifications that an entry has created with the notifications that its redacted form has created. */
  learn(original: Folded, redacted: Folded): void {
    const created = createdBy(original);
    if (created.size < 2) return;
    const names = this.#names;
    const idsBySubject = new Map<string, string[]>();
    for (const [id, row] of createdBy(redacted)) addToList(idsBySubject, textOf(row), id);
    for (const [id, { firing, integration, reason, resolved }] of created) {
      const subject = textOf({
        integration: names.integration(integration),
        reason,
        firing: firing.map((key) => names.fingerprint(key)),
        resolved: resolved.map((key) => names.fingerprint(key)),
      });
      const paired = idsBySubject.get(subject)?.shift() ?? id;
      if (paired !== id) this.#changed.set(id, paired);
    }
  }
}

function createdBy({ before, transitions }: Folded): ReadonlyMap<string, Notification> {
  const created = new Map<string, Notification>();
  for (const each of transitions) {
    if (each.kind !== 'notification' || before === null) continue;
    if (get(before.notifications, each.id) === undefined) created.set(each.id, each.row);
  }
  return created;
}

function textOf({ firing, integration, reason, resolved }: Subject): string {
  return JSON.stringify([integration, reason, firing.toSorted(), resolved.toSorted()]);
}
