/** Words the warnings about the grants and passwords that still let somebody in after their sessions have ended. */

import { worded } from '#base/lib/text/form-messages.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { Grant } from '#base/ports/sign-in.ts';
import type { State } from '#state/state.ts';
import { lowerAscii } from '#state/store/lower-ascii.ts';
import type { WebSettings } from '../auth/web-settings.ts';
import { grantedScopes, type User } from './users.ts';

/** The most grants of one list that get a warning. */
const NAMED_MAX = 5;

interface Somebody {
  /** The name that the warnings use. */
  readonly name: string;
  readonly email: string | null;
  /** The groups of their sessions. Null if they have no session, so that their groups are unknown. */
  readonly groups: readonly string[] | null;
  /** Their name in `basic_auth_users`, if they have one. */
  readonly login?: string | undefined;
}

export function waysInWarnings(settings: WebSettings, somebody: Somebody): readonly Warning[] {
  const { email, login, name } = somebody;
  const password = [...settings.users.keys()]
    .filter((user) => user === login || lowerAscii(user) === email)
    .map((user) =>
      worded(
        `the password of the user ${JSON.stringify(user)} still lets ${JSON.stringify(name)} in`,
        'remove that user from basic_auth_users and basic_auth_scopes, in the file of --web-config on every member',
        { hint: 'remove that user from the web configuration file on every member' },
      ),
    );
  const hasSingleSignOn = (settings.oidc ?? settings.proxyAuth) !== null;
  if (hasSingleSignOn && email === null && somebody.groups === null) {
    return [
      ...password,
      worded(
        `${JSON.stringify(name)} has no email, so Tocsin cannot end their sessions, or tell which grants let them in`,
        'disable their account at the provider; then find their user with `tocsin session list`, and run `tocsin session end`',
        { hint: 'disable their account at the provider; then end their sessions under People' },
      ),
    ];
  }
  return [
    ...password,
    ...grantWarnings('oidc', settings.oidc?.grants ?? [], somebody),
    // A proxy sends the groups with each request, so no session tells them.
    ...grantWarnings('proxy_auth', settings.proxyAuth?.grants ?? [], { ...somebody, groups: null }),
  ];
}

function grantWarnings(
  section: string,
  grants: readonly Grant[],
  { email, groups, name }: Somebody,
): readonly Warning[] {
  const user: User = { name, email, groups: groups ?? [] };
  const quoted = JSON.stringify(name);
  const warn = (grant: string, effect: string, alternative = ''): Warning =>
    worded(
      `${grant} in ${section}.grants ${effect}`,
      `disable their account at the provider${alternative}`,
      { message: `${grant} in the web configuration file ${effect}` },
    );
  const warnings = grants
    .filter((grant) => grantedScopes(user, [grant]).length > 0)
    .slice(0, NAMED_MAX)
    .map(({ by, scopes, value }) => {
      const alternative = by === 'email' ? ', or remove that grant' : '';
      const effect = `still lets ${quoted} sign in, with the ${scopes.length === 1 ? 'scope' : 'scopes'} ${scopes.join(', ')}`;
      return warn(`the grant for the ${by} ${JSON.stringify(value)}`, effect, alternative);
    });
  if (groups !== null || !grants.some(({ by }) => by === 'group')) return warnings;
  const effect = `may still let ${quoted} sign in; Tocsin does not know their groups`;
  return [...warnings, warn('a grant for a group', effect)];
}

/** With `--accounts`, a session shows the person's ntfy topic. So whoever had the session may still get the pages. */
export function topicWarnings(
  { hasAccounts }: WebSettings,
  { config }: State,
  name: string | null,
): readonly string[] {
  const person = config?.command.config.receivers.find((each) => each.name === name);
  if (!hasAccounts || person?.integrations.some(({ type }) => type === 'ntfy') !== true) return [];
  return [
    `whoever has seen the ntfy topic of ${JSON.stringify(name)} can still read and acknowledge the pages ` +
      '(hint: after a lost device or a leaked password, give the person a new topic)',
  ];
}
