/** How the palette finds and ranks its entries. */

import { expect, it } from 'vitest';
import { search, type Group } from '../../../src/io/web/views/palette/search.ts';

function group(title: string, titles: readonly string[], verb?: string): Group {
  const entries = titles.map((each) => ({ title: each, icon: 'dot', does: '' }) as const);
  return { title, entries, ...(verb !== undefined && { verb }) };
}

const GROUPS = [
  group('Views', ['Silences']),
  group('Alerts', ['BananaRipe', 'Analytics', 'BackupOld']),
  group('Acknowledge', ['Acknowledge BackupOld'], 'acknowledge'),
  group('Silence', ['Silence BackupOld'], 'silence'),
  group('People', ['ana', 'Jörg Müller', 'Søren']),
];

it.each([
  ['ANA', ['ana', 'Analytics', 'BananaRipe']],
  ['old  backup', ['BackupOld']],
  ['ack backup', ['Acknowledge BackupOld', 'BackupOld']],
  ['sil', ['Silences', 'Silence BackupOld']],
  ['muller', ['Jörg Müller']],
  ['SÖREN', ['Søren']],
  ['.*', []],
])('finds for "%s" the entries %j', (text, titles) => {
  const found = search(GROUPS, text).flatMap(({ entries }) => entries);
  expect(found.map(({ title }) => title)).toEqual(titles);
});

it('shows the best few of 10,000 matches, and counts them all', () => {
  const titles = [...Array.from({ length: 9_999 }, (_, i) => `Disk${i}`), 'Disk'];
  const [found] = search([group('Alerts', titles)], 'disk');
  expect([found?.count, found?.entries.length, found?.entries[0]?.title]).toEqual([
    10_000,
    6,
    'Disk',
  ]);
});

/** Returns a group with an entry for each of 20 hosts, in which `web-1` comes after `web-10` to `web-19`. */
function hosts(title: string, detailOf: (host: string) => string, verb?: string): Group {
  const entries = Array.from({ length: 20 }, (_, i) => `web-${19 - i}`).map(
    (id) => ({ id, title, detail: detailOf(id), icon: 'dot', does: '' }) as const,
  );
  return { title, entries, ...(verb !== undefined && { verb }) };
}

it.each([
  ['a label value', (host: string) => `instance=${host} · severity=critical`],
  ['a host with a port', (host: string) => `instance=${host}:9100`],
  ['a host with a domain', (host: string) => `instance=${host}.example.com`],
  ['a word of the summary', (host: string) => `Memory is low on ${host}.`],
  ['a label value that other summaries name', (host: string) => `host=${host} · web-1 is slow`],
])('ranks an exact match of %s first, before it cuts the list', (_, detailOf) => {
  const groups = [
    hosts('Memory', detailOf),
    hosts('Acknowledge Memory', detailOf, 'acknowledge'),
    hosts('Silence Memory', detailOf, 'silence'),
  ];
  for (const text of ['web-1', 'ack web-1', 'silence mem WEB-1'])
    expect(search(groups, text)[0]?.entries[0]?.id).toBe('web-1');
});

it('ranks a group with an exact match before a group whose titles only begin with the text', () => {
  const groups = [group('Checks', ['web-10']), hosts('Memory', (host) => `host=${host}`)];
  expect(search(groups, 'web-1').map(({ title }) => title)).toEqual(['Memory', 'Checks']);
});

it('ranks a view first for the singular of its title', () => {
  const groups = [group('Actions', ['New check']), group('Views', ['Checks'])];
  expect(search(groups, 'check')[0]?.title).toBe('Views');
});
