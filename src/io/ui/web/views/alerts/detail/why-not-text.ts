/** Words the answer of `tocsin explain --why-not` for the web interface, and adds whom the alert's policies page. */

import type { ListedPolicy } from '../../../../../api/routing.ts';
import type { Story } from '../../../../../api/stories.ts';
import { capitalized } from '../../../core/plain-text.ts';

type Answer = NonNullable<Story['whyNot']>;

/** The server's terms, each with the words that the web interface uses. */
const WORDS: readonly (readonly [RegExp, string])[] = [
  [/, with entry \d+.*$/, ''],
  [/^no route leads there: /, 'no route of this alert leads there; '],
  [/has no (integration|channel)s$/, 'has no channel'],
  [/\((subscription [^)]*)\)/g, 'the $1'],
  [
    /waits for (group_wait or for )?the next tick of its group/,
    'waits for the next message of its group',
  ],
  [/^(the alert is .*?silence) [0-9a-f-]{36}/, '$1'],
];

/** Returns the text of a blocker in the words of the web interface. It can follow "was not notified: ". */
export function plainText(kind: string | undefined, text: string): string {
  const reason = kind === 'withheld' ? text.replace(/^[^:]*: /, '') : text;
  return WORDS.reduce((all, [term, words]) => all.replace(term, words), reason);
}

/**
 * Returns the sentences that answer why `receiver` was not paged. `policies` are the policies of the alert, and
 * `isPerson` says whether the name is a person's.
 */
export function whyNotSentences(
  { kind, receiver, text }: Answer,
  policies: readonly ListedPolicy[],
  isPerson: boolean,
): readonly string[] {
  const plain = plainText(kind, text);
  if (kind === 'notified') return [`${plain.replace(/^the receiver/, () => receiver)}.`];
  if (kind === 'not known') return [`${capitalized(plain)}.`];
  const subject = `${receiver} was not ${isPerson ? 'paged' : 'notified'}`;
  if (isPerson && kind === 'no route' && policies.length === 0)
    return [`${subject}: this alert has no policy, and ${plain.replace(/^.*?; the alert /, '')}.`];
  const why = plain.replace(`${receiver} was not reached: `, '');
  if (kind !== 'not reached') return [`${subject}: ${why}.`];
  // The server names the next step whose rotation lists the person, even if that step will page a colleague.
  const isOnCall = policies.some(({ steps }) =>
    steps.some((step) => step.recipients.includes(receiver)),
  );
  const isOffCall = isPerson && !isOnCall && /^(step \d+|the next round) has not come/.test(why);
  return [
    `${subject}: ${isOffCall ? `${receiver} is not on call for this alert now` : why}.`,
    ...policies.map(policyText),
  ];
}

function policyText({ name, steps }: ListedPolicy): string {
  const turns = steps.map(
    ({ recipients }, i) => `${recipients.join(' and ') || 'nobody'} in step ${i + 1}`,
  );
  return `At present, the policy ${name} notifies ${turns.join(', then ')}.`;
}
