/** On generated days with storms and flaps, the incidents, their people and the review's times equal the generator's ledger. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { DAY_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { parseSearchTerms } from '../../../../src/io/replay/incidents/search-terms.ts';
import { searchIncidents } from '../../../../src/io/replay/incidents/search.ts';
import { readReview } from '../../../../src/io/replay/review/review.ts';
import type { IncidentRow } from '../../../../src/io/service/api/incidents.ts';
import { START } from '../../../projections/on-call/scenario.ts';
import { thorough } from '../../../support/thorough.ts';
import { recordingOf, writeJournal } from '../journal/journals.ts';
import { StormyDays, type Lived } from './storms.ts';

const SLOTS = thorough(300, 24);
const END = START + Math.ceil((SLOTS * 5) / 24 + 1) * DAY_MS;
let days: StormyDays;
let folder: string;

beforeAll(async () => {
  days = new StormyDays(Number(process.env['TOCSIN_TEST_SEED'] ?? 1), SLOTS);
  folder = await mkdtemp(path.join(tmpdir(), 'tocsin-storms-'));
  await writeJournal(folder, days.scenario.log);
}, 120_000);
afterAll(() => rm(folder, { recursive: true, force: true }));

const asked = (from: number, to: number) =>
  ({
    range: { from: { kind: 'time', at: from }, to: { kind: 'time', at: to } },
    onProgress: () => undefined,
  }) as const;

async function listed(query: string, from = START, to = END): Promise<readonly IncidentRow[]> {
  const terms = parseSearchTerms(new URLSearchParams(`urgency=high&limit=1000&${query}`));
  if (!terms.ok) throw new Error(terms.message);
  const recording = recordingOf(days.scenario.log, [folder]);
  const { found } = await searchIncidents(recording, terms.value, asked(from, to - 1));
  return found.incidents.toReversed();
}

async function reviewed(from: number, to: number) {
  const question = { zone: 'UTC', hoursZone: null, ...asked(from, to) } as const;
  const read = await readReview(recordingOf(days.scenario.log, [folder]), question);
  if (!read.ok) throw new Error(read.message);
  return read.value.review;
}

function asLived(row: IncidentRow) {
  const { acknowledged, alertCount, ending, firingCount } = row;
  return {
    alertname: row.labels['alertname'],
    startedAt: Date.parse(row.startedAt),
    endedAt: Date.parse(row.endedAt ?? ''),
    ending,
    alertCount,
    firingCount,
    paged: [...new Set(row.pages.map(({ person }) => person))],
    acknowledged: acknowledged && { ...acknowledged, at: Date.parse(acknowledged.at) },
  };
}

function percentiles(times: readonly number[]) {
  const sorted = times.toSorted((a, b) => a - b);
  if (sorted.length === 0) return null;
  const p90Ms = sorted[Math.floor((sorted.length * 9) / 10)];
  return { medianMs: sorted[sorted.length >> 1], p90Ms };
}

function figuresOf(incidents: readonly Lived[]) {
  const answered = incidents.filter(({ acknowledged }) => acknowledged !== null);
  const others = incidents.filter(({ acknowledged }) => acknowledged === null);
  const answers = [...new Set(answered.map(({ acknowledged }) => acknowledged))].map((answer) =>
    answered.filter(({ acknowledged }) => acknowledged === answer),
  );
  const lasted = ({ endedAt, startedAt }: Lived): number => endedAt - startedAt;
  const waited = ({ acknowledged, startedAt }: Lived): number => acknowledged!.at - startedAt;
  const resolved = answers.filter(([first]) => first!.ending === 'resolved');
  const expired = incidents.filter(({ ending }) => ending === 'expired').length;
  return {
    incidents: incidents.length,
    firings: incidents.reduce((sum, { firingCount }) => sum + firingCount, 0),
    acknowledged: answered.length,
    held: 0,
    unanswered: others.length,
    unresolved: expired,
    expired,
    toAcknowledge: percentiles(answers.map((each) => Math.max(...each.map(waited)))),
    toResolve: percentiles(resolved.map((each) => Math.max(...each.map(lasted)))),
    toResolveUnacknowledged: percentiles(others.map(lasted)),
  };
}

it('lists each incident with its times, its alerts and its people', async () => {
  expect((await listed('')).map(asLived)).toEqual(days.ledger);
});

it('finds the whole storm by one of its hosts, or by its name', async () => {
  const storms = days.ledger.filter(({ alertCount }) => alertCount > 1);
  const { alertname } = storms[0]!;

  expect((await listed('filter=host="web-0"')).map(asLived)).toEqual(storms);
  expect((await listed(`filter=${alertname}`)).map(asLived)).toEqual(
    days.ledger.filter((each) => each.alertname === alertname),
  );
});

it('stops reading two days after the range, even if the filter lets no event pass', async () => {
  const terms = parseSearchTerms(new URLSearchParams('filter=Nothing'));
  if (!terms.ok) throw new Error(terms.message);
  const { log } = days.scenario;
  let reached = 0;
  const onProgress = (index: number): void => void (reached = Math.max(reached, index));

  await searchIncidents(recordingOf(log, [folder]), terms.value, {
    ...asked(START, START + 1),
    onProgress,
  });

  expect(reached).toBeLessThan(0.75 * log.length);
});

it('has the figures of the ledger', async () => {
  const { summary } = await reviewed(START, END);

  expect(summary.current).toMatchObject(figuresOf(days.ledger));
});

it('counts a storm for the period in which it began, in the review and in the list', async () => {
  const storm = days.ledger.find(({ alertCount }) => alertCount > 1)!;
  const cut = storm.acknowledged!.at;

  for (const [from, to] of [
    [START, cut],
    [cut, END],
  ] as const) {
    const lived = days.ledger.filter(({ startedAt }) => from <= startedAt && startedAt < to);
    expect((await reviewed(from, to)).summary.current).toMatchObject(figuresOf(lived));
    expect((await listed('', from, to)).map(asLived)).toEqual(lived);
  }
});
