/**
 * Combines all suppressors to find out why alerts are muted at one point in time.
 *
 * Decisions, the API, the status page and explanations all use this file, so they report the same causes. Each cause
 * names its subject, such as the id of a silence.
 */

import type { Labels } from '#commands/labels.ts';
import type { Cause } from '#commands/notifications/causes.ts';
import type { AlertingState } from '#state/state.ts';
import { inhibitionSuppressor } from './inhibition.ts';
import { intervalSuppressor } from './interval.ts';
import { silenceSuppressor } from './silence.ts';
import type { StateAtTime, Suppressor } from './suppressor.ts';

/**
 * The suppressors, in the order in which decisions record their causes. A decision that is too large keeps only the
 * first causes.
 */
const SUPPRESSORS: readonly Suppressor[] = [
  inhibitionSuppressor,
  intervalSuppressor,
  silenceSuppressor,
];

/**
 * Combines the causes of the routes in question into one list of subjects. `ofRoute` returns the subjects for one
 * route.
 */
type OfRoutes = (ofRoute: (route: number) => readonly string[]) => readonly string[];

/** A suppressor that is prepared for one state and one point in time. */
interface Prepared {
  readonly lookInto: (labels: Labels) => Iterable<void>;
  readonly causes: (fingerprint: string, labels: Labels, ofRoutes: OfRoutes) => readonly Cause[];
}

export class Suppressions {
  readonly #suppressors: readonly Prepared[];

  private constructor(suppressors: readonly Prepared[]) {
    this.#suppressors = suppressors;
  }

  /**
   * Prepares all suppressors. It yields while it works, because this is slow after many alerts or silences have
   * changed.
   */
  static *at(at: StateAtTime<AlertingState>): Generator<void, Suppressions> {
    const suppressors: Prepared[] = [];
    for (const suppressor of SUPPRESSORS)
      suppressors.push(yield* prepareSuppressor(suppressor, at));
    return new Suppressions(suppressors);
  }

  /**
   * Does the slow part of a query for these labels in advance, yielding to the event loop. Call it before each query
   * when checking many alerts, because silences with regular expressions can be slow.
   */
  *lookInto(labels: Labels): Generator<void> {
    for (const { lookInto } of this.#suppressors) yield* lookInto(labels);
  }

  /** Returns the causes that mute an alert in the groups of the route with this index. */
  inRoute(fingerprint: string, labels: Labels, route: number): readonly Cause[] {
    return this.#all(fingerprint, labels, (ofRoute) => ofRoute(route));
  }

  /**
   * Returns the causes that mute an alert on all of these routes. Time intervals count only if every one of the routes
   * is muted by some interval.
   */
  inAllOf(fingerprint: string, labels: Labels, routes: readonly number[]): readonly Cause[] {
    return this.#all(fingerprint, labels, (ofRoute) => unlessReleased(routes, ofRoute));
  }

  #all(fingerprint: string, labels: Labels, ofRoutes: OfRoutes): readonly Cause[] {
    let all = NO_CAUSES;
    for (const { causes } of this.#suppressors) {
      const more = causes(fingerprint, labels, ofRoutes);
      if (more.length > 0) all = all.length === 0 ? more : [...all, ...more];
    }
    return all;
  }
}

const NO_CAUSES: readonly Cause[] = [];

function* prepareSuppressor(
  suppressor: Suppressor,
  at: StateAtTime<AlertingState>,
): Generator<void, Prepared> {
  const { kind } = suppressor;
  const named = (subjects: readonly string[]): readonly Cause[] =>
    subjects.length === 0 ? NO_CAUSES : subjects.map((subject) => ({ kind, subject }));
  if (suppressor.scope === 'alert') {
    const ofAlert = yield* suppressor.prepare(at);
    return {
      lookInto: ofAlert.lookInto,
      causes: (fingerprint, labels) => named(ofAlert.of(fingerprint, labels)),
    };
  }
  const ofRoute = yield* suppressor.prepare(at);
  return {
    lookInto: () => [],
    causes: (_fingerprint, _labels, ofRoutes) => named(ofRoutes(ofRoute)),
  };
}

function unlessReleased(
  routes: readonly number[],
  ofRoute: (route: number) => readonly string[],
): readonly string[] {
  const all: string[] = [];
  for (const route of routes) {
    const subjects = ofRoute(route);
    if (subjects.length === 0) return subjects;
    all.push(...subjects);
  }
  return [...new Set(all)].sort();
}
