/** A row of the table of alerts. The row of a group has the same parts as the row of one alert. */

import { useMemo, useRef } from 'preact/hooks';
import { isNamedAfterIntake, isPageByHand } from '#base/lib/text/alert-names.ts';
import { INCIDENT_LABEL } from '#base/lib/text/incident-id.ts';
import { ownerText } from '#base/lib/text/listed-alerts.ts';
import { withoutStatusTag } from '#base/lib/text/status-tag.ts';
import type { AlertDetails } from '#service/api/alert-details.ts';
import { InstanceMark } from '../../../components/checks/instance-state.tsx';
import { Icon } from '../../../components/icon.tsx';
import { Labels } from '../../../components/labels.tsx';
import { Mark, SEVERITY_ICONS, type MarkProps, type Tone } from '../../../components/mark.tsx';
import { incidentLinkOfAlert } from '../../../components/notifications/incident-link.ts';
import type { Scope } from '../../../components/notifications/selection.ts';
import { Time } from '../../../components/time/time.tsx';
import { receiverText } from '../../../core/integrations.ts';
import { ActionButtons } from '../actions/action-buttons.tsx';
import { LazyProgress } from '../lazy.tsx';
import { rowsOf, type Item } from './items.ts';
import { commonLabels, isMuted, mostUrgent, type Row } from './rows.ts';

interface ListRowProps {
  readonly item: Item;
  /** The index of the row in the list, starting at 0. */
  readonly index: number;
  /** The label by which the list is grouped. */
  readonly by: string;
  /** Whether the row is a group that may have more alerts than have been loaded so far. */
  readonly isPartial: boolean;
  /** Names the group of the row for an action. It is a function, so that a typed key need not render each row again. */
  readonly findScope: () => Scope | undefined;
  /** The details that are loaded for the alerts of this row. */
  readonly details: readonly AlertDetails[];
  readonly columns: readonly string[];
  readonly labelOrder: readonly string[];
  readonly isPhone: boolean;
  readonly isCurrent: boolean;
  readonly isOpen: boolean;
  readonly isSelected: boolean;
  readonly onToggle: () => void;
  readonly onSelect: () => void;
  readonly onPick: (name: string, value: string) => void;
}

/** A row is rendered again only when its own data changes, because most changes to a long list do not affect it. */
export function ListRow(props: ListRowProps) {
  const { by, columns, index, isCurrent, isOpen, isPhone, isSelected, item, labelOrder } = props;
  const details = JSON.stringify(props.details);
  const isMember = item.kind === 'alert' && item.isMember;
  const given = rowsOf(item);
  const rows = useRef(given);
  if (given.length !== rows.current.length || given.some((row, i) => row !== rows.current[i]))
    rows.current = given;
  const newest = useRef(props);
  newest.current = props;
  return useMemo(
    () => (
      <RowContent
        {...props}
        findScope={() => newest.current.findScope()}
        onToggle={() => newest.current.onToggle()}
        onSelect={() => newest.current.onSelect()}
        onPick={(name, value) => newest.current.onPick(name, value)}
      />
    ),
    [
      by,
      columns,
      details,
      index,
      isCurrent,
      isMember,
      isOpen,
      isPhone,
      isSelected,
      props.isPartial,
      item.isSplit,
      labelOrder,
      rows.current,
    ],
  );
}

function RowContent(props: ListRowProps) {
  const { by, columns, details, index, isCurrent, isOpen, isPhone, isSelected, item } = props;
  const { findScope, isPartial, labelOrder, onToggle, onSelect, onPick } = props;
  const isGroup = item.kind === 'group';
  // The panel below an open alert has its summary and its buttons, so the row does not repeat them.
  const hasPanel = isOpen && !isGroup;
  const rows = rowsOf(item);
  // A group shows the severity and the state of its most urgent alert.
  const lead = isGroup ? mostUrgent(item.rows) : item.row;
  const labels = commonLabels(rows);
  const name = isGroup ? groupName(by, item.value) : lead.name;
  const names = [...new Set(rows.map((row) => row.name))];
  const summary =
    names.length > 1
      ? names.slice(0, NAMES_MAX).join(', ')
      : summaryOf(
          lead,
          details.find((each) => each.fingerprint === lead.alert.fingerprint),
        );
  const hasState = lead.state !== 'active' && rows.every(({ state }) => state === lead.state);
  const isNamedBySummary = isNamedAfterIntake(labels) || isPageByHand(labels);
  const showsOwner = (isGroup || !item.isMember) && (item.isSplit || lead.alert.teams?.length);
  const owner = showsOwner ? ownerText(lead.alert) : '';
  const ownerMark = owner && (
    <bdi class="owner" title={owner}>
      {owner}
    </bdi>
  );
  const since = <Time at={isGroup ? item.since : lead.since} />;
  const classes = [
    name.length + (isGroup ? 6 : 0) + (hasState ? 11 : 0) > PHONE_LINE_MAX && 'long-name',
    name.length > WIDE_LINE_MAX && isNamedBySummary && 'wordy',
    `edge-${lead.tone}`,
    isGroup ? 'group' : item.isMember && 'member',
    isMuted(lead) && 'is-muted',
    lead.pending !== null && 'not-yet',
    isCurrent && 'current',
    hasPanel && 'is-open',
  ];
  const hidden = ['severity', ...columns, isGroup ? by : 'alertname'];
  // The id is often a hash. It is shown only where nothing else tells the alerts of a group apart.
  if (isGroup || !item.isMember || summary || !isNamedAfterIntake(labels)) hidden.push('intake_id');
  if (isNamedBySummary) hidden.push('alertname');
  if (isPageByHand(labels)) hidden.push('id', INCIDENT_LABEL);
  if (labels['team'] === owner) hidden.push('team');
  return (
    <tr
      class={classes.filter(Boolean).join(' ')}
      aria-rowindex={index + 2}
      onClick={(event) => {
        // Selecting text to copy it must not open the row.
        const isText = getSelection()?.isCollapsed === false;
        if (!isText && !(event.target as Element).closest('button, a, input, label')) onToggle();
      }}
    >
      <Select
        name={`${name} ${labels['instance'] ?? ''}`}
        isOn={isSelected}
        isDisabled={isPartial}
        onChange={onSelect}
      />
      <td class="severity">
        <Severity tone={lead.tone} name={lead.severity} />
      </td>
      <td class="what">
        <div>
          <button
            type="button"
            class="open"
            aria-expanded={isOpen}
            aria-controls={hasPanel ? 'open-alert' : undefined}
            onClick={onToggle}
          >
            <bdi class="name" title={name}>
              {name}
            </bdi>
            {isGroup && (
              <span class="count">
                {rows.length.toLocaleString('en')}
                {isPartial && '+'}
                <span class="hidden-text"> alerts</span>
                <Icon name={isOpen ? 'down' : 'right'} />
              </span>
            )}
            {hasState && <State state={lead.state} />}
          </button>
          {!isPhone && ownerMark}
          {/* On a phone the labels are too small to tap, so a tap on them opens the row. */}
          <Labels
            labels={labels}
            order={labelOrder}
            without={hidden}
            {...(!isPhone && { onPick })}
          />
        </div>
        {((summary && !hasPanel) || (isPhone && owner)) && (
          <p title={summary}>
            {isPhone && ownerMark}{' '}
            {isGroup &&
              names.length === 1 &&
              rows.some((row) => summaryOf(row) !== summaryOf(lead)) &&
              'e.g. '}
            {!hasPanel && summary}
          </p>
        )}
      </td>
      {columns.map((column) => (
        <td key={column} class="value" title={labels[column]}>
          <bdi>{labels[column] ?? ''}</bdi>
        </td>
      ))}
      <td class="progress">
        <LazyProgress rows={rows} findScope={findScope} details={details} />
      </td>
      <td class="since">
        {/* A phone has no space for this link, and has it in the menu of the row. */}
        {isPhone || lead.pending !== null || names.length > 1 ? (
          since
        ) : (
          <a href={incidentLinkOfAlert(lead.alert)} title="Open the incident">
            <Icon name="incidents" />
            <span class="hidden-text">Open the incident, since</span> {since}
          </a>
        )}
      </td>
      <td class="take">
        {!hasPanel && (
          <ActionButtons rows={rows} findScope={findScope} details={details[0]} isShort />
        )}
      </td>
    </tr>
  );
}

/** About this many characters fit into the first line of a row on a phone, with the count and the state. */
const PHONE_LINE_MAX = 29;

/** About this many characters fit into the first line of a row on a wide screen. */
const WIDE_LINE_MAX = 48;

/** A group of different alerts lists at most this many of their names. More would not fit into its row. */
const NAMES_MAX = 8;

function groupName(by: string, value: string): string {
  if (by === '@acked') return { true: 'acknowledged', false: 'not acknowledged' }[value] ?? value;
  if (by === '@receiver' && value !== '') return receiverText(value);
  return value === '' ? `without ${by.replace('@', '')}` : value;
}

function summaryOf(
  { alert: { annotations }, name }: Row,
  details?: AlertDetails,
): string | undefined {
  // The summary of an intake's alert, or of a page by hand, is the name of the row already.
  if (name === withoutStatusTag(annotations['summary'] ?? ''))
    return annotations['description'] || annotations['source'];
  return (
    annotations['summary'] ||
    annotations['message'] ||
    details?.breach ||
    annotations['description'] ||
    details?.job
  );
}

/** Renders a severity as an icon and a word, so that it does not depend on colour alone. */
function Severity({ tone, name }: { readonly tone: Tone; readonly name: string }) {
  return (
    <span class={`severity-mark own ink-${tone}`}>
      <Icon name={SEVERITY_ICONS[tone]} />
      <span>{name || 'not set'}</span>
    </span>
  );
}

const STATE_MARKS: Readonly<
  Record<Exclude<Row['state'], 'active' | 'pending' | 'deferred'>, MarkProps>
> = {
  silenced: { tone: 'calm', icon: 'silences', children: 'silenced' },
  inhibited: {
    tone: 'calm',
    icon: 'pause',
    children: 'inhibited',
    title: 'Another alert explains it',
  },
  muted: {
    tone: 'calm',
    icon: 'pending',
    children: 'muted',
    title: 'Its route is muted at this time',
  },
  unprocessed: {
    tone: 'warn',
    icon: 'question',
    children: 'unprocessed',
    title: 'It belongs to no group yet',
  },
};

function State({ state }: Pick<Row, 'state'>) {
  if (state === 'active') return null;
  if (state === 'pending' || state === 'deferred') return <InstanceMark state={state} />;
  return <Mark {...STATE_MARKS[state]} />;
}

interface SelectProps {
  readonly name: string;
  readonly isOn: boolean;
  readonly isDisabled: boolean;
  readonly onChange: () => void;
}

function Select({ name, isOn, isDisabled, onChange }: SelectProps) {
  return (
    <td class="select">
      <label>
        <input
          type="checkbox"
          checked={isOn}
          disabled={isDisabled}
          aria-label={`Select ${name}`}
          onChange={onChange}
        />
      </label>
    </td>
  );
}
