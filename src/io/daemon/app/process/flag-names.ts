/**
 * Translates the flag names in error messages. The messages use the flags of `tocsin start`, but the node may have been
 * started with Alertmanager's flags.
 */

/** Maps a flag of `tocsin start`, such as `--http`, to the equivalent flag of the command that was actually run. */
export type FlagNames = Readonly<Record<string, string>>;

/** Matches a flag. A dot may follow it at the end of a sentence, but a flag with a dot inside is not matched. */
const FLAG = /--[a-z][a-z-]*(?!\.?\w)/g;

export function withFlagNames(sentence: string, names: FlagNames): string {
  return sentence.replace(FLAG, (flag) => names[flag] ?? flag);
}
