/**
 * Warns of a person's `login`, or a team's `groups`, that do not suit the web configuration of this node. They are in
 * different files, and either file can change while the node runs.
 */

import { detailOf, worded } from '#base/lib/text/form-messages.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Config, Receiver } from '#commands/config/config.ts';
import { whyGroupNeverArrives } from '#config/web-sign-in.ts';
import { accessWarnings } from '../../http/accounts/warnings.ts';
import type { WebSettings } from '../../http/auth/web-settings.ts';
import { clientTime } from '../../http/modules.ts';

const CHECK_EVERY_MS = 1_000;

/** Returns a warning for each person whose `login` names no user, or names a user who is an admin only by default. */
export function loginWarnings(
  people: readonly (Receiver | undefined)[],
  { users }: Pick<WebSettings, 'users'>,
): readonly Warning[] {
  return people.flatMap((person) => {
    if (person?.login === undefined) return [];
    const user = users.get(person.login);
    const name = JSON.stringify(person.login);
    const place = `login of the person ${JSON.stringify(person.name)}`;
    if (user === undefined)
      return worded(
        `${place}: basic_auth_users of this node has no user ${name}`,
        'add the user to the file of --web-config, or correct the login',
        {
          field: 'login',
          message: `the web configuration file has no user ${name}`,
          hint: 'add the user to the web configuration file, or correct the login',
        },
      );
    if (user.hasDefaultScopes !== true) return [];
    const isAdmin = `the user ${name} is an admin, because`;
    return worded(
      `${place}: ${isAdmin} the file of --web-config has no basic_auth_scopes`,
      'add basic_auth_scopes, and list each admin with [admin], and each responder with [read, silence]',
      {
        field: 'login',
        message: `${isAdmin} the web configuration file does not limit what that user may do`,
        hint: '',
      },
    );
  });
}

/** Returns a warning for each group of a team that the proxy can never name. With `oidc`, the provider may name it. */
export function teamGroupWarnings(
  teams: Config['teams'] = [],
  { oidc, proxyAuth }: Pick<WebSettings, 'oidc' | 'proxyAuth'>,
): readonly Warning[] {
  if (proxyAuth === null || oidc !== null) return [];
  return teams.flatMap(({ groups, name }) =>
    groups.flatMap((group) => {
      const reason = whyGroupNeverArrives(group, proxyAuth);
      const place = `the group ${JSON.stringify(group)} of the team ${JSON.stringify(name)}`;
      if (reason === undefined) return [];
      return worded(`${place} never matches, because ${reason}`, '', { field: 'groups' });
    }),
  );
}

interface Modules {
  readonly node: Pick<NodeHandle, 'ready' | 'time' | 'view'>;
  readonly clock: Pick<Clock, 'after'>;
  readonly logger: Pick<Logger, 'warn'>;
}

/** Logs each of these warnings and of {@link accessWarnings} once, when it becomes true. Returns a function that stops the watch. */
export function watchLogins(
  webSettings: () => WebSettings,
  { clock, logger, node }: Modules,
): () => void {
  let cancel = (): void => undefined;
  let checked: readonly unknown[] = [];
  let logged = new Set<string>();
  let loggedOfAccess: readonly string[] = [];
  const check = (): void => {
    const { receivers: people, teams } = node.view().state.config?.command.config ?? {};
    const settings = webSettings();
    if (people !== checked[0] || settings !== checked[1] || teams !== checked[2]) {
      const warnings = new Set(
        [...loginWarnings(people ?? [], settings), ...teamGroupWarnings(teams, settings)].map(
          detailOf,
        ),
      );
      for (const warning of warnings)
        if (!logged.has(warning)) logger.warn('configuration', { warning });
      [checked, logged] = [[people, settings, teams], warnings];
    }
    if (node.ready()) {
      const warnings = accessWarnings(node.view().state, settings, clientTime(node));
      for (const warning of warnings)
        if (!loggedOfAccess.includes(warning)) logger.warn('access', { warning });
      loggedOfAccess = warnings;
    }
    cancel = clock.after(CHECK_EVERY_MS, check);
  };
  check();
  return () => cancel();
}
