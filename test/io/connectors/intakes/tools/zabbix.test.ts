/** The tests never run a script of Zabbix that could still post to PagerDuty. */

import { expect, it } from 'vitest';
import { pointedAt } from './zabbix.ts';

const NODE_URL = 'http://127.0.0.1:9093';

it("gives PagerDuty's script the URL of the node", () => {
  expect(pointedAt(NODE_URL, "post('https://events.pagerduty.com/v2/enqueue', body)")).toBe(
    "post('http://127.0.0.1:9093/in/pagerduty/v2/enqueue', body)",
  );
});

it.for([
  ['has another URL', "post('https://events.eu.pagerduty.com/v2/enqueue')"],
  ['has a second URL', "post('https://events.pagerduty.com/v2/enqueue'); get('https://a.example')"],
  ['has no URL that could be replaced', 'post(params.api)'],
] as const)('refuses a script that %s', ([, script]) => {
  expect(() => pointedAt(NODE_URL, script)).toThrow('the script was not run');
});
