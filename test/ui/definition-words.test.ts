/** Definitions as the Checks view words them. */

import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  conditionText,
  policyText,
  yamlText,
} from '../../src/io/ui/web/views/definitions/words.ts';

describe('the words of a definition', () => {
  it.each([
    [{}, 'ana'],
    [{ ack_hold: '0s', urgency: 'high' }, 'ana'],
    [
      { ack_hold: '1h', urgency: 'low' },
      'ana; low urgency; an acknowledgement holds similar alerts for 1h',
    ],
  ])('summarize a policy with %j', (keys, text) => {
    expect(policyText({ steps: [{ notify: ['ana'] }], ...keys })).toBe(text);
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
