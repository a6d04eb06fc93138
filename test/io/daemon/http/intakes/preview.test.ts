/** The last body of an intake, and the preview of what an intake reads from a body. */

import { describe, expect, it } from 'vitest';
import {
  LAST_BODY_LIMITS,
  LastBodies,
} from '../../../../../src/io/daemon/http/intakes/last-bodies.ts';
import type { IntakePreview, LastBodyAnswer } from '../../../../../src/io/service/api/intakes.ts';
import { KEY } from '../../../connectors/intakes/fixtures.ts';
import type { ApiHarness } from '../harness.ts';
import { ENQUEUE, open, openIds, pagerDutyEvent, WEBHOOK } from './harness.ts';

const PREVIEW = '/tocsin/v1/intakes/zabbix/preview';

async function lastBody(harness: ApiHarness): Promise<LastBodyAnswer['last']> {
  return ((await harness.get('/tocsin/v1/intakes/zabbix/last-body')).json() as LastBodyAnswer).last;
}

describe('the last body', () => {
  it('is null at first, and then has no key in any spelling', async () => {
    const harness = await open();
    expect(await lastBody(harness)).toBeNull();
    const escaped = KEY.replace('0', '\\u0030');
    await harness.post(WEBHOOK, `{"${KEY}": "${escaped}", "at": "/in/${encodeURIComponent(KEY)}"}`);
    expect(await lastBody(harness)).toMatchObject({
      route: 'webhook',
      text: '{"<key>":"<key>","at":"/in/<key>"}',
      truncated: false,
    });
    await harness.post(ENQUEUE, pagerDutyEvent('trigger'));
    expect((await lastBody(harness))?.text).toContain('"routing_key":"<key>"');
  });

  it('is kept even if it is not JSON', async () => {
    const harness = await open();
    await harness.post(WEBHOOK, `host db1, key ${KEY}`);
    expect((await lastBody(harness))?.text).toBe('host db1, key <key>');
  });

  it('shows a form as JSON, without the key', async () => {
    const harness = await open();
    await harness.post(WEBHOOK, `host=db1&key=${KEY}`);
    expect((await lastBody(harness))?.text).toBe('{"host":"db1","key":"<key>"}');
  });

  it('is cut without leaving a part of the key', async () => {
    const harness = await open();
    await harness.post(WEBHOOK, { a: 'x'.repeat(LAST_BODY_LIMITS.length - 30) + KEY });
    const last = await lastBody(harness);
    expect([last?.truncated, last?.text.includes('0123')]).toEqual([true, false]);
    expect((await harness.post(PREVIEW, {})).status).toBe(409);
  });

  it('is dropped when newer bodies of other intakes need its memory', () => {
    const bodies = new LastBodies();
    const body = { ok: true, value: 'x'.repeat(LAST_BODY_LIMITS.length - 2) } as const;
    const fitting = LAST_BODY_LIMITS.totalLength / LAST_BODY_LIMITS.length;
    for (let i = 0; i <= fitting; i++)
      bodies.keep({ keyHash: String(i) }, KEY, body, { at: 0, route: 'webhook' });
    expect(['0', '1'].map((keyHash) => bodies.of({ keyHash }) !== undefined)).toEqual([
      false,
      true,
    ]);
  });
});

describe('the preview', () => {
  it('reads the last body with the stored intake, and changes nothing', async () => {
    const harness = await open();
    expect((await harness.post(PREVIEW, {})).status).toBe(409);
    await harness.post(ENQUEUE, pagerDutyEvent('trigger'));
    expect((await harness.post(PREVIEW, {})).json()).toMatchObject({
      format: 'pagerduty',
      events: [{ action: 'trigger', hasNewId: true, annotations: { summary: 'Disk full' } }],
    });
    expect(openIds(harness)).toHaveLength(1);
  });

  it('reads a given body with a draft, and says which template fails', async () => {
    const harness = await open();
    const definition = {
      key: 'another-key-of-an-intake',
      labels: { host: '{{ .host }}', age: '{{ humanizeDuration .host }}' },
      mapping: { id: '{{ .id }}', summary: '{{ .host }} is down' },
    };
    const body = '{"id": 9007199254740993, "host": "db1"}';
    const answer = await harness.post('/tocsin/v1/intakes/draft/preview', { definition, body });
    expect(answer.json() as IntakePreview).toMatchObject({
      format: 'mapping',
      refusal: null,
      events: [{ id: '9007199254740993', labels: { host: 'db1', intake: 'draft' } }],
      failures: [
        { template: 'labels.age', message: expect.stringContaining('no number') as string },
      ],
    });
  });

  it('says why a body would be refused, and refuses an invalid draft', async () => {
    const harness = await open();
    const { json } = await harness.post(PREVIEW, { body: '{' });
    expect((json() as IntakePreview).refusal).toContain('not JSON');
    const definition = { key: 'another-key-of-an-intake', mapping: { id: '{{' } };
    expect((await harness.post('/tocsin/v1/intakes/draft/preview', { definition })).status).toBe(
      400,
    );
    expect((await harness.post('/tocsin/v1/intakes/other/preview', {})).status).toBe(404);
  });
});
