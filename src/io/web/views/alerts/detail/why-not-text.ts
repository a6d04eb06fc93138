/** Words the answer of `tocsin explain --why-not` for the web interface, and adds whom the alert's policies page. */

import { capitalized } from '#base/lib/text/capitalized.ts';
import type { ListedPolicy } from '#service/api/routing.ts';
import type { Story } from '#service/api/stories.ts';
import { receiverText } from '../../../core/integrations.ts';
import { namesText } from '../../../core/names.ts';

type Answer = NonNullable<Story['whyNot']>;

/**
 * Returns the sentences that answer why `receiver` was not paged. `receivers` and `policies` belong to the alert, and
 * `isPerson` says whether `receiver` is a person.
 */
export function whyNotSentences(
  { awaitsStep, kind, receiver, shortText: why }: Answer,
  receivers: readonly string[],
  policies: readonly ListedPolicy[],
  isPerson: boolean,
): readonly string[] {
  if (kind === 'notified') return [`${receiver} was ${why}.`];
  if (kind === 'not known') return [`${capitalized(why)}.`];
  const subject = `${receiver} was not ${isPerson ? 'paged' : 'notified'}`;
  if (isPerson && kind === 'no route' && policies.length === 0) {
    const names = receivers.map(receiverText).join(', ') || 'nobody';
    return [`${subject}: this alert has no policy, and goes to ${names}.`];
  }
  if (kind !== 'not reached') return [`${subject}: ${why}.`];
  // The server names the next step whose rotation lists the person, even if that step will page a colleague.
  const isOnCall = policies.some(({ steps }) =>
    steps.some((step) => step.recipients.includes(receiver)),
  );
  const isOffCall = isPerson && !isOnCall && awaitsStep === true;
  return [
    `${subject}: ${isOffCall ? `${receiver} is not on call for this alert now` : why}.`,
    ...policies.map(policyText),
  ];
}

function policyText({ name, steps }: ListedPolicy): string {
  const turns = steps.map(({ recipients }, i) => `${namesText(recipients)} in step ${i + 1}`);
  return `At present, the policy ${name} notifies ${turns.join(', then ')}.`;
}
