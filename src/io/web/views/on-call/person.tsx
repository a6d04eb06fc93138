/** The page of a person: their channels, their next shifts, where they are used, what they hold now, and their recent pages. */

import { useLayoutEffect, useState } from 'preact/hooks';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { Button, ButtonLink } from '../../components/button.tsx';
import { Labels } from '../../components/labels.tsx';
import { lazy } from '../../components/lazy.tsx';
import { Loading, Problem } from '../../components/notices.tsx';
import { LastTestMark, TestPanel } from '../../components/notifications/test-panel.tsx';
import { Time } from '../../components/time/time.tsx';
import { watchedLink } from '../../core/attention.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { useKeys } from '../../core/keys.ts';
import { go, linkTo, route, setQuery } from '../../core/router.ts';
import { momentText } from '../../core/time.ts';
import { managesAccounts } from '../definitions/accounts/logins.ts';
import { useDependents, UserList } from '../definitions/dependents.tsx';
import { editLink } from '../definitions/kinds.ts';
import { ChannelList, useDeliveries } from '../definitions/list/channels.tsx';
import { EditButton, Owner } from '../definitions/list/definition.tsx';
import { promisesOf } from '../definitions/sentences.ts';
import { hasChannels } from '../setup/cluster.ts';
import { useEscalations, useOnCall } from './data.ts';
import { EarlierPages } from './earlier-pages.tsx';
import { hasShifts, MyShifts } from './my-shifts.tsx';
import { PageButton } from './pages.tsx';
import { OnCallMark } from './people.tsx';
import { Absences } from './people/absences.tsx';
import { AwayDialog, LeaveDialog } from './people/dialogs.ts';
import { RecentPages } from './recent-pages.tsx';
import { useShowMore } from './show-more.tsx';

const AccountPanel = lazy(
  async () => (await import('../definitions/accounts/account-panel.tsx')).AccountPanel,
);

export function PersonPage({ name }: { readonly name: string }) {
  const people = useData('/definitions/people', ['config']);
  const item = people.value?.find((each) => each.name === name);
  useLayoutEffect(() => {
    document.title = `${name} · Tocsin`;
    scrollTo({ top: 0 });
  }, []);
  useKeys('Person', [
    { keys: 'e', does: 'Edit', run: () => go(editLink('people', { name })) },
    { keys: 'Escape', does: 'Back to all people', run: () => go(watchedLink('people')) },
  ]);
  if (people.value === null && people.problem === null) return <Loading />;
  return (
    <div class="page on-call person">
      <a class="way-back" href={watchedLink('people')}>
        ← People
      </a>
      {item === undefined ? (
        <>
          <h1>
            <bdi>{name}</bdi>
          </h1>
          <Problem
            message={
              people.problem ??
              'There is no person with this name. They may have been renamed or deleted.'
            }
          />
          {people.problem === null && <EarlierPages key={name} person={name} recent={[]} />}
        </>
      ) : (
        <Person item={item} />
      )}
    </div>
  );
}

function Person({ item }: { readonly item: DefinitionItem }) {
  const { definition, name, version } = item;
  const [isAway, setAway] = useState(false);
  // The dialog is in the URL, so that the editor can link to it.
  const isLeaving = route.value.query.has('leave');
  const deliveries = useDeliveries();
  const { problem, value: onCall } = useOnCall();
  const paging = useData('/pages', ['config']).value;
  const escalations = (useEscalations().value ?? []).filter(({ notified, tried = [] }) =>
    [...notified, ...tried].includes(name),
  );
  return (
    <>
      <div class="bar">
        <h1>
          <bdi>{name}</bdi>
        </h1>
        <Owner {...item} />
        <OnCallMark person={name} onCall={onCall} />
        <LastTestMark name={name} version={version} />
        <span class="end buttons">
          <EditButton kind="people" {...item} />
          <span class="changes">
            <Button needs="silence" onClick={() => setAway(true)}>
              Away
            </Button>
          </span>
          {item.owner === 'api' && (
            <span class="changes">
              <Button needs="admin" onClick={() => setQuery({ leave: 'now' }, { replace: true })}>
                Leave
              </Button>
            </span>
          )}
          {paging !== null && hasChannels(item) && (
            <PageButton targets={paging.targets} to={name} />
          )}
        </span>
      </div>
      <Problem message={problem} />
      {isAway && <AwayDialog person={name} onClose={() => setAway(false)} />}
      {isLeaving && (
        <LeaveDialog person={name} onClose={() => setQuery({ leave: null }, { replace: true })} />
      )}
      {escalations.length > 0 && (
        <p>
          Tocsin has tried to reach <bdi>{name}</bdi> about{' '}
          <a href={linkTo(['alerts'], { q: name })}>
            {counted(new Set(escalations.flatMap(({ alerts = [] }) => alerts)).size, 'alert')} that
            nobody has acknowledged
          </a>
          .
        </p>
      )}
      <div class="halves">
        <div class="parts">
          <section class="card parts">
            <h2>Channels</h2>
            <ChannelList item={item} deliveries={deliveries} />
            {promisesOf(definition).map((text) => (
              <p key={text}>{text}</p>
            ))}
            {hasChannels(item) && <TestPanel kind="people" name={name} version={version} />}
            {!hasChannels(item) && item.owner === 'api' && (
              <div>
                <ButtonLink needs="admin" href={linkTo(['setup', 'phone'], { person: name })}>
                  Connect a phone
                </ButtonLink>
              </div>
            )}
          </section>
          {onCall !== null && (
            <MyShifts
              title="Next shifts"
              person={name}
              schedules={onCall.schedules.filter((each) => hasShifts(each, name, onCall.now))}
              now={onCall.now}
            />
          )}
          {onCall !== null && <Absences title="Absences" person={name} onCall={onCall} />}
          <Uses person={name} />
        </div>
        <div class="parts">
          {managesAccounts() && (
            <section class="card parts">
              <h2>Account</h2>
              <AccountPanel person={name} />
            </section>
          )}
          <Held person={name} />
          <RecentPages item={item} />
        </div>
      </div>
    </>
  );
}

/** Lists the schedules, policies, teams and overrides that name a person. */
function Uses({ person }: { readonly person: string }) {
  const { problem, value } = useDependents('people', person);
  return (
    <section class="card parts">
      <h2>Used by</h2>
      <Problem message={problem} />
      {value?.count === 0 && <p class="soft">No schedule, policy or override names this person.</p>}
      {value !== null && value.count > 0 && <UserList {...value} />}
    </section>
  );
}

/** Lists the alerts that are acknowledged in the name of a person. */
function Held({ person }: { readonly person: string }) {
  const { problem, value } = useData('/acks', ['acks', 'config']);
  const own = (value ?? []).filter(({ author }) => author === person);
  const byHand = own.filter(({ held }) => !held);
  const similar = own.filter(({ held }) => held);
  const [shown, more] = useShowMore([...byHand, ...similar], 5, 'alert');
  return (
    <section class="card parts">
      <h2>
        {similar.length === 0
          ? 'Acknowledged alerts'
          : `${byHand.length} acknowledged, ${similar.length} held`}
      </h2>
      <Problem message={problem} />
      {value !== null && own.length === 0 && (
        <p class="soft">
          No alert is acknowledged by <bdi>{person}</bdi>.
        </p>
      )}
      <ul class="lines">
        {shown.map(({ at, comment, expiresAt, fingerprint, held, labels }) => (
          <li key={fingerprint}>
            <a href={linkTo(['alerts', fingerprint])}>
              <bdi>{labels['alertname'] ?? 'Alert'}</bdi>
            </a>
            <span class="soft small">
              {held ? 'held as a similar alert' : 'acknowledged'} <Time at={at} />
              {expiresAt !== null && `, until ${momentText(expiresAt)}`}
            </span>
            <Labels labels={labels} without={['alertname']} />
            {comment !== '' && <p dir="auto">{comment}</p>}
          </li>
        ))}
      </ul>
      {more}
    </section>
  );
}
