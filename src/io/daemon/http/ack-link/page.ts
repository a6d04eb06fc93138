/**
 * Renders the web page behind an acknowledgement link: what is wrong, the runbook, one main action, the rare actions in a
 * fold, and the alerts. The page needs no login, so it shows no earlier firing.
 *
 * The page has no script, and loads only the image of its graph. All text is escaped, and the size of the page has a limit
 * that does not depend on the group.
 */

import { createHash } from 'node:crypto';
import { isOfIntake } from '#base/lib/text/alert-places.ts';
import { counted } from '#base/lib/text/counted.ts';
import { severityBeforeRise } from '#base/lib/text/intake-text.ts';
import { listText, oneLine } from '#base/lib/text/message-words.ts';
import { durationText, MINUTE_MS } from '#base/lib/time/durations.ts';
import { html, Markup } from '#base/template/markup.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { ACK_COMMENT_MAX } from '#commands/on-call/acks.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { DIP_MS_MAX } from '#fold/alerting/on-call/dips.ts';
import { STANDING_KINDS } from '#service/api/standing.ts';
import { canClose } from '#service/queries/alerts/closing.ts';
import { mostUrgent, standingsOf, type Standing } from '#service/queries/alerts/standing.ts';
import type { NextSteps } from '#service/queries/on-call/next-steps.ts';
import { ackSentence } from '#service/queries/wording/sentences.ts';
import type { State } from '#state/state.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { existing } from '#state/store/table.ts';
import { byAlertLabels } from '#views/alert-order.ts';
import type { Coverage } from '../../answers/coverage.ts';
import { endingText, HELD_RETURN, reassignedText } from '../../answers/wording.ts';
import { ackFields, chosenEnd, readerTimeText, type ReaderClock } from './ack-form.ts';
import { alertItem, helpLinks, notesList, summaryOf, webLink } from './alert-item.ts';
import { graphImage } from './graph-image.ts';
import { seenField } from './seen-alerts.ts';

const ALERTS_SHOWN = 20;
const NAMES_SHOWN = 3;

const STYLE = `
:root{color-scheme:light dark;--page:#fff;--text:#16181d;--dim:#565c68;--line:#c9cdd6;--go:#0b57d0;--on-go:#fff;--good:#146c2e;--bad:#b3261e}
@media (prefers-color-scheme:dark){:root{--page:#14161a;--text:#e8eaee;--dim:#a6adba;--line:#454b57;--go:#a8c7fa;--on-go:#062e6f;--good:#6dd58c;--bad:#f2b8b5}}
*{box-sizing:border-box}
body{margin:0 auto;padding:1rem;max-width:36rem;background:var(--page);color:var(--text);font:1rem/1.4 system-ui,sans-serif;overflow-wrap:anywhere}
h1{font-size:1.3rem;line-height:1.25;margin:0 0 .5rem}h2{font-size:1rem;margin:.5rem 0}h2.good{font-size:1.3rem}
p{margin:.25rem 0}
ul{list-style:none;margin:1rem 0;padding:0}
li{padding:.75rem 0;border-top:1px solid var(--line)}
label{display:block;margin-top:.75rem;color:var(--dim)}
button,input,select{display:block;width:100%;min-height:3rem;padding:.5rem;font:inherit;color:var(--text);background:var(--page);border:1px solid var(--line);border-radius:.5rem}
input[hidden]{display:none}
button{margin:.75rem 0;font-weight:600}
.go{min-height:4rem;font-size:1.25rem;color:var(--on-go);background:var(--go);border:0}
[value=unacknowledge]{width:auto;margin:0;padding:0;border:0;font-weight:400;color:var(--go);text-decoration:underline}
a{color:var(--go)}
img{display:block;width:100%;margin:.5rem 0}
.comment{display:flex;gap:.5rem}.comment button{flex:none;width:auto;margin:0;padding:0 .75rem}
.note{margin:.75rem 0;padding:.1rem .75rem;border-left:3px solid var(--go)}.text{white-space:pre-wrap}
.story{list-style:none;margin:.5rem 0 0;padding:0}.story li{padding:.1rem 0;border:0}.story span{white-space:nowrap}
.links{display:flex;flex-wrap:wrap;gap:0 1.25rem}.links>*{padding:.6rem 0}
.bundle li button{margin:.5rem 0 0}summary{padding:.75rem 0;color:var(--dim)}details ul{margin:0 0 0 1rem}
.dim{color:var(--dim)}.good{color:var(--good)}.bad{color:var(--bad)}
`;

export const POLICY = [
  "default-src 'none'",
  `style-src 'sha256-${createHash('sha256').update(STYLE).digest('base64')}'`,
  "img-src 'self'",
  "base-uri 'none'",
  "form-action 'self'",
  "frame-ancestors 'none'",
].join('; ');

/**
 * What the request did: it only viewed the page (`asked`), acknowledged (`posted`), took over, escalated, silenced or
 * closed (`done`), or failed (`problem`).
 */
export type Outcome = 'asked' | 'posted' | { readonly done: string } | { readonly problem: string };

export interface PageData extends Coverage, StateAtTime {
  readonly clock: ReaderClock;
  readonly outcome: Outcome;
  /** The log index of `state`. A form sends it back, so that a form which is submitted twice takes effect once. */
  readonly index: number;
  /** What Escalate would do. If it would notify nobody, the page has no such button. */
  readonly next: NextSteps;
  /** The comment that the request has posted, if it was not saved. The page shows it in its field again. */
  readonly draft: string;
  /** The part of a bundle that the page shows. */
  readonly part: string | undefined;
  /** The fields for the reader's name. Absent for the link of a person. */
  readonly nameFields: Markup | undefined;
}

export function* ackPage(data: PageData): Interruptible<string> {
  const { alerts, author, clock, hasReplaced, newer, next, now } = data;
  const { othersInBundle, outcome, reached, reassigned, state, tried } = data;
  const labelsOf = (fingerprint: string): Labels => existing(state.alerts, fingerprint).labels;
  const sorted = yield* sortInterruptibly(alerts, (a, b) =>
    byAlertLabels(labelsOf(a), labelsOf(b)),
  );
  const byKind = Map.groupBy(yield* standingsOf(data, sorted), ([, { kind }]) => kind);
  const listed = STANDING_KINDS.flatMap((kind) => byKind.get(kind) ?? []);
  const standings = listed.map(([, standing]) => standing);
  const own = standings.find(({ by, kind }) => kind === 'acknowledged' && by === author)?.ack;
  const others = new Set(standings.flatMap(({ ack }) => ack?.author ?? []));
  others.delete(author);
  let closable = 0;
  for (const fingerprint of alerts) {
    if (canClose(existing(state.alerts, fingerprint))) closable++;
    yield;
  }
  const shown = listed.slice(0, ALERTS_SHOWN).map(([fingerprint]) => fingerprint);
  const shownAlerts = shown.map((each) => existing(state.alerts, each));
  const summaries = shownAlerts.map((each) => summaryOf(data, each, shownAlerts));
  // The first line counts only the kind of alerts that the heading counts.
  const rest = mostUrgent(standings).length - 1;
  const names = namesText([...others]);
  // With several alerts, the list gives the end of each acknowledgement.
  const end = alerts.length === 1 ? chosenEnd(own, now, clock) : null;
  const done =
    own === undefined
      ? `Already acknowledged by ${names}`
      : `Acknowledged by ${author}${end === null ? '' : ` ${end.text}`}`;
  const heading = unansweredHeading(standings, newer) ?? done;
  const items = listed.slice(0, ALERTS_SHOWN).map(([fingerprint, standing], i) =>
    alertItem(data, {
      fingerprint,
      summary: summaries[i] ?? '',
      standing,
      count: shown.length,
      isFirst: i === 0,
    }),
  );
  const canAcknowledge = standings.some(({ kind }) => kind !== 'acknowledged');
  const canTakeOver = others.size > 0;
  const hasForm = canAcknowledge || own !== undefined;
  const lead = `${withSeverity(summaries[0] ?? '', shownAlerts[0]?.labels ?? [])}${rest > 0 ? `, and ${rest} more` : ''}`;
  const { main = '', rare = commentField(data) } = hasForm
    ? ackFields({ ...data, alerts: shown, hasOpen: canAcknowledge, own }, commentField(data))
    : {};
  const takeOver = canTakeOver ? takeOverButton(author, names) : '';
  const undo = own === undefined ? '' : actionButton('unacknowledge', 'Undo my acknowledgement');
  const folded = html`${rare} ${canAcknowledge ? [takeOver, undo] : ''}
  ${actionButton('escalate', escalateLabel(next, author))} ${actionButton('silence', 'Silence 1h')}
  ${closable > 0 ? closeButton(closable, alerts.length) : ''}`;
  const body = html`<h1>${lead}</h1>
    <p class="links">${shownAlerts[0] ? helpLinks(data, shownAlerts[0]) : ''}</p>
    <h2 class="${canAcknowledge || newer > 0 ? '' : 'good'}">${heading}</h2>
    ${newerWarning(data)} ${outcomeLine(outcome)}
    ${othersInBundle > 0 ? html`<p class="bad"><a href="?">${counted(othersInBundle, 'other alert')}</a> to acknowledge</p>` : ''}
    ${hasReplaced ? replacementLine(state, shown) : ''}
    ${reassigned.length > 0 ? html`<p class="dim">This page leaves out ${counted(reassigned.length, 'reassigned alert')}.</p>` : ''}
    ${notesList(data, shown)} ${data.nameFields ?? ''} ${canAcknowledge ? main : takeOver}
    ${moreActions(data, folded)} ${canAcknowledge ? '' : undo}
    ${reached.length > 0 ? html`<p class="dim">The escalation has reached ${namesText(reached)}.</p>` : ''}
    ${tried.length > 0 ? html`<p class="dim">The escalation has tried ${namesText(tried)}, without a confirmed delivery.</p>` : ''}
    ${graphImage(state, shown, data.part)}
    <ul>
      ${items}
    </ul>
    ${alerts.length > shown.length ? html`<p>and ${alerts.length - shown.length} more</p>` : ''}`;
  return page(heading, answerForm(data, hasForm, body));
}

/**
 * Returns the heading of a page, which counts the alerts that need attention most. Returns null if all alerts are
 * acknowledged, and their group has no `newer` alerts.
 */
export function unansweredHeading(standings: readonly Standing[], newer: number): string | null {
  const urgent = mostUrgent(standings);
  const kind = urgent[0]?.kind;
  const count = counted(urgent.length, 'alert');
  if (kind === 'open') return `${count} to acknowledge`;
  if (newer > 0) return `${counted(newer, 'newer alert')} not acknowledged`;
  if (kind === 'acknowledged') return null;
  return `${count} ${standingText(urgent)}`;
}

/** Words how some alerts of one kind stand, such as `held by ana and ben`. */
export function standingText(some: readonly Standing[]): string {
  const names = namesText([...new Set(some.map(({ by }) => by))].map((name) => oneLine(name)));
  return `${some[0]?.kind}${names && ` by ${names}`}`;
}

/** Adds an alert's severity to its summary, unless the alert is from an intake whose headline already names the severity. */
function withSeverity(summary: string, labels: Labels): string {
  const severity = oneLine(labelValue(labels, 'severity'));
  const isNamed = isOfIntake(labels) && summary.includes(severity);
  return severity === '' || isNamed ? summary : `${summary} (${severity})`;
}

/** Says why the page has other alerts than the message had. `shown` has the fingerprints of the alerts on the page. */
function replacementLine(state: State, shown: readonly string[]): Markup {
  const text = shown.some((each) => severityBeforeRise(state, each) !== null)
    ? 'The severity has risen since this message.'
    : 'An edit has replaced alerts of this message. This page has their successors.';
  return html`<p class="dim">${text}</p>`;
}

export function outcomeLine(outcome: Outcome): Markup | string {
  if (typeof outcome === 'string') return '';
  return 'done' in outcome
    ? html`<p class="good" role="status"><strong>${outcome.done}</strong></p>`
    : html`<p class="bad" role="alert">${outcome.problem}</p>`;
}

/**
 * Puts the page into one form, so that every button sends the comment. The form has no `action`, so it posts to the
 * page's own URL, which also works behind a proxy.
 *
 * Enter in the comment presses the form's first button, which is hidden. It acknowledges if the page offers that, and
 * otherwise adds a note. So Enter never escalates, takes over or closes.
 */
function answerForm(data: PageData, canAcknowledge: boolean, content: Markup): Markup {
  return html`<form method="post">
    <input type="submit" name="action" value="${canAcknowledge ? 'acknowledge' : 'note'}" hidden />
    <input type="hidden" name="shown" value="${data.index}" />
    ${seenField(data)} ${content}
  </form>`;
}

function commentField({ draft }: PageData): Markup {
  return html`<label for="comment">Comment (optional)</label>
    <div class="comment">
      <input id="comment" name="comment" maxlength="${ACK_COMMENT_MAX}" value="${draft}" />
      <button name="action" value="note">Add note</button>
    </div>
    ${draft === '' ? '' : html`<p class="bad">This comment is not saved.</p>`}
    <p class="dim">Every button saves your comment as a note.</p>`;
}

function takeOverButton(author: string, formerAuthors: string): Markup {
  return html`${actionButton('take', `Take over${author && ` as ${author}`}`)}
    <p class="dim">Take over if you handle this in place of ${formerAuthors}.</p>`;
}

/** Folds the rare actions away. The fold is open while it has a comment that is not saved. */
function moreActions({ draft }: PageData, actions: Markup): Markup {
  return html`<details ${draft === '' ? '' : 'open'}>
    <summary>More actions</summary>
    ${actions}
  </details>`;
}

/** An action with an empty label has no button. */
function actionButton(action: string, label: string): Markup | string {
  return label && html`<button name="action" value="${action}">${label}</button>`;
}

/** Renders Close. It comes last, far from Acknowledge, because nothing pages for a closed alert again. */
function closeButton(closable: number, all: number): Markup {
  const label = all === 1 ? 'Close' : `Close ${counted(closable, 'alert')}`;
  return html`<p class="dim">
      Close an alert when its problem is over. A closed alert pages nobody.
    </p>
    ${actionButton('close', label)}`;
}

/** Returns the label of the button Escalate, or an empty string if the button would notify nobody. */
function escalateLabel(next: NextSteps, reader: string): string {
  if (!next.canEscalate || next.notifies.length === 0) return '';
  const others = next.notifies.filter((name) => name !== reader);
  const hasReader = others.length < next.notifies.length;
  const whom = hasReader
    ? `you again${others.length > 0 ? `, and ${namesText(others)}` : ''}`
    : namesText(others);
  if (next.startsNewRound) return `Escalate: start a new round and page ${whom}`;
  return hasReader ? `Escalate: page ${whom}` : `Escalate to ${whom}`;
}

function namesText(names: readonly string[]): string {
  return listText(names.slice(0, NAMES_SHOWN), names.length);
}

export function newerWarning({
  isEscalating,
  newer,
}: Pick<Coverage, 'isEscalating' | 'newer'>): Markup | string {
  if (newer === 0) return '';
  return html`<p class="bad" role="alert">
    This link does not cover ${counted(newer, 'newer alert')} of the same group, which nobody has
    acknowledged. ${isEscalating ? 'The escalation goes on.' : ''} Use the link of a newer message
    if you have one, or else the web interface.
  </p>`;
}

/** The effect of acknowledging alerts that are in a dip, that is, resolved but possibly about to fire again. */
export interface AnswerInDip {
  readonly hasEndedPause: boolean;
  readonly durationMs: number | null;
}

/** Renders the page for a link whose alerts have all resolved or expired. */
export function endedPage(data: PageData, answer: AnswerInDip | undefined): string {
  const { draft, inDip, isPaused, outcome, reassigned, resolved } = data;
  const [title, text] = answer === undefined ? endedTexts(data) : answeredTexts(data, answer);
  const alerts = inDip.slice(0, ALERTS_SHOWN);
  const noted = [...reassigned, ...resolved].slice(0, ALERTS_SHOWN);
  const hasField = draft !== '' || noted.length > 0;
  const field = hasField ? commentField(data) : '';
  const ack =
    isPaused && ackFields({ ...data, alerts, hasOpen: true, own: undefined }, commentField(data));
  const body = html`<h1>${title}</h1>
    ${outcomeLine(outcome)}
    <p>${text}</p>
    ${newerWarning(data)} ${notesList(data, noted)}
    ${isPaused || hasField ? (data.nameFields ?? '') : ''}
    ${ack ? [ack.main, moreActions(data, ack.rare)] : field}
    ${noted[0] === undefined ? '' : html`<p class="links">${webLink(data, noted[0])}</p>`}`;
  return page(title, isPaused || hasField ? answerForm(data, isPaused, body) : body);
}

type TitleAndText = readonly [title: string, text: string];

const DIP_TEXT = durationText(DIP_MS_MAX);

function answeredTexts(
  { author, isReturnHeld }: Coverage,
  { durationMs, hasEndedPause }: AnswerInDip,
): TitleAndText {
  const done = hasEndedPause ? ' Your acknowledgement has ended their paused escalation.' : '';
  const withoutDuration = isReturnHeld
    ? HELD_RETURN
    : 'If they fire again, they are not acknowledged, and people are paged again.';
  const onReturn =
    durationMs === null
      ? withoutDuration
      : `If they fire again within ${DIP_TEXT}, they stay acknowledged until ${roundedText(durationMs)} from now.`;
  return [
    hasEndedPause ? 'Escalation ended' : `Acknowledged by ${author}`,
    `The alerts of this message are not firing now.${done} ${onReturn}`,
  ];
}

function endedTexts(coverage: PageData): TitleAndText {
  const { clock, ending, hasFiredAgain, isPaused, newer, now, reassigned, waitingAck } = coverage;
  if (reassigned.length > 0 && !isPaused) {
    const text = reassignedText(coverage.state, reassigned);
    return ['Reassigned', `${text} This link can only add a note.`];
  }
  if (isPaused) {
    return [
      ending === 'closed' ? 'Closed' : 'Escalation paused',
      `${endingText(coverage)} If the alerts return soon, their escalation resumes, unless you acknowledge now. With a duration, your acknowledgement also covers their return.`,
    ];
  }
  if (hasFiredAgain) {
    return [
      'Firing again',
      'An alert of this message has fired again, and this link does not cover it.',
    ];
  }
  const ended = newer > 0 ? 'This link covers no alert that fires now.' : endingText(coverage);
  const onReturn =
    waitingAck === undefined
      ? ''
      : ` An acknowledgement still covers a return after less than ${DIP_TEXT}: ${ackSentence(waitingAck, (at) => readerTimeText(at, now, clock))}.`;
  return ['Nothing to acknowledge', ended + onReturn];
}

/** Words a duration, rounded up to whole minutes. */
function roundedText(ms: number): string {
  return durationText(Math.ceil(ms / MINUTE_MS) * MINUTE_MS);
}

export function noticePage(title: string, text: string): string {
  return page(
    title,
    html`<h1>${title}</h1>
      <p>${text}</p>`,
  );
}

export function page(title: string, body: Markup): string {
  // The style is kept out of the template below, where the code formatter would indent it and so break its hash in
  // {@link POLICY}.
  const style = new Markup(`<style>${STYLE}</style>`);
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>${title} · Tocsin</title>
        ${style}
      </head>
      <body>
        <main>${body}</main>
      </body>
    </html>`.text;
}
