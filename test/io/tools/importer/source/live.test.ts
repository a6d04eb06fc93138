/** Fetching from a vendor: addresses, paging, pace, failures, and what is saved. The reader here only lists users. */

import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { fetchResponses } from '../../../../../src/io/tools/importer/source/live.ts';
import { readSaved } from '../../../../../src/io/tools/importer/source/saved.ts';
import { ImportFailure, type Vendor } from '../../../../../src/io/tools/importer/vendor.ts';
import { scratch } from '../../../../system/blackbox/program.ts';
import { textBelow } from '../support/files.ts';
import { virtualAccess } from '../support/read-from.ts';
import { serveVendor, type Mock, type MockAnswer } from '../support/vendor-server.ts';

const NOW = Date.parse('2027-01-05T09:30:45.678Z');
const MINUTE_MS = 60_000;
const TOKEN = 'u+0123456789abcdef/XY';
const IDS = ['a', 'b', 'c', 'd', 'e', 'f'];

const pageSchema = z.object({ ids: z.array(z.string()), next: z.string().nullable() });
const userSchema = z.object({ name: z.string(), key: z.string().optional() });

const VENDOR: Vendor = {
  name: 'oncall',
  title: 'Acme',
  urlHint: 'The address is on the page Settings.',
  tokenHint: 'Create a token that can read.',
  requestsPerMinute: 100,
  headers: (token) => ({ Authorization: token }),
  read: async (source) => {
    let page = await source.get(pageSchema, '/api/v1/users');
    const ids = [...page.ids];
    while (page.next !== null) {
      page = await source.get(pageSchema, page.next);
      ids.push(...page.ids);
    }
    const since = new Date(source.year.from).toISOString();
    const people = await source.each('Reading users', ids, async (id) => {
      const user = await source.get(userSchema, `/api/v1/users/${id}`, { since });
      return { id, name: user.name, login: user.key ?? 'no key', email: null, rules: [] };
    });
    const extra = await source.getIfAllowed(z.object({}), '/api/v1/extra');
    const notes =
      extra === null ? [{ level: 'dropped', text: 'No extra.', subject: null } as const] : [];
    return { people, schedules: [], policies: [], heartbeats: [], intakes: [], notes };
  },
};

/** The API below `prefix`. Its links to next pages begin with `linkBase`. */
function api(prefix = '', linkBase?: string): Mock {
  return ({ headers, origin, path: asked, query }) => {
    if (headers.authorization !== TOKEN) return { status: 401, body: { detail: 'Invalid token.' } };
    if (!asked.startsWith(`${prefix}/api/v1/`)) return { status: 404, body: '<h1>Not found</h1>' };
    const [list, id] = asked.slice(`${prefix}/api/v1/`.length).split('/');
    if (list !== 'users') return { status: 402, body: { detail: 'Not in your plan.' } };
    if (id) return { status: 200, body: { id, name: id.toUpperCase() } };
    const page = Number(query.get('page') ?? 0);
    const next = page < 2 ? `${linkBase ?? origin + prefix}/api/v1/users/?page=${page + 1}` : null;
    return { status: 200, body: { ids: IDS.slice(2 * page, 2 * page + 2), next } };
  };
}

/** The API, but the first requests for the user `c` get `answers`. */
function withSetbacks(...answers: readonly MockAnswer[]): Mock {
  const left = [...answers];
  return (request) => (request.path.endsWith('/c') ? left.shift() : undefined) ?? api()(request);
}

function always(answer: MockAnswer): Mock {
  return withSetbacks(...Array.from({ length: 100 }, () => answer));
}

async function scene(first: Mock, vendor = VENDOR) {
  let mock = first;
  const server = await serveVendor((request) => mock(request));
  onTestFinished(() => server.close());
  const folder = await scratch();
  const fetch = async ({ now = NOW, token = TOKEN, url = server.url } = {}) => {
    const access = virtualAccess(vendor, url, token, now);
    const before = server.requests.length;
    const failure = await fetchResponses(access, folder).then(
      () => null,
      (error: unknown) => {
        if (error instanceof ImportFailure) return error;
        throw error;
      },
    );
    const asked = server.requests.slice(before).map((each) => each.path);
    return { asked, failure, said: access.said.join('\n'), waitedMs: access.timer.monotonicMs() };
  };
  const names = async (): Promise<string> =>
    (await readSaved(vendor, folder)).account.people.map(({ name }) => name).join('');
  return { fetch, folder, names, server, answerWith: (next: Mock) => void (mock = next) };
}

describe('the address', () => {
  it.each(['/oncall', '/oncall/', '/oncall/api', '/oncall/api/v1', '/oncall/api/v1/?x=1'])(
    'may be written as %s, and links may repeat its prefix',
    async (written) => {
      const { fetch, names, server } = await scene(api('/oncall'));
      expect((await fetch({ url: server.url + written })).failure).toBeNull();
      expect(await names()).toBe('ABCDEF');
      expect(new Set(server.requests.map(({ method }) => method))).toEqual(new Set(['GET']));
    },
  );

  it.each(['', '/oncall', '/inner/engine'])(
    'gets every request, also if links name another host with the prefix "%s"',
    async (prefix) => {
      const other = await serveVendor(api());
      const { fetch, names, server } = await scene(api('/oncall', other.url + prefix));
      await fetch({ url: `${server.url}/oncall` });
      expect(await names()).toBe('ABCDEF');
      expect(other.requests).toEqual([]);
    },
  );

  it.each<[string, MockAnswer]>([
    ['answered with a web page', { status: 200, body: '<html>Sign in</html>' }],
    ['answered 404', { status: 404, body: '<h1>Not found</h1>' }],
    ['ids: Invalid input: expected array', { status: 200, body: { status: 'ok' } }],
  ])('is named as the cause if the first request fails with "%s"', async (words, answer) => {
    const { asked, failure } = await (await scene(() => answer)).fetch();
    expect(failure?.message).toContain(words);
    expect(failure?.message).toContain(VENDOR.urlHint);
    expect([failure?.isTemporary, asked.length]).toEqual([false, 1]);
  });

  it('is not left for the target of a redirect', async () => {
    const other = await serveVendor(api());
    const headers = { location: `${other.url}/login?with=${encodeURIComponent(TOKEN)}` };
    const { failure } = await (await scene(() => ({ status: 302, body: '', headers }))).fetch();
    expect(failure?.message).toContain(`a redirect to ${other.url}/login?with=<token>`);
    expect(failure?.message).toContain(VENDOR.urlHint);
    expect(other.requests).toEqual([]);
  });

  it('is tried only twice if nothing listens there', async () => {
    const { fetch, server } = await scene(api());
    const closed = await serveVendor(api());
    await closed.close();
    const { failure } = await fetch({ url: closed.url });
    expect(failure?.message).toMatch(
      /after 2 attempts: .* could not connect: ECONNREFUSED\n.*Settings/,
    );
    expect([failure?.isTemporary, server.requests]).toEqual([true, []]);
  });

  it('is reached through HTTP_PROXY, with a warning about plain HTTP to another machine', async () => {
    const { fetch, names, server } = await scene(api());
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('HTTP_PROXY', server.url).stubEnv('NO_PROXY', '').stubEnv('no_proxy', '');
    const { said } = await fetch({ url: 'http://oncall.invalid' });
    expect(await names()).toBe('ABCDEF');
    expect(server.requests[0]?.headers.host).toBe('oncall.invalid');
    expect(said).toContain('warning: http://oncall.invalid is plain HTTP');
    expect((await fetch()).said).not.toContain('warning');
  });
});

describe('the token', () => {
  it.each<MockAnswer>([
    { status: 401, body: { error: { message: 'Unauthorized', errors: [`bad: ${TOKEN}`] } } },
    { status: 403, body: { detail: `Invalid token ${TOKEN}.` } },
    { status: 422, body: { message: `Key format is not valid! ${TOKEN}` } },
  ])('is named as the cause of $status, but not quoted', async (answer) => {
    const { fetch, folder } = await scene(() => answer);
    const { failure } = await fetch();
    expect(failure?.message).toContain(VENDOR.tokenHint);
    expect(failure?.message).toContain('<token>');
    expect(failure?.message).not.toContain(TOKEN);
    expect(readdirSync(folder)).toEqual([]);
  });

  it('is in no saved answer, however the vendor spells it, and the reader sees no key', async () => {
    const spellings = [TOKEN.toUpperCase(), encodeURIComponent(TOKEN)].join(' ');
    const user = { id: 'c', name: `C ${spellings}`, key: TOKEN, all: [TOKEN], [TOKEN]: 1 };
    const body = JSON.stringify(user).replaceAll('+', '\\u002b');
    const { fetch, folder } = await scene(withSetbacks({ status: 200, body }));
    await fetch();
    const { account, tokenRemovedFrom } = await readSaved(VENDOR, folder);
    expect(account.people[2]).toMatchObject({ name: 'C <token> <token>', login: 'no key' });
    expect([...tokenRemovedFrom]).toEqual(['c']);
    expect(textBelow(folder)).not.toMatch(/0123456789abcdef/i);
  });
});

describe('the pace', () => {
  it('is a burst up to the allowance of a minute, and then a pause', async () => {
    const within = await (await scene(api(), { ...VENDOR, requestsPerMinute: 10 })).fetch();
    expect([within.asked.length, within.waitedMs]).toEqual([10, 0]);
    const beyond = await (await scene(api(), { ...VENDOR, requestsPerMinute: 4 })).fetch();
    expect(Math.floor(beyond.waitedMs / MINUTE_MS)).toBe(2);
    expect(beyond.said.match(/Acme allows 4 requests a minute/g)).toHaveLength(1);
  });

  it.each<[Record<string, string>, number, string]>([
    [{ 'retry-after': '30' }, 90_000, '30s'],
    [{ 'ratelimit-reset': '7' }, 21_000, '7s'],
    [{ 'ratelimit-reset': '0' }, 3_000, '1s'],
    [{}, 7_000, '4s'],
  ])('follows three answers 429 with the headers %j', async (headers, totalMs, last) => {
    const busy = { status: 429, body: {}, headers };
    const { fetch, names } = await scene(withSetbacks(busy, busy, busy));
    const { said, waitedMs } = await fetch();
    expect([await names(), waitedMs]).toEqual(['ABCDEF', totalMs]);
    expect(said).toContain(`Acme answered 429 (too many requests). Waiting ${last}.`);
  });

  it.each<[Record<string, string>, string]>([
    [{}, 'gave up after 12 attempts'],
    [{ 'retry-after': '7200' }, 'Acme asks for a pause of 2h'],
  ])('ends if 429 does not stop, with the headers %j', async (headers, words) => {
    const { failure } = await (await scene(always({ status: 429, body: {}, headers }))).fetch();
    expect([failure?.message, failure?.isTemporary]).toEqual([
      expect.stringContaining(words),
      true,
    ]);
  });
});

describe('a request', () => {
  const user = { status: 200, body: { name: 'wrong' } };
  it.each<[string, MockAnswer]>([
    ['answered 503 (Maintenance)', { status: 503, body: { message: 'Maintenance' } }],
    ['answered 502', { status: 502, body: '<h1>Bad Gateway</h1>' }],
    ['got no answer', { ...user, fault: 'reset' }],
    ['got an answer that broke off', { ...user, fault: 'cut' }],
    ['got an answer that broke off', { status: 200, body: '{"name": "wr' }],
    ['answered with a web page', { status: 200, body: '<h1>Back soon</h1>' }],
  ])('that %s is repeated, and then given up', async (words, answer) => {
    const { answerWith, fetch, names } = await scene(withSetbacks(answer, answer));
    expect((await fetch()).said).toContain(words);
    expect(await names()).toBe('ABCDEF');
    answerWith(always(answer));
    const { failure } = await fetch();
    expect(failure?.message).toMatch(/^gave up after 5 attempts: GET http.*\/api\/v1\/users\/c\?/);
    expect([failure?.message, failure?.isTemporary]).toEqual([
      expect.stringContaining(words),
      true,
    ]);
  });

  it('that is never answered times out, and is repeated', async () => {
    const limits = new Set<() => void>();
    const { folder, names, server } = await scene((request) => {
      if (server.requests.length > 1) return api()(request);
      for (const expire of limits) expire();
      return { ...user, fault: 'hang' };
    });
    const access = virtualAccess(VENDOR, server.url, TOKEN, NOW);
    const after = (_: number, task: () => void) => (
      limits.add(task),
      () => void limits.delete(task)
    );
    await fetchResponses({ ...access, clock: { ...access.clock, after } }, folder);
    expect(access.said.join()).toContain('got no answer: timed out after 1m; trying again in 1s');
    expect(await names()).toBe('ABCDEF');
  });

  it('whose answer does not fit is named, with the field and the saved file', async () => {
    const { failure } = await (await scene(always({ status: 200, body: { name: 7 } }))).fetch();
    const [, file = ''] = /The answer is in (\S+)\. /.exec(failure?.message ?? '') ?? [];
    expect(failure?.message).toMatch(/GET http.*\/users\/c\?since=.*: name: .*expected string/);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ body: { name: 7 } });
  });

  it('whose answer is over the limit ends the import', async () => {
    const body = gzipSync(Buffer.alloc(65 * 1024 * 1024, ' '), { level: 1 });
    const headers = { 'content-encoding': 'gzip' };
    const { failure } = await (await scene(() => ({ status: 200, body, headers }))).fetch();
    expect(failure?.message).toContain('has over 64 MiB');
  });

  it('for a next page that loops ends the import', async () => {
    const { asked, failure } = await (
      await scene(({ origin }) => ({
        status: 200,
        body: { ids: [], next: `${origin}/api/v1/users?page=2` },
      }))
    ).fetch();
    expect(failure?.message).toContain('the list /api/v1/users does not end');
    expect(asked).toHaveLength(2);
  });
});

describe('a failed fetch', () => {
  const down = always({ status: 500, body: {} });

  it('is never converted, and the same command continues it with its year', async () => {
    const { answerWith, fetch, folder, names } = await scene(down);
    await fetch();
    await expect(names()).rejects.toThrow('has no complete fetch from Acme');
    answerWith(api());
    const { asked, said } = await fetch({ now: NOW + 59 * MINUTE_MS });
    expect(said).toContain('Continuing the fetch from Acme that began 59m ago');
    expect(asked).toContain('/api/v1/users/c');
    expect(asked).not.toContain('/api/v1/users');
    expect([await names(), (await readSaved(VENDOR, folder)).fetchedAt]).toEqual(['ABCDEF', NOW]);
    expect(readdirSync(folder)).toEqual(['answers']);
  });

  it.each([{ now: NOW + 60 * MINUTE_MS }, { token: 'the-token-of-another-account' }])(
    'is not continued with %j',
    async (change) => {
      const { answerWith, fetch } = await scene(down);
      await fetch();
      answerWith((request) => api()({ ...request, headers: { authorization: TOKEN } }));
      expect((await fetch(change)).asked).toHaveLength(10);
    },
  );

  it('is not continued if a listed item has gone', async () => {
    const { fetch } = await scene(withSetbacks({ status: 404, body: {} }));
    expect((await fetch()).failure?.message).toContain('deleted the item during the fetch');
    expect((await fetch()).asked).toContain('/api/v1/users');
  });

  it('leaves the earlier answers as they are, and a complete fetch replaces them', async () => {
    const { answerWith, fetch, folder, names } = await scene(api());
    await fetch();
    const before = textBelow(path.join(folder, 'answers'));
    answerWith(down);
    await fetch({ now: NOW + 10_000 * MINUTE_MS });
    expect(textBelow(path.join(folder, 'answers'))).toBe(before);
    answerWith(withSetbacks({ status: 200, body: { name: 'x' } }));
    await fetch({ now: NOW + 20_000 * MINUTE_MS });
    expect(await names()).toBe('ABxDEF');
    expect(readdirSync(path.join(folder, 'answers'))).toHaveLength(11);
  });
});

describe('saved answers', () => {
  it('are readable JSON, and give the account without a request', async () => {
    const { fetch, folder, server } = await scene(api());
    const { asked } = await fetch();
    const { account } = await readSaved(VENDOR, folder);
    expect([account.notes.length, server.requests.length]).toEqual([1, asked.length]);
    expect(JSON.parse(readFileSync(path.join(folder, 'answers/index.json'), 'utf8'))).toEqual({
      format: 1,
      vendor: 'oncall',
      apiUrl: server.url,
      fetchedAt: '2027-01-05T09:30:45.678Z',
    });
    expect(textBelow(folder)).toContain(
      '"request": "/api/v1/users/c?since=2027-01-05T09%3A30%3A00.000Z",\n  "status": 200,',
    );
  });

  it('survive a crash in the moment in which a new fetch replaces them', async () => {
    const { fetch, folder, names } = await scene(api());
    await fetch();
    renameSync(path.join(folder, 'answers'), path.join(folder, 'answers.replaced'));
    expect(await names()).toBe('ABCDEF');
    await fetch();
    expect(existsSync(path.join(folder, 'answers.replaced'))).toBe(false);
  });

  it('that are damaged, incomplete or of a later format are refused', async () => {
    const { fetch, folder, names } = await scene(api());
    await fetch();
    const answers = path.join(folder, 'answers');
    const name = readdirSync(answers).find((each) => each.startsWith('api_v1_users_c_')) ?? '';
    writeFileSync(path.join(answers, name), '{"request":');
    await expect(names()).rejects.toThrow(`${name} is damaged: it is not JSON`);
    rmSync(path.join(answers, name));
    await expect(names()).rejects.toThrow('there is no saved answer to GET /api/v1/users/c?');
    const index = path.join(answers, 'index.json');
    writeFileSync(index, readFileSync(index, 'utf8').replace('"format": 1', '"format": 2'));
    await expect(names()).rejects.toThrow('saved by a later version of Tocsin');
  });
});
