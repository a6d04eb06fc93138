/**
 * Recognizes a trigger whose sender has settings that can lose a page, as the recipes of earlier releases had. The
 * trigger is accepted, and the status of its intake shows a warning.
 */

import { fieldsOf, wordOf, type Draft } from './draft.ts';

interface Risk {
  readonly isShownBy: (trigger: Draft) => boolean;
  /** Says what is lost, and what to change. It continues the words `accepted, but`. */
  readonly warning: string;
}

/** Matches Zabbix's link to a problem, if the parameter `event_id` has the id of the trigger. */
const TRIGGER_AS_EVENT = /tr_events\.php\?triggerid=(\d+)&eventid=(?:\d+#&eventid=)?\1$/;

const NEXT_IS_LOST = 'so after a recovery that is not sent, the next problem pages nobody';

const RISKS: readonly Risk[] = [
  {
    isShownBy: ({ urls = [] }) => urls.some((url) => TRIGGER_AS_EVENT.test(url)),
    warning:
      'Zabbix sends the id of its trigger, so a late recovery closes the alert of the next problem. Set event_id to {EVENT.ID}, and trigger_id to {TRIGGER.ID}. See docs/guides/intake-recipes.md',
  },
  {
    isShownBy: (trigger) => lacksStart(trigger) && isOfMonitorScript(trigger),
    warning: `the script tocsin-event does not say when a problem began, ${NEXT_IS_LOST}. Update the script, and its calls in Nagios, Icinga or Netdata. See docs/guides/intake-scripts.md`,
  },
  {
    isShownBy: ({ id }) => /^Uptime Kuma\/\d+$/.test(id),
    warning: `Uptime Kuma's type PagerDuty does not say when a problem began, ${NEXT_IS_LOST}. Use the type Webhook. See docs/guides/intake-recipes.md`,
  },
  {
    isShownBy: ({ data, id, summary }) =>
      hasOnly(data, 'alert_uid title state') && summary === `${id.split('/')[1]} is down`,
    warning: `Gatus does not say when a problem began, ${NEXT_IS_LOST}. Add "changed": "now" to the body. See docs/guides/intake-recipes.md`,
  },
  {
    isShownBy: (trigger) => lacksStart(trigger) && hasOnly(trigger.data, 'code name status'),
    warning: `healthchecks does not say when a problem began, ${NEXT_IS_LOST}. Add changed to the mapping. See docs/guides/intake-recipes.md`,
  },
];

/** Returns the warning about the sender of a draft, or undefined if the draft shows no risk. */
export function riskOf(draft: Draft): string | undefined {
  if (draft.action !== 'trigger') return undefined;
  return RISKS.find(({ isShownBy }) => isShownBy(draft))?.warning;
}

/** Nagios sends the start 0 for a service that has never been OK, so any `changed` shows the right settings. */
function lacksStart({ data, senderAt = 0 }: Draft): boolean {
  return senderAt === 0 && wordOf(data['changed']) === '';
}

/** Whether a value is an object with just these fields, in this order. `names` are separated by spaces. */
function hasOnly(value: unknown, names: string): boolean {
  return Object.keys(fieldsOf(value)).join(' ') === names;
}

/** Whether a trigger has the id and the summary that the manual's commands for Nagios, Icinga or Netdata write. */
function isOfMonitorScript({ data, id, source: host = '', summary = '' }: Draft): boolean {
  if (!`${id}/`.startsWith(`${host}/`) || !hasOnly(data['payload'], 'summary severity source'))
    return false;
  const service = id.slice(host.length + 1);
  return summary.startsWith(`${host} `) || summary.startsWith(`${service} on ${host}:`);
}
