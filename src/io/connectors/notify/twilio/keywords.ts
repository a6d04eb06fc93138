/** Handles the words on which Twilio itself acts. Twilio also replies to these words, so Tocsin does not. */

import type { ConnectionModules, IncomingSms, Reply } from '#base/ports/answers.ts';

const OPT_OUT = ['stop', 'stopall', 'unsubscribe', 'cancel', 'end', 'quit', 'revoke', 'optout'];
const OPT_IN = ['start', 'unstop', 'yes'];
const HELP = ['help', 'info'];

const UNAVAILABLE: Reply = { result: 'unavailable', text: 'the cluster could not commit it' };

/** Hands in an SMS as an answer, or as news about its sender's subscription. Resolves like `sms` of the modules. */
export async function handInSms(
  sms: IncomingSms,
  modules: ConnectionModules,
): Promise<Reply | null> {
  // Twilio acts on a word only if it is the whole message.
  const word = sms.text.trim().toLowerCase();
  if (HELP.includes(word)) return null;
  const isGone = OPT_IN.includes(word);
  if (!isGone && !OPT_OUT.includes(word)) return modules.sms(sms);
  const result = await modules.report({
    obstacle: 'unsubscribed',
    isGone,
    recipient: sms.from,
    id: sms.id,
  });
  if (result === 'unavailable') return UNAVAILABLE;
  // A person who is subscribed and answers a page with "yes" must learn that this has acknowledged nothing.
  return word === 'yes' && result === 'unchanged' ? modules.sms(sms) : null;
}
