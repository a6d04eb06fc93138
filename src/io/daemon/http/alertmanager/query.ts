/**
 * Parses the query parameters that the lists of API v2 share: `filter`, `receiver`, `receiver_matchers`, and boolean
 * switches such as `silenced`.
 *
 * A switch is read as go-openapi reads it, so no value is invalid. A `filter` is a list of matchers if it is enclosed
 * in braces. Otherwise it is a single matcher, whose value may contain commas and braces.
 */

import type { Context } from 'hono';
import { bad, good } from '#base/lib/parsed.ts';
import { cutMatcher } from '#base/lib/text/cut-labels.ts';
import type { Receiver } from '#commands/config/config.ts';
import { withLabel, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { Cause, CauseKind } from '#commands/notifications/causes.ts';
import { matchesAll } from '#state/match/matching.ts';
import { compileRegexp, regexpFault, isOverLimit, listFault } from '#state/match/regexps.ts';
import { routingOf } from '#state/match/routing.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { QueryText } from './query-text.ts';

export type Query<T> =
  | { readonly ok: true; readonly value: T }
  /** `filter` is the value of the parameter that cannot be read. */
  | { readonly ok: false; readonly message: string; readonly filter?: string };

export interface AlertStatus {
  /** The silences, inhibitions and time intervals that mute the alert. */
  readonly causes: readonly Cause[];
  /** False while the alert belongs to no group. */
  readonly isRouted: boolean;
}

/** The filters of a request for alerts. An alert is listed if it passes all of them. */
export interface AlertQuery {
  /** Tests an alert's labels. This is the cheapest filter, so it runs first. */
  readonly wantsLabels: (labels: Labels) => boolean;
  /**
   * True if `wantsLabels` uses regular expressions. It may then take milliseconds, so the caller must yield after each
   * alert.
   */
  readonly hasRegexMatchers: boolean;
  /** Tests the names of an alert's receivers. */
  readonly wantsReceivers: (receivers: readonly string[]) => boolean;
  /** Tests the labels of the receiver with this name. */
  readonly wantsReceiverLabels: (receiver: string) => boolean;
  /** Tests whether an alert is muted, and by what. */
  readonly wantsStatus: (status: AlertStatus) => boolean;
  /** Whether each alert is listed with its policies and teams, which Alertmanager's format lacks. */
  readonly listsOwners: boolean;
  /** Whether each alert is listed with its standing, which Alertmanager's format lacks too. */
  readonly listsStanding: boolean;
}

/** Returns the query that lists the alerts which match, with all that the list of alerts in the browser knows about them. */
export function fullQuery(matchers: readonly Matcher[]): AlertQuery {
  return {
    wantsLabels: (labels) => matchesAll(matchers, labels),
    hasRegexMatchers: matchers.some(({ op }) => op.endsWith('~')),
    wantsReceivers: () => true,
    wantsReceiverLabels: () => true,
    wantsStatus: () => true,
    listsOwners: true,
    listsStanding: true,
  };
}

export function alertQuery(c: Context<HttpEnv>, modules: HttpModules): Query<AlertQuery> {
  const query = new QueryText(c.req.url);
  const matchers = filtersOf(query, modules);
  if (!matchers.ok) return matchers;
  const receiver = receiverPattern(query.last('receiver'));
  if (!receiver.ok) return receiver;
  const ofReceiver = receiverFilter(query, modules);
  if (!ofReceiver.ok) return ofReceiver;
  const { value: wantsReceiverLabels } = ofReceiver;
  const { active, silenced, inhibited, muted, unprocessed } = switchesOf(query, [
    'active',
    'silenced',
    'inhibited',
    'muted',
    'unprocessed',
  ]);
  const wanted: Readonly<Record<CauseKind, boolean>> = {
    silence: silenced,
    inhibition: inhibited,
    interval: muted,
  };
  return good({
    ...fullQuery(matchers.value),
    wantsReceivers: (receivers) =>
      (receiver.value === null || receivers.some(receiver.value)) &&
      (wantsReceiverLabels === null || receivers.some(wantsReceiverLabels)),
    wantsReceiverLabels: wantsReceiverLabels ?? (() => true),
    wantsStatus: (status) =>
      status.causes.every(({ kind }) => wanted[kind]) &&
      (active || stateOf(status) !== 'active') &&
      (unprocessed || stateOf(status) !== 'unprocessed'),
    listsOwners: query.last('owners') === 'true',
    listsStanding: query.last('standing') === 'true',
  });
}

export function stateOf(status: AlertStatus): 'active' | 'suppressed' | 'unprocessed' {
  const { causes, isRouted } = status;
  if (causes.length > 0) return 'suppressed';
  return isRouted ? 'active' : 'unprocessed';
}

/** Returns the labels of a receiver. As in Alertmanager, they include its name. */
export function labelsOfReceiver({ labels = [], name }: Pick<Receiver, 'labels' | 'name'>): Labels {
  return withLabel(labels, 'name', name);
}

/** Returns the test that `receiver_matchers` makes of a receiver's name, or null if the query has no such parameter. */
export function receiverFilter(
  query: QueryText,
  modules: HttpModules,
): Query<((name: string) => boolean) | null> {
  const matchers = filtersOf(query, modules, 'receiver_matchers');
  if (!matchers.ok) return bad(`failed to parse receiver_matchers param: ${matchers.message}`);
  const config = modules.node.view().state.config?.command.config;
  if (matchers.value.length === 0 || config === undefined) return good(null);
  const { receivers } = routingOf(config);
  return good((name) =>
    matchesAll(matchers.value, labelsOfReceiver(receivers.get(name) ?? { name })),
  );
}

/** Returns the matchers of all parameters of one name. Each is one matcher, or a list of matchers in braces. */
export function filtersOf(
  query: QueryText,
  modules: Pick<HttpModules, 'parseMatcher' | 'parseMatchers'>,
  parameter = 'filter',
): Query<readonly Matcher[]> {
  const matchers: Matcher[] = [];
  for (const text of query.all(parameter)) {
    const read = /^\s*\{[^]*\}\s*$/.test(text) ? listOf(text, modules) : oneOf(text, modules);
    if (!read.ok) return { ...read, filter: text };
    matchers.push(...read.value.map(cutMatcher));
  }
  const fault = listFault(matchers);
  if (fault !== null) return bad(`bad matcher format: all filters: ${fault}`);
  return good(matchers);
}

type Matchers = Query<readonly Matcher[]>;

function oneOf(text: string, { parseMatcher }: Pick<HttpModules, 'parseMatcher'>): Matchers {
  const matcher = readable(text, parseMatcher);
  return matcher.ok ? good([matcher.value]) : matcher;
}

/**
 * Parses a list of matchers in braces, which Alertmanager does not accept here. An empty list is rejected, because it
 * would match everything.
 */
function listOf(text: string, modules: Pick<HttpModules, 'parseMatchers'>): Matchers {
  const matchers = matchersOf(text, modules);
  if (!matchers.ok || matchers.value.length > 0) return matchers;
  return bad('bad matcher format: there is no matcher in the braces');
}

/** Parses a list of matchers such as `{a="b", c=~"d|e"}`. */
export function matchersOf(
  text: string,
  { parseMatchers }: Pick<HttpModules, 'parseMatchers'>,
): Query<readonly Matcher[]> {
  return readable(text, parseMatchers);
}

function readable<T>(text: string, parse: (text: string) => Query<T>): Query<T> {
  const parsed = parse(text);
  if (parsed.ok) return parsed;
  const shown = text.length > 200 ? `${text.slice(0, 200)}…` : text;
  return bad(`bad matcher format: ${shown}: ${parsed.message}`);
}

function receiverPattern(pattern: string): Query<((name: string) => boolean) | null> {
  if (pattern === '') return good(null);
  const fault = regexpFault(pattern);
  if (fault !== null) {
    // Use Alertmanager's wording for an invalid regular expression, because scripts match on it.
    const why = isOverLimit(fault) ? fault : `error parsing regexp: ${fault}`;
    return bad(`failed to parse receiver param: ${why}`);
  }
  const expression = compileRegexp(pattern);
  return good((name) => expression.testExact(name));
}

const TRUE = new Set('true 1 yes ok y on selected checked t enabled'.split(' '));

/** Reads boolean parameters that default to true. Any value that is not a known word for true means false. */
export function switchesOf<const Name extends string>(
  query: QueryText,
  names: readonly Name[],
): Readonly<Record<Name, boolean>> {
  const switches = {} as Record<Name, boolean>;
  for (const name of names) {
    const text = query.last(name);
    switches[name] = text === '' || TRUE.has(text.toLowerCase());
  }
  return switches;
}
