/**
 * The sections of the status page for firing alerts, with their silences and inhibitions, and for breaches that may
 * become alerts.
 */

import { alertTexts } from '#base/template/alert-texts.ts';
import { html, type Markup } from '#base/template/markup.ts';
import { labelValue } from '#commands/labels.ts';
import { causeWords } from '#commands/notifications/causes.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import type { Alert, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { firstOf, type Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import {
  alertView,
  isFiring,
  pendingAlerts,
  type AlertView,
  type PendingView,
} from '#views/views.ts';
import { section } from './section.ts';
import { untrusted, timeElement } from './words.ts';

/** The maximum number of rows in one table. Nobody reads more during an incident. */
const ROWS_MAX = 50;

export interface Counted {
  readonly markup: Markup;
  readonly count: number;
}

/** Renders the firing alerts. The newest come first, because users look for new alerts. */
export function* alertsSection(
  state: State,
  now: number,
  localTimeIn: LocalTimeIn,
): Interruptible<Counted> {
  const suppressions = yield* Suppressions.at({ state, now, localTimeIn });
  const firing = yield* firstOf(
    firingAlerts(state, now),
    ROWS_MAX,
    ([a, left], [b, right]) => right.startsAt - left.startsAt || compareStrings(a, b),
  );
  const items: AlertView[] = [];
  for (const [fingerprint, alert] of firing.items) {
    yield* suppressions.lookInto(alert.labels);
    items.push(alertView(state, fingerprint, alert, suppressions));
  }
  const markup = section({
    id: 'alerts',
    title: 'Firing alerts',
    columns: ['State', 'Alert', 'Since', 'Receivers'],
    items,
    count: firing.count,
    row: (view) => alertRow(state, view, now),
    empty: 'No alert is firing.',
  });
  return { markup, count: firing.count };
}

function* firingAlerts(state: State, now: number): Generator<readonly [string, Alert] | void> {
  for (const entry of entries(state.alerts)) yield isFiring(entry[1], now) ? entry : undefined;
}

function alertRow(state: State, view: AlertView, now: number): Markup {
  const texts = alertTexts(view.texts);
  const summary = texts['summary'] ?? texts['description'] ?? '';
  const receivers = view.receivers.length === 0 ? html`none` : view.receivers.map(receiverChip);
  return html`<tr>
    <td data-name="State">${stateMark(state, view)}</td>
    <td data-name="Alert">
      <strong>${untrusted(view.labels['alertname'] ?? view.fingerprint)}</strong>
      ${summary === '' ? '' : html`<p>${untrusted(summary)}</p>`}
      <p class="labels">${labelChips(view)}</p>
    </td>
    <td data-name="Since">${timeElement(view.startsAt, now)}</td>
    <td data-name="Receivers">${receivers}</td>
  </tr>`;
}

function receiverChip(name: string): Markup {
  return html`<span class="chip">${untrusted(name)}</span> `;
}

/** Renders whether an alert is notified, or what mutes it. */
function stateMark(state: State, view: AlertView): Markup {
  const causes = view.causes.map((cause) => {
    const inhibitor = cause.kind === 'inhibition' ? get(state.alerts, cause.subject) : undefined;
    const name = labelValue(inhibitor?.labels ?? [], 'alertname');
    return causeWords(name === '' ? cause : { ...cause, subject: name });
  });
  if (causes.length === 0) return html`<span class="mark bad">▲ firing</span>`;
  return html`<span class="mark calm">◇ held back</span>
    <p class="why">${untrusted(causes.join(', '))}</p>`;
}

/** The maximum number of labels shown for one alert. The others are only counted. */
const LABELS_MAX = 12;

function labelChips(view: AlertView): readonly Markup[] {
  const pairs = Object.entries(view.labels).filter(([name]) => name !== 'alertname');
  const chips = pairs.slice(0, LABELS_MAX).map(([name, value]) => {
    return html`<span class="chip ${toneOf(name, value)}">${untrusted(`${name}=${value}`)}</span> `;
  });
  const more = pairs.length - LABELS_MAX;
  return more > 0 ? [...chips, html`<span class="chip">and ${more} more</span>`] : chips;
}

function toneOf(name: string, value: string): string {
  if (name !== 'severity') return '';
  if (value === 'none' || value === 'info') return '';
  return value === 'critical' || value === 'page' ? 'bad' : 'warn';
}

export function* pendingSection(state: State, now: number): Interruptible<Counted> {
  // Keep the order of the state, which lists breaches by series.
  const pending = yield* firstOf<PendingView>(pendingAlerts(state), ROWS_MAX, () => 0);
  const markup = section({
    id: 'pending',
    title: 'Pending breaches',
    columns: ['State', 'Check', 'Series', 'Value', 'Since', 'Fires'],
    ...pending,
    row: (breach) => pendingRow(breach, now),
    empty: 'No check is in breach.',
  });
  return { markup, count: pending.count };
}

function pendingRow(view: PendingView, now: number): Markup {
  const { check, deferredBy, firesAt, labels, since, value } = view;
  const others = Object.entries(labels).filter(([name]) => name !== 'alertname');
  const series = view.series || others.map((pair) => pair.join('=')).join(' ');
  const [state, fires] =
    deferredBy === null
      ? [
          html`<span class="mark warn">◔ pending</span>`,
          firesAt === 0 ? html`not known` : timeElement(firesAt, now),
        ]
      : [html`<span class="mark bad">▲ deferred</span>`, html`when ${deferredBy} leaves room`];
  return html`<tr>
    <td data-name="State">${state}</td>
    <td data-name="Check"><strong>${untrusted(check)}</strong></td>
    <td data-name="Series"><code>${untrusted(series)}</code></td>
    <td data-name="Value">${value}</td>
    <td data-name="Since">${timeElement(since, now)}</td>
    <td data-name="Fires">${fires}</td>
  </tr>`;
}
