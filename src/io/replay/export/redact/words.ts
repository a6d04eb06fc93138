/** What every part of the redaction needs. */

import type { ApplyConfig } from '../../../../commands/config.ts';
import type { Patterns } from './patterns.ts';
import type { Pseudonyms } from './pseudonyms.ts';

export interface Words {
  readonly names: Pseudonyms;
  readonly patterns: Patterns;
}

export type ConfigCommand = Omit<ApplyConfig, 'kind' | 'actor'>;

/** Reads a configuration file with pseudonyms; throws with its problems. */
export type ReadFile = (source: string) => ConfigCommand;

/** Gives the configuration of a file in its new form. */
export type RedactedConfig = (command: ConfigCommand) => ConfigCommand;
