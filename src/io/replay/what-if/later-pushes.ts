/**
 * Gives a pushed alert a longer `for` in the second fold (B). B gets the pushes of a firing only once that firing has lasted
 * for the extra time in the record, as if its sender had waited longer.
 */

import type { Command } from '#commands/command.ts';
import type { PushAlerts, PushedAlert, RefreshAlerts } from '#commands/input/alerts.ts';
import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import { pushOf } from '#fold/alerting/alerts/refreshes.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { clientTimeOf } from '#state/time/client-time.ts';
import type { DelayedInput, Sides } from './change.ts';

export interface LongerFor {
  readonly kind: 'longer for';
  readonly alertname: string;
  readonly extraMs: number;
  readonly text: string;
}

export class LaterPushes implements DelayedInput {
  readonly #wanted: LongerFor;
  /** The alerts that fire in the record and still wait in B, by fingerprint, in the order in which they are due. */
  readonly #pending = new Map<string, { readonly dueAt: number; readonly source: string }>();

  constructor(wanted: LongerFor) {
    this.#wanted = wanted;
  }

  get nextAt(): number {
    return this.#pending.values().next().value?.dueAt ?? Infinity;
  }

  /** Returns a recorded push without the alerts that do not fire in B yet. */
  instead(command: PushAlerts | RefreshAlerts, at: number, sides: Sides): Command {
    const isPassed = (key: string): boolean => {
      if (isFiring(sides.b, key)) return true;
      const continues = isFiring(sides.before, key) && isFiring(sides.after, key);
      if (!continues) this.#pending.delete(key);
      const pending = { dueAt: at + this.#wanted.extraMs, source: command.source };
      if (isFiring(sides.after, key)) this.#pending.getOrInsert(key, pending);
      return false;
    };
    if (command.kind === 'alerts') {
      if (!command.alerts.some(({ labels }) => this.#isMeant(labels))) return command;
      const alerts = command.alerts.flatMap((alert) => {
        if (!this.#isMeant(alert.labels)) return [alert];
        const key = fingerprint(alert.labels);
        if (!isPassed(key)) return [];
        // Keep the later start that the alert has in B.
        const startsAt = Math.max(alert.startsAt, get(sides.b.alerts, key)?.startsAt ?? 0);
        return alert.startsAt === 0 || (alert.endsAt !== 0 && alert.endsAt < startsAt)
          ? [alert]
          : [{ ...alert, startsAt }];
      });
      return { ...command, alerts };
    }
    const passed = command.fingerprints.map(
      (key) => !this.#isMeant(get(sides.before.alerts, key)?.labels ?? []) || isPassed(key),
    );
    if (!passed.includes(false)) return command;
    const fingerprints = command.fingerprints.filter((_, i) => passed[i]);
    return { ...command, fingerprints, ends: command.ends.filter((_, i) => passed[i]) };
  }

  /** Pushes the due alerts that the record still has from their sender. */
  takeNext(a: State): readonly Command[] {
    const at = this.nextAt;
    const commands: Command[] = [];
    for (const [key, { dueAt, source }] of this.#pending) {
      if (dueAt > at) break;
      this.#pending.delete(key);
      const row = get(a.alerts, key);
      if (row === undefined || row.resolved || row.unreportedSince !== undefined) continue;
      const { offsetMs } = row;
      const push = pushOf(row, row.endsByTimeout ? 0 : row.endsAt);
      const alert: PushedAlert = { ...push, startsAt: clientTimeOf(at, row) };
      commands.push({
        kind: 'alerts',
        source,
        alerts: [alert],
        ...(offsetMs !== undefined && { offsetMs }),
      });
    }
    return commands;
  }

  #isMeant(labels: Labels): boolean {
    return labelValue(labels, 'alertname') === this.#wanted.alertname;
  }
}

function isFiring({ alerts }: State, key: string): boolean {
  return get(alerts, key)?.resolved === false;
}
