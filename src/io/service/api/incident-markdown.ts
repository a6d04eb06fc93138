/**
 * Writes the start of a postmortem from the document of an incident. **Copy as Markdown** and `tocsin report ID` both use
 * it, so this file runs in the browser too, and must not import zod.
 */

import { capitalized } from '#base/lib/text/capitalized.ts';
import { escapedLines } from '#base/lib/text/characters.ts';
import { countedWithCommas as counted } from '#base/lib/text/counted.ts';
import { codeBlock, escapeMarkdown, quoteLines, tableLines } from '#base/lib/text/markdown.ts';
import { DAY_MS, durationText, HOUR_MS } from '#base/lib/time/durations.ts';
import type { Outage } from './common-schemas.ts';
import type { IncidentDocument } from './incident.ts';
import { answerDelayText, shownMsBetween } from './shown-span.ts';

/** The most alerts that the text names. It counts the others. */
const NAMED_ALERTS_MAX = 5;
/** Several outages that are shorter than this share one sentence. */
const SHORT_OUTAGE_MS = 10_000;
/** Matches a time within a sentence of the document. */
const UTC_TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g;

type Person = IncidentDocument['people'][number];

/** A time zone with the caller's own rules, so that the text agrees with the other times that the caller shows. */
interface Zone {
  /** Such as `Europe/Berlin`. */
  readonly name: string;
  /** Returns how many milliseconds the zone is ahead of UTC at an instant. */
  readonly offsetAt: (epochMs: number) => number;
}

export interface PostmortemOptions {
  /** The time zone of all times. Null means UTC. */
  readonly zone: Zone | null;
  /** The address of Tocsin, such as `https://tocsin.example.com`. Without it, the text has no link to the incident. */
  readonly url?: string | undefined;
  /** The path of the data directory that was read, as a word of the shell. The full report then reads it too. */
  readonly directory?: string | undefined;
  /** What people wrote about the incident outside of Tocsin. It is shown at the top, with its line breaks. */
  readonly preface?: string | null;
}

/** These are blocks of the full report too, so the report's HTML can print them. */
type Block =
  | { readonly kind: 'text' | 'code' | 'notes'; readonly text: string }
  | { readonly kind: 'links'; readonly links: readonly Readonly<Record<'title' | 'url', string>>[] }
  | ({ readonly kind: 'table'; readonly rows: readonly (readonly string[])[] } & Omit<
      Parameters<typeof tableLines>[0],
      'rows'
    >);

export interface Postmortem {
  readonly title: string;
  readonly subtitle: string;
  readonly sections: readonly {
    readonly id: string;
    readonly title: string;
    readonly blocks: readonly Block[];
  }[];
}

export function incidentMarkdown(incident: IncidentDocument, options: PostmortemOptions): string {
  return postmortemMarkdown(postmortemOf(incident, options));
}

export function postmortemMarkdown({ sections, subtitle, title }: Postmortem): string {
  const paragraphs = [
    [`# ${escapeMarkdown(title)}`],
    [escapeMarkdown(subtitle)],
    ...sections.flatMap((section) => [[`## ${section.title}`], ...section.blocks.map(linesOf)]),
  ];
  return escapedLines(`${paragraphs.map((lines) => lines.join('\n')).join('\n\n')}\n`);
}

function linesOf(block: Block): readonly string[] {
  if (block.kind === 'table') return tableLines(block);
  if (block.kind === 'notes') return quoteLines(block.text);
  if (block.kind === 'links')
    return [
      block.links
        .map(({ title, url }) => `[${title}](<${url.replace(/[<>\\\s]/g, encodeURIComponent)}>)`)
        .join(' · '),
    ];
  return block.kind === 'code' ? codeBlock('sh', [block.text]) : [escapeMarkdown(block.text)];
}

/** Returns the content of the text. Each paragraph begins with Tocsin's own words, so that no label can begin a list. */
export function postmortemOf(incident: IncidentDocument, options: PostmortemOptions): Postmortem {
  const { directory, preface, url } = options;
  const times = new Times(incident.startedAt, options.zone);
  const { notes, timeline } = incident;
  const source = directory ?? (url && `--url '${url.replaceAll("'", '%27')}'`);
  const sections = [
    {
      id: 'preface',
      title: 'In short',
      blocks: preface ? [{ kind: 'notes', text: preface } as const] : [],
    },
    { id: 'summary', title: 'What happened', blocks: summaryBlocks(incident, times, url) },
    { id: 'people', title: 'Who was paged', blocks: peopleBlocks(incident, times) },
    {
      id: 'minutes',
      title: 'Where the time went',
      blocks: table(['Time', 'Stage', 'Since the stage before'], stageRows(incident, times)),
    },
    {
      id: 'notes',
      title: 'Notes',
      blocks: notes.flatMap(({ at, author, text }): Block[] => [
        { kind: 'text', text: `At ${times.of(at)}, ${author} wrote:` },
        { kind: 'notes', text },
      ]),
    },
    {
      id: 'timeline',
      title: 'Timeline',
      blocks: table(
        ['Time', 'Event'],
        timeline.map(({ at, text, until }) => [
          times.of(at) + (until ? ` to ${times.of(until)}` : ''),
          times.within(text),
        ]),
      ),
    },
    { id: 'alerts', title: 'Alerts', blocks: alertBlocks(incident) },
    {
      id: 'report',
      title: 'Full report',
      blocks: [{ kind: 'code', text: incident.fullReport + (source ? ` ${source}` : '') } as const],
    },
  ];
  const facts = [
    `Incident ${incident.id}`,
    incident.severity,
    incident.teams.length > 0 ? `team ${incident.teams.join(', ')}` : '',
    `times in ${times.zone}`,
  ];
  return {
    title: incident.title,
    subtitle: facts.filter(Boolean).join(' · '),
    sections: sections.filter(({ blocks }) => blocks.length > 0),
  };
}

/** Returns no block if there are no rows. */
function table(columns: readonly string[], rows: readonly (readonly string[])[]): readonly Block[] {
  return rows.length === 0 ? [] : [{ kind: 'table', columns, rows, more: '' }];
}

function paragraphs(texts: readonly (string | false)[]): readonly Block[] {
  return texts.flatMap((text) => (text ? { kind: 'text', text } : []));
}

function summaryBlocks(
  incident: IncidentDocument,
  times: Times,
  url: string | undefined,
): readonly Block[] {
  const {
    alertCount,
    description,
    firingCount,
    id,
    outages = [],
    startedAt,
    summary,
    unknown,
  } = incident;
  const often = firingCount > alertCount ? ` ${counted(firingCount, 'time')}` : '';
  const began = `${capitalized(alertCount === 1 ? 'the alert' : counted(alertCount, 'alert'))} fired${often}`;
  const when = `${often || alertCount > 1 ? ', first' : ''} on ${times.withDate(startedAt)}`;
  const failed = [incident, ...incident.responders]
    .flatMap(({ people }) => people)
    .filter(({ failedAt }) => failedAt !== null);
  const said = [...new Set([summary, description])].filter(Boolean).join(' — ');
  const links = [
    ...(url
      ? [{ title: 'Open in Tocsin', url: `${url.replace(/\/+$/, '')}/#/incidents/${id}` }]
      : []),
    ...incident.links.map((link) => ({ title: capitalized(link.kind), url: link.url })),
  ];
  return [
    ...paragraphs([
      `${began}${when}. ${answerSentence(incident)}${endSentence(incident, times)}`,
      ...failed.map((each) => `Paging failed: ${each.person} ${failureText(each, times)}.`),
      said && `${alertCount === 1 ? 'The alert' : 'The first alert'} said: ${said}`,
      incident.isCarried &&
        'The history lacks the start of this incident, so earlier alerts, pages and notes may be missing.',
      ...unknown.map((part) => `Unknown: ${times.within(part)}.`),
      ...outageSentences(outages, times),
    ]),
    ...(links.length === 0 ? [] : [{ kind: 'links', links } as const]),
  ];
}

function outageSentences(outages: readonly Outage[], times: Times): readonly string[] {
  const msOf = ({ from, to }: Outage): number => Date.parse(to) - Date.parse(from);
  const sentenceOf = ({ text }: Outage): string => `${times.within(text)}.`;
  const short = outages.filter((each) => each.kind === 'no leader' && msOf(each) < SHORT_OUTAGE_MS);
  if (short.length < 2) return outages.map(sentenceOf);
  const seconds = Math.round(short.reduce((sum, each) => sum + msOf(each), 0) / 1_000);
  return [
    ...outages.filter((each) => !short.includes(each)).map(sentenceOf),
    `Tocsin recorded nothing during ${short.length} short outages, of ${durationText(seconds * 1_000)} in all.`,
  ];
}

/** Returns a sentence with a space after it. It is empty if no acknowledgement was due, or if the history may lack it. */
function answerSentence(incident: IncidentDocument): string {
  const { acknowledged, isCarried, people, unknown } = incident;
  if (acknowledged !== null)
    return `The first acknowledgement came ${answerDelayText(incident, acknowledged.at, roundedText)}, from ${acknowledged.by}. `;
  return people.length === 0 || isCarried || unknown.length > 0 ? '' : 'Nobody acknowledged. ';
}

/** Words the failed attempts to reach a person. The text is empty if there were none. */
function failureText({ failedAt, pagedAt }: Person, times: Times): string {
  if (failedAt === null) return '';
  return pagedAt === null
    ? `could not be reached (the first attempt failed at ${times.of(failedAt)})`
    : `could not be reached from ${times.of(failedAt)} to ${times.of(pagedAt)}`;
}

function endSentence(incident: IncidentDocument, times: Times): string {
  const { alertCount, endedAt, ending, firing, knownUntil, startedAt } = incident;
  const at = times.of(knownUntil);
  const span = spanText(startedAt, knownUntil);
  if (ending === null)
    return `At ${at}, after ${span}, ${alertCount === 1 ? 'it' : firing.length} still fired.`;
  if (endedAt === null)
    return `The history lacks the end of an alert. The incident lasted at least until ${at}, for ${span}.`;
  if (ending === 'resolved') return `The incident resolved at ${at}, after ${span}.`;
  return `The incident ended at ${at}, after ${span}, but the problem may have remained: ${endingsText(incident)}.`;
}

const ENDING_WORDS: Readonly<Record<string, string>> = {
  expired: 'expired without a recovery',
  edited: 'ended through an edit',
  replaced: 'gave way to a successor',
  closed: 'got closed by hand',
  unknown: 'ended at an unknown time',
};

function endingsText({ alertCount, endings }: IncidentDocument): string {
  return Object.entries(endings)
    .map(
      ([ending, count]) =>
        `${alertCount === 1 ? 'the alert' : counted(count, 'alert')} ${ENDING_WORDS[ending] ?? ending}`,
    )
    .join(', ');
}

function peopleBlocks(
  { isCarried, people, responders, timeline, unknown }: IncidentDocument,
  times: Times,
): readonly Block[] {
  const rows = [
    ...people.map((each) => personRow(each, times, '')),
    ...responders.flatMap(({ askedAt, askedBy, people: asked, to }) => {
      const why = ` (${askedBy} asked ${to} for help at ${times.of(askedAt)})`;
      if (asked.length === 0) return [[to, `no${why}`, 'none']];
      return asked.map((each) => personRow(each, times, why));
    }),
  ];
  // The rows of one person stand together, and only the first of them has the name.
  const byPerson = [...new Set(rows.map(([name]) => name))].flatMap((name) =>
    rows.filter(([each]) => each === name).map((row, i) => (i === 0 ? row : row.with(0, ''))),
  );
  const lone = timeline.some(({ what }) => what === 'lonePage')
    ? paragraphs([
        'The timeline has the pages that a member sent, or tried to send, without a majority.',
      ])
    : [];
  if (rows.length > 0) return [...table(['Person', 'Paged', 'Answer'], byPerson), ...lone];
  if (lone.length > 0) return lone;
  if (isCarried || unknown.length > 0) return paragraphs(['No page is known.']);
  // A receiver may be a service that pages people itself.
  return paragraphs([
    timeline.some(({ what }) => what === 'notified')
      ? 'No policy paged anybody. The timeline says who was notified.'
      : 'Nobody was paged.',
  ]);
}

/** `why` follows the words about the person's pages. */
function personRow(each: Person, times: Times, why: string): readonly string[] {
  const { answers, channels, pagedAt, pages, person, wasWoken } = each;
  const { unconfirmedAt, unconfirmedPages } = each;
  const answered = ({ at, kind, pagedAt: from }: Person['answers'][number]): string =>
    `${kind} at ${times.of(at)}${from === null ? '' : `, ${spanText(from, at)} after the page`}`;
  const paged = [
    failureText(each, times),
    pagedAt && times.of(pagedAt) + (channels.length > 0 ? ` by ${channels.join(', ')}` : ''),
    pages > 1 && `${counted(pages, 'page')} in all`,
    unconfirmedAt &&
      `${counted(unconfirmedPages, 'unconfirmed page')} ${unconfirmedPages > 1 ? 'from' : 'at'} ${times.of(unconfirmedAt)}`,
    wasWoken && 'woken during their night',
  ];
  const answer = answers.map(answered).join('; ') || 'none';
  return [person, (paged.filter(Boolean).join('; ') || 'no') + why, answer];
}

/** Returns the stages in the order of time, each with the time since the stage before it. */
function stageRows(incident: IncidentDocument, times: Times): readonly (readonly string[])[] {
  const { acknowledged, breachedAt, endedAt, ending, firstPagedAt, knownUntil, startedAt } =
    incident;
  const [unconfirmedAt] = incident.people.flatMap((each) => each.unconfirmedAt ?? []).sort();
  const failed = incident.people.find(({ failedAt }) => failedAt !== null);
  const loneAt = incident.timeline.find(({ what }) => what === 'lonePage')?.at;
  const firstPage = loneAt === undefined ? 'The first page' : "The cluster's first page";
  const stages = [
    [loneAt, 'A member began to page without a majority'],
    [breachedAt, 'The breach began'],
    [startedAt, 'The first alert fired'],
    [incident.timedFrom !== startedAt && incident.timedFrom, 'The alert was no longer muted'],
    [failed?.failedAt, `Attempts to reach ${failed?.person} began to fail`],
    [firstPagedAt, `${firstPage} ${failed ? 'got through' : 'was sent'}`],
    [firstPagedAt === null && unconfirmedAt, 'A page was attempted; its delivery is unconfirmed'],
    [acknowledged?.at, `${acknowledged?.by} acknowledged`],
    [endedAt, ending === 'resolved' ? 'The incident resolved' : 'The incident ended'],
    [ending === null && knownUntil, 'The incident still went on'],
  ].filter((stage): stage is [string, string] => typeof stage[0] === 'string');
  return stages
    .sort(([a], [b]) => Date.parse(a) - Date.parse(b))
    .map(([at, stage], i) => {
      const before = stages[i - 1]?.[0];
      return [times.of(at), stage, before === undefined ? '' : spanText(before, at)];
    });
}

function alertBlocks({ alertCount, alerts, labels }: IncidentDocument): readonly Block[] {
  const named = alerts.slice(0, NAMED_ALERTS_MAX).map(({ title }) => title);
  const more =
    alertCount > named.length ? `; and ${counted(alertCount - named.length, 'other')}` : '';
  const pairs = Object.entries(labels)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');
  return paragraphs([
    alertCount > 1 && `${counted(alertCount, 'alert')}: ${named.join('; ')}${more}.`,
    pairs && `${alertCount > 1 ? 'Shared labels' : 'Labels'}: ${pairs}`,
  ]);
}

/** Returns the time between two instants, so that it agrees with the whole seconds that the text shows. */
function spanText(from: string, to: string): string {
  return roundedText(shownMsBetween(from, to));
}

/** From a day on, the text has only whole hours. */
function roundedText(ms: number): string {
  return durationText(ms < DAY_MS ? ms : Math.round(ms / HOUR_MS) * HOUR_MS);
}

/** Writes times in one zone. A time on the day on which the incident began has no date. */
class Times {
  readonly zone: string;
  readonly #offsetAt: Zone['offsetAt'];
  readonly #firstDay: string;

  constructor(startedAt: string, zone: Zone | null) {
    this.zone = zone?.name ?? 'UTC';
    this.#offsetAt = zone?.offsetAt ?? (() => 0);
    this.#firstDay = this.#text(startedAt).slice(0, 11);
  }

  of(at: string): string {
    return this.#text(at).replace(this.#firstDay, '');
  }

  withDate(at: string): string {
    return this.#text(at).replace(' ', ' at ');
  }

  /** Rewrites the times within a sentence. A text that only looks like a time stays. */
  within(sentence: string): string {
    return sentence.replace(UTC_TIME, (at) => (Number.isNaN(Date.parse(at)) ? at : this.of(at)));
  }

  /** Returns a local time such as `2027-01-03 07:12:00`. */
  #text(at: string): string {
    const ms = Date.parse(at);
    return new Date(ms + this.#offsetAt(ms)).toISOString().slice(0, 19).replace('T', ' ');
  }
}
