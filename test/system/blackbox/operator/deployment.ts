/** The pods of the operator with those who use them: a Prometheus that pushes, a person who silences, a receiver. */

import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { members, Receiver, until, type Daemon } from '../program.ts';
import { podName, probe, StatefulSet, type Spec } from './stateful-set.ts';

/** After the answers to a push, so that a slow machine gets fewer. */
const PUSH_PAUSE_MS = 200;
const HOUR_MS = 3_600_000;

export class Deployment {
  readonly set: StatefulSet;
  readonly #receiver: Receiver;
  /** The alerts that some pod has acknowledged, with their starts. */
  readonly #acknowledged = new Map<string, string>();
  /** The names of the silenced alerts, by the id of the silence. */
  readonly #silences = new Map<string, string>();
  #count = 0;

  private constructor(set: StatefulSet, receiver: Receiver) {
    this.set = set;
    this.#receiver = receiver;
  }

  /** With a silence, and an alert that was notified. */
  static async of(replicas: number, spec: Spec): Promise<Deployment> {
    const receiver = await Receiver.listen();
    const set = await StatefulSet.create(
      spec,
      `route: {receiver: team, group_by: ['...'], group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]`,
    );
    const deployment = new Deployment(set, receiver);
    await set.scale(replicas);
    await deployment.silence();
    await deployment.page();
    return deployment;
  }

  /** Silences a new alert through the first pod; returns the id. */
  async silence(): Promise<string> {
    const name = `Silenced${this.#count++}`;
    let id: string | undefined;
    await until(async () => {
      const answer = await this.set.pod(0).post('/api/v2/silences', {
        matchers: [{ name: 'alertname', value: name, isRegex: false }],
        startsAt: new Date().toISOString(),
        endsAt: new Date(Date.now() + HOUR_MS).toISOString(),
        createdBy: 'alice',
        comment: 'maintenance',
      });
      const text = await answer.text();
      if (answer.ok) id = (JSON.parse(text) as { silenceID: string }).silenceID;
      return answer.ok;
    });
    this.#silences.set(id ?? '', name);
    return id ?? '';
  }

  async expire(id: string): Promise<void> {
    const url = this.set.pod(0).url(`/api/v2/silence/${id}`);
    await until(async () => (await fetch(url, { method: 'DELETE' })).ok);
    this.#silences.delete(id);
  }

  /** Pushes a new alert, and waits until its notification is sent and recorded. */
  async page(): Promise<void> {
    const name = `Alert${this.#count++}`;
    await until(() => this.#push([name]));
    await until(() => this.pages(name) > 0);
    await until(async () => {
      const text = await (await fetch(this.set.pod(0).url('/metrics'))).text();
      return !/^tocsin_delivery_owed(?:\{.*\})? [1-9]/m.test(text);
    });
  }

  /** Pushes new alerts, each once, while `work` runs. */
  async underPushes(work: () => Promise<void>): Promise<void> {
    const over = new AbortController();
    onTestFinished(() => over.abort());
    const pushing = (async () => {
      while (!over.signal.aborted) {
        await this.#push([`Alert${this.#count++}`]);
        await sleep(PUSH_PAUSE_MS);
      }
    })();
    await work().finally(() => over.abort());
    await pushing;
  }

  /** The notifications of an alert; `unmarked` leaves out those that say that they may be a duplicate. */
  pages(name: string, which: 'all' | 'unmarked' = 'all'): number {
    return this.#receiver.notifications.filter(
      ({ groupLabels, headers }) =>
        groupLabels['alertname'] === name &&
        (which === 'all' || headers['tocsin-possible-duplicate'] === undefined),
    ).length;
  }

  /** Waits until all pods are ready and are the only members, all of them voters. Returns the id of their cluster. */
  async oneCluster(): Promise<string> {
    const { pods } = this.set;
    const names = pods.map((_, ordinal) => podName(ordinal)).join();
    for (const pod of pods) {
      await until(async () => {
        if (!(await probe(pod))) return false;
        const seen = await members(pod).catch(() => []);
        const voters = seen.filter(({ role }) => role === 'leader' || role === 'follower');
        const listed = voters.map(({ name }) => name).toSorted();
        return voters.length === seen.length && listed.join() === names;
      });
    }
    const ids = new Set(await Promise.all(pods.map(clusterOf)));
    expect(ids.size).toBe(1);
    return [...ids].join();
  }

  /**
   * There is one cluster, with all silences; each acknowledged alert was notified, none twice without
   * the mark, also when Prometheus pushes them again. Returns the id of the cluster.
   */
  async expectNothingLost(): Promise<string> {
    const clusterId = await this.oneCluster();
    for (const pod of this.set.pods) {
      // A follower applies an entry a moment after another pod has acknowledged it.
      await expect.poll(() => activeSilences(pod)).toEqual([...this.#silences.keys()].toSorted());
    }
    const silenced = [...this.#silences.values()];
    const names = [...this.#acknowledged.keys()].filter((name) => !name.startsWith('Silenced'));
    await until(() => names.every((name) => this.pages(name) > 0));
    await until(() => this.#push([...names, ...silenced]));
    await this.page();
    expect(names.filter((name) => this.pages(name, 'unmarked') > 1)).toEqual([]);
    expect(silenced.filter((name) => this.pages(name) > 0)).toEqual([]);
    return clusterId;
  }

  /** A new cluster has begun: it has no silences, and notifies the firing alerts again. */
  async expectNewCluster(before: string): Promise<void> {
    expect(await this.oneCluster()).not.toBe(before);
    expect(await activeSilences(this.set.pod(0))).toEqual([]);
    const [name = ''] = this.#acknowledged.keys();
    const pages = this.pages(name);
    await until(() => this.#push([name]));
    await until(() => this.pages(name) > pages);
    this.#silences.clear();
    this.#acknowledged.clear();
  }

  /** To every pod, as Prometheus does; true if one has acknowledged. */
  async #push(names: readonly string[]): Promise<boolean> {
    const now = new Date().toISOString();
    const alerts = names.map((alertname) => ({
      labels: { alertname },
      startsAt: this.#acknowledged.get(alertname) ?? now,
      endsAt: new Date(Date.now() + HOUR_MS).toISOString(),
    }));
    const answers = this.set.pods.map((pod) =>
      pod.post('/api/v2/alerts', alerts).then(
        (answer) => answer.ok,
        () => false,
      ),
    );
    if (!(await Promise.all(answers)).includes(true)) return false;
    for (const { labels, startsAt } of alerts) this.#acknowledged.set(labels.alertname, startsAt);
    return true;
  }
}

export async function clusterOf(pod: Daemon): Promise<string> {
  return ((await pod.get('/tocsin/v1/status')) as { clusterId: string }).clusterId;
}

export async function metric(pod: Daemon, name: string): Promise<number> {
  const text = await (await fetch(pod.url('/metrics'))).text();
  return Number(new RegExp(`^${name} (\\S+)`, 'm').exec(text)?.[1]);
}

/** The actions of the audit, the newest first. */
export async function audited(pod: Daemon): Promise<readonly string[]> {
  const audit = await pod.getWhenReady('/tocsin/v1/audit?limit=1000');
  return (audit as { events: { action: string }[] }).events.map(({ action }) => action);
}

async function activeSilences(pod: Daemon): Promise<readonly string[]> {
  const silences = await pod.getWhenReady('/api/v2/silences');
  return (silences as { id: string; status: { state: string } }[])
    .flatMap(({ id, status }) => (status.state === 'active' ? [id] : []))
    .toSorted();
}
