/** Runs Debian's Zabbix server with a PostgreSQL of its own, set up as the manual's recipe says. */

import { execFileSync } from 'node:child_process';
import { chownSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { freePort } from '../../../../../support/ports.ts';
import { scratch, until } from '../../../../../system/blackbox/program.ts';
import { ZABBIX_URL } from '../zabbix.ts';
import { startServer, UNPACKED } from './server.ts';

/** PostgreSQL refuses to run as root. This is the id of the user `nobody`. */
const NOBODY = 65_534;

/** The tables of Zabbix's initial data that the server needs. The other tables have templates, and a host that it would poll. */
const NEEDED_ROW =
  /^INSERT INTO (?:role|users|usrgrp|users_groups|hstgrp|config\w*|media_type\w*) /;

/** The host `db-1` has the item `load`, whose trigger fires above 5. An action sends problems and recoveries to the admin. */
const SITE = `
INSERT INTO globalmacro (globalmacroid, macro, value, description) VALUES (9, '{$ZABBIX.URL}', '${ZABBIX_URL}', '');
INSERT INTO hosts (hostid, host, name, description) VALUES (1, 'db-1', 'db-1', '');
INSERT INTO hosts_groups (hostgroupid, hostid, groupid) VALUES (1, 1, 2);
INSERT INTO items (itemid, hostid, type, value_type, name, key_) VALUES (1, 1, 2, 3, 'Load', 'load');
INSERT INTO item_rtdata (itemid) VALUES (1);
INSERT INTO triggers (triggerid, expression, description, priority) VALUES (22391, '{1}>5', 'Load is {ITEM.VALUE}', 5);
INSERT INTO functions (functionid, itemid, triggerid, name, parameter) VALUES (1, 1, 22391, 'last', '$');
INSERT INTO media (mediaid, userid, mediatypeid, sendto) SELECT 1, 1, mediatypeid, 'tocsin' FROM media_type WHERE name = 'Opsgenie';
INSERT INTO actions (actionid, name, eventsource) VALUES (1, 'Tocsin', 0);
INSERT INTO operations (operationid, actionid, operationtype, recovery) VALUES (1, 1, 0, 0), (2, 1, 0, 1);
INSERT INTO opmessage (operationid, default_msg) VALUES (1, 1), (2, 1);
INSERT INTO opmessage_usr (opmessage_usrid, operationid, userid) VALUES (1, 1, 1), (2, 2, 1);`;

/** The kinds of process that poll other machines. The test needs none of them. */
const POLLERS = [
  'Pollers',
  'PollersUnreachable',
  'Pingers',
  'Discoverers',
  'HTTPPollers',
  'ProxyPollers',
  'ODBCPollers',
];

export interface Zabbix {
  /** Sends values of the item in one request, each with its age in seconds. */
  send(...values: readonly (readonly [value: number, ageSeconds: number])[]): Promise<void>;
  /** Waits until Zabbix has delivered this many messages in all. */
  delivered(count: number): Promise<void>;
  /** Returns the rows of a query, one in each line. */
  query(sql: string): string;
}

/** `parameters` replace the parameters of the media type Opsgenie. */
export async function startZabbix(parameters: Readonly<Record<string, string>>): Promise<Zabbix> {
  const folder = await scratch();
  const port = await freePort();
  const query = await startDatabase(folder);
  const shipped = (name: string): string =>
    gunzipSync(readFileSync(`${UNPACKED}/usr/share/zabbix-server-pgsql/${name}.sql.gz`)).toString();
  const rows = shipped('data')
    .split(/^(?=INSERT INTO )/m)
    .filter((row) => NEEDED_ROW.test(row));
  const updates = Object.entries(parameters).map(
    ([name, value]) =>
      `UPDATE media_type_param p SET value = '${value}' FROM media_type t WHERE t.mediatypeid = p.mediatypeid AND t.name = 'Opsgenie' AND p.name = '${name}';`,
  );
  query([shipped('schema'), ...rows, SITE, ...updates].join('\n'));
  const settings = [
    'LogType=console',
    'AllowRoot=1',
    'ListenIP=127.0.0.1',
    `ListenPort=${port}`,
    `PidFile=${folder}/pid`,
    `SocketDir=${folder}`,
    `DBHost=${folder}`,
    'DBName=postgres',
    'DBUser=zabbix',
    'StartTrappers=1',
    'StartDBSyncers=1',
    ...POLLERS.map((name) => `Start${name}=0`),
  ];
  writeFileSync(`${folder}/zabbix.conf`, `${settings.join('\n')}\n`);
  const server = startServer('zabbix_server', ['-f', '-c', `${folder}/zabbix.conf`]);
  await until(() => server.output().includes('started [trapper'));
  return {
    query,
    async send(...values): Promise<void> {
      const now = Math.floor(Date.now() / 1_000);
      const data = values.map(([value, age], ns) => ({
        host: 'db-1',
        key: 'load',
        value: `${value}`,
        clock: now - age,
        ns,
      }));
      const body = Buffer.from(JSON.stringify({ request: 'sender data', data }));
      const header = Buffer.from('ZBXD\u0001'.padEnd(13, '\0'));
      header.writeUInt32LE(body.length, 5);
      const socket = connect(port, '127.0.0.1');
      socket.write(Buffer.concat([header, body]));
      const answer = await text(socket);
      if (!answer.includes('failed: 0')) throw new Error(answer);
    },
    delivered: (count) =>
      until(async () => Number(query('SELECT count(*) FROM alerts WHERE status = 1')) >= count),
  };
}

/** Starts PostgreSQL with a socket in `folder`, and returns a function that runs SQL. */
async function startDatabase(folder: string): Promise<(sql: string) => string> {
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(folder, NOBODY, NOBODY);
  const options = { cwd: folder, ...(isRoot && { uid: NOBODY, gid: NOBODY }) };
  const data = ['-D', `${folder}/data`];
  execFileSync(
    'initdb',
    [...data, '-U', 'zabbix', '-A', 'trust', '-E', 'UTF8', '--no-locale', '--no-sync'],
    options,
  );
  const server = startServer('postgres', [...data, '-F', '-h', '', '-k', folder], options);
  await until(() => server.output().includes('ready to accept connections'));
  const args = ['-h', folder, '-U', 'zabbix', '-XqAt', '-v', 'ON_ERROR_STOP=1', 'postgres'];
  return (input) => execFileSync('psql', args, { input, encoding: 'utf8' }).trim();
}
