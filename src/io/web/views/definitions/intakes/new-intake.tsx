/** The beginning of a new intake: the choice of a tool, and the draft that the editor proposes for that tool. */

import { useEffect } from 'preact/hooks';
import type { DefinitionItem, DefinitionKind } from '#service/api/definitions.ts';
import type { RoutingAnswer } from '#service/api/routing.ts';
import { Help, HELP_OF_KIND } from '../../../components/help.tsx';
import { access } from '../../../core/access.ts';
import { call } from '../../../core/request.ts';
import { route } from '../../../core/router.ts';
import { isQuietPolicy, ownDefinitions } from '../../setup/own.ts';
import { randomKey } from '../forms/values.ts';
import { editLink, linkAfterEditing } from '../kinds.ts';
import type { Definition } from '../words.ts';
import './intakes.css';
import { proposedQuietRoute, withQuietRoute, type Team } from './severities.ts';
import { TOOLS, type Tool } from './tools.ts';

export function ToolChoice({ query }: { readonly query: URLSearchParams }) {
  useEffect(() => {
    document.title = 'New intake · Tocsin';
  }, []);
  return (
    <div class="page">
      <a class="way-back" href={linkAfterEditing('intakes', undefined)}>
        ← Back
      </a>
      <div class="bar">
        <h1>New intake</h1>
        <span class="end">
          <Help {...HELP_OF_KIND.intakes} />
        </span>
      </div>
      <p id="which-tool">
        Which tool will send the alerts? You get a URL and a key to paste into that tool.
      </p>
      <ul class="tool-choice" aria-labelledby="which-tool">
        {TOOLS.map(({ detail, name, title }) => (
          <li key={name}>
            <a href={editLink('intakes', { ...Object.fromEntries(query), tool: name })}>
              <strong>{title}</strong> <span class="soft">{detail}</span>
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}

/** Returns the draft of an intake for `tool`, with a new key, and a name that no intake in `existing` has. */
export function intakeFor(
  { labels, mapping = {}, name: wanted }: Tool,
  existing: readonly Pick<DefinitionItem, 'name'>[],
  routes: readonly Definition[],
): Definition & { readonly name: string; readonly key: string } {
  const taken = new Set(existing.map(({ name }) => name));
  let name = wanted;
  for (let n = 2; taken.has(name); n++) name = `${wanted}-${n}`;
  return {
    name,
    key: randomKey(),
    ...(routes.length > 0 && { routes }),
    ...(labels && { labels }),
    ...(Object.keys(mapping).length > 0 && { mapping }),
  };
}

/** Reads what the cluster has, and returns the first draft of an intake for `tool`. It pages the team that the address names, or else the user's team. */
export async function proposeIntake(tool: Tool): Promise<Definition> {
  const itemsOf = (kind: DefinitionKind): Promise<readonly DefinitionItem[]> =>
    call(`GET /definitions/${kind}`, {});
  const [intakes, policies, schedules, subscriptions, routing] = await Promise.all([
    itemsOf('intakes'),
    itemsOf('escalations'),
    itemsOf('schedules'),
    itemsOf('subscriptions'),
    call('GET /routing', {}),
  ]);
  const all = { policies, schedules, subscriptions };
  const asked = route.peek().query.get('team');
  const ofTeam = (asked ? [asked] : (access.peek()?.teams ?? []))
    .map((team) => ownDefinitions(all, { team }))
    .find(({ policy }) => policy !== undefined);
  const own = ofTeam ?? ownDefinitions(all);
  const team = { policies, own, isDefaultHeard: hasHeardDefault(routing) };
  const escalation = ofTeam?.policy?.name ?? teamPolicy(team, routing);
  if (escalation === undefined) return intakeFor(tool, intakes, receiverRoutes(routing));
  const owner = ofTeam?.policy?.team;
  const name = owner === undefined ? tool.name : `${owner}-${tool.name}`;
  const draft = {
    ...intakeFor({ ...tool, name }, intakes, [{ escalation }]),
    ...(owner !== undefined && { team: owner }),
  };
  return withQuietRoute(draft, proposedQuietRoute(escalation, team));
}

/** Returns whether the default receiver has a channel. */
export function hasHeardDefault({ recipients, routes }: RoutingAnswer): boolean {
  return recipients.some(
    (each) => each.name === routes[0]?.receiver && each.integrations.length > 0,
  );
}

/**
 * Returns the team's policy: the policy to which the guided setup has subscribed alerts, or else the urgent policy that
 * critical alerts reach, or that any alert reaches, or else any urgent policy.
 */
function teamPolicy({ own, policies }: Team, { routes }: RoutingAnswer): string | undefined {
  if (own.subscription !== undefined) return own.policy?.name;
  const urgent = policies.flatMap((each) => (isQuietPolicy(each) ? [] : each.name));
  const paging = routes.filter(({ escalation }) => urgent.includes(escalation ?? ''));
  const ofCritical = paging.find(({ matchers }) =>
    matchers.some(({ operator, value }) => operator.startsWith('=') && value.includes('critical')),
  );
  return (ofCritical ?? paging[0])?.escalation ?? own.policy?.name ?? urgent[0];
}

/** Returns a route to a receiver that has a channel, if any has. */
function receiverRoutes({ recipients, routes }: RoutingAnswer): readonly Definition[] {
  const reached = recipients.filter((each) => !each.isPerson && each.integrations.length > 0);
  const receiver = reached.find(({ name }) => name === routes[0]?.receiver) ?? reached[0];
  return receiver === undefined ? [] : [{ receiver: receiver.name }];
}
