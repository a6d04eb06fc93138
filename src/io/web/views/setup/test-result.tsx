/** Reads and shows the result of a person's last test page: what each channel did with the page, and whether it was acknowledged. */

import { isPageByHand } from '#base/lib/text/alert-names.ts';
import { answerText } from '#base/lib/text/failure-text.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { SetupProgress } from '#service/api/forms.ts';
import type { NotificationAnswer } from '#service/api/notifications.ts';
import { failureText } from '../../components/notifications/failure-text.ts';
import { Sign } from '../../components/signs.tsx';
import { resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { channelName } from '../../core/integrations.ts';
import { channelsVersion, isPhoneTested } from './cluster.ts';

interface ChannelResult {
  readonly integration: string;
  /** The status of the page's notification. Undefined if the channel was not tried, as a call whose delay had not ended. */
  readonly status: NotificationAnswer['status'] | undefined;
  /** Why the channel has not delivered. Empty if no attempt has failed. */
  readonly failure: string;
}

export interface TestResult {
  /** Empty if the node remembers no page by hand to the person's current channels, and no channel is failing. */
  readonly channels: readonly ChannelResult[];
  readonly hasFailure: boolean;
  /** Whether a page to the person's current channels was acknowledged, on the phone or in Tocsin. */
  readonly isAnswered: boolean;
  /** Whether the person has acknowledged no page by hand since the page that `channels` is about was sent. */
  readonly isPageUnanswered: boolean;
  /** The fingerprint of the page that `channels` is about. */
  readonly page?: string | undefined;
  /** Whether the page was acknowledged, and no channel has failed or is still sending. False while the results are not loaded. */
  readonly isPassed: boolean;
  readonly isLoading: boolean;
  readonly problem: string | null;
}

/** `openPage` is the fingerprint of a running test. Without it, the result is about the newest page by hand. */
export function useTestResult(
  progress: SetupProgress | undefined,
  person: DefinitionItem | undefined,
  openPage?: string,
): TestResult {
  const topics = ['notifications', 'config'] as const;
  const sent = useData(
    person ? resource('/notifications', { query: { receiver: person.name } }) : null,
    topics,
  );
  const all = useData(person ? '/integrations' : null, topics);
  const problem = sent.problem ?? all.problem;
  const isLoading = person !== undefined && problem === null && (sent.isOld || all.isOld);
  const loading = { isLoading, problem };
  if (!progress || !person || !sent.value || sent.isOld || !all.value)
    return {
      channels: [],
      hasFailure: false,
      isAnswered: false,
      isPageUnanswered: false,
      isPassed: false,
      ...loading,
    };
  const version = channelsVersion(progress, person);
  const pages = sent.value.filter(
    ({ firing, groupLabels, index }) =>
      isPageByHand(groupLabels) && firing.length > 0 && index > version,
  );
  const page = openPage ?? pages[0]?.firing[0];
  const tried = pages.filter(({ firing, tries }) => firing[0] === page && tries > 0);
  const channels = all.value
    .filter(({ receiver }) => receiver === person.name)
    .map(({ integration, lastResult }): ChannelResult => {
      const last = tried.find((each) => each.integration === integration);
      const isSent = last?.status === 'delivered' || last?.status === 'unconfirmed';
      // The node keeps a notification only for a day, but keeps the failure of a channel until the channel works.
      const failure = isSent ? '' : (last?.lastResult ?? lastResult);
      return { integration, status: last?.status, failure };
    })
    .filter(({ failure }) => page !== undefined || failure !== '');
  const hasFailure = channels.some(({ failure }) => failure !== '');
  const isAnswered =
    isPhoneTested({ progress }, person) ||
    progress.answeredPages.some((each) => each.person === person.name && each.index > version);
  const isPassed = isAnswered && !hasFailure && channels.every(({ status }) => status !== 'trying');
  const sentIndex = pages.findLast(({ firing }) => firing[0] === page)?.index;
  const isPageUnanswered =
    sentIndex !== undefined &&
    !progress.answeredPages.some((each) => each.person === person.name && each.index > sentIndex);
  return { channels, hasFailure, isAnswered, isPageUnanswered, page, isPassed, ...loading };
}

export function ChannelSign({ failure, integration, status }: ChannelResult) {
  const channel = channelName(integration);
  if (status === 'delivered') return <Sign state="done">Delivered to {channel}.</Sign>;
  if (status === 'unconfirmed')
    return <Sign state="waiting">{channel}: sent, but not confirmed yet.</Sign>;
  if (failure === '')
    return (
      <Sign state="waiting">
        {channel}: {status === 'trying' ? 'sending…' : 'not tried yet.'}
      </Sign>
    );
  const [, code, detail] = /^\w+ (\d+): (.*)/s.exec(failure) ?? [];
  return (
    <Sign state="failing">
      Not delivered to {channel}:{' '}
      <bdi>{detail === undefined ? answerText(failure) : failureText(detail, Number(code))}</bdi>
      {status === 'owed' && ' (Tocsin tries again)'}
    </Sign>
  );
}
