/** Jira gets fields that it takes, and one issue for a group although its search lags. */

import { describe, expect, test } from 'vitest';
import type { Delivery } from '../../../../src/io/base/ports/notifier.ts';
import { alert, notification } from './notifications.ts';
import { sendThrough } from './send-through.ts';
import type { Answer } from './sink.ts';

const CLOUD = 'https://a.atlassian.net/rest/api/2';
const RECEIPT = { id: '10007', key: 'OPS-7', project: 'OPS' };
const RESOLVED = notification({ alerts: [alert({ alertname: 'HighCpu' }, { resolved: true })] });

const json = (body: object, status = 200) => ({ status, body: JSON.stringify(body) });
const issue = (key: string) => ({ ...RECEIPT, fields: { status: { statusCategory: { key } } } });

/** A Jira whose search does not show the open issue OPS-7 yet. */
const LAGGING: Answer = ({ method, url }) => {
  if (url.includes('/search')) return json({ issues: [] });
  if (url.endsWith('/transitions')) return json({ transitions: [{ id: '5', name: 'Done' }] });
  return method === 'GET' ? json(issue('new')) : json(RECEIPT, 201);
};

async function send(keys: string, others: Partial<Delivery> = {}, answer = LAGGING, url = CLOUD) {
  const item = `{api_url: '${url}', project: OPS, ${keys}${keys === '' ? '' : ', '}issue_type: Bug}`;
  const { requests, result } = await sendThrough('jira', item, answer, others);
  const calls = requests.map((each) => `${each.method} ${/\/api\/([^?]*)/.exec(each.url)?.[1]}`);
  const { fields } = JSON.parse(requests.at(-1)?.body || '{}') as {
    readonly fields: Readonly<Record<string, unknown>>;
  };
  return { calls, fields, requests, result };
}

describe('an issue that the search does not show yet', () => {
  const SEARCH = 'POST 3/search/jql';

  test('is updated and closed by its receipt', async () => {
    const { receipt } = (await send('')).result;
    expect(receipt).toEqual(RECEIPT);
    const ended = await send('resolve_transition: Done', { receipt, notification: RESOLVED });
    expect(JSON.parse(ended.requests[0]?.body ?? '')).toMatchObject({ reconcileIssues: [10_007] });
    expect(ended.calls).toEqual([
      SEARCH,
      'GET 2/issue/OPS-7',
      'PUT 2/issue/OPS-7',
      'GET 2/issue/OPS-7/transitions',
      'POST 2/issue/OPS-7/transitions',
    ]);
    expect(ended.result).toMatchObject({ result: 'delivered', receipt });
  });

  test.each([
    ['deleted', json({}, 404)],
    ['closed', json(issue('done'))],
    ['about something else', json({ key: 'OPS-7', fields: { labels: ['other'] } })],
  ])('is replaced if it is %s', async (_, read) => {
    const answer: Answer = (request) => (request.method === 'GET' ? read : LAGGING(request));
    const { calls } = await send('', { receipt: RECEIPT }, answer);
    expect(calls).toEqual([SEARCH, 'GET 2/issue/OPS-7', 'POST 2/issue']);
  });

  test('is waited for after an unknown outcome, and then created', async () => {
    for (const about of [notification(), RESOLVED]) {
      const { calls, result } = await send('', { uncertainForMs: 29_000, notification: about });
      expect([calls, result.result]).toEqual([[SEARCH], 'retry']);
    }
    expect((await send('', { uncertainForMs: 30_000 })).calls).toEqual([SEARCH, 'POST 2/issue']);
  });

  test('may exist after a time-out of the gateway', async () => {
    const answer: Answer = (request) =>
      request.url.endsWith('/issue') ? json({}, 504) : LAGGING(request);
    expect((await send('', {}, answer)).result).toMatchObject({ result: 'unknown', status: 504 });
  });

  test('as closed does not take new alerts', async () => {
    const answer: Answer = () => json({ issues: [issue('done')] });
    expect((await send('', {}, answer)).calls).toEqual([SEARCH, 'POST 2/issue']);
  });
});

test('an expired token is a refusal, although the search succeeds', async () => {
  const headers = { 'x-seraph-loginreason': 'AUTHENTICATED_FAILED' };
  const answer: Answer = () => ({ ...json({ issues: [] }), headers });
  const { result } = await send('', { notification: RESOLVED }, answer);
  expect(result).toMatchObject({ result: 'rejected', detail: expect.stringContaining('token') });
});

test.each([
  ['https://api.atlassian.com/ex/jira/1/rest/api/2', ['POST 3/search/jql']],
  ['https://jira.example.com/rest/api/2', ['POST 2/search', 'POST 3/search/jql']],
])('Jira Cloud is recognised at %s', async (url, searches) => {
  const answer: Answer = (request) =>
    request.url.endsWith('/search') ? json({}, 410) : LAGGING(request);
  expect((await send('', {}, answer, url)).calls).toEqual([...searches, 'POST 2/issue']);
});

describe('the fields of an issue', () => {
  test.each([
    ['"a\\nb\\n"', 'a b'],
    ["'{{ .CommonLabels.none }}'", '[FIRING] HighCpu'],
    ['👍'.repeat(200), `${'👍'.repeat(127)}…`],
  ])('have a summary of one line and 255 UTF-16 units: %#', async (summary, expected) => {
    const { fields, result } = await send(`summary: ${summary}`);
    expect(fields['summary']).toBe(expected);
    expect(result.detail).toMatch(/^adjusted: .*summary/);
  });

  test('have labels of one word', async () => {
    const { fields } = await send(
      `labels: ['a b', '{{ .CommonLabels.none }}', ${'x'.repeat(300)}]`,
    );
    expect(fields['labels']).toEqual([
      expect.stringMatching(/^ALERT/),
      'a_b',
      `${'x'.repeat(254)}…`,
    ]);
  });

  test('lack a priority that the project refuses', async () => {
    const answer: Answer = (request) =>
      request.body.includes('"priority"')
        ? json({ errors: { priority: 'Specify a valid priority' } }, 400)
        : LAGGING(request);
    const { fields, result } = await send('priority: High', {}, answer);
    expect(fields).not.toHaveProperty('priority');
    expect(result).toMatchObject({ result: 'delivered', receipt: RECEIPT });
    expect(result.detail).toContain('priority left out');
  });
});

describe('a description for version 3 of the API', () => {
  const described = async (keys: string, others: Partial<Delivery> = {}) =>
    (await send(keys, others, LAGGING, 'https://a.atlassian.net/rest/api/3/')).fields[
      'description'
    ];
  const text = (words: string) => ({ type: 'text', text: words });
  const document = (...content: object[]) => ({
    type: 'doc',
    version: 1,
    content: [{ type: 'paragraph', content }],
  });

  test('is a document, also if the template gives plain text', async () => {
    const own = document({ ...text('a'), marks: [] });
    const lineBreak = { type: 'hardBreak' };
    expect(await described(`description: '${JSON.stringify(own)}'`)).toEqual(own);
    expect(await described('description: "a\\n\\n5"')).toEqual(
      document(text('a'), lineBreak, lineBreak, text('5')),
    );
    expect(await described("description: '5'")).toEqual(document(text('5')));
  });

  test.each([
    ['the default', ''],
    ['a document', `description: '${JSON.stringify(document(text('start '.repeat(6_000))))}'`],
  ])('stays one when it is cut, with every alert name: %s', async (_, keys) => {
    const alerts = Array.from({ length: 900 }, (_each, i) =>
      alert({ alertname: `Name${i % 9}`, pod: `p${i}` }),
    );
    const description = await described(keys, { notification: notification({ alerts }) });
    const whole = JSON.stringify(description);
    expect(description).toMatchObject({ type: 'doc', version: 1 });
    expect(whole.length).toBeLessThanOrEqual(32_767);
    expect(whole).toContain('Name8');
    expect(whole).not.toMatch(/"text":""|\\"doc/);
  });
});
