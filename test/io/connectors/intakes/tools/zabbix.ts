/**
 * Runs Zabbix's own scripts for Opsgenie and PagerDuty under `zabbix_js`, as a Zabbix server runs them for an event. Only
 * `test:senders` runs them; the other suites replay their recorded requests.
 *
 * The scripts, their parameters and their message templates come from Debian's package. They are under Zabbix's licence,
 * so the repository has no copy.
 */

import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { command, scratch, type Daemon } from '../../../../system/blackbox/program.ts';
import { fromSender } from './recorded-senders.ts';

const DATA = path.resolve(
  import.meta.dirname,
  '../../../../../node_modules/.cache/debian-tools/zabbix_js/usr/share/zabbix-server-pgsql/data.sql.gz',
);
const PAGERDUTY_URL = 'https://events.pagerduty.com/v2/enqueue';
/** The address of Zabbix's web interface. It appears only in links, and nothing requests it. */
export const ZABBIX_URL = 'https://zabbix.example.com';

export type MediaType = 'Opsgenie' | 'PagerDuty';
type Texts = Readonly<Record<string, string>>;

/** The macros of one problem, with the values that the server gives them when the problem begins. */
const PROBLEM: Texts = {
  '{$ZABBIX.URL}': ZABBIX_URL,
  '{EVENT.ID}': '4711',
  '{EVENT.SOURCE}': '0',
  '{EVENT.VALUE}': '1',
  '{EVENT.NAME}': 'MySQL: Service is down',
  '{EVENT.NSEVERITY}': '4',
  '{EVENT.SEVERITY}': 'High',
  '{EVENT.OPDATA}': 'Down (0)',
  '{EVENT.DATE}': '2027.01.05',
  '{EVENT.TIME}': '03:00:00',
  '{EVENT.TAGS}': 'class:database, scope:availability',
  '{EVENT.TAGSJSON}': '[{"tag":"class","value":"database"},{"tag":"scope","value":"availability"}]',
  '{EVENT.ACK.STATUS}': 'No',
  '{EVENT.UPDATE.STATUS}': '0',
  '{HOST.NAME}': 'db-1',
  '{HOST.IP}': '192.0.2.7',
  '{TRIGGER.ID}': '22391',
  '{TRIGGER.DESCRIPTION}': '',
  '{TRIGGER.URL}': '',
};

const UPDATE: Texts = { '{EVENT.UPDATE.STATUS}': '1', '{USER.FULLNAME}': 'Mia Chen (mia)' };

/** For each step in the life of a problem: the column `recovery` of its message template, and the macros that change. */
const STEPS = {
  problem: ['0', {}],
  recovery: ['1', { '{EVENT.VALUE}': '0' }],
  acknowledgement: [
    '2',
    { ...UPDATE, '{EVENT.UPDATE.ACTION}': 'acknowledged', '{EVENT.ACK.STATUS}': 'Yes' },
  ],
  unacknowledgement: ['2', { ...UPDATE, '{EVENT.UPDATE.ACTION}': 'unacknowledged' }],
  comment: [
    '2',
    { ...UPDATE, '{EVENT.UPDATE.ACTION}': 'commented', '{EVENT.UPDATE.MESSAGE}': 'Looking' },
  ],
} as const satisfies Record<string, readonly [string, Texts]>;

/**
 * Sends one step of the problem to a node, and returns what the script gives back to Zabbix. Throws the script's error
 * if the script fails. `macros` replace macros of the problem.
 */
export async function sendFromZabbix(
  media: MediaType,
  to: { readonly node: Daemon; readonly key: string },
  step: keyof typeof STEPS,
  macros: Texts = {},
): Promise<string> {
  const action = `the script for ${media} sends: ${step} ${JSON.stringify(macros)}`;
  const { code, output } = await fromSender(to.node, action, (url) =>
    runScript(media, { url, key: to.key }, step, macros),
  );
  if (code !== 0) throw new Error(output);
  return output;
}

async function runScript(
  media: MediaType,
  to: { readonly url: string; readonly key: string },
  step: keyof typeof STEPS,
  macros: Texts,
): Promise<{ readonly code: number | null; readonly output: string }> {
  const { mediatypeid, script = '' } =
    rowsOf('media_type').find(({ name }) => name === media) ?? {};
  const own = (table: string) => rowsOf(table).filter((row) => row['mediatypeid'] === mediatypeid);
  const [recovery, changed] = STEPS[step];
  const event = { ...PROBLEM, ...changed, ...macros };
  const { subject = '', message = '' } =
    own('media_type_message').find(
      (row) => row['eventsource'] === '0' && row['recovery'] === recovery,
    ) ?? {};
  const all = {
    ...event,
    '{ALERT.SUBJECT}': expand(subject, event),
    '{ALERT.MESSAGE}': expand(message, event),
  };
  const defaults = own('media_type_param').map(({ name, value = '' }) => [
    name,
    expand(value, all),
  ]);
  const settings =
    media === 'PagerDuty'
      ? { token: to.key }
      : {
          opsgenie_api: `${to.url}/in/opsgenie/v2/alerts`,
          opsgenie_web: to.url,
          opsgenie_token: to.key,
        };
  const file = `${await scratch()}/script.js`;
  await writeFile(file, media === 'PagerDuty' ? pointedAt(to.url, script) : script);
  const input = JSON.stringify({ ...Object.fromEntries(defaults), ...settings });
  const { code, stdout, stderr } = await command('zabbix_js', '-s', file, '-p', input, '-t', '60');
  return { code, output: `${stdout}${code === 0 ? '' : stderr}`.trim() };
}

/** Returns PagerDuty's script with the URL of a node. Throws unless that URL is then the only URL in the script. */
export function pointedAt(nodeUrl: string, script: string): string {
  const url = `${nodeUrl}/in/pagerduty/v2/enqueue`;
  const changed = script.replaceAll(PAGERDUTY_URL, url);
  const urls = changed.match(/https?:\/\/[^\s'"]*/g) ?? [];
  if (urls.length === 0 || urls.some((each) => each !== url))
    throw new Error(`the script was not run, because its URLs are [${urls.join(', ')}]`);
  return changed;
}

/** Replaces the macros that have a value. Like the server, it leaves the other macros as they are. */
function expand(text: string, macros: Texts): string {
  return text.replaceAll(/\{[$\w.]+\}/g, (macro) => macros[macro] ?? macro);
}

let sql: string | undefined;

/** Returns the rows that the package inserts into a table whose values are all strings. */
function rowsOf(table: string): readonly Texts[] {
  sql ??= gunzipSync(readFileSync(DATA)).toString('utf8');
  const literal = `E?'[^']*(?:''[^']*)*'`;
  const insert = `^INSERT INTO ${table} \\((.*?)\\) values \\((${literal}(?:,${literal})*)\\);`;
  return [...sql.matchAll(new RegExp(insert, 'gm'))].map(([, columns = '', values = '']) => {
    const texts = (values.match(new RegExp(literal, 'g')) ?? []).map(unquote);
    return Object.fromEntries(columns.split(',').map((column, i) => [column, texts[i] ?? '']));
  });
}

/** Reads a string of PostgreSQL. In the form `E'…'`, the package escapes only backslashes. */
function unquote(literal: string): string {
  const text = literal.slice(literal.indexOf("'") + 1, -1).replaceAll("''", "'");
  return literal.startsWith('E') ? text.replaceAll('\\\\', '\\') : text;
}
