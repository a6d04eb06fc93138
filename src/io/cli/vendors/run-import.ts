/** Runs `tocsin import VENDOR`: fetches and saves the answers, converts them, writes the files, and prints the report. */

import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { printable } from '#base/lib/text/characters.ts';
import { counted } from '#base/lib/text/counted.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { problemText } from '#config/problems.ts';
import { realClock } from '#daemon/app/process/system-ports.ts';
import { isProved, reportText } from '#tools/importer/report/report.ts';
import { writePrivateFile } from '#tools/importer/source/files.ts';
import {
  checkDefinitionsFile,
  checkSavedFolder,
  claimFolder,
  DEFINITIONS_FILE,
  REPORT_FILE,
  restrictToOwner,
  writeDefinitions,
} from '#tools/importer/source/folder.ts';
import { KeysFile } from '#tools/importer/source/keys.ts';
import { fetchResponses } from '#tools/importer/source/live.ts';
import { NamesFile } from '#tools/importer/source/names.ts';
import type { Timer } from '#tools/importer/source/pace.ts';
import { unfinishedResponses } from '#tools/importer/source/response-folders.ts';
import { readOverrides, saveOverrides } from '#tools/importer/source/saved-overrides.ts';
import { readSaved } from '#tools/importer/source/saved.ts';
import { apiUrlOf } from '#tools/importer/source/source.ts';
import { ImportFailure, type Vendor } from '#tools/importer/vendor.ts';
import { convert } from '#tools/importer/write/convert.ts';
import { definitionsText } from '#tools/importer/write/file-text.ts';
import { readPersonTemplate, type PersonTemplate } from '#tools/importer/write/person-template.ts';
import { definitionsIn } from '../client/definition-file.ts';
import type { Terminals } from '../shared/command-io.ts';
import { urlOf } from '../shared/failover.ts';
import { readInput } from '../shared/json-file.ts';
import { Output } from '../shared/render-output.ts';
import { recordImport } from './apply-record.ts';
import type { ConvertTask, ImportTask, OverridesTask } from './import-task.ts';
import { postOverrides } from './post-overrides.ts';
import { ProgressLines } from './progress.ts';

const EMAIL_NOTICE = [
  'Without --person-template, people get e-mail only. For that, the section "global" of the',
  'configuration file needs smtp_smarthost and smtp_from. If your mail server asks for a login,',
  'it also needs smtp_auth_username and smtp_auth_password.',
  '',
];

const REAL_TIMER: Timer = {
  monotonicMs: () => performance.now(),
  sleep: (ms, signal) => setTimeout(ms, undefined, { signal }),
};

export async function runImport(
  vendor: Vendor,
  task: ImportTask,
  io: Terminals,
): Promise<ExitCode> {
  try {
    return await (task.kind === 'overrides'
      ? runOverrides(vendor, task, io)
      : runConversion(vendor, task, io));
  } catch (error) {
    const isOfFileSystem = error instanceof Error && 'syscall' in error;
    if (!(error instanceof ImportFailure) && !isOfFileSystem) throw error;
    // A message may quote the vendor, whose text must not control the terminal.
    await new Output(io.stderr).lines(`error: ${error.message}`.split('\n').map(printable));
    return error instanceof ImportFailure && error.isTemporary ? EXIT.unavailable : EXIT.refused;
  }
}

function runOverrides(
  vendor: Vendor,
  { folder, node }: OverridesTask,
  io: Terminals,
): Promise<ExitCode> {
  checkSavedFolder(folder, vendor);
  const file = path.join(folder, DEFINITIONS_FILE);
  const applyCommand = `tocsin definition apply ${existsSync(file) ? shellQuoted(file) : 'FILE'} --url ${shellQuoted(urlOf(node))}`;
  const saved = readOverrides(vendor, folder);
  return postOverrides({ ...saved, vendorTitle: vendor.title, applyCommand }, node, io);
}

async function runConversion(vendor: Vendor, task: ConvertTask, io: Terminals): Promise<ExitCode> {
  const { fetch, folder, personTemplate } = task;
  const file = task.out === '/dev/stdout' ? '-' : (task.out ?? path.join(folder, DEFINITIONS_FILE));
  const stderr = new Output(io.stderr);
  // Everything that the user can get wrong is checked before the fetch, which may take many minutes.
  if (personTemplate === undefined) await stderr.lines(EMAIL_NOTICE);
  const template = personTemplate === undefined ? null : await readTemplate(personTemplate);
  if (file !== '-') checkDefinitionsFile(file, folder);
  if (fetch !== undefined) await fetchInto(folder, vendor, fetch, io);
  else {
    checkSavedFolder(folder, vendor);
    restrictToOwner(folder);
  }

  const keys = new KeysFile(folder);
  const savedNames = new NamesFile(folder);
  const { account, fetchedAt, tokenRemovedFrom } = await readSaved(vendor, folder);
  if (existsSync(unfinishedResponses(folder)))
    await stderr.lines(['warning: a later fetch was not finished, so its answers are not used']);
  await stderr.lines([
    `Converting the answers of ${timeText(fetchedAt).slice(0, 19)}Z, and verifying ${counted(account.schedules.length, 'schedule')}.`,
  ]);
  const conversion = interruptibly(() =>
    convert(keys.withPastedKeys(account, tokenRemovedFrom), {
      template,
      savedNames,
      withTeams: task.withTeams,
      secretFor: (kind, id, name) => keys.secretFor(kind, id, name),
    }),
  );
  // Keys and names are saved first. Otherwise a crash could leave definitions that the next conversion does not repeat.
  keys.save();
  savedNames.save();
  const definitions = definitionsText(conversion, vendor.title, fetchedAt);
  const report = reportText(conversion, { vendor, folder, file: file === '-' ? 'FILE' : file });
  const reportFile = path.join(folder, REPORT_FILE);
  const kept = file === '-' ? null : writeDefinitions({ file, folder, vendor }, definitions);
  const written = definitionsIn(definitions, file);
  if (written.ok && file !== '-' && statSync(file).isFile()) recordImport(file, written.items);
  saveOverrides(folder, conversion, fetchedAt);
  writePrivateFile(reportFile, report);

  if (file === '-') await new Output(io.stdout).text(definitions);
  await new Output(file === '-' ? io.stderr : io.stdout).text(report);
  const unproved = conversion.verdicts.filter((each) => !isProved(each)).length;
  await stderr.lines([
    '',
    `Wrote ${file === '-' ? reportFile : `${file} and ${reportFile}`}.`,
    ...(kept === null
      ? []
      : [
          `warning: ${file} had changes that no import wrote. That version is now ${kept}; carry over what you still need.`,
        ]),
    ...(unproved === 0
      ? []
      : [
          `error: ${counted(unproved, 'schedule')} could not be shown to agree with ${vendor.title}; see the start of the report. The definitions were written all the same.`,
        ]),
  ]);
  return unproved === 0 ? EXIT.ok : EXIT.refused;
}

/**
 * Runs a long computation that writes nothing. The program's signal handlers cannot run until the computation ends, so
 * they are removed meanwhile. Otherwise Ctrl-C would do nothing for up to a minute.
 */
function interruptibly<T>(compute: () => T): T {
  const handlers = (['SIGINT', 'SIGTERM'] as const).flatMap((signal) =>
    process.listeners(signal).map((handler) => ({ signal, handler })),
  );
  for (const { handler, signal } of handlers) process.off(signal, handler);
  try {
    return compute();
  } finally {
    for (const { handler, signal } of handlers) process.once(signal, handler);
  }
}

async function fetchInto(
  folder: string,
  vendor: Vendor,
  { tokenFile, url }: NonNullable<ConvertTask['fetch']>,
  io: Terminals,
): Promise<void> {
  const problem = vendor.problemOfUrl?.(url);
  if (problem) throw new ImportFailure(problem);
  const token = await readToken(tokenFile, vendor);
  claimFolder(folder, vendor);
  // Reading these files reports a mistake in them now, and not only after the fetch.
  new KeysFile(folder);
  new NamesFile(folder);
  const apiUrl = apiUrlOf(vendor, url);
  if (url.pathname.split('/').includes(token))
    throw new ImportFailure(`--api-url must not contain the token. ${vendor.urlHint}`);
  const progress = new ProgressLines(io.stderr);
  try {
    await fetchResponses(
      { vendor, apiUrl, token, progress, clock: realClock, timer: REAL_TIMER },
      folder,
    );
  } catch (error) {
    if (!(error instanceof ImportFailure) || !error.isTemporary) throw error;
    const next = existsSync(unfinishedResponses(folder))
      ? 'Nothing was converted. Run the same command again; within an hour of its start, the fetch continues where it stopped.'
      : 'Nothing was converted. If the cause is temporary, run the same command again later.';
    throw new ImportFailure(`${error.message}\n${next}`, true);
  } finally {
    progress.end();
  }
}

/** No message quotes the content or the name of the file, because a user may give the token in place of that name. */
async function readToken(file: string, { tokenHint }: Vendor): Promise<string> {
  const name = 'the file of --token-file';
  const read = await readInput(file, name);
  if (!read.ok) {
    const [, cause] = /^[^:]+: E[A-Z]+: ([^,]+)/.exec(read.message) ?? [];
    const hint = 'Give the name of a file that contains the token, or - for standard input.';
    throw new ImportFailure(
      `${name} cannot be read: ${cause ?? 'it is not plain text in UTF-8'}. ${hint}`,
    );
  }
  const token = read.value.trim();
  if (token === '') throw new ImportFailure(`${name} is empty. ${tokenHint}`);
  if (/^[!-~]+$/.test(token)) return token;
  throw new ImportFailure(
    `${name} has spaces, several lines or special characters. Write only the token, without a word such as GenieKey or Token before it.`,
  );
}

async function readTemplate(file: string): Promise<PersonTemplate> {
  const name = file === '-' ? 'stdin' : file;
  const text = await readInput(file, name);
  if (!text.ok) throw new ImportFailure(text.message);
  const read = readPersonTemplate(text.value, name);
  if (!read.ok) throw new ImportFailure(read.problems.map(problemText).join('\n'));
  return read.template;
}
