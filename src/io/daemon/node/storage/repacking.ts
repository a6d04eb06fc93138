/**
 * Chooses which closed segments are packed by series, and when. It works through them in the background, one at a
 * time and newest first, because most queries are about the last days.
 */

import type { Logger } from '#base/ports/system.ts';
import type { Log, SegmentInfo } from '#log/log.ts';

const MIB = 1024 * 1024;
/**
 * A round begins no further segment after files of this size, which are about three full segments. With one round a
 * minute, packing takes under a tenth of a core. In a flood, the other segments wait until the flood is over.
 */
const ROUND_BYTES_MAX = 16 * MIB;
/** A smaller file counts as this size, because starting the thread costs as much as packing such a file. */
const FILE_BYTES_MIN = MIB / 2;

const HINT = 'no data is lost; the segment stays larger, and is slower to query';

export interface RepackingModules {
  readonly log: Pick<Log, 'repack' | 'segments'>;
  readonly logger: Logger;
  /** Whether a segment of this size may be packed by series now. */
  readonly isAllowed: (bytes: number) => boolean;
}

export class Repacking {
  readonly #modules: RepackingModules;
  /** The sequence numbers of the segments that keep their packing. They are tried again only after a restart. */
  #kept = new Set<number>();
  #isRunning = false;
  #hasWarnedOfMemory = false;

  constructor(modules: RepackingModules) {
    this.#modules = modules;
  }

  /** Packs some compressed segments, unless packing is still running. Rejects if the disk fails. */
  runRound(): Promise<void> {
    return this.#runAlone(() => this.#packNewest());
  }

  /**
   * Packs a segment that is still plain, so that its compressed form is never written. It does nothing if several plain
   * segments wait, because compression frees their space sooner. Rejects if the disk fails.
   */
  packPlain(pause: () => Promise<void>): Promise<void> {
    return this.#runAlone(async () => {
      const { isAllowed, log } = this.#modules;
      const [plain, other] = log.segments().filter((each) => each.closed && !each.compressed);
      if (plain === undefined || other !== undefined || this.#hasWarnedOfMemory) return;
      if (isAllowed(plain.bytes)) await this.#pack(plain, pause);
    });
  }

  async #runAlone(work: () => Promise<void>): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      await work();
    } finally {
      this.#isRunning = false;
    }
  }

  async #packNewest(): Promise<void> {
    const { isAllowed, log } = this.#modules;
    const waiting = log
      .segments()
      .filter(({ compressed, isBySeries }) => compressed && !isBySeries);
    this.#kept = new Set(waiting.map((it) => it.sequence).filter((it) => this.#kept.has(it)));
    let spentBytes = 0;
    for (const segment of waiting.toReversed()) {
      if (spentBytes >= ROUND_BYTES_MAX || !isAllowed(segment.bytes)) return;
      if (this.#kept.has(segment.sequence)) continue;
      spentBytes += Math.max(segment.bytes, FILE_BYTES_MIN);
      await this.#pack(segment);
    }
  }

  async #pack({ bytes, file, sequence }: SegmentInfo, pause?: () => Promise<void>): Promise<void> {
    const { log, logger } = this.#modules;
    const result = await log.repack(sequence, pause);
    if (result.outcome === 'repacked') {
      logger.debug('segment packed by series', { file, before: bytes, after: result.bytes.length });
    } else if (result.outcome !== 'postponed') this.#kept.add(sequence);
    if (result.outcome === 'damaged') {
      logger.error('history damaged', { problem: `log/${file}: ${result.problem}` });
    } else if (result.outcome === 'failed') {
      logger.warn('segment not packed by series', { file, problem: result.problem, hint: HINT });
    } else if ('lackingBytes' in result && !this.#hasWarnedOfMemory) {
      this.#hasWarnedOfMemory = true;
      const problem = `packing waits for ${Math.ceil(result.lackingBytes / MIB)} MiB more memory; raise the memory limit`;
      logger.warn('segment not packed by series', { file, problem, hint: HINT });
    }
  }
}
