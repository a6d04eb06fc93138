/** A page that an obstacle has kept from its person is sent again when the obstacle ends. */

import { describe, expect, it } from 'vitest';
import { critical, edited, FILE, hook, PUSH, CALL, Site } from '../reload/site.ts';

const A = critical('A');
const ANA = 'ana/webhook[0]';
const login = (password: string) =>
  hook('ana-push', `, http_config: {basic_auth: {username: u, password: ${password}}}`);
const ONE_CHANNEL = edited(FILE, [`${PUSH}, ${CALL}`, login('wrong')]);

const obstacle = (site: Site, isGone: boolean, kind: 'blocked' | 'invalid-credentials') =>
  site.append({ kind: 'obstacle', integration: ANA, obstacle: kind, isGone });

/** Ana's page is refused at 0:00, so Ben is paged at once. The next round would begin at 30:00. */
function refused(): Site {
  const site = obstacle(new Site(ONE_CHANNEL), false, 'invalid-credentials');
  return site.answers('ana', 401).push(A).at('2:00');
}

const ended = (site: Site) => obstacle(site, true, 'invalid-credentials');

describe('a refused page', () => {
  it.each<[string, (site: Site) => Site]>([
    ['a member reports that the obstacle has gone', ended],
    [
      'a reload corrects the password',
      (site) => site.reload(ONE_CHANNEL.replace('wrong', 'right')),
    ],
    ['a message about another alert gets through', (site) => site.push(critical('B'))],
  ])('is sent once more when %s', (_, repair) => {
    const ledger = repair(refused()).at('29:00').ledger();
    expect(ledger.filter((line) => line.endsWith(': A') && !line.includes('chat'))).toEqual([
      '0:00 ben-push escalation step: A',
      '2:00 ana-push escalation step: A',
    ]);
  });

  it.each<[string, (site: Site) => Site]>([
    ['somebody has acknowledged the alert', (site) => site.acknowledge(A)],
    ['the alert has resolved', (site) => site.resolve(A)],
    ['its person has gone off call', (site) => site.override('primary', 'cem')],
    ['its channel has another obstacle', (site) => obstacle(site, false, 'blocked')],
  ])('is not sent again if %s', (_, change) => {
    expect(ended(change(refused()).at('3:00')).at('29:00').ledger('ana')).toEqual([]);
  });

  it('is tried only once more if it is refused again', () => {
    const site = ended(refused().answers('ana', 401)).at('31:00');
    expect(site.ledger('ana')).toEqual(['30:00 ana-push escalation step: A']);
  });
});

it('a page that was delivered is not repeated when an obstacle comes and goes', () => {
  const site = obstacle(new Site(ONE_CHANNEL).push(A).at('1:00'), false, 'invalid-credentials');
  expect(ended(site.at('2:00')).at('29:00').ledger('ana')).toHaveLength(1);
});

it('a page that was refused before the obstacle began is not sent again', () => {
  const site = new Site(ONE_CHANNEL).answers('ana', 400).push(A).at('1:00');
  obstacle(site, false, 'invalid-credentials');
  expect(ended(site.at('2:00')).at('29:00').ledger('ana')).toEqual([]);
});

describe('with a revoked token that two people share', () => {
  const sms = (name: string, token: string) =>
    `twilio_configs: [{api_url: 'http://127.0.0.1:1/', account_sid: AC${'0'.repeat(32)}, ${token}, from: Ops, to: '+1500555000${name.length}'}]`;
  const fileWith = (ofAna: string, ofDoris = ofAna) =>
    edited(
      FILE,
      [`[${PUSH}, ${CALL}]`, `[${PUSH}], ${sms('ana', ofAna)}`],
      ['people:\n', `people:\n  - {name: doris, ${sms('doris', ofDoris)}}\n`],
    );
  const OLD = 'auth_token: old';
  const NEW = 'auth_token: new';
  const IN_FILE = 'auth_token_file: token';

  /** Ana's push is delivered at 0:00, and her SMS is refused. */
  function refusedSms(token: string, reducers?: number): Site {
    const site = new Site(fileWith(token), reducers, ['webhook', 'twilio']);
    const revoked = { integration: SMS, obstacle: 'invalid-credentials', isGone: false } as const;
    return site
      .append({ kind: 'obstacle', ...revoked })
      .answers(SMS, 401)
      .push(A)
      .at('2:00');
  }
  const SMS = 'ana/twilio[0]';
  const pagesOfAna = (site: Site) =>
    site
      .at('9:00')
      .messages.filter(({ integration }) => integration.startsWith('ana/'))
      .map(({ at, integration }) => `${site.clock(at)} ${integration}`);
  const PUSHED = `0:00 ${ANA}`;
  const RESENT = `2:00 ${SMS}`;

  it('a refused SMS is sent again when only its own copy of the token is replaced', () => {
    const site = refusedSms(OLD).reload(fileWith(NEW, OLD)).at('3:00').reload(fileWith(NEW));
    expect(pagesOfAna(site)).toEqual([PUSHED, RESENT]);
  });

  it("a refused SMS is not sent again when only the other person's copy is replaced", () => {
    expect(pagesOfAna(refusedSms(OLD).reload(fileWith(OLD, NEW)))).toEqual([PUSHED]);
  });

  it('a reload tries a refused SMS again if its token is in a file, which may have changed', () => {
    expect(pagesOfAna(refusedSms(IN_FILE).reload(fileWith(IN_FILE)))).toEqual([PUSHED, RESENT]);
  });

  it('nothing is sent again before the upgrade is finalized', () => {
    expect(pagesOfAna(refusedSms(OLD, 10).reload(fileWith(NEW, OLD)))).toEqual([PUSHED]);
  });
});

describe('a step of low urgency, for a person who has a channel with urgency: high', () => {
  const SMS = hook('ana-sms', ', urgency: high');
  const QUIET = login('wrong');
  const fileWith = (...channels: string[]) =>
    edited(
      FILE,
      [`${PUSH}, ${CALL}`, channels.join(', ')],
      ['name: ops, steps:', 'name: ops, urgency: low, steps:'],
      ['wait: 10m}, {notify: [second], wait: 30m}', 'wait: 24h}'],
    );
  const revoked = (site: Site) => obstacle(site, false, 'invalid-credentials');
  const failing = (site: Site) => site.answers(ANA, ...Array.from({ length: 99 }, () => 503));

  it('uses that channel at once if the quiet channel has an obstacle, but no delayed channel', () => {
    const site = revoked(new Site(fileWith(QUIET, SMS, CALL))).answers(ANA, 401);
    expect(site.push(A).at('30:00').ledger('ana')).toEqual(['0:00 ana-sms escalation step: A']);
  });

  it('uses that channel at once if the obstacle appears after the step', () => {
    const site = new Site(fileWith(QUIET, SMS)).answers(ANA, 401).push(A).at('0:30');
    expect(revoked(site).at('30:00').ledger('ana')).toEqual(['0:30 ana-sms escalation step: A']);
  });

  it('uses that channel when the quiet channel has been failing for five minutes', () => {
    const site = failing(new Site(fileWith(QUIET, SMS)));
    expect(site.push(A).at('30:00').ledger('ana-sms')).toEqual(['5:00 ana-sms escalation step: A']);
  });

  it('does not use that channel because of a failure that is hours old', () => {
    const site = new Site(fileWith(QUIET, SMS)).answers(ANA, 400).push(A).at('0:30');
    site.at('120:00').push(critical('B')).at('150:00');
    expect(site.ledger('ana-sms').filter((line) => line.includes('B'))).toEqual([]);
    expect(site.ledger('ana').filter((line) => line.includes('B'))).toHaveLength(1);
  });

  it('no longer uses that channel when the quiet channel works again', () => {
    const site = revoked(new Site(fileWith(QUIET, SMS))).answers(ANA, 401);
    ended(site.push(A).at('2:00')).at('3:00').push(critical('B')).at('30:00');
    expect(site.ledger('ana-sms')).toEqual(['0:00 ana-sms escalation step: A']);
  });

  it.each([
    ['another quiet channel works', [QUIET, SMS, hook('ana-mail')], 11],
    ['the person has no quiet channel', [CALL, SMS], 11],
    ['the upgrade is not finalized', [QUIET, SMS], 10],
  ])('does not use that channel if %s', (_, channels, reducers) => {
    const site = failing(revoked(new Site(fileWith(...channels), reducers)));
    expect(site.push(A).at('30:00').ledger('ana-sms')).toEqual([]);
  });
});
