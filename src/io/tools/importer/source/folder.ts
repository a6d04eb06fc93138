/**
 * Guards the folder of an import: it belongs to one vendor, only its owner can read it, and no conversion overwrites
 * what a person has written.
 */

import {
  chmodSync,
  existsSync,
  lstatSync,
  readdirSync,
  realpathSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { ImportFailure, type Vendor } from '../vendor.ts';
import {
  makePrivateFolder,
  readIfThere,
  readJsonIfIntact,
  sha256,
  writeJsonFile,
  writePrivateFile,
} from './files.ts';
import { KEYS_FILE } from './keys.ts';
import { NAMES_FILE } from './names.ts';
import { ANSWER_FOLDERS, indexFile } from './response-folders.ts';
import { OVERRIDES_FILE } from './saved-overrides.ts';

export const DEFINITIONS_FILE = 'definitions.yml';
export const REPORT_FILE = 'report.txt';
/**
 * Has a hash of each whole file of definitions that a conversion wrote. A file with another hash was edited by hand, if
 * only in a comment, and the next conversion must not overwrite that file.
 *
 * `FILE.applied` has another job: it keeps `apply` from overwriting edits on a node. It has a hash for each item, and
 * it lies beside the definitions, where `apply` finds it without knowing this folder.
 */
const WRITTEN_FILE = 'written.json';
/** How many hashes are kept. A file from an older conversion counts as edited, so it is kept too. */
const HASHES_MAX = 100;

const vendorSchema = z.object({ vendor: z.string() });
const writtenSchema = vendorSchema.extend({ hashesOfDefinitions: z.array(z.string()) });

/** A folder that has only these entries counts as empty. A fetch may have died before it wrote its first file. */
const IGNORED: readonly string[] = ['lost+found', '.DS_Store', ANSWER_FOLDERS.unfinished];

/** Creates the folder for a fetch, or checks that the existing folder is empty or has an import from this vendor. */
export function claimFolder(folder: string, vendor: Vendor): void {
  if (existsSync(folder) && !statSync(folder).isDirectory())
    throw new ImportFailure(`${folder} is a file. Give --save a new or empty directory.`);
  makePrivateFolder(folder);
  const [other] = readdirSync(folder).filter((name) => !IGNORED.includes(name));
  if (!hasImportFrom(folder, vendor) && other !== undefined) {
    throw new ImportFailure(
      `${folder} has files that are not from tocsin import, such as ${other}. Give --save a new or empty directory.`,
    );
  }
  restrictToOwner(folder);
}

/** Checks that the folder has an import from this vendor. It changes nothing. */
export function checkSavedFolder(folder: string, vendor: Vendor): void {
  if (hasImportFrom(folder, vendor)) return;
  const problem = existsSync(folder) ? 'has no saved answers' : 'does not exist';
  throw new ImportFailure(
    `${folder} ${problem}. Give --saved the directory that an earlier import got as --save.`,
  );
}

/** Returns false if the folder has no import. Throws if it has an import from another vendor. */
function hasImportFrom(folder: string, { name }: Vendor): boolean {
  const indexes = Object.values(ANSWER_FOLDERS).map((each) => indexFile(path.join(folder, each)));
  const [found] = [...indexes, path.join(folder, WRITTEN_FILE)].flatMap(
    (file) => readJsonIfIntact(vendorSchema, file)?.vendor ?? [],
  );
  if (found === undefined || found === name) return found === name;
  throw new ImportFailure(
    `${folder} has the answers of "tocsin import ${found}". Use that command, or use another directory for ${name}.`,
  );
}

/** Removes all permissions of other users from a folder and from everything in it. It follows no link in the folder. */
export function restrictToOwner(folder: string): void {
  const restrict = (entry: string): void => {
    const found = lstatSync(entry);
    if (found.isSymbolicLink()) return;
    if ((found.mode & 0o077) !== 0) chmodSync(entry, found.mode & 0o700);
    if (!found.isDirectory()) return;
    for (const name of readdirSync(entry))
      if (name !== 'lost+found') restrict(path.join(entry, name));
  };
  restrict(realpathSync(folder));
}

/** Checks that the definitions can be written to `file`. The folder of the import need not exist yet. */
export function checkDefinitionsFile(file: string, folder: string): void {
  const refuse = (problem: string): never => {
    throw new ImportFailure(
      `cannot write the definitions to ${file}: ${problem}. Give --out another file.`,
    );
  };
  const [first = '', ...deeper] = path.relative(folder, file).split(path.sep);
  const own = [
    KEYS_FILE,
    NAMES_FILE,
    REPORT_FILE,
    OVERRIDES_FILE,
    WRITTEN_FILE,
    ...Object.values(ANSWER_FOLDERS),
  ];
  if (own.includes(first)) refuse(`the import needs ${first} for itself`);
  if (first === '' || (existsSync(file) && statSync(file).isDirectory()))
    refuse('it is a directory');
  const isInFolder = first !== '..' && deeper.length === 0;
  if (!isInFolder && !existsSync(path.dirname(file))) refuse('its directory does not exist');
}

/**
 * Writes the definitions to `file`. If `file` has anything that no conversion of this folder wrote, it is renamed first.
 * Returns its new name, or null if nothing had to be kept.
 */
export function writeDefinitions(
  {
    file,
    folder,
    vendor,
  }: { readonly file: string; readonly folder: string; readonly vendor: Vendor },
  text: string,
): string | null {
  const isThere = existsSync(file);
  // A pipe or a device must not be replaced by a file.
  if (isThere && !statSync(file).isFile()) {
    writeFileSync(file, text);
    return null;
  }
  const target = isThere && lstatSync(file).isSymbolicLink() ? realpathSync(file) : file;
  const record = path.join(folder, WRITTEN_FILE);
  const earlier = readJsonIfIntact(writtenSchema, record)?.hashesOfDefinitions ?? [];
  const hash = sha256(text);
  const hashesOfDefinitions = [...earlier.filter((each) => each !== hash), hash].slice(-HASHES_MAX);
  writeJsonFile(record, { vendor: vendor.name, hashesOfDefinitions });
  const present = readIfThere(target);
  const isEdited =
    present !== null && present.length > 0 && !hashesOfDefinitions.includes(sha256(present));
  const kept = isEdited ? freeNameFor(target) : null;
  if (kept !== null) renameSync(target, kept);
  writePrivateFile(target, text);
  return kept;
}

/** Returns a name such as `definitions.edited-1.yml` that no file has. */
function freeNameFor(file: string): string {
  const { dir, ext, name } = path.parse(file);
  for (let number = 1; ; number++) {
    const free = path.join(dir, `${name}.edited-${number}${ext}`);
    if (!existsSync(free)) return free;
  }
}
