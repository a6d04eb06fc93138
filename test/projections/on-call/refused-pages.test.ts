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
