/** The file of a report: its format by its ending, written completely or not at all. */

import { constants } from 'node:fs';
import { access, realpath, rename, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import type { Output } from '../shared/render-output.ts';
import { withoutRemains } from '../shared/unfinished.ts';

export const REPORT_FORMATS = ['html', 'md', 'json'] as const;

export type ReportFormat = (typeof REPORT_FORMATS)[number];

/** The format that the ending of a file names; HTML for any other, and without a file. */
export function formatOf(file: string | undefined): ReportFormat {
  return REPORT_FORMATS.find((format) => file?.endsWith(`.${format}`)) ?? 'html';
}

/** Where a text goes: `isReplaced` is false for a device or a pipe, which takes the text itself. */
interface Target {
  readonly path: string;
  readonly isReplaced: boolean;
}

/** A link stays a link: the file that it names is replaced. */
async function targetOf(file: string): Promise<Target> {
  const found = await stat(file).catch(() => null);
  if (found === null) return { path: file, isReplaced: true };
  if (found.isDirectory()) throw new Error('it is a directory');
  return found.isFile()
    ? { path: await realpath(file), isReplaced: true }
    : { path: file, isReplaced: false };
}

/** Prints why a file could not be written, before the log is read for it; null when it can. */
export async function problemOfReport(file: string, diagnostics: Output): Promise<ExitCode | null> {
  try {
    const { isReplaced, path: target } = await targetOf(file);
    await access(isReplaced ? path.dirname(target) : target, constants.W_OK);
    return null;
  } catch (error) {
    return refuse(file, error as Error, diagnostics);
  }
}

/** Returns `exit` when the file is written; otherwise prints the reason and leaves no file. */
export async function writeReport(
  file: string,
  text: string,
  { exit, diagnostics }: { readonly exit: ExitCode; readonly diagnostics: Output },
): Promise<ExitCode> {
  try {
    const { isReplaced, path: target } = await targetOf(file);
    if (isReplaced) await replace(target, text);
    else await writeFile(target, text);
    return exit;
  } catch (error) {
    return refuse(file, error as Error, diagnostics);
  }
}

function replace(file: string, text: string): Promise<void> {
  const unfinished = `${file}.unfinished-${process.pid}`;
  return withoutRemains([unfinished], async () => {
    await writeFile(unfinished, text, { flag: 'wx' });
    await rename(unfinished, file);
  });
}

async function refuse(file: string, { message }: Error, diagnostics: Output): Promise<ExitCode> {
  // The end of a message of Node.js names the unfinished file.
  const why = message.replace(/, \w+ '.*$/s, '');
  await diagnostics.lines([`error: ${file} cannot be written: ${why}`]);
  return EXIT.disk;
}
