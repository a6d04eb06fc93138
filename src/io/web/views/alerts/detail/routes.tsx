/** The routes of an alert, for the details of its timeline: each route's group, receiver and escalation. */

import type { ExplainedAlert, ExplainedGroup } from '#service/api/notifications.ts';
import { Fact } from '../../../components/fact.tsx';
import { Labels } from '../../../components/labels.tsx';
import { Time } from '../../../components/time/time.tsx';
import { receiverText } from '../../../core/integrations.ts';
import { linkTo } from '../../../core/router.ts';
import { inPageZone } from '../../../core/time.ts';

export function Routes({ groups, page }: ExplainedAlert) {
  return (
    <>
      {groups.map((group) => (
        <dl key={`${group.route} ${group.group}`} class="facts route">
          <Fact name="route">{page === undefined ? routeName(group) : 'a page by hand'}</Fact>
          <Fact name="group">
            {Object.keys(group.labels).length === 0 ? (
              'all alerts of the route'
            ) : (
              <Labels labels={group.labels} />
            )}
          </Fact>
          {(group.integrations.length > 0 || group.policy === undefined) && <Receiver {...group} />}
          {group.policy !== undefined && <Policy {...group} />}
        </dl>
      ))}
    </>
  );
}

function routeName({ receiver, routeMatchers }: ExplainedGroup) {
  if (receiver === '(reassigned)') return 'a reassignment';
  const own = routeMatchers.replace(/^\{\}\/?/, '');
  if (own === '') return 'the root route';
  const [, subscription] = /^\{subscription="(.*)"\}$/s.exec(own) ?? [];
  if (subscription !== undefined) return <bdi>the subscription {subscription}</bdi>;
  return (
    <bdi class="label">{own.split(/(?<=\}\/)/).map((level) => [level, <wbr key={level} />])}</bdi>
  );
}

function Receiver({ blocker, nextFlush, receiver, told }: ExplainedGroup) {
  const [repeatsAt] = told.flatMap((each) => each.repeatsAt ?? []).toSorted();
  const hasNoChannel = blocker?.kind === 'no integrations';
  return (
    <Fact name="receiver">
      <bdi>{receiverText(receiver)}</bdi>
      {hasNoChannel ? (
        <>
          , which has <a href={linkTo(['cluster'], { show: 'file' })}>no channel</a>
        </>
      ) : (
        blocker && `: ${inPageZone(blocker.shortText ?? blocker.text)}`
      )}
      {blocker?.kind === 'notified' && (
        <p class="soft">
          Any change is sent <Time at={nextFlush} />
          {repeatsAt !== undefined && (
            <>
              , and a reminder can follow <Time at={repeatsAt} />
            </>
          )}
          .
        </p>
      )}
    </Fact>
  );
}

function Policy({ escalation, pausedEscalation: paused, policy }: ExplainedGroup) {
  return (
    <Fact name="policy">
      <a href={linkTo(['on-call'])}>
        <bdi>{policy}</bdi>
      </a>
      {escalation && `: the group is at step ${escalation.step} of round ${escalation.round}`}
      {paused && (
        <>
          : paused after step {paused.step}; unless it resumes, it ends <Time at={paused.until} />
        </>
      )}
    </Fact>
  );
}
