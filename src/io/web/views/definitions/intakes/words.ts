/** Describes an intake in plain words: its format, its last refusal, and whom its routes notify. */

import type { IntakeStatus } from '#service/api/definitions.ts';
import { equalTo } from '../../../components/matchers/equal-to.ts';
import { filtersText } from '../../../core/filters.ts';
import { linkTo } from '../../../core/router.ts';
import { mapsOf } from '../sentences.ts';
import { textOf, type Definition } from '../words.ts';

export const FORMAT_NAMES = {
  pagerduty: 'PagerDuty’s format',
  opsgenie: 'Opsgenie’s format',
  alertmanager: 'the format of Alertmanager and Grafana',
  sns: 'the format of Amazon SNS',
  oncall: 'a plain webhook',
  mapping: 'a webhook, with the mapping',
} as const;

/** Returns whether the newest request that came with the intake's key was refused. */
export function isRefusing({ lastEvent, lastRefusal }: IntakeStatus): boolean {
  return lastRefusal !== null && (lastEvent === null || lastRefusal.at > lastEvent.at);
}

/** Returns words that can follow `a request was`. The reason of a warning already says that the request was accepted. */
export function refusalText({
  isWarning,
  reason,
}: NonNullable<IntakeStatus['lastRefusal']>): string {
  return isWarning ? reason : `refused: ${reason}`;
}

/** Returns the policies and the receivers that the own routes of an intake name, at any depth. */
export function notifiedBy(
  definition: Definition,
): readonly { readonly kind: 'escalations' | 'receivers'; readonly name: string }[] {
  const all = mapsOf(definition['routes']).flatMap((route) => [
    { kind: 'escalations' as const, name: textOf(route['escalation'] ?? '') },
    { kind: 'receivers' as const, name: textOf(route['receiver'] ?? '') },
    ...notifiedBy(route),
  ]);
  const byKey = new Map(all.map((each) => [`${each.kind} ${each.name}`, each]));
  return [...byKey.values()].filter(({ name }) => name !== '');
}

/** Says whom an intake notifies, such as `the policy urgent`. */
export function notifiedText(definition: Definition): string {
  const names = notifiedBy(definition).map(
    ({ kind, name }) => `the ${kind === 'escalations' ? 'policy' : 'receiver'} ${name}`,
  );
  if (names.length > 0) return names.join(' and ');
  return mapsOf(definition['routes']).length > 0
    ? 'the default receiver'
    : 'the default recipients for each alert’s labels';
}

/** Returns the link to the open alerts of an intake. */
export function intakeAlertsLink(name: string): string {
  return linkTo(['alerts'], { filter: filtersText(equalTo({ intake: name })) });
}
