/**
 * Scenarios that the pinned logs need, and that no other test plays in a form that `record-logs.ts` can record. Most show
 * what the fold does before a fold rule applies.
 */

import { describe, expect, it } from 'vitest';
import type { Command } from '../../src/commands/command.ts';
import { FOLD_RULES, type FoldRule } from '../../src/projections/fold/state/fold-rules.ts';
import { entries } from '../../src/projections/fold/state/store/table.ts';
import { CALL, critical, edited, FILE, hook, PUSH, Site } from '../projections/reload/site.ts';
import { Watch } from '../projections/steps/watch.ts';
import { override } from '../support/schedules.ts';

const A = critical('A');
const ANA = 'ana/webhook[0]';
const HOUR_MS = 3_600_000;
const USER = { issuer: 'https://login.example.com', groups: [], endsAt: 0 };

/** Declares a test in which `isSeen` is true at the reducer version of a fold rule, and false at the version before. */
function onlyWith(rule: FoldRule, title: string, isSeen: (reducers: number) => boolean): void {
  const { since } = FOLD_RULES[rule];
  it(`only with ${rule}, ${title}`, () => {
    expect([isSeen(since - 1), isSeen(since)]).toEqual([false, true]);
  });
}

const overridesOf = ({ state }: Site): string => JSON.stringify([...entries(state.overrides)]);

describe('a command that is newer than the reducer version', () => {
  onlyWith('obstacles', 'a member can report an obstacle', (reducers) => {
    const report = { integration: ANA, obstacle: 'blocked', isGone: false } as const;
    return (
      new Site(FILE, reducers).append({ kind: 'obstacle', ...report }).state.obstacles.size > 0
    );
  });

  onlyWith('obstacles', 'a test that gets through ends a failure', (reducers) => {
    const site = new Site(FILE, reducers).answers('ana', 400).push(A);
    site.append({ kind: 'obstacle', integration: ANA, obstacle: null, isGone: true });
    return site.state.failures.size === 0;
  });

  onlyWith('obstacles', 'an outcome can name an obstacle', (reducers) => {
    const site = new Site(FILE, reducers).answers('ana', 'hangs').push(A);
    const [notification = ''] =
      [...entries(site.state.notifications)].find(([, row]) => row.integration === ANA) ?? [];
    const refusal = { result: 'rejected', status: 403, detail: '', obstacle: 'blocked' } as const;
    site.append({ kind: 'outcome', notification, try: 1, tookMs: 0, ...refusal });
    return site.state.obstacles.size > 0;
  });

  onlyWith('forgettingByHand', 'a person can forget a series', (reducers) => {
    const { scenario } = new Watch(['series: a, above: 1'], reducers).live(1, 10, () => ({ a: 2 }));
    const byHand = { subject: 'a', generation: 0, author: 'ana', actor: null };
    scenario.append({
      kind: 'forgetSeries',
      ids: Int32Array.of(0),
      knownUntil: scenario.now,
      byHand,
    });
    return scenario.firing().length === 0;
  });

  onlyWith('absences', 'an override stores its absence', (reducers) => {
    const site = new Site(FILE, reducers);
    const absence = { person: 'ana', startsAt: site.now, endsAt: site.now + HOUR_MS };
    site.append({ ...override('o', 'ben', absence.startsAt, absence.endsAt), absence });
    return overridesOf(site).includes('absence');
  });
});

describe('a command that every version has', () => {
  onlyWith('verifiedUsers', 'an override stores its user', (reducers) => {
    const site = new Site(FILE, reducers);
    const actor = { kind: 'user', name: 'doris' } as const;
    site.append({ ...override('o', 'ben', site.now, site.now + HOUR_MS), actor });
    return overridesOf(site).includes('doris');
  });

  onlyWith('endedSessions', 'the session of a deleted person ends', (reducers) => {
    const email = 'doris@example.com';
    const doris = `  - {name: doris, email: ${email}, webhook_configs: [${hook('doris')}]}\n`;
    const site = new Site(edited(FILE, ['people:\n', `people:\n${doris}`]), reducers);
    site.append({ kind: 'signIn', id: 's', name: email, email, ...USER });
    return site.reload(FILE).state.sessions.size === 0;
  });

  onlyWith('replacedCredentials', 'a reload tries a token in a file again', (reducers) => {
    const sms = (token: string) =>
      `twilio_configs: [{api_url: 'http://127.0.0.1:1/', account_sid: AC${'0'.repeat(32)}, ${token}, from: Ops, to: '+15005550009'}]`;
    const fileWith = (tokenOfCem: string) =>
      edited(
        FILE,
        [`[${PUSH}, ${CALL}]`, `[${PUSH}], ${sms('auth_token_file: token')}`],
        ['{name: cem,', `{name: cem, ${sms(`auth_token: ${tokenOfCem}`)},`],
      );
    const site = new Site(fileWith('wrong'), reducers, ['webhook', 'twilio']);
    // The end of Cem's obstacle makes every version look at the refused pages.
    for (const integration of ['ana/twilio[0]', 'cem/twilio[0]'])
      site.append({
        kind: 'obstacle',
        integration,
        obstacle: 'invalid-credentials',
        isGone: false,
      });
    site.answers('ana/twilio[0]', 401).push(A).at('2:00').reload(fileWith('right')).at('3:00');
    return site.messages.some(({ integration }) => integration === 'ana/twilio[0]');
  });

  for (const [kind, keys] of [
    ['one pattern', 'series: a, value: "avg(series * 1, 1h)"'],
    ['named inputs', 'series: {x: a}, value: "avg(x * 1, 1h)"'],
  ]) {
    onlyWith('longWindows', `a window of 70 steps over ${kind} is exact`, (reducers) => {
      const watch = new Watch([`${keys}, step: 10s, above: 1e9`], reducers);
      return !watch.live(70, 10, (i) => ({ a: i })).explanation.includes('estimate');
    });
  }
});

describe('a switch of the reducer version', () => {
  it('to 9 leaves the windows as they are', () => {
    const watch = new Watch(['series: a, value: "avg(series, 5m)", above: 1'], 8);
    const { scenario } = watch.live(3, 10, () => ({ a: 2 }));
    const before = scenario.state.tracks;
    expect(scenario.append({ kind: 'reducers', version: 9 }).state.tracks).toEqual(before);
  });

  it('to 10 converts the windows', () => {
    const watch = new Watch(['series: a, value: "avg(series, 5m)", above: 1'], 9);
    const { scenario } = watch.live(3, 10, () => ({ a: 2 }));
    const before = scenario.state.tracks;
    expect(scenario.append({ kind: 'reducers', version: 10 }).state.tracks).not.toEqual(before);
  });
});

it('the timeline reports lost readings and the action of an admin', () => {
  const losses = [{ reason: 'queue-full', count: 7 }];
  const actor = { kind: 'user', name: 'ana' } as const;
  const commands: readonly Command[] = [
    { kind: 'lost', node: 'n1', withinMs: 60_000, losses },
    { kind: 'admin', action: 'finalizeUpgrade', subject: '', detail: '', actor },
  ];
  const site = new Site().append(...commands);
  expect(site.timeline('lost', 'admin')).toEqual(['0:00 lost n1', '0:00 admin']);
});
