/** One incident of a running node, through its route and through `tocsin report ID`. */

import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import { incidentDocumentSchema } from '../../../../src/io/service/api/incident.ts';
import { PROBLEM_JSON } from '../../../../src/io/service/api/problems.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { inProcess } from '../in-process.ts';
import { configFile, scratch, start, tocsin } from '../program.ts';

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
    const answer = await fetch(node.url(path + id), { headers: { Accept: PROBLEM_JSON } });
    expect([answer.status, await answer.json()]).toEqual([
      404,
      { code, detail: expect.any(String) },
    ]);
  }
  expect(await (await fetch(node.url(`${path}1`))).json()).toMatch(
    /^"1" is not the id of an incident/,
  );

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
