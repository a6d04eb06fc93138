/** Answers `tocsin explain` and the history API: the histories of the alerts that a query selects. */

import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import { labelsFrom } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { intakeOriginOf } from '#fold/alerting/life-cycle/shared-alerts.ts';
import type { Stories, Story } from '#service/api/stories.ts';
import { explainedChecks } from '#service/queries/explain/explained-checks.ts';
import { askedSeries, hintOf, seriesLines } from '#service/queries/explain/explained-series.ts';
import { intakeAlertText } from '#service/queries/explain/intakes.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { RETURN_MS } from '#state/time/gaps.ts';
import { NoDataFinder } from '#views/census/no-data.ts';
import type { StateView } from '#views/sources/source.ts';
import { valuesOf } from '../journal/annexes.ts';
import { STORY_SECTIONS, STORY_TABLES, type Moment, type Question } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import type { Recording } from '../recording/recording.ts';
import { AlertFilter, type AlertQuery } from '../timeline/alert-filter.ts';
import { withOutages } from './outage-lines.ts';
import { seriesStory, type SeriesOptions } from './series/series-story.ts';
import { StoryCollector } from './stories.ts';

export interface ExplainOptions
  extends
    Pick<Question, 'daysMax' | 'isQuick' | 'onProgress' | 'range'>,
    Pick<SeriesOptions, 'isFull' | 'zone'> {
  readonly query: AlertQuery;
  /** The query as the user wrote it. */
  readonly text: string;
  /** The receiver that `--why-not` asks about, or null. */
  readonly whyNot: string | null;
}

export interface Explained {
  readonly stories: Stories;
  /** The reader that produced the histories. It says which parts of the range were damaged or unknown. */
  readonly reader: HistoryReader;
}

/** Reads the range once and returns the histories. The promise rejects only if the files cannot be read at all. */
export async function explain(recording: Recording, options: ExplainOptions): Promise<Explained> {
  return (await collectStories(recording, options)).finish();
}

interface Collected {
  /** Whether the query has selected an alert. */
  readonly isFound: boolean;
  /** Completes the answer. Without an alert, that folds the end of the range and searches the log, to say why. */
  readonly finish: () => Promise<Explained>;
}

/** Does the first half of {@link explain}, for a caller that has another query to try if this query selects nothing. */
export async function collectStories(
  recording: Recording,
  options: ExplainOptions,
): Promise<Collected> {
  const { daysMax, isQuick, onProgress, query, range } = options;
  const alertFilter = new AlertFilter(query);
  const collector = new StoryCollector(alertFilter);
  const begin = (before: Moment, index: number): void => {
    collector.begin(before, index);
    collector.addWaiting(before.state);
  };
  const reader: HistoryReader = new HistoryReader(recording, {
    daysMax,
    isQuick,
    onProgress,
    range,
    alertFilter,
    tables: STORY_TABLES,
    sections: STORY_SECTIONS,
    exact: 'ends',
    wantsLaterNotes: true,
    onStart: (before, { index }) => {
      if (reader.cursor.first === null) begin(before, index - 1);
    },
    onEntry: (entry) => collector.entry(entry),
  });
  await reader.read((event) => collector.take(event, reader));
  collector.addFiring(reader);
  const isKnown = reader.unknown.length === 0;
  // Only the series at the end show an alert that is pending, if the journal has left out its breach.
  const mayBePending = collector.isEmpty && reader.cursor.breachesLeftOut > 0;
  const folded = mayBePending || collector.needsSeries(reader) ? await reader.foldEnd() : null;
  const { endsAt, lastRead } = reader;
  const { breachesLeftOut, first } = reader.cursor;
  const { moment } = reader;
  // If the range has no entries, its last state is also its first state.
  if (first === null && moment !== null && isKnown)
    begin(moment, lastRead.index - Number(lastRead.at > endsAt));
  if (breachesLeftOut > 0 && moment !== null && folded !== null) {
    collector.begin(moment, lastRead.index, 'left out of the journal');
    collector.addWaiting(moment.state);
  }
  return { isFound: !collector.isEmpty, finish: () => finish(collector, reader, folded, options) };
}

/** `foldedBefore` is the state at the end of the range, if the histories have needed it. */
async function finish(
  collector: StoryCollector,
  reader: HistoryReader,
  foldedBefore: StateView | null,
  options: ExplainOptions,
): Promise<Explained> {
  const { query, text, whyNot } = options;
  const folded = foldedBefore ?? (collector.isEmpty ? await reader.foldEnd() : null);
  const { endsAt, firstRead, lastRead, moment } = reader;
  const { breachesLeftOut } = reader.cursor;
  const { more, stories: told } = collector.finish(whyNot, moment, endsAt);
  // An outage that ended just before the range may have delayed an alert in the range.
  const outages = await reader.outagesWithMargin(RETURN_MS);
  const found = told.map((story) => withOutages(story, outages));
  const end = reader.isEndKnown ? folded : null;
  const hasNoStory = found.length === 0 && query.kind === 'matchers';
  const stories: Stories = {
    schema: 'tocsin.explain/1',
    alert: text,
    from: { index: firstRead.index, at: timeOrNull(firstRead.at) },
    to: { index: lastRead.index, at: timeOrNull(lastRead.at) },
    stories: end === null ? found : withSourcesAtEnd(found, end, reader),
    ...(hasNoStory && (await whyNoStory(query.matchers, reader, end?.state ?? null, options))),
    more,
    unknown: collector.unknown,
    ...(reader.outages.length > 0 && { outages: reader.outages }),
    ...(breachesLeftOut > 0 && { breachesLeftOut }),
    ...(reader.hasEarlier && { hasEarlier: true }),
  };
  return { stories, reader };
}

/** Describes the check or the series that a query without alerts names. `end` is null if the last state is unknown. */
async function whyNoStory(
  matchers: readonly Matcher[],
  reader: HistoryReader,
  end: State | null,
  options: ExplainOptions,
): Promise<Pick<Stories, 'checks' | 'hint' | 'series'>> {
  const state = end ?? reader.state ?? INITIAL_STATE;
  const asked = runToCompletion(askedSeries(matchers, state, end));
  const series =
    asked === null || options.isQuick === true
      ? null
      : await seriesStory(asked, reader, end, options);
  if (end === null || reader.unknown.length > 0)
    return series === null ? {} : { hint: series.lines.join('\n'), series };
  const explained = reader.recording.clock.inWallTime(
    runToCompletion(explainedChecks(end, matchers, reader.endsAtInLog)),
  );
  const lines = series?.lines ?? (asked && runToCompletion(seriesLines(end, asked)));
  const hint = runToCompletion(hintOf(end, matchers, explained, lines));
  return { checks: explained.checks, hint, ...(series && { series }) };
}

/** Adds what the series and intakes of the alerts say at the end of the range. */
function withSourcesAtEnd(
  stories: readonly Story[],
  end: StateView,
  reader: HistoryReader,
): readonly Story[] {
  const { state } = end;
  const { clock } = reader.recording;
  const at = reader.endsAtInLog;
  const noData = new NoDataFinder(state, at, (series) => end.seriesId(series));
  return stories.map((story) => {
    const alert = get(state.alerts, story.fingerprint);
    const missing = alert && runToCompletion(noData.of(alert));
    const origin = alert?.resolved === false ? intakeOriginOf(alert) : undefined;
    const isWaiting = story.breach !== null && story.breach.state !== 'ended';
    const hasValues = story.check !== null && (story.firings === 0 || isWaiting);
    const labels = labelsFrom(Object.entries(story.labels));
    const atEnd = hasValues ? runToCompletion(valuesOf(labels, end, at)) : undefined;
    return {
      ...story,
      ...(missing && { noDataSince: timeText(clock.wallTimeOf(missing.since)) }),
      ...(alert &&
        origin && {
          intakeText: intakeAlertText(
            { ...state, intakeAlerts: clock.inWallTime(state.intakeAlerts) },
            alert,
            origin,
          ),
        }),
      ...(atEnd && { atEnd: clock.inWallTime(atEnd) }),
    };
  });
}
