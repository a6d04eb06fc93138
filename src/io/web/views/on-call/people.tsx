/** The tab People. Each row leads to the page of a person. */

import type { DefinitionItem } from '#service/api/definitions.ts';
import type { SetupProgress } from '#service/api/forms.ts';
import type { OnCallAnswer } from '#service/api/schedules.ts';
import { Icon } from '../../components/icon.tsx';
import { lazy } from '../../components/lazy.tsx';
import { Mark } from '../../components/mark.tsx';
import { access } from '../../core/access.ts';
import { watchedLink } from '../../core/attention.ts';
import { useData } from '../../core/data.ts';
import { pastPoint } from '../../core/past.ts';
import { managesAccounts, useLogins } from '../definitions/accounts/logins.ts';
import { ChannelMarks, failingNames, useDeliveries } from '../definitions/list/channels.tsx';
import { DefinitionList } from '../definitions/list/definition-list.tsx';
import { Owner } from '../definitions/list/definition.tsx';
import { ListItem, type TabProps } from '../definitions/list/listing.tsx';
import { channelsText } from '../definitions/sentences.ts';
import { hasChannels, isPhoneTested } from '../setup/cluster.ts';
import { useOnCall } from './data.ts';

const AddedPersonDialog = lazy(
  async () => (await import('../definitions/accounts/account-panel.tsx')).AddedPersonDialog,
);
const Tokens = lazy(async () => (await import('./people/tokens.tsx')).Tokens);
const Sessions = lazy(async () => (await import('./people/sessions.tsx')).Sessions);

export function People({ query }: TabProps) {
  const deliveries = useDeliveries();
  const failing = failingNames(deliveries);
  const onCall = useOnCall().value;
  const progress = useData('/setup', ['config', 'acks']).value;
  const loginOf = useLogins(progress);
  const purpose = (
    <>
      A person has channels, and is paged through a <a href={watchedLink('schedules')}>schedule</a>{' '}
      or a <a href={watchedLink('escalations')}>policy</a>.
    </>
  );
  return (
    <>
      <DefinitionList kind="people" query={query} purpose={purpose} troubled={failing}>
        {(item) => (
          <ListItem key={item.name} id={item.name} isBad={failing.includes(item.name)}>
            <a class="opener" href={watchedLink('people', item.name)}>
              <span class="subject">
                <span>
                  <bdi class="title">{item.name}</bdi> <Owner {...item} />
                </span>
                <span class="soft">
                  {[channelsText(item.definition), loginOf?.(item).role ?? []].flat().join(' · ')}
                </span>
              </span>
              <span class="counts">
                <OnCallMark person={item.name} onCall={onCall} />
                <ReadinessMarks
                  person={item}
                  progress={progress}
                  obstacle={loginOf?.(item).obstacle}
                />
                <ChannelMarks item={item} deliveries={deliveries} />
              </span>
              <Icon name="right" />
            </a>
          </ListItem>
        )}
      </DefinitionList>
      {managesAccounts() && (
        <>
          <AddedPersonDialog />
          <Tokens />
        </>
      )}
      {pastPoint === null && access.value?.scopes.includes('admin') === true && <Sessions />}
    </>
  );
}

interface ReadinessMarksProps {
  readonly person: DefinitionItem;
  readonly progress: SetupProgress | null;
  /** What keeps the person from signing in. */
  readonly obstacle: string | null | undefined;
}

/** Marks a person who cannot sign in, or whom a page may not reach. */
export function ReadinessMarks({ obstacle, person, progress }: ReadinessMarksProps) {
  return (
    <>
      {obstacle && (
        <Mark tone="warn" icon="person">
          {obstacle}
        </Mark>
      )}
      {!hasChannels(person) ? (
        <Mark tone="calm" icon="warning">
          cannot be paged
        </Mark>
      ) : (
        progress !== null &&
        !isPhoneTested({ progress }, person) && (
          <Mark
            tone="calm"
            icon="question"
            title="No recent acknowledgement has come from these channels."
          >
            no recent test
          </Mark>
        )
      )}
    </>
  );
}

interface OnCallMarkProps {
  readonly person: string;
  readonly onCall: OnCallAnswer | null;
}

/** Marks a person who is on call now. */
export function OnCallMark({ onCall, person }: OnCallMarkProps) {
  const schedules = onCall?.schedules.filter(({ peopleOnCall }) => peopleOnCall.includes(person));
  if (schedules === undefined || schedules.length === 0) return null;
  return (
    <Mark tone="info" icon="on-call" title={schedules.map(({ name }) => name).join(', ')}>
      on call now
    </Mark>
  );
}
