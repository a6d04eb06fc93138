/** Asks `tocsin replay` random questions about a log, and compares the journal's answers with the fold's. */

import { expect } from 'vitest';
import type { Labels } from '../../../../src/commands/labels.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { valueOf } from '../../../../src/io/cli/shared/flag-values.ts';
import { Fold } from '../../../../src/io/replay/recording/fold.ts';
import { AlertFilter, parseAlertQuery } from '../../../../src/io/replay/timeline/alert-filter.ts';
import { EVENT_KINDS } from '../../../../src/io/replay/timeline/timeline-event.ts';
import { decodeBatch } from '../../../../src/log/codec.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { record, temporaryFolder } from '../../cli/recording.ts';
import { writeJournal } from './journals.ts';

/** These notes depend on what a fold reads outside of the range: a snapshot before it, and one entry after it. */
const ABOUT_READING =
  /^the state was taken from|^note: no matching alert fired|^hint: to find an alert/;

/** Runs a replay, and leaves out what is about the source: the summary of JSON, some notes, and the last line. */
export async function timelineOf(directory: string, ...flags: readonly string[]) {
  const { code, stderr, stdout } = await inProcess('replay', directory, ...flags);
  const rows = stdout.split('\n').filter((line) => !line.startsWith('{"what":"summary"'));
  const notes = stderr
    .trimEnd()
    .split('\n')
    .filter((line) => !ABOUT_READING.test(line));
  return { answer: { code, rows, notes: notes.slice(0, -1) }, source: notes.at(-1) };
}

/**
 * Returns the alerts that were pushed as resolved without having fired. No event names such an alert, so `--alert` finds it
 * only in a snapshot or at the start of a journal file. From there on, the timeline also has reloads and changes of leader.
 */
function alertsWithoutFiring(log: readonly Uint8Array[]): ReadonlyMap<string, Labels> {
  const fold = new Fold();
  const fired = new Set<string>();
  const found = new Map<string, Labels>();
  for (const [i, data] of log.entries()) {
    const { after, before, transitions } = fold.entry({ index: i + 1, term: 1, type: 1, data })!;
    for (const each of transitions) if (each.kind === 'firing') fired.add(each.fingerprint);
    if (after!.alerts === before!.alerts) continue;
    for (const [key, { labels }] of entries(after!.alerts))
      if (!fired.has(key)) found.set(key, labels);
  }
  return found;
}

interface Trial {
  readonly title: string;
  readonly seed: number;
  /** The number of questions with filters and ranges, besides the two questions about the whole timeline. */
  readonly questions: number;
}

export async function expectSameTimelines(
  log: readonly Uint8Array[],
  { questions, seed, title }: Trial,
): Promise<void> {
  const random = new SeededRandom(seed);
  const one = <Item>(items: readonly Item[]) => items[Math.floor(random.next() * items.length)];
  const indexes = (count: number) =>
    Array.from({ length: count }, () => Math.ceil(random.next() * log.length)).sort(
      (a, b) => a - b,
    );
  const directory = await temporaryFolder();
  await record(directory, { batches: log, snapshotsAt: indexes(one([0, 1, 2])!) });
  // Each restart of a node begins another file. In every third journal, the second file is lost.
  const ends = [...new Set([0, ...indexes(3), log.length])];
  const hasHole = ends.length > 3 && one([true, false, false]);
  for (const [i, to] of ends.slice(1).entries())
    if (!hasHole || i !== 1) await writeJournal(directory, log, { from: ends[i]! + 1, to });

  const whole = await timelineOf(directory, '--prove', '-o', 'jsonl');
  const events = whole.answer.rows.filter(Boolean).map((line) => JSON.parse(line));
  const some = (field: string) => one(events.flatMap((event) => event[field] ?? []));
  const pointAt = (index: number) =>
    one([String(index), `@${decodeBatch(log[index - 1]!).at + one([0, 1])!}ms`])!;
  const ranges = ([from, to] = indexes(2)) => [
    [],
    ['--from', pointAt(from!)],
    ['--to', pointAt(to!)],
    ['--from', `@${decodeBatch(log[from! - 1]!).at}ms`, '--to', pointAt(to!)],
  ];
  const unfired = [...alertsWithoutFiring(log)];
  const alerts = () => [
    [],
    ...[
      some('fingerprint') ?? 'None',
      `series=${JSON.stringify(some('series') || 'none')}`,
      `alertname=${JSON.stringify(some('labels')?.alertname ?? 'None')}`,
    ]
      .filter((text) => {
        const filter = new AlertFilter(valueOf(parseAlertQuery(text)));
        return !unfired.some(([key, labels]) => filter.matches(key, labels));
      })
      .map((text) => ['--alert', text]),
  ];
  const filters = () => [
    ['--what', [some('what') ?? 'gap', some('what') ?? 'gap', one(EVENT_KINDS)].join()],
    [`--receiver=${some('integration') || 'nobody'}`],
    ['--text', one(['a', 'fired', 'nothing new', 'was notified'])!],
    ['--cause', one(['silence', 'inhibited', 'interval', 'recovered', 'reload'])!],
    [one(['--failed', '--uncertain'])!],
  ];
  const asked = Array.from({ length: questions }, () => [
    ...one(ranges())!,
    ...one(alerts())!,
    ...one([[], one(filters())!])!,
    '-o',
    one(['table', 'table', 'table', 'jsonl', 'wide', 'csv', 'md'])!,
  ]);

  for (const flags of [['-o', 'jsonl'], [], ...asked]) {
    const fromJournal = await timelineOf(directory, '--no-prove', ...flags);
    const fromLog = await timelineOf(directory, '--prove', ...flags);
    expect.soft(fromJournal.answer, `${title}: ${flags.join(' ')}`).toEqual(fromLog.answer);
    if (flags.length === 0) expect(fromJournal.source).toMatch(/^from the journal/);
  }
}
