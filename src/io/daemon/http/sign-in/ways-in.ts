/** Words the warnings about the grants and passwords that still let somebody in after their sessions have ended. */

import type { State } from '../../../../projections/fold/state/state.ts';
import { lowerAscii } from '../../../../projections/fold/state/store/lower-ascii.ts';
import type { Grant } from '../../../base/ports/sign-in.ts';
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

export function waysInWarnings(settings: WebSettings, somebody: Somebody): readonly string[] {
  const { email, login, name } = somebody;
  const password = [...settings.users.keys()]
    .filter((user) => user === login || lowerAscii(user) === email)
    .map(
      (user) =>
        `the password of the user ${JSON.stringify(user)} still lets ${JSON.stringify(name)} in ` +
        '(hint: remove that user from basic_auth_users and basic_auth_scopes, in the file of --web-config on every member)',
    );
  const hasSingleSignOn = (settings.oidc ?? settings.proxyAuth) !== null;
  if (hasSingleSignOn && email === null && somebody.groups === null) {
    return [
      ...password,
      `${JSON.stringify(name)} has no email, so Tocsin cannot end their sessions, or tell which grants let them in ` +
        '(hint: disable their account at the provider; then find their user with `tocsin session list`, and run `tocsin session end`)',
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
): readonly string[] {
  const user: User = { name, email, groups: groups ?? [] };
  const quoted = JSON.stringify(name);
  const warnings = grants
    .filter((grant) => grantedScopes(user, [grant]).length > 0)
    .slice(0, NAMED_MAX)
    .map(({ by, scopes, value }) => {
      const alternative = by === 'email' ? ', or remove that grant' : '';
      return (
        `the grant for the ${by} ${JSON.stringify(value)} in ${section}.grants still lets ${quoted} sign in, ` +
        `with the ${scopes.length === 1 ? 'scope' : 'scopes'} ${scopes.join(', ')} (hint: disable their account at the provider${alternative})`
      );
    });
  if (groups !== null || !grants.some(({ by }) => by === 'group')) return warnings;
  return [
    ...warnings,
    `a grant for a group in ${section}.grants may still let ${quoted} sign in; Tocsin does not know their groups ` +
      '(hint: disable their account at the provider)',
  ];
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
