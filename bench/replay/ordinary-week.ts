/**
 * Writes some hours of an ordinary week, packed by series and with a journal: the ordinary load with its 200 pushed
 * alerts, a policy, and 200 incidents a week.
 */

import { rm } from 'node:fs/promises';
import path from 'node:path';
import type { Command } from '../../src/commands/command.ts';
import { annotationsFrom, fingerprint, labelsFrom } from '../../src/commands/labels.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../src/io/base/lib/time/durations.ts';
import { stateAt } from '../../src/io/replay/reader/state-at.ts';
import { openRecording } from '../../src/io/replay/recording/recording.ts';
import { openSnapshotStore } from '../../src/io/storage/snapshots/open.ts';
import { EMPTY_CONFIG } from '../../src/raft/confchange.ts';
import { HOSTS, INTERVAL_MS, METRICS } from '../footprint/load.ts';
import { ENTRY_MS, senders, writeOrdinaryLoad } from '../past/ordinary-hour.ts';
import { copyConverted, made, packedBySeries, SEGMENT_BYTES } from '../segments/directories.ts';

export const CACHE = path.resolve('node_modules/.cache/tocsin-what-if');
export const BEGINS_AT = Date.parse('2026-01-05T00:00:00Z');
/** The log has a snapshot at this time, when all windows are full. */
export const SNAPSHOT_AT = BEGINS_AT + 8 * MINUTE_MS;

const INCIDENT_EVERY_MS = (7 * DAY_MS) / 200;
const INCIDENT_MS = 15 * MINUTE_MS;
const PUSHED_ALERTS = 200;
/**
 * A changed window needs all earlier readings of a series that comes near its threshold. In the middle of a week, 50 of the
 * incidents of `Load` lie ahead. So this many series have one high reading in the round that begins at `SPIKES_FROM_MS`.
 */
const SPIKES = 50;
const SPIKES_FROM_MS = 110 * MINUTE_MS;

/** `Load` has 2,000 windows, and `OtherLoads` has the other 8,000 windows of the ordinary load. */
function fileOf(hasMissing: boolean): string {
  const window = "value: 'avg(series, 5m)', above: 90, for: 5m";
  return `
route:
  receiver: hook
  group_by: ['...']
  group_wait: 30s
  routes: [{matchers: ['alertname!="DiskFilling"'], escalation: urgent}]
receivers: [{name: hook, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
people:
  - {name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/ana'}]}
  - {name: ben, webhook_configs: [{url: 'http://127.0.0.1:1/ben'}]}
escalations: [{name: urgent, steps: [{notify: [ana], wait: 5m}, {notify: [ben], wait: 30m}]}]
checks:
  - {name: Load, series: 'hosts.*.load.1', ${window}}
  - {name: OtherLoads, series: 'hosts.*.load.{0,2,3,4}', ${window}}
  - {name: HighCpu, series: 'hosts.*.cpu.*', above: 90, for: 5m}
${hasMissing ? "  - {name: Silent, series: 'hosts.*.*.*', missing: 10m}" : ''}
`;
}

/** Returns the cached data directory, and writes it if it is missing. */
export function ordinaryHours(hours: number, hasMissing: boolean): Promise<string> {
  const folder = path.join(CACHE, `${hours}h${hasMissing ? '-missing' : ''}`);
  return made(folder, async (packed) => {
    const directory = await made(`${folder}-unpacked`, (unfinished) => {
      const endsAt = BEGINS_AT + hours * HOUR_MS;
      const readingsUntil = senders({ beginsAt: BEGINS_AT, incidentValue });
      return writeOrdinaryLoad({
        directory: unfinished,
        beginsAt: BEGINS_AT,
        endsAt,
        busyFrom: endsAt,
        segmentBytesMax: SEGMENT_BYTES,
        file: fileOf(hasMissing),
        commandsAt: (at) => [readingsUntil(at), ...pushesAt(at)],
      });
    });
    await addSnapshot(directory, SNAPSHOT_AT);
    await copyConverted(directory, packed, packedBySeries);
    await rm(directory, { recursive: true });
  });
}

async function addSnapshot(directory: string, time: number): Promise<void> {
  const read = await openRecording(directory);
  if (!read.ok) throw new Error(read.message);
  const found = await stateAt(read.recording, { kind: 'time', at: time });
  const [other] = read.recording.manifests;
  await read.recording.close();
  const opened = await openSnapshotStore({ folder: path.join(directory, 'snapshots') });
  if (!opened.ok || found === null || other === undefined) throw new Error(`no state at ${time}`);
  const { at, index, replay, state, term } = found;
  const config = { index: 1, confState: { ...EMPTY_CONFIG, voters: ['bench'] } };
  await opened.store.save(state, { ...other, index, term, at, chain: replay.chain ?? '', config });
  await opened.store.close();
}

/** The incidents are on a window and on a plain check in turn, each on another host. */
function incidentValue(host: number, metric: number, elapsedMs: number): number | null {
  const isSpike = elapsedMs >= SPIKES_FROM_MS && elapsedMs < SPIKES_FROM_MS + INTERVAL_MS;
  if (isSpike && host % (HOSTS / SPIKES) === 0 && METRICS[metric] === 'load.1') return 88;
  const incident = Math.floor(elapsedMs / INCIDENT_EVERY_MS);
  if (host !== (1 + 131 * incident) % HOSTS) return null;
  const isOn = elapsedMs % INCIDENT_EVERY_MS >= INCIDENT_EVERY_MS - INCIDENT_MS;
  return isOn && METRICS[metric] === (incident % 2 === 0 ? 'load.1' : 'cpu.1') ? 99 : null;
}

const ALERTS = Array.from({ length: PUSHED_ALERTS }, (_, i) => ({
  labels: labelsFrom(
    Object.entries({ alertname: 'DiskFilling', instance: `host-${i}`, severity: 'warning' }),
  ),
  annotations: annotationsFrom([['summary', `The disk of host-${i} will be full within a day`]]),
  startsAt: BEGINS_AT,
  generatorUrl: '',
}));

/** Prometheus pushes its alerts once a minute. The log has each repetition as a refresh. */
function pushesAt(at: number): readonly Command[] {
  const source = 'prometheus';
  const endsAt = at + 4 * MINUTE_MS;
  const sinceMs = at - BEGINS_AT - ENTRY_MS;
  if (sinceMs % MINUTE_MS >= ENTRY_MS) return [];
  if (sinceMs === 0)
    return [{ kind: 'alerts', source, alerts: ALERTS.map((each) => ({ ...each, endsAt })) }];
  const fingerprints = ALERTS.map(({ labels }) => fingerprint(labels));
  return [{ kind: 'refresh', source, fingerprints, ends: fingerprints.map(() => endsAt) }];
}
