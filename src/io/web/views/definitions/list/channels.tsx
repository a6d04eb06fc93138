/** Shows the channels of a person or a receiver in words, each with the state of its deliveries. */

import { answerText } from '#base/lib/text/failure-text.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { IntegrationAnswer } from '#service/api/notifications.ts';
import { Mark } from '../../../components/mark.tsx';
import { AnswersMark } from '../../../components/notifications/answers-mark.tsx';
import { LastTestMark } from '../../../components/notifications/test-panel.tsx';
import {
  UnreachableMark,
  UnreachableNote,
  unreachableOf,
} from '../../../components/notifications/unreachable.tsx';
import { counted } from '../../../core/counted.ts';
import { useData } from '../../../core/data.ts';
import { channelName } from '../../../core/integrations.ts';
import { failedText } from '../../../core/time.ts';
import { channelsOf } from '../sentences.ts';

type Deliveries = readonly IntegrationAnswer[];

/** Loads the delivery statistics of all channels. The list is empty until the server has answered. */
export function useDeliveries(): Deliveries {
  return useData('/integrations', ['notifications', 'config']).value ?? [];
}

/** Returns the names of the people and receivers that have a failing channel. */
export function failingNames(deliveries: Deliveries): readonly string[] {
  return deliveries.flatMap(({ failingSince, receiver }) =>
    failingSince === null ? [] : receiver,
  );
}

interface ChannelsProps {
  readonly item: DefinitionItem;
  readonly deliveries: Deliveries;
}

export function ChannelList({ deliveries, item }: ChannelsProps) {
  const channels = channelsOf(item.definition);
  if (channels.length === 0) return <p class="soft">No channel, so nobody is notified.</p>;
  return (
    <>
      <UnreachableNote name={item.name} />
      <ul class="lines" aria-label="Channels">
        {channels.map(({ key, remarks, title }) => {
          const state = deliveries.find(({ integration }) => integration === `${item.name}/${key}`);
          const isBlocked = unreachableOf(item.name)?.channels.some(
            ({ integration }) => integration === `${item.name}/${key}`,
          );
          return (
            <li key={key}>
              <span>
                <strong>{title}</strong> <bdi class="soft">{remarks.join(', ')}</bdi>
              </span>
              <span class="counts">
                {isBlocked ? (
                  <Mark tone="bad" icon="warning">
                    cannot be reached
                  </Mark>
                ) : (
                  state && <DeliveryMark {...state} />
                )}
                <AnswersMark keys={[`${item.name}/${key}`]} />
              </span>
              {state?.failingSince && <p class="soft small">{answerText(state.lastResult)}</p>}
            </li>
          );
        })}
      </ul>
    </>
  );
}

/** The marks in the row of a person or a receiver: what is wrong with its channels, and the result of its last test. */
export function ChannelMarks({ deliveries, item: { name, version } }: ChannelsProps) {
  const own = deliveries.filter(({ receiver }) => receiver === name);
  const failing = own.find(({ failingSince }) => failingSince !== null);
  return (
    <>
      <UnreachableMark name={name} />
      {failing && <DeliveryMark {...failing} namesChannel />}
      <AnswersMark keys={own.map(({ integration }) => integration)} />
      <LastTestMark name={name} version={version} />
    </>
  );
}

/** Shows how the real notifications of one channel have fared. Tests do not count. */
function DeliveryMark(props: IntegrationAnswer & { readonly namesChannel?: boolean }) {
  const { delivered, failingSince, integration, namesChannel, owed, rejected, unconfirmed } = props;
  if (failingSince !== null) {
    return (
      <Mark tone="bad" icon="warning">
        {`${namesChannel ? `${channelName(integration)} ` : ''}${failedText(failingSince, owed === 0)}`}
      </Mark>
    );
  }
  if (delivered > 0) {
    return (
      <Mark tone="good" icon="check">
        {`${counted(delivered, 'notification')} delivered in 24 h`}
      </Mark>
    );
  }
  return owed + rejected + (unconfirmed ?? 0) > 0 ? (
    <Mark tone="warn" icon="question">
      nothing delivered in 24 h
    </Mark>
  ) : (
    <Mark tone="calm" icon="pause">
      not used in 24 h
    </Mark>
  );
}
