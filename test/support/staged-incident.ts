/**
 * One incident of an hour, always the same, for reports, exports and the picture of the README:
 * hosts with a high CPU load, an alert about a data centre that inhibits those about its hosts, a
 * receiver that is down, a leader that crashes, a reload of a wrong configuration and its
 * roll-back.
 */

import { readConfig } from '../../src/io/config/read.ts';
import { Scenario } from './scenario.ts';

const CONFIG = `# The alerts of the shop.
checks:
  - name: HighCpu
    series: 'servers.*.cpu'
    above: 90
    recover: 80
    for: 1m
    severity: critical
    labels: {team: web}
  - name: DiskLow
    series: 'servers.*.disk'
    below: 10
    severity: critical
    labels: {team: db}
  - name: Latency
    series: 'api.*.latency'
    above: 500
    for: 10s
    labels: {team: web}

route:
  receiver: ops-chat
  group_by: [alertname]
  group_wait: 30s
  group_interval: 2m
  repeat_interval: 30m
  routes:
    - {matchers: ['team="db"'], receiver: db-pager}
    - {matchers: ['severity="critical"'], receiver: web-pager}
    - {matchers: ['alertname="Latency"'], receiver: ops-chat, mute_time_intervals: [deploy]}

inhibit_rules:
  - {source_matchers: ['alertname="DatacenterDown"'], target_matchers: ['alertname="InstanceDown"'], equal: [dc]}

time_intervals:
  - {name: deploy, time_intervals: [{times: [{start_time: '03:20', end_time: '03:35'}]}]}

receivers:
  - {name: ops-chat, webhook_configs: [{url: 'https://chat.example.com/hook/f3a9c1'}]}
  - {name: web-pager, webhook_configs: [{url: 'https://pager.example.com/web/77b2e0'}]}
  - {name: db-pager, webhook_configs: [{url: 'https://pager.example.com/db/c04d15'}]}
`;

/** Two typing errors: alerts of the databases go to the chat from here on. */
const BROKEN = CONFIG.replace('team="db"', 'team="database"').replace('for: 1m', 'for: 4m');

export function stagedIncident(): Scenario {
  const scenario = new Scenario({ config: null, startsAt: '2026-01-05T03:00:00Z' });
  apply(scenario, CONFIG);
  scenario
    .leads('n1')
    .readings(all('cpu', 12, 30))
    .readings(all('disk', 62, 35));
  for (let i = 1; i <= 5; i++) scenario.reading(`api.shop-${i}.latency`, 120);
  at(scenario, '4:10').reading(host('web-07', 'cpu'), 95.1);
  at(scenario, '8:00').answers('web-pager', ...Array.from({ length: 500 }, () => 503 as const));
  at(scenario, '11:00').readings(
    Object.fromEntries(WEB.slice(9, 19).map((each) => [host(each, 'cpu'), 97])),
  );
  at(scenario, '14:30').answers('web-pager');
  silence(scenario, '2a6e1f00-7b1c-4c55-9d0e-5a3c1f8e2b10', 'Known: rack 12 has no power');
  flaps(scenario, 15, 31);
  at(scenario, '31:20').reading(host('db-02', 'disk'), 7.5).at('31:48').dies();
  scenario.at('32:03').leads('n2').answers('web-pager', 'ok');
  apply(at(scenario, '36:00'), BROKEN);
  at(scenario, '38:10').reading(host('db-04', 'disk'), 4.2);
  apply(at(scenario, '43:30'), CONFIG);
  at(scenario, '49:00')
    .readings(all('cpu', 20, 30))
    .readings(all('disk', 60, 35));
  return at(scenario, '58:00').reading(host('web-07', 'cpu'), 14);
}

/** Lets time pass to a clock time. Prometheus pushes what fires once a minute meanwhile. */
function at(scenario: Scenario, clock: string): Scenario {
  const [minutes = 0, seconds = 0] = clock.split(':').map(Number);
  const until = START + (minutes * 60 + seconds) * 1_000;
  for (let next = nextMinute(scenario.now); next <= until; next = nextMinute(next)) {
    scenario.until(next);
    const minute = (next - START) / 60_000;
    if (minute >= 9 && minute < 46)
      scenario.push({ alertname: 'DatacenterDown', dc: 'fra', severity: 'critical' });
    if (minute >= 8 && minute < 44)
      for (let i = 1; i <= 12; i++) scenario.push(down(`rack12-${i}`));
  }
  return scenario.until(until);
}

const START = Date.parse('2026-01-05T03:00:00Z');

function nextMinute(epochMs: number): number {
  return (Math.floor(epochMs / 60_000) + 1) * 60_000;
}

function silence(scenario: Scenario, freshId: string, comment: string): void {
  const matchers = [{ name: 'alertname', op: '=', value: 'InstanceDown' }] as const;
  const times = { startsAt: scenario.now, endsAt: scenario.now + 40 * 60_000 };
  const said = { createdBy: 'ben', comment, annotations: [] };
  scenario.append({ kind: 'silence', id: '', freshId, matchers, ...times, ...said });
}

const WEB = Array.from({ length: 30 }, (_, i) => `web-${String(i + 1).padStart(2, '0')}`);
const DB = ['db-01', 'db-02', 'db-03', 'db-04'];

function host(name: string, what: string): string {
  return `servers.${name}.${what}`;
}

/** Calm readings of all hosts, each a little different. */
function all(what: string, base: number, spread: number): Readonly<Record<string, number>> {
  return Object.fromEntries(
    [...WEB, ...DB].map((name, i) => [host(name, what), base + ((i * 7) % spread)]),
  );
}

function down(name: string): Readonly<Record<string, string>> {
  return { alertname: 'InstanceDown', dc: 'fra', instance: name, severity: 'warning' };
}

/** Five services whose latency crosses its threshold again and again. */
function flaps(scenario: Scenario, fromMinute: number, toMinute: number): void {
  for (let minute = fromMinute; minute < toMinute; minute++) {
    const name = `api.shop-${(minute % 5) + 1}.latency`;
    at(scenario, `${minute}:05`).reading(name, 730).at(`${minute}:40`).reading(name, 90);
  }
}

function apply(scenario: Scenario, source: string): void {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const actor = { kind: 'user', name: 'ann' } as const;
  scenario.append({ kind: 'config', ...read.command, actor });
}
