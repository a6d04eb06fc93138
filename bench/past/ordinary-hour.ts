/**
 * Writes the data directory of a node after an hour or more of the ordinary load, with its journal. Sixteen alerts fire
 * and resolve in the first hour.
 */

import path from 'node:path';
import type { Command } from '../../src/commands/command.ts';
import { timesField } from '../../src/commands/input/observe.ts';
import { DAY_MS, MINUTE_MS, SECOND_MS } from '../../src/io/base/lib/time/durations.ts';
import { localTimeIn } from '../../src/io/base/lib/time/zone.ts';
import { readConfig } from '../../src/io/config/read.ts';
import { delivering } from '../../src/io/replay/what-if/outcome-models.ts';
import { VirtualLeader } from '../../src/io/replay/what-if/virtual-leader.ts';
import { openSnapshotStore } from '../../src/io/storage/snapshots/open.ts';
import { DataWriter, type DataOptions } from '../../src/io/tools/sample/data-writer.ts';
import { freezeStates } from '../../src/projections/fold/state/transaction.ts';
import { LAST_RELEASE, RELEASES } from '../../test/released/from-git.ts';
import { isLost, jitterSeconds } from '../footprint/jitter.ts';
import { configFor, HOSTS, HostValues, INTERVAL_MS, METRICS } from '../footprint/load.ts';
import type { ValueOptions } from '../footprint/values.ts';

const BEGINS_AT = Date.parse('2026-01-05T00:00:00Z');
const ENDS_AT = BEGINS_AT + 59.5 * MINUTE_MS;
/** This time lies just before the last snapshot, which is the worst case for a command that folds the end of its range. */
export const LATE_AT = ENDS_AT - SECOND_MS;
/** A node under the ordinary load appends its readings and takes its snapshots at these intervals. */
export const ENTRY_MS = 225;
const SNAPSHOT_MS = 10 * MINUTE_MS;
/** The reducer version of the release that the benchmark compares with. */
const REDUCERS = RELEASES[LAST_RELEASE].reducers;

/** On every 125th host, one series is high for a quarter of an hour. These incidents begin two minutes apart. */
const INCIDENT_EVERY = 125;
const INCIDENT_MS = 15 * MINUTE_MS;
/** The series of one of these alerts. */
export const ONE_SERIES = `hosts.host-${2 * INCIDENT_EVERY}.load.1`;

export async function writeOrdinaryHour(directory: string): Promise<void> {
  await writeOrdinaryLoad({ directory, beginsAt: BEGINS_AT, endsAt: ENDS_AT, busyFrom: BEGINS_AT });
  await keepOneSnapshotOfEachSpan(directory);
}

type LoadOptions = ValueOptions &
  Pick<DataOptions, 'beginsAt' | 'busyFrom' | 'directory' | 'endsAt' | 'segmentBytesMax'> & {
    /** The text of the configuration file. The default is the file of the ordinary load. */
    readonly file?: string;
    /** Returns the commands of the entry at a time. The default is the readings of {@link senders}. */
    readonly commandsAt?: (at: number) => readonly Command[];
  };

export async function writeOrdinaryLoad(options: LoadOptions): Promise<void> {
  const {
    beginsAt,
    commandsAt,
    endsAt,
    file = configFor({ url: 'http://127.0.0.1:1/' }),
  } = options;
  freezeStates(false);
  const read = readConfig(file, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const writer = await DataWriter.open({
    ...options,
    identity: { clusterId: 'bench', nodeId: 'bench' },
    retentionMs: 14 * DAY_MS,
  });
  writer.append(beginsAt, [
    { kind: 'lead', node: 'bench', previousAt: 0 },
    { kind: 'reducers', version: REDUCERS },
    { ...read.command, kind: 'config' },
  ]);
  const leader = new VirtualLeader(
    { node: 'bench', integrationTypes: new Set(['webhook']) },
    { log: writer, localTimeIn, outcomes: delivering() },
  );
  leader.start(beginsAt);
  const readingsUntil = senders(options);
  for (let at = beginsAt + ENTRY_MS; at < endsAt; at += ENTRY_MS) {
    leader.advanceTo(at);
    writer.append(at, commandsAt?.(at) ?? [readingsUntil(at)]);
    if (writer.isFull) await writer.flush();
  }
  await writer.close();
}

/** Returns a function that gives the readings that the hosts have sent since its last call. */
export function senders({
  beginsAt,
  incidentValue = incidentValueInFirstHour,
  ...valueOptions
}: ValueOptions & Pick<DataOptions, 'beginsAt'> & { readonly incidentValue?: IncidentValue }): (
  at: number,
) => Command {
  const hostValues = new HostValues(valueOptions);
  const sentAt = (turn: number): number => beginsAt + (turn * INTERVAL_MS) / HOSTS;
  let turn = 0;
  return (at) => {
    const names: string[] = [];
    const ids: number[] = [];
    const values: number[] = [];
    const times: number[] = [];
    for (; sentAt(turn) < at; turn++) {
      const host = turn % HOSTS;
      const round = Math.floor(turn / HOSTS);
      for (const [i, value] of hostValues.next(host, round).entries()) {
        if (isLost(host * METRICS.length + i, round)) continue;
        const isNew = round === 0;
        ids.push(
          isNew ? -names.push(`hosts.host-${host}.${METRICS[i]}`) : host * METRICS.length + i,
        );
        values.push(incidentValue(host, i, at - beginsAt) ?? value);
        times.push(SECOND_MS * (Math.floor(sentAt(turn) / SECOND_MS) + jitterSeconds(host, round)));
      }
    }
    const columns = { ids: Int32Array.from(ids), values: Float64Array.from(values) };
    return { kind: 'observe', source: 'carbon', names, ...columns, ...timesField(times) };
  };
}

/** Returns the value of a series during an incident, and null while the series is healthy. */
type IncidentValue = (host: number, metric: number, elapsedMs: number) => number | null;

function incidentValueInFirstHour(host: number, metric: number, elapsedMs: number): number | null {
  const incident = host / INCIDENT_EVERY;
  if (!Number.isInteger(incident)) return null;
  const sinceMs = elapsedMs - (3 + 2 * incident) * MINUTE_MS;
  const name = incident % 2 === 0 ? 'load.1' : 'cpu.1';
  return METRICS[metric] === name && sinceMs >= 0 && sinceMs < INCIDENT_MS ? 99 : null;
}

async function keepOneSnapshotOfEachSpan(directory: string): Promise<void> {
  const opened = await openSnapshotStore({ folder: path.join(directory, 'snapshots') });
  if (!opened.ok) throw new Error(opened.message);
  const { good } = await opened.store.list();
  const spanOf = ({ at }: { readonly at: number }): number => Math.floor(at / SNAPSHOT_MS);
  const later = good.filter(
    (each) =>
      each.at < LATE_AT &&
      good.some((other) => other.index < each.index && spanOf(other) === spanOf(each)),
  );
  await opened.store.drop(later.map(({ index }) => index));
  await opened.store.close();
}
