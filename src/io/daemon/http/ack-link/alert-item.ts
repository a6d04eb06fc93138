/** Renders what the page of a link says about its alerts: their texts, links, notes and acknowledgements. */

import { addressOfAlert } from '#base/lib/incident-link.ts';
import { helpTexts, webUrl } from '#base/lib/text/alert-links.ts';
import { isOfIntake, placeLabels } from '#base/lib/text/alert-places.ts';
import { titleAmong } from '#base/lib/text/alert-title.ts';
import { counted } from '#base/lib/text/counted.ts';
import { notedAlertsOf } from '#base/lib/text/responder-summary.ts';
import { shortened } from '#base/lib/text/truncate.ts';
import { durationText, MINUTE_MS } from '#base/lib/time/durations.ts';
import { html, type Markup } from '#base/template/markup.ts';
import { isPrivateKey } from '#base/template/private-keys.ts';
import { labelValue } from '#commands/labels.ts';
import { NOTES_PER_ALERT, notesOf } from '#fold/alerting/on-call/work/notes.ts';
import { problemOfAlert } from '#service/queries/alerts/alert-details.ts';
import type { Standing } from '#service/queries/alerts/standing.ts';
import {
  ackSentence,
  firedSentence,
  noteWords,
  pageSentence,
  reassignedSentence,
  silenceSentence,
} from '#service/queries/wording/sentences.ts';
import type { Alert, State } from '#state/state.ts';
import { existing, get } from '#state/store/table.ts';
import type { Note } from '#state/tables/on-call/notes.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import { labelsObject } from '#views/views.ts';
import { readerTimeText, type ReaderClock } from './ack-form.ts';

/** Older notes are folded away. A comment such as "Yours" must not hide the warning that came before it. */
const UNFOLDED_NOTES_MAX = 3;

/** An alert's summary, and its list of labels, are each truncated to this many characters. */
const TEXT_MAX = 400;
/** The descriptions of all alerts on a page share this many characters, but each gets at least {@link TEXT_MAX}. */
const DESCRIPTIONS_MAX = 4_000;

interface Moment {
  readonly state: State;
  /** The log time. */
  readonly now: number;
  readonly clock: ReaderClock;
}

interface ItemData {
  readonly fingerprint: string;
  readonly summary: string;
  readonly standing: Standing;
  /** The number of alerts on the page. */
  readonly count: number;
  /** Only the first alert links to the incident, because the alerts of a page belong to one group. */
  readonly isFirst: boolean;
}

export function alertItem(moment: Moment, item: ItemData): Markup {
  const { now, state } = moment;
  const { count, fingerprint, standing, summary } = item;
  const alert = existing(state.alerts, fingerprint);
  const labels = Object.entries(labelsObject(alert.labels))
    .filter(([name]) => !isPrivateKey(name))
    .map((pair) => pair.join('='));
  const { annotations, text } = problemOfAlert(state, alert, now);
  const { description = '', source = '' } = annotations;
  const isInSummary = description === text && summary.endsWith(text);
  const descriptionMax = Math.max(TEXT_MAX, Math.floor(DESCRIPTIONS_MAX / count));
  const tool = isOfIntake(alert.labels) ? webUrl(alert.generatorUrl) : null;
  return html`<li>
    ${count > 1 ? html`<p><strong>${summary}</strong></p>` : ''}
    ${description === '' || isInSummary ? '' : html`<p class="text">${shortened(description, descriptionMax)}</p>`}
    ${source !== '' && isOfIntake(alert.labels) ? html`<p>Source: ${cut(source)}</p>` : ''}
    ${alert.page === undefined ? html`<p class="dim">${cut(labels.join(', '))}</p>` : ''}
    <ol class="story">
      ${storyOf(moment, alert, item)}
    </ol>
    ${standing.kind === 'inhibited' || standing.kind === 'muted' ? html`<p>It is ${standing.kind} by ${standing.by}.</p>` : ''}
    <p class="links">
      ${count > 1 ? helpLinks(moment, alert) : ''}
      ${tool === null ? '' : link(tool.href, `Open at ${tool.host}`)}
      ${item.isFirst ? webLink(moment, fingerprint) : ''}
    </p>
  </li>`;
}

/** Renders the links to the runbook and the dashboard of an alert. */
export function helpLinks({ now, state }: Moment, alert: Alert): readonly (Markup | string)[] {
  const { annotations } = problemOfAlert(state, alert, now);
  const { dashboard, runbook } = helpTexts(annotations);
  return [linkOrText('Runbook', runbook), linkOrText('Dashboard', dashboard)];
}

/** Renders what the state knows about this firing, in the order of time. */
function storyOf(
  { clock, now, state }: Moment,
  alert: Alert,
  { fingerprint, standing: { ack, kind, silence } }: ItemData,
): readonly Markup[] {
  const time = (at: number): string => readerTimeText(at, now, clock);
  const { page, reassigned } = alert;
  const began = page === undefined ? firedSentence(false) : pageSentence(page);
  const steps: [at: number, sentence: string][] = [[logTimeOf(alert.startsAt, alert), began]];
  if (reassigned) steps.push([reassigned.at, reassignedSentence(reassigned, reassigned.to)]);
  if (silence) {
    const terms = { author: cut(silence.createdBy), endsAt: logTimeOf(silence.endsAt, silence) };
    steps.push([logTimeOf(silence.startsAt, silence), silenceSentence(terms, 'it', time)]);
  }
  if (ack) {
    // The comment is a note too, unless it is older than notes, or the state has dropped that note.
    const isNoted = notesOf(state, fingerprint).some(
      ({ text }) => text.trim() === ack.comment.trim(),
    );
    const comment = isNoted || kind === 'held' || ack.comment === '' ? '' : `: ${ack.comment}`;
    steps.push([ack.at, ackSentence(ack, time) + comment]);
  }
  return steps
    .toSorted(([a], [b]) => a - b)
    .map(
      ([at, sentence]) => html`<li><span class="dim">${agoText(now - at)}:</span> ${sentence}</li>`,
    );
}

/** Renders the newest notes of these alerts, the oldest first. A note that several of them have is shown once. */
export function notesList(moment: Moment, fingerprints: readonly string[]): Markup | string {
  const { now, state } = moment;
  const byNote = new Map<string, { readonly note: Note; readonly alerts: Alert[] }>();
  for (const fingerprint of fingerprints) {
    const { labels = [] } = get(state.alerts, fingerprint) ?? {};
    const noted = notedAlertsOf({ fingerprint, labels });
    for (const note of noted.flatMap((each) => notesOf(state, each))) {
      const key = JSON.stringify([note.at, note.author, note.text]);
      const entry = byNote.get(key) ?? { note, alerts: [] };
      byNote.set(key, entry);
      entry.alerts.push(existing(state.alerts, fingerprint));
    }
  }
  const all = fingerprints.flatMap((each) => get(state.alerts, each) ?? []);
  const items = [...byNote.values()]
    .sort((a, b) => a.note.at - b.note.at)
    .slice(-NOTES_PER_ALERT)
    .map(({ alerts: [first, ...others], note }) => {
      const isOfAll = first === undefined || others.length + 1 === all.length;
      const more = others.length > 0 ? `, and ${others.length} more` : '';
      const about = isOfAll ? '' : `, about ${summaryOf(moment, first, all)}${more}`;
      return html`<div class="note">
        <p class="dim">${noteWords(note).shortText} ${agoText(now - note.at)}${about}</p>
        <p class="text" dir="auto">${note.text}</p>
      </div>`;
    });
  const newest = html`${items.splice(-UNFOLDED_NOTES_MAX)}`;
  if (items.length === 0) return newest;
  return html`<details>
      <summary>${counted(items.length, 'earlier note')}</summary>
      ${items}
    </details>
    ${newest}`;
}

function agoText(ms: number): string {
  return ms < MINUTE_MS ? 'just now' : `${durationText(ms - (ms % MINUTE_MS))} ago`;
}

/** Links to the incident of an alert. The URL is relative to `/ack/TOKEN`, so it also works behind a proxy. */
export function webLink({ now, state }: Moment, fingerprint: string): Markup {
  const address = addressOfAlert(
    { ...existing(state.alerts, fingerprint), fingerprint },
    now,
    state,
  );
  return link(`../#/incidents/${address}`, 'Open in Tocsin');
}

function link(href: string, title: string): Markup {
  return html`<a href="${href}" rel="noreferrer">${title}</a>`;
}

/** Only an http or https URL becomes a link. */
function linkOrText(title: string, text: string): Markup | string {
  if (text === '') return '';
  const url = webUrl(text);
  return url === null ? html`<span>${title}: ${cut(text)}</span>` : link(url.href, title);
}

/** Says what is wrong, and where. The place tells the alert apart from the other alerts in `shown`. */
export function summaryOf(
  { clock, now, state }: Moment,
  alert: Alert,
  shown: readonly Alert[],
): string {
  const { headline, text } = problemOfAlert(state, alert, now, clock.zone);
  // The page names the author of a page by hand on another line.
  if (alert.page !== undefined) return cut(text);
  const name = labelValue(alert.labels, 'alertname');
  const namesakes = shown
    .map(({ labels }) => labels)
    .filter((each) => labelValue(each, 'alertname') === name);
  const title = headline ?? titleAmong(alert.labels, placeLabels(namesakes));
  return cut(text === '' ? title : `${title}: ${text}`);
}

export function cut(text: string): string {
  return shortened(text, TEXT_MAX);
}
