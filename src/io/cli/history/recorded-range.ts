/** Opens a data directory as a recording for the duration of one command. */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { withTimes } from '#replay/reader/times.ts';
import { clampNotes, rangeIn, type WrittenRange } from '#replay/reader/written-range.ts';
import { openRecordingOrBackup } from '#replay/recording/backup-recording.ts';
import { withCheckpoints } from '#replay/recording/checkpoints.ts';
import type { Range } from '#replay/recording/point.ts';
import { limitedTo, openRecording, type Recording } from '#replay/recording/recording.ts';
import type { Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { sentenceOf } from './range-options.ts';

interface ReaderIo extends Omit<Terminals, 'stdout'> {
  /** True if the command can answer from the journal. It then accepts a backup file in place of a directory. */
  readonly acceptsBackup?: boolean;
}

/**
 * Opens the recording, calls `run`, and closes the recording. If the directory cannot be opened, prints the reason and
 * returns its exit code. With `range`, only the times in that range are certain to be converted to the wall clock.
 */
export async function inRecording(
  directory: string,
  { acceptsBackup = false, behind, checkpoint, fail, lastIndex, quietUntil, stderr }: ReaderIo,
  run: (recording: Recording) => Promise<ExitCode>,
  range?: WrittenRange,
): Promise<ExitCode> {
  const opened = await (acceptsBackup ? openRecordingOrBackup : openRecording)(directory);
  if (!opened.ok)
    return (
      fail?.(EXIT[opened.code], opened.message) ??
      new Output(stderr).fail(EXIT[opened.code], opened.message)
    );
  const recording = withCheckpoints(opened.recording, checkpoint);
  await new Output(stderr).lines(recording.notes);
  try {
    const applied = lastIndex === undefined ? recording : limitedTo(recording, lastIndex);
    return await run(await withTimes({ ...applied, quietUntil }, { behind, range }));
  } finally {
    await recording.close();
  }
}

interface RangeInDirectory {
  readonly directory: string;
  readonly written: WrittenRange;
  /** True if the command also reads the time outside of its range, as a review does for the period before. */
  readonly readsOutside?: boolean;
}

/** Like {@link inRecording}, but also resolves the range that the user wrote. An invalid range is a usage error. */
export function inRange(
  { directory, readsOutside = false, written }: RangeInDirectory,
  io: ReaderIo,
  run: (recording: Recording, range: Range) => Promise<ExitCode>,
): Promise<ExitCode> {
  const runInRange = async (recording: Recording): Promise<ExitCode> => {
    const range = await rangeIn(recording, written);
    const diagnostics = new Output(io.stderr);
    if (!range.ok) return diagnostics.fail(EXIT.usage, sentenceOf(range));
    await diagnostics.lines(clampNotes(written, range.value));
    return run(recording, range.value);
  };
  return inRecording(directory, io, runInRange, readsOutside ? undefined : written);
}
