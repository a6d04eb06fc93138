/** Registers metrics with prom-client. A metric that is read at each scrape costs nothing between scrapes. */

import { Counter, Gauge, type Registry } from 'prom-client';

/** The help text and the function that reads the value, by metric name. */
export type ReadGauges = Readonly<Record<string, readonly [help: string, read: () => number]>>;

type Labels = Readonly<Record<string, string | number>>;
type Samples = readonly (readonly [labels: Labels, value: number])[];

export class MetricSet {
  readonly registers: Registry[];

  constructor(registry: Registry) {
    this.registers = [registry];
  }

  /** `labels` has the known values of each label. Every combination of these values starts at 0. */
  counter<Label extends string = never>(
    name: string,
    help: string,
    labels?: Readonly<Record<Label, readonly string[]>>,
  ): Counter<Label> {
    const labelNames = Object.keys(labels ?? {});
    const counter = new Counter({ name, help, labelNames, registers: this.registers });
    let combinations: readonly Labels[] = [{}];
    for (const [label, values] of Object.entries<readonly string[]>(labels ?? {})) {
      combinations = combinations.flatMap((others) =>
        values.map((value) => ({ ...others, [label]: value })),
      );
    }
    for (const combination of combinations) counter.inc(combination, 0);
    return counter;
  }

  gauge(name: string, help: string): Gauge {
    return new Gauge({ name, help, registers: this.registers });
  }

  /** Registers gauges without labels that are read at each scrape. */
  readGauges(gauges: ReadGauges): void {
    for (const [name, [help, read]] of Object.entries(gauges)) {
      this.readGauge(name, help, [], () => [[{}, read()]]);
    }
  }

  /** Registers a gauge whose series each scrape replaces with the result of `read`. */
  readGauge(
    name: string,
    help: string,
    labelNames: readonly string[],
    read: () => Samples | Promise<Samples>,
  ): void {
    new Gauge({
      name,
      help,
      labelNames,
      registers: this.registers,
      async collect() {
        const samples = await read();
        this.reset();
        for (const [labels, value] of samples) this.set(labels, value);
      },
    });
  }
}

/** Returns one sample for each key of `values`. The key becomes the value of `label`. */
export function samplesBy(label: string, values: Readonly<Record<string, number>>): Samples {
  return Object.entries(values).map(([key, value]) => [{ [label]: key }, value]);
}
