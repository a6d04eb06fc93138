/** Simulates clients that continuously push alerts and send readings, each time through a random running node. */

import type { Command } from '../../../src/commands/command.ts';
import { NO_TIME, timesField } from '../../../src/commands/input/observe.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { Proposed } from '../../../src/io/base/ports/ingest.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Host } from './host.ts';

interface ClientsModules {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
  /** Called with the answer to the push of the alert with this name. */
  readonly onAnswer: (name: string, result: Proposed) => void;
}

export class Clients {
  readonly #modules: ClientsModules;
  /**
   * Clients have a separate random generator, so that leaving a fault out of a schedule does not change their actions.
   */
  readonly #random: SeededRandom;
  /**
   * A separate generator for the timestamps of points, so that they do not affect a run whose cluster logs no
   * timestamps.
   */
  readonly #delays: SeededRandom;
  #commands = 0;

  constructor(seed: number, modules: ClientsModules) {
    this.#modules = modules;
    this.#random = new SeededRandom(seed ^ 0xc11e);
    this.#delays = new SeededRandom(seed ^ 0x71de);
  }

  work(pauseMsMax: number): void {
    const { cluster, count } = this.#modules;
    const hosts = cluster.living();
    const host = hosts[Math.floor(this.#random.next() * hosts.length)];
    const isPush = this.#random.next() < 0.6;
    const value = this.#random.next() < 0.5 ? 95 + (this.#commands % 3) : 20;
    const series = `servers.${Math.floor(this.#random.next() * 4)}.cpu`;
    if (host !== undefined) {
      if (isPush) this.#push(host, `op-${++this.#commands}`);
      else
        offerReading(
          host,
          series,
          value,
          (code) => count(`reading lost: ${code}`),
          this.#timesOfBatch(host),
        );
    }
    const pauseMs = 1 + this.#random.next() ** 4 * pauseMsMax;
    cluster.time.after(pauseMs, () => this.work(pauseMsMax));
  }

  /**
   * Returns the timestamps of the next points. Most points are on time. Some are late, so that they arrive after newer
   * points, and some arrive in a batch of three.
   */
  #timesOfBatch({ process }: Host): readonly number[] {
    const node = process?.node;
    if (node === undefined) return [];
    const isBatch = this.#delays.next() < 0.2;
    return Array.from({ length: isBatch ? 3 : 1 }, () => {
      const delayMs = Math.floor(this.#delays.next() ** 8 * 30) * 1_000;
      return Math.max(1, Math.floor(node.time().at) - delayMs);
    });
  }

  #push(host: Host, alertname: string): void {
    const labels = labelsFrom([
      ['alertname', alertname],
      ['group', String(this.#commands % 3)],
    ]);
    const alert = { labels, annotations: [], startsAt: 0, endsAt: 0, generatorUrl: '' };
    const command: Command = { kind: 'alerts', source: 'client', alerts: [alert] };
    void host.process?.node
      .propose([command])
      .then((result) => this.#modules.onAnswer(alertname, result));
  }
}

/** Offers a reading to a host's node, as the carbon listener does. The reading is repeated for each of `times`. */
export function offerReading(
  host: Host,
  series: string,
  value: number,
  onLost: (code: string) => void,
  times: readonly number[] = [NO_TIME],
): void {
  const { node } = host.process ?? {};
  if (node === undefined) return;
  const id = node.seriesId(series);
  const generation = node.seriesGeneration();
  node.offer(
    {
      kind: 'observe',
      source: 'carbon',
      names: id < 0 ? [series] : [],
      ids: new Int32Array(times.length).fill(id < 0 ? -1 : id),
      values: new Float64Array(times.length).fill(value),
      ...timesField(times),
      ...(generation > 0 && { generation }),
    },
    ({ code }) => onLost(code),
  );
}
