/**
 * Prints the history of an alert as text. A long history is shortened to one screen, and each first notification shows
 * where the time went.
 */

import { alertTitle } from '#base/lib/text/alert-title.ts';
import { printable } from '#base/lib/text/characters.ts';
import { evaluationLines } from '#base/lib/text/evaluation-text.ts';
import { isNamedBySummary } from '#base/lib/text/intake-text.ts';
import { withoutStatusTag } from '#base/lib/text/status-tag.ts';
import { spanText, timeTextIn } from '#base/lib/time/time-text.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelsFrom } from '#commands/labels.ts';
import type { Stories, Story, StoryLine } from '#service/api/stories.ts';
import { replacedText } from '#service/queries/wording/endings.ts';
import { alertName } from '#service/queries/wording/names.ts';
import { breachText } from '#service/queries/wording/waiting.ts';
import { latencyParts, roundedParts, totalMsOf } from './latency-parts.ts';
import { withOutageInWords } from './outage-lines.ts';
import { shorten } from './shorten.ts';
import { END_NOT_KNOWN } from './story-lines.ts';

/** A history with more lines is shortened, so that it fits on a screen together with its heading. */
const LINES_SHOWN = 20;

export interface TextOptions {
  /** The time zone in which times are shown; null means UTC. */
  readonly zone: string | null;
  /** Whether to show every line, however many there are. */
  readonly isFull: boolean;
  /** Whether the range has an end. An alert that fired at that end may have resolved since. */
  readonly hasEnd?: boolean;
}

/** Returns the lines of text for one history. */
export function storyText(story: Story, options: TextOptions): readonly string[] {
  const { lines, whyNot } = story;
  const shown = options.isFull ? lines : shorten(lines, LINES_SHOWN);
  const isOneDay = new Set(lines.map(({ at }) => dayOf(at, options))).size < 2;
  const rows = shown.flatMap((line) => {
    if (typeof line === 'string') return [line];
    const isUnchanged = options.isFull && line.what === 'no leader';
    const worded = isUnchanged ? [line] : withOutageInWords(line, options.zone);
    return worded.map((each) => lineText(each, isOneDay, options));
  });
  const answer = whyNot === null ? [] : [`why not ${whyNot.receiver}: ${whyNot.text}`];
  return [
    headingOf(story, options),
    ...problemLines(story),
    ...rows,
    ...(story.intakeText === undefined ? [] : [`  ${story.intakeText}.`]),
    ...valueLines(story.firings > 1 ? 'when it last fired' : 'when it fired', story.whenFired),
    ...valueLines('at the end of the range', story.atEnd),
    ...answer,
  ];
}

/** Returns a line with the alert's title and summary, as in a message. An alert without a summary gets no line. */
function problemLines({ annotations, labels }: Story): readonly string[] {
  const { description = '', summary = description } = annotations;
  if (summary === '') return [];
  const labelList = labelsFrom(Object.entries(labels));
  const title = alertTitle(labelList, annotations);
  const text = withoutStatusTag(summary).replace(/\s+/g, ' ');
  return [`  ${printable(isNamedBySummary(labelList) ? title : `${title}: ${text}`)}`];
}

function valueLines(when: string, evaluation: Story['whenFired']): readonly string[] {
  if (evaluation === undefined) return [];
  return [`  ${when}:`, ...evaluationLines(evaluation).map((line) => `    ${line}`)];
}

/** Returns the lines for a query that selected no alert: what is known about the check or the series that it names. */
export function noStoryLines({
  checks = [],
  hint = '',
  series,
}: Pick<Stories, 'checks' | 'hint' | 'series'>): readonly string[] {
  if (checks.length === 0) return hint === '' ? [] : hint.split('\n');
  const ofChecks = checks.flatMap(({ instances, text }) => [
    text,
    ...instances.flatMap((each) => valueLines(each.name || each.check, each)),
  ]);
  return [...ofChecks, ...(series?.lines ?? [])];
}

/** Returns one history as Markdown, for a post-mortem or a chat. */
export function storyMarkdown(story: Story, options: TextOptions): readonly string[] {
  const [heading = '', ...lines] = storyText(story, options);
  const safe = (text: string): string => text.trim().replace(/[\\`*_<>[\]|]/g, '\\$&');
  return [
    `**${safe(heading)}**`,
    '',
    ...lines.map((line) => `- ${safe(line).replace(/ {2,}/g, ' ')}`),
  ];
}

/** Returns one table row for each alert's history. */
export function overviewRows({ stories }: Stories): readonly Readonly<Record<string, string>>[] {
  return stories.map((story) => {
    const notified = story.lines.filter(({ what }) => what === 'notified');
    return {
      fingerprint: story.fingerprint,
      alert: nameOf(story),
      // The labels of an intake's alert rarely say what is wrong.
      summary: INTAKE_LABEL in story.labels ? (story.annotations['summary'] ?? '') : '',
      state: stateOf(story),
      firings: String(story.firings),
      last: story.lastFiredAt ?? '',
      notified: [...new Set(notified.map(({ receiver }) => receiver))].join(', '),
      whyNot: story.whyNot?.text ?? '',
    };
  });
}

function stateOf(story: Story): string {
  const { breach, state } = story;
  if (isEndUnknown(story)) return 'not known';
  if (isOnlyLone(story)) return 'fired without a majority';
  if (story.replacedBy !== undefined && breach === null) return 'replaced';
  if (story.noDataSince) return `firing, no data since ${story.noDataSince}`;
  if (breach === null) return state === 'pending' ? 'not known' : (story.unrecovered ?? state);
  if (breach.state === 'ended')
    return state === 'pending' ? 'recovered' : (story.unrecovered ?? state);
  return breach.firesAt === null ? breach.state : `pending, fires at ${breach.firesAt}`;
}

function headingOf(story: Story, { hasEnd, zone }: TextOptions): string {
  const { breach, firedAt, firings, lastFiredAt, replacedBy, resolvedAt, state } = story;
  const time = (at: string): string => timeTextIn(Date.parse(at), zone);
  const fired =
    firedAt === null
      ? state === 'pending'
        ? breach === null
          ? isOnlyLone(story)
            ? 'fired on a member without a majority; the cluster recorded no firing in the range'
            : 'whether it fired is not known'
          : breachText(breach, time)
        : story.lines.some(({ what }) => what === 'not known')
          ? 'when it fired is not known'
          : story.lines[0]?.sentAloneBy === undefined
            ? 'fired before the range'
            : 'fired on a member without a majority'
      : firings === 1
        ? `fired ${time(firedAt)}`
        : `fired ${firings} times, first ${time(firedAt)}, last ${time(lastFiredAt ?? firedAt)}`;
  const ending =
    replacedBy === undefined ? (story.unrecovered ?? 'resolved') : replacedText(story.hasRisen);
  let ended = resolvedAt === null ? '' : `, ${ending} ${time(resolvedAt)}`;
  const firing = hasEnd ? 'still fired at the end of the range' : 'still fires';
  if (resolvedAt === null && state === 'firing')
    ended = `, ${isEndUnknown(story) ? END_NOT_KNOWN : firing}`;
  else if (resolvedAt === null && replacedBy !== undefined) ended = `, ${ending}`;
  if (story.noDataSince) ended += `, no data since ${time(story.noDataSince)}`;
  const isAgain = state === 'resolved' && breach !== null && breach.state !== 'ended';
  const again = isAgain ? `; in breach again: ${breachText(breach, time)}` : '';
  return `${nameOf(story)}  ${fired}${ended}${again}  [${story.fingerprint}]`;
}

/** Whether only the pages of a member without a majority show that the alert has fired. */
function isOnlyLone({ breach, lines, state }: Story): boolean {
  return state === 'pending' && breach === null && lines.some(({ sentAloneBy }) => sentAloneBy);
}

function isEndUnknown({ lines }: Story): boolean {
  return lines.some(({ text }) => text === END_NOT_KNOWN);
}

function nameOf({ labels }: Story): string {
  return alertName(labelsFrom(Object.entries(labels)));
}

/** Returns whether a line stands for several events, and its text does not already say how many. */
export function needsCount({ textWithoutTries, times, what }: StoryLine): boolean {
  return times > 1 && what !== 'flapped' && textWithoutTries === undefined;
}

function lineText(line: StoryLine, isOneDay: boolean, options: TextOptions): string {
  const { at, index, latency, text, times, until } = line;
  const clock = (each: string): string => {
    const shown = timeTextIn(Date.parse(each), options.zone);
    return isOneDay ? shown.slice(11, 23) : shown.slice(0, 23);
  };
  const when = times === 1 ? clock(at) : `${clock(at)} – ${clock(until)}`;
  const often = needsCount(line) ? `  ×${times}` : '';
  // A merged line has only the latency of its first notification.
  const took = latency === null || times > 1 ? '' : `  ${latencyText(line, options)}`;
  return `  ${when.padEnd(isOneDay ? 27 : 49)}  #${String(index).padEnd(7)} ${text}${often}${took}`;
}

function dayOf(at: string, { zone }: TextOptions): string {
  return timeTextIn(Date.parse(at), zone).slice(0, 10);
}

/** Formats a latency: `5m6s after it began = 5m for + 6s group wait`. `--full` gives seconds with three decimals. */
function latencyText(line: StoryLine, { isFull }: TextOptions): string {
  const format = isFull ? (ms: number): string => (ms / 1_000).toFixed(3) : spanText;
  const exact = latencyParts(line);
  const parts = (isFull ? exact : roundedParts(exact)).map(
    ({ ms, name }) => `${format(ms)} ${name}`,
  );
  const total = `${format(totalMsOf(exact))}${isFull ? ' s' : ''} after it began`;
  return parts.length === 0 ? total : `${total} = ${parts.join(' + ')}`;
}
