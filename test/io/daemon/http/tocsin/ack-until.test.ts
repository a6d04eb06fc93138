/** Acknowledging until a time of day through the link of a page. */

import { expect, it } from 'vitest';
import type { Config } from '../../../../../src/commands/config/config.ts';
import { ackUrlOf } from '../../../../../src/io/base/lib/ack-links.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { receiver, route } from '../../../../support/scenario-config.ts';
import { rotation } from '../../../../support/schedules.ts';
import { NOON, openHarness } from '../harness.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const iso = (at: number) => new Date(at).toISOString();
const schedule = (name: string, zone: string, person: string) => ({
  name,
  zone,
  rotations: [rotation({ people: [person], start: 0 })],
});

/** Opens a cluster in which step 1, which names `notify`, has paged ana. It is 12:00 UTC. */
async function paged(schedules: Config['schedules'] = [], notify = 'ana') {
  const model: Partial<Config> = {
    resolveTimeoutMs: 100 * HOUR,
    route: {
      ...route({ wait: '0s', interval: '1m', repeat: '2h' }),
      groupBy: [],
      escalation: 'ops',
    },
    receivers: [
      receiver('team'),
      ...['ana', 'ben'].map((name) => ({ ...receiver(name), isPerson: true as const })),
    ],
    schedules,
    escalations: [{ name: 'ops', steps: [{ notify: [notify], waitMs: 10 * MINUTE }] }],
  };
  const harness = await openHarness({}, model);
  harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
  const push = async (more = {}) => {
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'A' }, ...more }]);
    harness.node.decide();
  };
  const link = () => {
    const { state } = harness.node.view();
    const [id, row] = [...entries(state.notifications)]
      .filter(([, each]) => each.receiver === 'ana' && each.firing.length > 0)
      .reduce((a, b) => (a[1].decidedAt > b[1].decidedAt ? a : b));
    return ackUrlOf(state, '', id, row) ?? '';
  };
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  await push();
  return {
    harness,
    show: async () => (await harness.get(link())).text,
    submit: (fields: Record<string, string>) =>
      harness.request(link(), {
        method: 'POST',
        headers,
        body: new URLSearchParams(fields).toString(),
      }),
    acks: async () => (await harness.get('/tocsin/v1/acks')).json(),
    dip: async () => {
      harness.clock.advance(2 * MINUTE);
      await push({ endsAt: iso(harness.clock.now()) });
      harness.clock.advance(2 * MINUTE);
      await push();
    },
  };
}

const buttonsOf = (page: string) =>
  [...page.matchAll(/<button[^>]*>([^<]*)/g)].map(([, text = '']) => text.trim());
const morningOf = (page: string) => /name="until"\s+value="([^"]*)"/.exec(page)?.[1] ?? '';

const TOKYO = schedule('east', 'Asia/Tokyo', 'ana');
const HAWAII = schedule('west', 'Pacific/Honolulu', 'ana');
const OF_BEN = schedule('india', 'Asia/Kolkata', 'ben');

it.for([
  ['tomorrow (UTC)', 21, [], 'ana'],
  ['today (Pacific/Honolulu)', 7, [TOKYO, HAWAII], 'west'],
  ['tomorrow (Asia/Tokyo)', 12, [OF_BEN, TOKYO], 'ana'],
  ['tomorrow (Asia/Kolkata)', 15.5, [OF_BEN], 'ana'],
  ['tomorrow (UTC)', 21, [OF_BEN, schedule('east', 'Asia/Tokyo', 'ben')], 'ana'],
] as const)(
  'acknowledges until 09:00 %s, which is in %d hours',
  async ([when, hours, schedules, notify]) => {
    const { acks, show, submit } = await paged(schedules, notify);
    const page = await show();
    expect(buttonsOf(page).slice(0, 2)).toEqual([
      'Acknowledge as ana',
      `Acknowledge until 09:00 ${when}`,
    ]);
    expect(page).not.toContain('<script');
    await submit({ until: morningOf(page), duration: '1h', comment: 'known' });
    expect(await acks()).toMatchObject([{ comment: 'known', expiresAt: iso(NOON + hours * HOUR) }]);
  },
);

it('offers the times after a plain acknowledgement, and such an acknowledgement outlasts a dip', async () => {
  const { acks, dip, submit } = await paged();
  const { text } = await submit({});
  expect(morningOf(text)).toBe(iso(NOON + 21 * HOUR));
  const [, duration = ''] = /value="([^"]*)">until 07:00 tomorrow/.exec(text) ?? [];
  await submit({ duration });
  await dip();
  expect(await acks()).toMatchObject([{ author: 'ana', expiresAt: iso(NOON + 19 * HOUR) }]);
});

it.for([
  [iso(NOON - MINUTE), 'That time has passed'],
  ['9999-01-01T09:00:00Z', 'duration must be'],
  ['09:00', 'until must be a time with its zone'],
  [iso(NOON + DAY).replace('Z', ''), 'until must be a time with its zone'],
] as const)('refuses until=%s', async ([until, problem]) => {
  const { acks, submit } = await paged();
  const { status, text } = await submit({ until });
  expect([status, text]).toEqual([400, expect.stringContaining(problem)]);
  expect(await acks()).toEqual([]);
});

it.for([
  [true, [false, true, true]],
  [false, [false, false, false]],
] as const)(
  'with an acknowledgement: %s, offers 09:00 first after three returns: %j',
  async ([isAcknowledged, expected]) => {
    const { harness, dip, show, submit } = await paged();
    if (isAcknowledged) await submit({});
    for (const isFirst of expected) {
      await dip();
      expect(buttonsOf(await show())[0]).toContain(isFirst ? 'until 09:00' : 'as ana');
      expect((await harness.get('/tocsin/v1/alerts/details')).text.includes('keepsReturning')).toBe(
        isFirst,
      );
    }
  },
);

it('keeps the end of an acknowledgement when only its comment is changed', async () => {
  const { acks, harness, show, submit } = await paged();
  const selectedIn = (page: string) => /<option value="([^"]*)" selected/.exec(page)?.[1] ?? '';
  expect(selectedIn((await submit({})).text)).toBe('');
  const until = morningOf(await show());
  await submit({ until });
  harness.clock.advance(MINUTE);
  const page = await show();
  expect(page).toContain('until 09:00 tomorrow (unchanged)');
  expect(page).toMatch(/Acknowledged by \w+ until 09:00 tomorrow<\/h2>/);
  await submit({ comment: 'known', duration: selectedIn(page) });
  expect(await acks()).toMatchObject([{ comment: 'known', expiresAt: until }]);
});

it('lets Enter in the comment submit the chosen duration, also if 09:00 is offered first', async () => {
  const { dip, show, submit } = await paged();
  await submit({});
  await dip();
  await dip();
  const page = await show();
  expect(buttonsOf(page)[0]).toContain('until 09:00');
  // Enter presses the first submit button of the form.
  expect(/<button[^>]*>|<input type="submit"[^>]*>/.exec(page)?.[0]).toContain(
    'name="action" value="acknowledge"',
  );
});
