/** The default texts that are made of a summary, for alerts that the scenarios of `test/system/week` do not have. */

import { describe, expect, test } from 'vitest';
import { fingerprint, labelsFrom } from '../../../../src/commands/labels.ts';
import { timeText } from '../../../../src/io/base/lib/text/reader-time.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { Delivery } from '../../../../src/io/base/ports/notifier.ts';
import { WEB_LINKS } from '../../../../src/io/base/template/default-texts.ts';
import { summaryTemplates } from '../../../../src/io/base/template/summary-texts.ts';
import { parseTemplates } from '../../../../src/io/base/template/templates.ts';
import { notificationTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import { summaryOf, usesSummary } from '../../../../src/io/connectors/notify/summary/summary.ts';
import type { Notification, NotifiedAlert } from '../../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { InstantNode } from '../../../support/instant-node.ts';
import { config } from '../../../support/scenario-config.ts';
import { alert, notification, STARTED } from './notifications.ts';

type Pairs = Readonly<Record<string, string>>;

const clock = new HandClock(STARTED);
const LINKS = ['__incidentURL', ...WEB_LINKS.split(/\s+/)];
const NAMES = [...parseTemplates(summaryTemplates(() => false)).definitions.keys()].filter(
  (name) => !LINKS.includes(name),
);

function firing(labels: Pairs, annotations: Pairs = {}): NotifiedAlert {
  const plain = alert({ alertname: 'Disk', ...labels });
  return {
    ...plain,
    fingerprint: fingerprint(plain.labels),
    annotations: labelsFrom(Object.entries(annotations)),
  };
}

const ended = (labels: Pairs): NotifiedAlert => ({ ...firing(labels), resolved: true });

/** Returns a function that renders a default template by its name. */
function texts(
  alerts: readonly NotifiedAlert[],
  others: Partial<Notification> = {},
  more: Partial<Delivery> = {},
) {
  const resolved = alerts.filter((each) => each.resolved).map((each) => each.fingerprint);
  const row = notification({ alerts, resolved, onCall: { escalation: 'ops' }, ...others });
  const delivery = { id: '7.0', externalUrl: 'http://t', notification: row, ...more };
  const summary = runToCompletion(summaryOf(delivery));
  return (name: string): string => {
    const { faults, html, text } = notificationTexts(
      { ...delivery, summary },
      { clock, zones: timeZones },
    );
    const rendered = (/html|telegram/.test(name) ? html : text)(`{{ template "${name}" . }}`);
    expect(faults).toEqual([]);
    return rendered.trim();
  };
}

const sms = (...given: Parameters<typeof texts>): string =>
  texts(...given)('twilio.default.message');

test.each<[string, readonly Pairs[]]>([
  ['Disk', [{}]],
  [
    'Disk on db-1 /var (critical, prod)',
    [{ instance: 'db-1', mountpoint: '/var', job: 'node', env: 'prod', severity: 'critical' }],
  ],
  ['(3) Disk on a rack=r7, b, c', ['a', 'b', 'c'].map((host) => ({ host, rack: 'r7' }))],
  ['Disk on queue=mail', [{ queue: 'mail' }]],
  [
    '(2) Disk on mq queue=a, mq queue=b',
    ['a', 'b'].map((queue) => ({ host: 'mq', job: 'x', queue })),
  ],
  ['(2) Disk on web-2, web-10', ['web-10', 'web-2'].map((pod) => ({ instance: 'exporter', pod }))],
  ['(2) Disk on db env=dev, db env=prod', ['dev', 'prod'].map((env) => ({ host: 'db', env }))],
  [
    '(2) Load on b (critical); Disk on a (warning)',
    [
      { host: 'a', severity: 'warning' },
      { alertname: 'Load', host: 'b', severity: 'critical' },
    ],
  ],
])('the labels that tell alerts apart give "%s"', (expected, all) => {
  expect(sms(all.map((labels) => firing(labels)))).toBe(`FIRING ${expected}`);
});

const KUBE_STATE =
  'job=kube-state-metrics instance=10.42.0.7:8080 endpoint=http service=kps-kube-state-metrics';
const KUBE_STATE_POD = `${KUBE_STATE} container=kube-state-metrics pod=kps-kube-state-metrics-5d`;

test.each([
  [
    'db-1:9100 name=postgresql.service',
    'instance=db-1:9100 job=node name=postgresql.service state=failed type=notify',
  ],
  ['db-1 /var', 'instance=db-1 device=/dev/sda1 fstype=ext4 mountpoint=/var team=db'],
  [
    '10.0.0.1:9100 eth0',
    'instance=10.0.0.1:9100 device=eth0 job=node-exporter container=node-exporter pod=node-exporter-x',
  ],
  ['https://shop.example', 'instance=https://shop.example job=blackbox module=http_2xx'],
  ['db:9187 datname=shop', 'instance=db:9187 job=postgres datid=16384 datname=shop'],
  ['mq queue=mail vhost=/', 'instance=mq job=rabbitmq durable=true queue=mail vhost=/'],
  ['k consumergroup=bill topic=orders', 'instance=k consumergroup=bill partition=3 topic=orders'],
  [
    'sw ifName=Gi0/1 ifAlias=uplink',
    'instance=sw ifAlias=uplink ifDescr=Gigabit ifIndex=1 ifName=Gi0/1',
  ],
  ['web service=pay', 'instance=web job=app service=pay'],
  ['pay-1', 'pod=pay-1 job=pay service=pay container=pay'],
  ['checkout', `${KUBE_STATE_POD} deployment=checkout`],
  ['node-1', `${KUBE_STATE_POD} node=node-1 condition=Ready status=true`],
  ['horizontalpodautoscaler=web', `${KUBE_STATE_POD} horizontalpodautoscaler=web`],
  ['web-1 container=app', `${KUBE_STATE} pod=web-1 container=app reason=CrashLoopBackOff uid=a1`],
  [
    'data-0',
    'job=kubelet instance=10.0.0.1:10250 metrics_path=/metrics persistentvolumeclaim=data-0',
  ],
  ['node-exporter-x', `${KUBE_STATE} pod=node-exporter-x`],
  ['10.42.0.7:8080', KUBE_STATE],
])("the place of an exporter's alert is %s", (expected, pairs) => {
  const labels = pairs.split(' ').map((pair) => pair.split('=') as [string, string]);
  expect(sms([firing(Object.fromEntries(labels))])).toBe(`FIRING Disk on ${expected}`);
});

test('a label by which the route groups is shown', () => {
  expect(sms([firing({ host: 'a', team: 'db' })], { groupLabels: ['team', 'db'] })).toBe(
    'FIRING Disk on a (db)',
  );
});

test('summaries that differ by host stay with their hosts', () => {
  const alerts = [
    firing({ host: 'db-1' }, { summary: '97% full' }),
    firing({ host: 'db-2' }, { summary: '91% full' }),
  ];
  expect(sms(alerts)).toBe('FIRING (2) Disk on db-1, db-2. db-1: 97% full');
  expect(texts(alerts)('slack.default.text')).toBe(
    'Disk on db-1: 97% full\nDisk on db-2: 91% full',
  );
});

test('an SMS shortens a long summary, and still says who has the other alert', () => {
  const owned = firing({ host: 'db-1' });
  const open = firing({ host: 'db-2' }, { summary: 'full '.repeat(200) });
  const onCall = { acknowledged: [[owned.fingerprint, 'ben']] } as const;
  const text = sms([owned, open], { onCall }, { ackUrl: `http://t/ack/${'x'.repeat(80)}` });
  expect(text).toMatch(/^FIRING \(2\) Disk on db-2: full .* ben has acknowledged db-1\.\nAck: /);
  expect(text.length).toBeLessThanOrEqual(306);
});

test('the runbook, the other labels and the source follow the summary', () => {
  const annotations = { summary: 'full', runbook_url: 'http://wiki/_disk_' };
  const one = {
    ...firing({ host: 'a', job: 'node' }, annotations),
    generatorUrl: 'http://p/graph',
  };
  expect(texts([one])('discord.default.message')).toBe(
    'Disk on a: full\nRunbook: http://wiki/_disk_\nLabels: job=node\n[Source](http://p/graph)',
  );
});

describe('two severities of one alert', () => {
  const critical = { host: 'a', severity: 'critical' };
  const warning = { host: 'a', severity: 'warning' };

  test.each(NAMES)('%s says that it fell, and calls neither a fall nor a rise resolved', (name) => {
    const fall = texts([ended(critical), firing(warning)], { reason: 'some alerts resolved' })(
      name,
    );
    expect(fall).toContain('Disk on a fell from critical to warning');
    const rise = texts([firing(critical), ended(warning)], { reason: 'new alerts added' })(name);
    expect(rise).toContain('Disk on a (critical)');
    expect(fall + rise).not.toMatch(/resolved|no longer/i);
  });

  test('a person who gets only critical alerts learns that the warning goes on', () => {
    const node = new InstantNode(clock);
    node.fold([{ kind: 'config', origin: '', source: '', externalUrl: null, config: config({}) }]);
    node.fold([{ kind: 'alerts', source: 'client', alerts: [firing(warning)] }]);
    expect(sms([ended(critical)], {}, { state: () => node.view().state })).toBe(
      'DOWNGRADED Disk on a fell from critical to warning',
    );
    expect(sms([ended(critical)])).toBe('RESOLVED Disk on a (critical)');
  });
});

test.each([
  ['slack.default.text', '&lt;!here&gt; @all [a](b) *c*'],
  ['slack.default.title', '&lt;!here&gt;'],
  ['telegram.default.message', '&lt;!here&gt;'],
  ['email.default.html', 'Disk on &lt;!here&gt;'],
  ['mattermost.default.text', '<\u200B!here> @\u200Ball [a]\u200B(b) \\*c\\*'],
])('a label stays text in %s', (name, expected) => {
  expect(texts([firing({ host: '<!here>\n@all [a](b) *c*' })])(name)).toContain(expected);
});

describe("a user's template file", () => {
  const withFile = (name: string, text = 'mine') =>
    texts(
      [firing({ host: 'a' })],
      {},
      { templates: [{ name: 'my.tmpl', text: `{{ define "${name}" }}${text}{{ end }}` }] },
    );

  test.each([
    ['slack.default.title', 'slack.default.title'],
    ['slack.default.title', 'slack.default.fallback'],
    ['__subject', 'email.default.subject'],
    ['__text_alert_list', 'telegram.default.message'],
  ])('that redefines %s wins in %s, and changes no unrelated text', (defined, name) => {
    expect(withFile(defined)(name)).toContain('mine');
    expect(withFile(defined)('slack.default.text')).toBe('Disk on a');
  });

  test.each([
    ['__on_call', 'ntfy.default.message'],
    ['__on_call', 'telegram.default.message'],
    ['__on_call', '__email_text'],
    ['__on_call_markdown', 'discord.default.message'],
    ['__on_call_markdown', 'msteamsv2.default.text'],
  ])('that redefines %s has that part below the summary in %s', (defined, name) => {
    const templates = [{ name: 'my.tmpl', text: `{{ define "${defined}" }}mine{{ end }}` }];
    const text = texts(
      [firing({ host: 'a' }, { summary: 'Full', impact: 'Orders fail' })],
      { onCall: { escalation: 'ops', round: 1, step: 1 } },
      { templates, ackUrl: 'http://t/ack/1' },
    )(name);
    expect(text).toMatch(/Disk on a: Full\n+mine[^]*Orders fail/);
    expect(text).not.toMatch(/ack\/1|step 1/);
  });

  test('reads the end of a hold and the urgency', () => {
    const text = '{{ define "t" }}{{ .Tocsin.Urgency }} {{ toJson .Tocsin }}{{ end }}';
    const onCall = { heldUntil: STARTED, isQuiet: true } as const;
    expect(texts([firing({})], { onCall }, { templates: [{ name: 'my.tmpl', text }] })('t')).toBe(
      'low {"heldUntil":"2024-01-02T03:04:05.006Z","urgency":"low"}',
    );
  });
});

test("webhooks, services that keep incidents, and plain receivers keep Alertmanager's texts", () => {
  const types = ['webhook', 'pagerduty', 'opsgenie', 'jira', 'slack', 'twilio'];
  const using = (others: Partial<Notification>) =>
    types.filter((type) => usesSummary(type, notification(others)));
  expect(using({})).toEqual(['twilio']);
  expect(using({ onCall: { fallbackFor: 'a/slack[0]' } })).toEqual(['slack', 'twilio']);
});

test('a time on another day has its date', () => {
  expect(timeText(STARTED - 4.4 * 3_600_000, STARTED, 'UTC')).toBe(
    '2024-01-01 22:40 UTC (about 4 hours ago)',
  );
});

test('a mail has a button for the runbook, and no private key', () => {
  const annotations = { runbook_url: 'https://wiki.example.com/?a=1&b=2', __orgId__: 'hidden' };
  const one = firing({ host: 'a', __uid__: 'hidden' }, annotations);
  const mail = texts([one])('email.default.html');
  expect(mail).toMatch(/<a href="https:\/\/wiki.example.com\/\?a=1&amp;b=2"[^>]*>Runbook<\/a>/);
  expect(mail).not.toContain('hidden');
});

test('a description that differs by host says which host it is about', () => {
  const alerts = ['db-1', 'db-2'].map((host, i) =>
    firing({ host }, { summary: 'full', description: `${i} GB are free` }),
  );
  expect(texts(alerts)('ntfy.default.message')).toBe(
    'Disk on db-1, db-2: full\ndb-1: 0 GB are free',
  );
});

test('without a title, the summary of 60 hosts still comes before the list of their names', () => {
  const alerts = Array.from({ length: 60 }, (_, i) =>
    firing({ host: `h${i}` }, { summary: 'full' }),
  );
  expect(texts(alerts)('telegram.default.message')).toMatch(
    /^\[FIRING:60\] Disk on h0, h1, h2 and 57 more: full\nAffected: h0, .* h19 and 40 more\.$/,
  );
});
