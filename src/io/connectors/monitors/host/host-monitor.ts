/**
 * The `host` monitor. It samples the machine on which the node runs, so that a new user has real data at once. It does
 * not replace a real collector.
 *
 * The series are `host.load1`, `host.uptime_seconds`, `host.cpu.used_percent`, `host.memory.used_percent` and
 * `host.disk.used_percent` (for the disk of the working directory). With `demo` it adds `demo.wave`, which goes from 0
 * to 100 and back every 40 seconds, so that an alert fires and resolves.
 */

import { statfs } from 'node:fs/promises';
import os from 'node:os';
import { from, type Observable } from 'rxjs';
import type { Monitor } from '#commands/config/config.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import { failureWith, polling, type PollResult, type Reading } from '../polling.ts';
import { hostSchema, storedSettings } from './schema.ts';

export const hostMonitor: MonitorType = { schema: hostSchema, run, usesCarbon: true };

function run(monitor: Monitor, context: MonitorContext): Observable<PollResult> {
  const { demo } = storedSettings.parse(JSON.parse(monitor.settings));
  const cpu = new CpuMeter();
  const sample = async (): Promise<PollResult> => {
    const wave: Reading[] = demo ? [['demo.wave', demoWave(context.clock.now())]] : [];
    return { readings: [...machine(), ...cpu.read(), ...(await disk()), ...wave], problem: null };
  };
  return polling(monitor, context, () => from(sample()), failureWith([]));
}

/** The value of the demo wave: 0 at the start of each 40 seconds, 100 in the middle. */
export function demoWave(nowMs: number): number {
  const part = (nowMs % WAVE_MS) / WAVE_MS;
  return Math.round(1_000 * (1 - Math.abs(2 * part - 1))) / 10;
}

const WAVE_MS = 40_000;

function machine(): readonly Reading[] {
  return [
    ['host.load1', os.loadavg()[0] ?? 0],
    ['host.memory.used_percent', percent(os.totalmem() - os.freemem(), os.totalmem())],
    ['host.uptime_seconds', os.uptime()],
  ];
}

/** Measures disk usage as `df` does: blocks reserved for root count as neither used nor free. */
async function disk(): Promise<readonly Reading[]> {
  const { blocks, bfree, bavail } = await statfs(process.cwd());
  const used = blocks - bfree;
  return [['host.disk.used_percent', percent(used, used + bavail)]];
}

/**
 * Measures the percentage of processor time that was used since the previous `read`. The first `read` returns nothing.
 */
class CpuMeter {
  #before: { readonly used: number; readonly all: number } | null = null;

  read(): readonly Reading[] {
    const times = os.cpus().map((cpu) => cpu.times);
    const all = times.reduce((sum, t) => sum + t.user + t.nice + t.sys + t.irq + t.idle, 0);
    const used = all - times.reduce((sum, t) => sum + t.idle, 0);
    const before = this.#before;
    this.#before = { used, all };
    if (before === null || all <= before.all) return [];
    // Capped at 100, because idle time can go backwards: Linux may count time as idle and later reclassify it as I/O
    // wait.
    return [
      ['host.cpu.used_percent', Math.min(100, percent(used - before.used, all - before.all))],
    ];
  }
}

function percent(part: number, whole: number): number {
  return whole > 0 ? Math.round((1_000 * part) / whole) / 10 : 0;
}
