/** Gauges whose values are read at each scrape, and cost nothing between scrapes. */

import { Gauge, type Registry } from 'prom-client';

/** The help text and the function that reads the value, by metric name. */
export type ReadGauges = Readonly<Record<string, readonly [help: string, read: () => number]>>;

export function readGauges(gauges: ReadGauges, registers: Registry[]): void {
  for (const [name, [help, read]] of Object.entries(gauges)) {
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(read());
      },
    });
  }
}
