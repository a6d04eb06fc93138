/** Overrides in `tocsin test`, and in the tests that `--record` writes. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { ABSENCES } from '../../../../src/commands/on-call/overrides.ts';
import { testCommand } from '../../../../src/io/cli/check/test.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { Scenario } from '../../../support/scenario.ts';
import { override } from '../../../support/schedules.ts';
import { Captured, record, temporaryFolder } from '../../cli/recording.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1'}]";
const CONFIG = `
route: {receiver: team, escalation: ops, group_by: [alertname], group_wait: 1s}
receivers: [{name: team}]
people: [{name: ana, ${HOOK}}, {name: ben, ${HOOK}}, {name: cy, ${HOOK}}]
schedules: [{name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [primary], wait: 4h}]}]
`;

async function run(...args: readonly string[]) {
  const io = { stdout: new Captured(), stderr: new Captured(), codes: [] as number[] };
  await testCommand({ ...io, finish: (code) => io.codes.push(code) }).parseAsync(args, {
    from: 'user',
  });
  return { code: io.codes[0], text: io.stdout.text + io.stderr.text };
}

/** Runs a test in which one alert begins at `10m` and must page `person` alone. */
async function runWith(overrides: string, person: string, absences = '') {
  const folder = await temporaryFolder();
  const file = path.join(folder, 'tests.yml');
  await writeFile(path.join(folder, 'tocsin.yml'), CONFIG);
  const others = ['ana', 'ben', 'cy']
    .filter((name) => name !== person)
    .map((name) => `{to: ${name}}`);
  await writeFile(
    file,
    `config: tocsin.yml
tests:
  - name: overrides
    alerts: [{at: 10m, labels: {alertname: Down}}]
    overrides: [${overrides}]
    absences: [${absences}]
    end: 11m
    expect: {pages: [{to: ${person}}], none: [${others.join()}]}`,
  );
  return run(file);
}

const of = (person: string, keys = ''): string => `{schedule: primary, person: ${person}, ${keys}}`;

test.each([
  [of('ben'), 'ben'],
  ['{schedule: primary, people: [cy]}', 'cy'],
  [
    '{schedule: primary, people: [ben, cy], for: 5m}, {schedule: primary, people: [], for: 6m}',
    'ana',
  ],
  [of('ben', 'at: 5m, for: 1m'), 'ana'],
  [of('ben', 'at: 20m'), 'ana'],
  [of('ben', 'cancelled: 9m'), 'ana'],
  [of('ben', 'created: 12m'), 'ana'],
  [`${of('ben')}, ${of('cy')}`, 'cy'],
  [`${of('ben', 'created: 1m')}, ${of('cy')}`, 'ben'],
])('with the overrides %s, the alert pages %s', async (overrides, person) => {
  expect(await runWith(overrides, person)).toEqual({
    code: 0,
    text: 'ok    overrides\n1 passed\n',
  });
});

test.each([
  ['{schedule: primary, people: [ben, team]}', 'people[1]: there is no person "team"'],
  ['{schedule: primary}', 'has neither person nor people'],
  [of('ben', 'people: []'), 'cannot be used with person'],
  [of('team'), 'there is no person "team"'],
  ['{schedule: primry, person: ben}', 'did you mean "primary"?'],
  [of('ben', 'for: 0s'), 'must be longer than 0s'],
  [of('ben', 'created: 2m, cancelled: 1m'), 'is earlier than created'],
])('the override %s is refused', async (overrides, reason) => {
  expect((await runWith(overrides, 'ana')).text).toContain(reason);
});

test.each([
  ['', 'cy'],
  [of('ana'), 'cy'],
  [of('ana', 'created: 1m'), 'ana'],
])(
  'with an absence of ana and the overrides [%s], the alert pages %s',
  async (overrides, person) => {
    expect((await runWith(overrides, person, '{person: ana, cover: cy}')).code).toBe(0);
  },
);

test('a recorded test has the overrides of its range, including an override that began earlier', async () => {
  const read = readConfig(CONFIG, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error('the configuration is refused');
  const scenario = new Scenario({ config: null }).append({ kind: 'config', ...read.command });
  const start = scenario.now;
  const minutes = (count: number): number => start + count * 60_000;
  const page = (alertname: string, from: string, until: string) =>
    scenario.at(from).push({ alertname }, { until });
  scenario.append(
    override('over', 'cy', start, minutes(1)),
    override('earlier', 'ben', minutes(1), minutes(12)),
    override('far', 'cy', minutes(600), minutes(700)),
    override('stranded', 'gone', start, minutes(700)),
  );
  page('A', '5:00', '5:30');
  scenario.at('7:00').append(override('cancelled', 'cy', minutes(7), minutes(600)));
  page('B', '8:00', '8:30');
  scenario.at('10:00').append({ kind: 'cancelOverride', schedule: 'primary', id: 'cancelled' });
  page('C', '13:00', '13:30').at('15:00');
  const absence = { person: 'ana', startsAt: minutes(15), endsAt: minutes(600) };
  scenario.append({
    ...override('away', 'ben', minutes(15), minutes(600)),
    schedule: ABSENCES,
    absence,
  });
  page('D', '16:00', '16:30').at('20:00');
  const data = await temporaryFolder();
  const folder = await temporaryFolder();
  await record(data, { batches: scenario.log });
  const file = path.join(folder, 'monday.yml');

  const recorded = await run('--record', data, '--from', new Date(minutes(4)).toISOString(), file);

  expect(recorded.text).toMatch(/(\d+) of \1 notifications of the record/);
  expect(recorded.text).toContain('overrides are left out if the configuration');
  const text = await readFile(file, 'utf8');
  expect(text.match(/\{schedule: .*/g)).toEqual([
    '{schedule: primary, person: ben, at: 0s, for: 8m}',
    '{schedule: primary, person: cy, at: 3m, created: 3m, cancelled: 6m}',
  ]);
  expect(text.match(/to: \w+(?=.*escalation step)/g)).toEqual([
    'to: ben',
    'to: cy',
    'to: ana',
    'to: ben',
  ]);
  expect(text).toContain('{person: ana, cover: ben, at: 11m, created: 11m}');
});
