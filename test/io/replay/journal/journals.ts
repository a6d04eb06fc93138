/** Writes the journal of a log, and asks the history tools the same questions with and without that journal. */

import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import { redactSecrets } from '../../../../src/io/config/redact.ts';
import { replace } from '../../../../src/io/daemon/app/journal/folder.ts';
import { copyWithoutUnfiredBreaches } from '../../../../src/io/replay/journal/drop-breaches.ts';
import { listJournal } from '../../../../src/io/replay/journal/files.ts';
import { pendingEntryOf } from '../../../../src/io/replay/journal/recorder.ts';
import { JournalWriter } from '../../../../src/io/replay/journal/writer.ts';
import { Noise, NOISE_NEEDS } from '../../../../src/io/replay/noise.ts';
import { pagesIn } from '../../../../src/io/replay/reader/pages-in.ts';
import { sectionsOf } from '../../../../src/io/replay/reader/question.ts';
import { HistoryReader } from '../../../../src/io/replay/reader/reader.ts';
import { revisionsOf } from '../../../../src/io/replay/reader/revisions.ts';
import { BelievedClock } from '../../../../src/io/replay/recording/believed-clock.ts';
import { Fold } from '../../../../src/io/replay/recording/fold.ts';
import type { Range } from '../../../../src/io/replay/recording/point.ts';
import type { Recording } from '../../../../src/io/replay/recording/recording.ts';
import { jsonOf } from '../../../../src/io/replay/report/json.ts';
import { reportOf } from '../../../../src/io/replay/report/report.ts';
import { explain } from '../../../../src/io/replay/story/explain.ts';
import type { AlertQuery } from '../../../../src/io/replay/timeline/alert-filter.ts';
import { eventJson } from '../../../../src/io/replay/timeline/event-json.ts';
import { EVENT_KINDS } from '../../../../src/io/replay/timeline/timeline-event.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';

export const ALL: Range = { from: null, to: null };
export const EVERY_ALERT: AlertQuery = { kind: 'matchers', matchers: [] };
const onProgress = () => undefined;

interface Writing {
  readonly from?: number;
  readonly to?: number;
  readonly dayBytesMax?: number;
  readonly clusterId?: string;
  /** Flushes after each entry, and leaves the last file open, as a node that is killed does. */
  readonly isLeftOpen?: boolean;
}

export async function writeJournal(
  dataDirectory: string,
  log: readonly Uint8Array[],
  {
    clusterId = 'test',
    dayBytesMax = Infinity,
    from = 1,
    isLeftOpen = false,
    to = log.length,
  }: Writing = {},
): Promise<void> {
  const fold = new Fold();
  let writer = null as JournalWriter | null;
  let leader = null as string | null;
  for (const [index, data] of log.slice(0, to).entries()) {
    const start = { index, at: fold.tally.lastAt, state: fold.state!, leader };
    const options = { dataDirectory, clusterId, dayBytesMax, chainAt: () => undefined };
    if (index + 1 === from) writer = new JournalWriter(start, options);
    const folded = fold.entry({ index: index + 1, term: 1, type: 1, data })!;
    leader = folded.transitions.findLast((each) => each.kind === 'leader')?.node ?? leader;
    const states = { before: folded.before!, after: folded.after! };
    await writer?.append([pendingEntryOf({ ...folded, ...states }, (name) => fold.seriesId(name))]);
    if (isLeftOpen) await writer?.flush();
  }
  if (!isLeftOpen) await writer?.close();
}

/** Drops the breaches that never fired from every file of a journal, however little space that frees. */
export async function dropUnfired(directory: string): Promise<void> {
  for (const file of (await listJournal([directory])).files) {
    const copy = copyWithoutUnfiredBreaches(file, (task) => Promise.resolve(runToCompletion(task)));
    await replace(file, await copy);
  }
}

/** A recording of entries in memory, with the journals of these directories. */
export function recordingOf(log: readonly Uint8Array[], directories: string[] = []): Recording {
  return {
    logFolder: 'log',
    directories,
    lastIndex: Infinity,
    async *read({ from = 1, to = Infinity }) {
      for (let index = from; index <= Math.min(to, log.length); index++) {
        const entry = { index, term: 1, type: 1, data: await Promise.resolve(log[index - 1]!) };
        yield { kind: 'entry', entry, chain: new Uint8Array(32) };
      }
    },
    load: () => Promise.resolve(null),
    selectSeries: () => () => Promise.resolve(null),
    commitIndex: () => Promise.resolve(log.length),
    healed: new Set(),
    clusterId: 'test',
    segments: [1],
    manifests: [],
    snapshots: null,
    problems: [],
    exportedFrom: null,
    exportedLeader: null,
    clock: new BelievedClock(),
    unrecorded: [],
    remarks: [],
    notes: [],
    close: () => Promise.resolve(),
  };
}

/** The order of alerts that were pending before a range depends on the table that holds them. */
function sorted<Each extends { fingerprint: string }>(all: readonly Each[]): Each[] {
  return all.toSorted((a, b) => a.fingerprint.localeCompare(b.fingerprint));
}

export async function timelineIn(recording: Recording, range = ALL) {
  const events: object[] = [];
  const question = { range, tables: [], sections: sectionsOf(EVENT_KINDS), onProgress };
  const reader = new HistoryReader(recording, { ...question, alertFilter: null });
  await reader.read((event) => events.push(eventJson(event)));
  return JSON.parse(JSON.stringify(events)) as Record<string, string>[];
}

export async function storiesIn(
  recording: Recording,
  range = ALL,
  query = EVERY_ALERT,
  whyNot: string | null = null,
) {
  const { stories } = await explain(recording, { range, query, text: '', whyNot, onProgress });
  // A replay begins to read at a snapshot, and the journal at the range.
  return { ...stories, from: null, to: null, stories: sorted(stories.stories) };
}

export async function noiseIn(recording: Recording, range = ALL) {
  const noise = new Noise(['check', 'receiver'], null);
  const reader = new HistoryReader(recording, {
    ...NOISE_NEEDS,
    range,
    alertFilter: null,
    onProgress,
    onStart: ({ state }) => noise.begin(state),
  });
  await reader.read((event) => noise.take(event, reader));
  return noise.rows;
}

export async function reportIn(recording: Recording, range = ALL) {
  const texts = { title: '', notes: null, zone: null, build: '' };
  const tools = { localTimeIn, redact: redactSecrets, integrationTypes: null, onProgress };
  const { report } = await reportOf(recording, { range, ...texts, ...tools });
  const json = JSON.parse(jsonOf(report)) as Record<string, { fingerprint: string }[]>;
  return { ...json, alerts: sorted(json['alerts']!), deferred: sorted(json['deferred']!) };
}

export async function pagesOf(recording: Recording, range = ALL) {
  return (await pagesIn(recording, { range, person: null, limit: 10_000, onProgress })).rows;
}

export async function revisionsIn(recording: Recording) {
  const all = [];
  for await (const { at, by, events, file, index, isReload } of revisionsOf(recording, {
    damages: [],
  })) {
    const definitions = events.map(({ actor, change, changes, kind, name }) => ({
      kind,
      name,
      change,
      changes,
      actor,
    }));
    all.push({ index, at, by, isReload, number: file.number, definitions });
  }
  return all;
}

/** Returns the answer of each tool. */
export async function answersOf(recording: Recording, range: Range) {
  const timeline = await timelineIn(recording, range);
  const fingerprint = timeline.findLast((event) => 'fingerprint' in event)?.['fingerprint'] ?? '';
  const receiver = timeline.findLast((event) => event['integration'])?.['integration'] ?? 'team';
  return {
    timeline,
    stories: await storiesIn(recording, range, EVERY_ALERT, receiver.split('/')[0]),
    story: await storiesIn(recording, range, { kind: 'fingerprint', fingerprint }),
    noise: await noiseIn(recording, range),
    report: await reportIn(recording, range),
    pages: await pagesOf(recording, range),
  };
}
