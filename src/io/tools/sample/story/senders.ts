/** Plays the programs that send input: Prometheus, the queues' reporters, cron jobs, and the hosts of the fleet. */

import { SeededRandom } from '#base/lib/seeded-random.ts';
import { SECOND_MS } from '#base/lib/time/durations.ts';
import type { PushedAlert } from '#commands/input/alerts.ts';
import { timesField } from '#commands/input/observe.ts';
import { annotationsFrom, fingerprint, labelsFrom } from '#commands/labels.ts';
import type { Team } from './company.ts';
import type { LabelMap } from './ledger.ts';
import type { Script, Stage } from './stage.ts';

const SOURCE = 'Prometheus';
/** Prometheus lets an alert last for this many intervals between its pushes. */
const VALID_RESENDS = 4;
const QUEUES_PER_TEAM = 10;
const FLEET_METRICS = ['cpu', 'memory', 'disk'];
const FLEET_INTERVAL_MS = 10 * SECOND_MS;
/** The readings of one interval arrive evenly, in this many entries. */
const FLEET_ENTRIES = 100;

/** What the summary of each rule says about its host. */
const SYMPTOMS: LabelMap = {
  CertificateExpiring: 'has a certificate that expires within 14 days',
  CheckoutDown: 'has completed no order for 5 minutes',
  CpuThrottled: 'is throttled for a quarter of the time',
  DiskFillingUp: 'has less than 15 % of its disk free',
  HighErrorRate: 'fails over 5 % of its requests',
  HighLatency: 'answers more slowly than 800 ms',
  HostDown: 'does not answer',
  PackagesOutdated: 'has security updates waiting',
  PodCrashLooping: 'has restarted 5 times in 10 minutes',
  RaidDegraded: 'has lost a disk of its array',
  RebootRequired: 'needs a reboot',
  ReplicationLag: 'is over a minute behind its primary',
  TargetUnreachable: 'cannot be scraped',
};

/** Alerts that Prometheus pushes in one request. */
export class PushedAlerts {
  readonly fingerprints: readonly string[];
  readonly #stage: Stage;
  readonly #alerts: readonly Omit<PushedAlert, 'endsAt'>[];
  #isResolved = false;

  /** Fires the alerts, and refreshes them until they are resolved. */
  constructor(stage: Stage, all: readonly LabelMap[]) {
    this.#stage = stage;
    this.#alerts = all.map((labels) => ({
      labels: labelsFrom(Object.entries({ env: 'prod', job: 'node', ...labels })),
      annotations: annotationsFrom([
        ['summary', `${labels['instance']} ${SYMPTOMS[labels['alertname'] ?? '']}`],
        ['runbook_url', `https://wiki.example.com/runbooks/${labels['alertname']}`],
      ]),
      startsAt: stage.now,
      generatorUrl: `https://prometheus.example.com/graph?g0.expr=${labels['alertname']}`,
    }));
    this.fingerprints = this.#alerts.map(({ labels }) => fingerprint(labels));
    this.push(VALID_RESENDS * stage.resendMs);
    stage.start(this.#refreshes(), stage.resendMs);
  }

  /** Pushes the alerts in full, with an end that is `validMs` from now. */
  push(validMs: number): void {
    const alerts = this.#alerts.map((alert) => ({ ...alert, endsAt: this.#stage.now + validMs }));
    this.#stage.send({ kind: 'alerts', source: SOURCE, alerts });
  }

  resolve(): void {
    this.#isResolved = true;
    this.push(0);
  }

  *#refreshes(): Script {
    const stage = this.#stage;
    const fingerprints = this.fingerprints;
    while (!this.#isResolved) {
      const ends = fingerprints.map(() => stage.now + VALID_RESENDS * stage.resendMs);
      stage.send({ kind: 'refresh', source: SOURCE, fingerprints, ends });
      yield stage.resendMs;
    }
  }
}

export function queuesOf({ name }: Team): readonly string[] {
  return Array.from({ length: QUEUES_PER_TEAM }, (_, i) => `queues.${name}.queue-${i}.depth`);
}

/** Sends a reading of each queue. A broken queue is above every threshold that its check ever has. */
export function reportQueues(stage: Stage, queues: readonly string[]): void {
  const depths = queues.map((name) => stage.between(0, 300) + (stage.broken.has(name) ? 1_000 : 0));
  observe(stage, queues, Float64Array.from(depths));
}

export function* queueReadings(stage: Stage): Script {
  const queues = stage.teams.flatMap(queuesOf);
  for (;;) {
    reportQueues(stage, queues);
    yield stage.resendMs;
  }
}

export function ping(stage: Stage, heartbeat: string, signal: 'success' | 'fail'): void {
  const [exitStatus, output] = signal === 'fail' ? [1, 'no space left on device'] : [0, ''];
  stage.send({ kind: 'ping', heartbeat, signal, exitStatus, output });
}

export function* cronJob(stage: Stage, heartbeat: string, intervalMs: number): Script {
  for (;;) {
    if (!stage.broken.has(heartbeat)) ping(stage, heartbeat, 'success');
    yield intervalMs;
  }
}

export function fleetSeries(count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) => {
    const host = Math.floor(i / FLEET_METRICS.length);
    return `fleet.host-${host}.${FLEET_METRICS[i % FLEET_METRICS.length]}`;
  });
}

/** Sends the healthy readings of the busy hours: random walks below every threshold, with two decimals. */
export function* fleetReadings(stage: Stage): Script {
  const { seed, series } = stage.options;
  // The fleet has its own random numbers, so that its size does not change the rest of the story.
  const random = new SeededRandom(seed + 2);
  const names = fleetSeries(series);
  const values = Float64Array.from(names, () => 20 + 50 * random.next());
  const walk = (value: number): number =>
    Math.round(100 * Math.min(85, Math.max(1, value + 4 * random.next() - 2))) / 100;
  for (let part = 0; ; part = (part + 1) % FLEET_ENTRIES) {
    const from = Math.floor((part * series) / FLEET_ENTRIES);
    const to = Math.floor(((part + 1) * series) / FLEET_ENTRIES);
    const walked = values.subarray(from, to).map(walk);
    values.set(walked, from);
    if (to > from) observe(stage, names.slice(from, to), walked);
    yield FLEET_INTERVAL_MS / FLEET_ENTRIES;
  }
}

/** Appends readings as the carbon port does: a known series goes by its id, and times are whole seconds. */
export function observe(stage: Stage, series: readonly string[], values: Float64Array): void {
  const names: string[] = [];
  const ids = Int32Array.from(series, (name) => {
    const id = stage.log.seriesId(name);
    return id < 0 ? -names.push(name) : id;
  });
  const times = new Float64Array(ids.length).fill(stage.now - (stage.now % SECOND_MS));
  stage.send({ kind: 'observe', source: 'carbon', names, ids, values, ...timesField(times) });
}
