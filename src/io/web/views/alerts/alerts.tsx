/**
 * The Alerts view. It lists the firing and pending alerts, with filters, grouping and columns. An opened alert shows
 * why its notifications were sent or not.
 */

import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Button } from '../../components/button.tsx';
import { FilterBar } from '../../components/filter-bar.tsx';
import { Empty, Loading, Problem, NotLoaded } from '../../components/notices.tsx';
import { access } from '../../core/access.ts';
import { expiredAlerts, failingIntegrations, troubles } from '../../core/attention.ts';
import {
  faultOf,
  filtersOf,
  filtersText,
  isSame,
  needsServer,
  type Filter,
} from '../../core/filters.ts';
import { applied } from '../../core/live.ts';
import { pastPoint } from '../../core/past.ts';
import { go, linkTo, type Route } from '../../core/router.ts';
import { persistedSignal } from '../../core/settings.ts';
import { setup, showsFirstSteps } from '../../core/setup.ts';
import { useDeferredResult } from '../../core/use-deferred-result.ts';
import { usePhone } from '../../core/use-phone.ts';
import { ActionDialogs } from './actions/action-buttons.tsx';
import {
  LazyAckMine,
  LazySelection,
  LazyBreakdown,
  LazyColumns,
  LazyFirstSteps,
  LazyMyTeams,
  LazyNotFiring,
} from './lazy.tsx';
import './alerts.css';
import { AlertList } from './list/alert-list.tsx';
import { useAlerts } from './list/data.ts';
import { useOnCallNames } from './list/details.ts';
import { Facets, facetTitle, type Facet } from './list/facets.ts';
import { Counting, Headline } from './list/headline.tsx';
import { rankingOf, rankRows } from './list/needs.ts';
import { sortRows, prepareSearch, filterRows, type Row, type Sorted } from './list/rows.ts';
import { useSettled } from './list/use-settled.ts';
import type { Hidden } from './my-teams.tsx';

/** The names of the labels that get a separate column, separated by commas. */
const columns = persistedSignal('columns', '');
const breakdown = persistedSignal('breakdown', innerWidth > 1_000 ? 'open' : 'closed', [
  'open',
  'closed',
] as const);

const NO_FILTERS: readonly Filter[] = [];
const NO_ROWS: readonly Row[] = [];
const NO_FACETS: readonly Facet[] = [];
const COUNTED_AT_ONCE_MAX = 1_000;

/** From this many alerts on, the list is grouped by name unless the URL says otherwise, and groups start out closed. */
const MANY = 30;
/** A list that was grouped for its length stays grouped down to this many alerts, so that it does not flip to and fro. */
const STILL_MANY = 20;
/** The value of the parameter `by` for a list that is not grouped. */
const NOT_GROUPED = 'none';
/** How long the user must have left the page alone before rows change places, and before the grouping changes. */
const REORDER_AFTER_MS = 10_000;
const REGROUP_AFTER_MS = 60_000;

/** Returns whether `count` is many. The result changes only at a new `occasion`, or while the page is left alone. */
function useIsMany(count: number, occasion: string): boolean {
  const before = useRef({ isMany: false, occasion });
  const least = before.current.isMany && before.current.occasion === occasion ? STILL_MANY : MANY;
  const isMany = useSettled(count >= least, REGROUP_AFTER_MS, occasion);
  before.current = { isMany, occasion };
  return isMany;
}

export function Alerts({ path, query }: Route) {
  const asked = useMemo(() => filtersOf(query), [query.toString()]);
  const filters = asked.ok ? asked.filters : NO_FILTERS;
  const text = query.get('q') ?? '';
  const sort = query.get('sort') ?? 'urgency';
  const askedBy = query.get('by') ?? '';
  const alerts = useAlerts(filters);
  const { isOld, isShort, isWhole, needs, rows, problem, refusal, refresh, unlisted } = alerts;
  const isPhone = usePhone();
  const onCallNames = useOnCallNames(text !== '');
  // Data that arrives late, or another query, changes the list anyway.
  const occasion = `${rows === null} ${isWhole} ${isOld} ${onCallNames.size > 0} ${query.toString()}`;
  const [selected, setSelected] = useState<ReadonlySet<string>>(new Set());
  const [isChoosing, setChoosing] = useState(false);
  const [hidden, setHidden] = useState<Hidden | null>(null);

  // An alert that resolves leaves the selection. Otherwise it would be selected again, unseen, when it returns.
  useEffect(() => {
    if (selected.size === 0 || !isWhole) return;
    const left = rows?.filter(({ alert }) => selected.has(alert.fingerprint)) ?? NO_ROWS;
    if (left.length < selected.size)
      setSelected(new Set(left.map(({ alert }) => alert.fingerprint)));
  }, [rows]);

  // Sort before filtering. Filtering keeps the order, so each typed key then costs only one pass over the rows.
  const before = useRef<Sorted>({ given: NO_ROWS, rows: NO_ROWS, sort });
  const { rows: bySort } = useMemo(
    () => (before.current = sortRows(before.current, rows ?? NO_ROWS, sort)),
    [rows, sort],
  );
  const ranked = useSettled(needs, REORDER_AFTER_MS, occasion);
  const rankOf = useMemo(() => rankingOf(ranked), [ranked]);
  const sorted = useMemo(() => {
    const hasNeeds = Object.values(ranked).some(({ size }) => size > 0);
    return sort === 'urgency' && hasNeeds ? rankRows(bySort, rankOf) : bySort;
  }, [bySort, rankOf]);
  // The alert that a link has opened is shown, whichever team it belongs to.
  const ofMyTeams = useMemo(
    () =>
      !hidden?.fingerprints.size
        ? sorted
        : sorted.filter(
            ({ alert: { fingerprint } }) =>
              fingerprint === path[0] || !hidden.fingerprints.has(fingerprint),
          ),
    [sorted, hidden, hidden && path[0]],
  );
  const shown = useMemo(
    () => filterRows(ofMyTeams, filters, text, needs.reachingNobody, onCallNames),
    [ofMyTeams, filters, text, needs.reachingNobody, onCallNames],
  );
  const isMany = useIsMany(shown.length, occasion);
  const by = askedBy === NOT_GROUPED ? '' : askedBy || (isMany ? 'alertname' : '');
  useEffect(() => prepareSearch(sorted), [sorted]);
  const ofAll = useMemo(() => new Facets(), []);
  const ofShown = useMemo(() => new Facets(), []);
  const counted = useDeferredResult(rows ?? NO_ROWS, COUNTED_AT_ONCE_MAX, (each) => ofAll.of(each));
  const some = useDeferredResult(shown === sorted ? NO_ROWS : shown, COUNTED_AT_ONCE_MAX, (each) =>
    ofShown.of(each),
  );
  const counts = (isWhole && (shown === sorted ? counted : some)) || NO_FACETS;
  const isCounted = counted !== null;
  // Until all alerts have been counted, take the list of labels from the first alerts.
  const all = useMemo(
    () => counted ?? new Facets().of(sorted.slice(0, COUNTED_AT_ONCE_MAX)),
    [counted, isCounted || sorted],
  );
  const known = useMemo(() => new Map(all.map(({ name, values }) => [name, values])), [all]);
  // Going through a string keeps the identity of `labelOrder` stable as long as its content is the same.
  const order = useMemo(() => labelNamesByVariety(all).join('\n'), [all]);
  const labelOrder = useMemo(() => order.split('\n'), [order]);
  const chosenColumns = useMemo(
    () => columns.value.split(',').filter((name) => name !== ''),
    [columns.value],
  );

  /** Navigates to this view with changed parameters. The open alert stays open. */
  const change = (changes: Readonly<Record<string, string>>, replace = false): void => {
    const all = { filter: filtersText(filters), q: text, sort, by: askedBy, ...changes };
    const kept = Object.entries(all).filter(([, value]) => value !== '' && value !== 'urgency');
    go(linkTo(['alerts', ...path], Object.fromEntries(kept)), { replace });
  };
  const pick = (name: string, value: string): void => {
    const filter: Filter = { name, operator: '=', value };
    const others = filters.filter((each) => !isSame(each, filter));
    const next = others.length < filters.length ? others : [...filters, filter];
    change({ filter: filtersText(next) });
  };

  if (rows === null && refusal !== null) {
    return (
      <>
        <Problem message={refusal} />
        <Button onClick={() => change({ filter: '' })}>Show all</Button>
      </>
    );
  }
  if (rows === null) return <NotLoaded title="Alerts" problem={problem} />;
  const chosen =
    selected.size === 0 ? NO_ROWS : shown.filter(({ alert }) => selected.has(alert.fingerprint));
  const linked = path[0];
  const isGone =
    !isOld &&
    isWhole &&
    linked !== undefined &&
    !filters.some(needsServer) &&
    rows.every(({ alert }) => alert.fingerprint !== linked);
  return (
    <>
      {setup.value !== null && showsFirstSteps.value && <LazyFirstSteps setup={setup.value} />}
      {isWhole ? (
        <Headline rows={shown} total={rows.length} unlisted={unlisted} needs={needs}>
          {!isOld && (
            <LazyAckMine
              key={occasion}
              rows={shown}
              pagingUser={needs.pagingUser}
              kind={linked === undefined && chosen.length === 0 ? 'primary' : 'plain'}
            />
          )}
        </Headline>
      ) : (
        <Counting />
      )}
      <div class="list-tools">
        <FilterBar
          filters={filters}
          text={text}
          known={known}
          problem={asked.ok ? (filters.map(faultOf).find(Boolean) ?? refusal) : asked.message}
          refusedFilter={alerts.refusedFilter}
          placeholder={isPhone ? 'Search' : 'Search, or filter: severity="critical"'}
          onChange={(next, search) =>
            change({ filter: filtersText(next), q: search }, search !== text)
          }
        />
        {Boolean(access.value?.teams?.length) && <LazyMyTeams onHide={setHidden} />}
        <select
          class="input"
          aria-label="Group by"
          value={by || NOT_GROUPED}
          onChange={(event) => change({ by: event.currentTarget.value })}
        >
          <option value={NOT_GROUPED}>Not grouped</option>
          {[...new Set([...(by === '' ? [] : [by]), ...known.keys()])].sort().map((name) => (
            <option key={name} value={name}>
              By {name === 'alertname' ? 'name' : facetTitle(name)}
            </option>
          ))}
        </select>
        {!isPhone && (
          <Button icon="columns" name="Choose columns" onClick={() => setChoosing(true)} />
        )}
        <Button
          icon="groups"
          name="Show counts by label"
          pressed={breakdown.value === 'open'}
          onClick={() => (breakdown.value = breakdown.value === 'open' ? 'closed' : 'open')}
        />
      </div>
      <Problem message={problem} onRetry={refresh} />
      {isGone && <LazyNotFiring key={linked} fingerprint={linked} />}
      {chosen.length > 0 && <LazySelection rows={chosen} onClear={() => setSelected(new Set())} />}
      <div class={breakdown.value === 'open' ? 'alerts with-breakdown' : 'alerts'}>
        {breakdown.value === 'open' && (
          <LazyBreakdown facets={counts} filters={filters} total={shown.length} onPick={pick} />
        )}
        {shown.length === 0 && isOld ? (
          (problem ?? refusal) === null && <Loading />
        ) : shown.length === 0 ? (
          <Nothing
            isFiltered={rows.length > 0 || filters.length > 0}
            onClear={() => {
              hidden?.showAll();
              change({ filter: '', q: '' });
            }}
          />
        ) : (
          <AlertList
            rows={shown}
            isWhole={isWhole}
            narrowing={{ filters, search: text, hidesSomeOf: hidden?.isOfOthers ?? (() => false) }}
            by={by}
            areGroupsOpen={!isMany}
            isShort={isShort}
            isPhone={isPhone}
            rankOf={rankOf}
            columns={chosenColumns}
            labelOrder={labelOrder}
            sort={sort}
            open={path[0] ?? null}
            selected={selected}
            onSelect={setSelected}
            onSort={(next) => change({ sort: next })}
            onOpen={(fingerprint) => {
              const address = location.hash.split('?')[1] ?? '';
              const parts = fingerprint === null ? ['alerts'] : ['alerts', fingerprint];
              go(linkTo(parts, new URLSearchParams(address)), { replace: true });
            }}
            onPick={pick}
          />
        )}
      </div>
      <ActionDialogs />
      {isChoosing && (
        <LazyColumns
          names={[...known.keys()].filter((name) => !name.startsWith('@'))}
          chosen={columns}
          onClose={() => setChoosing(false)}
        />
      )}
    </>
  );
}

function Nothing({
  isFiltered,
  onClear,
}: {
  readonly isFiltered: boolean;
  readonly onClear: () => void;
}) {
  if (!isFiltered) {
    // Say "All quiet" only if it is certain. Without a leader nothing can fire, a deferred alert should be firing, and
    // a check without data might be in breach. The problem of an expired alert may remain, and a refused sender
    // may have alerts.
    const { deferred, leader, troubles: own } = applied.value ?? {};
    const isWell = leader !== null && !deferred && own === undefined;
    const isTroubled =
      troubles.value.length > 0 || (failingIntegrations.value ?? expiredAlerts.value) !== undefined;
    const isQuiet = pastPoint !== null || (isWell && !isTroubled);
    return (
      <Empty title={isQuiet ? 'All quiet' : 'No alert to show'}>
        <p>No alert is firing.</p>
      </Empty>
    );
  }
  return (
    <Empty title="No alert matches">
      <p>Change the search or the filter.</p>
      <Button onClick={onClear}>Show all</Button>
    </Empty>
  );
}

/**
 * Returns the label names, ordered so that the labels that best tell alerts apart come first. Those have the most distinct
 * values for the number of alerts that have the label. A row often has room for only one label.
 */
function labelNamesByVariety(all: readonly Facet[]): readonly string[] {
  return all
    .filter(({ name }) => !name.startsWith('@'))
    .map(({ name, values }) => {
      let alerts = 0;
      for (const count of values.values()) alerts += count;
      // The extra alert keeps a label that only one alert has from coming before `instance`.
      return { name, variety: values.size / (alerts + 1) };
    })
    .sort((a, b) => b.variety - a.variety)
    .map(({ name }) => name);
}
