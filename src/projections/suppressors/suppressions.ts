/**
 * The causes that mute alerts at one time: the list of suppressors, and their results for many
 * alerts.
 *
 * Promise: decisions, the API, the status page and explanations all use this module, so they have
 * the same causes. Each cause names its subject, such as the id of a silence.
 */

import type { Cause } from '../../commands/causes.ts';
import type { Labels } from '../../commands/labels.ts';
import { inhibitionSuppressor } from './inhibition.ts';
import { intervalSuppressor } from './interval.ts';
import { silenceSuppressor } from './silence.ts';
import type { StateAtTime, Suppressor } from './suppressor.ts';

/** In the order in which decisions record causes: a decision that is too large keeps the first. */
const SUPPRESSORS: readonly Suppressor[] = [
  inhibitionSuppressor,
  intervalSuppressor,
  silenceSuppressor,
];

/** Combines the subjects of causes that apply to routes. */
type OfRoutes = (ofRoute: (route: number) => readonly string[]) => readonly string[];

/** Prepared for one time. */
interface Prepared {
  readonly lookInto: (labels: Labels) => Iterable<void>;
  readonly causes: (fingerprint: string, labels: Labels, ofRoutes: OfRoutes) => readonly Cause[];
}

export class Suppressions {
  readonly #suppressors: readonly Prepared[];

  private constructor(suppressors: readonly Prepared[]) {
    this.#suppressors = suppressors;
  }

  /** Prepares them in steps, because this takes long after many alerts or silences have changed. */
  static *at(at: StateAtTime): Generator<void, Suppressions> {
    const suppressors: Prepared[] = [];
    for (const suppressor of SUPPRESSORS) suppressors.push(yield* prepared(suppressor, at));
    return new Suppressions(suppressors);
  }

  /**
   * Precedes a query about an alert wherever there are many alerts, because silences with regular
   * expressions may take long for each. Pauses in between.
   */
  *lookInto(labels: Labels): Generator<void> {
    for (const { lookInto } of this.#suppressors) yield* lookInto(labels);
  }

  /** Why an alert is muted in the groups of one route, given by its index. */
  inRoute(fingerprint: string, labels: Labels, route: number): readonly Cause[] {
    return this.#all(fingerprint, labels, (ofRoute) => ofRoute(route));
  }

  /**
   * Why an alert is muted in the groups of all these routes. If one route does not mute it, the
   * causes of the other routes do not count.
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

function* prepared(suppressor: Suppressor, at: StateAtTime): Generator<void, Prepared> {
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
