/**
 * Measures how long `tocsin import opsgenie --saved` takes to convert and verify 2,000 people and 300 schedules, against
 * a tenth of that account. The run fails if the whole account takes over 15 times as long. It also measures
 * `tocsin definition apply` of the tenth on one node.
 */

import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { OPSGENIE } from '../src/io/tools/importer/opsgenie/opsgenie.ts';
import { fetchResponses } from '../src/io/tools/importer/source/live.ts';
import type { MockAccount, MockSchedule } from '../test/io/tools/importer/opsgenie/description.ts';
import * as example from '../test/io/tools/importer/opsgenie/example.ts';
import { opsgenieMock } from '../test/io/tools/importer/opsgenie/mock.ts';
import { virtualAccess } from '../test/io/tools/importer/support/read-from.ts';
import { serveVendor } from '../test/io/tools/importer/support/vendor-server.ts';
import { Cluster } from './cluster/members.ts';
import { inScratch, progress } from './cluster/process.ts';
import { BUNDLED_MAIN } from './cluster/program.ts';

const WHOLE = { people: 2_000, schedules: 300 };
const TENTH = { people: 200, schedules: 30 };
const RATIO_MAX = 15;

const ZONES = ['Europe/London', 'America/New_York', 'Asia/Kolkata', 'Australia/Sydney'];

const TEMPLATE = `
email_configs: [{from: tocsin@example.com, smarthost: '127.0.0.1:25'}]
ntfy_configs: [{api_url: 'http://127.0.0.1/', topic: 'oncall-\${secret}'}]
twilio_configs:
  - &sms {api_url: 'http://127.0.0.1/', account_sid: AC${'0'.repeat(32)}, auth_token: token, from: '+15005550006'}
  - {<<: *sms, type: call}
`;

type Size = typeof WHOLE;

/** Returns an account in which each team has a schedule, a policy, an integration and a heartbeat. */
function accountOf({ people, schedules }: Size): MockAccount {
  const { escalation, named, rule, schedule, step, team, user } = example;
  const logins = Array.from({ length: people }, (_, i) => `user${i}`);
  const teams = Array.from({ length: schedules }, (_, i) => ({
    name: `team${i}`,
    members: logins.filter((_, position) => position % schedules === i),
  }));
  return {
    token: '99999999-9999-4999-8999-999999999999',
    now: example.NOW,
    revealsKeys: true,
    users: logins.map((login, i) => {
      const number = `1-${5_005_550_000 + i}`;
      const steps = [step('mobile', 'Phone'), step('sms', number, 1), step('voice', number, 5)];
      return example.person(login, `User ${i}`, ...steps);
    }),
    teams: teams.map(({ members, name }) => ({
      ...named(team(name)),
      members: members.map((login) => ({ user: user(login), role: 'user' })),
      routingRules: [
        example.routingRule(example.NONE, example.condition('priority', 'equals', 'P5')),
        example.routingRule(escalation(name)),
      ],
    })),
    schedules: teams.map(({ members, name }, i) => scheduleOf(name, members, i)),
    escalations: teams.map(({ name }) => ({
      ...named(escalation(name)),
      ownerTeam: named(team(name)),
      rules: [
        rule(0, schedule(name)),
        rule(5, schedule(name), 'next'),
        rule(15, team(name), 'all'),
      ],
    })),
    integrations: teams.map(({ name }, i) => ({
      id: `i-${name}`,
      name: `Prometheus of ${name}`,
      type: 'Prometheus',
      enabled: true,
      ownerTeam: named(team(name)),
      apiKey: `11111111-1111-4111-8111-${String(i).padStart(12, '0')}`,
    })),
    heartbeats: teams.map(({ name }) => ({
      name: `${name} backup`,
      enabled: true,
      interval: 1,
      intervalUnit: 'days',
      ownerTeam: named(team(name)),
    })),
  };
}

/** Returns a schedule with a weekly rotation, a daily rotation for the nights, and an override. */
function scheduleOf(name: string, members: readonly string[], position: number): MockSchedule {
  const users = members.map(example.user);
  const nights = example.rotation('nights', 'daily', '2026-01-05T18:00:00Z', users);
  const during = { startDate: '2027-02-01T09:00:00Z', endDate: '2027-02-04T09:00:00Z' };
  return {
    ...example.named(example.schedule(name)),
    timezone: ZONES[position % ZONES.length] ?? 'UTC',
    enabled: true,
    rotations: [
      example.rotation('weeks', 'weekly', '2026-01-05T09:00:00Z', users),
      { ...nights, timeRestriction: example.daily(18, 9) },
    ],
    overrides: users.slice(0, 1).map((user) => ({ user, ...during, rotations: [] })),
  };
}

/** Runs the program, and returns its seconds. Rejects unless the exit code is 0, as when a schedule does not verify. */
async function secondsOf(...words: readonly string[]): Promise<number> {
  const begunAt = performance.now();
  await promisify(execFile)(process.execPath, [BUNDLED_MAIN, ...words], { maxBuffer: Infinity });
  return (performance.now() - begunAt) / 1_000;
}

/** Saves the answers of the mock in `folder`, and returns the seconds of their conversion. */
async function measureImport(size: Size, folder: string, template: string): Promise<number> {
  progress(`saving the answers for ${size.people} people`);
  const account = accountOf(size);
  const server = await serveVendor(opsgenieMock(account));
  await mkdir(folder, { mode: 0o700 });
  await fetchResponses(virtualAccess(OPSGENIE, server.url, account.token, account.now), folder);
  await server.close();
  progress('converting');
  return secondsOf('import', 'opsgenie', '--saved', folder, '--person-template', template);
}

async function measureApply(folder: string, file: string): Promise<number> {
  const config = 'route: {receiver: default}\nreceivers: [{name: default}]\n';
  const cluster = await Cluster.start(folder, config, [], 1);
  try {
    return await secondsOf('definition', 'apply', file, '--url', (await cluster.leader()).url);
  } finally {
    await cluster.stop();
  }
}

await inScratch(async (folder) => {
  const template = path.join(folder, 'person.yml');
  await writeFile(template, TEMPLATE);
  const tenth = await measureImport(TENTH, path.join(folder, 'tenth'), template);
  const whole = await measureImport(WHOLE, path.join(folder, 'whole'), template);
  const apply = await measureApply(folder, path.join(folder, 'tenth', 'definitions.yml'));
  const ratio = whole / tenth;
  const row = (...cells: readonly (string | number)[]): void =>
    console.log(
      cells
        .map((cell) => String(cell).padEnd(11))
        .join('')
        .trimEnd(),
    );
  row('PEOPLE', 'SCHEDULES', 'IMPORT', 'RATIO', 'APPLY');
  row(TENTH.people, TENTH.schedules, `${tenth.toFixed(1)} s`, '', `${apply.toFixed(1)} s`);
  row(WHOLE.people, WHOLE.schedules, `${whole.toFixed(1)} s`, ratio.toFixed(1));
  console.log(JSON.stringify({ bench: 'import', tenth, whole, ratio, apply }));
  if (ratio > RATIO_MAX) process.exitCode = 1;
});
