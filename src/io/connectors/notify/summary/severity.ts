/** Orders severities, and finds the alerts that continue a resolved alert with another severity. */

import type { Config } from '#commands/config/config.ts';
import { fingerprint, labelPairs, labelsFrom, labelValue, type Labels } from '#commands/labels.ts';
import { checkOfAlert, levelsOf } from '#views/conditions/check-of-alert.ts';

/** The usual values of the label `severity`, from the lowest to the highest. */
const SEVERITIES = (
  'info p5 p4 low minor ticket p3 medium warn warning p2 major error high p1 page crit critical ' +
  'p0 fatal emergency'
).split(' ');

export function severityOf(labels: Labels): string {
  return labelValue(labels, 'severity');
}

/** Returns a number that grows with the severity of an alert. It is -1 if the severity is absent or unusual. */
export function rankOf(labels: Labels): number {
  return SEVERITIES.indexOf(severityOf(labels).toLowerCase());
}

/** Returns the severities below the severity of an alert, the highest first. The levels of a check have their own order. */
export function lowerSeverities(labels: Labels, config: Config | undefined): readonly string[] {
  const { position, severities } = scaleOf(labels, config);
  return severities.slice(0, Math.max(0, position)).reverse();
}

/** Returns the severities above the severity of an alert, the highest first. */
export function higherSeverities(labels: Labels, config: Config | undefined): readonly string[] {
  const { position, severities } = scaleOf(labels, config);
  return position < 0 ? [] : severities.slice(position + 1).reverse();
}

/** Returns the severities that an alert can have, from the lowest up, and the position of its own severity, or -1. */
function scaleOf(
  labels: Labels,
  config: Config | undefined,
): { readonly severities: readonly string[]; readonly position: number } {
  const found = checkOfAlert(config, labels);
  const levels = found ? levelsOf(found.check).flatMap(({ severity }) => severity ?? []) : [];
  return found && levels.length > 1
    ? { severities: levels, position: found.level }
    : { severities: SEVERITIES, position: rankOf(labels) };
}

/** Returns the fingerprint that an alert would have with another severity. */
export function fingerprintAt(labels: Labels, severity: string): string {
  const others = [...labelPairs(labels)].filter(([name]) => name !== 'severity');
  return fingerprint(labelsFrom([...others, ['severity', severity]]));
}
