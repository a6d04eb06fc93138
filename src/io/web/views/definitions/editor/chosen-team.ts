/**
 * Makes a new check, heartbeat or intake page the team that owns it. The key `team` alone pages nobody, so the draft also
 * gets the labels that the team's subscription asks for. If no labels lead to the team, the draft names the team's policy.
 *
 * A stored definition is left alone, because other labels would make its alerts new alerts. The server warns instead.
 */

import { isOwnable, type DefinitionKind } from '#commands/config/kinds.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { RoutingAnswer } from '#service/api/routing.ts';
import { access } from '../../../core/access.ts';
import { selects } from '../../../core/filters.ts';
import { call } from '../../../core/request.ts';
import { routesTo } from '../../on-call/policies.tsx';
import { ownDefinitions } from '../../setup/own.ts';
import { quietPolicyFor, splitQuietRoute, withQuietRoute } from '../intakes/severities.ts';
import { teamToReturnTo } from '../kinds.ts';
import { isOtherTeam } from '../ownership.ts';
import { isMap, type Definition } from '../words.ts';
import { boundsOf, routesOf, withKey } from './draft.ts';

type Lists = Readonly<
  Record<'policies' | 'schedules' | 'subscriptions', readonly DefinitionItem[]>
>;

/** How an alert reaches a team. */
interface Way {
  readonly policy: string;
  /** The labels with which a critical alert reaches the policy. Empty for a catch-all, and null if no labels do that. */
  readonly labels: Readonly<Record<string, string>> | null;
}

/** What {@link loadTeamWays} has read. Null if there are no teams, or if a request has failed. */
let loaded: (Lists & { readonly routing: RoutingAnswer }) | null = null;

export function isSource(kind: DefinitionKind): boolean {
  return kind === 'checks' || kind === 'heartbeats' || kind === 'intakes';
}

/** Call this before the form of a new definition opens. If it fails, the form proposes nothing, and the server warns. */
export async function loadTeamWays(kind: DefinitionKind): Promise<void> {
  loaded = null;
  if (!isSource(kind) || access.peek()?.teams === undefined) return;
  const itemsOf = (listed: DefinitionKind) => call(`GET /definitions/${listed}`, {});
  loaded = await Promise.all([
    itemsOf('escalations'),
    itemsOf('schedules'),
    itemsOf('subscriptions'),
    call('GET /routing', {}),
  ]).then(
    ([policies, schedules, subscriptions, routing]) => ({
      policies,
      schedules,
      subscriptions,
      routing,
    }),
    () => null,
  );
}

/** Returns undefined if `team` is no team that owns a policy of high urgency. */
export function wayTo(team: unknown): Way | undefined {
  if (loaded === null || typeof team !== 'string') return undefined;
  const { policy } = ownDefinitions(loaded, { team });
  if (policy === undefined) return undefined;
  // A source cannot set `alertname`, and the form cannot choose among the values of a regular expression.
  const [simplest] = routesTo([policy], loaded.routing)
    .filter(({ matchers }) =>
      matchers.every((each) => each.name !== 'severity' || selects(each, ['critical'])),
    )
    .filter(({ selector }) =>
      selector.every(({ name, operator }) => operator === '=' && name !== 'alertname'),
    )
    .sort((a, b) => a.selector.length - b.selector.length);
  const pairs = simplest?.selector.map(({ name, value }) => [name, value] as const);
  return { policy: policy.name, labels: pairs === undefined ? null : Object.fromEntries(pairs) };
}

/**
 * Returns the first draft of a new definition. It gets the team on whose page it was begun, or else the user's team if the
 * user has exactly one. A copy keeps its labels and routes. It also keeps its team, unless the user could not save it so.
 */
export function withOwnTeam(kind: DefinitionKind, draft: Definition, isCopy = false): Definition {
  if (!isOwnable(kind)) return draft;
  const { team: given, ...keys } = draft;
  const [own, second] = access.peek()?.teams ?? [];
  const team =
    typeof given === 'string' && !isOtherTeam(given)
      ? given
      : (teamToReturnTo() ?? (second === undefined ? own : undefined));
  if (team === undefined) return keys;
  const paging = isCopy
    ? keys
    : withWay(kind, keys, wayTo(team), { from: undefined, proposed: keys });
  return { ...paging, team };
}

/**
 * Returns a new definition after an edit. If the edit has changed the team, the labels and routes follow. `proposed` is the
 * draft with which the form began, or null for a copy.
 */
export function withChosenTeam(
  kind: DefinitionKind,
  before: Definition,
  after: Definition,
  proposed: Definition | null,
): Definition {
  if (before['team'] === after['team']) return after;
  return withWay(kind, after, wayTo(after['team']), { from: wayTo(before['team']), proposed });
}

interface Earlier {
  /** The way to the team that the draft had before. */
  readonly from: Way | undefined;
  /** The draft with which the form began, or null for a copy. */
  readonly proposed: Definition | null;
}

function withWay(
  kind: DefinitionKind,
  draft: Definition,
  to: Way | undefined,
  earlier: Earlier,
): Definition {
  if (!isSource(kind) || (earlier.from ?? to) === undefined) return draft;
  const kept = Object.entries(isMap(draft['labels']) ? draft['labels'] : {}).filter(
    ([name, value]) => earlier.from?.labels?.[name] !== value,
  );
  const labels = { ...Object.fromEntries(kept), ...to?.labels };
  // Only a critical alert is sure to reach the team. An intake is critical by default, and a level has its own severity.
  const hasSeverity =
    kind === 'intakes' ||
    'severity' in draft ||
    boundsOf(draft).some(({ level }) => level !== null);
  const critical = hasSeverity || to === undefined ? draft : withKey(draft, 'severity', 'critical');
  const labelled = withKey(critical, 'labels', Object.keys(labels).length > 0 ? labels : undefined);
  return withRoutes(kind, labelled, to, earlier);
}

/** Replaces the routes that the form has proposed, or that name the earlier team's policy. Routes that the user has chosen stay. */
function withRoutes(
  kind: DefinitionKind,
  draft: Definition,
  to: Way | undefined,
  { from, proposed }: Earlier,
): Definition {
  const [quiet, paging] = splitQuietRoute(draft);
  const hasRoutes = (routes: readonly unknown[]): boolean =>
    JSON.stringify(routes) === JSON.stringify(routesOf(paging));
  const ofProposal = routesOf(splitQuietRoute(proposed ?? {})[1]);
  if (![[], [{ escalation: from?.policy }], ofProposal].some(hasRoutes)) return draft;
  if (to === undefined)
    return proposed === null ? draft : withKey(draft, 'routes', proposed['routes']);
  // An intake always names the policy, because only its own routes let each of its problems notify alone.
  const routes = kind === 'intakes' || to.labels === null ? [{ escalation: to.policy }] : [];
  if (hasRoutes(routes)) return draft;
  // The warnings go to the same team as the pages. If that team has no quiet policy, its warnings page, so that none is lost.
  const escalation = quiet?.escalation && quietPolicyFor(to.policy, loaded?.policies ?? []);
  return withQuietRoute(
    withKey(paging, 'routes', routes.length > 0 ? routes : undefined),
    quiet === null || escalation === undefined ? null : { ...quiet, escalation },
  );
}
