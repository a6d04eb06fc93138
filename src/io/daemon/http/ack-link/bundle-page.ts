/**
 * Renders the page behind the link of a bundle. It lists all alerts of the bundle in one set for each problem, with a
 * button to acknowledge all of them, one set, or one alert. Each set and each alert links to the ordinary page, which
 * has the other actions.
 */

import { CONTEXT_LABELS } from '#base/lib/text/alert-places.ts';
import { capitalized } from '#base/lib/text/capitalized.ts';
import { counted } from '#base/lib/text/counted.ts';
import { oneLine } from '#base/lib/text/message-words.ts';
import { html, type Markup } from '#base/template/markup.ts';
import { isPrivateKey } from '#base/template/private-keys.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { tellingLabelsOf, valuesText } from '#fold/alerting/bundles/problems.ts';
import { OPEN, standingsOf, type Standing } from '#service/queries/alerts/standing.ts';
import type { Alert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing } from '#state/store/table.ts';
import { ALL_ALERTS, setsAmong } from '../../answers/bundle-parts.ts';
import { summaryOf } from './alert-item.ts';
import {
  newerWarning,
  outcomeLine,
  page,
  standingText,
  unansweredHeading,
  type PageData,
} from './page.ts';
import { seenField } from './seen-alerts.ts';

/** The most alerts that the page lists singly, and the most sets. The buttons of a set and of all alerts cover the rest. */
const LISTED_MAX = { alerts: 2_000, sets: 500 };
/** The alerts of a set, and the sets, are told apart by the labels in which this many of them differ. */
const COMPARED_MAX = 20;

export function* bundlePage(data: PageData): Interruptible<string> {
  const { alerts, author, newer, outcome, state } = data;
  const standings = yield* standingsOf(data, alerts);
  // The sets that can still be acknowledged come first, so that nobody has to scroll past the acknowledged sets.
  const openItems: Markup[] = [];
  const doneItems: Markup[] = [];
  let listed = 0;
  let unlisted = 0;
  const sets = yield* setsAmong(state, alerts);
  const firsts = [...sets.values()]
    .slice(0, COMPARED_MAX)
    .map(([first = '']) => existing(state.alerts, first));
  const telling = tellingLabelsOf(state, firsts).filter((name) => !isPrivateKey(name));
  const textOf = (alert: Alert, compared: readonly Alert[]): string => {
    const text = summaryOf(data, alert, compared);
    const values = valuesText(alert.labels, telling, text);
    return values === '' ? text : `${text} (${values})`;
  };
  for (const [part, members] of sets) {
    const compared = members.slice(0, COMPARED_MAX).map((each) => existing(state.alerts, each));
    const isListed = openItems.length + doneItems.length < LISTED_MAX.sets;
    const lines: Markup[] = [];
    let unacknowledged = 0;
    for (const fingerprint of members) {
      yield;
      const standing = standings.get(fingerprint) ?? OPEN;
      if (standing.kind !== 'acknowledged') unacknowledged++;
      if (!isListed || (lines.length > 0 && listed >= LISTED_MAX.alerts)) continue;
      listed++;
      const text = textOf(existing(state.alerts, fingerprint), compared);
      const status = statusOf(fingerprint, standing);
      lines.push(html`<li><a href="?part=${fingerprint}">${text}</a>${status}</li>`);
    }
    const items = unacknowledged > 0 ? openItems : doneItems;
    if (!isListed) unlisted += members.length;
    else if (members.length === 1) items.push(...lines);
    else {
      const first = existing(state.alerts, members[0] ?? '');
      const texts = {
        name: setName(first.labels),
        example: textOf(first, compared),
      };
      items.push(setItem(part, texts, { all: members.length, unacknowledged }, lines));
    }
  }
  const unanswered = unansweredHeading([...standings.values()], newer);
  const heading = unanswered ?? 'All alerts are acknowledged';
  const all = html`<button class="go" name="part" value="${ALL_ALERTS}">
    Acknowledge all as ${author}
  </button>`;
  return page(
    heading,
    html`<h1 class="${unanswered === null ? 'good' : ''}">${heading}</h1>
      ${newerWarning(data)} ${outcomeLine(outcome)}
      <form method="post" class="bundle">
        ${seenField(data)}
        ${standings.values().every(({ kind }) => kind === 'acknowledged') ? '' : all}
        <p><a href="?part=${ALL_ALERTS}">Escalate all, or add a comment or a duration</a></p>
        <ul>
          ${openItems} ${doneItems}
        </ul>
        ${unlisted === 0 ? '' : html`<p>and ${unlisted} more</p>`}
      </form>`,
  );
}

/** Says how an alert stands, unless it is open. A held or muted alert can still be acknowledged, so it keeps its button. */
function statusOf(fingerprint: string, standing: Standing): Markup {
  const { kind } = standing;
  const text = capitalized(standingText([standing]));
  if (kind === 'acknowledged') return html`<p class="good">${text}</p>`;
  return html`${kind === 'open' ? '' : html`<p class="dim">${text}</p>`}${button(fingerprint, 'Acknowledge')}`;
}

/** Names a set by what its alerts share, such as `HostDown (critical, prod)`. */
function setName(labels: Labels): string {
  const context = CONTEXT_LABELS.flatMap((name) => oneLine(labelValue(labels, name)) || []).join(
    ', ',
  );
  return `${oneLine(labelValue(labels, 'alertname')) || 'Alert'}${context && ` (${context})`}`;
}

function setItem(
  part: string,
  { example, name }: Readonly<Record<'example' | 'name', string>>,
  { all, unacknowledged }: Readonly<Record<'all' | 'unacknowledged', number>>,
  lines: readonly Markup[],
): Markup {
  return html`<li>
    <a href="?part=${part}">${all} alerts: ${name}</a>
    <p>For example: ${example}</p>
    ${unacknowledged === 0 ? html`<p class="good">Acknowledged</p>` : button(part, `Acknowledge ${counted(unacknowledged, 'alert')}`)}
    <details>
      <summary>Show each alert</summary>
      <ul>
        ${lines}
      </ul>
      ${all > lines.length ? html`<p>and ${all - lines.length} more</p>` : ''}
    </details>
  </li>`;
}

function button(part: string, label: string): Markup {
  return html`<button name="part" value="${part}">${label}</button>`;
}
