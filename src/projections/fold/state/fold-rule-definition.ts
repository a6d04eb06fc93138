/** Declares what the list in `fold-rules.ts` says about each fold rule. */

import type { Command } from '#commands/command.ts';
import type { ApplyConfig } from '#commands/config/config.ts';

export interface FoldRuleDefinition {
  readonly since: number;
  /** A kind of command that builds before this rule cannot decode. `fields` lists such fields of commands. */
  readonly kind?: Command['kind'];
  readonly fields?: readonly string[];
  /**
   * Removes a nested field that earlier builds cannot decode. Returns the same object if the command does not have the
   * field.
   */
  readonly strip?: (command: Command) => Command;
  /** The configuration setting that needs this rule, worded for an error message. */
  readonly setting?: string;
  /**
   * Whether a configuration uses `setting`. The default is to check whether the command has one of `fields`. A setting
   * that only the file shows is listed in `io/daemon/app/config/file-settings.ts` instead.
   */
  readonly usedBy?: (command: ApplyConfig) => boolean;
  /**
   * Present if earlier releases accept the setting and ignore it. A file that already has the setting must then keep
   * working.
   */
  readonly wasIgnored?: true;
  /**
   * Set if the configuration key `setting` changes only what is displayed, and no notification. A reload may then add
   * that key even before the cluster has switched to the reducer version of this fold rule. Requires `wasIgnored`.
   */
  readonly onlyAffectsViews?: true;
}
