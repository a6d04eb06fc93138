/**
 * The sample company of `tocsin demo --sample`. It is a small and short aged installation, whose senders go on while
 * the demo runs.
 */

import { existsSync } from 'node:fs';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseAddress, type HostPort } from '#base/lib/net/addresses.ts';
import { HOUR_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { freezeStates } from '#state/transaction.ts';
import { lockDataDirectory } from '#storage/snapshots/leveldb/lock.ts';
import { AGED_DEFAULTS, filesOf, writeInstallation, type AgedOptions } from './installation.ts';
import { foundingTeams } from './story/company.ts';
import { fleetSeries, queuesOf } from './story/senders.ts';

/** These sizes let a laptop write the sample within seconds. */
const SAMPLE: AgedOptions = {
  ...AGED_DEFAULTS,
  node: 'sample',
  days: 14,
  busyHours: 0.1,
  series: 12,
  denseHours: 1,
  tickDays: 0.25,
  stormAlerts: 16,
  standingAlerts: 1,
  incidentsPerDay: 10,
  jobs: [{ job: 'export', intervalMs: 6 * HOUR_MS, severity: 'critical' }],
  endsInIncidents: true,
  isSample: true,
};

/** This file in the sample's folder names the port to which all receivers send. */
const PORT_FILE = 'inbox-port';

const READING_INTERVAL_MS = 10 * SECOND_MS;
const PING_INTERVAL_MS = HOUR_MS;

/**
 * Writes the sample, whose receivers all send to `port` on 127.0.0.1. The folder appears only when it is complete.
 * Returns why the sample cannot be written now, or null once it is written.
 */
export async function writeSample(folder: string, port: number): Promise<string | null> {
  freezeStates(false);
  const workFolder = `${folder}-unfinished`;
  const locked = await lockDataDirectory(workFolder);
  if (!locked.ok) {
    return locked.code === 'in-use'
      ? `another demo is writing ${folder} (hint: use that demo, or stop it first)`
      : `cannot use ${workFolder} (hint: delete it, or run the demo in another directory)`;
  }
  // Another demo may have finished the sample just before this demo got the lock.
  if (!existsSync(folder)) {
    const unfinished = path.join(workFolder, 'sample');
    await rm(unfinished, { recursive: true, force: true });
    await writeInstallation(unfinished, { ...SAMPLE, port });
    await writeFile(path.join(unfinished, PORT_FILE), `${port}\n`);
    await rename(unfinished, folder);
  }
  await locked.lock.release();
  await rm(workFolder, { recursive: true, force: true });
  return null;
}

/** Returns the port to which the sample in this folder sends, or null if an earlier release has written the sample. */
export function inboxPortOf(folder: string): Promise<number | null> {
  return readFile(path.join(folder, PORT_FILE), 'utf8').then(Number, () => null);
}

/** Returns the flags with which `tocsin start` runs the sample in this folder. */
export function sampleFlags(folder: string): readonly string[] {
  const { configFile, dataDir } = filesOf(folder);
  return [`--config=${configFile}`, `--data-dir=${dataDir}`, `--name=${SAMPLE.node}`];
}

/**
 * Sends healthy readings and pings to the node at these addresses, until the process ends. Otherwise all heartbeats of
 * the sample would fire after some hours.
 */
export function keepSending({ carbon, http }: Readonly<Record<'carbon' | 'http', string>>): void {
  const address = parseAddress(carbon);
  if (address !== null) void repeat(READING_INTERVAL_MS, () => sendReadings(address));
  void repeat(PING_INTERVAL_MS, () => sendPings(http));
}

/** A failed attempt is repeated after a second, because the node may still be starting. */
async function repeat(intervalMs: number, send: () => Promise<void>): Promise<never> {
  for (;;) {
    const waitMs = await send().then(
      () => intervalMs,
      () => SECOND_MS,
    );
    await setTimeout(waitMs, undefined, { ref: false });
  }
}

function sendReadings({ host, port }: HostPort): Promise<void> {
  const names = [...foundingTeams().flatMap(queuesOf), ...fleetSeries(SAMPLE.series)];
  // These values are below the thresholds of all checks.
  const lines = names.map((name) => `${name} ${Math.round(30 + 30 * Math.random())}\n`);
  return new Promise((resolve, reject) => {
    const socket = connect(port, host);
    socket.unref().on('error', reject).end(lines.join(''), resolve);
  });
}

async function sendPings(address: string): Promise<void> {
  for (const { name } of foundingTeams()) {
    for (const { job } of SAMPLE.jobs) {
      const response = await fetch(`http://${address}/ping/${name}-${job}`, { method: 'HEAD' });
      // Any other refusal lasts: for example, the user may have deleted the heartbeat.
      if (response.status === 503) throw new Error('the node has no leader yet');
    }
  }
}
