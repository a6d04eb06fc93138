/**
 * The table of alerts. Only the visible rows are rendered, so that 10,000 alerts scroll as fast as ten. One row at a
 * time can be opened to show all details of its alert.
 */

import type { RefObject } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { AlertDetails } from '#service/api/alert-details.ts';
import { useKeys } from '../../../core/keys.ts';
import { rowAt, useVisibleRows, type RowRange } from '../../../core/windowed.ts';
import { runAction } from '../actions/action-buttons.tsx';
import { LazyDetail } from '../lazy.tsx';
import { useDetails } from './details.ts';
import { groupKeyOf, KeptGroups, scopeOfGroup, type Narrowing } from './groups.ts';
import { flatItems, groupedItems, rowsOf, sortedGroups, type Item } from './items.ts';
import { ListRow } from './list-rows.tsx';
import type { Ranking } from './needs.ts';
import './table.css';
import type { Row } from './rows.ts';

interface AlertListProps {
  readonly rows: readonly Row[];
  /** Whether `rows` is complete. It is false while only the most urgent alerts have been loaded. */
  readonly isWhole: boolean;
  readonly narrowing: Narrowing;
  /** The label by which rows are grouped, or '' for a flat list. */
  readonly by: string;
  /** Whether groups are open until the user closes them. */
  readonly areGroupsOpen: boolean;
  /** Whether the server has so few alerts that the details of all of them can be loaded. */
  readonly isShort: boolean;
  readonly isPhone: boolean;
  readonly rankOf: Ranking;
  readonly columns: readonly string[];
  /** Names of labels, in the order in which they are shown. */
  readonly labelOrder: readonly string[];
  /** The sort key: `urgency`, `name`, `since` or a label name. A leading `-` reverses the order. */
  readonly sort: string;
  /** The fingerprint of the open alert. */
  readonly open: string | null;
  readonly selected: ReadonlySet<string>;
  readonly onSelect: (selected: ReadonlySet<string>) => void;
  readonly onSort: (sort: string) => void;
  readonly onOpen: (fingerprint: string | null) => void;
  readonly onPick: (name: string, value: string) => void;
}

/** The groups that the user has opened (true) or closed (false), by their key. */
type Toggled = ReadonlyMap<string, boolean>;

/** The heights of a row in pixels. They must match `.alert-table tbody tr` in table.css. */
const ROW_HEIGHT = 46;
const PHONE_ROW_HEIGHT = 104;
/** When the page scrolls to a row, it keeps this many pixels between the row and the edge of the window. */
const MARGIN = 140;

export function AlertList(props: AlertListProps) {
  const { rows, by, columns, labelOrder, sort, open, selected, onSelect, onSort, onOpen, onPick } =
    props;
  const { areGroupsOpen, isPhone, isShort, isWhole, narrowing, rankOf } = props;
  const [toggled, setToggled] = useState<Toggled>(new Map());
  const [openHeight, setOpenHeight] = useState(0);
  // The keyboard cursor is stored as a key, because indexes shift whenever an alert fires or resolves.
  const [cursorKey, setCursorKey] = useState<string | null>(null);
  const rowHeight = isPhone ? PHONE_ROW_HEIGHT : ROW_HEIGHT;
  const body = useRef<HTMLTableSectionElement>(null);

  const kept = useMemo(() => new KeptGroups(by), [by]);
  const groups = useMemo(
    () => (by === '' ? null : sortedGroups(kept.of(rows), sort, rankOf)),
    [rows, kept, sort, rankOf],
  );
  const items = useMemo(
    () =>
      groups === null
        ? flatItems(rows)
        : groupedItems(groups, (key) => toggled.get(key) ?? areGroupsOpen),
    [rows, groups, toggled, areGroupsOpen],
  );
  const openIndex = useMemo(() => (open === null ? -1 : items.indexOf(open)), [items, open]);
  const cursor = useMemo(
    () => (cursorKey === null ? -1 : items.indexOfKey(cursorKey)),
    [items, cursorKey],
  );
  const list = {
    count: items.count,
    rowHeight,
    open: openIndex,
    openHeight: openIndex < 0 ? 0 : openHeight,
  };
  const visibleRows = useVisibleRows(body, list, narrowing.search !== '');
  const visible = indexesIn(visibleRows).flatMap((index) => items.at(index) ?? []);
  const details = useDetails(isShort ? null : visible.map(rowsOf));

  const toggle = (key: string, isOpen: boolean): void =>
    setToggled(new Map(toggled).set(key, isOpen));
  // Keep the group of the open alert open. A link may lead into a closed group, and a second alert may form a group.
  useEffect(() => {
    if (open === null || by === '') return;
    const row = rows.find(({ alert }) => alert.fingerprint === open);
    const key = row && groupKeyOf(row, by);
    if (key !== undefined && toggled.get(key) !== true) toggle(key, true);
  }, [open, by, isWhole, openIndex < 0 && rows]);
  // After a link has opened an alert, the keys act on that alert, and not on the row where the cursor was before.
  useEffect(() => {
    if (open !== null && cursor !== openIndex) setCursorKey(null);
  }, [open]);
  const act = (item: Item | undefined): void => {
    setCursorKey(item?.key ?? null);
    if (item?.kind === 'group') {
      toggle(item.key, !item.isOpen);
      if (item.isOpen && item.rows.some(({ alert }) => alert.fingerprint === open)) onOpen(null);
    } else if (item !== undefined) {
      const { fingerprint } = item.row.alert;
      onOpen(fingerprint === open ? null : fingerprint);
    }
  };
  const scopeOf = (item: Item | undefined) =>
    item?.kind === 'group' ? scopeOfGroup(item, by, narrowing) : undefined;
  const select = (item: Item | undefined): void => {
    // A selection is a list of alerts, so a group can be selected only once all its alerts are known.
    if (item?.kind === 'group' && !isWhole) return;
    const fingerprints = rowsOf(item).map(({ alert }) => alert.fingerprint);
    const next = new Set(selected);
    const isAll = fingerprints.every((each) => next.has(each));
    for (const each of fingerprints)
      if (isAll) next.delete(each);
      else next.add(each);
    onSelect(next);
  };
  const spaceAbove = (index: number): number =>
    index * rowHeight + (openIndex >= 0 && index > openIndex ? openHeight : 0);
  const current = items.at(cursor);
  const move = (step: number): void => {
    const top = body.current?.getBoundingClientRect().top ?? 0;
    const y = top + spaceAbove(cursor);
    const isSeen =
      cursor >= 0 && y < innerHeight && y + (cursor === openIndex ? openHeight : 0) > 0;
    const wanted = isSeen ? cursor + step : top > 0 ? 0 : rowAt(list, MARGIN - top);
    const next = Math.max(0, Math.min(items.count - 1, wanted));
    setCursorKey(items.at(next)?.key ?? null);
    reveal(body.current, spaceAbove(next));
  };
  const run = (action: Parameters<typeof runAction>[0]): void => {
    const chosen = rows.filter(({ alert }) => selected.has(alert.fingerprint));
    // If the row under the cursor has gone, no other row takes its place.
    const item = cursorKey === null ? items.at(openIndex) : current;
    if (chosen.length > 0) runAction(action, chosen);
    else runAction(action, rowsOf(item), scopeOf(item));
  };
  useKeys('Alerts', [
    { keys: 'j', does: 'Next', run: () => move(1) },
    { keys: 'k', does: 'Previous', run: () => move(-1) },
    { keys: 'o', does: 'Show or hide the details', run: () => act(current) },
    { keys: 'x', does: 'Select', run: () => select(current) },
    { keys: 's', does: 'Silence', run: () => run('silence') },
    { keys: 'a', does: 'Acknowledge', run: () => run('acknowledge') },
    { keys: 'u', does: 'Unacknowledge', run: () => run('unacknowledge') },
    { keys: 'Escape', does: 'Hide the details', run: () => onOpen(null) },
  ]);
  useEffect(() => {
    const button = body.current?.querySelector<HTMLElement>('tr.current button.open');
    button?.focus({ preventScroll: true });
  }, [cursorKey]);
  // Scroll to the open alert. A link may open an alert that is far down the list and not rendered yet.
  useEffect(() => {
    if (openIndex < 0) return;
    const y = (body.current?.getBoundingClientRect().top ?? 0) + openIndex * rowHeight;
    // A row that the user has clicked stays in place. After a link, the details must be visible too.
    const lowest = cursor === openIndex ? innerHeight - rowHeight : innerHeight / 2;
    // On a phone, the main action is visible only if the alert begins near the top.
    if (isPhone && y > MARGIN) scrollBy({ top: y - MARGIN / 2 });
    else if (y < 0 || y > lowest) scrollBy({ top: y - MARGIN });
  }, [open, openIndex >= 0, isWhole]);
  useScrollAnchor(body, open, openIndex, rowHeight);

  const above = spaceAbove(visibleRows.from);
  const below = spaceAbove(items.count) - spaceAbove(visibleRows.to);
  const heads = [
    { order: 'urgency', title: 'Severity' },
    { order: 'name', title: 'Alert' },
    ...columns.map((name) => ({ order: name, title: name })),
    { order: null, title: 'Status' },
    { order: 'since', title: 'Since' },
  ];
  return (
    <table class="alert-table" aria-rowcount={items.count + 1}>
      <caption class="hidden-text">Alerts</caption>
      <thead>
        <tr aria-rowindex={1}>
          <td class="select" />
          {heads.map(({ order, title }) => (
            <th
              key={title}
              scope="col"
              class={columns.includes(title) ? undefined : `of-${title.toLowerCase()}`}
              aria-sort={sortOf(order, sort)}
            >
              {order === null ? (
                title
              ) : (
                <button type="button" onClick={() => onSort(sort === order ? `-${order}` : order)}>
                  {title}
                  <span aria-hidden="true">{arrowOf(order, sort)}</span>
                </button>
              )}
            </th>
          ))}
          <td class="take" />
        </tr>
      </thead>
      <tbody ref={body}>
        <Space height={above} />
        {visible.flatMap((item, offset) => {
          const index = visibleRows.from + offset;
          const members = rowsOf(item);
          const row = (
            <ListRow
              key={item.key}
              item={item}
              index={index}
              by={by}
              isPartial={item.kind === 'group' && !isWhole}
              findScope={() => scopeOf(item)}
              details={members.flatMap(({ alert }) => details.get(alert.fingerprint) ?? [])}
              columns={columns}
              labelOrder={labelOrder}
              isPhone={isPhone}
              isCurrent={index === cursor}
              isOpen={item.kind === 'group' ? item.isOpen : index === openIndex}
              isSelected={members.every(({ alert }) => selected.has(alert.fingerprint))}
              onToggle={() => act(item)}
              onSelect={() => select(item)}
              onPick={onPick}
            />
          );
          if (index !== openIndex || item.kind === 'group') return [row];
          return [
            row,
            <OpenPart
              key="open"
              span={heads.length + 2}
              row={item.row}
              details={details.get(item.row.alert.fingerprint)}
              onHeight={setOpenHeight}
            />,
          ];
        })}
        <Space height={below} />
      </tbody>
    </table>
  );
}

function indexesIn({ from, to }: RowRange): readonly number[] {
  return Array.from({ length: Math.max(0, to - from) }, (_, offset) => from + offset);
}

function Space({ height }: { readonly height: number }) {
  return height === 0 ? null : (
    <tr class="space" aria-hidden="true" style={{ height: `${height}px` }} />
  );
}

interface OpenPartProps {
  readonly row: Row;
  readonly details: AlertDetails | undefined;
  readonly span: number;
  readonly onHeight: (height: number) => void;
}

function OpenPart({ row, details, span, onHeight }: OpenPartProps) {
  const part = useRef<HTMLTableRowElement>(null);
  useLayoutEffect(() => {
    const element = part.current;
    if (element === null) return undefined;
    const observer = new ResizeObserver(() => onHeight(element.offsetHeight));
    observer.observe(element);
    return () => observer.disconnect();
  }, [onHeight]);
  return (
    <tr ref={part} class="open-part" id="open-alert">
      <td colSpan={span}>
        <LazyDetail key={row.alert.fingerprint} row={row} details={details} />
      </td>
    </tr>
  );
}

/** Scrolls until the row at `y` within the list is visible. */
function reveal(list: HTMLElement | null, y: number): void {
  const top = (list?.getBoundingClientRect().top ?? 0) + y;
  if (top < MARGIN) scrollBy({ top: top - MARGIN });
  else if (top > innerHeight - MARGIN) scrollBy({ top: top - innerHeight + MARGIN });
}

/**
 * Keeps the open alert at the same position on the screen while rows above it are added or removed. The browser's
 * scroll anchoring does this only as long as the row stays rendered.
 */
function useScrollAnchor(
  body: RefObject<HTMLElement | null>,
  open: string | null,
  index: number,
  rowHeight: number,
): void {
  const before = useRef({ open, index });
  const isSame = before.current.open === open && before.current.index >= 0 && index >= 0;
  const moved = isSame ? index - before.current.index : 0;
  // Measure during rendering, before the rows change in the DOM.
  const target = moved !== 0 && isReadBelowTop(body.current) ? scrollY + moved * rowHeight : null;
  useLayoutEffect(() => {
    before.current = { open, index };
    if (target !== null) scrollTo({ top: target });
  });
}

/** Returns whether the open alert is on the screen while the top of the list is scrolled out of view. */
function isReadBelowTop(list: HTMLElement | null): boolean {
  const part = list?.querySelector('.open-part')?.getBoundingClientRect();
  if (list === null || part === undefined) return false;
  return list.getBoundingClientRect().top < 0 && part.bottom > 0 && part.top < innerHeight;
}

function sortOf(order: string | null, sort: string): 'ascending' | 'descending' | undefined {
  if (order === null || sort.replace(/^-/, '') !== order) return undefined;
  return sort.startsWith('-') ? 'descending' : 'ascending';
}

function arrowOf(order: string, sort: string): string {
  const direction = sortOf(order, sort);
  return direction === undefined ? '' : direction === 'ascending' ? ' ↓' : ' ↑';
}
