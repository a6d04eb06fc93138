/** Writes a report to a file, completely or not at all. The file's extension selects the format. */

import { constants } from 'node:fs';
import { access, realpath, rename, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { EXIT, type ExitCode } from '#base/exit.ts';
import type { Output } from '../shared/render-output.ts';
import { withCleanup } from '../shared/unfinished.ts';

export const REPORT_FORMATS = ['html', 'md', 'json'] as const;

export type ReportFormat = (typeof REPORT_FORMATS)[number];

/**
 * Returns the format that the extension of `file` names. Returns HTML for any other extension, or if there is no file.
 */
export function formatOf(file: string | undefined): ReportFormat {
  return REPORT_FORMATS.find((format) => file?.endsWith(`.${format}`)) ?? 'html';
}

/**
 * Where a report is written. A regular file is replaced atomically. A device or a pipe is written directly, and has
 * `isReplaced` false.
 */
interface Target {
  readonly path: string;
  readonly isReplaced: boolean;
}

/** Resolves `file` to a target. For a symbolic link, the file that it points to is replaced and the link stays. */
async function targetOf(file: string): Promise<Target> {
  const found = await stat(file).catch(() => null);
  if (found === null) return { path: file, isReplaced: true };
  if (found.isDirectory()) throw new Error('it is a directory');
  return found.isFile()
    ? { path: await realpath(file), isReplaced: true }
    : { path: file, isReplaced: false };
}

/**
 * Checks that `file` is writable, so that the command can fail before it reads the log. Returns null if it is;
 * otherwise prints the reason and returns an exit code.
 */
export async function problemOfReport(file: string, diagnostics: Output): Promise<ExitCode | null> {
  try {
    const { isReplaced, path: target } = await targetOf(file);
    await access(isReplaced ? path.dirname(target) : target, constants.W_OK);
    return null;
  } catch (error) {
    return refuse(file, error as Error, diagnostics);
  }
}

/**
 * Writes the report and returns `exit`. On failure, prints the reason, leaves no file, and returns the exit code for a
 * disk error.
 */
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
  return withCleanup([unfinished], async () => {
    await writeFile(unfinished, text, { flag: 'wx' });
    await rename(unfinished, file);
  });
}

async function refuse(file: string, { message }: Error, diagnostics: Output): Promise<ExitCode> {
  // Cut off the end of Node's error message, which names the temporary file.
  const why = message.replace(/, \w+ '.*$/s, '');
  return diagnostics.fail(EXIT.disk, `${file} cannot be written: ${why}`);
}
