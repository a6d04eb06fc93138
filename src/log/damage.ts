/**
 * Declares how the log reports damage and disk failures. Every damage message names the file, the byte and the entry,
 * and ends with what to do.
 */

/** A fault in a file that no crash can explain. */
export interface LogDamage {
  readonly file: string;
  /** The byte offset in the file. For a compressed segment, it is the offset in the uncompressed data. */
  readonly offset: number;
  /** The first entry that may be damaged. */
  readonly index: number;
  /** Every entry up to this index is intact, as far as it was checked. */
  readonly intactUpTo: number;
  readonly what: string;
}

/** Why a log was not opened. Nothing on disk was changed. */
export interface LogRefusal extends Omit<LogDamage, 'what'> {
  readonly code:
    | 'empty'
    | 'corrupt'
    | 'newer-format'
    | 'other-cluster'
    | 'other-node'
    /** The log is damaged and cannot be salvaged, because the node's term and vote are unknown. */
    | 'vote-unknown';
  readonly message: string;
}

/** Thrown by a read that finds a closed segment damaged. */
export class LogDamaged extends Error {
  readonly code = 'log-damaged';
  readonly damage: LogDamage;

  constructor(damage: LogDamage, directory: string) {
    super(damageMessage(damage, directory));
    this.name = 'LogDamaged';
    this.damage = damage;
  }
}

/**
 * Thrown by every append after the first disk error. The contents of the disk are then unknown, and continuing would
 * acknowledge entries that a restart may not find. The process must exit.
 */
export class LogFailed extends Error {
  readonly code = 'log-failed';

  constructor(directory: string, lastIndex: number, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    super(
      `the log in ${directory} could not be written: ${reason}. ` +
        `Entries up to ${lastIndex} are safe; nothing after them was acknowledged. ` +
        'Fix the disk (is it full?) and start again: recovery needs no help.',
      { cause },
    );
    this.name = 'LogFailed';
  }
}

export function damageMessage(damage: LogDamage, directory: string): string {
  return (
    `${directory}/${damage.file} is damaged at byte ${damage.offset}: ${damage.what}. ` +
    `Entries up to ${damage.intactUpTo} are intact, entry ${damage.index} is not to be trusted. ` +
    'No crash does this; suspect the disk or a copy that was cut short. The files were left as ' +
    'they are: keep them, and let this node rejoin empty or restore it from a backup.'
  );
}
