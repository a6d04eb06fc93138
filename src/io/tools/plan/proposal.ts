/** The types that a plan uses for a proposed configuration file and for a proposed file of definitions alike. */

import type { KeptView } from '#base/ports/node.ts';
import type { RequestedChange } from '#replay/what-if/changes.ts';
import type { PlanDocument } from '#service/api/plan.ts';
import type { State } from '#state/state.ts';

/** The cluster as the plan finds it. It has a configuration. */
export interface Present extends KeptView {
  /** The time of the wall clock, in epoch milliseconds. */
  readonly now: number;
  /** The log time of the first known configuration. */
  readonly configuredAt: number;
}

/** What would happen if a file were applied now. */
export interface Proposal extends Pick<PlanDocument, 'edits' | 'notes' | 'refusals' | 'warnings'> {
  /** The state after the file is applied. Absent if the file is refused. */
  readonly after?: State;
  /** The changes for the replay. Empty if the edits can change no notification. */
  readonly wanted: readonly RequestedChange[];
  /** Returns why the replay could not try all edits everywhere. Call it after the replay. */
  readonly incomplete?: () => readonly string[];
}

export const NO_PROPOSAL: Proposal = {
  edits: [],
  notes: [],
  refusals: [],
  warnings: [],
  wanted: [],
};

export function newWarnings(texts: readonly string[]): Proposal['warnings'] {
  return texts.map((text) => ({ text, isNew: true }));
}
