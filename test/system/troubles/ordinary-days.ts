/**
 * Generates the ordinary days of a small company around the team of `watch.ts`. Two Prometheus servers push a Watchdog, a
 * relay sends the readings of hosts and services, and a monitor polls Graphite. Things restart and change, but no source
 * is lost.
 */

import { createHash } from 'node:crypto';
import { expect } from 'vitest';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { OPEN, type WebSettings } from '../../../src/io/daemon/http/auth/web-settings.ts';
import { DAY, HOUR, MINUTE, Watch, type Message } from './watch.ts';

type Source = 'graphite' | 'prometheus eu' | 'prometheus us' | 'relay';

const SECOND = 1_000;
/** Time passes in short steps while something happens, and for this long afterwards. */
const BUSY_MS = 12 * MINUTE;
/** The long step is shorter than the four minutes for which a pushed alert is valid. */
const STEP_MS = { busy: MINUTE, idle: 3.5 * MINUTE } as const;
/** A source runs for at least this long between two restarts. */
const UP_MS = 15 * MINUTE;
const MEMBERS = ['n2', 'n3'];

const FILE = `
monitors: [{name: graphite, graphite: {url: 'http://graphite.invalid', targets: ['web.rps']}}]
checks:
  - {name: HighCpu, series: 'servers.*.cpu', above: 90, severity: critical}
  - {name: TrafficLow, series: web.rps, below: 1, severity: critical}
  - {name: SlowShop, series: 'shop.*.latency', value: 'avg(series, 10m)', above: 500, severity: critical}`;

const WITH_LOGIN: WebSettings = {
  ...OPEN,
  tokens: new Map([
    [createHash('sha256').update('ours').digest('hex'), { name: 'ours', scopes: ['push'] }],
  ]),
};
const STRANGERS_PATHS = ['/api/v2/alerts', '/v2/enqueue', '/wp-login.php'];
const STRANGERS_PROGRAMS = ['curl/8.5.0', 'Go-http-client/1.1', 'Prometheus/2.45.0'];

export class OrdinaryDays {
  readonly watch: Watch;
  /** How often each kind of event has happened. */
  readonly counts = new Map<string, number>();
  /** The sources that send nothing until they are taken out of this set. No ordinary event adds a source. */
  readonly lost = new Set<Source>();
  readonly #random: SeededRandom;
  /** What is still to happen, the earliest first. */
  readonly #agenda: { readonly at: number; readonly act: () => unknown }[] = [];
  #busyUntil = 0;
  /** When the latest restart of each source or member ends. */
  readonly #upAt = new Map<string, number>();
  /** The values of the label `pod` with which each Prometheus pushes. During a rollout, it has two. */
  readonly #pods = { eu: new Set(['eu-0']), us: new Set(['us-0']) };
  readonly #series = new Set(['servers.db.cpu', 'shop.pod0.latency']);
  #shopSeries = 'shop.pod0.latency';
  #serial = 0;

  /** For each kind of event, how often it happens in 30 days, and what happens. */
  readonly #events: Readonly<Record<string, readonly [number, () => unknown]>> = {
    deploy: [60, () => this.#deploy()],
    'host that comes and goes': [60, () => this.#runHost()],
    'restart of Prometheus': [12, () => this.#restart(`prometheus ${this.#oneOf(['eu', 'us'])}`)],
    'Prometheus with new labels': [8, () => this.#replacePod(this.#oneOf(['eu', 'us'] as const))],
    'restart of Graphite': [6, () => this.#restart('graphite')],
    'restart of the relay': [6, () => this.#restart('relay')],
    'rolling upgrade': [4, () => this.#upgrade()],
    'patch night': [2, () => this.#patchEverything()],
    'visit of a stranger': [30, () => this.#visit()],
    'new check': [10, () => this.#addCheck()],
  };

  /** Begins with a day of readings, because only then can the loss of the relay wake somebody. */
  static async start(seed: number): Promise<OrdinaryDays> {
    const days = new OrdinaryDays(await Watch.start(), seed);
    await days.watch.load(FILE);
    days.lost.add('prometheus eu').add('prometheus us');
    expect(await days.pass(DAY + HOUR)).toEqual([]);
    days.lost.clear();
    expect(await days.pass(10 * MINUTE)).toEqual([]);
    return days;
  }

  private constructor(watch: Watch, seed: number) {
    [this.watch, this.#random] = [watch, new SeededRandom(seed)];
    watch.every(MINUTE, () => this.#sendInput());
    // The node of the harness is alone, so its status gains the two members that a rolling upgrade stops.
    const { node } = watch.harness;
    const ownStatus = node.status.bind(node);
    node.status = () => {
      const status = ownStatus();
      const others = MEMBERS.flatMap((name) =>
        status.members.map((self) => ({
          ...self,
          name,
          role: 'follower' as const,
          health: this.#isUp(name) ? ('up' as const) : ('down' as const),
        })),
      );
      return { ...status, members: [...status.members, ...others] };
    };
  }

  get kindsOfEvents(): readonly string[] {
    return Object.keys(this.#events);
  }

  /** Spreads the events of `days` days over the next `ms`, each kind at least once. */
  plan(days: number, ms = days * DAY): void {
    for (const [kind, [perMonth, act]] of Object.entries(this.#events))
      for (let i = 0; i < (perMonth * days) / 30; i++)
        this.#after(this.#between(0, ms), () => {
          this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
          return act();
        });
  }

  /** Lets time pass with the planned events, and returns the messages that people have got meanwhile. */
  async pass(ms: number): Promise<readonly Message[]> {
    const messages: Message[] = [];
    for (const end = this.#now + ms; this.#now < end;) {
      while ((this.#agenda[0]?.at ?? Infinity) <= this.#now) {
        await this.#agenda.shift()?.act();
        this.#busyUntil = this.#now + BUSY_MS;
      }
      const nextAt = Math.min(this.#agenda[0]?.at ?? Infinity, end);
      // Input must also be frequent just before an event, or a restart would seem to begin minutes early.
      const isBusy = this.#now < this.#busyUntil || nextAt - this.#now < STEP_MS.idle + MINUTE;
      this.watch.stepMs = isBusy ? STEP_MS.busy : STEP_MS.idle;
      this.watch.troubles = this.watch.harness.troubles();
      const stepMs = Math.min(this.watch.stepMs, nextAt - this.#now);
      messages.push(...(await this.watch.pass(stepMs)));
    }
    return messages;
  }

  /** Sends a request without valid credentials while the server requires a login, and returns the status of the answer. */
  async requestsWithoutToken(path: string, headers: Record<string, string>): Promise<number> {
    const { harness } = this.watch;
    // The helpers of `Watch` have no token, so the login is on only for this request.
    harness.use(WITH_LOGIN);
    const body = JSON.stringify({ routing_key: 'a-key-that-is-not-ours', event_action: 'trigger' });
    const { status } = await harness.request(path, { method: 'POST', headers, body });
    harness.use(OPEN);
    return status;
  }

  /** The alerts go straight into the log, because a month of HTTP requests would take minutes. */
  #sendInput(): void {
    const { watch } = this;
    const alerts = Object.entries(this.#pods).flatMap(([cluster, pods]) =>
      [...(this.#isUp(`prometheus ${cluster}`) ? pods : [])].map((pod) => ({
        labels: labelsFrom(
          Object.entries({ alertname: 'Watchdog', severity: 'none', cluster, pod }),
        ),
        annotations: [],
        startsAt: this.#now,
        endsAt: this.#now + 4 * MINUTE,
        generatorUrl: 'http://127.0.0.1:9090/graph',
      })),
    );
    if (alerts.length > 0) watch.fold({ kind: 'alerts', source: 'Prometheus', alerts });
    if (this.#isUp('relay'))
      watch.reads(Object.fromEntries([...this.#series].map((name) => [name, 10])));
    watch.polls('graphite', this.#isUp('graphite') ? { 'web.rps': 100 } : 'connection refused');
  }

  /** The shop's pod is replaced after a pause, and the file is reloaded. Sometimes the file has a typo for a few minutes. */
  #deploy(): void {
    const { harness } = this.watch;
    this.#series.delete(this.#shopSeries);
    const series = (this.#shopSeries = `shop.pod${++this.#serial}.latency`);
    this.#after(this.#between(0, 5 * MINUTE), () => {
      if (this.#shopSeries === series) this.#series.add(series);
    });
    const hasTypo = this.#random.next() < 0.1;
    if (hasTypo)
      harness.failedReloads = [{ file: 'config', at: this.#now, result: 'refused', problems: '' }];
    this.#after(hasTypo ? this.#between(MINUTE, 4 * MINUTE) : 0, () => {
      harness.failedReloads = [];
      return this.watch.load(`${FILE}\n# deploy of ${series}`);
    });
  }

  #runHost(): void {
    const series = `servers.worker${++this.#serial}.cpu`;
    this.#series.add(series);
    this.#after(this.#between(10 * MINUTE, 2 * DAY), () => this.#series.delete(series));
  }

  /** Stops a source for up to seven minutes. Returns false if it has only just been restarted. */
  #restart(source: string, downMs = this.#between(20 * SECOND, 7 * MINUTE)): boolean {
    if (this.#now < (this.#upAt.get(source) ?? 0) + UP_MS) return false;
    this.#upAt.set(source, this.#now + downMs);
    return true;
  }

  /** Either the old pod stops first, or both pods run side by side for a few minutes. */
  #replacePod(cluster: 'eu' | 'us'): void {
    const overlaps = this.#random.next() < 0.5;
    if (!this.#restart(`prometheus ${cluster}`, overlaps ? 0 : undefined)) return;
    const pods = this.#pods[cluster];
    const [old = ''] = pods;
    pods.add(`${cluster}-${++this.#serial}`);
    this.#after(overlaps ? this.#between(0, 3 * MINUTE) : 0, () => pods.delete(old));
  }

  /** Each follower is down for a few minutes, one after the other. Then another process leads, after a short gap. */
  #upgrade(): void {
    let afterMs = 0;
    for (const member of MEMBERS) {
      const downMs = this.#between(20 * SECOND, 5 * MINUTE);
      this.#after(afterMs, () => this.#restart(member, downMs));
      afterMs += downMs + MINUTE;
    }
    this.#after(afterMs, () => this.watch.restart(this.#between(SECOND, MINUTE)));
  }

  /** All machines reboot within a few minutes, and both Prometheus servers return with new labels. */
  #patchEverything(): void {
    const reboots = [
      () => this.#replacePod('eu'),
      () => this.#replacePod('us'),
      () => this.#restart('graphite'),
      () => this.#restart('relay'),
      () => this.watch.restart(this.#between(MINUTE, 10 * MINUTE)),
    ];
    for (const reboot of reboots) this.#after(this.#between(0, 8 * MINUTE), reboot);
  }

  /** A stranger sends one request, or goes on for up to half an hour. The requests come through a proxy. */
  #visit(): void {
    const path = this.#oneOf(STRANGERS_PATHS);
    const headers = {
      'user-agent': this.#oneOf(STRANGERS_PROGRAMS),
      'x-forwarded-for': `203.0.113.${this.#between(1, 255)}`,
      ...this.#oneOf([{}, { authorization: 'Bearer not-ours' }]),
    };
    const count = this.#oneOf([1, 1, this.#between(2, 30)]);
    for (let i = 0; i < count; i++)
      this.#after(i * MINUTE, async () => {
        expect(await this.requestsWithoutToken(path, headers)).toBeGreaterThanOrEqual(400);
      });
  }

  /** Half of the new checks are saved before the service that sends their series is deployed. */
  async #addCheck(): Promise<void> {
    const name = `queue${++this.#serial}`;
    const check = { series: `${name}.length`, above: 1_000, severity: 'critical' };
    await this.watch.asks('PUT', `/definitions/checks/${name}`, check);
    const afterMs = this.#oneOf([0, this.#between(0, HOUR)]);
    this.#after(afterMs, () => this.#series.add(check.series));
  }

  get #now(): number {
    return this.watch.harness.clock.now();
  }

  #isUp(name: string): boolean {
    return !this.lost.has(name as Source) && this.#now >= (this.#upAt.get(name) ?? 0);
  }

  #after(ms: number, act: () => unknown): void {
    this.#agenda.push({ at: this.#now + ms, act });
    this.#agenda.sort((a, b) => a.at - b.at);
  }

  #between(least: number, most: number): number {
    return least + Math.floor(this.#random.next() * (most - least));
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#between(0, items.length)] as Item;
  }
}
