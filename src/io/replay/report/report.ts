/**
 * Builds the report of an incident in one pass over a range of the log, with the hashes that prove it.
 *
 * The report depends only on the entries of the range and the state before them. All members that have these entries
 * give the same report, byte for byte.
 */

import { createTwoFilesPatch } from 'diff';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import type { Outage } from '#service/api/common-schemas.ts';
import type { Stories } from '#service/api/stories.ts';
import { PageHashes, rootOf } from '#storage/snapshots/root.ts';
import { Noise, type NoiseRow } from '../noise.ts';
import { STORY_SECTIONS, STORY_TABLES } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import { leaderAt } from '../recording/leader-at.ts';
import type { Range } from '../recording/point.ts';
import type { Recording } from '../recording/recording.ts';
import { withOutages } from '../story/outage-lines.ts';
import { StoryCollector } from '../story/stories.ts';
import { AlertFilter } from '../timeline/alert-filter.ts';
import { changesBetween } from '../timeline/configuration-changes.ts';
import { ReportData, type AppliedConfiguration } from './report-data.ts';
import { changesBeyondLimit, runWithoutEachChange, type Without } from './without.ts';

export interface ReportOptions {
  readonly range: Range;
  readonly title: string;
  /** The user's notes about the incident, or null. */
  readonly notes: string | null;
  /** The IANA time zone in which times are shown; null means UTC. */
  readonly zone: string | null;
  /** The version of this build. */
  readonly build: string;
  readonly localTimeIn: LocalTimeIn;
  /** Returns the text of a configuration with its secrets removed. */
  readonly redact: (source: string) => string;
  /**
   * The integration types that this build can send, which what-ifs need. Null means that the report has no what-ifs.
   */
  readonly integrationTypes: ReadonlySet<string> | null;
  readonly onProgress: (index: number) => void;
}

export interface ConfigurationChange {
  readonly index: number;
  readonly at: number;
  readonly by: string;
  readonly origin: string;
  /** Sentences about what changed; empty for the first configuration of a log. */
  readonly changes: readonly string[];
  /** A unified diff of the two files, without secrets. */
  readonly diff: readonly string[];
}

export interface Report extends Pick<
  ReportOptions,
  'title' | 'notes' | 'zone' | 'build' | 'localTimeIn'
> {
  readonly clusterId: string;
  readonly facts: ReportData;
  readonly outages: readonly Outage[];
  readonly stories: Stories['stories'];
  /** The number of alerts that have no history because `STORIES_MAX` was reached. */
  readonly moreStories: number;
  /** The noise of each `alertname`, noisiest first. */
  readonly noise: readonly NoiseRow[];
  /** The what-ifs; null if they were not requested. */
  readonly without: readonly Without[] | null;
  /** The number of changes that have no what-if because the limit was reached. */
  readonly moreWithout: number;
  readonly configurations: readonly ConfigurationChange[];
  /** The number of entries with commands in the range, and the number of readings in them. */
  readonly entries: number;
  readonly readings: number;
  /**
   * The hash chain and the root hash after the last entry, in hex. Empty if there is no entry; `root` is also empty if
   * the state is unknown.
   */
  readonly chain: string;
  readonly root: string;
  /** Whether only the journal has the end of the range, so that there is no root hash. */
  readonly lacksEnd: boolean;
  /** About how many breaches of the range the journal has left out. */
  readonly breachesLeftOut: number;
}

/** Builds a report. Also returns the reader, which says which parts of the range were damaged or unknown. */
export async function reportOf(
  recording: Recording,
  options: ReportOptions,
): Promise<{ readonly report: Report; readonly reader: HistoryReader }> {
  const { build, localTimeIn, notes, onProgress, range, redact, integrationTypes, title, zone } =
    options;
  const facts = new ReportData(localTimeIn);
  const every = new AlertFilter({ kind: 'matchers', matchers: [] });
  const collector = new StoryCollector(every);
  const noise = new Noise(['alertname'], zone);
  const reader = new HistoryReader(recording, {
    range,
    tables: STORY_TABLES,
    sections: STORY_SECTIONS,
    exact: 'counts',
    wantsLaterNotes: true,
    alertFilter: null,
    onProgress,
    onStart: (before, { at, index }) => {
      every.begin(before.state, before.removedAlerts);
      collector.begin(before, index - 1);
      noise.begin(before.state);
      facts.begin(before, at);
    },
    onEntry: (entry) => {
      collector.entry(entry);
      facts.entry(entry);
    },
  });
  await reader.read((event) => {
    facts.event(event, reader.state);
    noise.take(event, reader);
    // Only an event with labels can select an alert.
    if ('labels' in event) every.includes(event);
    collector.take(event, reader);
  });
  const end = reader.cursor.last && (await reader.foldEnd());
  const { chain, entries, firstLeader, last, readings } = reader.cursor;
  const { moment } = reader;
  if (facts.lacksFirstLeader)
    facts.addFirstLeader(firstLeader ?? (await leaderAt(recording, facts.firstIndex)));
  const { more: moreStories, stories } = collector.finish(null, last && moment, facts.endedAt);
  const { outages } = reader;
  const report = {
    title,
    notes,
    zone,
    build,
    localTimeIn,
    clusterId: recording.clusterId ?? '',
    facts,
    outages,
    stories: stories.map((story) => withOutages(story, outages)),
    moreStories,
    moreWithout: integrationTypes === null ? 0 : changesBeyondLimit(facts),
    noise: noise.rows,
    without:
      integrationTypes === null
        ? null
        : await runWithoutEachChange(recording, facts, {
            localTimeIn,
            integrationTypes,
            onProgress,
          }),
    configurations: facts.configurations.map((each) => changeOf(each, redact)),
    entries,
    readings,
    chain,
    root: end === null ? '' : rootOf(end.state, new PageHashes()),
    lacksEnd: reader.lacksEnd,
    breachesLeftOut: reader.cursor.breachesLeftOut,
  };
  return { report, reader };
}

/** The time limit for one diff. Two files of 4 MB without a common line would take minutes. */
const DIFF_MS_MAX = 2_000;
const DIFF_LINES_MAX = 200;

function changeOf(
  { at, before, by, changes, command, index }: AppliedConfiguration,
  redact: ReportOptions['redact'],
): ConfigurationChange {
  const about = { index, at, by, origin: command.origin };
  if (before === null) return { ...about, changes: [], diff: [] };
  const old = redact(before.source);
  const now = redact(command.source);
  const options = { context: 2, timeout: DIFF_MS_MAX };
  const patch = createTwoFilesPatch('', '', old, now, '', '', options);
  // Skip the first lines of the patch, which only name the files.
  const all = patch?.trimEnd().split('\n') ?? ['@@ the files have too little in common'];
  const first = all.findIndex((line) => line.startsWith('@@'));
  const lines = first < 0 ? [] : all.slice(first);
  const more = lines.length - DIFF_LINES_MAX;
  return {
    ...about,
    changes: changes ?? changesBetween(before, command),
    diff: more > 0 ? [...lines.slice(0, DIFF_LINES_MAX), `… ${more} more lines`] : lines,
  };
}
