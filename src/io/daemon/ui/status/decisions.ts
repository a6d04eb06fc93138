/** The sections of the status page for groups, with their next flush, and for recent notifications. */

import { html, type Markup } from '#base/template/markup.ts';
import { positionOf } from '#service/queries/notifications/notification-rows.ts';
import { endingsOf, reasonWithoutRecovery } from '#service/queries/wording/endings.ts';
import { readableReason } from '#service/queries/wording/names.ts';
import type { Group, Notification, NotificationStatus, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { firstOf, type Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import type { Counted } from './alerts.ts';
import { section } from './section.ts';
import { untrusted, timeElement } from './words.ts';

/** The maximum number of rows in one table. */
const ROWS_MAX = 25;

/** Renders the groups, in the order in which their next flush is due. */
export function* groupsSection(state: State, now: number): Interruptible<Markup> {
  const groups = yield* firstOf(
    entries(state.groups),
    ROWS_MAX,
    ([, a], [, b]) => a.nextFlush - b.nextFlush || compareStrings(a.text, b.text),
  );
  return section({
    id: 'groups',
    title: 'Groups',
    columns: ['Group', 'Receiver', 'Alerts', 'Next flush', 'Last decision'],
    ...groups,
    row: ([, group]) => groupRow(group, now),
    empty: 'No alert waits for a notification.',
  });
}

function groupRow(group: Group, now: number): Markup {
  return html`<tr>
    <td data-name="Group"><code>${untrusted(group.text)}</code></td>
    <td data-name="Receiver">${untrusted(group.receiver)}</td>
    <td data-name="Alerts">${group.alerts.length}</td>
    <td data-name="Next flush">${timeElement(group.nextFlush, now)}</td>
    <td data-name="Last decision">${lastDecision(group, now)}</td>
  </tr>`;
}

function lastDecision({ last }: Group, now: number): Markup {
  if (last === null) return html`none yet`;
  const verdicts = last.verdicts.map(
    ({ integration, notify, reason }) =>
      html`<p>
        ${notify ? '● notify' : '○ do not notify'} ${untrusted(integration)}:
        ${readableReason(reason)}
      </p>`,
  );
  return html`<p>${timeElement(last.at, now)}, log index ${last.index}</p>
    ${verdicts.length === 0 ? html`<p>○ the receiver has no channels</p>` : verdicts}`;
}

/** Renders the most recent notifications with their results, and counts the notifications that are still pending. */
export function* notificationsSection(
  state: State,
  now: number,
): Interruptible<Counted & { readonly owedCount: number }> {
  let owedCount = 0;
  function* countingPending(): Generator<readonly [string, Notification]> {
    for (const entry of entries(state.notifications)) {
      if (entry[1].status === 'owed' || entry[1].status === 'trying') owedCount++;
      yield entry;
    }
  }
  const latest = yield* firstOf(
    countingPending(),
    ROWS_MAX,
    ([a, left], [b, right]) => right.decidedAt - left.decidedAt || positionOf(b) - positionOf(a),
  );
  const markup = section({
    id: 'notifications',
    title: 'Recent notifications',
    columns: ['Outcome', 'Channel', 'Why', 'About', 'Decided', 'Tries'],
    ...latest,
    row: ([id, row]) => notificationRow(state, id, row, now),
    empty: 'No notification was sent in the last day.',
  });
  return { markup, count: latest.count, owedCount };
}

const MARKS: Readonly<Record<NotificationStatus, readonly [text: string, tone: string]>> = {
  owed: ['◔ owed', 'warn'],
  trying: ['↻ trying', 'warn'],
  delivered: ['✓ delivered', 'good'],
  rejected: ['✗ rejected', 'bad'],
  unconfirmed: ['? unconfirmed', 'warn'],
  replaced: ['⤳ replaced', 'calm'],
};

function notificationRow(state: State, id: string, row: Notification, now: number): Markup {
  const [text, tone] = MARKS[row.status];
  const endings = endingsOf(state, row);
  return html`<tr>
    <td data-name="Outcome">
      <span class="mark ${tone}">${text}</span>
      ${row.lastResult === '' ? '' : html`<p class="why">${untrusted(row.lastResult)}</p>`}
      ${row.uncertain ? html`<p class="why">may have arrived${row.status === 'delivered' ? ' twice' : ''}</p>` : ''}
    </td>
    <td data-name="Channel">${untrusted(row.integration)}</td>
    <td data-name="Why">
      ${endings ? reasonWithoutRecovery(row.reason) : row.reason}
      <p class="why">decision ${id}</p>
    </td>
    <td data-name="About">
      ${about({ firing: row.firing.length, ...(endings ?? { resolved: row.resolved.length }) })}
      <p class="why"><code>${untrusted(row.groupText)}</code></p>
    </td>
    <td data-name="Decided">${timeElement(row.decidedAt, now)}</td>
    <td data-name="Tries">${row.tries}${nextTry(row, now)}</td>
  </tr>`;
}

function about(counts: Readonly<Record<string, number | undefined>>): string {
  return Object.entries(counts)
    .flatMap(([word, count]) => (count ? `${count} ${word}` : []))
    .join(', ');
}

function nextTry({ status, wakeAt, tries }: Notification, now: number): Markup | string {
  if (status !== 'owed' || tries === 0) return '';
  return html`<p class="why">next ${wakeAt <= now ? 'is due' : timeElement(wakeAt, now)}</p>`;
}
