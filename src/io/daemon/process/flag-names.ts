/**
 * Error texts name the flags of `tocsin start`; a node may have been started with those of
 * Alertmanager.
 */

/** By a flag of `tocsin start`, such as `--http`, the one of that program. */
export type FlagNames = Readonly<Record<string, string>>;

/** A word that begins with two hyphens; a dot ends it where a sentence ends. */
const FLAG = /--[a-z][a-z-]*(?!\.?\w)/g;

export function withFlagNames(sentence: string, names: FlagNames): string {
  return sentence.replace(FLAG, (flag) => names[flag] ?? flag);
}
