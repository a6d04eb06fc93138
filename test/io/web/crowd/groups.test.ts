/** The groups that the list of alerts keeps from one list to the next. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { KeptGroups } from '../../../../src/io/web/views/alerts/list/groups.ts';
import { rowOf, valuesOfRow, type Row } from '../../../../src/io/web/views/alerts/list/rows.ts';

function rowNumber(n: number, change: Partial<Row['alert']> = {}): Row {
  const at = new Date(((n * 7) % 12) * 1_000).toISOString();
  return rowOf({
    fingerprint: String(n),
    labels: { alertname: `Alert${n % 4}`, ...(n % 5 > 0 && { host: `host-${n % 3}` }) },
    annotations: {},
    receivers: ['chat', 'mail'].filter((_, i) => n & (1 << i)).map((name) => ({ name })),
    policies: ['ops'],
    startsAt: at,
    updatedAt: at,
    endsAt: at,
    generatorURL: '',
    status: { state: 'active', silencedBy: [], inhibitedBy: [], mutedBy: [] },
    ...change,
  });
}

function groupValuesOf(row: Row, by: string): readonly string[] {
  const values = valuesOfRow(row, by);
  return values.length > 0 ? values : [''];
}

function freshGroups(rows: readonly Row[], by: string) {
  return [...new Set(rows.flatMap((row) => groupValuesOf(row, by)))].map((value) => {
    const own = rows.filter((row) => groupValuesOf(row, by).includes(value));
    return { value, rows: own, since: Math.min(...own.map(({ since }) => since)) };
  });
}

const plain = (groups: ReturnType<KeptGroups['of']> | ReturnType<typeof freshGroups>) =>
  groups.map(({ rows, since, value }) => ({
    value,
    since,
    rows: rows.map(({ alert }) => alert.fingerprint),
  }));

it('kept groups equal a fresh grouping, after any changes of the rows and of the label', async () => {
  const step = fc.tuple(
    fc.constantFrom('alertname', 'host', '@receiver'),
    fc.uniqueArray(fc.nat(11)),
  );
  await fc.assert(
    fc.property(fc.array(step, { minLength: 5 }), (steps) => {
      const all = Array.from({ length: 12 }, (_, n) => rowNumber(n));
      const keptBy = new Map(steps.map(([by]) => [by, new KeptGroups(by)]));
      for (const [by, numbers] of steps) {
        const rows = numbers.map((n) => all[n]!);
        for (const list of [rows, rows.slice(0, -1), rows.slice(1), rows])
          expect(plain(keptBy.get(by)!.of(list))).toEqual(plain(freshGroups(list, by)));
      }
    }),
  );
});

it('a change of one alert replaces only its group', () => {
  const rows = Array.from({ length: 12 }, (_, n) => rowNumber(n));
  const kept = new KeptGroups('alertname');
  const before = kept.of(rows);

  const after = kept.of(rows.with(6, rowNumber(6)));

  expect(after.map((group, i) => group === before[i])).toEqual([true, true, false, true]);
});

it.for(['alertname', 'severity', '@acked'])('a group by %s has only alerts of one owner', (by) => {
  const labels = { alertname: 'InstanceDown' };
  const page = { labels: { alertname: 'TocsinPage' }, annotations: { summary: 'Please call' } };
  const rows = [
    { labels, policies: ['data'], receivers: [{ name: 'chat' }] },
    { labels, policies: ['data'], receivers: [{ name: 'mail' }] },
    { labels, policies: ['payments'] },
    { labels, policies: ['data', 'payments'] },
    { labels, policies: ['payments', 'data'] },
    { labels, policies: [], receivers: [{ name: 'data' }] },
    { labels, policies: [], receivers: [{ name: 'mail' }] },
    page,
    page,
  ].map((change, n) => rowNumber(n, change));

  const groups = plain(new KeptGroups(by).of(rows));

  expect(groups.map((group) => group.rows.join(''))).toEqual(['01', '2', '34', '5', '6', '7', '8']);
});
