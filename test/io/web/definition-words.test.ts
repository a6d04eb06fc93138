/** Definitions as the lists word them. */

import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  channelsOf,
  periodsOf,
  policyRemarks,
  turnsText,
} from '../../../src/io/web/views/definitions/sentences.ts';
import { conditionText, yamlText } from '../../../src/io/web/views/definitions/words.ts';

describe('the words of a definition', () => {
  it.each([
    [{}, []],
    [{ ack_hold: '0s', urgency: 'high' }, []],
    [
      { ack_hold: '1h', urgency: 'low' },
      [
        'Its urgency is low, so it sends only quiet messages.',
        'An acknowledgement holds similar alerts for 1 hour.',
      ],
    ],
  ])('say what follows the steps of a policy with %j', (keys, more) => {
    expect(policyRemarks({ steps: [{ notify: ['ana'], wait: '1h30m' }], ...keys })).toEqual([
      'Without an acknowledgement, it begins again after 1 hour 30 minutes.',
      ...more,
    ]);
  });

  it('name each channel and where it leads, but no URL and no topic', () => {
    const person = {
      name: 'ana',
      ntfy_configs: [{ topic: 'unguessable' }],
      webhook_configs: [{ url: 'http://127.0.0.1/token', urgency: 'low' }],
      twilio_configs: [{ to: '+15005550009' }, { to: '+15005550009', type: 'call', after: '3m' }],
    };
    expect(channelsOf(person)).toEqual([
      { key: 'ntfy[0]', title: 'ntfy', remarks: [] },
      { key: 'webhook[0]', title: 'Webhook', remarks: ['only for low urgency'] },
      { key: 'twilio[0]', title: 'SMS', remarks: ['to +15005550009'] },
      { key: 'twilio[1]', title: 'Call', remarks: ['to +15005550009', 'after 3 minutes'] },
    ]);
  });

  it('say when a rotation applies', () => {
    const rotation = { shift: '2w', active_time_intervals: ['night'], end: '2021-01-04T09:00' };
    expect(turnsText(rotation)).toBe('2 weeks each, only during night, until Mon 4 Jan 2021 09:00');
  });

  it.each([
    [{}, 'Always'],
    [
      {
        weekdays: ['monday:friday', 'sunday'],
        times: [{ start_time: '09:00', end_time: '17:00' }],
        location: 'Europe/Berlin',
      },
      'Monday to Friday and Sunday, 09:00 to 17:00 (Europe/Berlin)',
    ],
    [
      { days_of_month: ['24:26'], months: ['december'], years: [2027] },
      'Day 24 to 26 of the month, in December, in 2027 (UTC)',
    ],
  ])('describe the period %j', (period, text) => {
    expect(periodsOf({ time_intervals: [period] })).toEqual([text]);
  });

  it.each([
    [{ above: 0, for: '0s' }, 'above 0'],
    [{ missing: '25h' }, 'no reading for 25h'],
    [{ outside: { warning: [15, 27] }, for: '5m' }, 'outside 15 to 27 (warning) for 5m'],
    [
      { value: 'a /\n b', below: 1, when: 'b > 9', for: '3 of 5' },
      'a / b below 1 and b > 9 in 3 of 5 readings',
    ],
    [{ when: 'missing(a, 1m)' }, 'when missing(a, 1m)'],
  ])('say the condition of %j in one line', (check, text) => {
    expect(conditionText(check)).toBe(text);
  });

  it('are YAML that reads back as the definition', () => {
    const definition = {
      name: 'true',
      series: { used: 'servers.<host>.{a,b}', size: '*.size' },
      above: { warning: -0.5, critical: 1e21 },
      labels: { code: '007', empty: '', 'a: b': "it's" },
      annotations: {
        summary: 'one line\nand another, which makes this longer than a line # {{ $value }}',
      },
      routes: [
        { receiver: 'team', continue: true, matchers: ['severity="critical"', 'a="b"'] },
        {},
      ],
    };
    expect(parse(yamlText(definition))).toEqual([definition]);
  });
});
