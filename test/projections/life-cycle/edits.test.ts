/** An edit of a check or a heartbeat is no recovery. */

import { describe, expect, it } from 'vitest';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { checkSources, checkState } from '../../support/invariants/state.ts';
import { check } from '../../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../../support/scenario-definitions.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import {
  acknowledge,
  checks,
  feed,
  fileOf,
  firing,
  keyOf,
  pages,
  resolutions,
} from './scenario.ts';

const HIGH = { 'a.load': 9, 'a.limit': 9 };
const LOW = { 'a.load': 0, 'a.limit': 0 };
const LOAD = 'name: Load, series: a.load';

/** Checks that are all in breach at {@link HIGH}, and none at {@link LOW}. */
const FORMS = {
  plain: `${LOAD}, above: 5, severity: warning`,
  'another severity': `${LOAD}, above: 5, severity: critical`,
  'a label, and a long for': `${LOAD}, above: 5, for: 1m, labels: {team: db}`,
  renamed: 'name: Busy, series: a.load, above: 5, severity: warning',
  levels: `${LOAD}, above: {warning: 5, critical: 8}`,
  'other levels': `${LOAD}, above: {minor: 5, major: 8}`,
  when: `${LOAD}, when: series > 5`,
  average: `${LOAD}, value: 'avg(series, 30s)', above: 5, severity: page`,
  sum: `${LOAD}, value: 'sum(series, 1m)', above: 40, severity: info`,
  held: `${LOAD}, when: 'held(series > 5, 40s)', labels: {a: b}`,
  'N of M': `${LOAD}, above: 5, for: 3 of 4, labels: {a: c}`,
  captures: "name: Load, series: {x: '<host>.load'}, above: 5",
  'another capture': "name: Load, series: {x: '<node>.load'}, above: 5",
  composite: "name: Load, series: {a: a.load, b: a.limit}, when: 'a > 5 && b > 5'",
  total: "name: Load, series: {x: 'a.*'}, value: sum(x), above: 15, severity: total",
};

type Form = keyof typeof FORMS;
const NAMES = Object.keys(FORMS).filter((name) => name !== 'renamed') as Form[];
/** All pairs in the long run; otherwise each form before one other form and after one. A renamed check has the condition of `plain`. */
const PAIRS: readonly (readonly [Form, Form])[] = [
  ['plain', 'renamed'],
  ...NAMES.flatMap((from, i) =>
    thorough(NAMES, [NAMES.at(i - 5)] as Form[]).map((to) => [from, to] as const),
  ),
];

describe('an edit that leaves a check in breach', () => {
  it.each(PAIRS)('is no recovery from "%s" to "%s"', (from, to) => {
    const scenario = feed(new Scenario({ config: checks(FORMS[from]) }), HIGH, 8);
    scenario.config(checks(FORMS[to]));
    expect(firing(scenario)).not.toEqual([]);
    expect(resolutions(feed(scenario, HIGH, 8))).toEqual([]);
    // A sum over series is an incomplete total for its first ten minutes, and cannot resolve its own alert until then.
    const readings = from === 'total' && to === 'total' ? 45 : 9;
    expect(firing(feed(scenario, LOW, readings))).toEqual([]);
    expect(resolutions(scenario).toSorted()).toEqual(expect.arrayContaining(pages(scenario)));
  });

  it('fires the successor in the same entry, with the start of the alert', () => {
    const scenario = new Scenario({ config: checks(FORMS.plain) })
      .at('0:10')
      .readings(HIGH)
      .at('5:00');
    scenario.config(checks(FORMS['a label, and a long for']));
    expect(scenario.firing().map(({ startsAt }) => scenario.clock(startsAt))).toEqual(['0:10']);
    expect(scenario.timeline('firing', 'resolved').slice(1)).toEqual([
      '5:00 firing Load(a.load,db)',
      '5:00 resolved Load(a.load,warning): replaced',
    ]);
  });

  it('keeps the time that a pending alert has waited', () => {
    for (const kind of ['', ", value: 'max(series, 10m)'"]) {
      const scenario = new Scenario({ config: checks(`${LOAD}, above: 5, for: 5m`) }).readings(
        HIGH,
      );
      feed(scenario, HIGH, 18).config(checks(`${LOAD}, above: 5, for: 5m, severity: page${kind}`));
      expect(feed(scenario, HIGH, 24).timeline('firing')).toEqual([
        '5:00 firing Load(a.load,page)',
      ]);
    }
  });

  it('keeps a silent series missing', () => {
    const forms = [
      `${LOAD}, missing: 1m`,
      `${LOAD}, missing: 1m, severity: page`,
      `${LOAD}, when: 'missing(series, 1m)', severity: info`,
      "name: Load, series: {x: '<host>.load'}, when: 'missing(x, 1m)'",
      "name: Load, series: {x: '<host>.load'}, when: 'missing(x, 1h)'",
      "name: Load, series: {x: '<host>.load'}, when: 'missing(x, 1m)'",
      'name: Load, series: a.load, missing: 1m, severity: last',
    ];
    const scenario = new Scenario({ config: checks(forms[0] as string) }).readings(LOW);
    for (const form of forms) {
      scenario.config(checks(form)).wait('2m');
      expect(firing(scenario)).toHaveLength(1);
    }
    expect(resolutions(scenario)).toEqual([]);
    scenario.readings(LOW).wait('20s');
    expect(resolutions(scenario).toSorted()).toEqual(pages(scenario).toSorted());
  });

  it('pages nobody again when it is taken back', () => {
    const scenario = feed(new Scenario({ config: checks(FORMS.plain) }), HIGH, 2);
    for (let i = 0; i < 3; i++) {
      scenario.config(checks(FORMS['another severity'])).wait('1m');
      scenario.config(checks(FORMS.plain)).wait('1m');
    }
    expect(scenario.notifications).toHaveLength(2);
    expect(resolutions(feed(scenario, LOW, 2))).toHaveLength(2);
    expect(scenario.wait('1h').state.alerts.size).toBe(0);
  });

  it('holds the resolution back for over a day, and gives the reason', () => {
    const slow = (item: string) =>
      fileOf(`route: {receiver: team, group_by: ['...'], group_interval: 1h}\nchecks: [{${item}}]`);
    const scenario = new Scenario({ config: slow(FORMS.plain) }).readings(HIGH).wait('1m');
    scenario.config(slow(FORMS['another severity'])).wait('26h');
    expect(scenario.withheld().join()).toContain('every alert was replaced');
    expect(resolutions(scenario)).toEqual([]);
    expect(resolutions(scenario.readings(LOW).wait('1h'))).toHaveLength(2);
  });

  it('ends the alert of a removed level when the level below it ends', () => {
    const scenario = feed(new Scenario({ config: checks(FORMS.levels) }), HIGH, 2);
    scenario.config(checks(FORMS.plain));
    expect(resolutions(feed(scenario, HIGH, 3))).toEqual([]);
    expect(resolutions(feed(scenario, LOW, 2))).toHaveLength(2);
  });

  it('pages for no healthy instance while several cannot be evaluated', () => {
    const values = { 'eu.errors': 9, 'us.errors': 0 };
    const scenario = new Scenario({
      config: checks("name: E, series: {x: '*.errors'}, value: sum(x), above: 5"),
    });
    feed(scenario, values, 2);
    scenario.config(checks("name: E, series: {x: '<dc>.errors'}, value: 'sum(x, 1m)', above: 40"));
    feed(scenario, values, 75);
    expect(pages(scenario)).toEqual(['team {alertname="E"}', 'team {alertname="E", dc="eu"}']);
    expect(resolutions(scenario)).toEqual([]);
    expect(resolutions(feed(scenario, { 'eu.errors': 0 }, 9))).toHaveLength(2);
  });

  it('does not take a sum without the series that have not reported for a recovery', () => {
    const total = (pattern: string) =>
      checks(`name: T, series: {x: '${pattern}'}, value: sum(x), above: 5`);
    const scenario = new Scenario({ config: total('a.*') }).readings({
      'a.x': 9,
      'b.x': 1,
      'b.y': 8,
    });
    feed(scenario.wait('1m').config(total('b.*')), { 'b.x': 1 }, 6);
    expect(resolutions(feed(scenario, { 'b.x': 1, 'b.y': 8 }, 6))).toEqual([]);
    expect(resolutions(feed(scenario, { 'b.x': 1, 'b.y': 0 }, 6))).toHaveLength(1);
  });

  it('recovers without a new input that cannot change the result', () => {
    const scenario = feed(new Scenario({ config: checks(FORMS.plain) }), HIGH, 1);
    scenario.config(checks(FORMS.composite));
    expect(resolutions(feed(scenario, { 'a.load': 0 }, 3))).toHaveLength(2);
  });

  it.each([
    [9, []],
    [0, ['team {alertname="Load", series="v1.x"}']],
  ])('waits for the series of a new query, whose first value is %d', (value, ended) => {
    const polling = (prefix: string) =>
      fileOf(
        `monitors: [{name: g, graphite: {url: 'http://127.0.0.1:1', targets: [x], interval: 10s, series_prefix: ${prefix}.}}]\n` +
          `checks: [{name: Load, series: '${prefix}.*', above: 5}]`,
      );
    const scenario = feed(new Scenario({ config: polling('v1') }), { 'v1.x': 9 }, 1);
    expect(resolutions(scenario.config(polling('v2')).wait('15s'))).toEqual([]);
    expect(resolutions(feed(scenario, { 'v2.x': value }, 5))).toEqual(ended);
    expect(resolutions(feed(scenario, { 'v2.x': 0 }, 2)).toSorted()).toEqual(
      pages(scenario).toSorted(),
    );
  });

  it('keeps an alert that a policy holds after its breach', () => {
    for (const policy of ['keep_firing_for: 10m', 'for: 2 of 5']) {
      const scenario = feed(new Scenario({ config: checks(`${FORMS.plain}, ${policy}`) }), HIGH, 4);
      feed(scenario, LOW, 1).config(checks(`${FORMS['another severity']}, ${policy}`));
      expect(resolutions(feed(scenario, HIGH, 2))).toEqual([]);
    }
  });

  it.each(['max(b > 5)', 'max(b) > 5', 'count(b) > 0'])(
    'waits for an input without a series in %s',
    (term) => {
      const scenario = feed(new Scenario({ config: checks(FORMS.plain) }), HIGH, 1);
      scenario.config(
        checks(
          `name: Load, series: {a: a.load, b: 'new.*'}, when: 'default(a > 5, 0) && default(${term}, 0)'`,
        ),
      );
      expect(resolutions(feed(feed(scenario, HIGH, 3), { ...HIGH, 'new.x': 9 }, 3))).toEqual([]);
      expect(resolutions(feed(scenario, { ...LOW, 'new.x': 9 }, 3))).toHaveLength(2);
    },
  );

  it('waits for a renamed check whose new condition cannot be evaluated yet', () => {
    const scenario = feed(new Scenario({ config: checks(FORMS.plain) }), HIGH, 1);
    scenario.config(checks("name: Sum, series: a.load, value: 'sum(series, 1m)', above: 40"));
    expect([firing(scenario), resolutions(feed(scenario, HIGH, 8))]).toEqual([[], []]);
    expect(resolutions(feed(scenario, LOW, 5))).toHaveLength(2);
  });

  it('follows two checks that exchange their names', () => {
    const both = (a: string, b: string) =>
      checks(`name: ${a}, series: a.load, above: 5`, `name: ${b}, series: a.limit, above: 6`);
    const scenario = feed(new Scenario({ config: both('A', 'B') }), HIGH, 1);
    expect(resolutions(feed(scenario.config(both('B', 'A')), HIGH, 2))).toEqual([]);
  });

  it('keeps the peak of a maximum whose window becomes shorter', () => {
    const peak = (span: string) => checks(`${LOAD}, value: 'max(series, ${span})', above: 5`);
    const scenario = feed(feed(new Scenario({ config: peak('4m') }), HIGH, 1), LOW, 1);
    expect(resolutions(feed(scenario.config(peak('1m')), LOW, 3))).toEqual([]);
    expect(resolutions(feed(scenario, LOW, 5))).toHaveLength(1);
  });

  it('is folded as a recovery in version 8', () => {
    const scenario = feed(new Scenario({ config: checks(FORMS.plain), reducers: 8 }), HIGH, 2);
    scenario.config(checks(FORMS['another severity']));
    expect(scenario.timeline('resolved')).toEqual([
      '0:20 resolved Load(a.load,warning): check changed',
    ]);
  });
});

describe('an edit that removes or narrows a check', () => {
  it.each([
    ['removed', 'name: Other, series: b.load, above: 5'],
    ['another pattern', 'name: Load, series: b.load, above: 5'],
    ['a higher threshold with other labels', `${LOAD}, above: 50`],
    ['a higher threshold with a policy', `${LOAD}, above: 50, keep_firing_for: 1s`],
    ['a higher threshold of an expression', `${LOAD}, value: series * 2, above: 50`],
  ])('resolves its alert: %s', (_, after) => {
    const scenario = feed(new Scenario({ config: checks(FORMS.plain) }), HIGH, 2);
    scenario.config(checks(after)).wait('10s');
    expect(scenario.timeline('resolved')).toEqual([
      '0:20 resolved Load(a.load,warning): check changed',
    ]);
    expect([firing(scenario), resolutions(scenario).length]).toEqual([[], 1]);
  });

  it('resolves its alert late, and pages nobody, if a new check on its series is never in breach', () => {
    const scenario = feed(new Scenario({ config: checks(FORMS.plain) }), HIGH, 1);
    scenario.config(checks("name: Rise, series: a.load, value: 'delta(series, 1m)', above: 5"));
    expect([resolutions(scenario.wait('12m')).length, pages(scenario).length]).toEqual([1, 1]);
  });

  it('sends the resolution to the receiver of its own route', () => {
    const scenario = new Scenario({ config: checks(`${FORMS.plain}, routes: [{receiver: own}]`) });
    feed(scenario, HIGH, 1).config(fileOf('')).wait('20s');
    expect(scenario.notified().at(-1)).toContain('own | all alerts resolved');
    expect([scenario.withheld(), scenario.state.groups.size]).toEqual([[], 0]);
  });

  it('does not wait for the check of somebody else on the same series', () => {
    const other = 'name: Theirs, series: a.load, above: 5';
    const scenario = feed(new Scenario({ config: checks(FORMS.plain, other) }), HIGH, 2);
    expect(resolutions(scenario.config(checks(other)).wait('10s'))).toHaveLength(1);
  });
});

describe('the windows of an edited check', () => {
  const SUM = `${LOAD}, value: 'sum(series, 1m)', below: 30`;
  it.each([
    ['a blank less', `${LOAD}, value: 'sum(series,1m)', below: 30`],
    ['a further term', `${LOAD}, value: 'sum(series, 1m) + 0 * max(series, 5m)', below: 30`],
    ['a label', `${SUM}, severity: page`],
    ['another name', "name: Few, series: a.load, value: 'sum(series, 1m)', below: 30"],
    ['a named input', "name: Load, series: {x: '<host>.load'}, value: 'sum(x, 1m)', below: 30"],
    ['a longer duration', `${LOAD}, value: 'sum(series, 90s)', below: 30`],
  ])('stay full after %s', (_, after) => {
    const scenario = feed(new Scenario({ config: checks(SUM) }), HIGH, 12);
    const before = scenario.timeline('firing');
    feed(scenario.config(checks(after)), HIGH, 3);
    expect(scenario.timeline('firing')).toEqual(before);
  });

  it('keep the time of a held that stays', () => {
    const held = (when: string) => checks(`${LOAD}, when: '${when}'`);
    const scenario = new Scenario({ config: held('held(series > 5, 5m)') }).readings(HIGH);
    feed(scenario, HIGH, 24).config(held('max(series, 1h) > 0 && held((series>5), 5m)'));
    feed(scenario, HIGH, 12);
    expect(scenario.timeline('firing')).toEqual(['5:00 firing Load(a.load)']);
  });
});

describe('the groups of a replaced alert', () => {
  const grouped = (by: string, ...items: readonly string[]) =>
    fileOf(
      `route: {receiver: team, group_by: [${by}], group_wait: 0s, group_interval: 10s}\n` +
        `checks: [${items.map((each) => `{${each}}`).join(', ')}]`,
    );

  it('notify a successor in the same group as new, and both ends together', () => {
    const scenario = feed(new Scenario({ config: grouped('alertname', FORMS.plain) }), HIGH, 1);
    scenario.at('1:00').config(grouped('alertname', FORMS['another severity'])).at('2:00');
    expect(scenario.readings(LOW).at('3:00').notified()).toEqual([
      '0:10 team | first notification | firing Load(a.load,warning)',
      '1:00 team | new alerts added | firing Load(a.load,critical)',
      '2:10 team | all alerts resolved | resolved Load(a.load,critical) Load(a.load,warning)',
    ]);
  });

  it('get the resolution although group_by has changed since they listed the successor', () => {
    const scenario = feed(new Scenario({ config: grouped('alertname', FORMS.plain) }), HIGH, 2);
    feed(scenario.config(grouped('alertname', FORMS['another severity'])), HIGH, 2);
    feed(scenario.config(grouped('series', FORMS['another severity'])), HIGH, 2);
    expect(resolutions(scenario)).toEqual([]);
    expect(new Set(resolutions(feed(scenario, LOW, 2)))).toEqual(new Set(pages(scenario)));
  });

  it('do not say that all is resolved when their other alerts end', () => {
    const disk = 'name: Disk, series: a.disk, above: 5, severity: warning';
    const scenario = new Scenario({ config: grouped('severity', FORMS.plain, disk) });
    scenario.readings({ ...HIGH, 'a.disk': 9 }).at('1:00');
    scenario.config(grouped('severity', FORMS['another severity'], disk)).at('2:00');
    scenario.reading('a.disk', 0).at('5:00').readings(LOW).at('6:00');
    expect(scenario.notified().filter((line) => line.includes('resolved'))).toEqual([
      '2:10 team | some alerts resolved | firing Load(a.load,warning) | resolved Disk(a.disk,warning)',
      '5:10 team | all alerts resolved | resolved Load(a.load,critical)',
      '5:10 team | all alerts resolved | resolved Load(a.load,warning)',
    ]);
  });

  it('get the resolution although a rename has removed their route', () => {
    const routes = ', routes: [{receiver: own}]';
    const scenario = feed(new Scenario({ config: checks(FORMS.plain + routes) }), HIGH, 2);
    feed(scenario.config(checks(FORMS.renamed + routes)), HIGH, 3);
    feed(scenario.config(checks(`${FORMS.renamed + routes}, for: 1s`)), HIGH, 3);
    expect(resolutions(scenario)).toEqual([]);
    expect(resolutions(feed(scenario, LOW, 3)).toSorted()).toEqual(pages(scenario).toSorted());
    expect([pages(scenario).length, scenario.state.groups.size]).toEqual([2, 0]);
  });

  it('are the only groups that get its resolution', () => {
    const disk = 'name: Disk, series: a.disk, above: 5, severity: warning';
    const own = (form: string) => grouped('severity', `${form}, routes: [{receiver: own}]`, disk);
    const scenario = feed(new Scenario({ config: own(FORMS.plain) }), { ...HIGH, 'a.disk': 9 }, 2);
    feed(feed(scenario.config(own(FORMS.renamed)), HIGH, 2), LOW, 3);
    expect(resolutions(scenario).map((each) => each.split(' ')[0])).toEqual(['own', 'own']);
  });

  it('get the resolution after a rename through the API', () => {
    const named = (name: string) =>
      put(check({ name, series: 'a.load', above: 5 }), ownRoute({ receiver: 'own' }));
    const scenario = feed(
      new Scenario({ config: fileOf('') }).append(define(named('Load'))),
      HIGH,
      2,
    );
    feed(scenario.append(define(remove('checks', 'Load'), named('Busy'))), HIGH, 3);
    expect(resolutions(scenario.config(fileOf('')).wait('1m'))).toEqual([]);
    expect(resolutions(feed(scenario, LOW, 3)).toSorted()).toEqual(pages(scenario).toSorted());
    expect(pages(scenario).map((each) => each.split(' ')[0])).toEqual(['own', 'own']);
  });

  it('get the resolution after the API has moved the successor to another group', () => {
    const saved = (severity: string, by: string) => {
      const load = check({ name: 'Load', series: 'a.load', above: 5, labels: { severity } });
      return define(put(load, ownRoute({ receiver: 'own', groupBy: [by] })));
    };
    const scenario = new Scenario({ config: fileOf('') });
    feed(scenario.append(saved('warning', 'alertname')), HIGH, 2);
    feed(scenario.append(saved('critical', 'alertname')), HIGH, 2);
    feed(scenario.append(saved('critical', 'series')), HIGH, 2);
    expect(new Set(resolutions(feed(scenario, LOW, 3)))).toEqual(new Set(pages(scenario)));
  });

  it('go on with their escalation', () => {
    const escalating = (item: string) =>
      fileOf(
        'route: {receiver: team, escalation: e, group_by: [alertname], group_wait: 0s, group_interval: 10s}\n' +
          'escalations: [{name: e, steps: [{notify: [team], wait: 10m}, {notify: [own], wait: 1h}]}]\n' +
          `checks: [{${item}}]`,
      );
    const scenario = new Scenario({ config: escalating(FORMS.plain) }).readings(HIGH).at('8:00');
    scenario.config(escalating(FORMS['another severity'])).at('12:00');
    expect(scenario.notified().at(-1)).toBe(
      '10:00 own | escalation step | firing Load(a.load,critical)',
    );
    expect(scenario.timeline('escalationEnded')).toEqual([]);
  });
});

describe('an edit of the routes of a firing check', () => {
  const byFile = (scenario: Scenario, receiver: string) =>
    scenario.config(checks(`${LOAD}, above: 5, routes: [{receiver: ${receiver}}]`));
  const byApi = (scenario: Scenario, receiver: string) =>
    scenario.append(define(put(check({ series: 'a.load', above: 5 }), ownRoute({ receiver }))));

  it.each([
    ['the file', byFile],
    ['the API', byApi],
  ])('in %s leaves the former receiver its resolution', (_, route) => {
    const scenario = feed(route(new Scenario({ config: fileOf('') }), 'own'), HIGH, 2);
    expect(resolutions(feed(route(scenario, 'team'), HIGH, 2))).toEqual([]);
    expect(resolutions(feed(scenario, LOW, 3)).toSorted()).toEqual(pages(scenario).toSorted());
    expect([pages(scenario).length, scenario.state.groups.size]).toEqual([2, 0]);
  });
});

it('a held that has lasted does not resolve its alert when readings in breach return after a silence', () => {
  const scenario = feed(
    new Scenario({ config: checks(`${FORMS.held}, stale_after: 1m`) }),
    HIGH,
    6,
  );
  expect(resolutions(feed(scenario.wait('3m'), HIGH, 2))).toEqual([]);
  expect(resolutions(feed(scenario, LOW, 2))).toHaveLength(1);
});

describe('a successor', () => {
  const WARNING = { alertname: 'Load', series: 'a.load', severity: 'warning' };

  it('takes the acknowledgement only with the same severity', () => {
    const after = (form: string) => {
      const scenario = acknowledge(
        feed(new Scenario({ config: checks(FORMS.plain) }), HIGH, 1),
        WARNING,
      );
      return [...entries(scenario.config(checks(form)).state.acks)].map(([key]) => key);
    };
    expect(after(`${FORMS.plain}, labels: {team: db}`)).toEqual([
      keyOf({ ...WARNING, team: 'db' }),
    ]);
    expect(after(FORMS['another severity'])).toEqual([]);
  });

  it('fires although max_alerts is reached', () => {
    const scenario = new Scenario({ config: null }).config(checks(FORMS.plain), { maxAlerts: 1 });
    feed(scenario, HIGH, 1).config(checks(FORMS['another severity']), { maxAlerts: 1 });
    expect(get(scenario.state.alerts, keyOf(WARNING))?.replacedBy).toHaveLength(1);
  });

  it('fires although memory is short', () => {
    const scenario = feed(new Scenario({ config: checks(FORMS.plain) }), HIGH, 1);
    scenario.append({ kind: 'room', rows: 1 }).config(checks(FORMS['another severity']));
    expect([firing(scenario).length, resolutions(scenario.wait('1m'))]).toEqual([1, []]);
  });

  it('is the same on a member that has started from a snapshot', () => {
    const values = Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`h${i}.load`, 9]));
    // Each delivery is an entry, so the short form checks the invariants only before and after the edit.
    const options = { config: checks(FORMS.captures), skipsInvariants: thorough(false, true) };
    const scenario = feed(new Scenario(options), values, 1).wait('5s');
    const index = scenario.log.length;
    const base = reloaded(scenario.state);
    scenario.config(checks("name: Load, series: {x: '*.load'}, value: max(x), above: 5"));
    expect(firing(scenario)).toEqual(['{alertname="Load"}']);
    expect(pageBytes(fold(scenario.log, index, base).state)).toEqual(pageBytes(scenario.state));
    for (const state of [base, scenario.state]) {
      checkState(state);
      checkSources(state);
    }
  });
});

describe('an edit of a heartbeat that is down', () => {
  const beats = (...items: readonly string[]) =>
    fileOf(`heartbeats: [${items.map((each) => `{grace: 1m, ${each}}`).join(', ')}]`);

  it.each([
    ['a label', 'name: backup, interval: 1m, severity: page', 'backup'],
    ['a name', 'name: nightly, interval: 1m', 'nightly'],
    ['a name and a label', 'name: nightly, interval: 1m, labels: {team: db}', 'nightly'],
  ])('is no recovery: %s', (_, after, name) => {
    const scenario = new Scenario({ config: beats('name: backup, interval: 1m') }).at('5:00');
    scenario.config(beats(after));
    expect(scenario.firing().map(({ startsAt }) => scenario.clock(startsAt))).toEqual(['2:00']);
    expect(resolutions(scenario.at('6:00'))).toEqual([]);
    expect(resolutions(scenario.ping(name).at('6:30')).toSorted()).toEqual(
      pages(scenario).toSorted(),
    );
  });

  it('does not pass its alert to the heartbeat of another job', () => {
    const scenario = new Scenario({ config: beats('name: backup, interval: 1m') }).at('5:00');
    scenario.config(beats('name: report, interval: 1h')).at('6:00');
    expect([firing(scenario), resolutions(scenario).length]).toEqual([[], 1]);
  });
});
