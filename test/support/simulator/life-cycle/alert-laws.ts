/**
 * Checks the laws of the life cycle of alerts, which hold in every run. The checker follows the transitions itself.
 *
 * A law is broken if:
 * - a resolved notification is owed while the alert or a successor fires;
 * - a source is in breach and has no alert;
 * - a reload of an unchanged file ends a breach or resolves an alert;
 * - an outcome in the log differs from what the receiver saw.
 */

import { labelsText } from '../../../../src/commands/labels.ts';
import { isNotice } from '../../../../src/commands/notifications/decisions.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import type { Transition } from '../../../../src/projections/fold/state/transitions.ts';
import { checkSources } from '../../invariants/state.ts';
import { LawBroken } from '../checker.ts';
import type { SimulatedCluster } from '../cluster.ts';
import { nameOf } from '../receivers.ts';

type TransitionOf<Kind> = Extract<Transition, { readonly kind: Kind }>;

const SOURCE_TRANSITIONS: ReadonlySet<Transition['kind']> = new Set([
  'firing',
  'resolved',
  'definition',
]);

interface AlertLawsModules {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
}

export class AlertLaws {
  readonly #modules: AlertLawsModules;
  readonly #firing = new Set<string>();
  /**
   * For each replaced alert, its direct successors that still fire or still have successors. If an edit is undone, a
   * replaced alert fires again, and its predecessors no longer wait for its former successors.
   */
  readonly #successors = new Map<string, Set<string>>();
  /** The firing and the resolved alerts of each notification, as receivers name them. */
  readonly #contents = new Map<string, readonly (readonly string[])[]>();
  /** The last configuration, as JSON. */
  #file = '';

  constructor(modules: AlertLawsModules) {
    this.#modules = modules;
  }

  /** Called once for each entry, when the first node folds it. */
  applied(entry: AppliedEntry, state: State | undefined): void {
    for (const [position, transition] of entry.transitions.entries()) {
      if (transition.kind === 'firing') {
        this.#firing.add(transition.fingerprint);
        this.#successors.delete(transition.fingerprint);
      } else if (transition.kind === 'resolved') this.#resolved(transition);
      else if (transition.kind === 'config') this.#reloaded(entry, transition, position);
      else if (transition.kind === 'notification' && transition.outcome !== undefined)
        this.#answered(transition);
      else if (transition.kind === 'notification' && transition.row.status === 'owed')
        this.#owed(transition);
      // At each attempt, a notice drops the alerts of which it is no longer true.
      else if (
        transition.kind === 'notification' &&
        isNotice(transition.row.reason) &&
        transition.row.status === 'trying'
      )
        this.#recordContent(transition);
    }
    if (state === undefined) return;
    if (!entry.transitions.some(({ kind }) => SOURCE_TRANSITIONS.has(kind))) return;
    try {
      checkSources(state);
    } catch (error) {
      const facts = `entry ${entry.index}: ${String(error)}`;
      throw new LawBroken('an alert fires as long as one of its sources does', facts);
    }
  }

  #resolved({ fingerprint, replacedBy = [] }: TransitionOf<'resolved'>): void {
    this.#firing.delete(fingerprint);
    const successors = replacedBy.filter((each) => this.#firing.has(each));
    if (successors.length === 0) return this.#release(fingerprint);
    this.#successors.set(fingerprint, new Set(successors));
    this.#modules.count('alert replaced');
  }

  /** Ends the wait for an alert whose problem is over, and for each predecessor that then has no successor left. */
  #release(fingerprint: string): void {
    for (const [predecessor, open] of this.#successors) {
      if (open.delete(fingerprint) && open.size === 0) this.#release(predecessor);
    }
  }

  #recordContent({ id, row }: TransitionOf<'notification'>): void {
    const names = (isResolved: boolean): readonly string[] =>
      row.alerts
        .filter(({ resolved }) => resolved === isResolved)
        .map(({ labels }) => nameOf(labels))
        .sort();
    this.#contents.set(id, [names(false), names(true)]);
  }

  #owed(transition: TransitionOf<'notification'>): void {
    const { id, row } = transition;
    if (row.tries > 0) return;
    this.#recordContent(transition);
    for (const { fingerprint, labels, resolved } of row.alerts) {
      if (!resolved) continue;
      const successors = this.#successors.get(fingerprint);
      if (this.#firing.has(fingerprint) || (successors?.size ?? 0) > 0) {
        const facts = `${labelsText(labels)} in notification ${id}`;
        throw new LawBroken('no end is notified while the alert or a successor fires', facts);
      }
      this.#modules.count(
        `end of ${successors === undefined ? 'an' : 'a replaced'} alert notified`,
      );
    }
  }

  #reloaded(
    { batch, index, transitions }: AppliedEntry,
    transition: TransitionOf<'config'>,
    at: number,
  ): void {
    const before = this.#file;
    this.#file = JSON.stringify(transition.config);
    // Check only a reload that is the entry's last command, and only the transitions after it. Another command, or a
    // timer that was due before the reload, may rightly resolve an alert.
    if (this.#file !== before || batch.commands.at(-1)?.kind !== 'config') return;
    if (transitions.findLast(({ kind }) => kind === 'config') !== transition) return;
    this.#modules.count('reload that changes nothing');
    const end = transitions.slice(at).find(endsBreach);
    if (end === undefined) return;
    const facts = `entry ${index}: ${JSON.stringify(end)}`;
    throw new LawBroken('a reload that changes nothing ends nothing', facts);
  }

  #answered({ id, outcome, row, wasAccepted }: TransitionOf<'notification'>): void {
    // The receiver saw the bundle. `BundleLaws` checks that its notifications get the same outcome.
    if (outcome === undefined || outcome.result === 'unknown' || row.bundle !== undefined) return;
    if (wasAccepted === true) {
      const end = this.#modules.cluster.receivers.endOf(id);
      if (end === (outcome.result === 'delivered' ? 'delivered' : 'undelivered')) return;
      const facts = `${id} is ${outcome.result}, and its service reports ${end}`;
      throw new LawBroken('the log has what the receivers saw', facts);
    }
    const got = this.#modules.cluster.receivers.notifications.findLast(
      (each) => each.id === id && each.try === outcome.try,
    );
    const recorded = outcome.result === 'delivered' ? this.#contents.get(id) : null;
    const seen = got?.accepted === true ? [got.firing, got.resolved] : null;
    if (JSON.stringify(recorded) === JSON.stringify(seen)) return;
    const facts = `${id}/${outcome.try} is ${outcome.result}, and its receiver took ${JSON.stringify(seen)}`;
    throw new LawBroken('the log has what the receivers saw', facts);
  }
}

function endsBreach(transition: Transition): boolean {
  if (transition.kind === 'resolved') return transition.cause !== 'expired';
  return transition.kind === 'recovered' || transition.kind === 'alertCleared';
}
