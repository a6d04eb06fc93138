/**
 * Runs inside the network of a packaged node: sends it input, receives its webhook, and prints what it saw.
 * With the argument `carbon` it also sends a reading; with `KEY CERTIFICATE` at the end it receives over TLS.
 */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';

const NODE = 'http://127.0.0.1:9093';
const hasCarbon = process.argv.includes('carbon');
const [key, cert] = process.argv
  .filter((arg) => arg.endsWith('.pem'))
  .map((name) => readFileSync(name));
// A node that never notifies must not leave this process behind.
void setTimeout(100_000).then(() => process.exit(1));

const notified = new Set();
const server = key === undefined ? http.createServer() : https.createServer({ key, cert });
server.on('request', (request, response) => {
  void request.toArray().then((chunks) => {
    notified.add(JSON.parse(chunks.join('')).groupLabels.alertname);
    response.end();
  });
});
await once(server.listen(9095, '127.0.0.1'), 'listening');

while (!(await fetch(`${NODE}/-/ready`)).ok) await setTimeout(50);
const body = JSON.stringify([{ labels: { alertname: 'Down' } }]);
await fetch(`${NODE}/api/v2/alerts`, { method: 'POST', body });
if (hasCarbon) connect(2003, '127.0.0.1').end('servers.web1.cpu 97\n');
while (notified.size < (hasCarbon ? 2 : 1)) await setTimeout(50);

const text = async (route) => (await fetch(`${NODE}/${route}`)).text();
const [, script] = /src="\.\/(ui\/assets\/[^"]+)"/.exec(await text(''));
const client = path.join(import.meta.dirname, '../../../dist/io/bundle/main.js');
const seen = {
  notified: ['Down', 'HighCpu'].filter((name) => notified.has(name)),
  script: (await fetch(`${NODE}/${script}`)).status,
  history: execFileSync(process.execPath, [client, 'replay', '--url', NODE], { encoding: 'utf8' }),
  build: /^tocsin_build_info.*/m.exec(await text('metrics'))[0],
};
process.stdout.write(JSON.stringify(seen), () => process.exit(0));
