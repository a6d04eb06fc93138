/** Routes and policies as a person in a hurry writes them: a slip gets one warning, and a sound file gets none. */

import { expect, test } from 'vitest';
import { problemsOf, warningsOf } from './reading.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1'}]";
const TURNS = 'start: 2026-01-05T09:00, shift: 1w';

function file(routes: string, { more = '', steps = '{notify: [primary]}' } = {}): string {
  return `route: {receiver: chat, escalation: ops, routes: [${routes}]}
receivers: [{name: chat, ${HOOK}}, {name: drop}]
people: [{name: ana, ${HOOK}}, {name: ben, ${HOOK}}]
schedules:
  - {name: primary, rotations: [{people: [ana, ben], ${TURNS}}]}
  - {name: copy, rotations: [{people: [ana, ben], ${TURNS}}]}
  - {name: next, rotations: [{people: [ben, ana], ${TURNS}}]}
escalations: [{name: ops, steps: [${steps}]}, {name: db, steps: [{notify: [ben]}]}]
time_intervals: [{name: office, time_intervals: [{weekdays: ['monday:friday']}]}]
${more}`;
}

const on = (matcher: string, keys = ''): string => `{matchers: ['${matcher}'], ${keys}}`;
const CONTINUE = 'continue: true';
const check = (severity: string) => ({
  more: `checks: [{name: A, series: x.y, above: 1, labels: {severity: ${severity}}, routes: [{${CONTINUE}}]}]`,
});

const topics = (...names: readonly string[]): string =>
  `ntfy_configs: [${names.map((name) => `{api_url: 'http://127.0.0.1:1', topic: '${name}'}`).join()}]`;
const withPeople = (ana: string, ben: string): string =>
  file('').replace(`ana, ${HOOK}`, `ana, ${ana}`).replace(`ben, ${HOOK}`, `ben, ${ben}`);
const FALLS_BACK = 'deliver_within: 1m, fallback: chat';
const excepting = (matchers: string): string =>
  withPeople(`${HOOK}, digest: {limit: 1, per: 1h, except: [${matchers}]}`, HOOK);

test.each([
  [
    'policies that no route names',
    file('').replace('escalation: ops, ', ''),
    /no route of this file names a policy/,
  ],
  ...['team=db', 'team=~"web|db"'].flatMap((narrow) =>
    ['team=~"db|web|app"', 'team!=app'].map((wide): [string, string, RegExp] => [
      `a policy for ${narrow} behind ${wide}`,
      file(`${on(wide)}, ${on(narrow, 'escalation: db')}`),
      /no alert reaches this route/,
    ]),
  ),
  ['a copied person', withPeople(topics('a', 'b'), topics('a')), /"ana" gets the pages of "ben"/],
  ['a copied fallback', withPeople(`${HOOK}, ${FALLS_BACK}`, HOOK), /both fail together/],
  ['an exception with two values', excepting('s=a, s=b'), /no alert matches both s="a" and s="b"/],
  [
    'two routes with different labels',
    file(`${on('team=db', CONTINUE)}, ${on('severity=page')}`),
    /route\.routes\[1\]: .*severity="page", team="db".* twice through the policy "ops": by route\.routes\[0\]/,
  ],
  ['two routes without matchers', file(`{${CONTINUE}}, {}`), /pages twice/],
  [
    'regular expressions',
    file(`${on('host=~"db-.*"', CONTINUE)}, ${on('host=~"(web|db)-\\\\d+"')}`),
    /host="db-1"/,
  ],
  ['a negative matcher', file(`${on('team!=db', CONTINUE)}, ${on('team=web')}`), /pages twice/],
  [
    'a child of a route that continues',
    file(
      `${on('team=db', `${CONTINUE}, escalation: '', routes: [${on('a=b', 'escalation: ops')}]`)}, ${on('c=d')}`,
    ),
    /by route\.routes\[0\]\.routes\[0\]/,
  ],
  [
    'a route with hours, and a route without',
    file(`{${CONTINUE}, active_time_intervals: [office]}, {}`),
    /pages twice/,
  ],
  ['the route of a check', file(on('severity=page'), check('page')), /by checks\[0\]\.routes\[0\]/],
  [
    'a route that should drop alerts',
    file(on('alertname=Watchdog', 'receiver: drop')),
    /"drop" has no channels, but .* "ops"/,
  ],
  [
    'a policy behind a wider route',
    file(`${on('team=db')}, {matchers: [team=db, severity=page], escalation: db}`),
    /no alert reaches this route .* route\.routes\[0\] takes them/,
  ],
  [
    'a step that is meant as a delay',
    file('', { steps: '{notify: [drop], wait: 5m}, {notify: [ana]}' }),
    /notifies nobody/,
  ],
  [
    'a copied schedule',
    file('', { steps: '{notify: [primary], wait: 5m}, {notify: [copy]}' }),
    /"primary" and "copy" have the same/,
  ],
  ['a policy without a value', file(on('a=b', 'escalation: null')), /inherits the policy "ops"/],
])('%s: a warning', (_, source, expected) => {
  expect(warningsOf(source)).toEqual([expect.stringMatching(expected)]);
});

test.each([
  [
    'a policy for more values than the route above it takes',
    file(`${on('team=~"db|app"')}, ${on('team=~"db|web"', 'escalation: db')}`),
  ],
  ['people who share one of their topics', withPeople(topics('a', 'team'), topics('b', 'team'))],
  ['a fallback to another service', withPeople(`${topics('a')}, ${FALLS_BACK}`, HOOK)],
  ['an exception with two labels', excepting('s=a, t=b')],
  ['routes that do not continue', file(`${on('team=db')}, ${on('severity=page')}`)],
  ['values that exclude each other', file(`${on('team=db', CONTINUE)}, ${on('team=web')}`)],
  [
    'expressions that exclude each other',
    file(`${on('team=~"db|web"', CONTINUE)}, ${on('team!~"db|web"')}`),
  ],
  ['different policies', file(`{${CONTINUE}, escalation: db}, {}`)],
  ['a policy that is switched off', file(`{${CONTINUE}, escalation: ''}, {}`)],
  ['a last route that continues', file(`{${CONTINUE}}`)],
  [
    'a route between them that ends the search',
    file(`${on('a=b', CONTINUE)}, ${on('a=b', "escalation: ''")}, {}`),
  ],
  [
    'office hours and the other hours',
    file(`{${CONTINUE}, active_time_intervals: [office]}, {mute_time_intervals: [office]}`),
  ],
  ['a check that never has the label', file(on('severity=page'), check('low'))],
  ['a route that drops alerts', file(on('a=b', "receiver: drop, escalation: ''"))],
  [
    'a route that only pages',
    file(on('a=b', `receiver: drop, escalation: ops, routes: [${on('c=d')}]`)),
  ],
  [
    'a narrow route above a wider route',
    file(`{matchers: [team=db, a=b], escalation: db}, ${on('team=db', 'escalation: ops')}`),
  ],
  [
    'a second schedule, and the first again',
    file('', { steps: '{notify: [primary], wait: 5m}, {notify: [next, primary]}' }),
  ],
])('%s: no warning', (_, source) => {
  expect(warningsOf(source)).toEqual([]);
});

test.each(['none', 'false'])('escalation: %s is refused with the way to switch it off', (name) => {
  expect(problemsOf(file(on('a=b', `escalation: ${name}`)))).toEqual([
    expect.stringContaining("write escalation: ''"),
  ]);
});

test('a critical alert that gets a policy of low urgency: a warning, unless no policy has high urgency', () => {
  const quietFor = (matcher: string): string =>
    file(on(matcher, 'escalation: db')).replace('name: db,', 'name: db, urgency: low,');
  const slip = quietFor('severity!=warning');
  expect(warningsOf(slip)).toEqual([
    expect.stringMatching(/severity="critical" wakes nobody, .* "db" has low urgency/),
  ]);
  expect(warningsOf(quietFor('severity=warning'))).toEqual([]);
  expect(warningsOf(slip.replace('name: ops,', 'name: ops, urgency: low,'))).toEqual([]);
});
