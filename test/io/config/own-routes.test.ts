/** The routes of a check: which alerts take them, and what they inherit. */

import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import { Scenario } from '../../support/scenario.ts';

const RECEIVERS = ['root', 'tree', 'own', 'other']
  .map((name) => `{name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}`)
  .join(', ');

function read(...checks: readonly string[]) {
  const route = `{receiver: root, group_wait: 0s, routes: [{receiver: tree, matchers: ['alertname=C']}]}`;
  const items = checks.map((check) => `  - {name: C, ${check}}\n`).join('');
  return readConfig(`route: ${route}\nreceivers: [${RECEIVERS}]\nchecks:\n${items}`, {
    file: 'f.yml',
  });
}

function scenarioOf(...checks: readonly string[]): Scenario {
  const result = read(...checks);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return new Scenario({ config: result.command.config });
}

const receiversOf = (scenario: Scenario) => scenario.notified().map((line) => line.split(' ')[1]);

describe('routes of a check', () => {
  it.each([
    ['{receiver: own}', ['own']],
    ['{receiver: own, continue: true}', ['own', 'tree']],
    ["{receiver: own, matchers: ['series=b']}", ['tree']],
    ['{repeat_interval: 1h}', ['root']],
  ])('%s notifies %j', (route, expected) => {
    const scenario = scenarioOf(`series: a, above: 1, routes: [${route}]`).reading('a', 2);
    expect(receiversOf(scenario)).toEqual(expected);
  });

  it('take no pushed alert of the same name', () => {
    const scenario = scenarioOf('series: a, above: 1, routes: [{receiver: own}]').push({
      alertname: 'C',
    });
    expect(receiversOf(scenario)).toEqual(['tree']);
  });

  it.each([
    ['series: b, above: 1, labels: {team: x}'],
    ['series: b, above: {"a+": 1}'],
    ['series: {b: b}, above: 1'],
  ])('take no alert of another check of the same name: %s', (other) => {
    const scenario = scenarioOf(
      'series: a, above: 1, routes: [{receiver: own}]',
      `${other}, routes: [{receiver: other}]`,
    );
    expect(receiversOf(scenario.reading('b', 2).wait('1s').reading('a', 2))).toEqual([
      'other',
      'own',
    ]);
  });

  it('name an unknown receiver at its line', () => {
    expect(read('series: a, above: 1, routes: [{receiver: onw}]')).toMatchObject({
      problems: [{ line: 4, path: 'checks[0].routes[0].receiver' }],
    });
  });
});
