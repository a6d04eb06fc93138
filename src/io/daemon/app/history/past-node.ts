/** A read-only substitute for a node that shows one earlier state, so that the normal HTTP routes can serve it. */

import type { OnReadingsLost, Proposed } from '#base/ports/ingest.ts';
import type { MembershipAnswer } from '#base/ports/membership.ts';
import type { NodeHandle, KeptView, View } from '#base/ports/node.ts';
import type { NodeStatus } from '#base/ports/status.ts';
import type { Observe } from '#commands/input/observe.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { Present } from './protocol.ts';

const REFUSED = 'past state is read-only';

export class PastNode implements NodeHandle {
  #view: KeptView = { state: INITIAL_STATE, index: 0, term: 0, at: 0 };
  #now = 0;
  #present: Present | null = null;

  /** Sets the state that the routes will see. */
  show(view: KeptView, now: number, present: Present): void {
    this.#view = view;
    this.#now = now;
    this.#present = present;
  }

  view(): View {
    return this.#view;
  }

  keptView(): KeptView {
    return this.#view;
  }

  linearizableRead(): Promise<null> {
    return Promise.resolve(null);
  }

  time() {
    return { at: this.#now, offsetMs: this.#present?.offsetMs ?? 0 };
  }

  status(): NodeStatus {
    if (this.#present === null) throw new Error('no point in time was selected');
    return { ...this.#present.status, appliedIndex: this.#view.index };
  }

  externalUrl(): string {
    return this.#present?.externalUrl ?? '';
  }

  ready(): boolean {
    return true;
  }

  troubles(): readonly [] {
    return [];
  }

  unreadiness(): null {
    return null;
  }

  isServing(): boolean {
    return false;
  }

  seriesId(): number {
    return -1;
  }

  seriesGeneration(): number {
    return 0;
  }

  propose(): Promise<Proposed> {
    return Promise.resolve({ ok: false, code: 'failed', message: REFUSED });
  }

  offer({ ids }: Observe, lost: OnReadingsLost): boolean {
    lost({ code: 'failed', count: ids.length, sample: REFUSED });
    return false;
  }

  shed(): null {
    return null;
  }

  acceptClock(): number {
    return 0;
  }

  record(): void {
    // A past state is read-only, so there is nothing to record.
  }

  changeMembership(): Promise<MembershipAnswer> {
    return Promise.resolve({ code: 'refused', message: REFUSED });
  }

  finalizeUpgrade(): Promise<MembershipAnswer> {
    return this.changeMembership();
  }

  onApplied(): () => void {
    return () => undefined;
  }
}
