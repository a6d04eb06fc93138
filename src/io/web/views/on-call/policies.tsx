/** The tab Policies. Each row has the steps of a policy as sentences, and says which alerts lead to the policy. */

import type { ComponentChildren } from 'preact';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { ListedRoute, RoutingAnswer } from '#service/api/routing.ts';
import type { ScheduleDetails } from '#service/api/schedules.ts';
import { ButtonLink } from '../../components/button.tsx';
import { Mark } from '../../components/mark.tsx';
import { NameLink } from '../../components/name-link.tsx';
import { Problem } from '../../components/notices.tsx';
import { useData } from '../../core/data.ts';
import { filterText, type Filter } from '../../core/filters.ts';
import { nounOf } from '../../core/nouns.ts';
import { recipientsOf } from '../../core/recipients.ts';
import { linkTo } from '../../core/router.ts';
import { editLink } from '../definitions/kinds.ts';
import { DefinitionList, Row } from '../definitions/list/definition-list.tsx';
import type { TabProps } from '../definitions/list/listing.tsx';
import { lengthText, mapsOf, policyRemarks, textsOf } from '../definitions/sentences.ts';
import { useOnCall } from './data.ts';
import { joined, PeopleLinks } from './names.tsx';
import { useShowMore } from './show-more.tsx';

export function Policies({ query }: TabProps) {
  const { problem, value: routing } = useData('/routing', ['config']);
  const heartbeats = useData('/heartbeats', ['config']).value;
  const schedules = useOnCall().value?.schedules ?? [];
  const routes = new Map(routing?.routes.map((route) => [route.id, route]));
  const entries = entriesOf(routes);

  const source = (route: ListedRoute): ComponentChildren => {
    const { ownRouteOf, parent, subscription } = route;
    if (subscription !== undefined) {
      return (
        <>
          the subscription <NameLink kind="subscriptions" name={subscription} />
        </>
      );
    }
    if (ownRouteOf !== null) {
      const isHeartbeat = heartbeats?.some(({ name }) => name === ownRouteOf) === true;
      const kind = route.isOfIntake ? 'intakes' : isHeartbeat ? 'heartbeats' : 'checks';
      return (
        <>
          the {nounOf(kind)} <NameLink kind={kind} name={ownRouteOf} />
        </>
      );
    }
    return (
      <>
        the {parent !== null && 'route '}
        <a href={linkTo(['routing'])}>
          <bdi>
            {parent === null
              ? 'default route'
              : matchersOf(route, routes).map(filterText).join(', ') || 'for any labels'}
          </bdi>
        </a>
      </>
    );
  };

  const row = (item: DefinitionItem) => {
    const { name } = item;
    const sources = (entries.get(name) ?? []).map(source);
    const subscribe = (
      <ButtonLink icon="plus" needs="define" href={editLink('subscriptions', { escalation: name })}>
        Send alerts to this policy
      </ButtonLink>
    );
    return (
      <Row key={name} kind="escalations" item={item} tools={subscribe}>
        <PolicySteps policy={item} routing={routing} schedules={schedules} />
        {routing !== null && (
          <Sources sources={sources} isComplete={routing.count === routing.routes.length} />
        )}
      </Row>
    );
  };
  const purpose = 'A policy pages step by step until somebody acknowledges.';
  return (
    <>
      <Problem message={problem} />
      <DefinitionList kind="escalations" query={query} purpose={purpose}>
        {row}
      </DefinitionList>
    </>
  );
}

interface PolicyStepsProps {
  readonly policy: DefinitionItem;
  readonly routing: RoutingAnswer | null;
  readonly schedules: readonly ScheduleDetails[];
}

export function PolicySteps({ policy: { definition }, routing, schedules }: PolicyStepsProps) {
  const steps = mapsOf(definition['steps']);
  /** Names one recipient of a step. People, receivers and schedules share one set of names. */
  const recipient = (name: string): ComponentChildren => {
    const schedule = schedules.find((each) => each.name === name);
    if (schedule !== undefined) {
      return (
        <>
          whoever is on call in <NameLink kind="schedules" name={name} /> (now{' '}
          <PeopleLinks people={schedule.peopleOnCall} />)
        </>
      );
    }
    const known = routing === null ? undefined : recipientsOf(routing).get(name);
    if (known === undefined) return <bdi>{name}</bdi>;
    if (known.isPerson) return <NameLink kind="people" name={name} />;
    return (
      <>
        the receiver <NameLink kind="receivers" name={name} />
      </>
    );
  };

  return (
    <>
      <ol class="policy-steps">
        {steps.map(({ notify }, i) => (
          <li key={i}>
            {i === 0 ? 'At once' : `${lengthText(steps[i - 1]?.['wait'])} later`}, it notifies{' '}
            {joined(textsOf(notify).map(recipient))}.
          </li>
        ))}
      </ol>
      <p class="soft">{policyRemarks(definition).join(' ')}</p>
    </>
  );
}

/** The routes by their id. */
type Routes = ReadonlyMap<number, ListedRoute>;

/** Returns all matchers that an alert must satisfy on its way from the root to a route. */
function matchersOf(route: ListedRoute | undefined, routes: Routes): readonly Filter[] {
  if (route === undefined) return [];
  return [...matchersOf(routes.get(route.parent ?? -1), routes), ...route.matchers];
}

/**
 * Returns, for each policy, the routes at which alerts enter it. A route that only inherits the policy of its parent is
 * left out, and so is every route of a check but the first.
 */
function entriesOf(routes: Routes): ReadonlyMap<string, readonly ListedRoute[]> {
  const entries = new Map<string, ListedRoute[]>();
  for (const route of routes.values()) {
    const { escalation, ownRouteOf, parent, subscription } = route;
    const isInherited =
      subscription === undefined && routes.get(parent ?? -1)?.escalation === escalation;
    if (escalation === null || isInherited) continue;
    const own = entries.get(escalation) ?? [];
    entries.set(escalation, own);
    const last = own.at(-1);
    const isSameOwner = last?.ownRouteOf === ownRouteOf && last.isOfIntake === route.isOfIntake;
    if (ownRouteOf === null || !isSameOwner) own.push(route);
  }
  return entries;
}

/** Returns the subscriptions and the routes of the file that lead to `policies`. `selector` has the labels that a route asks for. */
export function routesTo(policies: readonly DefinitionItem[], { routes }: RoutingAnswer) {
  const byId = new Map(routes.map((route) => [route.id, route]));
  const entries = entriesOf(byId);
  return policies.flatMap((policy) =>
    (entries.get(policy.name) ?? []).flatMap((route) => {
      const matchers = matchersOf(route, byId);
      const selector = matchers.filter(
        ({ name, operator }) => name !== 'severity' && operator.startsWith('='),
      );
      return route.ownRouteOf === null ? { ...route, matchers, policy, selector } : [];
    }),
  );
}

interface SourcesProps {
  readonly sources: readonly ComponentChildren[];
  /** False if the server has listed only some of its routes, so that another route may lead to the policy. */
  readonly isComplete: boolean;
}

function Sources({ isComplete, sources }: SourcesProps) {
  const [shown, more] = useShowMore(sources, 6, 'source');
  if (sources.length > 0) {
    return (
      <p>
        It gets the alerts of {joined(shown)}. {more}
      </p>
    );
  }
  if (!isComplete) return null;
  return (
    <p>
      <Mark tone="warn" icon="warning">
        No alert leads to this policy
      </Mark>{' '}
      <span class="soft">It runs only when somebody pages it by hand.</span>
    </p>
  );
}
