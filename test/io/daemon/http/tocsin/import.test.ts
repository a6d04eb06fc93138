/** `POST /tocsin/v1/import` accepts the parts that the command line sends. */

import { describe, expect, it } from 'vitest';
import { partsOf } from '../../../../../src/io/cli/client/import-parts.ts';
import type { ImportRequest } from '../../../../../src/io/service/api/import.ts';
import { NOON, openHarness } from '../harness.ts';

const PATH = '/tocsin/v1/import';
const LATER = NOON + 3_600_000;

const silence = (i: number) => ({
  id: `silence-${i}`,
  matchers: [{ name: 'host', value: `h${i}`, isRegex: false, isEqual: true }],
  startsAt: new Date(NOON).toISOString(),
  endsAt: new Date(LATER).toISOString(),
  createdBy: 'ann',
  comment: 'planned',
});

const notification = (i: number, alerts: number) => ({
  group: `{}:{team="${i}"}`,
  receiver: 'team',
  integration: 'webhook',
  index: 0,
  at: NOON,
  expiresAt: LATER,
  firing: Array.from({ length: alerts }, (_, alert) => String(alert).padStart(16, '0')),
  resolved: [],
});

async function answersTo(request: ImportRequest): Promise<readonly unknown[]> {
  const harness = await openHarness();
  const answers: unknown[] = [];
  for (const part of partsOf(request)) answers.push((await harness.post(PATH, part)).json());
  return answers;
}

describe('an import', () => {
  it('takes full parts of silences and of groups', async () => {
    const silences = Array.from({ length: 200 }, (_, i) => silence(i));
    const notifications = Array.from({ length: 200 }, (_, i) => notification(i, 3));
    const answers = await answersTo({ silences, notifications });
    expect(answers).toMatchObject([{ silences: 200 }, { groups: 200 }]);
  });

  it('takes groups that are too large for one request together', async () => {
    const notifications = Array.from({ length: 12 }, (_, i) => notification(i, 5_000));
    const answers = (await answersTo({ silences: [], notifications })) as { groups: number }[];
    expect(answers.reduce((sum, { groups }) => sum + groups, 0)).toBe(12);
  });

  it('takes a group of thousands of alerts', async () => {
    const answers = await answersTo({ silences: [], notifications: [notification(0, 5_000)] });
    expect(answers).toMatchObject([{ groups: 1 }]);
  });

  it('keeps the times of a silence', async () => {
    const harness = await openHarness();
    const times = { startsAt: '2020-01-02T03:04:05.678Z', updatedAt: '2021-01-01T00:00:00.000Z' };
    const theirs = { startsAt: '2020-01-02T03:04:05.678Z', updatedAt: '2021-01-01T00:00:00Z' };
    await harness.post(PATH, { silences: [{ ...silence(0), ...theirs }] });
    const shown = (await harness.get('/api/v2/silence/silence-0')).json() as object;
    expect(shown).toMatchObject({ ...times, status: { state: 'active' } });
    // An edit that repeats the start keeps the id.
    const edited = await harness.post('/api/v2/silences', { ...shown, comment: 'longer' });
    expect(edited.json()).toEqual({ silenceID: 'silence-0' });
  });

  it('names the first item that is malformed', async () => {
    const harness = await openHarness();
    const notifications = [notification(0, 1), { ...notification(1, 0), firing: ['x', 'y'] }];
    const answer = await harness.post(PATH, { notifications });
    expect(answer.status).toBe(400);
    expect(answer.jsonOrDetail()).toBe('notifications.1.firing.0: must be 16 hexadecimal digits');
  });
});
