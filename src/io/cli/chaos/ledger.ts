/**
 * Collects what the log of a shadow cluster holds: which probes, and how much of the user's traffic.
 *
 * A member that has replaced another has the log only from its first snapshot on. So the ledger is put together from
 * several logs, from the end backwards. A log adds its older entries only if its hash chain leads to the oldest entry
 * that the ledger has. That proves that the present members descend from these entries, even if their owner is gone.
 */

import type { Command } from '#commands/command.ts';
import { labelsObject } from '#views/views.ts';
import type { Member } from './member.ts';
import { PROBE_ALERT, PROBE_SERIES } from './probes.ts';
import { replayTo, type ReplayResult } from './replays.ts';

/** The input in the log, without the probes, and the notifications that it caused. */
export interface Traffic {
  /** The number of readings from each source: `carbon`, `push`, or the name of a monitor. */
  readonly readings: Record<string, number>;
  /** The number of readings that members have dropped, by reason. A killed member may not have recorded its last drops. */
  readonly dropped: Record<string, number>;
  /** The number of pushed alerts. Each repetition of an alert counts. */
  alerts: number;
  intakeRequests: number;
  pings: number;
  /** The number of recorded results of Prometheus rules. */
  ruleResults: number;
  /** The number of notifications that a normal cluster would have sent. */
  notifications: number;
}

/** An entry of the log, and the hash chain up to that entry. */
interface Link {
  readonly index: number;
  readonly chain: string | null;
}

type Log = Pick<Member, 'name' | 'dataDirectory'>;

export class Ledger {
  /** The numbers of the probes that are in the log. */
  readonly probes = new Set<number>();
  readonly traffic: Traffic = noTraffic();
  /** The oldest entry that was counted. Null before the first log is read. */
  #oldest: Link | null = null;

  /** Replays the log of a present member to `index`, and counts the entries that no earlier call has counted. */
  async read(index: number, log: Log): Promise<ReplayResult> {
    const before = this.#oldest?.index ?? Infinity;
    let first = null as Link | null;
    const result = await replayTo(index, log, (folded, replay) => {
      const isNew = folded.index < before && folded.after !== null;
      if (isNew) first ??= { index: folded.index, chain: replay.chain };
      // Take the probes from every entry, because an earlier log may have had a gap.
      const traffic = isNew ? this.traffic : noTraffic();
      const probeSeriesId = replay.seriesId(PROBE_SERIES);
      for (const command of folded.batch.commands) this.#count(command, probeSeriesId, traffic);
    });
    this.#oldest = first ?? this.#oldest;
    return result;
  }

  /**
   * Counts the older entries in the log of a destroyed member, if that log leads to the oldest counted entry. Call it
   * after the present members were read, and for the member that was destroyed last first.
   */
  async readDestroyed(log: Log): Promise<void> {
    if (this.#oldest === null) return;
    const { index, chain } = this.#oldest;
    const result = await replayTo(index, log);
    if (result.index === index && result.chain === chain) await this.read(index, log);
  }

  #count(command: Command, probeSeriesId: number, traffic: Traffic): void {
    const { probes } = this;
    if (command.kind === 'observe') {
      const { ids, names, source, values } = command;
      for (const [i, id] of ids.entries()) {
        const isProbe = id < 0 ? names[-1 - id] === PROBE_SERIES : id === probeSeriesId;
        if (isProbe) probes.add(values[i] as number);
        else add(traffic.readings, source, 1);
      }
    } else if (command.kind === 'alerts') {
      for (const { annotations, labels } of command.alerts) {
        const isProbe = labelsObject(labels)['alertname'] === PROBE_ALERT;
        if (isProbe) probes.add(Number(labelsObject(annotations)['probe']));
        else traffic.alerts++;
      }
    } else if (command.kind === 'lost') {
      for (const { reason, count } of command.losses) add(traffic.dropped, reason, count);
    } else if (command.kind === 'intake') traffic.intakeRequests++;
    else if (command.kind === 'ping') traffic.pings++;
    else if (command.kind === 'evaluation') traffic.ruleResults++;
    else if (command.kind === 'outcome' && command.result === 'delivered') traffic.notifications++;
  }
}

function noTraffic(): Traffic {
  return {
    // These have no prototype, because a monitor may have any name.
    readings: Object.create(null) as Traffic['readings'],
    dropped: Object.create(null) as Traffic['dropped'],
    alerts: 0,
    intakeRequests: 0,
    pings: 0,
    ruleResults: 0,
    notifications: 0,
  };
}

function add(counts: Record<string, number>, name: string, count: number): void {
  counts[name] = (counts[name] ?? 0) + count;
}
