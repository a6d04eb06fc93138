/**
 * One reading in 1,000 begins a breach that never fires, and the journal's size has no room for all these breaches. The
 * incidents and pages of all days must stay. The long form runs for 400 days.
 */

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import { timesField } from '../../../../../src/commands/input/observe.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { timeText } from '../../../../../src/io/base/lib/time/time-text.ts';
import {
  applyRetention,
  bytesOf,
  expiredAtOf,
} from '../../../../../src/io/daemon/app/journal/retention.ts';
import { readFirings } from '../../../../../src/io/replay/incidents/read-firings.ts';
import { listJournal } from '../../../../../src/io/replay/journal/files.ts';
import {
  pendingEntryOf,
  type PendingEntry,
} from '../../../../../src/io/replay/journal/recorder.ts';
import { JournalWriter } from '../../../../../src/io/replay/journal/writer.ts';
import { COMMANDS, Fold } from '../../../../../src/io/replay/recording/fold.ts';
import { readReview } from '../../../../../src/io/replay/review/review.ts';
import { setUp } from '../../../../../src/io/tools/sample/story/changes.ts';
import { ordinaryIncidents } from '../../../../../src/io/tools/sample/story/incidents.ts';
import type { Firing } from '../../../../../src/io/tools/sample/story/ledger.ts';
import { cronJob, queueReadings } from '../../../../../src/io/tools/sample/story/senders.ts';
import {
  Stage,
  type Script,
  type StoryLog,
} from '../../../../../src/io/tools/sample/story/stage.ts';
import { encodeBatch } from '../../../../../src/log/codec.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../../../src/projections/fold/state/state.ts';
import { freezeStates } from '../../../../../src/projections/fold/state/transaction.ts';
import type { Transition } from '../../../../../src/projections/fold/state/transitions.ts';
import { thorough } from '../../../../support/thorough.ts';
import { temporaryFolder } from '../../../cli/recording.ts';
import { recordingOf, storiesIn } from '../../../replay/journal/journals.ts';

const DAYS = thorough(400, 6);
const BEGINS_AT = Date.parse('2026-01-05T00:00:00Z');
const ENDS_AT = BEGINS_AT + DAYS * DAY_MS;
const FLEET = {
  series: 4_000,
  roundsPerDay: 90,
  intervalMs: 4 * MINUTE_MS,
  readingsPerBreach: 1_000,
} as const;
/** The journal's size: enough for each day without its breaches, and for the breaches of a few days. */
const BYTES_MAX = 34_000 * DAYS + 25_000;
/** The smallest allowance that a node gives a day. */
const DAY_BYTES_MAX = 256_000;
const JOBS = [{ job: 'export', intervalMs: HOUR_MS, severity: 'critical' }];

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

it(
  `keeps the incidents and pages of ${DAYS} days, as the ledger has them`,
  { timeout: 900_000 },
  async () => {
    const directory = await temporaryFolder();
    const { fold, ledger, writtenBytes } = await liveThrough(directory);
    const { files } = await listJournal([directory]);
    // The log has been deleted, so only the journal can answer.
    const lastIndex = fold.nextIndex - 1;
    const recording = { ...recordingOf([], [directory]), segments: [lastIndex + 1], lastIndex };
    const range = {
      from: { kind: 'time', at: BEGINS_AT + HOUR_MS },
      to: { kind: 'time', at: ENDS_AT - HOUR_MS },
    } as const;
    const onProgress = (): void => undefined;

    expect(writtenBytes).toBeGreaterThan(1.3 * BYTES_MAX);
    expect(bytesOf(files)).toBeLessThanOrEqual(BYTES_MAX);
    expect(files.map(({ detail }) => detail)).toEqual(Array(DAYS).fill('full'));

    const read = await readReview(recording, {
      range,
      zone: 'UTC',
      hoursZone: null,
      onProgress,
    });
    if (!read.ok) throw new Error(read.message);
    const { periods, summary } = read.value.review;
    const urgent = ledger.filter(({ pages }) => pages.length > 0);
    const acknowledged = urgent.filter((each) => each.acknowledged !== null);
    const waitsMs = acknowledged
      .map((each) => each.acknowledged!.at - each.firedAt)
      .sort((a, b) => a - b);
    expect(urgent.length).toBeGreaterThan(2 * DAYS);
    expect(periods.current.unknown).toEqual([]);
    expect(summary.current).toMatchObject({
      incidents: urgent.length,
      acknowledged: acknowledged.length,
      toAcknowledge: { medianMs: waitsMs[waitsMs.length >> 1] },
      interruptions: urgent.reduce((sum, each) => sum + interruptionsOf(each), 0),
    });

    const incidents: object[] = [];
    await readFirings(recording, {
      range,
      alertFilter: null,
      onProgress,
      onFiring({ end, fingerprint, pages, startedAt }) {
        const people = pages.map(({ person }) => person);
        incidents.push({ fingerprint, firedAt: startedAt, resolvedAt: end?.at, people });
      },
    });
    expect(incidents).toEqual(
      ledger.map(({ fingerprint, firedAt, pages, resolvedAt }) => {
        return { fingerprint, firedAt, resolvedAt, people: pages.map(({ person }) => person) };
      }),
    );

    const { fingerprint, firedAt } = ledger.find(({ source }) => source === 'check')!;
    const oldest = await storiesIn(recording, range, { kind: 'fingerprint', fingerprint });
    expect(oldest.stories[0]?.lines[0]).toMatchObject({
      what: 'breach',
      at: timeText(firedAt - 2 * MINUTE_MS),
    });
    expect(oldest.breachesLeftOut).toBeGreaterThan(200 * DAYS);
  },
);

/** Plays the story into a journal, and applies retention after each day. `writtenBytes` is the size without retention. */
async function liveThrough(dataDirectory: string) {
  const log = new JournaledLog();
  const never = { slowUntil: ENDS_AT, denseFrom: ENDS_AT, busyFrom: ENDS_AT };
  const company = { series: 0, stormAlerts: 0, standingAlerts: 0, incidentsPerDay: 30, jobs: JOBS };
  const node = {
    seed: 1,
    node: 'node-1',
    receiverUrl: 'http://127.0.0.1:1',
    endsInIncidents: false,
  };
  const stage = new Stage(
    { ...never, ...company, ...node, beginsAt: BEGINS_AT, endsAt: ENDS_AT },
    log,
  );
  stage.send(
    { kind: 'lead', node: node.node, previousAt: 0 },
    { kind: 'reducers', version: REDUCERS_MAX },
  );
  setUp(stage);
  const ledger: Firing[] = [];
  for (const { name } of stage.teams) stage.start(cronJob(stage, `${name}-export`, HOUR_MS));
  for (const script of [
    queueReadings(stage),
    hoveringFleet(stage),
    separateIncidents(stage, ledger),
  ])
    stage.start(script);
  const writer = new JournalWriter(
    { index: 0, at: 0, state: INITIAL_STATE, leader: null },
    { dataDirectory, clusterId: 'test', dayBytesMax: DAY_BYTES_MAX, chainAt: () => undefined },
  );
  let freedBytes = 0;
  let keptBytes = 0;
  let day = 0;
  const retain = async (): Promise<void> => {
    const { files } = await listJournal([dataDirectory]);
    const expiredAt = expiredAtOf(files, stage.now, 400 * DAY_MS);
    keptBytes = bytesOf((await applyRetention(files, { expiredAt, bytesMax: BYTES_MAX })).files);
    freedBytes += bytesOf(files) - keptBytes;
  };
  for (const at of stage.play()) {
    if (log.unrecorded.length >= 100) await writer.append(log.unrecorded.splice(0));
    if (at < BEGINS_AT + (day + 1.5) * DAY_MS) continue;
    day++;
    await retain();
  }
  await writer.append(log.unrecorded.filter(({ at }) => at < ENDS_AT));
  await writer.close();
  await retain();
  return { fold: log.fold, ledger, writtenBytes: keptBytes + freedBytes };
}

class JournaledLog implements StoryLog {
  readonly fold = new Fold();
  readonly unrecorded: PendingEntry[] = [];

  get state(): State {
    return this.fold.state as State;
  }

  seriesId(name: string): number {
    return this.fold.seriesId(name);
  }

  append(at: number, commands: readonly Command[]): readonly Transition[] {
    const entry = {
      term: 1,
      index: this.fold.nextIndex,
      type: COMMANDS,
      data: encodeBatch({ at, commands }),
    };
    const folded = this.fold.entry(entry) as Parameters<typeof pendingEntryOf>[0];
    this.unrecorded.push(pendingEntryOf(folded, (name) => this.seriesId(name)));
    return folded.transitions;
  }
}

/** Lets hours pass between two incidents, so that no incident holds or continues another. The story ends without an incident. */
function* separateIncidents(stage: Stage, ledger: Firing[]): Script {
  for (const sleepMs of ordinaryIncidents(stage, ledger)) {
    if (stage.now + sleepMs + 9 * HOUR_MS > ENDS_AT) return;
    yield sleepMs + 4 * HOUR_MS;
  }
}

/**
 * Sends the readings of all hosts, but only for some hours of each day, to keep the test short. A host's spike lasts for
 * one interval, which is less than the `for` of its check.
 */
function* hoveringFleet(stage: Stage): Script {
  const { intervalMs, readingsPerBreach, roundsPerDay, series } = FLEET;
  let names = Array.from({ length: series }, (_, host) => `fleet.host-${host}.memory`);
  let ids = Int32Array.from(names, (_, i) => -1 - i);
  for (let round = 0; ; round++) {
    const values = new Float64Array(series).fill(50);
    const isLastOfDay = (round + 1) % roundsPerDay === 0;
    // Even and odd hosts take turns, so that no host spikes twice in a row.
    for (let spike = 0; !isLastOfDay && spike < series / readingsPerBreach; spike++)
      values[2 * stage.between(0, series / 2) + (round % 2)] = stage.between(9_501, 10_000) / 100;
    const times = timesField(new Float64Array(series).fill(stage.now));
    stage.send({ kind: 'observe', source: 'carbon', names, ids, values, ...times });
    if (round === 0)
      [names, ids] = [[], Int32Array.from(names, (name) => stage.log.seriesId(name))];
    yield isLastOfDay ? DAY_MS - (roundsPerDay - 1) * intervalMs : intervalMs;
  }
}

/** An interruption of a person includes the pages of five minutes. */
function interruptionsOf({ pages }: Firing): number {
  const beganAt = new Map<string, number>();
  return pages.filter(({ at, person }) => {
    if (at - (beganAt.get(person) ?? 0) < 5 * MINUTE_MS) return false;
    return beganAt.set(person, at);
  }).length;
}
