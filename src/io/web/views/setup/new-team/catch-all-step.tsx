/**
 * The last step of "Add a team". It offers to give the first team's subscriptions `otherwise`, so that the first team is
 * paged only for the alerts that no other team takes. Without a first team, it offers to make the new team the catch-all. It also
 * names whoever else still gets the new team's alerts.
 */

import { Button } from '../../../components/button.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Note, Sign } from '../../../components/signs.tsx';
import { useAction } from '../../../components/use-action.ts';
import { messageOf } from '../../../core/data.ts';
import { namesText } from '../../../core/names.ts';
import { previewSubscription } from '../../definitions/editor/requests.ts';
import { useAnswer } from '../../definitions/editor/use-answer.ts';
import type { Cluster } from '../cluster.ts';
import { named } from '../names.ts';
import { isForSomeAlerts } from '../own.ts';
import { formLink, Onward, stepLink } from '../parts.tsx';
import { FirstTeamForm } from './first-team-form.tsx';
import { addCatchAll, catchAllPolicyOf, firstTeamOf, makeCatchAllsYield } from './first-team.ts';

interface Props {
  readonly cluster: Cluster;
}

export function isCatchAllDone(cluster: Cluster): boolean {
  const hasCatchAll = catchAllPolicyOf(cluster) !== undefined;
  return (
    cluster.subscription !== undefined &&
    hasCatchAll &&
    firstTeamOf(cluster).unyielding.length === 0
  );
}

export function CatchAllStep({ cluster }: Props) {
  const { isBusy, problem, run } = useAction();
  const { policies, unyielding } = firstTeamOf(cluster);
  const mayName = cluster.isAdmin && policies[0]?.owner === 'api' && policies[0].team === undefined;
  const save = (): Promise<void> => makeCatchAllsYield(cluster).finally(cluster.refresh);
  const namesOf = (owner: string): string =>
    unyielding.flatMap((each) => (each.owner === owner ? each.name : [])).join(', ');
  if (cluster.subscription === undefined) {
    return (
      <>
        <p>
          The team has no subscription, so it takes no alerts from the first team.{' '}
          <a href={stepLink('alerts')}>Choose its alerts</a>
        </p>
        <Onward to="done" isDone={false} />
      </>
    );
  }
  if (unyielding.length === 0 && catchAllPolicyOf(cluster) === undefined) {
    return (
      <>
        <p>
          No team is the catch-all, so an alert with a wrong or missing label may page nobody. As
          the catch-all, <bdi>{cluster.team?.name}</bdi> is paged for the alerts that reach no other
          team.
        </p>
        <Problem message={problem} />
        <Onward to="done" isDone={false}>
          <Button
            kind="primary"
            disabled={isBusy}
            onClick={() => run(() => addCatchAll(cluster).finally(cluster.refresh))}
          >
            Make this team the catch-all
          </Button>
        </Onward>
      </>
    );
  }
  return (
    <>
      {unyielding.length === 0 ? (
        <>
          <CatchAllSign cluster={cluster} />
          <StillNotified cluster={cluster} />
        </>
      ) : (
        <p>
          The first team still gets the alerts of <bdi>{cluster.team?.name}</bdi>. As the catch-all,
          it gets only alerts that reach no other team.
        </p>
      )}
      {namesOf('file') !== '' && (
        <Note tone="warn">
          In the configuration file, add <code>otherwise: true</code> to these subscriptions:{' '}
          <bdi>{namesOf('file')}</bdi>.
        </Note>
      )}
      <Problem message={problem} />
      {unyielding.length === 0 && mayName ? (
        <div class="flow source">
          <p>Other teams can change an unnamed team's turns.</p>
          <FirstTeamForm cluster={cluster} />
        </div>
      ) : (
        <Onward to="done" isDone={unyielding.length === 0}>
          {namesOf('api') !== '' && (
            <Button kind="primary" disabled={isBusy} onClick={() => run(save)}>
              Make the first team the catch-all
            </Button>
          )}
        </Onward>
      )}
    </>
  );
}

/** Says who gets the alerts that no team takes. */
export function CatchAllSign({ cluster }: Props) {
  const { policies, unyielding } = firstTeamOf(cluster);
  const catchAll = catchAllPolicyOf(cluster);
  if (cluster.run === 'first') return null;
  if (unyielding.length > 0) {
    return (
      <Sign state="waiting">
        The policy <bdi>{policies[0]?.name}</bdi> also gets the alerts of this team.{' '}
        <a href={stepLink('catch-all')}>Make it the catch-all</a>
      </Sign>
    );
  }
  return catchAll === undefined ? (
    <Sign state="waiting">
      No team is the catch-all, so an alert with a wrong or missing label may page nobody.{' '}
      <a href={stepLink('catch-all')}>Make a catch-all</a>
    </Sign>
  ) : (
    <Sign state="done">
      The policy <bdi>{catchAll.name}</bdi> gets alerts that reach no other team.
    </Sign>
  );
}

/**
 * Names the routes and catch-alls that get the team's alerts all the same, such as a subscription that pages for
 * warnings, and so does not yield to quiet messages. Other teams are left out: an alert can have the labels of two teams.
 */
function StillNotified({ cluster }: Props) {
  const { quietSubscription, subscription, subscriptions } = cluster;
  const own = [subscription ?? [], quietSubscription ?? []].flat();
  const key = JSON.stringify(subscriptions.map(({ version }) => version));
  const { error, value } = useAnswer(key, 0, (signal) =>
    Promise.all(
      own.map(({ definition, name }) => previewSubscription({ ...definition, name }, signal)),
    ),
  );
  const others = (value ?? [])
    .flatMap(({ alsoPaged }) => alsoPaged)
    .filter((each) => {
      const other = named(subscriptions, each.subscription);
      return other === undefined || !isForSomeAlerts(other);
    });
  return (
    <>
      <Problem message={error ? messageOf(error) : null} />
      {others.map(({ example, policy, subscription: name }, i) => (
        <Note key={i} tone="warn">
          An alert with{' '}
          <bdi>{namesText(Object.entries(example).map((pair) => pair.join('=')))}</bdi> still goes
          to the policy <bdi>{policy}</bdi> too. To stop that, narrow{' '}
          {name === null ? (
            'its route in the configuration file'
          ) : (
            <a href={formLink('subscriptions', 'catch-all', { name })}>
              the subscription <bdi>{name}</bdi>
            </a>
          )}
          .
        </Note>
      ))}
    </>
  );
}
