/**
 * Defines the interface of a suppressor, which is a mechanism that mutes alerts: silences, inhibition or time
 * intervals.
 *
 * Suppressors are used for decisions and views, never in the fold. Their results may depend on time zone rules, which
 * differ between builds.
 */

import type { Labels } from '#commands/labels.ts';
import type { CauseKind } from '#commands/notifications/causes.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import type { AlertingState, State } from '#state/state.ts';

export interface StateAtTime<Tables = State> {
  readonly state: Tables;
  /** The time at which to evaluate, in epoch milliseconds. */
  readonly now: number;
  readonly localTimeIn: LocalTimeIn;
}

export interface CausesOfAlert {
  /**
   * Does the slow work in advance, yielding to the event loop, so that the next call of `of` with these labels is
   * quick.
   */
  readonly lookInto: (labels: Labels) => Iterable<void>;
  /**
   * Returns the subjects of the causes that mute an alert, in a fixed order. The list is empty if the alert is not
   * muted.
   */
  readonly of: (fingerprint: string, labels: Labels) => readonly string[];
}

/** Returns the subjects of the causes that mute all groups of the route with this index. */
type CausesOfRoute = (route: number) => readonly string[];

/**
 * A suppressor with scope `alert` mutes an alert in all its groups. A suppressor with scope `route` mutes it only in
 * the groups of a route.
 *
 * `prepare` does the work that is the same for all alerts and routes, and its result is then used for many of them. It
 * may read every alert, so it must yield every few milliseconds.
 */
export type Suppressor =
  | {
      readonly kind: CauseKind;
      readonly scope: 'alert';
      readonly prepare: (at: StateAtTime<AlertingState>) => Generator<void, CausesOfAlert>;
    }
  | {
      readonly kind: CauseKind;
      readonly scope: 'route';
      readonly prepare: (at: StateAtTime<AlertingState>) => Generator<void, CausesOfRoute>;
    };
