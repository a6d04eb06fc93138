/** Opens the record of a data directory, for a command that reads it once. */

import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import type { Range } from '../../replay/recording/point.ts';
import { limitedTo, openRecording, type Recording } from '../../replay/recording/recording.ts';
import { clampNotes, rangeIn, type WrittenRange } from '../../replay/recording/written-range.ts';
import type { Terminals } from '../shared/command-io.ts';
import { sentenceOf } from './range-options.ts';
import { Output } from '../shared/render-output.ts';

/** Returns the result of `run`, or prints what is wrong with the directory. */
export async function inRecording(
  directory: string,
  { lastIndex, stderr }: Pick<Terminals, 'lastIndex' | 'stderr'>,
  run: (recording: Recording) => Promise<ExitCode>,
): Promise<ExitCode> {
  const opened = await openRecording(directory);
  if (!opened.ok) {
    await new Output(stderr).lines([`error: ${opened.message}`]);
    return EXIT[opened.code];
  }
  const { recording } = opened;
  await new Output(stderr).lines(recording.notes);
  try {
    return await run(lastIndex === undefined ? recording : limitedTo(recording, lastIndex));
  } finally {
    await recording.close();
  }
}

/** The same for a command that reads a range, which may be wrong, too. */
export function inRange(
  { directory, written }: { readonly directory: string; readonly written: WrittenRange },
  io: Pick<Terminals, 'lastIndex' | 'stderr'>,
  run: (recording: Recording, range: Range) => Promise<ExitCode>,
): Promise<ExitCode> {
  return inRecording(directory, io, async (recording) => {
    const range = await rangeIn(recording, written);
    const diagnostics = new Output(io.stderr);
    if (!range.ok) {
      await diagnostics.lines([`error: ${sentenceOf(range)}`]);
      return EXIT.usage;
    }
    await diagnostics.lines(clampNotes(written, range.value));
    return run(recording, range.value);
  });
}
