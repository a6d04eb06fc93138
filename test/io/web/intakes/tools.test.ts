/** What the page tells a user to paste into a tool, and how it lays out a sender's JSON. */

import { describe, expect, it } from 'vitest';
import { indentedJson } from '../../../../src/io/web/views/definitions/intakes/indented-json.ts';
import { likelyTool, TOOLS } from '../../../../src/io/web/views/definitions/intakes/tools.ts';

describe('the tools of an intake', () => {
  it.each(TOOLS)('give $title the key, and a URL below the prefix', ({ settings }) => {
    const texts = settings('https://example.com/alerting', 'the-key').map(([, text]) => text);
    expect(texts.join()).toContain('the-key');
    expect(texts.join()).toContain('https://example.com/alerting/in/');
  });

  it.each([
    ['Zabbix-prod', 'pagerduty', 'Zabbix'],
    ['kuma', undefined, 'Uptime Kuma'],
    ['aws', 'sns', 'CloudWatch'],
    ['probes', undefined, 'Other JSON'],
  ])('guess from the name %s and the format %s that the tool is %s', (name, format, title) => {
    expect(likelyTool(name, format).title).toBe(title);
  });
});

describe('indentedJson', () => {
  it('puts each field on a line, and keeps long numbers and strings as they are', () => {
    expect(indentedJson(String.raw`{"id":12345678901234567890,"a":[" x, \"{y}\": "],"b":{}}`)).toBe(
      [
        '{',
        '  "id": 12345678901234567890,',
        '  "a": [',
        String.raw`    " x, \"{y}\": "`,
        '  ],',
        '  "b": {}',
        '}',
      ].join('\n'),
    );
  });

  it('leaves a text that is not JSON alone', () => {
    expect(indentedJson('[Shop] is down, again')).toBe('[Shop] is down, again');
  });
});
