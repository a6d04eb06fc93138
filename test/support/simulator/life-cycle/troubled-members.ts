/**
 * Gives the members generated troubles, and runs the real `TroubleAlerts` in each process of the newest build. A new
 * process notices a trouble only after a while, as a real process learns of a refused sender only at its next request.
 *
 * A law is broken if:
 * - the alert of a cause recovers while the cause lasts, or fires a second time without having expired;
 * - after the faults, a lasting cause is not exactly one notified alert that each affected member reports;
 * - after the faults, the alert of a cause that is over still fires;
 * - a cluster whose upgrade is not finalized has the command `troubles` in its log.
 */

import { fingerprint, type Labels } from '../../../../src/commands/labels.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import type { Logger } from '../../../../src/io/base/ports/system.ts';
import type { Trouble } from '../../../../src/io/base/ports/troubles.ts';
import { TroubleAlerts } from '../../../../src/io/daemon/app/troubles/trouble-alerts.ts';
import { troubleLabels } from '../../../../src/io/service/queries/troubles/reports.ts';
import { hasRule } from '../../../../src/projections/fold/state/fold-rules.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import { NEWEST_BUILD } from '../builds.ts';
import { LawBroken } from '../checker.ts';
import type { SimulatedCluster } from '../cluster.ts';
import type { Host } from '../host.ts';
import { nameOf } from '../receivers.ts';

/** Members look this many times as often as real members, so that looks and faults meet in a short run. */
const SPEED = 10;
const NOTICED_WITHIN_MS = 8_000;
const CAUSES = 12;
/** A process that has just started ends no alert for three minutes. */
export const TROUBLES_SETTLE_MS = 240_000;

interface Cause {
  readonly subject: string;
  readonly labels: Labels;
  readonly isCritical: boolean;
  /** The name of the only member that has the trouble, or null if all members have it. */
  readonly member: string | null;
  readonly fromMs: number;
  readonly untilMs: number;
  /** The phase of the cause's alert. An alert expires if its last reporter is away or removed. */
  phase: 'new' | 'firing' | 'expired' | 'recovered';
}

interface TroubledMembersModules {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
  readonly guard: (check: () => void) => void;
}

export class TroubledMembers {
  readonly #modules: TroubledMembersModules;
  readonly #random: SeededRandom;
  readonly #causes = new Map<string, Cause>();

  /** Each cause begins during the first `faultyMs`. Half of the causes also end during that time. */
  constructor(seed: number, faultyMs: number, modules: TroubledMembersModules) {
    this.#modules = modules;
    const random = (this.#random = new SeededRandom(seed ^ 0x7b1e));
    for (let i = 0; i < CAUSES; i++) {
      const subject = `cause-${i}`;
      const isCritical = random.next() < 0.5;
      const labels = troubleLabels({ kind: 'secret-file', subject }, isCritical);
      const fromMs = 0.75 * random.next() * faultyMs;
      const untilMs = i % 2 === 0 ? Infinity : fromMs + random.next() * (faultyMs - fromMs);
      const member = i % 4 < 2 ? null : `n${1 + (i % 3)}`;
      const cause = { subject, labels, isCritical, member, fromMs, untilMs };
      this.#causes.set(fingerprint(labels), { ...cause, phase: 'new' });
    }
  }

  started(host: Host): void {
    const { build, clock, process } = host;
    if (process === null || build !== NEWEST_BUILD) return;
    const { cluster, count, guard } = this.#modules;
    const noticesAtMs = cluster.time.nowMs + this.#random.next() * NOTICED_WITHIN_MS;
    if (this.#firing().some((cause) => this.#has(host, cause))) count('troubled member restarted');
    const alerts = new TroubleAlerts({
      node: process.node,
      localTimeIn,
      troubles: () => (cluster.time.nowMs < noticesAtMs ? [] : this.#troublesOf(host)),
      failedReloads: () => [],
      accessWarnings: () => [],
    });
    const error: Logger['error'] = (message, fields) =>
      guard(() => {
        throw new LawBroken(
          'a member can look for troubles',
          `${message}: ${JSON.stringify(fields)}`,
        );
      });
    // The end of the process kills its clock, and so stops the looks.
    alerts.start(
      {
        after: (ms, task) => clock.after(ms / SPEED, task),
        monotonicMs: () => clock.monotonicMs(),
      },
      { error } as Logger,
    );
  }

  #troublesOf(host: Host): readonly Trouble[] {
    return [...this.#causes.values()]
      .filter((cause) => this.#has(host, cause))
      .map(({ isCritical, subject }) => ({
        kind: 'secret-file',
        subject,
        since: 0,
        // The usual wait of five minutes is longer than the faults last.
        waitMs: 0,
        isCritical,
        problem: `${host.name} has ${subject}.`,
        consequence: 'Nothing works.',
        remedy: 'Repair it.',
      }));
  }

  #has({ name }: Host, cause: Cause): boolean {
    return (cause.member ?? name) === name && this.#lasts(cause);
  }

  #lasts({ fromMs, untilMs }: Cause): boolean {
    const { nowMs } = this.#modules.cluster.time;
    return fromMs <= nowMs && nowMs < untilMs;
  }

  #firing(): readonly Cause[] {
    return [...this.#causes.values()].filter(({ phase }) => phase === 'firing');
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ batch, index, transitions }: AppliedEntry, state: State | undefined): void {
    const { count } = this.#modules;
    const kinds = new Set(batch.commands.map(({ kind }) => kind));
    if (kinds.has('troubles') && state !== undefined && !hasRule(state, 'troubleAlerts'))
      throw new LawBroken('troubles wait until the upgrade is finalized', `entry ${index}`);
    if (kinds.has('lead') && this.#firing().length > 0) count('new leader during a trouble');
    if (kinds.has('reducers') && [...this.#causes.values()].some((cause) => this.#lasts(cause)))
      count('upgrade finalized during a trouble');
    for (const each of transitions) {
      if (each.kind !== 'firing' && each.kind !== 'resolved') continue;
      const cause = this.#causes.get(each.fingerprint);
      if (cause === undefined) continue;
      const facts = `${cause.subject} in entry ${index}`;
      if (each.kind === 'firing') {
        if (cause.phase === 'firing' || cause.phase === 'recovered')
          throw new LawBroken('one cause is one alert', facts);
        cause.phase = 'firing';
        continue;
      }
      cause.phase = each.cause === 'expired' ? 'expired' : 'recovered';
      if (cause.phase === 'recovered' && this.#lasts(cause))
        throw new LawBroken('no trouble recovers while its cause lasts', facts);
      count(`trouble ${cause.phase}`);
    }
  }

  /** Returns the law that the cluster would break if it stayed as it is now, or null. */
  unsettled(): LawBroken | null {
    const { cluster, count } = this.#modules;
    const state = cluster.living()[0]?.process?.node.view().state;
    if (state === undefined || !hasRule(state, 'troubleAlerts')) return null;
    for (const [key, cause] of this.#causes) {
      const affected = cluster.living().filter((host) => this.#has(host, cause));
      const expected = affected.map(({ name }) => name).toSorted();
      const reporters = get(state.troubles, key)?.reporters.toSorted() ?? [];
      if (reporters.join() !== expected.join()) {
        const facts = `${cause.subject} is on [${expected.join()}], and reported by [${reporters.join()}]`;
        return new LawBroken('exactly the members that have a trouble report it', facts);
      }
      const name = nameOf(cause.labels);
      const isNotified = cluster.receivers.notifications.some(
        ({ accepted, firing }) => accepted && firing.includes(name),
      );
      if (affected.length > 0 && !isNotified)
        return new LawBroken('a lasting trouble is notified', name);
      if (reporters.length >= 3) count('one alert for a cause on three members');
    }
    return null;
  }
}
