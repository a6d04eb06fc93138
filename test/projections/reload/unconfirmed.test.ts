/** A message that a service has only accepted, while its alert dips or is muted, or a reload respells its destination. */

import { describe, expect, it } from 'vitest';
import { destinationOf } from '../../../src/projections/fold/alerting/reload/destinations.ts';
import { CALL, critical, edited, FILE, hook, modelOf, PUSH, Site } from './site.ts';

const A = critical('A');
const PROMISE = 'deliver_within: 4m, fallback: mail';

function report(site: Site, to: string, result: 'delivered' | 'rejected'): Site {
  const notification = site.messages.find((each) => each.to === to)?.id ?? '';
  const answer = { status: 0, detail: '', tookMs: 0 };
  return site.append({ kind: 'outcome', notification, try: 1, result, ...answer });
}

describe('an SMS to a person, whose alert dips from 0:30 to 2:30,', () => {
  const file = edited(
    FILE,
    [`${PUSH}, ${CALL}`, hook('ana-sms', ', send_resolved: false')],
    ['{name: ana,', `{name: ana, ${PROMISE},`],
  );
  const paged = () => new Site(file).answers('ana', 'accepted', 'accepted').push(A);
  const inDip = () => paged().at('0:30').resolve(A).at('2:00');
  const returned = (site: Site) => site.at('2:30').push(A).at('3:00');
  const PAGE = '0:00 ana-sms escalation step: A';
  const RETURN = '2:30 ana-sms new alerts added: A';
  const ledger = (site: Site) =>
    site
      .at('9:00')
      .ledger()
      .filter((line) => !line.includes('chat'));

  it('falls back after four minutes of firing if it stays unconfirmed', () => {
    expect(ledger(returned(inDip()))).toEqual([PAGE, RETURN, '6:00 mail-box fallback: A']);
  });

  it('falls back at once if it fails after the dip', () => {
    const site = report(returned(inDip()), 'ana-sms', 'rejected');
    expect(ledger(site)).toContain('3:00 mail-box fallback: A');
  });

  it('is sent again and falls back if it fails during the dip', () => {
    expect(ledger(returned(report(inDip(), 'ana-sms', 'rejected')))).toEqual(
      expect.arrayContaining([RETURN, '6:00 mail-box fallback: A']),
    );
  });

  it('falls back again if it has failed before the dip', () => {
    const site = report(paged().at('0:10'), 'ana-sms', 'rejected').at('0:30').resolve(A);
    expect(returned(site).ledger('mail')).toEqual([
      '0:10 mail-box fallback: A',
      '1:00 mail-box all alerts resolved: -A',
      '2:32 mail-box fallback: A',
    ]);
  });

  it('leaves the whole deadline to the SMS of the return if it is delivered during the dip', () => {
    expect(ledger(returned(report(inDip(), 'ana-sms', 'delivered')))).toEqual([
      PAGE,
      RETURN,
      '6:30 mail-box fallback: A',
    ]);
  });
});

describe('an SMS to a person, whose escalation an edit moves to the group of a successor,', () => {
  const file = (name: string) =>
    `${edited(
      FILE,
      [`${PUSH}, ${CALL}`, hook('ana-sms', ', send_resolved: false')],
      ['{name: ana,', `{name: ana, ${PROMISE},`],
    )}checks: [{name: ${name}, series: cpu, above: 90, severity: critical}]`;
  const paged = () => new Site(file('A')).answers('ana', 'accepted', 'accepted').reading('cpu', 99);
  const renamed = (site: Site) => site.at('1:00').reload(file('B')).at('9:00');

  it('falls back on time if it stays unconfirmed', () => {
    expect(renamed(paged()).ledger('mail')).toEqual(['4:00 mail-box fallback: B']);
  });

  it('is not repeated if it was delivered', () => {
    const site = renamed(report(paged().at('0:30'), 'ana-sms', 'delivered'));
    expect([site.ledger('ana').length, site.ledger('mail')]).toEqual([1, []]);
  });
});

it.each([
  ['fails', 'rejected', ['3:00 mail-box fallback: A']],
  ['stays unconfirmed', null, ['6:00 mail-box fallback: A']],
  ['is delivered', 'delivered', []],
] as const)('after a silence, the fallback depends on a message that %s', (_, end, expected) => {
  const file = edited(FILE, ['{name: chat,', `{name: chat, ${PROMISE},`]);
  const site = new Site(file).answers('chat', 'accepted').push(A).at('0:30');
  site.silence('s', ['alertname=A'], { until: '2:30' }).at('2:00');
  if (end !== null) report(site, 'chat-room', end);
  expect(site.at('9:00').ledger('mail')).toEqual(expected);
});

it('another spelling of a number or of a base URL is the same destination', () => {
  const destinations = (to: string, url: string) =>
    modelOf(`route: {receiver: a}
receivers:
  - name: a
    twilio_configs: [{account_sid: AC${'1'.repeat(32)}, auth_token: t, from: '+15005550006', to: '${to}'}]
    ntfy_configs: [{api_url: '${url}', topic: pager}]`).receivers.flatMap(({ integrations }) =>
      integrations.map(destinationOf),
    );
  const plain = destinations('+442079460001', 'http://127.0.0.1:1');
  expect(destinations('+44 (0)20 7946-0001', 'http://127.0.0.1:1/')).toEqual(plain);
  for (const other of destinations('+442079460002', 'http://127.0.0.1:2'))
    expect(plain).not.toContain(other);
});
