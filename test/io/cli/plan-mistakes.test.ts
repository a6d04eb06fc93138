/** Each planted mistake fails the plan or gets a warning, and each harmless edit passes even with `--strict`. */

import { describe, expect, test } from 'vitest';
import { recorded } from '../replay/incident.ts';
import { edited, history, hook, planOf, SITE } from './plan-site.ts';

const scenario = history();
const plan = async (from: string, to: string, ...flags: readonly string[]) =>
  planOf(await recorded(scenario), edited(SITE, [from, to]), ...flags);

test.for([
  ['the value of a matcher', 'severity="critical"', 'severity="critcal"', 'lost', '"critical"?'],
  ['the label of a matcher', 'severity="critical"', 'severty="critical"', 'lost', '"severity"?'],
  ['the case of a matcher', 'severity="critical"', 'severity="Critical"', 'lost', '"critical"?'],
  ['a negated matcher', 'severity="critical"', 'severity!="critical"', 'lost', 'HighCpu'],
  ['a regular expression', 'severity="critical"', 'severity=~"crit"', 'lost', 'HighCpu'],
  ['a matcher of a silent check', 'team="storage"', 'team="stroage"', 'ok', '"storage"?'],
  ['one of two alternatives', 'team="storage"', 'team=~"storge|web"', 'ok', '"storage"?'],
  ['a lost continue', ', continue: true', '', 'ok', 'DiskFull would no longer go to'],
  ['a lost policy', ', escalation: urgent', '', 'lost', 'no route uses'],
  ['a quiet policy', '{name: urgent,', '{name: urgent, urgency: low,', 'lost', 'quiet policy'],
  ['a receiver', 'receiver: storage-chat', 'receiver: storage-caht', 'refused', 'storage-chat'],
  ['a policy', 'escalation: urgent', 'escalation: urgnet', 'refused', 'urgent'],
  ['a person', 'notify: [ben]', 'notify: [bne]', 'refused', 'bne'],
  ['a key', 'above: 95', 'abvoe: 95', 'refused', 'above'],
  ['the pattern of a check that fired', 'servers.*.cpu', 'server.*.cpu', 'lost', 'servers.a.cpu'],
  ['the pattern of a silent check', 'servers.*.disk', 'servers.*.dsik', 'lost', 'servers.a.disk'],
  ['a pattern that is too short', 'servers.*.swap', 'servers.swap', 'ok', 'matches no series'],
  [
    'the name in a missing check',
    "*.swap', above: 50",
    "a.swpa', missing: 1d",
    'ok',
    'matches no series',
  ],
  ['the value of a label', '{team: storage}', '{team: storge}', 'ok', '"storage"?'],
  ['the name of a label', '{team: storage}', '{taem: storage}', 'ok', '"team"?'],
  [
    'the severity of a check',
    '95, severity: critical',
    '95, severity: warning',
    'ok',
    'DiskFull would no longer',
  ],
  [
    'the severity of a heartbeat',
    'characters, severity: critical',
    'characters, severity: info',
    'ok',
    'backup would no longer',
  ],
  ['a threshold', 'above: 90', 'above: 900', 'lost', ''],
  ['the unit of for', 'for: 1m', 'for: 1h', 'lost', ''],
  ['the source of an inhibition', '"HostDown"', '"HostDwon"', 'ok', '"HostDown"?'],
  ['the label in equal', 'equal: [instance]', 'equal: [instnace]', 'ok', '"instance"?'],
  ['a label in group_by', '[alertname, instance]', '[alertnme, instance]', 'ok', '"alertname"?'],
] as const)('a mistake in %s is found', async ([, from, to, verdict, words]) => {
  const { code, refusals, warnings, ...found } = await plan(from, to);

  expect({ code, verdict: found.verdict }).toEqual({ code: verdict === 'ok' ? 0 : 1, verdict });
  expect([...refusals, ...warnings.map(({ text }) => text)].join('\n')).toContain(words);
});

test('a policy that notifies only a chat also gets a warning about the checks that never fired', async () => {
  const slack = "  - {name: slack, slack_configs: [{api_url: 'http://127.0.0.1:1/'}]}\n";
  const file = edited(
    SITE,
    ['receivers:\n', `receivers:\n${slack}`],
    ['notify: [ana]', 'notify: [slack]'],
    ['notify: [ben]', 'notify: [slack]'],
  );

  const { verdict, warnings } = await planOf(await recorded(scenario), file);

  expect(verdict).toBe('lost');
  expect(warnings.map(({ text }) => text).join('\n')).toContain('backup would go to quieter');
});

async function warningsOf(before: string, ...edits: readonly (readonly [string, string])[]) {
  const { warnings } = await planOf(await recorded(history(before)), edited(before, ...edits));
  return warnings.filter(({ isNew }) => isNew).map(({ text }) => text);
}

test.for([
  ['check DiskFull', /.*name: DiskFull.*\n/],
  ['heartbeat backup', /heartbeats:\n.*\n/],
  ['intake probes', /intakes:.*\n/],
  ['check DiskFull', /.*servers.\*.inodes.*\n/],
] as const)('removing the %s, which pages and never fired, warns: %s', async ([title, lines]) => {
  const file = `${SITE}  - {name: DiskFull, series: 'servers.*.inodes', above: 9, severity: critical}
intakes: [{name: probes, key: another-key-of-enough-characters, severity: critical}]\n`;

  expect(await warningsOf(file, [lines.exec(file)[0], ''])).toEqual([
    expect.stringMatching(`^the ${title} would be removed.*the policy urgent`),
  ]);
});

test('turning off the alerts about troubles warns', async () => {
  expect(await warningsOf(SITE, ['route:\n', 'trouble_alerts: false\nroute:\n'])).toEqual([
    expect.stringContaining('its own problems'),
  ]);
});

describe('time intervals', () => {
  const file = `${SITE}time_intervals:
  - {name: evening, time_intervals: [{times: [{start_time: '20:00', end_time: '24:00'}]}]}
  - {name: early, time_intervals: [{times: [{start_time: '00:00', end_time: '12:00'}]}]}\n`;
  const onPager = (keys: string) => ['escalation: urgent', `escalation: urgent, ${keys}`] as const;
  const muted = edited(file, onPager('mute_time_intervals: [evening]'));
  const active = edited(file, onPager('active_time_intervals: [early]'));

  test.for([
    ['a new mute', file, onPager('mute_time_intervals: [evening]'), 'during evening'],
    ['a new active interval', file, onPager('active_time_intervals: [early]'), 'outside early'],
    ['an edit of a mute', muted, ["'20:00'", "'18:00'"], 'during evening'],
    ['an edit of an active interval', active, ["'12:00'", "'11:00'"], 'outside early'],
  ] as const)('%s on a paging route warns', async ([, before, edit, words]) => {
    expect(await warningsOf(before, edit)).toContainEqual(
      expect.stringMatching(`severity="critical".* would page nobody ${words}`),
    );
  });

  test.for([
    ['a mute of a chat', file, ['continue: true', 'continue: true, mute_time_intervals: [early]']],
    ['a further active interval', active, ['[early]', '[early, evening]']],
    ['a wider matcher on a muted route', muted, ['y="critical"', 'y=~"critical|page"']],
    ['an edit of an unused interval', muted, ["'12:00'", "'11:00'"]],
  ] as const)('%s does not warn', async ([, before, edit]) => {
    expect(await warningsOf(before, edit)).toEqual([]);
  });
});

describe('a short word in a matcher', () => {
  const file = edited(
    SITE,
    ['{team: storage}', '{dc: db}'],
    ['team="storage"', 'dc="db"'],
    ['source_matchers: [', `source_matchers: ['dc="db"', `],
  );

  test.for(['dc="bd"', 'dc="database"', 'cd="db"', 'dc=~"bd|web"', 'dc=~"bd.*"'])(
    'warns if it becomes %s',
    async (matcher) => {
      expect(await warningsOf(file, ['dc="db"', matcher])).toContainEqual(
        expect.stringMatching(/^no known alert has .*dc="db"/),
      );
    },
  );

  test('does not warn if the label changes too, or if the matcher still selects it', async () => {
    expect(await warningsOf(file, ['dc="db"', 'dc="pg"'], ['dc: db', 'dc: pg'])).toEqual([]);
    expect(await warningsOf(file, ['dc="db"', 'dc=~"d.*"'])).toEqual([]);
    expect(await warningsOf(file, ['dc="db"', 'dc=~"db|pg"'])).toEqual([]);
  });
});

const HIGH_CPU =
  "  - {name: HighCpu, series: 'servers.*.cpu', above: 90, for: 1m, severity: critical}\n";
const adding = (before: string, line: string) => [before, `${before}${line}\n`] as const;

test.for([
  ['a comment', 'route:\n', '# Ask Ana first.\nroute:\n'],
  ['other quotation marks', "'servers.*.cpu'", '"servers.*.cpu"'],
  ['the same time in another unit', 'for: 1m', 'for: 60s'],
  ['another order of keys', 'above: 90, for: 1m', 'for: 1m, above: 90'],
  ['a slightly higher threshold', 'above: 90', 'above: 92'],
  ['a lower threshold', 'above: 95', 'above: 85'],
  ['a slightly longer for', 'for: 1m', 'for: 2m'],
  ['a longer group_wait', 'group_wait: 10s', 'group_wait: 30s'],
  ['a repeat_interval', ...adding('  group_wait: 10s\n', '  repeat_interval: 12h')],
  ['a longer wait of a step', 'wait: 5m', 'wait: 15m'],
  ['another person in a step', 'notify: [ana]', 'notify: [ana, ben]'],
  ['an annotation', 'for: 1m', 'for: 1m, annotations: {summary: The host is busy}'],
  ['a label on a silent check', '{team: storage}', '{team: storage, tier: one}'],
  ['a wider matcher', 'severity="critical"', 'severity=~"critical|page"'],
  ['a narrower pattern', 'servers.*.swap', 'servers.a.swap'],
  ['a new secret', 'hunter2-chat', 'another-secret'],
  ['a secret in a file', "url: 'http://127.0.0.1:1/storage'", 'url_file: /only/in/production'],
  ['a key in a file', 'key: a-key-of-enough-characters', 'key_file: only-in-production'],
  ['a secret in a variable', 'http://127.0.0.1:1/storage', '${STORAGE_URL}'],
  ['a new receiver', ...adding('receivers:\n', `  - {name: web-chat, ${hook('web')}}`)],
  ['a new person', ...adding('people:\n', `  - {name: cy, ${hook('cy')}}`)],
  [
    'a route for a new team',
    ...adding('  routes:\n', `    - {matchers: ['team="mobile"'], receiver: chat}`),
  ],
  ['a new check', ...adding(HIGH_CPU, "  - {name: LowCpu, series: 'servers.*.cpu', below: 1}")],
  [
    'a removed check that never fired',
    "  - {name: Swapping, series: 'servers.*.swap', above: 50, severity: warning}\n",
    '',
  ],
] as const)('%s passes', async ([, from, to]) => {
  expect(await plan(from, to, '--strict')).toMatchObject({ code: 0, verdict: 'ok', warnings: [] });
});
