/** Finds what depends on a definition: what keeps it from being deleted, and what would end with it. */

import { counted } from '#base/lib/text/counted.ts';
import { warningFields } from '#base/lib/text/form-messages.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Warning } from '#base/ports/forms.ts';
import {
  definitionKey,
  type Definition,
  type DefinitionKind,
} from '#commands/config/definitions.ts';
import { labelValue } from '#commands/labels.ts';
import { ABSENCES, peopleOfOverride } from '#commands/on-call/overrides.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { keysOfUse, titleOf, usesOf } from '#fold/admin/definitions/references.ts';
import { overridesOf } from '#fold/alerting/on-call/schedules/overrides.ts';
import { absentPerson } from '#fold/alerting/on-call/schedules/stand-ins.ts';
import { fileConfigOf } from '#state/config/lists.ts';
import { routingWithDrafts, type DraftSubscription } from '#state/match/draft-subscriptions.ts';
import {
  allRoutes,
  configOf,
  integrationsOf,
  routesOfAlert,
  routingOf,
  type RouteNode,
} from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { isFiring } from '#views/views.ts';
import type { Dependents } from '../api/definitions.ts';
import { onlyAdminWarnings } from './accounts.ts';
import { ReachFinder } from './alerts/reach.ts';

/** The most users that an answer lists. Its count covers all users. */
const LISTED_MAX = 50;
/** The most users, or names of alerts, that one sentence names. */
const NAMED_MAX = 5;

type User = Dependents['usedBy'][number];

/** `wallNow` is the wall-clock time, by which overrides end. */
export function* dependentsOf(
  at: StateAtTime,
  kind: DefinitionKind,
  name: string,
  wallNow: number,
): Interruptible<Dependents> {
  const users = [
    ...(yield* referrersOf(at.state, definitionKey(kind, name))),
    ...(kind === 'people' ? yield* overridesNaming(at.state, name, wallNow) : []),
  ];
  const { warningParts } = warningFields(yield* consequencesOf(at, kind, name, wallNow));
  return {
    count: users.length,
    usedBy: users.slice(0, LISTED_MAX),
    consequenceParts: warningParts,
  };
}

/** Returns the message that refuses to delete a definition, and names its users. */
export function inUseText(title: string, { count, usedBy }: Dependents): string {
  const users = usedBy
    .slice(0, NAMED_MAX)
    .map(({ kind, name, override }) =>
      override ? `the override ${override.id} of ${titleOf(kind, name)}` : titleOf(kind, name),
    );
  return `${title} is used by ${listText(users, count)}: change or delete those first`;
}

/** Returns the definitions that name the definition with this key. */
export function* referrersOf(state: State, key: string): Interruptible<readonly User[]> {
  const refers = (uses: readonly string[]): boolean =>
    uses.some((use) => key.endsWith(use.slice(use.indexOf('/'))) && keysOfUse(use).includes(key));
  const users: User[] = [];
  for (const [, { kind, name, uses }] of entries(state.definitions)) {
    yield;
    if (refers(uses)) users.push({ kind, name, owner: 'api' });
  }
  const file = fileConfigOf(configOf(state).command.config);
  const { escalations = [], schedules = [], teams = [] } = file;
  const addOfFile = (kind: DefinitionKind, name: string, model: Definition['model']): void => {
    if (refers(usesOf({ model, routes: [] }))) users.push({ kind, name, owner: 'file' });
  };
  for (const each of schedules) yield addOfFile('schedules', each.name, { schedules: each });
  for (const each of escalations) yield addOfFile('escalations', each.name, { escalations: each });
  for (const each of teams) yield addOfFile('teams', each.name, { teams: each });
  return yield* sortInterruptibly(
    users,
    (a, b) => compareStrings(b.kind, a.kind) || compareStrings(a.name, b.name),
  );
}

function* overridesNaming(
  state: State,
  person: string,
  wallNow: number,
): Interruptible<readonly User[]> {
  const users: User[] = [];
  for (const { name } of configOf(state).command.config.schedules ?? []) {
    yield;
    for (const { endsAt, id, ...each } of overridesOf(state, name)) {
      if (endsAt <= wallNow || !peopleOfOverride(each).includes(person)) continue;
      const override = { id, startsAt: timeText(each.startsAt), endsAt: timeText(endsAt) };
      users.push({ kind: 'schedules', name, owner: 'api', override });
    }
  }
  return users;
}

function* consequencesOf(
  at: StateAtTime,
  kind: DefinitionKind,
  name: string,
  wallNow: number,
): Interruptible<readonly Warning[]> {
  const { now, state } = at;
  if (kind === 'subscriptions') return yield* lossesWithoutSubscription(at, name);
  let count = 0;
  if (kind === 'schedules') {
    count = overridesOf(state, name).filter(({ endsAt }) => endsAt > wallNow).length;
    return count === 0 ? [] : [`${counted(count, 'override')} of this schedule will end with it`];
  }
  if (kind === 'people') {
    for (const [, { author }] of entries(state.acks)) {
      count += Number(author === name);
      yield;
    }
    const alerts = counted(count, 'alert');
    const covered = overridesOf(state, ABSENCES)
      .filter(({ endsAt, person }) => person === name && endsAt > wallNow)
      .map(
        (each) =>
          `${absentPerson(each)} will stay on call while away, because ${name} is their cover`,
      );
    const acknowledged = `${alerts} will stay acknowledged by ${name}, and page nobody`;
    const account =
      get(state.accounts, name) === undefined ? [] : [`the account of ${name} will end`];
    return [
      ...(count === 0 ? [] : [acknowledged]),
      ...new Set(covered),
      ...account,
      ...(yield* onlyAdminWarnings(state, name)),
    ];
  }
  if (kind === 'intakes') {
    count = get(state.intakes, name)?.open ?? 0;
    const ended =
      count === 0 ? [] : [`${counted(count, 'open alert')} will end without a recovery`];
    return [...ended, 'requests with the key of this intake will be refused'];
  }
  if (kind !== 'checks' && kind !== 'heartbeats') return [];
  for (const [, alert] of entries(state.alerts)) {
    yield;
    const { labels, origin } = alert;
    const isOwn =
      origin !== null && origin.kind !== 'intake' && labelValue(labels, 'alertname') === name;
    if (isOwn && isFiring(alert, now)) count++;
  }
  return count === 0 ? [] : [`${counted(count, 'firing alert')} will end without a recovery`];
}

/**
 * Says which firing alerts lose their notifications without a subscription, and whether its policy loses all alerts.
 * For an edit, `draft` takes the place of the subscription.
 */
export function* lossesWithoutSubscription(
  at: StateAtTime,
  name: string,
  draft: DraftSubscription = { name, route: undefined },
): Interruptible<readonly string[]> {
  const { now, state } = at;
  const { config } = configOf(state).command;
  const routing = routingOf(config);
  const own = routing.subscriptions.nodes.find(({ route }) => route.subscription === name);
  if (own === undefined) return [];
  const after = routingWithDrafts(config, [draft]);
  const [edited] = after.drafts;
  const { escalation, receiver } = own.route;
  const finder = new ReachFinder(at);
  if (edited !== undefined && finder.deadEndOf(own) !== null) return [];
  const lossOf = (others: readonly RouteNode[]): string | null => {
    if (others.every((node) => finder.deadEndOf(node) !== null)) return 'will reach nobody';
    if (escalation !== undefined && others.every(({ route }) => route.escalation !== escalation))
      return `will no longer escalate by ${titleOf('escalations', escalation)}`;
    const isStillSent = others.some(({ route }) => route.receiver === receiver);
    if (isStillSent || integrationsOf(routing, receiver).length === 0) return null;
    return `will no longer go to ${titleOf('receivers', receiver)}`;
  };
  const byLoss = new Map<string, { count: number; readonly names: Set<string> }>();
  for (const [, alert] of entries(state.alerts)) {
    yield;
    const routes = isFiring(alert, now) ? routesOfAlert(routing, alert) : [];
    if (!routes.includes(own)) continue;
    const loss = lossOf(routesOfAlert(after, alert));
    if (loss === null) continue;
    const lost = byLoss.get(loss) ?? { count: 0, names: new Set<string>() };
    lost.count++;
    lost.names.add(labelValue(alert.labels, 'alertname') || '(no name)');
    byLoss.set(loss, lost);
  }
  const losses = [...byLoss].map(([loss, { count, names }]) => {
    const first = [...names].slice(0, NAMED_MAX).sort(compareStrings);
    return `${counted(count, 'firing alert')} ${loss}: ${listText(first, names.size)}`;
  });
  if (escalation === undefined || escalation === edited?.route.escalation) return losses;
  for (const node of allRoutes(routing)) {
    yield;
    if (node !== own && node.route.escalation === escalation) return losses;
  }
  return [...losses, `no alert will lead to ${titleOf('escalations', escalation)} any more`];
}
