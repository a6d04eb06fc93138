/**
 * Every integration against the real Alertmanager: for the same configuration and the same alerts, a provider gets
 * the same requests, byte for byte, but for the differences that are listed here.
 *
 * The long run asks the newest Alertmanager; `test:all` reads its recorded requests from a file.
 * `TOCSIN_RECORD=1` writes that file again.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import type { Notification, NotifiedAlert } from '../../../../src/projections/fold/state/state.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { CASES, configWith } from './alertmanager-cases.ts';
import {
  EXTERNAL_URL,
  recordAlertmanager,
  type RecordedNotification,
} from './alertmanager-recording.ts';
import { notification } from './notifications.ts';
import { startSink, type SunkRequest } from './sink.ts';

const RECORDED = new URL('alertmanager-requests.json', import.meta.url);

/** What Alertmanager 0.33 sends and this build does not, and why. */
type Difference = readonly [
  about: RegExp,
  why: string,
  even: (request: SunkRequest) => SunkRequest,
];

const DIFFERENCES: readonly Difference[] = [
  [
    /^webhook/,
    'routeLabels came with 0.34, and the headers by which a receiver recognises a repeat are ours',
    ({ body, headers: { 'content-type': type = '', authorization = '' }, ...request }) => ({
      ...request,
      headers: { 'content-type': type, authorization },
      body: body.replace('"routeLabels":{},', ''),
    }),
  ],
  [
    /^pagerduty: texts within JSON/,
    'Alertmanager renders what an alert says as a template, and reads the version 1.10 as the number 1.1',
    ({ body, ...request }) => ({
      ...request,
      body: body
        .replace('"version":"1.10"', '"version":1.1')
        .replace('"hint":"{{ 1 }}"', '"hint":1'),
    }),
  ],
  [
    /^discord/,
    'without wait=true Discord does not say when it drops a message',
    (request) => ({ ...request, url: request.url.replace('?wait=true', '') }),
  ],
  [
    /^incidentio/,
    'routeLabels came with 0.34, and the key by which a receiver recognises a repeat is ours',
    ({ body, headers, ...request }) => ({
      ...request,
      headers: without(headers, 'idempotency-key'),
      body: body.replace('"routeLabels":{},', ''),
    }),
  ],
  [
    /^sns/,
    'the AWS library has headers of its own, and the signature has the time; with one deduplication id for a group, a FIFO topic would drop its changes',
    ({ body, ...request }) => ({
      ...request,
      headers: {},
      body: body.replace(/(?<=MessageDeduplicationId=)\w+/, ''),
    }),
  ],
  [
    /^opsgenie: every key/,
    'a responder whose name is empty once it is rendered would make Opsgenie refuse the alert',
    (request) => ({ ...request, body: request.body.replace(',{"type":"team"}]', ']') }),
  ],
];

describe(
  'a provider gets the same requests from Alertmanager and from this build',
  { timeout: 90_000 },
  () => {
    test('for each integration, while alerts fire, when one of them is resolved, and when all are', async () => {
      const live = await recordAlertmanager();
      if (live !== null && process.env['TOCSIN_RECORD'] === '1') {
        writeFileSync(RECORDED, `${JSON.stringify(live, null, 2)}\n`);
      }
      const recorded =
        live ?? (JSON.parse(readFileSync(RECORDED, 'utf8')) as readonly RecordedNotification[]);
      const { requests, proxyUrl } = await startSink();
      const receipts = new Map<string, Readonly<Record<string, string>> | undefined>();
      const differences: string[] = [];
      for (const { webhook, requests: theirs } of recorded) {
        for (const each of integrationsOf(configWith(CASES, proxyUrl))) {
          requests.length = 0;
          const result = await each.send(notificationOf(webhook), receipts.get(each.name));
          receipts.set(each.name, result.receipt);
          if (result.result !== 'delivered') differences.push(`${each.name}: ${result.detail}`);
          const even = evened(each.name);
          const ours = requests.map(({ headers, ...request }) =>
            // Only Tocsin names its cluster, so that its own intakes can refuse the request.
            even({ ...request, headers: without(without(headers, 'x-case'), 'tocsin-cluster') }),
          );
          const difference = firstDifference(ours, (theirs[each.name] ?? []).map(even));
          if (difference !== '') differences.push(`${each.name}: ${difference}`);
        }
      }
      expect(differences).toEqual([]);
    });
  },
);

function without(headers: SunkRequest['headers'], name: string): SunkRequest['headers'] {
  return Object.fromEntries(Object.entries(headers).filter(([each]) => each !== name));
}

/** The first difference of two lists of requests; empty when they are equal. */
function firstDifference(ours: readonly SunkRequest[], theirs: readonly SunkRequest[]): string {
  const [our, their] = [ours, theirs].map((requests) =>
    requests
      .map(({ method, url, headers, body }) => {
        const sorted = Object.entries(headers).sort(([a], [b]) => (a < b ? -1 : 1));
        return [method, url, JSON.stringify(sorted), body].join('\n');
      })
      .join('\n'),
  ) as [string, string];
  if (our === their) return '';
  let at = 0;
  while (our[at] === their[at]) at++;
  const around = (text: string): string => text.slice(Math.max(0, at - 60), at + 60);
  return `ours: ${around(our)}\ntheirs: ${around(their)}`;
}

function evened(name: string): (request: SunkRequest) => SunkRequest {
  return DIFFERENCES.find(([about]) => about.test(name))?.[2] ?? ((request) => request);
}

/** The integrations of a configuration, each with the name of its case. */
function integrationsOf(source: string) {
  const read = readConfig(source, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const { byType } = createNotifiers(
    { version: '0.1.0' },
    { clock: patientClock, zones: timeZones },
  );
  return (read.command.config.receivers[0]?.integrations ?? []).map(
    ({ type, position, settings }) => ({
      name: CASES.filter((each) => each.type === type)[position]?.name ?? '',
      send: (about: Notification, receipt: Readonly<Record<string, string>> | undefined) => {
        const notifier = byType.get(type);
        if (notifier === undefined) throw new Error(`this build has no ${type}`);
        const delivery = {
          id: '7.0',
          notification: about,
          try: 1,
          idempotencyKey: 'cluster/7.0',
          settings,
          receipt,
          externalUrl: EXTERNAL_URL,
          confirm: async () => ({ isFresh: () => true }),
        };
        return notifier.send(delivery, new AbortController().signal);
      },
    }),
  );
}

interface WebhookBody {
  readonly receiver: string;
  readonly notification_reason: Notification['reason'];
  readonly groupKey: string;
  readonly groupLabels: Readonly<Record<string, string>>;
  readonly alerts: readonly {
    readonly status: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
    readonly startsAt: string;
    readonly endsAt: string;
    readonly generatorURL: string;
    readonly fingerprint: string;
  }[];
}

/** The notification that a webhook of Alertmanager describes. */
function notificationOf(webhook: string): Notification {
  const body = JSON.parse(webhook) as WebhookBody;
  const alerts = body.alerts.map((alert): NotifiedAlert => {
    const resolved = alert.status === 'resolved';
    return {
      fingerprint: alert.fingerprint,
      labels: labelsFrom(Object.entries(alert.labels)),
      annotations: labelsFrom(Object.entries(alert.annotations)),
      generatorUrl: alert.generatorURL,
      startsAt: Date.parse(alert.startsAt),
      endsAt: resolved ? Date.parse(alert.endsAt) : 0,
      resolved,
      value: null,
    };
  });
  return notification({
    receiver: body.receiver,
    reason: body.notification_reason,
    groupText: body.groupKey,
    groupLabels: labelsFrom(Object.entries(body.groupLabels)),
    alerts,
  });
}
