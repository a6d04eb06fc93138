/**
 * Selects the rows that `tocsin snapshot` shows. `--table` selects tables, and `--where` selects the rows that concern
 * certain alerts.
 *
 * A filter remembers only the keys of the selected rows, and not the state. Two states can therefore be filtered one
 * after the other and then compared.
 */

import { InvalidArgumentError, Option, type Command } from 'commander';
import { shellQuoted } from '#base/lib/text/text.ts';
import { fingerprint, labelPairs, type Labels } from '#commands/labels.ts';
import { matcherText } from '#commands/matchers.ts';
import { labelsOfLevel } from '#fold/sources/conditions/compiled-checks.ts';
import { instanceKey } from '#fold/sources/conditions/instance-rows.ts';
import { seriesIdIn } from '#fold/sources/series/series-ids.ts';
import {
  isSelectedBy,
  parseAlertOrSeries,
  type AlertQuery,
} from '#replay/timeline/alert-filter.ts';
import { alertLabels, checksOf } from '#state/match/checks.ts';
import { IndexPart, MatcherIndex } from '#state/match/matcher-index.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { Notification, State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { rowsOfPage, type StateRow } from '#state/store/page-rows.ts';
import { rowAt, rowsOf } from '#state/store/paged-table.ts';
import type { KeysAndRows, RowPage } from '#state/store/row-page.ts';
import { entries } from '#state/store/table.ts';
import type { TableName } from '#state/tables.ts';
import { pagesOf, stateFrom, tableOf, type StatePage } from '#state/tables/snapshot-pages.ts';
import { instancesOf } from '#views/conditions/views.ts';
import { tableOfTimer } from '#views/table-access.ts';
import { valueOf } from '../shared/flag-values.ts';
import { TABLE_NAMES, tableListLines, tablesAbout } from './snapshot-table-list.ts';

/** The tables whose rows concern alerts. `--where` selects no row of any other table. */
const ABOUT_ALERTS = [
  'breaches',
  'tracks',
  'instances',
  'labelSets',
  'intakeAlerts',
  'alerts',
  'groups',
  'silences',
  'withheld',
  'notifications',
] as const satisfies readonly TableName[];

type TableAboutAlerts = (typeof ABOUT_ALERTS)[number];

/** The tables that must be read to find the rows that concern an alert. */
const READ_FOR_ALERTS: readonly TableName[] = [...ABOUT_ALERTS, 'config', 'facts', 'series'];
/** The tables that must be read to name the series and the check of a breach. */
const READ_FOR_BREACHES: readonly TableName[] = ['facts', 'series'];
const CHECK_TABLES: readonly TableName[] = ['breaches', 'tracks', 'instances'];

export interface FilterFlags {
  readonly table?: readonly TableName[] | undefined;
  readonly where?: AlertQuery | undefined;
}

export function filterOptions(): readonly Option[] {
  return [
    new Option(
      '--table <names>',
      'show only these tables, such as alerts,groups; see tocsin snapshot tables',
    ).argParser(parseTables),
    new Option(
      '--where <alert>',
      'show only the rows that concern the alerts with this name, series or fingerprint, or that match these matchers',
    ).argParser((text) => valueOf(parseAlertOrSeries(text))),
  ];
}

function parseTables(text: string): readonly TableName[] {
  const names = text.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !(TABLE_NAMES as readonly string[]).includes(name));
  if (unknown === undefined) return TABLE_NAMES.filter((name) => names.includes(name));
  const isOnCall = /^on.?call$/i.test(unknown);
  const meant = tablesAbout(isOnCall ? 'on-call' : unknown);
  const advice =
    meant.length === 0
      ? ['These are the tables:', ...tableListLines()]
      : [`You may mean --table ${meant.join(',')}`, ...tableListLines(meant)];
  if (isOnCall) advice.unshift('To see who is on call, run tocsin snapshot show without --table.');
  throw new InvalidArgumentError(
    `there is no table ${JSON.stringify(unknown)}.\n${advice.join('\n')}`,
  );
}

/**
 * Returns the filter that the flags describe. It selects no row of the `closed` tables. Exits with a usage error if the
 * flags contradict each other.
 */
export function filterOf(
  { table, where }: FilterFlags,
  command: Command,
  closed: readonly string[],
): RowFilter {
  const others = where === undefined ? [] : (table ?? []).filter((name) => !isAboutAlerts(name));
  if (others.length === 0) return new RowFilter({ table, where }, closed);
  return command.error(
    `error: --where selects rows about alerts, and ${others.join(', ')} has none; these have: ${ABOUT_ALERTS.join(', ')}`,
  );
}

/** Describes what a filter selects, for the heading of text output and for JSON documents. */
export interface ShownRows {
  readonly tables: readonly TableName[];
  /** The `--where` query as a string, or null if all rows are selected. */
  readonly where: string | null;
}

export class RowFilter {
  /** The tables to show, in the order in which they are printed. Null means all tables. */
  readonly tables: readonly TableName[] | null;
  /** Whether the user has chosen the tables with `--table`. */
  readonly hasNamedTables: boolean;
  readonly #where: AlertQuery | null;
  readonly #read: ReadonlySet<string> | null;
  readonly #closed: readonly string[];
  /** A matcher that the user may have meant by `--where`. */
  #similar: string | null = null;
  /** The value of `--where`, if {@link select} has found a series of that name. */
  #series: string | null = null;
  /** The keys of the rows that {@link select} has selected so far, by table. */
  readonly #keys: Readonly<Record<TableAboutAlerts, Set<string>>> = {
    breaches: new Set(),
    tracks: new Set(),
    instances: new Set(),
    labelSets: new Set(),
    intakeAlerts: new Set(),
    alerts: new Set(),
    groups: new Set(),
    silences: new Set(),
    withheld: new Set(),
    notifications: new Set(),
  };

  constructor({ table, where }: FilterFlags, closed: readonly string[] = []) {
    this.#closed = closed;
    this.hasNamedTables = table !== undefined;
    this.tables = table ?? (where === undefined ? null : ABOUT_ALERTS);
    this.#where = where ?? null;
    if (this.tables === null) this.#read = null;
    else {
      const more = where === undefined ? READ_FOR_BREACHES : READ_FOR_ALERTS;
      const needsMore =
        where !== undefined || this.tables.some((name) => CHECK_TABLES.includes(name));
      this.#read = new Set([...this.tables, ...(needsMore ? more : [])]);
    }
  }

  /** A description of the selection, or null if everything is selected. */
  get about(): ShownRows | null {
    const where = this.#where;
    if (this.tables === null) return null;
    return { tables: this.tables, where: where === null ? null : this.#whereText(where) };
  }

  #whereText(where: AlertQuery): string {
    const value = this.#series;
    return value === null ? queryText(where) : matcherText({ name: 'series', op: '=', value });
  }

  /** Whether {@link select} must be called with each state before {@link has} can answer for its rows. */
  get selects(): boolean {
    return this.#where !== null;
  }

  /** Returns a note on how `--where` was read if it has selected no row, or else null. Call {@link select} first. */
  noMatchNote(): string | null {
    const where = this.#where;
    if (where === null || Object.values(this.#keys).some(({ size }) => size > 0)) return null;
    const hint =
      this.#similar === null
        ? 'without --where, you see all alerts'
        : `write --where ${shellQuoted(this.#similar)}`;
    return `note: --where is read as ${this.#whereText(where)}, which matches no alert (hint: ${hint})`;
  }

  /** Whether the page at `path` must be read to show and to select rows. */
  reads(path: string): boolean {
    return this.#read?.has(tableOf(path)) ?? true;
  }

  /** Whether rows of the page at `path` may be shown. */
  shows(path: string): boolean {
    if (this.#closed.includes(tableOf(path))) return false;
    return this.tables === null || (this.tables as readonly string[]).includes(tableOf(path));
  }

  has({ key, table }: Pick<StateRow, 'table' | 'key'>): boolean {
    if (!this.shows(table) || (table === 'foldTimers' && this.#isClosedTimer(key))) return false;
    return this.#where === null || (isAboutAlerts(table) && this.#keys[table].has(key));
  }

  /**
   * Adds the rows of `state` that match `--where` to the selection. Rows selected from earlier states stay selected.
   */
  select(state: State): void {
    const where = this.#where;
    if (where === null) return;
    const { alerts, breaches, groups, notifications, silences, withheld } = this.#keys;
    const found = new Map<string, Labels>();
    const named = where.kind === 'matchers' ? where.series : undefined;
    const seriesId = named === undefined ? -1 : runToCompletion(seriesIdIn(state, named));
    if (seriesId >= 0) {
      this.#series = named ?? null;
      // The alerts of a check with named inputs have no label `series`.
      if (rowAt(state.tracks, seriesId) !== undefined) this.#keys.tracks.add(String(seriesId));
    }
    // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
    for (const [key, { labels }] of entries(state.alerts)) {
      if (isSelectedBy(where, labels, key)) found.set(key, labels);
      else this.#similar ??= similarMatcher(where, labels);
    }
    for (const key of found.keys()) alerts.add(key);
    for (const [series, labels] of breachesIn(state)) {
      if (!isSelectedBy(where, labels)) continue;
      breaches.add(String(series));
      found.set(fingerprint(labels), labels);
    }
    this.#selectInstances(state, where, found);
    // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
    for (const [key, { labels }] of entries(state.labelSets)) {
      if (!isSelectedBy(where, labels, key)) continue;
      this.#keys.labelSets.add(key);
      found.set(key, labels);
    }
    // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
    for (const [key, { labels }] of entries(state.intakeAlerts)) {
      if (!isSelectedBy(where, labels)) continue;
      this.#keys.intakeAlerts.add(key);
      found.set(fingerprint(labels), labels);
    }
    // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
    for (const [key, group] of entries(state.groups)) {
      if (group.alerts.some((alert) => found.has(alert))) groups.add(key);
    }
    // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
    for (const [key, notification] of entries(state.notifications)) {
      if (isNotificationAbout(where, notification, found)) notifications.add(key);
    }
    for (const id of silencesOf(state, where, found)) silences.add(id);
    // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
    for (const [id] of entries(state.withheld)) if (silences.has(id)) withheld.add(id);
  }

  /**
   * Selects the instances of expression checks that have, or could have, a matching alert. Also selects the tracks of
   * their series.
   */
  #selectInstances(state: State, where: AlertQuery, found: Map<string, Labels>): void {
    // A damaged snapshot may lack the configuration.
    if (state.config === null) return;
    for (const view of instancesOf(state)) {
      if (view === undefined) continue;
      const { compiled, instance, seriesOf, values } = view;
      const wanted = compiled.check.levels
        .map((_, level) => [level, labelsOfLevel(compiled, values, level)] as const)
        .filter(([, labels]) => isSelectedBy(where, labels));
      if (wanted.length === 0) continue;
      for (const [level, labels] of wanted) {
        const phase = instance.alerts.find((each) => each.level === level)?.phase ?? 'clear';
        if (phase !== 'clear') found.set(fingerprint(labels), labels);
      }
      if (compiled.check.isNamed) this.#keys.instances.add(instanceKey(compiled.id, values));
      for (const input of compiled.check.inputs.keys()) {
        for (const [id] of seriesOf(input)) this.#keys.tracks.add(String(id));
      }
    }
  }

  /** Returns the state with only the selected rows. A table that does not concern alerts is kept, unless it is closed. */
  narrow(state: State): State {
    if (this.#where === null && this.#closed.length === 0) return state;
    return stateFrom([...pagesOf(state)].flatMap((each) => this.narrowPage(each)));
  }

  /** Returns the page with only the selected rows, or no page if none of its rows may be shown. */
  narrowPage(each: StatePage): readonly StatePage[] {
    const { page, path } = each;
    const table = tableOf(path);
    if (this.#closed.includes(table)) return [];
    if (table === 'foldTimers' && this.#closed.length > 0) {
      const buckets = Object.entries(page as Readonly<Record<string, RowPage<number>>>)
        .map(
          ([bucket, timers]) =>
            [
              bucket,
              keptRows(
                timers,
                timers.keys.map((key) => !this.#isClosedTimer(key)),
              ),
            ] as const,
        )
        .filter(([, { keys }]) => keys.length > 0);
      return buckets.length === 0 ? [] : [{ path, page: Object.fromEntries(buckets) }];
    }
    if (this.#where === null || !isAboutAlerts(table)) return [each];
    const isKept = Array.from(rowsOfPage(path, page), ({ key }) => this.#keys[table].has(key));
    return isKept.includes(true) ? [{ path, page: keptRows(page as KeysAndRows, isKept) }] : [];
  }

  /** Whether a timer of `foldTimers` is about a row of a closed table. */
  #isClosedTimer(key: string): boolean {
    return this.#closed.includes(tableOfTimer(key));
  }
}

function keptRows(
  { keys, rows }: KeysAndRows,
  isKept: readonly boolean[],
): Record<'keys' | 'rows', readonly unknown[]> {
  const kept = (all: readonly unknown[]): readonly unknown[] => all.filter((_, i) => isKept[i]);
  return { keys: kept(keys), rows: kept(rows) };
}

function isAboutAlerts(table: string): table is TableAboutAlerts {
  return (ABOUT_ALERTS as readonly string[]).includes(table);
}

function queryText(query: AlertQuery): string {
  return query.kind === 'fingerprint'
    ? query.fingerprint
    : query.matchers.map(matcherText).join(', ');
}

/** If the query is one matcher, returns a matcher for the first label whose value contains the query's value. */
function similarMatcher(query: AlertQuery, labels: Labels): string | null {
  const [only, second] = query.kind === 'matchers' ? query.matchers : [];
  if (only?.op !== '=' || only.value === '' || second !== undefined) return null;
  for (const [name, value] of labelPairs(labels))
    if (value.toLowerCase().includes(only.value.toLowerCase()))
      return matcherText({ name, op: '=', value });
  return null;
}

/** Yields the series id and the alert labels of each breach of a plain check, whether pending or firing. */
function* breachesIn(state: State): Generator<readonly [series: number, labels: Labels]> {
  const checks = checksOf(state.config, state.facts).byId;
  for (const [id, breaches] of rowsOf(state.breaches)) {
    const series = rowAt(state.series, id);
    for (const { checkId } of breaches) {
      const compiled = checks.get(checkId);
      // A damaged snapshot may lack the page that has the name of the series.
      if (compiled === undefined || series === undefined) continue;
      yield [id, alertLabels(compiled.check, series)];
    }
  }
}

/**
 * Returns whether a notification concerns an alert that `query` selects. A delivered notification can outlive its
 * alerts, whose labels are then unknown. All of those alerts had the labels of the group, so the group's labels decide
 * if the query uses no other label.
 */
function isNotificationAbout(
  query: AlertQuery,
  { firing, groupLabels, resolved }: Notification,
  found: ReadonlyMap<string, Labels>,
): boolean {
  const alerts = [...firing, ...resolved];
  if (alerts.some((alert) => found.has(alert))) return true;
  if (query.kind === 'fingerprint') return alerts.includes(query.fingerprint);
  const names = new Set(Array.from(labelPairs(groupLabels), ([name]) => name));
  return (
    query.matchers.every(({ name }) => names.has(name)) && matchesAll(query.matchers, groupLabels)
  );
}

/**
 * Returns the ids of the silences that match an alert in `found`. Also includes the silences that contain every matcher
 * of the query, as `tocsin silence ls` would find them.
 */
function silencesOf(
  { silences }: State,
  query: AlertQuery,
  found: ReadonlyMap<string, Labels>,
): ReadonlySet<string> {
  // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
  const all = [...entries(silences)];
  const part = new IndexPart(all.map(([id, { matchers }]) => [id, matchers] as const));
  const index = runToCompletion(MatcherIndex.of([part]));
  const ids = new Set<string>();
  for (const labels of found.values()) for (const id of index.matching(labels)) ids.add(id);
  if (query.kind === 'fingerprint') return ids;
  const wanted = query.matchers.map(matcherText);
  for (const [id, { matchers }] of all) {
    const own = new Set(matchers.map(matcherText));
    if (wanted.every((text) => own.has(text))) ids.add(id);
  }
  return ids;
}
