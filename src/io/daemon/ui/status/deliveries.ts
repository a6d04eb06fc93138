/**
 * The section of the status page for integrations that fail or have pending notifications. It shows since when, why,
 * and when the next attempt is due.
 */

import { html, type Markup } from '#base/template/markup.ts';
import {
  deliveriesInterruptibly,
  type DeliveryView,
} from '#fold/alerting/notifications/deliveries.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { section } from './section.ts';
import { timeElement, untrusted } from './words.ts';

const ROWS_MAX = 25;

export function* deliveriesSection(state: State, now: number): Interruptible<Markup> {
  const all = yield* deliveriesInterruptibly(state);
  const open = all.filter(({ failures, owed }) => failures > 0 || owed > 0);
  return section({
    id: 'deliveries',
    title: 'Deliveries',
    columns: ['Channel', 'State', 'Last answer', 'To send', 'Next attempt'],
    items: open.slice(0, ROWS_MAX),
    count: open.length,
    row: (view) => deliveryRow(view, now),
    empty: 'No channel fails, and none is owed a notification.',
  });
}

function deliveryRow(view: DeliveryView, now: number): Markup {
  const { failingSince, failures, integration, lastResult, nextTryAt, owed, owedSince } = view;
  const isDue = nextTryAt !== 0 && nextTryAt <= now;
  return html`<tr>
    <td data-name="Channel">${untrusted(integration)}</td>
    <td data-name="State">
      ${
        failures === 0
          ? html`<span class="mark warn">◔ under way</span>`
          : html`<span class="mark bad">✗ fails</span>
              <p class="why">${failures} attempts, since ${timeElement(failingSince, now)}</p>`
      }
    </td>
    <td data-name="Last answer">${untrusted(lastResult)}</td>
    <td data-name="To send">
      ${owed} ${owed === 0 ? '' : html`<p class="why">since ${timeElement(owedSince, now)}</p>`}
    </td>
    <td data-name="Next attempt">
      ${nextTryAt === 0 ? '' : isDue ? 'is due' : timeElement(nextTryAt, now)}
    </td>
  </tr>`;
}
