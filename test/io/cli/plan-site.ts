/** A small installation for the tests of `tocsin plan`: its file, an hour of its history, and a way to plan an edit. */

import { writeFile } from 'node:fs/promises';
import { planCommand } from '../../../src/io/cli/what-if/plan.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { planSchema, type PlanDocument } from '../../../src/io/service/api/plan.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ask, scenarioWith } from '../replay/incident.ts';
import { temporaryFolder } from './recording.ts';

export const hook = (path: string): string =>
  `webhook_configs: [{url: 'http://127.0.0.1:1/${path}'}]`;

export const SITE = `global: {resolve_timeout: 5m}
route:
  receiver: chat
  group_by: [alertname, instance]
  group_wait: 10s
  routes:
    - {matchers: ['team="storage"'], receiver: storage-chat, continue: true}
    - {matchers: ['severity="critical"'], escalation: urgent}
receivers:
  - {name: chat, ${hook('hunter2-chat')}}
  - {name: storage-chat, ${hook('storage')}}
people:
  - {name: ana, ${hook('ana')}}
  - {name: ben, ${hook('ben')}}
escalations:
  - {name: urgent, steps: [{notify: [ana], wait: 5m}, {notify: [ben], wait: 2h}]}
inhibit_rules:
  - {source_matchers: ['alertname="HostDown"'], target_matchers: ['severity="warning"'], equal: [instance]}
heartbeats:
  - {name: backup, interval: 1d, grace: 5m, key: a-key-of-enough-characters, severity: critical}
checks:
  - {name: HighCpu, series: 'servers.*.cpu', above: 90, for: 1m, severity: critical}
  - {name: DiskFull, series: 'servers.*.disk', above: 95, severity: critical, labels: {team: storage}}
  - {name: Swapping, series: 'servers.*.swap', above: 50, severity: warning}
`;

/** Returns `file` with one text replaced. Throws if the file does not have that text. */
export function edited(file: string, ...pairs: readonly (readonly [string, string])[]): string {
  return pairs.reduce((text, [from, to]) => {
    if (!text.includes(from)) throw new Error(`the file has no ${from}`);
    return text.replace(from, () => to);
  }, file);
}

export function reload(scenario: Scenario, source: string): Scenario {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return scenario.append({ kind: 'config', ...read.command });
}

/** HighCpu pages Ana and Ben, and HostDown pages Ana. DiskFull, Swapping and the heartbeat never fire. */
export function history(file = SITE): Scenario {
  const scenario = scenarioWith(file);
  scenario.at('1:00').readings({ 'servers.a.cpu': 95, 'servers.a.disk': 10, 'servers.a.swap': 0 });
  scenario.at('10:00').readings({ 'servers.a.cpu': 20 });
  const down = { alertname: 'HostDown', severity: 'critical', instance: 'db-1' };
  scenario.at('20:00').push(down);
  return scenario.at('23:00').push(down, { from: '20:00', until: '23:00' }).at('40:00');
}

export async function written(text: string, name = 'new.yml'): Promise<string> {
  const file = `${await temporaryFolder()}/${name}`;
  await writeFile(file, text);
  return file;
}

export async function planOf(
  directory: string,
  text: string,
  ...flags: readonly string[]
): Promise<PlanDocument & { readonly code: number }> {
  const asked = await ask(planCommand, directory, await written(text), '-o', 'json', ...flags);
  if (asked.text === '') throw new Error(asked.talk);
  return { code: asked.code, ...planSchema.parse(JSON.parse(asked.text)) };
}
