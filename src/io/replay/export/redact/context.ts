/** The types that all parts of the redaction share. */

import type { ApplyConfig } from '#commands/config/config.ts';
import type { Imports } from './imports.ts';
import type { Patterns } from './patterns.ts';
import type { Pseudonyms } from './pseudonyms.ts';

/** What every redactor can use. One context serves a whole export, so a name gets the same pseudonym everywhere. */
export interface Context {
  readonly names: Pseudonyms;
  readonly patterns: Patterns;
  readonly imports: Imports;
  readonly readFile: ReadFile;
}

export type ConfigCommand = Omit<ApplyConfig, 'kind' | 'actor'>;

/** Parses the text of a redacted configuration file. Throws if the file is invalid. */
export type ReadFile = (source: string) => ConfigCommand;

/** Returns the redacted form of a configuration file's command. */
export type RedactConfig = (command: ConfigCommand) => ConfigCommand;
