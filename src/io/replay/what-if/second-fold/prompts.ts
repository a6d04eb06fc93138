/** Tracks in one fold what has prompted people to answer each firing alert: its firing, its messages and its pages. */

import type { Notification } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';
import { isPageOf } from '../../messages/pages.ts';

/** The prompts since an alert last began to need an answer. All times are epoch milliseconds. */
export interface Prompts {
  /** When the alert fired, or when its last acknowledgement ended. */
  readonly openedAt: number;
  /** How many acknowledgements have ended since the alert fired. */
  readonly reopenings: number;
  firstMessageAt?: number;
  lastMessageAt?: number;
  /** The first page of each person, in time order. */
  readonly pages: Map<string, { readonly at: number; readonly step: number }>;
  /** The firing alerts of the latest page. */
  lastPage: readonly string[];
}

/** The prompts of one fold, by fingerprint. An alert that was already firing when the fold began has none. */
export class PromptsByAlert extends Map<string, Prompts> {
  /** Processes the transitions of an entry, and calls `onChange` with each alert whose prompts have changed or ended. */
  take(at: number, transitions: readonly Transition[], onChange: (key: string) => void): void {
    for (const transition of transitions) {
      if (transition.kind === 'notification') {
        const { acceptance, outcome, row } = transition;
        if (acceptance !== undefined || outcome?.result === 'delivered')
          this.#onSent(at, row, onChange);
        continue;
      }
      if (transition.kind === 'firing') this.#open(transition.fingerprint, at, 0);
      else if (transition.kind === 'resolved') this.delete(transition.fingerprint);
      else if (transition.kind === 'unacknowledged' && transition.ack.isHeld !== true) {
        const before = this.get(transition.fingerprint);
        if (before !== undefined) this.#open(transition.fingerprint, at, before.reopenings + 1);
      } else continue;
      onChange(transition.fingerprint);
    }
  }

  #open(key: string, openedAt: number, reopenings: number): void {
    this.set(key, { openedAt, reopenings, pages: new Map(), lastPage: [] });
  }

  #onSent(at: number, row: Notification, onChange: (key: string) => void): void {
    const { person, step = 1 } = row.onCall ?? {};
    for (const key of row.firing) {
      const prompts = this.get(key);
      if (prompts === undefined || row.decidedAt < prompts.openedAt) continue;
      prompts.firstMessageAt ??= at;
      prompts.lastMessageAt = at;
      if (person !== undefined && isPageOf(row, row.firing)) {
        prompts.pages.getOrInsert(person, { at, step });
        prompts.lastPage = row.firing;
      }
      onChange(key);
    }
  }
}
