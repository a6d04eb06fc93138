/**
 * The interface of suppressors: rules that mute alerts.
 *
 * Suppressors are used for decisions and for displays, never in the fold: a result may depend on
 * time zones, whose rules differ between builds.
 */

import type { CauseKind } from '../../commands/causes.ts';
import type { Labels } from '../../commands/labels.ts';
import type { LocalTimeIn } from './muting.ts';
import type { State } from '../state.ts';

export interface StateAtTime {
  readonly state: State;
  /** Epoch milliseconds. */
  readonly now: number;
  readonly localTimeIn: LocalTimeIn;
}

export interface CausesOfAlert {
  /** Does long work in steps, so that the next call of `of` with these labels is short. */
  readonly lookInto: (labels: Labels) => Iterable<void>;
  /** The subjects of the causes that mute an alert, in a fixed order; none if it is not muted. */
  readonly of: (fingerprint: string, labels: Labels) => readonly string[];
}

/** The subjects of the causes that mute all groups of a route, given by its index. */
type CausesOfRoute = (route: number) => readonly string[];

/**
 * `prepare` does the work that does not depend on the alert or the route; the function that it
 * returns is used for many of them. It pauses wherever the work so far may have taken some
 * milliseconds, because it may read every alert. A suppressor of scope `alert` mutes an alert in
 * each of its groups; one of scope `route` mutes it in the groups of that route.
 */
export type Suppressor =
  | {
      readonly kind: CauseKind;
      readonly scope: 'alert';
      readonly prepare: (at: StateAtTime) => Generator<void, CausesOfAlert>;
    }
  | {
      readonly kind: CauseKind;
      readonly scope: 'route';
      readonly prepare: (at: StateAtTime) => Generator<void, CausesOfRoute>;
    };
