/** Rewords the server's warnings, which are written for the configuration file, in the words of the forms. */

import { capitalized } from '../../../../base/lib/text/capitalized.ts';
import type { FormField } from '../../../../service/api/forms.ts';
import { sentence } from '../editor/problems.ts';
import type { Path } from '../forms/values.ts';

export interface Warning {
  /** The path of the field that causes the warning. It is empty if the form has no such field. */
  readonly path: Path;
  /** The titles that lead to that field, such as `Step 2, Notify`. */
  readonly title: string;
  readonly text: string;
  /** The only remedy, if it is another value of that field. An undefined value clears the field. */
  readonly remedy?: { readonly label: string; readonly value?: string };
}

/** Each phrase that names a key, a flag or a command, with its replacement. A replacement may add the key of the cause. */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/ \(hint: if you did not intend this, .*/s, ''],
  [/ \[[\da-f]{16}\]/g, ''],
  [/^after this change, step 1 /, 'steps[0]: $&'],
  [/^after this change, only quiet /, 'urgency: $&'],
  [/^nobody is on call in the schedule /, 'rotations: $&'],
  [/^the group ".*" never matches/, 'groups: $&'],
  [
    /^the heartbeat has no key, so its URL is now/,
    'name: the heartbeat has no key, so its URL changes to',
  ],
  [/^login of the person ".*?": /, 'login: '],
  [/basic_auth_users of this node has no user/, 'the web configuration file has no user'],
  [
    /basic_auth_scopes does not list that user .*/s,
    'the web configuration file does not limit what that user may do',
  ],
  [/basic_auth_users and basic_auth_scopes, in /, ''],
  [/the file of --web-config/, 'the web configuration file'],
  [/ in \w+\.grants/, ' in the web configuration file'],
  [/has "otherwise"/, 'is a catch-all'],
  [/have "otherwise"/, 'are catch-alls'],
  [/a subscription with "otherwise"/, 'a catch-all'],
  [/of the owner in routes/, 'of the owner under Notify'],
  [/narrow the matchers/, 'add a label'],
  [/no route uses the polic/, 'no alert leads to the polic'],
  [
    /add `backs_up: (.*)` to the schedule (".*"), so/,
    'make the schedule $2 the backup of "$1", so',
  ],
  [/keep the old rotation with end: .*/s, 'add an override, or wait until the shift has ended)'],
  [/add together: true/, 'tick “On call together with the rotation before it”'],
  [
    /write location: (\S+) in the time interval, or location:/,
    'set the time zone of the time interval to $1, or to',
  ],
  [/end_time is not included/, 'the time under “Until” is not included'],
  [/rotations\[\d+\] has an empty turn/, 'a rotation has an empty turn'],
  [/the year of start/, 'the year under “First shift begins”'],
  [/write interval: (\w+) in place of cron/, 'choose “At an interval” with $1'],
  [/use group_wait on the route/, 'set “Wait before the first message” in the subscription'],
  [/, and has neither after nor urgency: high/, ', has no delay, and is not only for high urgency'],
  [/that has no after/, 'that has no delay'],
  [/channel with after \(hint: remove urgency: low/, 'channel with a delay (hint: remove it'],
  [/same number as from(.*) \(hint: .*/, 'same number as the sender$1'],
  [
    /http_config, but no api_url(.*), which is \w+ in global .*/,
    'HTTP settings, but names no server$1 (hint: enter the server that you mean)',
  ],
  [/; take it over with `tocsin alert ack.*/, ')'],
  [/find their user with `tocsin session list.*/, 'end their sessions under People)'],
];

/** Matches the path of a key at the start of a warning, such as `steps[1].notify: `. */
const PATH = /^([a-z_]\w*(?:\.[\w-]+|\[\d+\])*): /;

/** `form` is the form of the definition that the warning is about. Without a form, no warning has a field. */
export function warningOf(written: string, form?: FormField): Warning {
  const worded = PHRASES.reduce((text, [phrase, words]) => text.replace(phrase, words), written);
  const [prefix = '', keys = ''] = PATH.exec(worded) ?? /^the [a-z]+: /.exec(worded) ?? [];
  const steps = keys.match(/[\w-]+/g) ?? [];
  const [path, titles]: [(string | number)[], string[]] = [[], []];
  let field = form;
  for (const step of steps) {
    // An item of a list has a title only if it is a group of fields, such as a step or a channel.
    const isItem = field?.type === 'list' && field.item?.type === 'group';
    const inner = isItem ? field?.item : field?.fields?.find(({ key }) => key === step);
    if (inner === undefined) break;
    const listTitle = isItem ? titles.pop() : undefined;
    const noun = field?.noun === undefined ? listTitle : capitalized(field.noun);
    titles.push(isItem ? `${noun} ${Number(step) + 1}` : (inner.title ?? step));
    path.push(isItem ? Number(step) : step);
    field = inner;
  }
  const rest = worded.slice(prefix.length).replace(/^(?:is|has|expects|uses|can|may) /, 'this $&');
  const [, message = rest, hint] = /^(.*) \(hint: (.*)\)$/s.exec(rest) ?? [];
  const value = /(?:^|, )write '([^']+)'$/.exec(hint ?? '')?.[1];
  const remedy = value
    ? { label: `Use ${value}`, value }
    : hint === 'remove it' && { label: 'Clear this field' };
  // In YAML, the user finds the cause only by its key.
  const isOnlyInYaml = form !== undefined && path.length === 0 && written.startsWith(prefix);
  return {
    path,
    title: isOnlyInYaml ? keys : titles.join(', '),
    text: [message, hint ?? []].flat().map(sentence).join(' '),
    ...(remedy && path.length > 0 && path.length === steps.length && { remedy }),
  };
}
