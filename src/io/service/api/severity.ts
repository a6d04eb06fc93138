/**
 * Ranks the usual values of the label `severity`. The server and the web interface both sort alerts by this rank. The
 * file also runs in the browser, so it must not import zod.
 */

/** The classes of severity, most urgent first. `other` is for a missing or unknown value. */
export type Severity = 'critical' | 'warning' | 'info' | 'other';

const WORDS: readonly (readonly [Severity, RegExp])[] = [
  ['critical', /^(critical|crit|page|emergency|fatal|disaster|error|high|sev-?[01]|p[01])$/i],
  ['warning', /^(warning|warn|major|medium|average|sev-?2|p2)$/i],
  ['info', /^(info|information|informational|debug|notice|minor|low|sev-?[345]|p[345])$/i],
];

export const SEVERITY_RANKS: Readonly<Record<Severity, number>> = {
  critical: 0,
  warning: 1,
  info: 2,
  other: 3,
};

/** Caches the class of each label value, because thousands of alerts share a few values. */
const known = new Map<string, Severity>();
const KNOWN_MAX = 1_000;

export function severityOf(word: string): Severity {
  const before = known.get(word);
  if (before !== undefined) return before;
  const severity = WORDS.find(([, words]) => words.test(word))?.[0] ?? 'other';
  if (known.size < KNOWN_MAX) known.set(word, severity);
  return severity;
}
