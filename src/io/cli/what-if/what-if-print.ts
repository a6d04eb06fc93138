/**
 * Formats the result of a what-if: its verdict, one line for each person and receiver, one line for each message that would
 * differ, and its proof. A is the recorded history, and B is the simulated one.
 */

import { counted, withCommas } from '#base/lib/text/counted.ts';
import { preciseSpanText, spanText, timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import type { RecordedReceivers } from '#replay/what-if/receivers.ts';
import { deferredSentence, deferredText, lacksMemory } from '#replay/what-if/results/deferrals.ts';
import type { Differences } from '#replay/what-if/results/differences.ts';
import type { WhatIf } from '#replay/what-if/what-if.ts';
import type { WhatIfDocument } from '#service/api/what-if.ts';
import { reasonWithoutRecovery } from '#service/queries/wording/endings.ts';
import {
  cellLines,
  tableLines,
  terminalLines,
  type Column,
  type Format,
} from '../shared/render-table.ts';
import type { Span } from './what-if-run.ts';

type Row = WhatIfDocument['pages'][number];
type ReceiverLine = WhatIfDocument['receivers'][number];

/** Returns three lines: what B changes, the result of the proof, and the first decision that the change alters. */
export function proofLines({ change, proof }: WhatIfDocument): readonly string[] {
  const { firstDifference: first, nullRoots, seriesLeftOut } = proof;
  const changed = change.map(({ text }) => text).join(', ');
  const roots =
    nullRoots.compared === 0
      ? 'there is no snapshot to compare with'
      : `without the change, B matches ${nullRoots.matched} of ${counted(nullRoots.compared, 'recorded snapshot')}`;
  const difference =
    first === null
      ? 'B decides nothing differently'
      : `first difference at entry ${first.index}, ${first.at}${first.group === '' ? '' : `, group ${first.group}`}`;
  return [
    `A is what happened; B is A ${changed === '' ? 'replayed without a change' : changed}`,
    `proof: ${seriesLeftOut === undefined ? roots : leftOutText(seriesLeftOut)}`,
    changed === '' ? difference : `with the change: ${difference}`,
  ];
}

/** Says what a what-if has not proved, because it has left out that many quiet series. */
export function leftOutText(series: number): string {
  return (
    `left out ${withCommas(series)} series while they cannot affect an alert, ` +
    'so it is not proved that the states match the recorded snapshots (--all-series proves it)'
  );
}

/** Converts the UTC times within a sentence to the time zone `zone`. */
export function inZone(sentence: string, zone: string | null): string {
  return sentence.replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z/g, (time) => {
    const at = Date.parse(time);
    return at > 0 ? timeTextIn(at, zone) : time;
  });
}

interface Shown {
  readonly format: Format;
  /** The time zone of tables. Null means UTC. */
  readonly zone: string | null;
  /** The width of the terminal. Undefined if the output goes elsewhere. */
  readonly width: number | undefined;
  /**
   * The number of notifications that one side has sent and the other side is still waiting to send when the range ends.
   */
  readonly overdue: number;
  /** Whether all of the range is known. */
  readonly isKnown: boolean;
}

export function reportLines(document: WhatIfDocument, shown: Shown): readonly string[] {
  const { format, zone } = shown;
  switch (format) {
    case 'json':
      return [JSON.stringify(document, null, 2)];
    case 'jsonl':
      return document.pages.map((row) => JSON.stringify(row));
    case 'csv':
    case 'md':
      return cellLines(differenceColumns(zone), document.pages, format);
    case 'table':
    case 'wide': {
      const width = format === 'table' ? shown.width : undefined;
      const table = terminalLines(differenceColumns(zone), document.pages, width);
      return [
        verdict(document, shown),
        ...(document.people === undefined ? [] : ['', ...tableLines(PEOPLE, document.people)]),
        ...(document.receivers.length === 0
          ? []
          : ['', ...tableLines(RECEIVERS, document.receivers)]),
        ...(document.pages.length === 0 ? [] : ['', ...table]),
      ];
    }
  }
}

/** Returns the document with only those differing notifications that contain `text` in any field, ignoring case. */
export function filterByText(document: WhatIfDocument, text = ''): WhatIfDocument {
  const word = text.toLowerCase();
  const pages = document.pages.filter((row) => JSON.stringify(row).toLowerCase().includes(word));
  return { ...document, pages };
}

const count = (value: number): string => (value === 0 ? '' : String(value));

const RECEIVERS: readonly Column<ReceiverLine>[] = [
  { title: 'RECEIVER', text: ({ name }) => name },
  { title: 'A', text: ({ a }) => String(a) },
  { title: 'B', text: ({ b }) => String(b) },
  { title: 'ONLY-A', text: ({ onlyA }) => count(onlyA) },
  { title: 'ONLY-B', text: ({ onlyB }) => count(onlyB) },
  { title: 'EARLIER-B', text: ({ earlierB }) => count(earlierB) },
  { title: 'LATER-B', text: ({ laterB }) => count(laterB) },
];

const PEOPLE: readonly Column<NonNullable<WhatIfDocument['people']>[number]>[] = [
  { title: 'PERSON', text: ({ name }) => name },
  { title: 'PAGES-A', text: ({ a }) => String(a) },
  { title: 'PAGES-B', text: ({ b }) => String(b) },
  { title: 'AT-NIGHT-A', text: ({ nightA }) => count(nightA) },
  { title: 'AT-NIGHT-B', text: ({ nightB }) => count(nightB) },
];

const differenceColumns = (zone: string | null): readonly Column<Row>[] => [
  { title: 'TIME', text: ({ at }) => inZone(at, zone) },
  { title: 'WHAT', text: ({ what }) => what },
  { title: 'WHO', text: ({ integration }) => integration },
  { title: 'ALERTS', text: sidesText },
  {
    title: 'BECAUSE',
    text: (row) => inZone(becauseText(row, spanText), zone),
    csvText: (row) => inZone(becauseText(row, preciseSpanText), zone),
  },
];

/** The maximum number of alert names in one line. The remaining alerts are only counted. */
const NAMES_MAX = 3;

/** Returns the ALERTS cell of a row. It lists the alerts of A and B separately if they differ. */
function sidesText(row: Row): string {
  const { a, b } = row;
  if (a === null || b === null || onlyTexts(row).length === 0)
    return alertsText({ ...row, unrecovered: (a ?? b)?.unrecovered });
  return `A: ${alertsText(a)} / B: ${alertsText(b)}`;
}

function onlyTexts({ a, b }: Row): readonly string[] {
  return Object.entries({ A: a, B: b }).flatMap(([name, side]) => {
    const text = side?.only ? alertsText({ ...side, ...side.only }) : '';
    return text === '' ? [] : [`only in ${name}: ${text}`];
  });
}

type Side = NonNullable<Row['a']>;

function alertsText({
  firing,
  resolved,
  unrecovered,
}: Pick<Side, 'firing' | 'resolved' | 'unrecovered'>): string {
  // Alerts can share a name, so one word must fit them all. `ended` is also true of an alert that has recovered.
  const end = unrecovered === undefined ? 'resolved' : 'ended';
  const parts = [namesText(firing, 'firing'), namesText(resolved, end)];
  return parts.filter((part) => part !== '').join('; ');
}

function namesText(names: readonly string[], what: string): string {
  if (names.length === 0) return '';
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  // Count repeated names. Several pushed alerts can share a name and differ only in labels that the name omits.
  const all = Array.from(counts, ([name, times]) => (times === 1 ? name : `${name} ×${times}`));
  const shown = all.slice(0, NAMES_MAX).join(', ');
  const more = all.length > NAMES_MAX ? ` and ${all.length - NAMES_MAX} more` : '';
  return `${shown}${more} ${what}`;
}

function becauseText(row: Row, formatSpan: typeof spanText): string {
  const { a, b, because, deltaMs } = row;
  // If both sides sent the message, only the later side needs a reason.
  const causes = because.filter((each) => deltaMs === null || (each.a === null) === deltaMs >= 0);
  const sentences = causes.map((each) => (each.a === null ? `B: ${each.b ?? ''}` : `A: ${each.a}`));
  sentences.unshift(...onlyTexts(row));
  if (deltaMs !== null && Math.abs(deltaMs) >= 1_000) {
    const from = b?.deliveredFrom ?? null;
    const distance = formatSpan(Math.abs(deltaMs));
    const known =
      from === null
        ? ''
        : `, or as early as ${from}: the log does not show when the receiver recovered`;
    sentences.unshift(`${distance} ${deltaMs < 0 ? 'sooner' : 'later'}${known}`);
  }
  if (a !== null && b === null) sentences.unshift(`A: ${reasonText(a)}`);
  if (b !== null && a === null) sentences.unshift(`B: ${reasonText(b)}`);
  return sentences.join('; ');
}

function reasonText({ reason, through, unrecovered }: Side): string {
  const text = unrecovered === undefined ? reason : reasonWithoutRecovery(reason);
  return through === undefined ? text : `${text} (${through})`;
}

function verdict(
  { deferred, lost, lostIncidents, outcomes, pages, receivers }: WhatIfDocument,
  { isKnown, overdue }: Shown,
): string {
  const sum = (side: 'a' | 'b'): number => receivers.reduce((total, each) => total + each[side], 0);
  const none =
    isKnown && !deferred.some(lacksMemory)
      ? 'nothing would differ'
      : 'whether anything would differ is not known';
  const parts = [
    `notifications: ${sum('a')} in A, ${sum('b')} in B`,
    ...(pages.length + overdue === 0 ? [none] : []),
    ...(pages.length === 0 ? [] : [`${pages.length} would differ`]),
    ...(overdue === 0 ? [] : [`${overdue} would come later on one side, or never`]),
    ...(lost.length === 0
      ? []
      : [
          `${counted(lost.length, 'notification of A is', 'notifications of A are')} about alerts ${lostIncidents.some((each) => each.isStillNotified) ? 'for which B may wake nobody' : 'of which B notifies nobody'}`,
        ]),
    ...deferred.map(deferredText),
    ...(outcomes.modelled === 0 ? [] : [`${triesText(outcomes.modelled)} modelled`]),
  ];
  return parts.join('; ');
}

function triesText(tries: number): string {
  return counted(tries, 'attempt is', 'attempts are');
}

/**
 * Returns a note about notifications that cannot be compared, because the log ends before the other side would decide
 * them.
 */
export function undecidedOf({ undecided }: Differences): readonly string[] {
  if (undecided === 0) return [];
  return [
    `${counted(undecided, 'notification at the end of the log is', 'notifications at the end of the log are')} not compared: one side decides later`,
  ];
}

/** Returns a sentence for each thing that the log cannot tell and that affects this what-if. */
export function unknownOf(
  run: WhatIf,
  receivers: RecordedReceivers,
  { end, start: from }: Span,
): readonly string[] {
  const { carried, deferred, replay, stateOfB } = run;
  // Skip the time before the cluster's first entry, because it has no entries to name.
  const parts = replay.unknownOfAll.filter(({ to }) => to !== 0);
  const sentences = parts.map((each) => {
    if (each.cause === 'restored')
      return `the time that a restore has lost before entry ${each.from} is not known: nothing is compared there`;
    const until = each.to === null ? 'on' : `to ${each.to}`;
    return `the state is not known from entry ${each.from} ${until} (${each.cause}): nothing is compared there`;
  });
  if (end < replay.knownAt) {
    sentences.push(
      `the range ends before what is known, which begins at ${timeText(replay.knownAt)}`,
    );
  }
  if (from > replay.endedAt) {
    sentences.push(
      `the range begins after what is known, which ends at ${timeText(replay.endedAt)}`,
    );
  }
  if (from !== -Infinity && replay.knownAt > from) {
    sentences.push(
      `B begins at ${timeText(replay.knownAt)}, the first time at which the state is known`,
    );
  }
  if (carried > 0) {
    const began = timeText(replay.knownAt);
    const hasEarlier = replay.tally.firstIndex > replay.logFrom && parts.length === 0;
    const hint = hasEarlier ? 'a longer --warm-up begins earlier' : 'no earlier state is known';
    sentences.push(
      `${counted(carried, 'notification of A is', 'notifications of A are')} about alerts that were already firing when B began (${began}). ` +
        `They also fire in B, even if the change would have prevented that: ${hint}`,
    );
  }
  sentences.push(...deferred.map(deferredSentence));
  sentences.push(...unrecordedOf(run));
  const b = stateOfB?.config?.command.config;
  if ((b?.timeIntervals.length ?? 0) > 0) {
    sentences.push(`time intervals use the time zone data of Node.js ${process.version}`);
  }
  if (b?.escalations !== undefined) {
    sentences.push(
      'in B, people answer as quickly after their page as they did in A; nobody answers an alert that only B has, unless it shares a page with an answered alert',
    );
  }
  if (receivers.assumed > 0) {
    const isWhole = replay.tally.firstIndex === 1 && parts.length === 0 && end === Infinity;
    const untried = isWhole ? 'never tried' : 'not tried in the replayed part of the log';
    sentences.push(
      `${triesText(receivers.assumed)} to a channel that was ${untried}, and counted as delivered`,
    );
  }
  if (stateOfB === null) sentences.push('the state is not known anywhere in the range');
  return sentences;
}

/** Returns a sentence for each part of the change for which the log has no data. */
export function unrecordedOf({
  ineffectiveSettings,
  replay,
  stateOfB,
  unrecordedRules,
}: WhatIf): readonly string[] {
  const sentences: string[] = [];
  const a = replay.state?.config?.command.config;
  const b = stateOfB?.config?.command.config;
  const polled = new Set(a?.monitors.map(({ name }) => name));
  const others = (b?.monitors ?? []).filter(({ name }) => !polled.has(name));
  if (others.length > 0) {
    const names = others.map(({ name }) => name).join(', ');
    sentences.push(`what these monitors would have read is not recorded: ${names}`);
  }
  if (ineffectiveSettings.size > 0) {
    sentences.push(
      `the effect of ${[...ineffectiveSettings].join(', ')} cannot be answered: the recorded events were accepted and ` +
        'translated already, and the log has no bodies. B takes these events unchanged; tocsin test can try a body',
    );
  }
  if (unrecordedRules.size > 0) {
    sentences.push(
      `what these rules would have returned cannot be answered: ${[...unrecordedRules].join(', ')}. With another query, ` +
        'interval, limit or external labels B takes the recorded results; a new rule, or one with other labels, has none',
    );
  }
  return sentences;
}
