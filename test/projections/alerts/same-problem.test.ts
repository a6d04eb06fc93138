/** Two alerts report the same problem only if they differ in nothing but the numbers of a machine or a pod. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { annotationsFrom, labelsFrom } from '../../../src/commands/labels.ts';
import { LIMITS } from '../../../src/commands/limits.ts';
import {
  areSameProblem,
  profileOf,
} from '../../../src/projections/decisions/on-call/alike-alerts.ts';
import { HOST_ANNOTATIONS } from '../../../src/projections/fold/alerting/alerts/same-problem.ts';
import { problemKeyOf } from '../../../src/projections/fold/alerting/bundles/problems.ts';
import {
  areAlike,
  likenessOf,
} from '../../../src/projections/fold/alerting/on-call/held-alerts.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { thorough } from '../../support/thorough.ts';

type Texts = Readonly<Record<string, string>>;

const alertOf = (labels: Texts, annotations: Texts = {}) => ({
  labels: labelsFrom(Object.entries({ alertname: 'Down', ...labels })),
  annotations: annotationsFrom(Object.entries(annotations)),
  origin: null,
});
type Alert = ReturnType<typeof alertOf>;

const at = (version: number) => ({ reducers: { version } });
const isHeld = (a: Alert, b: Alert): boolean => areSameProblem(profileOf(a), profileOf(b));
const wasHeld = (a: Alert, b: Alert, version: number): boolean =>
  areAlike(likenessOf(at(version), a), likenessOf(at(version), b));
const isBundled = (a: Alert, b: Alert): boolean =>
  problemKeyOf(at(REDUCERS_MAX), a) === problemKeyOf(at(REDUCERS_MAX), b);

/** Returns two alerts that are written as `label=first|second`. A value without a bar is the same in both. */
function pairOf(text: string): [Alert, Alert] {
  const pairs = text.split(' ').map((pair) => /^(\w+)=(.*?)(?:\|(.*))?$/.exec(pair) ?? []);
  const [a, b] = [2, 3].map((i) =>
    alertOf(Object.fromEntries(pairs.map((pair) => [pair[1], pair[i] ?? pair[2]]))),
  );
  return [a, b];
}

const verdictsOn = (text: string) => [isHeld(...pairOf(text)), isBundled(...pairOf(text))];

const POD = 'shop-7d9f8b6c5d-x2k4l';
const NEXT_POD = 'shop-5f6d7c8b9-bcdfg';

it.for([
  'host=web-1|web-12',
  'hostname=srv01.fra1.example.com|srv02.fra1.example.com',
  'node=worker3|worker4',
  'instance=web-1:9100|web-2:9100 job=node',
  `pod=${POD}|${NEXT_POD}`,
  'pod=db-0|db-12',
  'pod=backup-29460120-x2k4l|backup-29460180-q8wzn',
  'pod=db-0|db-1 id=/kubepods/pod0|/kubepods/pod1 uid=a|b',
  `pod=${POD}|${NEXT_POD} instance=10.0.1.5:8080|10.0.2.6:8080 node=ip-10-0-1-5|ip-10-0-2-6`,
  `pod=${POD}|${NEXT_POD} instance=[fd00::1]:8080|[fd00::b]:8080`,
  'hostname=web-1|web-2 instance=10.0.1.5:9100|10.0.1.6:9100',
  'pod=node-exporter-x2k4l|node-exporter-q8wzn instance=web-1:9100|web-2:9100',
  'series=prod.servers.web1.cpu|prod.servers.web2.cpu',
  'series=collectd.web-1_example_com.load|collectd.web-2_example_com.load',
  'series=cpu;dc=fra;host=web1|cpu;dc=fra;host=web2',
])('one problem: %s', (text) => {
  expect(verdictsOn(text)).toEqual([true, true]);
});

it.for([
  'instance=db1.us-east-1.corp|db1.us-east-2.corp',
  'host=db.us-east-1.corp|db.us-east-2.corp',
  'host=dc1-fw|dc2-fw',
  'host=dc1-web1|dc2-web2',
  'series=collectd.db1_fra1_corp.load|collectd.db1_fra2_corp.load',
  'pod=db-0|db-1 node=ip-10-0-1-5.us-east-1.internal|ip-10-0-2-6.us-east-2.internal',
])('no hold covers another site: %s', (text) => {
  expect(isHeld(...pairOf(text))).toBe(false);
});

it.for([
  'instance=ci-runner-3:9100|db-primary:9100 job=node',
  'host=wiki.example.com|checkout.example.com',
  'host=web|web2',
  'host=db-pgsql|db-mssql',
  'host=web-1|',
  'instance=db-1:6379|db-1:5432',
  'instance=10.0.1.5:9100|10.0.1.6:9100',
  'instance=[fd00::1]:9100|[fd00::2]:9100',
  'instance=17|18',
  'node=ip-10-0-1-5|ip-10-0-1-6',
  'node=ip-10-0-1-5.eu-west-1.compute.internal|ip-10-0-1-6.eu-west-1.compute.internal',
  'host=ec2-54-1-2-3.example.com|ec2-54-1-2-4.example.com',
  'node=ip-10-0-1-5|ip-10-0-1-6 instance=10.0.1.5:9100|10.0.1.6:9100',
  'pod=node-exporter-x2k4l|node-exporter-q8wzn instance=10.0.1.5:9100|10.0.1.6:9100',
  'pod=kube-state-metrics-7d9f8b6c5d-x2k4l node=ip-10-0-1-5|ip-10-0-1-6',
  'pod=etcd-ip-10-0-1-5|etcd-ip-10-0-1-6',
  `pod=${POD}|${NEXT_POD} instance=10.0.1.5:8080|10.0.1.5:9090`,
  `pod=${POD}|${NEXT_POD} node=build-1|db-1`,
  'instance=https://wiki1.example.com|https://wiki2.example.com',
  'instance=shop1:443|shop2:443',
  'host=web-1|web-2 job=wiki|checkout',
  'host=web-1|web-2 shard=1|2',
  'host=web-1|web-2 device=sda1|sda2',
  'id=17|18',
  'uid=a|b',
  'id=/system.slice/cron.service|/system.slice/postgresql.service',
  `pod=wiki-7d9f8b6c5d-x2k4l|${POD}`,
  'pod=shop-cache|shop-proxy',
  'pod=proxy-https-x2k4l|proxy-smtps-q8wzn',
  'pod=shard-1-0|shard-2-0',
  'series=prod.servers.web1.cpu|prod.servers.db1.cpu',
  'series=servers.10_0_1_5.cpu|servers.10_0_1_6.cpu',
  'series=servers.web1.disk1|servers.web1.disk2',
  'series=staging.web1.errors|prod.web1.errors',
  'series=up;instance=db-1:6379|up;instance=db-1:5432',
  'series=cpu;dc=fra1;host=a|cpu;dc=fra2;host=a',
])('two problems: %s', (text) => {
  expect(verdictsOn(text)).toEqual([false, false]);
});

it.for([
  'instance=snmp-exporter:9116 host=db-10-0-1-5|web-10-0-2-7',
  'instance=telegraf:9273 host=10.0.1.5|10.0.2.7',
  'instance=probe:9273 host=10.0.1.5|10.0.2.7',
  'instance=snmp-exporter-1:9116|snmp-exporter-2:9116 host=10.0.1.5|10.0.2.7',
  'instance=probe:9273 series=servers.10_0_1_5.cpu|servers.10_0_1_6.cpu',
  'pod=telegraf-x2k4l|telegraf-q8wzn host=10.0.1.5|10.0.2.7',
  'pod=db-0 id=a|b',
  'node=vm-1|vm-2 host=db-10-0-1-5|web-10-0-2-7',
  'node=vm-1|vm-2 host=база|шлюз',
  'node=vm-1|vm-2 host=数据库|网关',
  'node=vm-1|vm-2 host=17|18',
  'node=vm-1|vm-2 host=arn:aws:db|arn:aws:web',
])('no hold, unlike in reducer version 13: %s', (text) => {
  expect([isHeld(...pairOf(text)), wasHeld(...pairOf(text), 13)]).toEqual([false, true]);
});

describe('at an intake', () => {
  const sent = (id: string, annotations: Texts, labels: Texts = {}): Alert =>
    alertOf({ intake: 'Down', intake_id: id, ...labels }, annotations);

  it.for<[Texts, Texts]>([
    [
      { summary: 'web-1 is unreachable', source: 'web-1.example.com' },
      { summary: 'web-2 is unreachable', source: 'web-2.example.com' },
    ],
    [
      { summary: 'Disk is 91% full', description: 'Host: db-1' },
      { summary: 'Disk is 95.5% full', description: 'Host: db-2' },
    ],
    [
      { summary: 'api1: answers take 250 ms', entity: 'api1' },
      { summary: 'api2: answers take 900 ms', entity: 'api2' },
    ],
    [{ summary: 'No answer on web-1' }, { summary: 'No answer on web-2' }],
  ])('one line has %o and %o, but each new id pages', ([a, b]) => {
    expect([isBundled(sent('a', a), sent('b', b)), isHeld(sent('a', a), sent('b', b))]).toEqual([
      true,
      false,
    ]);
  });

  it('the name of the sender does not make two addresses alike', () => {
    const [a, b] = ['10.0.1.5', '10.0.1.6'].map((source) =>
      sent('a', { summary: 'It is down', source }, { host: 'zabbix' }),
    );
    expect([isHeld(a, b), wasHeld(a, b, 13)]).toEqual([false, true]);
  });

  it('a label that repeats the summary may name the host', () => {
    const [a, b] = ['web-1', 'web-2'].map((host) =>
      sent(host, { summary: `${host} is down` }, { host, problem: `${host} is down` }),
    );
    expect(isBundled(a, b)).toBe(true);
  });

  it.for([
    ['summary', 'Error 500', 'Error 404'],
    ['summary', 'Port 5432 is closed', 'Port 6379 is closed'],
    ['summary', 'eth0 is down', 'eth1 is down'],
    ['summary', 'Host ci-3 is down', 'Host db-3 is down'],
    ['summary', 'Host 10.0.1.5 is down', 'Host 10.0.1.6 is down'],
    ['source', 'ci-runner-3', 'db-primary'],
    ['source', '10.0.1.5', '10.0.1.6'],
    ['source', 'https://wiki.example.com', 'https://shop.example.com'],
    ['component', 'wiki', 'checkout'],
    ['description', 'Host: ci-runner-3', 'Host: db-primary'],
  ])('two problems: %s is %s or %s', ([name, ...values]) => {
    const [a, b] = values.map((value) => sent('a', { summary: 'It is down', [name]: value }));
    expect([isHeld(a, b), isBundled(a, b)]).toEqual([false, false]);
  });
});

it('no hold takes an alert that reducer version 12 or 13 pages', async () => {
  const hosts = [
    '',
    'web-1',
    'web-2',
    'web-1:9100',
    '10.0.0.1:9100',
    '10.0.0.2',
    'a1:443',
    'a2:443',
    'ip-10-0-1-5',
    'ip-10-0-1-6',
    '[fd00::1]:9100',
    'fd00::2',
    'a:b:1',
    'a:b:2',
    'база-1',
    'база-2',
  ];
  const VALUES = {
    host: hosts,
    instance: hosts,
    source: hosts,
    pod: ['', 'db-0', 'db-1', 'a-1-0', 'a-2-0', POD, NEXT_POD, 'exporter-0', 'ip-10-0-1-5'],
    id: ['', '1', '2', '/a', '/b'],
    series: ['', 'servers.a1.x', 'servers.a2.x', 'a1.x', 'a2.x', 'x;host=a1', 'x;host=a2:80'],
    intake: ['', 'tool'],
    intake_id: ['a', 'b'],
    problem: ['', 'web-1 is down', 'web-2 is down'],
    summary: ['web-1 is down', 'web-2 is down', 'at 91%', 'at 95%', 'at 91 ms'],
  };
  const names = Object.keys(VALUES) as (keyof typeof VALUES)[];
  const valueOf = (name: keyof typeof VALUES) => fc.constantFrom(...VALUES[name]);
  const alerts = fc.record(Object.fromEntries(names.map((name) => [name, valueOf(name)])));
  let held = 0;
  const property = fc.property(
    alerts,
    alerts,
    fc.subarray(names, { maxLength: 3 }),
    (first, other, changed) => {
      const second = {
        ...first,
        ...Object.fromEntries(changed.map((name) => [name, other[name]])),
      };
      const [a, b] = [first, second].map(({ source, summary, ...labels }) =>
        alertOf(labels, { source, summary }),
      );
      if (!isHeld(a, b)) return true;
      if (a.labels.join() !== b.labels.join()) held++;
      return wasHeld(a, b, 12) && wasHeld(a, b, 13);
    },
  );
  await fc.assert(property, { numRuns: thorough(200_000, 3_000) });
  expect(held).toBeGreaterThan(10);
});

it('compares alerts whose sender names the machine with the longest possible number', () => {
  const digits = '1'.repeat(LIMITS.labelValue - 1);
  const withNumber = (last: string) =>
    alertOf(
      { intake: 'tool', intake_id: 'a' },
      Object.fromEntries(HOST_ANNOTATIONS.map((name) => [name, digits + last])),
    );
  expect(isHeld(withNumber('1'), withNumber('1'))).toBe(true);
  expect(isHeld(withNumber('1'), withNumber('2'))).toBe(false);
});
