/** A week on call: what a link and a reply say about their alerts. `week.ts` describes the team. */

import { expect, test } from 'vitest';
import { disk, host, hosts, play } from './week.ts';

test('the page names the alert and its host, in the first line and in each item', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(...hosts(1, 6)),
    '03:02': (week) => week.opensLink('ana'),
  });
  const page = ledger.slice(ledger.indexOf('03:02:00'));
  expect(page).toMatch(/reads: HostDown on node-1: No answer to ping, and 5 more/);
  for (const n of [1, 2, 3, 4, 5, 6])
    expect(page).toMatch(
      new RegExp(`HostDown on node-${n}: No answer to ping [^:]* 2m ago: it fired`),
    );
});

test('the first line says how bad the alert is', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(disk('critical')),
    '03:02': (week) => week.opensLink('ana'),
  });
  expect(ledger).toMatch(/reads: Disk[^(]* \(critical\) 1 alert to acknowledge/);
});

test('the first line does not count acknowledged alerts among the alerts to acknowledge', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(...hosts(1, 6)),
    '03:01': (week) =>
      week.posts('/tocsin/v1/acks', { filter: '{instance="node-6"}', author: 'cem' }),
    '03:02': (week) => week.opensLink('ana'),
  });
  expect(ledger).toMatch(/No answer to ping, and 4 more 5 alerts to acknowledge/);
});

test('the page says who has silenced an alert, until the silence ends', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(host(1)),
    '03:01': (week) =>
      week.posts('/api/v2/silences', {
        matchers: [{ name: 'instance', value: 'node-1', isRegex: false }],
        startsAt: '2024-03-06T03:01:00Z',
        endsAt: '2024-03-06T03:03:00Z',
        createdBy: 'cem',
        comment: 'maintenance',
      }),
    '03:02': (week) => week.opensLink('ana'),
    '03:04': (week) => week.opensLink('ana'),
  });
  expect(ledger).toMatch(
    /03:02:00 .* to ping 1 alert silenced by cem .*Acknowledge as ana.*cem silenced it, until/,
  );
  expect(ledger).toMatch(/03:04:00 .* to ping 1 alert to acknowledge/);
});

test('neither the page nor a reply calls an expired alert resolved', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.firesOnce(host(1)),
    '03:47': (week) => week.opensLink('ana'),
    '03:48': (week) => week.repliesBySms('ana'),
    '06:00': (week) => week.opensLink('ana'),
    '06:01': (week) => week.repliesBySms('ana'),
  });
  expect(ledger).toMatch(/03:47:00 .* no longer reported by its sender. The problem may remain/);
  expect(ledger).not.toMatch(/resolved/i);
});

test('the button answers for the alerts that the page has shown, also if one has resolved since', async () => {
  const { ledger } = await play({
    '03:00': (week) => week.fires(...hosts(1, 3)),
    '03:01': (week) => week.opensLink('ana'),
    '03:02': (week) => week.heals(host(1)),
    '03:03': (week) => week.pressesOnOpenPage('acknowledge'),
  });
  expect(ledger).toMatch(/status 200, and the page reads: .* and 1 more Acknowledged by ana/);
});

test('the page leaves out private labels, also if an alert has no other place', async () => {
  const labels = { alertname: 'Down', __alert_rule_uid__: 'hidden' };
  const { ledger } = await play({
    '03:00': (week) => week.fires({ labels, annotations: {} }),
    '03:02': (week) => week.opensLink('ana'),
  });
  const received = ledger.slice(ledger.indexOf('03:00:30'));
  expect(received).toContain('alertname=Down');
  expect(received).not.toContain('hidden');
});
