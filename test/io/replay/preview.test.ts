/** The preview of a check gives what that check did when it ran. */

import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import type { DefinitionChange, DefinitionKind } from '../../../src/commands/config/definitions.ts';
import { labelValue } from '../../../src/commands/labels.ts';
import { PREVIEW_LIMITS, type PreviewQuery } from '../../../src/io/base/ports/preview.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { Previewer, type PreviewResult } from '../../../src/io/replay/preview/previewer.ts';
import { limitedTo, openRecording } from '../../../src/io/replay/recording/recording.ts';
import type { Preview } from '../../../src/io/service/api/preview.ts';
import { previewQueryOf } from '../../../src/io/service/queries/checks/preview-query.ts';
import { decodeBatch, encodeBatch } from '../../../src/log/codec.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import {
  check,
  config,
  expressionCheck,
  inhibit,
  interval,
  matchers,
  receiver,
  route,
} from '../../support/scenario-config.ts';
import { define, ownRoute, put } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';
import { override, PEOPLE, rotation } from '../../support/schedules.ts';
import { thorough } from '../../support/thorough.ts';
import { warningsIn } from '../../support/warnings.ts';
import { packBySeries, record, temporaryFolder } from '../cli/recording.ts';
import { recorded, scenarioWith as scenarioOfFile } from './incident.ts';

const iso = (at: number): string => new Date(at).toISOString();
const PLAIN = { others: [], warnings: [] };
const HIGH = put(check({ above: 90 }));

function scenarioWith(model: Partial<Config> = {}): Scenario {
  return new Scenario({ config: config(model) });
}

interface Asking {
  readonly from?: string;
  readonly to?: string;
  readonly plot?: boolean;
  readonly folder?: string;
  readonly previewer?: Previewer;
  readonly elapsedMs?: () => number;
}

async function written(scenario: Scenario, snapshotsAt: readonly number[] = []): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log, snapshotsAt });
  return folder;
}

async function resultOf(
  scenario: Scenario,
  { definition, name }: DefinitionChange,
  { elapsedMs = () => 0, folder, from = '-1d', plot, previewer = new Previewer(), to }: Asking = {},
): Promise<PreviewResult> {
  const opened = await openRecording(folder ?? (await written(scenario)));
  if (!opened.ok || definition === null) throw new Error('nothing to preview');
  onTestFinished(() => opened.recording.close());
  const query = runToCompletion(
    previewQueryOf(scenario.state, { ...PLAIN, name, definition, from, plot, to }),
  );
  const { now } = scenario;
  const moment = {
    appliedIndex: scenario.log.length,
    now,
    offsetMs: 0,
    listenedAt: now,
    elapsedMs,
  };
  const recording = limitedTo(opened.recording, scenario.log.length);
  return previewer.preview(recording, query as PreviewQuery, moment);
}

async function previewOf(
  scenario: Scenario,
  change: DefinitionChange,
  asking?: Asking,
): Promise<Preview> {
  const result = await resultOf(scenario, change, asking);
  if (!result.ok) throw new Error(result.message);
  return result.preview;
}

function linesOf(scenario: Scenario, { alerts }: Preview): readonly string[] {
  const clock = (time: string | null): string =>
    time === null ? '' : scenario.clock(Date.parse(time));
  return alerts.map(
    ({ endsAt, labels, startsAt }) => `${labels['series']} ${clock(startsAt)}-${clock(endsAt)}`,
  );
}

type Outcome = Pick<Preview, 'alerts' | 'notifications'>;

/** What the real fold and its leader did for the check of this name. */
function happened(scenario: Scenario, name: string): Outcome {
  const projection = new Projection(INITIAL_STATE);
  const outcome: Outcome = { alerts: [], notifications: {} };
  const open = new Map<string, Preview['alerts'][number]>();
  for (const [i, bytes] of scenario.log.entries()) {
    const batch = decodeBatch(bytes);
    for (const fact of projection.apply(i + 1, batch)) {
      if (fact.kind === 'firing' && fact.check === name) {
        const names = fact.labels.filter((_, place) => place % 2 === 0);
        const labels = Object.fromEntries(names.map((key) => [key, labelValue(fact.labels, key)]));
        const alert = { labels, value: fact.value, startsAt: iso(batch.at), endsAt: null };
        outcome.alerts.push(alert);
        open.set(fact.fingerprint, alert);
      }
      const ended = fact.kind === 'resolved' ? open.get(fact.fingerprint) : undefined;
      if (ended !== undefined) ended.endsAt = iso(batch.at);
    }
  }
  for (const { alerts, integration } of scenario.notifications) {
    if (!alerts.some(({ labels }) => labelValue(labels, 'alertname') === name)) continue;
    const [to = ''] = integration.split('/');
    outcome.notifications[to] = (outcome.notifications[to] ?? 0) + 1;
  }
  return outcome;
}

function sorted({ alerts, notifications }: Outcome): unknown {
  return { alerts: alerts.map((each) => JSON.stringify(each)).sort(), notifications };
}

const HOSTS = ['a', 'b', 'c'];
const host = fc.constantFrom(...HOSTS);
const metric = fc.constantFrom('cpu', 'cpu', 'cpu', 'load');
const value = fc.constantFrom(10, 85, 95, 99);
const step = fc.oneof(
  { weight: 12, arbitrary: fc.record({ host, metric, value }) },
  { weight: 2, arbitrary: fc.record({ forget: host, metric }) },
  { weight: 1, arbitrary: fc.record({ silence: host }) },
  { weight: 1, arbitrary: fc.record({ gapMs: fc.constantFrom(5_000, 200_000) }) },
);
const steps = fc.array(fc.tuple(fc.constantFrom(7_001, 61_003, 290_007), step), {
  minLength: 20,
  maxLength: 40,
});

const CHECKS = {
  'a threshold': put(check({ above: 90, for: '1m' })),
  missing: put(check({ missing: '3m' })),
  'its own routes': put(
    check({ above: 90 }),
    ownRoute({ receiver: 'web', groupBy: ['...'], continue: true }),
    ownRoute({ matchers: matchers('series=servers.a.cpu'), muteIntervals: ['early'] }),
  ),
  'a window and a cooldown': put(
    expressionCheck({ value: 'avg(series, 5m)', above: 80, cooldown: '5m' }),
  ),
  levels: put(expressionCheck({ above: { warning: 80, critical: 90 } })),
  'named inputs': put(
    expressionCheck({
      series: { cpu: 'servers.<host>.cpu', load: 'servers.*.load' },
      value: 'cpu - default(min(load), 0)',
      above: 50,
      // The readings have no interval, and come one by one.
      step: '1m',
      staleAfter: '5m',
    }),
  ),
};

it('a preview leaves excluded series out', async () => {
  const scenario = scenarioWith()
    .at('0:10')
    .readings({ 'servers.a.cpu': 95, 'servers.b.cpu': 95 })
    .at('1:00');
  for (const each of [check(), expressionCheck({ value: 'series + 1', above: 90 })]) {
    const { alerts, series } = await previewOf(
      scenario,
      put({ ...each, exclude: ['servers.a.*'] }),
    );
    expect([series, alerts.map(({ labels }) => labels['series'])]).toEqual([1, ['servers.b.cpu']]);
  }
});

describe('the preview of a check that ran', () => {
  it.each(Object.entries(CHECKS))('with %s gives what happened', async (_, change) => {
    let notified = 0;
    const property = fc.property(steps, fc.boolean(), fc.nat(6), async (all, inhibits, cut) => {
      const scenario = scenarioWith({
        checks: [check({ name: 'HighLoad', series: 'servers.*.load', above: 90 })],
        receivers: [receiver('team'), receiver('web', true, false)],
        inhibitRules: inhibits ? [inhibit('alertname=HighLoad', 'alertname=HighCpu')] : [],
        timeIntervals: [interval('early', { times: [[0, 20]] })],
      });
      scenario.readings({ 'other.x': 99, 'servers.a.cpu': 10 });
      let from = '';
      const snapshotsAt: number[] = [];
      for (const [i, [waitMs, each]] of all.entries()) {
        if (i === 3) snapshotsAt.push(scenario.log.length);
        scenario.until(scenario.now + waitMs);
        if (i === cut) {
          from = iso(scenario.now);
          scenario.append(define(change)).wait('1s');
        }
        if ('value' in each) scenario.reading(`servers.${each.host}.${each.metric}`, each.value);
        else if ('forget' in each) scenario.forgets(`servers.${each.forget}.${each.metric}`);
        else if ('gapMs' in each)
          scenario
            .dies()
            .until(scenario.now + each.gapMs)
            .leads('node-2');
        else {
          const until = scenario.clock(Math.ceil(scenario.now / 1_000) * 1_000 + 600_000);
          scenario.silence(`s-${i}`, [`series=servers.${each.silence}.cpu`], { until });
        }
      }
      const folder = await written(scenario.wait('10m'), snapshotsAt);
      const preview = await previewOf(scenario, change, { folder, from });
      expect(sorted(preview)).toEqual(sorted(happened(scenario, change.name)));
      expect(warningsIn(preview)).toEqual([]);
      const packed = await temporaryFolder();
      const sketch = { batches: scenario.log, snapshotsAt, segmentBytesMax: 3_000 };
      await packBySeries(await record(packed, sketch), (sequence) => sequence % 4 > 0);
      expect(await previewOf(scenario, change, { folder: packed, from })).toEqual(preview);
      notified += Object.keys(preview.notifications).length;
    });
    await fc.assert(property, { numRuns: thorough(200, 2), seed: 35, endOnFailure: true });
    expect(notified).toBeGreaterThan(0);
  });
});

describe('a preview', () => {
  it('uses a receiver of today for readings from before the first configuration', async () => {
    const scenario = new Scenario({ config: null });
    scenario.at('1:00').readings({ 'servers.a.cpu': 95, 'servers.b.cpu': 5, 'servers.b.load': 95 });
    scenario.at('9:00').reading('servers.a.cpu', 5).at('30:00');
    scenario.config(config({ receivers: [receiver('team'), receiver('new')] }));
    const preview = await previewOf(
      scenario,
      put(check({ above: 90 }), ownRoute({ receiver: 'new' })),
    );
    expect(linesOf(scenario, preview)).toEqual(['servers.a.cpu 1:00-9:00']);
    expect(preview).toMatchObject({ series: 2, notifications: { new: 2 }, truncated: false });
    expect(warningsIn(preview)).toEqual([
      'this node has no readings before 2026-01-05T00:00:00.000Z',
    ]);
  });

  it('replaces a check of the file, with its state and its routes', async () => {
    const own = { ...route({ to: 'old', when: ['alertname=HighCpu'] }), isOfDefinition: true };
    const scenario = scenarioWith({
      checks: [check({ above: 50 })],
      route: { ...route(), routes: [own] },
      receivers: [receiver('team'), receiver('old')],
    });
    scenario
      .at('1:00')
      .reading('servers.a.cpu', 95)
      .at('5:00')
      .reading('servers.a.cpu', 96)
      .at('9:00');
    const preview = await previewOf(scenario, HIGH, { from: '-5m' });
    expect(preview.alerts).toMatchObject([{ value: 96, endsAt: null }]);
    expect(preview.notifications).toEqual({ team: 1 });
  });

  it('misses a series that was silent before the range, but not in a gap', async () => {
    const scenario = scenarioWith().reading('servers.a.cpu', 1);
    const snapshot = scenario.log.length;
    scenario.at('1:00').reading('servers.b.cpu', 1).at('20:00').dies().at('40:00').leads('node-2');
    const folder = await written(scenario.at('41:00'), [snapshot]);
    const missing = put(check({ missing: '5m' }));
    const before = await previewOf(scenario, missing, { folder, from: '00:10', to: '00:19' });
    expect(linesOf(scenario, before)).toEqual(['servers.a.cpu 15:30-', 'servers.b.cpu 15:30-']);
    const into = await previewOf(scenario, missing, { folder, from: '00:18', to: '00:35' });
    expect(into).toMatchObject({ series: 2, alerts: [] });
  });

  it('begins at the first snapshot of a log whose beginning is gone', async () => {
    const scenario = scenarioWith();
    for (let i = 0; i < 40; i++)
      scenario.wait('1m').reading('servers.a.cpu', i % 30 === 5 ? 95 : 5);
    const preview = await previewOf(scenario, HIGH, { folder: await recorded(scenario, [25], 25) });
    expect(linesOf(scenario, preview)).toEqual(['servers.a.cpu 36:00-37:00']);
    expect(warningsIn(preview)).toEqual([`this node has no readings before ${preview.from}`]);
  });

  it('gives no reading of a forgotten series to the one that has its id', async () => {
    const scenario = scenarioWith().reading('other.x', 1).at('1:00').reading('other.x', 99);
    scenario.forgets('other.x').at('2:00').reading('servers.a.cpu', 1);
    scenario.at('3:00').reading('servers.a.cpu', 95);
    expect(linesOf(scenario, await previewOf(scenario, HIGH))).toEqual(['servers.a.cpu 3:00-']);
  });

  it('ends a `missing` alert if a person has forgotten its series, but not if that has expired', async () => {
    const scenario = scenarioWith()
      .readings({ 'servers.a.cpu': 1, 'servers.b.cpu': 1 })
      .at('20:00');
    const byHand = { subject: 'servers.a.cpu', generation: 0, author: 'ana', actor: null };
    scenario.append({ kind: 'forgetSeries', ids: Int32Array.of(0), knownUntil: 0, byHand });
    scenario.forgets('servers.b.cpu').at('30:00');
    const preview = await previewOf(scenario, put(check({ missing: '10m' })));
    expect(linesOf(scenario, preview).toSorted()).toEqual([
      'servers.a.cpu 11:00-20:00',
      'servers.b.cpu 11:00-',
    ]);
  });

  it('reads only the new entries when it is repeated with another threshold', async () => {
    const scenario = scenarioWith();
    for (let i = 0; i < 700; i++) scenario.wait('1s').reading('servers.a.cpu', 80);
    const previewer = new Previewer();
    expect((await previewOf(scenario, HIGH, { previewer })).alerts).toEqual([]);
    scenario.at('20:00').reading('servers.b.cpu', 85);
    // Reading the log again would be cut off.
    const elapsedMs = (): number => PREVIEW_LIMITS.readMs + 1;
    const again = await previewOf(scenario, put(check({ above: 70 })), { previewer, elapsedMs });
    expect(linesOf(scenario, again)).toEqual(['servers.a.cpu 0:01-', 'servers.b.cpu 20:00-']);
    const cut = await previewOf(scenario, HIGH, { elapsedMs });
    expect(cut).toMatchObject({ truncated: true, to: '2026-01-05T00:01:02.000Z' });
    expect(warningsIn(cut).join()).toContain('limit of 10 s for reading the log');
  });

  it.each([
    ['reading the log', 'read', 8],
    ['running the check', 'run', 600],
  ] as const)(
    'keeps the newest part of its range if time runs out while %s',
    async (_, phase, lateCall) => {
      const scenario = scenarioWith();
      for (let i = 0; i < 1_000; i++)
        scenario.wait('1s').reading('servers.a.cpu', i % 980 === 9 ? 95 : 5);
      const folder = await written(scenario, phase === 'read' ? [300, 600, 900] : []);
      const lateMs = 1 + (phase === 'read' ? PREVIEW_LIMITS.readMs : PREVIEW_LIMITS.totalMs);
      let calls = 0;
      const asking = {
        folder,
        previewer: new Previewer(),
        elapsedMs: () => (++calls < lateCall ? 0 : lateMs),
      };

      const preview = await previewOf(scenario, HIGH, asking);

      expect(preview).toMatchObject({ truncated: true, to: iso(scenario.now) });
      expect(linesOf(scenario, preview)).toEqual(['servers.a.cpu 16:30-16:31']);
      expect(warningsIn(preview).at(-1)).toContain(`begins at ${preview.from}`);
      expect(await previewOf(scenario, HIGH, { ...asking, elapsedMs: () => 0 })).toEqual(preview);
    },
  );

  it('stops when it is cancelled, and the next one is right', async () => {
    const scenario = scenarioWith();
    for (let i = 0; i < 200; i++)
      scenario.wait('1m').reading('servers.a.cpu', i % 2 === 0 ? 95 : 5);
    const folder = await written(scenario);
    const previewer = new Previewer();
    for (const allowed of [1, 50]) {
      let calls = 0;
      const elapsedMs = (): number => {
        if (++calls > allowed) throw new Error('cancelled');
        return 0;
      };
      const stopped = resultOf(scenario, HIGH, { folder, previewer, elapsedMs });
      await expect(stopped).rejects.toThrow('cancelled');
      expect(calls).toBe(allowed + 1);
    }
    expect((await previewOf(scenario, HIGH, { folder, previewer })).alerts).toHaveLength(100);
  });

  it('judges many readings of named inputs in steps, and says so', async () => {
    const scenario = scenarioWith();
    const names = Array.from({ length: 1_000 }, (_, i) => `servers.${i}.cpu`);
    scenario.readings(Object.fromEntries(names.map((name) => [name, 5])));
    const ids = Int32Array.from(names.keys());
    for (let second = 1; second <= 600; second++) {
      const values = Float64Array.from(ids, (id) =>
        id === 7 && second >= 100 && second < 400 ? 95 : 5,
      );
      const commands = [{ kind: 'observe', source: 'carbon', names: [], ids, values } as const];
      scenario.log.push(encodeBatch({ at: scenario.now + second * 1_000, commands }));
    }
    const any = expressionCheck({ series: { cpu: 'servers.*.cpu' }, value: 'max(cpu)', above: 90 });
    const preview = await previewOf(scenario.at('10:01'), put(any), { from: '00:00' });
    expect(warningsIn(preview)).toEqual([expect.stringContaining('in steps of 4 s')]);
    expect(preview.alerts).toMatchObject([
      { startsAt: '2026-01-05T00:01:43.000Z', endsAt: '2026-01-05T00:06:43.000Z' },
    ]);
    expect(preview.notifications).toEqual({ team: 2 });
  });

  it('ends early at the limit of alerts, and refuses too many series', async () => {
    const scenario = new Scenario({ config: config({ route: route({ by: [] }) }) });
    const all = (count: number, reading: number): Record<string, number> =>
      Object.fromEntries(Array.from({ length: count }, (_, i) => [`servers.${i}.cpu`, reading]));
    for (let i = 0; i < 22; i++) scenario.wait('1s').readings(all(1_000, i % 2 === 0 ? 95 : 5));
    const preview = await previewOf(scenario, HIGH);
    expect(preview.alerts).toHaveLength(PREVIEW_LIMITS.alerts);
    expect(preview).toMatchObject({ truncated: true, to: '2026-01-05T00:00:21.000Z' });
    scenario.readings(all(PREVIEW_LIMITS.series + 1, 5));
    const asked = {
      ...PLAIN,
      name: '',
      definition: HIGH.definition as never,
      from: '-1h',
      to: undefined,
    };
    expect(runToCompletion(previewQueryOf(scenario.state, asked))).toContain('over 10000 series');
  });

  it.each([
    [{ from: 'soon' }, 'from: "soon" is not a point'],
    [{ from: '-1m', to: '-2m' }, 'from is after to'],
    [{ from: '2030-01-01T00:00:00Z' }, 'from is in the future'],
  ])('refuses the range %j', async (range, message) => {
    const result = await resultOf(scenarioWith().at('5:00'), HIGH, range);
    expect(result).toMatchObject({ status: 400, message: expect.stringContaining(message) });
  });

  it('counts the pages of an escalation for each person', async () => {
    const paging = put(check({ above: 90 }), ownRoute({ escalation: 'web' }));
    const policy = ['primary', 'ben'].map((name) => ({ notify: [name], waitMs: 300_000 }));
    const scenario = scenarioWith({
      receivers: PEOPLE,
      schedules: [{ name: 'primary', zone: 'UTC', rotations: [rotation()] }],
      escalations: [{ name: 'web', steps: policy }],
    }).append(define(paging));
    scenario.append(override('o-1', 'cy', scenario.now, scenario.now + 3_600_000));
    scenario
      .at('1:00')
      .reading('servers.a.cpu', 95)
      .at('20:00')
      .reading('servers.a.cpu', 5)
      .at('40:00');
    const preview = await previewOf(scenario, paging);
    expect(Object.keys(preview.notifications)).toEqual(expect.arrayContaining(['cy', 'ben']));
    expect(sorted(preview)).toEqual(sorted(happened(scenario, 'HighCpu')));
  });

  it('refuses a route to an unknown receiver', async () => {
    const change = put(check({ above: 90 }), ownRoute({ receiver: 'nobody' }));
    const result = await resultOf(scenarioWith(), change);
    expect(result).toMatchObject({ status: 400, message: expect.stringContaining('"nobody"') });
    expect(result).toMatchObject({ parts: { problems: [{ path: '' }] } });
  });
});

describe('a preview in a company whose definitions the API owns', () => {
  const channel = { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] };
  const shifts = (...people: string[]) => ({ people, start: '2026-01-04T00:00', shift: '1h' });

  function defined(scenario: Scenario, kind: DefinitionKind, name: string, item: object) {
    const context = { applied: scenario.state.config!.command, classicNames: false };
    const read = readDefinition(kind, name, JSON.stringify(item), context);
    if (!read.ok) throw new Error(read.message);
    const change = { kind, name, expected: null, definition: read.definition };
    scenario.append(define(change));
    return change;
  }

  /** The team `search` has a subscription that pages Eve. Nina and Omar only get notices of their shifts. */
  function company(check: object) {
    const scenario = scenarioOfFile(
      JSON.stringify({
        route: { receiver: 'chat' },
        receivers: [{ name: 'chat', ...channel }],
        people: ['eve', 'nina', 'omar'].map((name) => ({ name, shift_notice: '10m', ...channel })),
        time_intervals: [
          {
            name: 'night',
            time_intervals: [{ times: [{ start_time: '00:00', end_time: '02:00' }] }],
          },
        ],
      }),
    );
    defined(scenario, 'teams', 'search', { people: ['eve'] });
    defined(scenario, 'schedules', 'payments', {
      rotations: [{ ...shifts('nina', 'omar'), active_time_intervals: ['night'] }],
    });
    defined(scenario, 'escalations', 'payments', { steps: [{ notify: ['payments'] }] });
    defined(scenario, 'escalations', 'search', { steps: [{ notify: ['eve'] }] });
    for (const team of ['payments', 'search'])
      defined(scenario, 'subscriptions', team, { matchers: [`team="${team}"`], escalation: team });
    const change = defined(scenario, 'checks', 'Queue', { series: 'search.*.queue', ...check });
    scenario.at('1:00').reading('search.a.queue', 95).at('3:00').reading('search.a.queue', 5);
    return { scenario: scenario.wait('4h'), change };
  }

  it('accepts the team of the check, and pages whom the subscriptions page', async () => {
    const { change, scenario } = company({ above: 90, team: 'search', labels: { team: 'search' } });
    const preview = await previewOf(scenario, change);
    expect(Object.keys(preview.notifications).sort()).toEqual(['chat', 'eve']);
    expect(sorted(preview)).toEqual(sorted(happened(scenario, 'Queue')));
  });

  it('counts neither notices of shifts nor the alert about a gap in a schedule', async () => {
    const { change, scenario } = company({ above: 99 });
    expect(scenario.notifications.length).toBeGreaterThan(0);
    expect(await previewOf(scenario, change)).toMatchObject({ alerts: [] });
    expect((await previewOf(scenario, change)).notifications).toEqual({});
  });
});

it('a preview orders pushed and polled points by their recorded times', async () => {
  const scenario = scenarioWith().at('1:00').reading('servers.a.cpu', 95, '1:00');
  scenario.at('1:10').reading('servers.a.cpu', 5, '0:50');
  scenario.at('1:20').reading('servers.a.cpu', 5, '1:20').at('5:00');
  const polled = [
    ['servers.a.cpu', 95, '4:50'],
    ['servers.a.cpu', 5, '5:00'],
  ] as const;
  scenario.points(polled, { replaces: true }).at('6:00');
  expect(linesOf(scenario, await previewOf(scenario, HIGH))).toEqual([
    'servers.a.cpu 1:00-1:20',
    'servers.a.cpu 5:00-5:11',
  ]);
});

describe('the plot of a preview', () => {
  const HOSTS = Array.from({ length: 50 }, (_, i) => `h${String(i).padStart(2, '0')}`);

  it('has the series that fired first, and then the series nearest to the threshold', async () => {
    const scenario = scenarioWith();
    scenario.readings(Object.fromEntries(HOSTS.map((host, i) => [`servers.${host}.cpu`, i])));
    scenario.at('1:00').readings({ 'servers.h20.cpu': 91, 'servers.h30.cpu': 99 });
    scenario.at('2:00').reading('servers.h30.cpu', 1).at('3:00');
    const series = [20, 30, 49, 48, 47, 46].map((i) => `servers.h${i}.cpu`);
    const { plot } = await previewOf(scenario, HIGH, { plot: true });
    expect(plot).toEqual({ instances: 50, fired: series.slice(0, 2), series, values: [] });
    expect(await previewOf(scenario, HIGH)).not.toHaveProperty('plot');
  });

  it('has the ratio and not its counters, from before the alert until after it', async () => {
    const scenario = scenarioWith();
    for (const bad of [1, 30, 2]) {
      const readings = HOSTS.flatMap((host) => [
        [`web.${host}.bad`, host === 'h40' ? bad : 1],
        [`web.${host}.all`, 100],
      ]);
      scenario.readings(Object.fromEntries(readings)).wait('1m');
    }
    const series = { bad: 'web.<host>.bad', all: 'web.<host>.all' };
    const ratio = put(expressionCheck({ series, value: 'bad / all', above: 0.1 }));
    const { plot, ...rest } = await previewOf(scenario, ratio, { plot: true });
    expect(plot).toMatchObject({ instances: 50, fired: ['host=h40'] });
    expect(plot?.values.map((each) => [each.series, ...new Set(each.last)])).toEqual([
      ['host=h40', 0.01, 0.3, 0.02],
      ...HOSTS.slice(0, 5).map((host) => [`host=${host}`, 0.01]),
    ]);
    expect(rest).toEqual(await previewOf(scenario, ratio));

    const inside = { bad: 'web.h<n>.bad', all: 'web.h<n>.all' };
    const numbered = put(expressionCheck({ series: inside, value: 'bad / all', above: 0.1 }));
    const preview = await previewOf(scenario, numbered, { plot: true });
    expect(preview.plot).toMatchObject({ instances: 50, fired: ['n=40'] });
  });
});

it.each([
  ['1h', []],
  ['2h', [expect.stringContaining('the value is an estimate, because the window of 2h')]],
])(
  'a preview of a window of %s at 10 seconds says whether its value is an estimate',
  async (window, expected) => {
    const scenario = scenarioWith();
    for (let i = 0; i < 400; i++) scenario.wait('10s').reading('a', i);
    const sketch = { series: 'a', value: `percentile(series, 95, ${window})`, above: 1e9 };

    const warnings = warningsIn(await previewOf(scenario, put(expressionCheck(sketch))));

    expect(warnings.filter((each) => each.includes('estimate'))).toEqual(expected);
  },
);

it('gives group_wait as the reason if a short breach has notified nobody', async () => {
  const scenario = scenarioWith({ route: route({ wait: '30s' }) });
  scenario
    .at('1:00')
    .reading('servers.a.cpu', 95)
    .at('1:10')
    .reading('servers.a.cpu', 5)
    .at('9:00');
  const reasons = async (): Promise<readonly string[]> =>
    warningsIn(await previewOf(scenario, HIGH)).filter((text) => text.includes('group_wait'));
  expect(await reasons()).toHaveLength(1);

  scenario.reading('servers.a.cpu', 95).at('12:00');

  expect(await reasons()).toEqual([]);
});
