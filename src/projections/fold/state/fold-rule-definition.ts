/** Declares what a new fold rule says about the commands and settings that the previous release cannot handle. */

import type { Command } from '#commands/command.ts';
import type { ApplyConfig } from '#commands/config/config.ts';

export interface FoldRuleDefinition {
  /** The first reducer version that has the rule. */
  readonly since: number;
  /** A kind of command that the previous release cannot decode. */
  readonly kind?: Command['kind'];
  /** The fields of commands that the previous release cannot decode. */
  readonly fields?: readonly string[];
  /** Removes a nested field that the previous release cannot decode. */
  readonly strip?: (command: Command) => Command;
  /** The configuration setting that needs this rule, worded for an error message. */
  readonly setting?: string;
  /** Whether a configuration uses `setting`. The default is to check whether the command has one of `fields`. */
  readonly usedBy?: (command: ApplyConfig) => boolean;
}
