/** Writes the report of an import for a person: what is proved, what differs, and what is left to do. */

import { countedWithCommas, withCommas } from '#base/lib/text/counted.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Conversion, UrlChange, Verdict } from '../conversion.ts';
import type { Note, NoteLevel, Subject, SubjectKind } from '../notes.ts';
import type { Vendor } from '../vendor.ts';
import { paragraph, section, spaced } from './layout.ts';

export interface ReportContext {
  readonly vendor: Pick<Vendor, 'name' | 'title'>;
  /** The folder of the saved answers. */
  readonly folder: string;
  /** The file of the definitions. */
  readonly file: string;
}

const PLURALS: Readonly<Record<SubjectKind, string>> = {
  person: 'people',
  schedule: 'schedules',
  policy: 'policies',
  intake: 'intakes',
  heartbeat: 'heartbeats',
  team: 'teams',
};
const KINDS = Object.keys(PLURALS) as readonly SubjectKind[];

/** A note with more items than this lists them in one paragraph, if no item has a detail. */
const ITEM_LINES_MAX = 8;

export function reportText(conversion: Conversion, context: ReportContext): string {
  const { names, verdicts } = conversion;
  const { title } = context.vendor;
  const counts = KINDS.flatMap((kind) =>
    names[kind] === undefined ? [] : countedWithCommas(names[kind].size, kind, PLURALS[kind]),
  );
  const agreeing = verdicts.filter(isProved).length;
  const lines = [
    ...paragraph('', `Imported from ${title}: ${counts.join(', ')}.`),
    ...section(
      `SCHEDULES THAT AGREE WITH ${title.toUpperCase()}: ${withCommas(agreeing)} OF ${withCommas(verdicts.length)}`,
      [...verdicts]
        .sort((a, b) => Number(isProved(a)) - Number(isProved(b)))
        .flatMap((verdict) => paragraph('  - ', verdictText(verdict, title))),
    ),
    ...section('NEEDS YOUR ATTENTION', noteLines(conversion, 'action')),
    ...section('APPROXIMATED', noteLines(conversion, 'approximated')),
    ...section('DROPPED', noteLines(conversion, 'dropped')),
    ...section('EXACT', exactLines(conversion)),
    ...section('URLS TO CHANGE', urlLines(conversion.urlChanges, context)),
    ...section('NEXT STEPS', nextSteps(conversion, context)),
  ];
  return `${lines.join('\n')}\n`;
}

export function isProved({ difference, range, untranslatable }: Verdict): boolean {
  return difference === null && untranslatable === undefined && range.from < range.to;
}

function verdictText(verdict: Verdict, vendor: string): string {
  const { difference, range, schedule, shifts, untranslatable, zone } = verdict;
  const when = (at: number): string => timeTextIn(at, zone).slice(0, 19).replace('T', ' ');
  if (untranslatable !== undefined) return `${schedule} IS NOT TRANSLATED: ${untranslatable}.`;
  if (range.from >= range.to) return `${schedule} IS NOT VERIFIED: ${vendor} gave no shifts.`;
  if (difference === null) {
    const days = `from ${when(range.from).slice(0, 10)} to ${when(range.to).slice(0, 10)}`;
    return `${schedule} agrees at every instant ${days}, in ${countedWithCommas(shifts, 'shift')}.`;
  }
  const who = (people: readonly string[]): string => people.join(', ') || 'nobody';
  return (
    `${schedule} DIFFERS, first at ${when(difference.at).replace(/:00$/, '')} (${zone}): ` +
    `${vendor} has ${who(difference.vendor)}, but the translated rotations have ${who(difference.tocsin)}.`
  );
}

/** Prints each text once, above the items that it concerns. Routine notes come last, so that they bury no real risk. */
function noteLines({ names, notes }: Conversion, level: NoteLevel): readonly string[] {
  const ordered = notes
    .filter((note) => note.level === level)
    .sort((a, b) => Number(a.isRoutine ?? 0) - Number(b.isRoutine ?? 0));
  return spaced(
    [...Map.groupBy(ordered, ({ text }) => text)].map(([text, group]) => [
      ...paragraph('  ', text),
      ...itemLines(group, names),
    ]),
  );
}

/** Lists the items of notes that have the same text. */
function itemLines(notes: readonly Note[], names: Conversion['names']): readonly string[] {
  const textOf = (note: Note): string => itemText(note, names);
  const hasDetails = notes.some((note) => note.detail !== undefined || note.command !== undefined);
  if (!hasDetails && notes.length > ITEM_LINES_MAX)
    return paragraph('    - ', notes.map(textOf).join(', '));
  return uniqueBy(notes, textOf).flatMap((note) => [
    ...(textOf(note) === '' ? [] : paragraph('    - ', textOf(note))),
    ...(note.command === undefined ? [] : [`        ${note.command}`]),
  ]);
}

function itemText({ detail, subject }: Note, names: Conversion['names']): string {
  return [subject && subjectText(subject, names), detail].filter(Boolean).join(': ');
}

function subjectText({ id, kind, name }: Subject, names: Conversion['names']): string {
  const here = names[kind]?.get(id);
  if (here === undefined) return `${kind} "${name}"`;
  return here === name ? `${kind} ${here}` : `${kind} ${here} ("${name}")`;
}

/** Lists the items about which there is nothing to say. */
function exactLines({ names, notes, verdicts }: Conversion): readonly string[] {
  const noted = new Set(notes.map(({ subject }) => subject && `${subject.kind} ${subject.id}`));
  const unproved = new Set(verdicts.filter((each) => !isProved(each)).map((each) => each.schedule));
  return KINDS.flatMap((kind) => {
    const exact = [...(names[kind] ?? [])]
      .filter(([id]) => !noted.has(`${kind} ${id}`))
      .map(([, name]) => name)
      .filter((name) => kind !== 'schedule' || !unproved.has(name));
    return exact.length === 0 ? [] : paragraph('  - ', `${PLURALS[kind]}: ${exact.join(', ')}`);
  });
}

function urlLines(changes: readonly UrlChange[], { file }: ReportContext): readonly string[] {
  if (changes.length === 0) return [];
  const blocks = changes.map(({ advice, hasNewKey, kind, name, oldUrl, path, tool }) => [
    ...paragraph('  ', `${kind} ${name}`),
    ...(tool === undefined ? [] : paragraph('    tool ', tool)),
    ...paragraph('    old  ', oldUrl),
    ...paragraph('    new  ', `TOCSIN${path}`),
    ...(kind === 'intake' ? paragraph('    key  ', hasNewKey ? 'new' : 'the same') : []),
    ...(advice === undefined ? [] : paragraph('    ', advice)),
  ]);
  const legend = `TOCSIN is the address of your cluster. KEY is the key of the intake, which is in ${file}.`;
  const where =
    "Change an intake's URL in the tool that sends alerts, and a heartbeat's URL in the job that pings.";
  return spaced([[legend, where].flatMap((text) => paragraph('  ', text)), ...blocks]);
}

function nextSteps(conversion: Conversion, context: ReportContext): readonly string[] {
  const { globalKeys, notes, overrides, urlChanges } = conversion;
  const { file, folder, vendor } = context;
  const saved = `tocsin import ${vendor.name} --saved ${shellQuoted(folder)}`;
  const steps: readonly (readonly [isNeeded: boolean, text: string, command?: string])[] = [
    [
      notes.some(({ level }) => level === 'action'),
      'Settle the points under NEEDS YOUR ATTENTION.',
    ],
    [
      globalKeys.length > 0,
      `Set ${globalKeys.join(' and ')} in the section "global" of the configuration file, and reload.`,
    ],
    [true, 'Apply the definitions:', `tocsin definition apply ${shellQuoted(file)} --url TOCSIN`],
    [
      overrides.length > 0,
      `Add ${countedWithCommas(overrides.length, 'override')}. Until then, the schedules differ from ${vendor.title}:`,
      `${saved} --overrides --url TOCSIN`,
    ],
    [true, 'Let each person confirm a test page:', "tocsin page NAME 'Test' --url TOCSIN"],
    [urlChanges.length > 0, 'Change the URLs in your tools.'],
  ];
  return steps
    .filter(([isNeeded]) => isNeeded)
    .flatMap(([, text, command], i) => [
      ...paragraph(`  ${i + 1}. `, text),
      ...(command === undefined ? [] : [`       ${command}`]),
    ]);
}
