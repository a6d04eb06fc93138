/** The files of the web interface: what a browser loads first, its size, and its permissions. */

import { readdirSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { openHarness, type ApiHarness } from './harness.ts';

/** Bytes of gzip that a chart may cost. `test/io/web/first-load.test.ts` measures the first visit in a browser. */
const CHART_MAX = 25_000;

/** What a document loads by itself, as paths from `/`. */
async function loadedBy(harness: ApiHarness, document: string): Promise<readonly string[]> {
  const { text } = await harness.get(document);
  const found = [...text.matchAll(/<(?:script|link)\b[^>]*(?:src|href)="([^"]+)"/g)];
  return found.map(([, address = '']) => new URL(address, `${harness.url}${document}`).pathname);
}

describe('the web interface', () => {
  it('is the same application at / and at /ui/, below any prefix', async () => {
    const harness = await openHarness({ prefix: '/alerting' });
    const files = await loadedBy(harness, '/alerting/');
    expect(files.length).toBeGreaterThan(2);
    expect(await loadedBy(harness, '/alerting/ui/')).toEqual(files);
    for (const file of files) {
      expect(file).toMatch(/^\/alerting\/ui\/assets\/[\w.-]+$/);
      expect((await harness.get(file)).status).toBe(200);
    }
    expect((await harness.get('/alerting/ui/')).text).toContain('href="../status"');
    expect((await harness.get('/alerting/')).text).toContain('href="./status"');
  });

  it('runs only its own files, and sends no request to another server', async () => {
    const harness = await openHarness();
    const { text, headers } = await harness.get('/');
    expect(headers.get('content-security-policy')).toContain("script-src 'self';");
    expect(headers.get('content-security-policy')).toContain("connect-src 'self';");
    expect(text).not.toMatch(/<script(?![^>]*\bsrc=)/);
    expect(text).not.toMatch(/\sstyle=|\son\w+=|https?:/);
  });

  it('is loaded once: file names change with their content, and the document is revalidated', async () => {
    const harness = await openHarness();
    const [file = ''] = await loadedBy(harness, '/');
    expect((await harness.get(file)).headers.get('cache-control')).toContain('immutable');
    const { headers } = await harness.get('/');
    expect(headers.get('cache-control')).toBe('no-cache');
    const again = { headers: { 'If-None-Match': headers.get('etag') ?? '' } };
    expect((await harness.request('/', again)).status).toBe(304);
    expect((await harness.get('/ui/assets/index-gone.js')).status).toBe(404);
  });

  it(`costs at most ${CHART_MAX} bytes more with a chart`, async () => {
    const harness = await openHarness();
    const names = readdirSync(new URL('../../../../dist/ui/assets', import.meta.url));
    const sizes: number[] = [];
    // The chunk `helpers` has the function that draws a graph.
    for (const name of names.flatMap(
      (each) => /^(?:plot|helpers)-.*\.js(?=\.gz$)/.exec(each) ?? [],
    ))
      sizes.push(gzipSync((await harness.get(`/ui/assets/${name}`)).text).length);
    expect(sizes).toHaveLength(2);
    const bytes = sizes.reduce((sum, size) => sum + size);
    expect(bytes).toBeLessThanOrEqual(CHART_MAX);
  });

  it('has the manual below any prefix, with pictures, and revalidates its files', async () => {
    const harness = await openHarness({ prefix: '/alerting' });
    const page = '/alerting/ui/manual/page-on-call.json';
    const { headers, text } = await harness.get(page);
    expect(JSON.parse(text)).toMatchObject({ title: 'On-call' });
    const again = { headers: { 'If-None-Match': headers.get('etag') ?? '' } };
    expect((await harness.request(page, again)).status).toBe(304);
    const plain = await fetch(harness.url + page, { headers: { 'Accept-Encoding': 'identity' } });
    expect(await plain.text()).toBe(text);
    const picture = await harness.get('/alerting/ui/manual/phone.png');
    expect(picture.headers.get('content-type')).toBe('image/png');
  });

  it('serves no other file as a part of the manual', async () => {
    const harness = await openHarness();
    const names = [
      'page-gone.json',
      '..%2findex.html',
      '..%2fmanual%2fcontents.json',
      'a%00.png',
      '..%2fimg%2fphone.png',
    ];
    for (const name of [...names, `${'a'.repeat(300)}.png`]) {
      expect([name, (await harness.get(`/ui/manual/${name}`)).status]).toEqual([name, 404]);
    }
  });

  it('is sent compressed to clients that accept it', async () => {
    const harness = await openHarness();
    const script = (await loadedBy(harness, '/')).find((file) => file.includes('shared-')) ?? '';
    const plain = await fetch(harness.url + script, { headers: { 'Accept-Encoding': 'identity' } });
    expect(plain.headers.get('content-encoding')).toBeNull();
    const text = await plain.text();
    for (const [accepted, encoding] of [
      ['gzip, deflate', 'gzip'],
      ['gzip, deflate, br', 'br'],
      ['gzip, br;q=0', 'gzip'],
    ] as const) {
      const answer = await fetch(harness.url + script, {
        headers: { 'Accept-Encoding': accepted },
      });
      expect(answer.headers.get('content-encoding')).toBe(encoding);
      // The client unpacks it.
      expect(await answer.text()).toBe(text);
    }
  });
});
