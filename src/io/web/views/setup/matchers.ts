/** The matchers with which the setup and the forms tell the alerts that page from the alerts that can wait. */

/** The usual words for a warning. A word that some tools rank higher, such as `medium` or `major`, is not among them. */
const WARNING_WORDS = 'warning|warn|minor|low|notice|ticket|p3|p4|sev3|sev4';
/** The usual words for alerts that need no action. */
const INFO_WORDS = 'info|information|informational|debug|none|p5|sev5';

/** Matches the severities that mean a warning or less, in upper or lower case. */
export const WARNING_OR_LESS = `severity=~"(?i)${WARNING_WORDS}|${INFO_WORDS}"`;

export function isWarningOrLess(severity: string): boolean {
  return `${WARNING_WORDS}|${INFO_WORDS}`.split('|').includes(severity.toLowerCase());
}

/** Matches every other severity, also an unknown or a missing severity. */
const ABOVE_WARNING = WARNING_OR_LESS.replace('=~', '!~');

/** These alerts fire all the time or again and again on purpose, so they would page for ever. */
const ON_PURPOSE = 'Watchdog|DeadMansSwitch|DemoWaveHigh';

/** This alert has no severity. It warns days before a gap in a schedule, so it must wake nobody. */
const GAP_ALERT = 'TocsinScheduleGap';

const OTHER_NAMES = `alertname!~"${ON_PURPOSE}|${GAP_ALERT}"`;

/** The alerts that page. */
export const URGENT: readonly string[] = [ABOVE_WARNING, OTHER_NAMES];
/** The warnings, which arrive as quiet messages. */
export const WARNINGS: readonly string[] = [`severity=~"(?i)${WARNING_WORDS}"`, OTHER_NAMES];
/** The alerts about gaps, which arrive as quiet messages too. */
export const GAPS: readonly string[] = [`alertname="${GAP_ALERT}"`];
