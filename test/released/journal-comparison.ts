/** Compares the answers of each tool from the journal of a pinned log with its answers from a replay of that log. */

import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { verifyJournal } from '../../src/io/replay/verify/journal.ts';
import { decodeBatch } from '../../src/log/codec.ts';
import { freezeStates } from '../../src/projections/fold/state/transaction.ts';
import { temporaryFolder } from '../io/cli/recording.ts';
import * as tools from '../io/replay/journal/journals.ts';
import { sampled, thorough } from '../support/thorough.ts';
import { LOGS, pinnedFiles, readLogs, type PinnedLog } from './pinned-logs.ts';

type Revision = Awaited<ReturnType<typeof tools.revisionsIn>>[number];

/**
 * The journal has the configuration after each entry. So it lists no reload that the fold has refused, and of two reloads
 * in one entry it lists the last. `applied` has the indexes of the entries that have applied a file.
 */
function appliedAmong(revisions: readonly Revision[], applied: readonly unknown[]) {
  let dropped = 0;
  return revisions.flatMap((each, i) => {
    const isReload = each.number !== revisions[i - 1]?.number;
    const next = revisions[i + 1];
    const isReplaced = next?.index === each.index && next.number !== each.number;
    if (!isReload || (applied.includes(each.index) && !isReplaced))
      return [{ ...each, number: each.number - dropped }];
    dropped++;
    return [];
  });
}

/**
 * In this log, an imported alert is resolved by its first push, and so never fires. The journal has a story of the
 * resolution, which a replay lacks.
 */
const MORE_IN_JOURNAL = /also when the resolved alert is the first push$/;

/**
 * In this log, a note is written on alerts that have just resolved, and the shorter range ends before the note. The
 * journal has the note. A replay finds only late notes beyond its range, because it does not fold that far.
 */
const NOTE_BEYOND_RANGE = /^says which alerts got the note, firing alerts first/;

/**
 * A replay has a revision for each command. The journal knows only the state after each entry, so it has one revision for
 * all commands of an entry. That revision has the author of the reload, or else the author of the first change.
 */
function joinedByEntry(revisions: readonly Revision[]): Revision[] {
  return [...Map.groupBy(revisions, ({ index }) => index).values()].map((ofEntry) => ({
    ...(ofEntry.find(({ isReload }) => isReload) ?? ofEntry[0]!),
    definitions: ofEntry.flatMap(({ definitions }) => definitions),
  }));
}

/**
 * If one entry changes a definition twice, the journal lacks the version in between. Both changes then list the
 * differences of the whole entry, as they do in the `timeline` of a replay. Only random logs edit a definition twice in one
 * entry: a node sends the version that it expects, so the fold refuses the second edit.
 */
function withDifferencesOfEntry(
  revision: Revision,
  timeline: readonly Record<string, unknown>[],
): Revision {
  const { definitions, index } = revision;
  const events = timeline.filter(
    (each) => each['what'] === 'definition' && each['index'] === index,
  );
  return {
    ...revision,
    definitions: definitions.map((each, i) => {
      const same = definitions.filter(({ kind, name }) => kind === each.kind && name === each.name);
      return same.length === 1
        ? each
        : { ...each, changes: events[i]!['changes'] as string[] | null };
    }),
  };
}

/**
 * Returns every second file of logs. All files together keep one core busy for over ten minutes, so the long run
 * compares the two halves in two processes.
 */
export function halfOfFiles(half: 0 | 1): readonly string[] {
  return pinnedFiles().filter((_, i) => i % 2 === half);
}

/** Defines one test for each file of logs. The short form takes the first log of a file, and every fortieth after it. */
export function testJournalsOf(files: readonly string[]): void {
  it.each(files)('the journal of %s answers as a replay does', async (file) => {
    const folder = await temporaryFolder();
    onTestFinished(() => freezeStates(true));
    for (const [i, log] of sampled(readLogs(path.join(LOGS, file)), 40).entries()) {
      // Freezing catches a tool that mutates a state, but adds half to the time. So the long form freezes the states of
      // one log in each file. For the reducers, `logs.test.ts` folds every log with frozen states.
      freezeStates(thorough(i === 0, false));
      await compare(log, path.join(folder, String(i)));
    }
  });
}

/** Writes the journal of the log into `directory`, and expects the same answers with and without that journal. */
export async function compare({ entries, title }: PinnedLog, directory: string): Promise<void> {
  // Each restart begins another file. A file in the middle of a range is read in another way than its first and last.
  const ends = [0, 1, 2, 3].map((third) => Math.floor((third * entries.length) / 3));
  for (const [n, to] of ends.slice(1).entries())
    await tools.writeJournal(directory, entries, { from: ends[n]! + 1, to });
  const [replayed, recorded] = [[], [directory]].map((each) => tools.recordingOf(entries, each));
  const timeAt = (share: number) =>
    ({ kind: 'time', at: decodeBatch(entries[Math.floor(share * entries.length)]!).at }) as const;
  const shorter = { from: timeAt(0.4), to: timeAt(0.8) };
  const ranges = NOTE_BEYOND_RANGE.test(title) ? [tools.ALL] : [tools.ALL, shorter];
  for (const range of MORE_IN_JOURNAL.test(title) ? [] : ranges)
    expect
      .soft(await tools.answersOf(recorded!, range), title)
      .toEqual(await tools.answersOf(replayed!, range));
  const [ofJournal, ofLog] = await Promise.all([recorded!, replayed!].map(tools.revisionsIn));
  const timeline = await tools.timelineIn(replayed!);
  const applied = timeline.filter(({ what }) => what === 'config').map(({ index }) => index);
  const expected = joinedByEntry(appliedAmong(ofLog!, applied));
  expect
    .soft(ofJournal, title)
    .toEqual(expected.map((each) => withDifferencesOfEntry(each, timeline)));
  expect
    .soft(await verifyJournal(recorded!, true), title)
    .toMatchObject({ comparedEntries: entries.length, differences: [] });
}
