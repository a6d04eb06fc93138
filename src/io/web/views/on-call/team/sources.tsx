/** Says which alerts reach the policies of a team, and lists the team's checks, heartbeats and intakes. */

import { ButtonLink } from '../../../components/button.tsx';
import { NameLink } from '../../../components/name-link.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Note } from '../../../components/signs.tsx';
import { troubles } from '../../../core/attention.ts';
import { useData } from '../../../core/data.ts';
import { filterText } from '../../../core/filters.ts';
import { linkTo } from '../../../core/router.ts';
import { valueAt } from '../../definitions/forms/values.ts';
import { notifiedBy } from '../../definitions/intakes/words.ts';
import { maySave } from '../../definitions/ownership.ts';
import { timingText } from '../../definitions/sentences.ts';
import { storedChoice } from '../../setup/choices.ts';
import { named } from '../../setup/names.ts';
import { isQuietPolicy } from '../../setup/own.ts';
import { joined } from '../names.tsx';
import { routesTo } from '../policies.tsx';
import { useShowMore } from '../show-more.tsx';
import { matcherWords, WhichAlerts } from '../subscriptions.tsx';
import { isChatPolicy } from './chat-definitions.ts';
import { editorLink, Section, singleStepLink, type TeamProps } from './parts.tsx';

export function PagedFor({ cluster, policies, routing, schedules, team }: TeamProps) {
  const isOwn = (name: string) =>
    schedules.some((each) => each.name === name && each.team === team.name);
  const otherPolicies = routing.escalations.filter(
    (each) => each.team !== team.name && each.steps.some(({ notify }) => notify.some(isOwn)),
  );
  // The setup subscribes to the alert about gaps, but only a schedule with the key `gaps` raises that alert.
  const hasGapAlerts = cluster.schedules.some(
    ({ definition, name }) => isOwn(name) && 'gaps' in definition,
  );
  const idleSubscription = hasGapAlerts ? undefined : cluster.gapSubscription;
  const routes = routesTo(policies, routing).filter(
    ({ subscription }) => idleSubscription === undefined || subscription !== idleSubscription.name,
  );
  const [shown, more] = useShowMore(routes, 6, 'route');
  // The setup's step changes the subscriptions for pages, warnings and gaps together.
  const isOfSetup = cluster.subscription?.owner === 'api' && storedChoice(cluster) !== undefined;
  const inStep = isOfSetup
    ? [cluster.subscription, cluster.quietSubscription, cluster.gapSubscription]
    : [];
  return (
    <Section title="What the team is paged for">
      {shown.map(({ id, matchers, otherwise, policy, subscription: name, ...route }) => {
        const item = named(cluster.subscriptions, name);
        const timing = timingText({
          active_time_intervals: route.activeTimeIntervals,
          mute_time_intervals: route.muteTimeIntervals,
        });
        return (
          <p key={id}>
            <WhichAlerts matchers={matchers.map(filterText)} />{' '}
            {isQuietPolicy(policy)
              ? isChatPolicy(policy, cluster.receivers)
                ? 'go only to the chat'
                : 'arrive without a sound'
              : policy === cluster.policy
                ? 'page the team'
                : `page the policy ${policy.name}`}
            {timing && `, ${timing}`}
            {otherwise && ', unless another team takes them'}
            {name === undefined && (
              <>
                , unless another <a href={linkTo(['routing'])}>route of the file</a> takes them
              </>
            )}
            .{' '}
            {item && !inStep.includes(item) && maySave('subscriptions', item.team) && (
              <a href={editorLink(team, 'subscriptions', { name })}>Change</a>
            )}
          </p>
        );
      })}
      {more}
      {otherPolicies.map(({ name }) => (
        <p key={name}>
          The policy <NameLink kind="escalations" name={name} />, which the team does not own,
          notifies a schedule of the team.
        </p>
      ))}
      {routes.some(({ otherwise, selector }) => otherwise && selector.length === 0) && (
        <p>
          As the catch-all, the team also gets such alerts if their own team can wake nobody, or
          does not answer for a whole round.
        </p>
      )}
      {routing.routes.some(
        (each) => each.ownRouteOf !== null && named(policies, each.escalation),
      ) ? (
        <p>Some sources below send their alerts directly to the team.</p>
      ) : (
        routes.length === 0 &&
        routing.count === routing.routes.length && (
          <Note tone="warn">No alert leads to a policy of this team.</Note>
        )
      )}
      {cluster.policy &&
        maySave('subscriptions', team.name) &&
        (isOfSetup || routes.length === 0) && (
          <ButtonLink
            href={
              isOfSetup
                ? singleStepLink(team, 'alerts')
                : linkTo(['setup', 'alerts'], { team: team.name })
            }
          >
            Choose which alerts page
          </ButtonLink>
        )}
    </Section>
  );
}

const SOURCE_KINDS = [
  { kind: 'intakes', title: 'Connected tools', action: 'Connect a tool' },
  { kind: 'checks', title: 'Checks', action: 'Add a check' },
  { kind: 'heartbeats', title: 'Heartbeats of jobs', action: 'Add a heartbeat' },
] as const;

export function Sources(props: TeamProps) {
  const { cluster, routing, team } = props;
  const { policy } = cluster;
  const routes = routesTo(policy ? [policy] : [], routing);
  const selector = routes.sort((a, b) => a.selector.length - b.selector.length)[0]?.selector;
  return (
    <Section title="Sources">
      {selector && (
        <p>
          <strong>Prometheus:</strong>{' '}
          {selector.length === 0
            ? 'rules need no label of this team'
            : "label the team's rules with "}
          {joined(selector.map((each) => matcherWords(filterText(each))))}.{' '}
          {cluster.isAdmin && cluster.run === 'first' && (
            <a href={linkTo(['setup', 'alerts'], { source: 'prometheus' })}>Connect Prometheus</a>
          )}
        </p>
      )}
      {SOURCE_KINDS.map((each) => (
        <SourcesOfKind key={each.kind} {...each} {...props} />
      ))}
      <p class="soft">
        A source is listed if it names the team as its owner or label, or names a policy of the
        team. To learn whom an alert pages, try its labels in{' '}
        <a href={linkTo(['routing'])}>Routing</a>.
      </p>
      {policy && maySave('checks', team.name) && (
        <div class="bar">
          {SOURCE_KINDS.map(({ action, kind }) => (
            <ButtonLink key={kind} href={editorLink(team, kind)}>
              {action}
            </ButtonLink>
          ))}
        </div>
      )}
    </Section>
  );
}

function SourcesOfKind(props: TeamProps & (typeof SOURCE_KINDS)[number]) {
  const { kind, policies, team, title } = props;
  const { problem, value } = useData(`/definitions/${kind}`, ['config']);
  const own = (value ?? []).filter(
    ({ definition, team: owner }) =>
      [owner, valueAt(definition, ['labels', 'team'])].includes(team.name) ||
      valueAt(definition, ['labels', 'team']) === team.name.toLowerCase() ||
      notifiedBy(definition).some((to) => to.kind === 'escalations' && named(policies, to.name)),
  );
  const [shown, more] = useShowMore(own, 8, 'source');
  if (value === null) return <Problem message={problem} />;
  const troubled = troubles.value.flatMap(({ names, tab }) => (tab === kind ? names : []));
  const links = shown.map((each) => (
    <>
      <NameLink kind={kind} name={each.name} />
      {troubled.includes(each.name) && <span class="ink-bad"> (has a problem)</span>}
    </>
  ));
  return (
    <p>
      <strong>{title}:</strong> {own.length === 0 ? 'none' : joined(links)}. {more}
    </p>
  );
}
