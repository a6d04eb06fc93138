/**
 * Members with a real log, snapshot store, retention and older log, but without Raft. Entry `n` of their cluster was
 * written in minute `n`, and a snapshot was taken at every tenth entry.
 */

import { onTestFinished } from 'vitest';
import { DAY_MS, MINUTE_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import type { OlderLogPeers } from '../../../../../src/io/base/ports/older-log.ts';
import type { SnapshotStore } from '../../../../../src/io/base/ports/snapshots.ts';
import type { Clock } from '../../../../../src/io/base/ports/system.ts';
import { OlderLog } from '../../../../../src/io/daemon/app/older-log/older-log.ts';
import { storeFormer, storeSegment } from '../../../../../src/io/daemon/app/older-log/segment.ts';
import { hex } from '../../../../../src/io/daemon/node/storage/restore.ts';
import { Retention } from '../../../../../src/io/daemon/node/storage/retention.ts';
import { COMMANDS } from '../../../../../src/io/replay/recording/fold.ts';
import { copiesIn } from '../../../../../src/io/replay/recording/older-log.ts';
import { openRecording, recordedState } from '../../../../../src/io/replay/recording/recording.ts';
import type { OlderLogReach } from '../../../../../src/io/service/api/status.ts';
import { brotliCompressor } from '../../../../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../../../../src/io/storage/disk/digest.ts';
import { createRealDisk } from '../../../../../src/io/storage/disk/real-disk.ts';
import { openSnapshotStore } from '../../../../../src/io/storage/snapshots/open.ts';
import { PageHashes } from '../../../../../src/io/storage/snapshots/root.ts';
import { encodeBatch } from '../../../../../src/log/codec.ts';
import type { LogEntry, LogPoint } from '../../../../../src/log/entry.ts';
import type { Log } from '../../../../../src/log/log.ts';
import { openLog } from '../../../../../src/log/open-log.ts';
import { REDUCERS_MAX } from '../../../../../src/projections/fold/state/reducers.ts';
import { EMPTY_CONFIG } from '../../../../../src/raft/confchange.ts';
import { NEW_CLUSTER } from '../../../../support/scenario-fold.ts';
import { scratch, until } from '../../../../system/blackbox/program.ts';
import { KeepingLogger } from '../../../connectors/monitors/world.ts';

const BEGINS_AT = Date.parse('2026-03-02T00:00:00Z');
/** Timers run this many times as fast as they ask for. */
const SPEED = 100;

export const timeOf = (index: number): number => BEGINS_AT + index * MINUTE_MS;

export interface MemberOptions {
  readonly clusterId?: string;
  /** Is written into every entry, so that two logs can differ. */
  readonly story?: string;
  readonly retentionMs?: number;
  readonly retentionBytes?: number;
}

export class Member {
  readonly logger = new KeepingLogger();
  /** The members that this member asks. */
  others: readonly Member[] = [];
  /** The kind of each query that this member has sent. */
  readonly asked: string[] = [];
  /** May change each answer on its way to this member. */
  onWire = (bytes: Uint8Array, _what: string): Uint8Array => bytes;
  freeBytes = Infinity;
  /** What the reserve of the disk lacks. Other programs have the rest of `diskBytes`. */
  lackingBytes = 0;
  diskBytes = 0;
  /** Runs before each segment of the former log is stored. */
  beforeFormer: () => unknown = () => undefined;
  /** The state that retention sees. */
  state = NEW_CLUSTER;
  /** How far log time is ahead of the last entry. */
  laterMs = 0;
  /** Whether this member answers no other member. */
  isDown = false;
  olderLog!: OlderLog;
  readonly directory: string;
  readonly log: Log;
  readonly retention: Retention;
  readonly #snapshots: SnapshotStore;
  readonly #options: Required<MemberOptions>;
  readonly #clock: Clock = {
    now: () => timeOf(this.log.lastIndex) + this.laterMs,
    monotonicMs: () => performance.now() * SPEED,
    after: (delayMs, task) => {
      const timer = setTimeout(task, Math.min(delayMs, 1_000) / SPEED);
      return () => clearTimeout(timer);
    },
  };

  private constructor(
    directory: string,
    log: Log,
    snapshots: SnapshotStore,
    options: Required<MemberOptions>,
  ) {
    [this.directory, this.log, this.#snapshots, this.#options] = [
      directory,
      log,
      snapshots,
      options,
    ];
    this.retention = new Retention(
      { ...options, snapshotEntries: 10 },
      {
        clock: this.#clock,
        logger: this.logger,
        log,
        snapshots,
        olderLog: { retain: (limits) => this.olderLog.retain(limits) },
        dataDisk: {
          otherOwnBytes: async () => this.olderLog.bytes(),
          deleteOlderBackups: async () => undefined,
        },
        reserve: {
          hasRoomFor: () => true,
          isShort: () => this.lackingBytes > 0,
          restore: async (free) => {
            if (this.lackingBytes === 0) return;
            await free(this.lackingBytes, { freeBytes: 0, totalBytes: this.diskBytes });
          },
        },
        state: () => this.state,
        newest: () => log.lastIndex,
        takeSnapshot: () => Promise.resolve(false),
        onPrune: () => undefined,
      },
    );
  }

  static async create(given: MemberOptions = {}): Promise<Member> {
    const options = {
      clusterId: 'a',
      story: 'n1',
      retentionMs: DAY_MS,
      retentionBytes: 1e9,
      ...given,
    };
    const directory = await scratch();
    const disk = await createRealDisk({ directory: `${directory}/log` });
    const opened = await openLog(
      { clusterId: options.clusterId, nodeId: 'n', create: true, segmentBytesMax: 2_000 },
      { disk, digest: nodeDigest, compressor: brotliCompressor, keepsFormer: true },
    );
    const store = await openSnapshotStore({ folder: `${directory}/snapshots` });
    if (!opened.ok || !store.ok) throw new Error('the stores cannot be opened');
    const member = new Member(directory, opened.log, store.store, options);
    await member.restart();
    onTestFinished(async () => {
      await member.olderLog.close();
      await Promise.all([opened.log.close(), store.store.close()]);
    });
    return member;
  }

  /** Starts the older log anew, so that it knows only what is on the disk. */
  async restart(): Promise<void> {
    await this.olderLog?.close();
    this.olderLog = new OlderLog(
      { ...this.#options, dataDirectory: this.directory },
      {
        clock: this.#clock,
        logger: this.logger,
        diskSpace: () => Promise.resolve({ freeBytes: this.freeBytes, reserveBytes: 1e6 }),
        storeSegment: (order) => storeSegment(order, () => undefined),
        storeFormer: async (order) => {
          await this.beforeFormer();
          return storeFormer(order, () => undefined);
        },
      },
    );
    const peers: OlderLogPeers = {
      members: () => Object.keys(this.others),
      askOlderLog: async (name, request) => {
        const { what } = JSON.parse(request.query) as { what: string };
        this.asked.push(what);
        const other = this.others[Number(name)] as Member;
        if (other.isDown) return null;
        const piece = await other.olderLog.serve('new', request);
        return { ...piece, bytes: this.onWire(piece.bytes, what) };
      },
    };
    const own = { dataDirectory: this.directory, log: this.log, snapshots: this.#snapshots };
    await this.olderLog.open(own, () => peers);
  }

  /** Appends the entries of the cluster up to `last`. */
  async writeUpTo(last: number): Promise<this> {
    while (this.log.lastIndex < last) {
      const first = this.log.lastIndex + 1;
      // Groups of seven entries make segments that do not end at snapshots.
      const length = Math.min(7, last + 1 - first);
      const entries = Array.from({ length }, (_, i): LogEntry => {
        const commands = [{ kind: 'lead', node: this.#options.story, previousAt: 0 }] as const;
        const data = encodeBatch({ at: timeOf(first + i), commands });
        return { index: first + i, term: 1, type: COMMANDS, data };
      });
      await this.log.append({ entries, hardState: { term: 1, vote: null, commit: first - 1 } });
      for (const { index } of entries)
        if (index % 10 === 0) await this.#save(await this.#pointAt(index));
    }
    await this.log.compressClosed();
    await this.retention.enforce();
    return this;
  }

  /** Replaces the log by a snapshot at the entry `index` of the first of `others`, as a leader would send it. */
  async catchUp(
    others: readonly [Member, ...Member[]],
    index = others[0].log.lastIndex,
  ): Promise<this> {
    const restartAfter = await others[0].#pointAt(index);
    await this.#save(restartAfter);
    await this.log.append({
      restartAfter,
      entries: [],
      hardState: { term: 1, vote: null, commit: index },
    });
    this.others = others;
    await this.retention.enforce();
    return this;
  }

  get reach(): OlderLogReach {
    return this.olderLog.reach(0);
  }

  /** Waits until the member has nothing more to copy, or an attempt has failed. */
  async copied(): Promise<this> {
    await until(() => this.reach.isCopyingLog === false);
    return this;
  }

  async copies(): Promise<readonly string[]> {
    return (await copiesIn(this.directory)).map(
      ({ note }) => `${note.firstIndex}-${note.lastIndex}`,
    );
  }

  /** Returns what the history tools find: the runs of entries, the snapshots, and any damage. */
  async recorded(): Promise<{ runs: string[]; snapshots: number[]; damage: unknown[] }> {
    const opened = await openRecording(this.directory);
    if (!opened.ok) throw new Error(opened.message);
    const { recording } = opened;
    const runs: [number, number][] = [];
    const damage: unknown[] = [];
    for await (const item of recording.read({})) {
      const run = runs.at(-1);
      if (item.kind !== 'entry') damage.push(item);
      else if (run?.[1] === item.entry.index - 1) run[1]++;
      else runs.push([item.entry.index, item.entry.index]);
    }
    for (const manifest of recording.manifests) {
      const state = await recordedState(recording, manifest, new PageHashes());
      if (typeof state === 'string') damage.push(state);
    }
    await recording.close();
    const snapshots = recording.manifests.map(({ index }) => index);
    return { runs: runs.map((run) => run.join('-')), snapshots, damage };
  }

  async #pointAt(index: number): Promise<LogPoint> {
    return { index, term: 1, chain: (await this.log.chainAt(index)) as Uint8Array };
  }

  async #save({ chain, index, term }: LogPoint): Promise<void> {
    await this.#snapshots.save(NEW_CLUSTER, {
      reducerVersion: REDUCERS_MAX,
      clusterId: this.#options.clusterId,
      index,
      term,
      at: timeOf(index),
      chain: hex(chain),
      config: { index: 0, confState: EMPTY_CONFIG },
    });
  }
}

export async function founder(entries: number, options?: MemberOptions): Promise<Member> {
  return (await Member.create(options)).writeUpTo(entries);
}

/** Returns a member that has joined `other`, and has copied what it wants. */
export async function newcomer(other: Member, options?: MemberOptions): Promise<Member> {
  return (await (await Member.create(options)).catchUp([other])).copied();
}
