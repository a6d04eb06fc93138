/** The recorded log of a site whose tools send to intakes. Every text of a sender or a user contains `private`. */

import type { ApplyConfig } from '../../../src/commands/config/config.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { BASE, Tools } from '../../projections/intakes/tools.ts';

export const KEY = 'private-key-0123456789';
export const FILE = `${BASE}intakes:
  - name: zabbix
    key: ${KEY}
    close_after: 20m
    labels: {site: '{{ .private_field }}'}
    routes: [{escalation: ops}]
  - {name: grafana, key: ${KEY}-2, mapping: {summary: '{{ .private_title }}'}}
`;

const KEY_FILE = 'key_file: gone.key\n';
export const WITH_KEY_FILE = FILE.replace(`key: ${KEY}\n`, KEY_FILE);

export const MARKUP = 'private {{ 1 }} <script> | \u001b[31m\nnext line';

function commandOf(source: string): ApplyConfig {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command };
}

/** Like a node, it logs the text of each configuration. */
class RecordedTools extends Tools {
  /** Without items the API changes nothing, so that the intakes of the file stay. */
  override intakes(...items: readonly string[]): this {
    return items.length === 0 ? this : super.intakes(...items);
  }

  override reload(source: string): this {
    // A node reads the file that `key_file` names, and logs only the hash of the key.
    return this.append({ ...commandOf(source.replace(KEY_FILE, `key: ${KEY}\n`)), source });
  }
}

export function site(source = FILE): Tools {
  return new RecordedTools('API', [], source);
}

export function says(summary: string, labels: Record<string, string> = {}) {
  return { annotations: { summary }, labels };
}

/**
 * The sender closes `disk` twice, a person closes `fan`, `load` rises and then expires, and `link` stays open. The
 * intake `grafana` gets two items with equal labels, and is then removed.
 */
export function eventfulHalfHour(): { readonly scenario: Tools; readonly snapshotAt: number } {
  const scenario = site().at('1:00');
  scenario.sends('trigger', 'private-disk', { ...says('private disk is full'), senderAt: 2_000 });
  scenario.sends('trigger', 'private-fan', says(MARKUP));
  scenario.sends('trigger', 'private-load', says('private load is high', { severity: 'warning' }));
  const item = {
    intake: 'grafana',
    ...says('private item', { alertname: 'private-rule', intake_id: 'private-group' }),
  };
  scenario.sends('trigger', 'private-a', item).sends('trigger', 'private-b', item);
  scenario.at('2:00').sends('acknowledge', 'private-disk', { user: 'private-user' });
  for (let i = 0; i < 30; i++)
    scenario.wait('1s').sends('trigger', 'private-disk', says('private disk is full'));
  scenario.sends('close', 'private-disk', { senderAt: 1_000 });
  const refusal = 'message is missing';
  scenario.append({ kind: 'intake', intake: 'zabbix', format: 'opsgenie', events: [], refusal });
  const snapshotAt = scenario.at('3:00').log.length;
  scenario.at('4:00').sends('close', 'private-disk').at('4:30').sends('close', 'private-disk');
  scenario.at('5:00').closesByHand('private-fan');
  scenario.at('6:00').sends('trigger', 'private-load', says('private load is high'));
  scenario
    .at('7:00')
    .sends('close', 'private-a', item)
    .at('7:30')
    .sends('close', 'private-a', item);
  scenario.at('8:00').reload(FILE.replace(/ {2}- \{name: grafana.*\n/, ''));
  scenario.at('20:00').sends('trigger', 'private-link', says('private link is down'));
  scenario.sends('acknowledge', 'private-load', { user: 'private-user' });
  return { scenario: scenario.at('30:00').sends('close', 'private-unknown'), snapshotAt };
}
