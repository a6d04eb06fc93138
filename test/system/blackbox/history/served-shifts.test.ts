/** On the real program, saving a schedule does not change who was on call before. */

import path from 'node:path';
import { expect, it } from 'vitest';
import type { ListedShift, OnCallAnswer } from '../../../../src/io/service/api/schedules.ts';
import { inProcess } from '../in-process.ts';
import { configFile, isReady, scratch, start, until } from '../program.ts';

const person = (name: string): string =>
  `{name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:1/${name}'}]}`;
const scheduleOf = (name: string) => ({
  rotations: [{ people: [name], start: '2020-01-06T09:00', shift: '1w' }],
});

it('the API, the command line and the calendar keep the shifts of a rotation that was dropped', async () => {
  const folder = await scratch();
  const config = await configFile(
    folder,
    `{route: {receiver: team}, receivers: [{name: team}], people: [${person('ana')}, ${person('ben')}]}`,
  );
  const node = await start({ config, dataDir: path.join(folder, 'data') });
  await until(() => isReady(node));
  const now = async () => ((await node.get('/tocsin/v1/on-call')) as OnCallAnswer).now;
  const oncall = (...args: readonly string[]) =>
    inProcess('oncall', ...args, '--url', node.url(''), '-o', 'csv');
  await node.define('definitions/schedules/primary', scheduleOf('ana'));
  const then = await now();
  await until(async () => (await now()) > then);

  const url = node.url('/tocsin/v1/definitions/schedules/primary');
  const headers = { 'Content-Type': 'application/json' };
  const body = JSON.stringify(scheduleOf('ben'));
  expect((await fetch(url, { method: 'PUT', headers, body })).status).toBe(200);

  const from = new Date(Date.parse(then) - 86_400_000).toISOString();
  const shifts = (await node.get(
    `/tocsin/v1/schedules/primary/shifts?from=${from}`,
  )) as ListedShift[];
  expect(shifts).toMatchObject([
    { people: [], unknown: true, startsAt: from },
    { people: [], noSchedule: true },
    { people: ['ana'] },
    { people: ['ben'] },
  ]);
  expect(shifts.slice(1).map((it) => it.startsAt)).toEqual(
    shifts.slice(0, -1).map((it) => it.endsAt),
  );
  const { stdout } = await oncall('shifts', 'primary', '--from', from);
  expect(stdout).toMatch(/\(unknown\)[^]*\(no schedule\)[^]*ana[^]*ben/);
  expect((await oncall('who', '--at', then)).stdout).toContain(`primary,ana,${shifts[2]?.endsAt}`);
  expect(await oncall('who', '--at', from)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('it is not known who was on call'),
  });
  const feed = await (await fetch(node.url('/tocsin/v1/schedules/primary/calendar.ics'))).text();
  expect(feed.match(/SUMMARY:\w+/g)).toEqual(['SUMMARY:ana', 'SUMMARY:ben']);

  expect((await fetch(url, { method: 'DELETE' })).ok).toBe(true);
  expect((await oncall('who', 'primary', '--at', then)).stdout).toContain('primary,ana');
});
