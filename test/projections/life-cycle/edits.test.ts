/** An edit of a check or a heartbeat is no recovery. */

import { describe, expect, it } from 'vitest';
import { entries, get } from '../../../src/projections/state/store/table.ts';
import { check } from '../../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../../support/scenario-definitions.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { Desk } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { acknowledge, checks, feed, fileOf, firing, keyOf, pages, resolutions } from './desk.ts';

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
    const desk = feed(new Desk({ config: checks(FORMS[from]) }), HIGH, 8);
    desk.config(checks(FORMS[to]));
    expect(firing(desk)).not.toEqual([]);
    expect(resolutions(feed(desk, HIGH, 8))).toEqual([]);
    // A sum over series is an incomplete total for its first ten minutes, and cannot resolve its own alert until then.
    const readings = from === 'total' && to === 'total' ? 45 : 9;
    expect(firing(feed(desk, LOW, readings))).toEqual([]);
    expect(resolutions(desk).toSorted()).toEqual(expect.arrayContaining(pages(desk)));
  });

  it('fires the successor in the same entry, with the start of the alert', () => {
    const desk = new Desk({ config: checks(FORMS.plain) }).at('0:10').readings(HIGH).at('5:00');
    desk.config(checks(FORMS['a label, and a long for']));
    expect(desk.firing().map(({ startsAt }) => desk.clock(startsAt))).toEqual(['0:10']);
    expect(desk.timeline('firing', 'resolved').slice(1)).toEqual([
      '5:00 firing Load(a.load,db)',
      '5:00 resolved Load(a.load,warning): replaced',
    ]);
  });

  it('keeps the time that a pending alert has waited', () => {
    for (const kind of ['', ", value: 'max(series, 10m)'"]) {
      const desk = new Desk({ config: checks(`${LOAD}, above: 5, for: 5m`) }).readings(HIGH);
      feed(desk, HIGH, 18).config(checks(`${LOAD}, above: 5, for: 5m, severity: page${kind}`));
      expect(feed(desk, HIGH, 24).timeline('firing')).toEqual([
        // A window counts steps, so it may take one more point.
        `${kind === '' ? '5:00' : '5:10'} firing Load(a.load,page)`,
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
    const desk = new Desk({ config: checks(forms[0] as string) }).readings(LOW);
    for (const form of forms) {
      desk.config(checks(form)).wait('2m');
      expect(firing(desk)).toHaveLength(1);
    }
    expect(resolutions(desk)).toEqual([]);
    desk.readings(LOW).wait('20s');
    expect(resolutions(desk).toSorted()).toEqual(pages(desk).toSorted());
  });

  it('pages nobody again when it is taken back', () => {
    const desk = feed(new Desk({ config: checks(FORMS.plain) }), HIGH, 2);
    for (let i = 0; i < 3; i++) {
      desk.config(checks(FORMS['another severity'])).wait('1m');
      desk.config(checks(FORMS.plain)).wait('1m');
    }
    expect(desk.notifications).toHaveLength(2);
    expect(resolutions(feed(desk, LOW, 2))).toHaveLength(2);
    expect(desk.wait('1h').state.alerts.size).toBe(0);
  });

  it('holds the resolution back for over a day, and gives the reason', () => {
    const slow = (item: string) =>
      fileOf(`route: {receiver: team, group_by: ['...'], group_interval: 1h}\nchecks: [{${item}}]`);
    const desk = new Desk({ config: slow(FORMS.plain) }).readings(HIGH).wait('1m');
    desk.config(slow(FORMS['another severity'])).wait('26h');
    expect(desk.withheld().join()).toContain('every alert was replaced');
    expect(resolutions(desk)).toEqual([]);
    expect(resolutions(desk.readings(LOW).wait('1h'))).toHaveLength(2);
  });

  it('ends the alert of a removed level when the level below it ends', () => {
    const desk = feed(new Desk({ config: checks(FORMS.levels) }), HIGH, 2);
    desk.config(checks(FORMS.plain));
    expect(resolutions(feed(desk, HIGH, 3))).toEqual([]);
    expect(resolutions(feed(desk, LOW, 2))).toHaveLength(2);
  });

  it('pages for no healthy instance while several cannot be evaluated', () => {
    const values = { 'eu.errors': 9, 'us.errors': 0 };
    const desk = new Desk({
      config: checks("name: E, series: {x: '*.errors'}, value: sum(x), above: 5"),
    });
    feed(desk, values, 2);
    desk.config(checks("name: E, series: {x: '<dc>.errors'}, value: 'sum(x, 1m)', above: 40"));
    feed(desk, values, 75);
    expect(pages(desk)).toEqual(['team {alertname="E"}', 'team {alertname="E", dc="eu"}']);
    expect(resolutions(desk)).toEqual([]);
    expect(resolutions(feed(desk, { 'eu.errors': 0 }, 9))).toHaveLength(2);
  });

  it('does not take a sum without the series that have not reported for a recovery', () => {
    const total = (pattern: string) =>
      checks(`name: T, series: {x: '${pattern}'}, value: sum(x), above: 5`);
    const desk = new Desk({ config: total('a.*') }).readings({ 'a.x': 9, 'b.x': 1, 'b.y': 8 });
    feed(desk.wait('1m').config(total('b.*')), { 'b.x': 1 }, 6);
    expect(resolutions(feed(desk, { 'b.x': 1, 'b.y': 8 }, 6))).toEqual([]);
    expect(resolutions(feed(desk, { 'b.x': 1, 'b.y': 0 }, 6))).toHaveLength(1);
  });

  it('recovers without a new input that cannot change the result', () => {
    const desk = feed(new Desk({ config: checks(FORMS.plain) }), HIGH, 1);
    desk.config(checks(FORMS.composite));
    expect(resolutions(feed(desk, { 'a.load': 0 }, 3))).toHaveLength(2);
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
    const desk = feed(new Desk({ config: polling('v1') }), { 'v1.x': 9 }, 1);
    expect(resolutions(desk.config(polling('v2')).wait('15s'))).toEqual([]);
    expect(resolutions(feed(desk, { 'v2.x': value }, 5))).toEqual(ended);
    expect(resolutions(feed(desk, { 'v2.x': 0 }, 2)).toSorted()).toEqual(pages(desk).toSorted());
  });

  it('keeps an alert that a policy holds after its breach', () => {
    for (const policy of ['keep_firing_for: 10m', 'for: 2 of 5']) {
      const desk = feed(new Desk({ config: checks(`${FORMS.plain}, ${policy}`) }), HIGH, 4);
      feed(desk, LOW, 1).config(checks(`${FORMS['another severity']}, ${policy}`));
      expect(resolutions(feed(desk, HIGH, 2))).toEqual([]);
    }
  });

  it.each(['max(b > 5)', 'max(b) > 5', 'count(b) > 0'])(
    'waits for an input without a series in %s',
    (term) => {
      const desk = feed(new Desk({ config: checks(FORMS.plain) }), HIGH, 1);
      desk.config(
        checks(
          `name: Load, series: {a: a.load, b: 'new.*'}, when: 'default(a > 5, 0) && default(${term}, 0)'`,
        ),
      );
      expect(resolutions(feed(feed(desk, HIGH, 3), { ...HIGH, 'new.x': 9 }, 3))).toEqual([]);
      expect(resolutions(feed(desk, { ...LOW, 'new.x': 9 }, 3))).toHaveLength(2);
    },
  );

  it('waits for a renamed check whose new condition cannot be evaluated yet', () => {
    const desk = feed(new Desk({ config: checks(FORMS.plain) }), HIGH, 1);
    desk.config(checks("name: Sum, series: a.load, value: 'sum(series, 1m)', above: 40"));
    expect([firing(desk), resolutions(feed(desk, HIGH, 8))]).toEqual([[], []]);
    expect(resolutions(feed(desk, LOW, 5))).toHaveLength(2);
  });

  it('follows two checks that exchange their names', () => {
    const both = (a: string, b: string) =>
      checks(`name: ${a}, series: a.load, above: 5`, `name: ${b}, series: a.limit, above: 6`);
    const desk = feed(new Desk({ config: both('A', 'B') }), HIGH, 1);
    expect(resolutions(feed(desk.config(both('B', 'A')), HIGH, 2))).toEqual([]);
  });

  it('keeps the peak of a maximum whose window becomes shorter', () => {
    const peak = (span: string) => checks(`${LOAD}, value: 'max(series, ${span})', above: 5`);
    const desk = feed(feed(new Desk({ config: peak('4m') }), HIGH, 1), LOW, 1);
    expect(resolutions(feed(desk.config(peak('1m')), LOW, 3))).toEqual([]);
    expect(resolutions(feed(desk, LOW, 5))).toHaveLength(1);
  });

  it('is folded as a recovery in version 8', () => {
    const desk = feed(new Desk({ config: checks(FORMS.plain), reducers: 8 }), HIGH, 2);
    desk.config(checks(FORMS['another severity']));
    expect(desk.timeline('resolved')).toEqual([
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
    const desk = feed(new Desk({ config: checks(FORMS.plain) }), HIGH, 2);
    desk.config(checks(after)).wait('10s');
    expect(desk.timeline('resolved')).toEqual([
      '0:20 resolved Load(a.load,warning): check changed',
    ]);
    expect([firing(desk), resolutions(desk).length]).toEqual([[], 1]);
  });

  it('resolves its alert late, and pages nobody, if a new check on its series is never in breach', () => {
    const desk = feed(new Desk({ config: checks(FORMS.plain) }), HIGH, 1);
    desk.config(checks("name: Rise, series: a.load, value: 'delta(series, 1m)', above: 5"));
    expect([resolutions(desk.wait('12m')).length, pages(desk).length]).toEqual([1, 1]);
  });

  it('sends the resolution to the receiver of its own route', () => {
    const desk = new Desk({ config: checks(`${FORMS.plain}, routes: [{receiver: own}]`) });
    feed(desk, HIGH, 1).config(fileOf('')).wait('20s');
    expect(desk.notified().at(-1)).toContain('own | all alerts resolved');
    expect([desk.withheld(), desk.state.groups.size]).toEqual([[], 0]);
  });

  it('does not wait for the check of somebody else on the same series', () => {
    const other = 'name: Theirs, series: a.load, above: 5';
    const desk = feed(new Desk({ config: checks(FORMS.plain, other) }), HIGH, 2);
    expect(resolutions(desk.config(checks(other)).wait('10s'))).toHaveLength(1);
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
    const desk = feed(new Desk({ config: checks(SUM) }), HIGH, 12);
    const before = desk.timeline('firing');
    feed(desk.config(checks(after)), HIGH, 3);
    expect(desk.timeline('firing')).toEqual(before);
  });

  it('keep the time of a held that stays', () => {
    const held = (when: string) => checks(`${LOAD}, when: '${when}'`);
    const desk = new Desk({ config: held('held(series > 5, 5m)') }).readings(HIGH);
    feed(desk, HIGH, 24).config(held('max(series, 1h) > 0 && held((series>5), 5m)'));
    feed(desk, HIGH, 12);
    // The edited check counts steps, and the step that ends at 5:00 closes with the point of 4:50.
    expect(desk.timeline('firing')).toEqual(['4:50 firing Load(a.load)']);
  });
});

describe('the groups of a replaced alert', () => {
  const grouped = (by: string, ...items: readonly string[]) =>
    fileOf(
      `route: {receiver: team, group_by: [${by}], group_wait: 0s, group_interval: 10s}\n` +
        `checks: [${items.map((each) => `{${each}}`).join(', ')}]`,
    );

  it('notify a successor in the same group as new, and both ends together', () => {
    const desk = feed(new Desk({ config: grouped('alertname', FORMS.plain) }), HIGH, 1);
    desk.at('1:00').config(grouped('alertname', FORMS['another severity'])).at('2:00');
    expect(desk.readings(LOW).at('3:00').notified()).toEqual([
      '0:10 team | first notification | firing Load(a.load,warning)',
      '1:00 team | new alerts added | firing Load(a.load,critical)',
      '2:10 team | all alerts resolved | resolved Load(a.load,critical) Load(a.load,warning)',
    ]);
  });

  it('get the resolution although group_by has changed since they listed the successor', () => {
    const desk = feed(new Desk({ config: grouped('alertname', FORMS.plain) }), HIGH, 2);
    feed(desk.config(grouped('alertname', FORMS['another severity'])), HIGH, 2);
    feed(desk.config(grouped('series', FORMS['another severity'])), HIGH, 2);
    expect(resolutions(desk)).toEqual([]);
    expect(new Set(resolutions(feed(desk, LOW, 2)))).toEqual(new Set(pages(desk)));
  });

  it('do not say that all is resolved when their other alerts end', () => {
    const disk = 'name: Disk, series: a.disk, above: 5, severity: warning';
    const desk = new Desk({ config: grouped('severity', FORMS.plain, disk) });
    desk.readings({ ...HIGH, 'a.disk': 9 }).at('1:00');
    desk.config(grouped('severity', FORMS['another severity'], disk)).at('2:00');
    desk.reading('a.disk', 0).at('5:00').readings(LOW).at('6:00');
    expect(desk.notified().filter((line) => line.includes('resolved'))).toEqual([
      '2:10 team | some alerts resolved | firing Load(a.load,warning) | resolved Disk(a.disk,warning)',
      '5:10 team | all alerts resolved | resolved Load(a.load,critical)',
      '5:10 team | all alerts resolved | resolved Load(a.load,warning)',
    ]);
  });

  it('get the resolution although a rename has removed their route', () => {
    const routes = ', routes: [{receiver: own}]';
    const desk = feed(new Desk({ config: checks(FORMS.plain + routes) }), HIGH, 2);
    feed(desk.config(checks(FORMS.renamed + routes)), HIGH, 3);
    feed(desk.config(checks(`${FORMS.renamed + routes}, for: 1s`)), HIGH, 3);
    expect(resolutions(desk)).toEqual([]);
    expect(resolutions(feed(desk, LOW, 3)).toSorted()).toEqual(pages(desk).toSorted());
    expect([pages(desk).length, desk.state.groups.size]).toEqual([2, 0]);
  });

  it('are the only groups that get its resolution', () => {
    const disk = 'name: Disk, series: a.disk, above: 5, severity: warning';
    const own = (form: string) => grouped('severity', `${form}, routes: [{receiver: own}]`, disk);
    const desk = feed(new Desk({ config: own(FORMS.plain) }), { ...HIGH, 'a.disk': 9 }, 2);
    feed(feed(desk.config(own(FORMS.renamed)), HIGH, 2), LOW, 3);
    expect(resolutions(desk).map((each) => each.split(' ')[0])).toEqual(['own', 'own']);
  });

  it('get the resolution after a rename through the API', () => {
    const named = (name: string) =>
      put(check({ name, series: 'a.load', above: 5 }), ownRoute({ receiver: 'own' }));
    const desk = feed(new Desk({ config: fileOf('') }).append(define(named('Load'))), HIGH, 2);
    feed(desk.append(define(remove('checks', 'Load'), named('Busy'))), HIGH, 3);
    expect(resolutions(desk.config(fileOf('')).wait('1m'))).toEqual([]);
    expect(resolutions(feed(desk, LOW, 3)).toSorted()).toEqual(pages(desk).toSorted());
    expect(pages(desk).map((each) => each.split(' ')[0])).toEqual(['own', 'own']);
  });

  it('get the resolution after the API has moved the successor to another group', () => {
    const saved = (severity: string, by: string) => {
      const load = check({ name: 'Load', series: 'a.load', above: 5, labels: { severity } });
      return define(put(load, ownRoute({ receiver: 'own', groupBy: [by] })));
    };
    const desk = new Desk({ config: fileOf('') });
    feed(desk.append(saved('warning', 'alertname')), HIGH, 2);
    feed(desk.append(saved('critical', 'alertname')), HIGH, 2);
    feed(desk.append(saved('critical', 'series')), HIGH, 2);
    expect(new Set(resolutions(feed(desk, LOW, 3)))).toEqual(new Set(pages(desk)));
  });

  it('go on with their escalation', () => {
    const escalating = (item: string) =>
      fileOf(
        'route: {receiver: team, escalation: e, group_by: [alertname], group_wait: 0s, group_interval: 10s}\n' +
          'escalations: [{name: e, steps: [{notify: [team], wait: 10m}, {notify: [own], wait: 1h}]}]\n' +
          `checks: [{${item}}]`,
      );
    const desk = new Desk({ config: escalating(FORMS.plain) }).readings(HIGH).at('8:00');
    desk.config(escalating(FORMS['another severity'])).at('12:00');
    expect(desk.notified().at(-1)).toBe(
      '10:00 own | escalation step | firing Load(a.load,critical)',
    );
    expect(desk.timeline('escalationEnded')).toEqual([]);
  });
});

describe('an edit of the routes of a firing check', () => {
  const byFile = (desk: Desk, receiver: string) =>
    desk.config(checks(`${LOAD}, above: 5, routes: [{receiver: ${receiver}}]`));
  const byApi = (desk: Desk, receiver: string) =>
    desk.append(define(put(check({ series: 'a.load', above: 5 }), ownRoute({ receiver }))));

  it.each([
    ['the file', byFile],
    ['the API', byApi],
  ])('in %s leaves the former receiver its resolution', (_, route) => {
    const desk = feed(route(new Desk({ config: fileOf('') }), 'own'), HIGH, 2);
    expect(resolutions(feed(route(desk, 'team'), HIGH, 2))).toEqual([]);
    expect(resolutions(feed(desk, LOW, 3)).toSorted()).toEqual(pages(desk).toSorted());
    expect([pages(desk).length, desk.state.groups.size]).toEqual([2, 0]);
  });
});

it('a held that has lasted does not resolve its alert when readings in breach return after a silence', () => {
  const desk = feed(new Desk({ config: checks(`${FORMS.held}, stale_after: 1m`) }), HIGH, 6);
  expect(resolutions(feed(desk.wait('3m'), HIGH, 2))).toEqual([]);
  expect(resolutions(feed(desk, LOW, 2))).toHaveLength(1);
});

describe('a successor', () => {
  const WARNING = { alertname: 'Load', series: 'a.load', severity: 'warning' };

  it('takes the acknowledgement only with the same severity', () => {
    const after = (form: string) => {
      const desk = acknowledge(feed(new Desk({ config: checks(FORMS.plain) }), HIGH, 1), WARNING);
      return [...entries(desk.config(checks(form)).state.acks)].map(([key]) => key);
    };
    expect(after(`${FORMS.plain}, labels: {team: db}`)).toEqual([
      keyOf({ ...WARNING, team: 'db' }),
    ]);
    expect(after(FORMS['another severity'])).toEqual([]);
  });

  it('fires although max_alerts is reached', () => {
    const desk = new Desk({ config: null }).config(checks(FORMS.plain), { maxAlerts: 1 });
    feed(desk, HIGH, 1).config(checks(FORMS['another severity']), { maxAlerts: 1 });
    expect(get(desk.state.alerts, keyOf(WARNING))?.replacedBy).toHaveLength(1);
  });

  it('fires although memory is short', () => {
    const desk = feed(new Desk({ config: checks(FORMS.plain) }), HIGH, 1);
    desk.append({ kind: 'room', rows: 1 }).config(checks(FORMS['another severity']));
    expect([firing(desk).length, resolutions(desk.wait('1m'))]).toEqual([1, []]);
  });

  it('is the same on a member that has started from a snapshot', () => {
    const values = Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`h${i}.load`, 9]));
    const desk = feed(new Desk({ config: checks(FORMS.captures) }), values, 1).wait('5s');
    const [index, base] = [desk.log.length, reloaded(desk.state)];
    desk.config(checks("name: Load, series: {x: '*.load'}, value: max(x), above: 5"));
    expect(firing(desk)).toEqual(['{alertname="Load"}']);
    expect(pageBytes(fold(desk.log, index, base).state)).toEqual(pageBytes(desk.state));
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
    const desk = new Desk({ config: beats('name: backup, interval: 1m') }).at('5:00');
    desk.config(beats(after));
    expect(desk.firing().map(({ startsAt }) => desk.clock(startsAt))).toEqual(['2:00']);
    expect(resolutions(desk.at('6:00'))).toEqual([]);
    expect(resolutions(desk.ping(name).at('6:30')).toSorted()).toEqual(pages(desk).toSorted());
  });

  it('does not pass its alert to the heartbeat of another job', () => {
    const desk = new Desk({ config: beats('name: backup, interval: 1m') }).at('5:00');
    desk.config(beats('name: report, interval: 1h')).at('6:00');
    expect([firing(desk), resolutions(desk).length]).toEqual([[], 1]);
  });
});
