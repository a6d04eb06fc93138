/**
 * Ordinary incidents in which an on-call engineer fears that an alerter keeps a page back. The names, the labels and the
 * timing come from real exporters and rules, and not from the rules of the product.
 */

import type { Episode, Writer } from './episode.ts';
import { CATCH_ALL, MINUTE, SECOND, type Alert, type Problem } from './life.ts';
import { suffixOf } from './shapes.ts';

/** Where a problem is. `variant` is the word by which a reader tells two problems on one machine apart. */
type Place = Pick<Alert, 'labels' | 'machine'> & { readonly variant: string };

function ofPrometheus({ team }: Episode, name: string, variant: string): Problem {
  return { source: 'Prometheus', name, team: team.name, variant };
}

const ofIntake = (name: string): Problem => ({ source: 'intake', name, team: CATCH_ALL });

/** Somebody answers a minor problem and leaves it firing. After `delay`, a serious problem fires under the same rule. */
function minorThenSerious(
  episode: Episode,
  name: string,
  [minor, serious]: readonly [Place, Place],
  delay: number,
): void {
  const fires = ({ variant, ...place }: Place, from: number, until: number): Problem => {
    const problem = ofPrometheus(episode, name, variant);
    episode.alerts.push({ problem, ...place, firings: [{ from, until }] });
    return problem;
  };
  const { at } = episode;
  const { from, until } = episode.firing(at + delay);
  episode.answers(fires(minor, at, until + 5 * MINUTE), at);
  fires(serious, from, until);
}

/** Somebody answers a full log volume, and then the database's volume on the same host fills up too. */
function secondFilesystem(episode: Episode): void {
  const machine = `db${episode.unusedNumber}`;
  const volume = (device: string, mountpoint: string): Place => ({
    machine,
    variant: mountpoint,
    labels: { job: 'node', instance: `${machine}:9100`, device, fstype: 'ext4', mountpoint },
  });
  minorThenSerious(
    episode,
    'NodeFilesystemAlmostOutOfSpace',
    [volume('/dev/nvme1n1', '/var/log'), volume('/dev/nvme2n1', '/var/lib/postgresql')],
    episode.dice.minutes(15, 35),
  );
}

/** Somebody answers a Redis cache that is out of memory, and then the session store on the host's next port runs out too. */
function redisOnNextPort(episode: Episode): void {
  const machine = `cache${episode.unusedNumber}`;
  const redis = (port: string): Place => ({
    machine,
    variant: port,
    labels: { job: 'redis_exporter_targets', instance: `redis://${machine}:${port}` },
  });
  minorThenSerious(
    episode,
    'RedisOutOfConfiguredMaxmemory',
    [redis('6379'), redis('6380')],
    episode.dice.minutes(8, 25),
  );
}

/** Somebody answers a dead access port, and then the uplink of the same switch goes down, with only numbers to tell them apart. */
function uplinkOfSameSwitch(episode: Episode): void {
  const machine = `switch${episode.unusedNumber}`;
  const port = (number: number): Place => ({
    machine,
    variant: `1/0/${number}`,
    labels: {
      job: 'snmp',
      instance: machine,
      ifIndex: `101${number}`,
      ifName: `Gi1/0/${number}`,
      ifDescr: `GigabitEthernet1/0/${number}`,
    },
  });
  minorThenSerious(episode, 'InterfaceDown', [port(17), port(48)], episode.dice.minutes(8, 30));
}

/** Somebody answers the lag of the analytics consumers, and then the billing consumers of the same Kafka topic stall. */
function secondConsumerGroup(episode: Episode): void {
  const number = episode.unusedNumber;
  const group = (variant: string): Place => {
    const machine = `${variant}-${number}`;
    const exporter = { job: 'kafka-exporter', instance: 'kafka-exporter:9308' };
    const labels = { ...exporter, consumergroup: machine, topic: 'orders', partition: '3' };
    return { machine, variant, labels };
  };
  minorThenSerious(
    episode,
    'KafkaConsumerGroupLag',
    [group('analytics'), group('billing')],
    episode.dice.minutes(10, 30),
  );
}

/** The labels that kube-prometheus adds to each series of kube-state-metrics. */
const KUBE_STATE_METRICS = { job: 'kube-state-metrics', instance: '10.0.3.7:8443' };

/** Somebody answers a failed report job, whose alert fires until the job is deleted, and then the backup job fails. */
function secondCronJob(episode: Episode): void {
  const delay = episode.dice.pick([15, 30]);
  // Kubernetes names the job of a CronJob after the minute at which the job was due.
  const due = 28_495_000 + episode.unusedNumber;
  const job = (variant: string, minute: number): Place => {
    const machine = `${variant}-${minute}`;
    const own = { container: 'kube-rbac-proxy-main', namespace: 'batch', condition: 'true' };
    return { machine, variant, labels: { ...KUBE_STATE_METRICS, ...own, job_name: machine } };
  };
  minorThenSerious(
    episode,
    'KubeJobFailed',
    [job('report', due), job('backup', due + delay)],
    delay * MINUTE,
  );
}

/** Somebody answers a Docker worker at its memory limit, and then the database's container on the same host reaches its limit. */
function secondContainer(episode: Episode): void {
  const number = episode.unusedNumber;
  const container = (variant: string, image: string, hash: string): Place => {
    const machine = `shop${number}-${variant}-1`;
    const id = `/system.slice/docker-${hash.repeat(4)}.scope`;
    const labels = { job: 'cadvisor', instance: `docker${number}:8080`, id, image, name: machine };
    return { machine, variant, labels };
  };
  minorThenSerious(
    episode,
    'ContainerHighMemoryUsage',
    [
      container('worker', 'registry.example.com/shop:4.2.1', '3f9a1c07be52d846'),
      container('mysql', 'mysql:8.0', 'c81d5e3a90f7246b'),
    ],
    episode.dice.minutes(8, 25),
  );
}

/** Somebody answers a crashing pod and rolls out a fix, and the new pod crashes too, for the 15 minutes that the rule waits. */
function fixDoesNotHold(episode: Episode): void {
  const { at, dice } = episode;
  const problem = ofPrometheus(episode, 'KubePodCrashLooping', 'api');
  const crashes = (replicaSet: string, firing: Alert['firings'][number]): void => {
    const number = episode.unusedNumber;
    const machine = `api-${replicaSet}-${suffixOf(number)}`;
    const uid = `6f1c2b7e-0000-4000-8000-000000000${number}`;
    const pod = { namespace: 'shop', container: 'api', pod: machine, uid };
    const labels = { ...KUBE_STATE_METRICS, ...pod, reason: 'CrashLoopBackOff' };
    episode.alerts.push({ problem, machine, labels, firings: [firing] });
  };
  const rolloutAt = at + dice.minutes(8, 14);
  // The rule looks back five minutes, so the alert of the old pod outlives the pod.
  crashes('7d9f8b6c5d', { from: at, until: rolloutAt + 5 * MINUTE });
  episode.answers(problem, at);
  crashes('5c6b77f4d8', episode.firing(rolloutAt + 16 * MINUTE));
}

/**
 * A wrong DNS change fails the probes of six preview sites and of the shop, and somebody answers the push message. An answer
 * to one group's page covers the whole group. An SMS or a call may only count the shop, so their answers would fail the oracle.
 */
function shopAmongPreviews(episode: Episode): void {
  const { at, dice } = episode;
  const until = at + dice.minutes(25, 30);
  const fails = (problem: Problem, machine: string): void => {
    const labels = { job: 'blackbox', instance: `https://${machine}.example.com` };
    // Prometheus spreads its probes over the scrape interval, so the alerts begin at one of two evaluations.
    const from = at + dice.pick([0, 15]) * SECOND;
    episode.alerts.push({ problem, machine, labels, firings: [{ from, until }] });
  };
  const previews = ofPrometheus(episode, 'BlackboxProbeFailed', 'preview');
  for (let i = 0; i < 6; i++) fails(previews, `preview-${episode.unusedNumber}`);
  fails({ ...previews, variant: 'shop' }, `shop-${episode.unusedNumber}`);
  episode.answers(previews, at, 'push');
}

/** Icinga reports a filling disk as a warning, and later as critical under the same deduplication key. */
function warningTurnsCritical(episode: Episode): void {
  const { at, dice } = episode;
  episode.alerts.push({
    problem: ofIntake('DISK CRITICAL - free space: /srv 812 MB (2%)'),
    machine: `files${episode.unusedNumber}`,
    labels: {},
    warning: { at, summary: 'DISK WARNING - free space: /srv 7310 MB (18%)' },
    firings: [episode.firing(at + dice.minutes(10, 30))],
  });
}

/** After a patch night, Zabbix reports a harmless Windows service on ten hosts, and SQL Server on one of these hosts. */
function sqlServerAfterPatchNight(episode: Episode): void {
  const { at, dice } = episode;
  const until = at + dice.minutes(28, 32);
  const stops = (problem: Problem, machine: string, from: number): void => {
    const dedupKey = `${4_810_000 + episode.unusedNumber}`;
    episode.alerts.push({ problem, machine, dedupKey, labels: {}, firings: [{ from, until }] });
  };
  const service = (name: string): Problem =>
    ofIntake(`Windows: ${name} is not running (startup type automatic)`);
  const spooler = service('"Spooler" (Print Spooler)');
  const hosts = Array.from({ length: 10 }, (_, i) => `win${episode.unusedNumber + i}`);
  for (const [i, host] of hosts.entries()) stops(spooler, host, at + i * 10 * SECOND);
  const i = dice.number(5, 9);
  const sqlServer = service('"MSSQLSERVER" (SQL Server (MSSQLSERVER))');
  stops(sqlServer, hosts[i] ?? '', at + i * 10 * SECOND);
  episode.answers(spooler, at + 2 * MINUTE);
}

/** The episodes that `field.test.ts` plays. Each list is one life. */
export const FIELD_LIVES: readonly (readonly Writer[])[] = [
  [secondFilesystem, redisOnNextPort, fixDoesNotHold, warningTurnsCritical],
  [uplinkOfSameSwitch, secondConsumerGroup, sqlServerAfterPatchNight],
  [secondCronJob, secondContainer, shopAmongPreviews],
];
