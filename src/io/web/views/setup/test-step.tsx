/** The second step: a real page by hand, which the step follows until it is acknowledged, and then closes. */

import { useEffect, useRef, useState } from 'preact/hooks';
import { answerText } from '../../../base/lib/text/failure-text.ts';
import type { DefinitionItem } from '../../../service/api/definitions.ts';
import type { ExplanationAnswer, NotificationAnswer } from '../../../service/api/notifications.ts';
import type { OpenedPage, PageList } from '../../../service/api/pages.ts';
import { knownAuthor } from '../../components/account/author.tsx';
import { Button } from '../../components/button.tsx';
import { Loading, Problem } from '../../components/notices.tsx';
import { Note, Sign } from '../../components/signs.tsx';
import { missingScopeMessage, signedInName } from '../../core/access.ts';
import { withQuery } from '../../core/address.ts';
import { useData } from '../../core/data.ts';
import { channelName } from '../../core/integrations.ts';
import { RequestError, send } from '../../core/request.ts';
import { hasChannels, isPhoneTested, isTestCurrent, type Cluster } from './cluster.ts';
import { LinkProblem } from './link-problem.tsx';
import { named } from './names.ts';
import { Onward, SelectField, stepLink, useAction } from './parts.tsx';
import { Ringing } from './ringing.tsx';

/** The text of the test page. The step recognizes its page by it, also after a reload. */
const SUMMARY = 'Test page from the setup. Acknowledge it.';

/** Leaving a step closes its test page. So a step must not follow the page with which a colleague tests their own phone. */
function isOwnTest({ author, summary }: PageList['pages'][number]): boolean {
  return summary === SUMMARY && author === (signedInName() ?? author);
}

async function closePage(fingerprint: string): Promise<void> {
  await send('DELETE', `tocsin/v1/pages/${fingerprint}`).catch((error: unknown) => {
    // Another browser that shows this step may have been first.
    if (!(error instanceof RequestError && error.status === 404)) throw error;
  });
}

/** Opens the test page for a person. Returns the server's warning, or null if there is none. */
async function sendTestPage(to: string): Promise<string | null> {
  const body = { to, summary: SUMMARY, author: knownAuthor() || to };
  const opened = await send<OpenedPage>('POST', 'tocsin/v1/pages', body);
  return opened?.warnings?.[0] ?? null;
}

interface PhoneTestProps {
  readonly cluster: Pick<Cluster, 'progress' | 'refresh'>;
  readonly person: DefinitionItem;
  /** Whether the person is the user. */
  readonly isOwn?: boolean;
}

/** The test of one phone, for the step Team and for the tab Me. */
export function PhoneTest({ cluster, isOwn = false, person }: PhoneTestProps) {
  const [warning, setWarning] = useState<string | null>(null);
  const pages = useData<PageList>('tocsin/v1/pages', ['alerts']);
  const { isBusy, problem, run } = useAction();
  const open = pages.value?.pages.find((each) => isOwnTest(each) && each.to === person.name);
  const page = async (): Promise<void> => {
    setWarning(await sendTestPage(person.name));
    pages.refresh();
  };
  const refresh = (): void => {
    cluster.refresh();
    pages.refresh();
  };
  if (open !== undefined) {
    return (
      <div class="flow phone-test">
        {warning !== null && <Note tone="warn">The page is open, but {warning}.</Note>}
        <OpenTest
          key={open.fingerprint}
          fingerprint={open.fingerprint}
          to={open.to}
          onClosed={refresh}
        />
        <LinkProblem progress={cluster.progress} person={person} />
      </div>
    );
  }
  return (
    <div class="flow phone-test">
      {isPhoneTested(cluster, person) ? (
        <Sign state="done">
          <bdi>{person.name}</bdi> has acknowledged a page from its message.
        </Sign>
      ) : (
        <Sign state="waiting">
          This phone is not tested yet. The test page is as loud as a page at night
          {!isOwn && (
            <>
              , so tell <bdi>{person.name}</bdi> first
            </>
          )}
          .
        </Sign>
      )}
      {!isPhoneTested(cluster, person) && <Ringing person={person} />}
      <Problem message={problem ?? pages.problem} />
      <div class="bar">
        <Button icon="notifications" disabled={isBusy} onClick={() => run(page)}>
          Send a test page
        </Button>
      </div>
    </div>
  );
}

export function TestStep({ cluster }: { readonly cluster: Cluster }) {
  const { me, progress } = cluster;
  const people = cluster.people.filter(hasChannels);
  const [chosen, choose] = useState<string | null>(null);
  // The answer to an earlier page must not pass for the answer to a page that the user has cancelled.
  const [isCancelled, setCancelled] = useState(false);
  const [warning, setWarning] = useState<string | null>(null);
  const pages = useData<PageList>('tocsin/v1/pages', ['alerts']);
  const { isBusy, problem, run } = useAction();
  const person = named(people, chosen ?? me?.name);
  if (person === undefined) {
    return (
      <>
        <Note tone="info">
          There is nobody to page yet. <a href={stepLink('phone')}>Connect your phone</a> first.
        </Note>
        <Onward to="team" isDone={false} />
      </>
    );
  }
  if (pages.value === null)
    return pages.problem === null ? <Loading /> : <Problem message={pages.problem} />;
  const open = pages.value.pages.find(isOwnTest);
  const answered = isCancelled || !isTestCurrent(cluster) ? null : progress.answeredPage;
  const page = async (): Promise<void> => {
    setWarning(await sendTestPage(person.name));
    pages.refresh();
  };
  if (open !== undefined) {
    return (
      <>
        {warning !== null && <Note tone="warn">The page is open, but {warning}.</Note>}
        <OpenTest
          key={open.fingerprint}
          fingerprint={open.fingerprint}
          to={open.to}
          onClosed={(isAnswered) => {
            setCancelled(!isAnswered);
            cluster.refresh();
            pages.refresh();
          }}
        />
        <LinkProblem progress={progress} person={person} />
      </>
    );
  }
  return (
    <>
      {answered === null ? (
        <p>
          Tocsin sends <bdi>{person.name}</bdi> a real page, as loud as a page at night. Acknowledge
          it on the phone.
          {progress.answeredPage !== null &&
            !isTestCurrent(cluster) &&
            ' The last test does not count, because a channel has changed since.'}
        </p>
      ) : (
        <Sign state="done">
          <bdi>{answered.author}</bdi> acknowledged the page{' '}
          {answered.isInMessage
            ? 'from its message.'
            : 'in Tocsin. The button on the phone has not been tried.'}
        </Sign>
      )}
      {people.length > 1 && (
        <div class="abreast">
          <SelectField
            label="Whom to page"
            value={person.name}
            options={people.map(({ name }) => [name, name])}
            onInput={choose}
          />
        </div>
      )}
      <Ringing person={person} />
      <LinkProblem progress={progress} person={person} />
      <Problem message={problem} />
      <Onward to="team" isDone={answered !== null}>
        <Button
          kind={answered === null ? 'primary' : 'plain'}
          icon="notifications"
          disabled={isBusy}
          onClick={() => run(page)}
        >
          {answered === null ? 'Send the test page' : 'Send another'}
        </Button>
      </Onward>
    </>
  );
}

interface OpenTestProps {
  readonly fingerprint: string;
  readonly to: string;
  readonly onClosed: (isAnswered: boolean) => void;
}

function OpenTest({ fingerprint, onClosed, to }: OpenTestProps) {
  const explained = useData<ExplanationAnswer>(
    withQuery('tocsin/v1/explain', { alert: fingerprint }),
    ['notifications', 'acks'],
  );
  const { ack, notifications = [] } = explained.value?.alerts[0] ?? {};
  const { problem, run } = useAction();
  const isClosed = useRef(false);
  const close = async (): Promise<void> => {
    await closePage(fingerprint);
    isClosed.current = true;
    onClosed(ack !== undefined);
  };
  useEffect(() => {
    if (ack !== undefined) close().catch(() => run(close));
  }, [ack === undefined]);
  // Leaving the step closes the page. Otherwise a skipped test would ring every ten minutes for a day.
  useEffect(
    () => () => {
      if (!isClosed.current) closePage(fingerprint).catch(() => undefined);
    },
    [],
  );
  const acknowledge = (): Promise<unknown> =>
    send('POST', 'tocsin/v1/acks', { alerts: [fingerprint], author: knownAuthor() || to });
  const byChannel = new Map(
    notifications.toSorted((a, b) => a.index - b.index).map((each) => [each.integration, each]),
  );
  return (
    <>
      <div class="signs">
        <Sign state="done">
          The page for <bdi>{to}</bdi> is open.
        </Sign>
        {byChannel.size === 0 && <Sign state="waiting">Sending…</Sign>}
        {[...byChannel.values()].map((each) => (
          <Delivery key={each.integration} {...each} />
        ))}
        {ack === undefined ? (
          <Sign state="waiting">
            Waiting for Acknowledge on the phone. If you see no button, expand the notification or
            hold your finger on it. The page repeats every ten minutes.
          </Sign>
        ) : (
          <Sign state="done">
            <bdi>{ack.author}</bdi> has acknowledged.
          </Sign>
        )}
      </div>
      <Problem message={problem ?? explained.problem} />
      <div class="onward">
        <Button onClick={() => run(acknowledge)}>Acknowledge here instead</Button>
        <Button kind="quiet" onClick={() => run(close)}>
          Cancel the test
        </Button>
      </div>
    </>
  );
}

function Delivery({ integration, lastResult, status }: NotificationAnswer) {
  const channel = channelName(integration);
  if (status === 'delivered') return <Sign state="done">Delivered to {channel}.</Sign>;
  if (status === 'unconfirmed')
    return <Sign state="waiting">Accepted by {channel}, which has not confirmed it yet.</Sign>;
  if (lastResult === '') return <Sign state="waiting">Sending to {channel}…</Sign>;
  return (
    <Sign state="failing">
      Not delivered to {channel}: <bdi>{answerText(lastResult)}</bdi>.{' '}
      {status !== 'rejected' && 'Tocsin tries again. '}
      {missingScopeMessage('admin') === null && <a href={stepLink('phone')}>Check the channel</a>}
    </Sign>
  );
}
