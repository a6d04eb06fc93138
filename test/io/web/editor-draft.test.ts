/** The parts of the editor that need no browser: changes of a draft, completions, its text, and refusals. */

import { describe, expect, it } from 'vitest';
import { plainOf } from '../../../src/io/config/files/json.ts';
import { parseYaml } from '../../../src/io/config/files/yaml.ts';
import { completionsOf } from '../../../src/io/web/views/definitions/editor/completions.ts';
import {
  boundsOf,
  suggestedName,
  suggestedSummary,
  summaryOf,
  withBound,
  withCondition,
  withFollowingSummary,
  withLevels,
  withoutLevels,
  withoutRoute,
  withNotified,
  withSummary,
} from '../../../src/io/web/views/definitions/editor/draft.ts';
import { readYaml } from '../../../src/io/web/views/definitions/editor/read-yaml.ts';
import { keysText, sectionText } from '../../../src/io/web/views/definitions/words.ts';

describe('a draft', () => {
  it('changes one bound of one level, and nothing else', () => {
    const check = { outside: { warning: [1, 8], critical: [0, 9] }, when: 'a > 1', routes: [{}] };
    const moved = boundsOf(check).map((bound) => withBound(check, bound, 5));
    expect(moved[1]).toEqual({ ...check, outside: { warning: [1, 5], critical: [0, 9] } });
    expect(moved[2]).toEqual({ ...check, outside: { warning: [1, 8], critical: [5, 9] } });
  });

  it.each([
    [21, 21],
    [0, 0],
    [0.001, 0.004],
    [-40, -3],
    [1, 1e9],
  ])('suggests thresholds beyond readings from %d to %d', (least, greatest) => {
    const [low, high] = boundsOf(withCondition({}, 'outside', [least, greatest]));
    expect(low?.value).toBeLessThan(least);
    expect(high?.value).toBeGreaterThan(greatest);
  });

  it.each([
    [{ above: 90, severity: 'critical' }, { above: { warning: 70, critical: 90 } }],
    [{ above: 0 }, { above: { warning: '', critical: 0 } }],
    [{ below: 1 }, { below: { warning: '', critical: 1 } }],
    [{ above: 90 }, { above: { warning: 70, critical: 90 } }],
    [{ below: 10, labels: { severity: 'P1' } }, { below: { warning: 12, P1: 10 } }],
    [{ above: 80, severity: 'warning' }, { above: { warning: 80, critical: 95 } }],
    [{ outside: [100, 110] }, { outside: { warning: [102, 108], critical: [100, 110] } }],
    [
      { above: 80, recover: 70, severity: 'page', labels: { team: 'db' } },
      { above: { warning: 65, page: 80 }, recover: { page: 70 }, labels: { team: 'db' } },
    ],
  ])('keeps the severity of the threshold of %j when it gains levels', (check, levelled) => {
    expect(withLevels(check)).toEqual(levelled);
  });

  it('keeps its highest level when it loses its levels', () => {
    const check = { below: { critical: 5, warning: 20 }, recover: { critical: 8, warning: 25 } };
    expect(withoutLevels(check)).toEqual({ below: 5, recover: 8, severity: 'critical' });
  });

  it('notifies every chosen receiver, and the routing tree only without one', () => {
    const both = withNotified(withNotified({}, 'receiver', 'a'), 'receiver', 'b');
    expect(both).toEqual({ routes: [{ receiver: 'b', continue: true }, { receiver: 'a' }] });
    expect(withoutRoute(both, 1)).toEqual({ routes: [{ receiver: 'b' }] });
    expect(withoutRoute(withoutRoute(both, 0), 0)).toEqual({});
  });

  it('has one route for a receiver and a policy, in whichever order they are chosen', () => {
    const one = { routes: [{ receiver: 'a', escalation: 'p' }] };
    expect(withNotified({ routes: [{ receiver: 'a' }] }, 'escalation', 'p')).toEqual(one);
    expect(withNotified({ routes: [{ escalation: 'p' }] }, 'receiver', 'a')).toEqual(one);
  });

  it('does not run the policy of the root route twice for a second receiver', () => {
    expect(withNotified({ routes: [{ receiver: 'a' }] }, 'receiver', 'b', true)).toEqual({
      routes: [{ receiver: 'b', escalation: '', continue: true }, { receiver: 'a' }],
    });
  });

  it('is named after its series and its condition', () => {
    expect(suggestedName({ series: 'servers.*.disk_free', below: 1 })).toBe('ServersDiskFreeLow');
    expect(suggestedName({ series: 'cpu;host=*', missing: '1m' })).toBe('CpuMissing');
    expect(suggestedName({ series: { a: 'mq.<dc>.<queue>_depth' }, above: 1 })).toBe('MqDepthHigh');
  });

  it('is offered a summary with its instance, its value and its threshold', () => {
    const series = { bad: 'web.<dc>.bad', all: 'web.<dc>.all' };
    expect(suggestedSummary({ series, value: 'bad / all', above: 0.1 })).toBe(
      '{{ $labels.dc }}: bad / all is {{ $value | printf "%.4g" }} (threshold: above 0.1)',
    );
    expect(suggestedSummary({ series: 'a.<host>', missing: '5m' })).toContain('$labels.host');
    expect(suggestedSummary({ series: 'a.*', missing: '5m' })).toBe(
      '{{ $labels.series }} has sent no reading for 5m',
    );
  });

  it('updates the proposed summary with the threshold, and leaves any other summary alone', () => {
    const check = { series: 'a.*', above: 90 };
    const summaryAt95 = (summary: string): string => {
      const before = withSummary(check, summary);
      return summaryOf(withFollowingSummary(before, { ...before, above: 95 }));
    };
    expect(summaryAt95(suggestedSummary(check))).toContain('above 95');
    expect(summaryAt95('over 90')).toBe('over 90');
    expect(summaryAt95('')).toBe('');
  });
});

describe('completions', () => {
  const names = [
    'servers.a.load',
    'servers.b.load',
    'servers.b.disk',
    'cpu;dc=eu;host=a',
    'cpu;dc=eu;host=b',
    'odd[1]',
    'c.df-root.used',
    'q.mail_depth',
  ];
  it.each([
    ['LOAD serv', ['servers.*.load', 'servers.a.load', 'servers.b.load']],
    ['servers.*.di', ['servers.*.disk', 'servers.b.disk']],
    ['cpu;host=', ['cpu;dc=eu;host=*', 'cpu;dc=eu;host=a', 'cpu;dc=eu;host=b']],
    ['c.df-<mount>', ['c.df-<mount>.used', 'c.df-root.used']],
    ['q.<queue>_d', ['q.<queue>_depth', 'q.mail_depth']],
    ['odd', ['odd[[]1]']],
  ])('of %s', (typed, texts) => {
    expect(completionsOf(typed, names).map(({ text }) => text)).toEqual(texts);
  });
});

describe('the text of a definition', () => {
  const hostile = [
    '| |007|1e3|~|null|No|<<|*a|&a|!x|- a|# a|a: b|? a|---|%a|@a|__proto__|{{ $value }}|</pre>',
    'it\'s|"|\\|a\nb\n|a\r\n|\t|\0|\x7f|\x85|\x9f|\u2028|\ufeff|\uffff|\u200b|\u{e0001}|😀',
  ].flatMap((line) => line.split('|'));
  const annotations = Object.fromEntries(hostile.map((text) => [text, text]));
  const definition = { name: 'A', above: 1e21, annotations, routes: [{ matchers: hostile }, []] };

  it('is read back by the reader of the file and by the editor, whatever its strings', () => {
    const { faults, root } = parseYaml(sectionText('checks', definition));
    expect(faults).toEqual([]);
    expect(JSON.stringify(plainOf(root))).toBe(JSON.stringify({ checks: [definition] }));
    for (const text of [keysText(definition), sectionText('checks', definition)]) {
      expect(JSON.stringify(readYaml(text, 'checks'))).toBe(JSON.stringify({ definition }));
    }
  });

  it('changes no label that looks like a number', () => {
    expect(readYaml('- above: 0.90\n  labels: {above: 007, v: 1.10, n: 5}', 'checks')).toEqual({
      definition: { above: 0.9, labels: { above: '007', v: '1.10', n: 5 } },
    });
  });

  it.each([
    ['a: [', /line 1/],
    ['a: 1\na: 2', /unique/],
    ['a: &x [*x]', /alias/],
    ['', /keys/],
  ])('is refused as %j', (text, words) =>
    expect(readYaml(text, 'checks')).toEqual({ problem: expect.stringMatching(words) }),
  );
});
