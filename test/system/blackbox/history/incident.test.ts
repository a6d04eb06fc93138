/** One incident of a running node, through its route and through `tocsin report ID`. */

import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import { incidentDocumentSchema } from '../../../../src/io/service/api/incident.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { inProcess } from '../in-process.ts';
import { configFile, scratch, start, tocsin, until } from '../program.ts';

it('a node serves an incident, names what is wrong with an id, and writes the report', async () => {
  const folder = await scratch();
  const config = await configFile(
    folder,
    'route: {receiver: team, group_by: [alertname]}\nreceivers: [{name: team}]\n',
  );
  const node = await start({ config, dataDir: `${folder}/n1` });
  const alerts = ['a', 'b', 'c'].map((host) => ({ labels: { alertname: 'Down', host } }));
  await node.post('/api/v2/alerts', alerts);
  const fingerprint = fingerprintOf({ alertname: 'Down', host: 'b' });
  const address = incidentAddress(Date.now(), fingerprint);
  const path = '/tocsin/v1/history/incidents/';

  const incident = incidentDocumentSchema.parse(await node.get(path + address));
  expect(incident).toMatchObject({
    title: 'Down on 3 hosts',
    firing: { length: 3 },
    timeline: [{ text: '3 alerts fired' }],
    unknown: [],
  });

  for (const [id, code] of [
    ['4%2F%001', 'incident-id-malformed'],
    [incidentAddress(Date.now(), '0'.repeat(16)), 'incident-unknown'],
    [incidentAddress(Date.parse('2020-01-01'), fingerprint), 'incident-not-recorded'],
  ]) {
    const answer = await fetch(node.url(path + id));
    expect([answer.status, await answer.json()]).toEqual([
      404,
      { code, detail: expect.any(String) },
    ]);
  }
  expect(await (await fetch(node.url(`${path}1`))).json()).toMatchObject({
    detail: expect.stringMatching(/^"1" is not the id of an incident/),
  });

  const url = node.url('');
  const { code, stdout } = await tocsin('report', `${url}/#/incidents/${address}`, '--url', url);
  expect({ code, stdout }).toEqual({
    code: 0,
    stdout: expect.stringContaining(`(<${url}/#/incidents/${incident.id}>)`),
  });
  expect(await tocsin('report', '412', '--url', url)).toMatchObject({ code: 2 });

  const [, command = ''] = /```sh\ntocsin (.*)\n```\n$/.exec(stdout) ?? [];
  expect(command).toContain(`--url '${url}'`);
  const words = command
    .replace('full-report.html', `${folder}/report.html`)
    .replaceAll("'", '')
    .split(' ');
  expect(await inProcess(...words)).toMatchObject({ code: 0 });
  expect(await readFile(`${folder}/report.html`, 'utf8')).toContain('Down on b');
});

it('the HTML report of an incident has its graph, from a node and from a directory', async () => {
  const folder = await scratch();
  const file = `route: {receiver: team}
receivers: [{name: team}]
checks: [{name: Hot, series: 'cpu.*', above: 90}]`;
  const node = await start({ config: await configFile(folder, file), dataDir: `${folder}/n1` });
  const observe = (line: string) =>
    fetch(node.url('/tocsin/v1/observations'), { method: 'POST', body: line });
  await until(async () => (await observe('cpu.<b> 95')).ok);
  const address = incidentAddress(
    Date.now(),
    fingerprintOf({ alertname: 'Hot', series: 'cpu.<b>' }),
  );
  await observe('cpu.<b> 20');
  const flags = ['-o', 'html', '--tz', 'Asia/Tokyo'];

  const served = await tocsin('report', address, ...flags, '--url', node.url(''));
  await node.kill('SIGTERM');
  const local = await inProcess('report', `${folder}/n1`, address, ...flags);

  for (const { stdout } of [served, local]) {
    expect(stdout).toMatch(
      /Asia\/Tokyo\. cpu\.&#60;b&#62;: from 20 to 95, last 20\. breach above 90/,
    );
    expect(stdout).not.toMatch(/<script|<b>| style=/);
    const style = /<style>(.*)<\/style>/s.exec(stdout)![1]!;
    expect(stdout).toContain(createHash('sha256').update(style).digest('base64'));
  }
});
