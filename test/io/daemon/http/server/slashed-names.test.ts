/** Names and aliases with slashes work behind a proxy that decodes and merges the slashes of a path, as nginx does. */

import { expect, it } from 'vitest';
import { openHarness } from '../harness.ts';
import { ALERTS, genie, open, openIds } from '../intakes/harness.ts';

/** Returns the path with the name in place of `NAME`, as it leaves the proxy. */
const proxied = (path: string, name: string): string =>
  path.replace('NAME', encodeURIComponent(name).replaceAll('%2F', '/')).replaceAll(/\/+/g, '/');

async function harnessWithSchedules(...names: readonly string[]) {
  const harness = await openHarness();
  const put = (path: string, body: object) =>
    harness.request(`/tocsin/v1/definitions/${path}`, {
      method: 'PUT',
      body: JSON.stringify(body),
    });
  await put('people/ana', { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] });
  for (const name of names) {
    const answer = await put(`schedules/${encodeURIComponent(name)}`, SCHEDULE);
    expect(answer.status).toBe(201);
  }
  return harness;
}

const SCHEDULE = {
  location: 'UTC',
  rotations: [{ people: ['ana'], start: '2024-01-01T09:00', shift: '1w' }],
};

it.each(['Support 24/7', 'https://shop/', '/var/log', 'a/shifts', '50%/ü?'])(
  'serves the schedule %s',
  async (name) => {
    const harness = await harnessWithSchedules(name);
    const at = (path: string): string => proxied(`/tocsin/v1/${path}`, name);
    expect((await harness.get(at('schedules/NAME/shifts'))).text).toContain('ana');
    expect((await harness.get(at('schedules/NAME/calendar.ics'))).status).toBe(200);
    const override = { person: 'ana', author: 'ana', endsAt: '2024-03-06T00:00:00Z' };
    const posted = await harness.post(at('schedules/NAME/overrides'), override);
    expect(posted.status).toBeLessThan(300);
    const { id } = posted.json() as { id: string };
    const remove = async (path: string) =>
      (await harness.request(at(path), { method: 'DELETE' })).status;
    expect(await remove(`schedules/NAME/overrides/${id}`)).toBe(200);
    expect((await harness.get(at('definitions/schedules/NAME'))).json()).toMatchObject({ name });
    expect((await harness.get(at('definitions/schedules/NAME/dependents'))).status).toBe(200);
    expect(await remove('definitions/schedules/NAME')).toBe(200);
  },
);

it('creates a definition with a slash, and asks the history with the slash escaped', async () => {
  const harness = await harnessWithSchedules();
  const init = { method: 'PUT', body: JSON.stringify(SCHEDULE) };
  const path = '/tocsin/v1/definitions/schedules';
  expect((await harness.request(`${path}/ü%2024/7`, init)).json()).toMatchObject({
    name: 'ü 24/7',
  });
  expect((await harness.request(`${path}/mistyped/`, init)).status).toBe(404);
  harness.askHistory = ({ url }) => Promise.resolve({ ok: false, status: 503, message: url });
  const past = await harness.get('/tocsin/v1/schedules/ü%2024/7/shifts?at=1');
  expect(past.jsonOrDetail()).toBe('/tocsin/v1/schedules/%C3%BC%2024%2F7/shifts?at=1');
});

it('removes no definition whose name only resembles the name in the path', async () => {
  const harness = await harnessWithSchedules('/var', 'a//b', '/a/b');
  for (const name of ['var', 'a/b']) {
    const path = `/tocsin/v1/definitions/schedules/${name}`;
    expect((await harness.request(path, { method: 'DELETE' })).status).toBe(404);
  }
});

it.each(['/var/log', 'https://shop/', 'a//b'])('closes the alias %s', async (alias) => {
  const harness = await open();
  for (const each of [alias, 'other/']) await genie(harness, ALERTS, { message: 'm', alias: each });
  await genie(harness, proxied(`${ALERTS}/NAME/close`, alias));
  expect(openIds(harness)).toEqual(['other/']);
});

it('closes the alert with exactly the alias, and none of several that resemble it', async () => {
  const harness = await open();
  for (const alias of ['a/b', '/a/b', 'a//b'])
    await genie(harness, ALERTS, { message: 'm', alias });
  for (const _ of ['exact', 'ambiguous']) await genie(harness, `${ALERTS}/a/b/close`);
  expect(openIds(harness)).toEqual(['/a/b', 'a//b']);
});

it.each([
  ['a', 'a/'],
  ['data', '/data'],
  ['shop%2Fcart', 'shop/cart/'],
])('a close of %s, which shows no sign of a proxy, leaves %s open', async (other, alias) => {
  const harness = await open();
  await genie(harness, ALERTS, { message: 'm', alias });
  await genie(harness, `${ALERTS}/${other}/close`);
  expect(openIds(harness)).toEqual([alias]);
});
