/** Writes an aged installation into a folder: the data directory, the configuration file and the ledger. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { SeededRandom } from '#base/lib/seeded-random.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { RECORDED_OFFSET_MS_MIN } from '#commands/cluster/clock-records.ts';
import { REDUCERS_MAX } from '#state/reducers.ts';
import { DataWriter } from './data-writer.ts';
import { CONFIG_FILE } from './story/company.ts';
import type { Ledger } from './story/ledger.ts';
import type { StoryOptions } from './story/stage.ts';
import { tellStory } from './story/story.ts';

export interface AgedOptions extends Pick<
  StoryOptions,
  'endsInIncidents' | 'incidentsPerDay' | 'isSample' | 'jobs' | 'node' | 'standingAlerts'
> {
  readonly days: number;
  /** For this many hours before the end, `series` healthy series report every 10 seconds. */
  readonly busyHours: number;
  readonly series: number;
  /** For this many hours before the end, senders repeat themselves every minute, and not every hour. */
  readonly denseHours: number;
  /** For this many days before the end, all groups tick at the default `group_interval`. */
  readonly tickDays: number;
  readonly stormAlerts: number;
  /** The log and the snapshots are kept for this many days before the end. */
  readonly keepDays: number;
  /** The port on 127.0.0.1 to which all receivers send. */
  readonly port: number;
  readonly seed: number;
  /** When the history ends, in epoch milliseconds. Null means now. */
  readonly endsAt: number | null;
}

export interface Installation {
  readonly folder: string;
  readonly dataDir: string;
  readonly configFile: string;
  readonly ledger: Ledger;
}

export const NODE_NAME = 'aged';

export const AGED_DEFAULTS: AgedOptions = {
  node: NODE_NAME,
  days: 400,
  busyHours: 1,
  series: 30_000,
  denseHours: 24,
  tickDays: 32,
  stormAlerts: 5_000,
  standingAlerts: 50,
  incidentsPerDay: 30,
  jobs: [
    { job: 'sync', intervalMs: 30 * MINUTE_MS, severity: 'warning' },
    { job: 'export', intervalMs: HOUR_MS, severity: 'critical' },
  ],
  endsInIncidents: false,
  keepDays: 14,
  port: 5001,
  seed: 1,
  endsAt: null,
};

/**
 * The sample's last entry lies this far in the future, so that the node can start without recording an outage. With more
 * time, a node that starts quickly would record that its clock was set back.
 */
const HAND_OVER_MS = RECORDED_OFFSET_MS_MIN;

const DATA_FOLDER = 'data';
const LEDGER_FILE = 'ledger.json';

/** Writes an installation into an empty folder. `onProgress` gets the number of days that have been written. */
export async function writeInstallation(
  folder: string,
  options: AgedOptions,
  onProgress?: (days: number) => void,
): Promise<Installation> {
  const { keepDays, seed } = options;
  const storyOptions = storyOptionsOf(options);
  const { beginsAt } = storyOptions;
  const random = new SeededRandom(~seed);
  const writer = await DataWriter.open({
    ...storyOptions,
    directory: path.join(folder, DATA_FOLDER),
    identity: { clusterId: random.uuid(), nodeId: random.uuid() },
    retentionMs: keepDays * DAY_MS,
  });
  writer.append(beginsAt, [
    { kind: 'lead', node: options.node, previousAt: 0 },
    { kind: 'reducers', version: REDUCERS_MAX },
  ]);
  const story = tellStory(storyOptions, writer);
  let step = story.next();
  for (; step.done !== true; step = story.next()) {
    if (!writer.isFull) continue;
    await writer.flush();
    onProgress?.((step.value - beginsAt) / DAY_MS);
  }
  if (options.isSample) await writer.leadUntil(() => Date.now() + HAND_OVER_MS);
  await writer.close();
  await writeFile(path.join(folder, CONFIG_FILE), writer.state.config?.command.source ?? '');
  await writeFile(path.join(folder, LEDGER_FILE), `${JSON.stringify(step.value, null, 2)}\n`);
  return readInstallation(folder);
}

/** Rejects if the folder has no complete installation. */
export async function readInstallation(folder: string): Promise<Installation> {
  const ledger = JSON.parse(await readFile(path.join(folder, LEDGER_FILE), 'utf8')) as Ledger;
  return { folder, ...filesOf(folder), ledger };
}

export function filesOf(folder: string): Pick<Installation, 'configFile' | 'dataDir'> {
  return { configFile: path.join(folder, CONFIG_FILE), dataDir: path.join(folder, DATA_FOLDER) };
}

function storyOptionsOf(options: AgedOptions): StoryOptions {
  const { busyHours, days, denseHours, port } = options;
  // The clock's fraction of a second would decide whether a page of the story is shown after 30 seconds or after 31.
  const endsAt = options.endsAt ?? Math.floor(Date.now() / SECOND_MS) * SECOND_MS;
  const beginsAt = endsAt - Math.round(days * DAY_MS);
  const hoursAgo = (hours: number): number =>
    Math.max(beginsAt, endsAt - Math.round(hours * HOUR_MS));
  return {
    ...options,
    beginsAt,
    endsAt,
    slowUntil: hoursAgo(24 * options.tickDays),
    denseFrom: hoursAgo(denseHours),
    busyFrom: hoursAgo(busyHours),
    receiverUrl: `http://127.0.0.1:${port}`,
  };
}
