/** A month of short-lived containers: the limit of series, and how series expire. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeBatch } from '../../../src/log/codec.ts';
import { seriesExpiryMs } from '../../../src/projections/decisions/series-expiry.ts';
import { NOTIFICATIONS_KEPT } from '../../../src/projections/fold/alerting/notifications/notifications.ts';
import { seriesTotal } from '../../../src/projections/fold/sources/series/series-ids.ts';
import { rowAt, rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { sizesOf } from '../../../src/projections/fold/state/tables/snapshot-pages.ts';
import { check, config } from '../../support/scenario-config.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import {
  calm,
  ends,
  histories,
  people,
  play,
  rules,
  trouble,
} from '../../support/scenario-histories.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const model = config({
  checks: [
    check({ series: 'pods.*.cpu', above: 90 }),
    check({ name: 'Silent', series: 'pods.*.up', missing: '10m' }),
    check({ name: 'Backup', series: 'backup.done', missing: '1d' }),
  ],
});

function names({ state }: Scenario): readonly string[] {
  return [...rowsOf(state.series)].map(([, name]) => name);
}

describe('a limit of three series', () => {
  const limited = (): Scenario =>
    new Scenario({ config: null }).config(config({ checks: [] }), { maxSeries: 3 });

  it('refuses the names beyond it, and still judges known ones', () => {
    const scenario = limited().readings({ a: 1, b: 1 }).readings({ c: 1, d: 1, e: 1, a: 1 });
    expect(names(scenario)).toEqual(['a', 'b', 'c']);
    expect(scenario.timeline('ignored')).toEqual([
      expect.stringContaining('2 new names: there are at least 3 series already (max_series)'),
    ]);
  });

  it('has room again after a series was forgotten', () => {
    const scenario = limited().readings({ a: 1, b: 1, c: 1 }).forgets('b').readings({ d: 1, e: 1 });
    expect(names(scenario)).toEqual(['a', 'd', 'c']);
    expect(sizesOf(scenario.state)['series']).toBe(3);
  });

  it('does not apply before every member knows it', () => {
    const scenario = new Scenario({ config: null, reducers: 3 }).config(config(), { maxSeries: 1 });
    scenario.readings({ a: 1, b: 1 }).forgets('a');
    expect(names(scenario)).toEqual(['a', 'b']);
  });
});

describe('a series that is forgotten', () => {
  it('ends its alert and its pending breach, and leaves no rows', () => {
    const scenario = new Scenario({ config: model });
    scenario.readings({ 'pods.a.cpu': 95, 'pods.a.up': 1 }).at('20:00');
    const firing = scenario.firing().map(({ fingerprint }) => fingerprint);
    expect(firing).toHaveLength(2);
    // Without an acknowledgement, the `missing` alert would keep its series.
    const terms = { author: 'ana', comment: '', durationMs: null };
    scenario.append({ kind: 'ack', alerts: firing, before: scenario.log.length + 1, ...terms });
    scenario.forgets('pods.a.cpu', 'pods.a.up').at('40:00');
    expect(scenario.firing()).toEqual([]);
    expect(scenario.notified().at(-1)).toContain('resolved');
    const { alerts, breaches, seen } = scenario.wait('20h').state;
    expect({ alerts: alerts.size, breaches }).toEqual({ alerts: 0, breaches: {} });
    // The series that must exist is still checked.
    expect([...rowsOf(seen)]).toHaveLength(1);
  });

  it('stays if a check names it, because it must exist', () => {
    const scenario = new Scenario({ config: model }).forgets('backup.done').at('30:00:00');
    expect(names(scenario)).toEqual(['backup.done']);
    expect(scenario.firing()).toHaveLength(1);
  });

  it('stays if a reading in breach was being appended when the leader expired it', () => {
    const scenario = new Scenario({ config: model }).reading('pods.a.cpu', 1).at('1:00');
    const knownUntil = scenario.now;
    scenario.at('1:01').reading('pods.a.cpu', 95);
    scenario.append({ kind: 'forgetSeries', ids: Int32Array.of(1), knownUntil });
    expect(scenario.firing()).toHaveLength(1);
  });
});

describe('a reading under an id that was given to another name meanwhile', () => {
  const late = (scenario: Scenario, generation?: number): Scenario =>
    scenario.append({
      kind: 'observe',
      source: 'carbon',
      names: [],
      ids: Int32Array.of(1),
      values: Float64Array.of(99),
      ...(generation === undefined ? {} : { generation }),
    });

  it('belongs to no series, however late it comes', () => {
    const scenario = new Scenario({ config: model }).reading('pods.a.cpu', 1);
    scenario.forgets('pods.a.cpu').reading('pods.b.cpu', 1);
    expect(rowAt(scenario.state.series, 1)).toBe('pods.b.cpu');
    expect(late(scenario).firing()).toEqual([]);
    expect(late(scenario, 1).firing()).toHaveLength(1);
  });

  it('and one of a series that was not forgotten counts, whichever others were', () => {
    const scenario = new Scenario({ config: model });
    scenario.readings({ 'pods.a.cpu': 1, 'pods.b.cpu': 1 }).forgets('pods.b.cpu');
    expect(late(scenario).firing()).toHaveLength(1);
  });
});

describe('random histories with series that end', () => {
  const history = histories(calm, people, rules, trouble, ends, ends);

  it('give the same state page for page, when a snapshot is loaded at any entry', async () => {
    await fc.assert(
      fc.property(history, fc.nat(), (actions, at) => {
        const { log, state } = play(actions);
        const cut = at % (log.length + 1);
        const base = reloaded(fold(log.slice(0, cut)).state);
        expect(pageBytes(fold(log, cut, base).state)).toEqual(pageBytes(state));
      }),
      { numRuns: thorough(100, 40) },
    );
  });
});

it('series that exist for one day keep the state as small as one day', () => {
  const scenario = new Scenario({ config: model });
  const podsOf = (day: number): readonly string[] =>
    Array.from({ length: 50 }, (_, i) => `pods.day-${day}-${i}.cpu`);
  const [days, compared] = thorough<[number, number]>([30, 7], [12, 3]);
  const sizes: number[] = [];
  for (let day = 0; day < days; day++) {
    scenario.readings(
      Object.fromEntries(podsOf(day).map((name) => [name, name.endsWith('7') ? 95 : 1])),
    );
    scenario.wait('1d');
    if (day > 0) scenario.forgets(...podsOf(day - 1));
    const bytes = [...pageBytes(scenario.state).values()].reduce(
      (sum, text) => sum + text.length,
      0,
    );
    sizes.push(bytes);
  }
  expect(seriesTotal(scenario.state.facts)).toBe(51);
  expect(scenario.state.facts.seriesCount).toBe(101);
  const early = Math.max(...sizes.slice(compared, 2 * compared));
  expect(Math.max(...sizes.slice(-compared))).toBeLessThan(1.1 * early);
});

it('a removed check leaves no rows, and is a new one when it is restored', () => {
  const [first, ...others] = model.checks;
  const scenario = new Scenario({ config: model }).reading('pods.a.cpu', 95).at('10:00');
  const idsOf = ({ state }: Scenario): readonly string[] => Object.keys(state.facts.checkIds);
  expect(idsOf(scenario)).toHaveLength(3);
  scenario.config({ ...model, checks: others });
  expect(idsOf(scenario)).toHaveLength(2);
  expect(scenario.firing()).toHaveLength(0);
  expect(first).toBeDefined();
  scenario.config(model).reading('pods.a.cpu', 95).at('20:00');
  expect(scenario.firing()).toHaveLength(1);
});

it('a storm of notifications does not fill the state with those that ended', () => {
  const { log } = new Scenario({ config: model }).reading('pods.a.cpu', 95).at('10:00');
  const isOutcome = (bytes: Uint8Array): boolean =>
    decodeBatch(bytes).commands.some(({ kind }) => kind === 'outcome');
  const end = log.findIndex(isOutcome);
  const { state } = fold(log.slice(0, end));
  const minutesKept = (size: number): number => {
    const notifications = { ...state.notifications, size };
    const after = fold(log.slice(0, end + 1), end, { ...state, notifications }).state;
    const [[, row] = []] = [...entries(after.notifications)];
    return ((row?.wakeAt ?? 0) - (row?.lastAt ?? 0)) / 60_000;
  };
  expect(minutesKept(NOTIFICATIONS_KEPT)).toBe(24 * 60);
  expect(minutesKept(NOTIFICATIONS_KEPT + 1)).toBe(1);
});

it('no series is forgotten while a check may still wait for it', () => {
  const patient = config({ checks: [check({ series: 'a.*', missing: '2d', for: '1d' })] });
  const scenario = new Scenario({ config: null }).config(patient, { seriesExpiryMs: 60_000 });
  expect(seriesExpiryMs(scenario.state)).toBe(6 * 86_400_000);
});
