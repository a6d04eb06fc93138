/** The second step: a real page by hand, which the step follows until it is acknowledged, and then closes. */

import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { TEST_PAGE_SUMMARY } from '#base/lib/text/test-page.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { PageList } from '#service/api/pages.ts';
import { knownAuthor } from '../../components/account/author.tsx';
import { Button } from '../../components/button.tsx';
import { SelectField } from '../../components/fields.tsx';
import { Loading, Problem } from '../../components/notices.tsx';
import { Note, Sign } from '../../components/signs.tsx';
import { useAction } from '../../components/use-action.ts';
import { signedInName } from '../../core/access.ts';
import { resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { call, hasStatus } from '../../core/request.ts';
import { linkTo, route, setQuery } from '../../core/router.ts';
import { hasChannels, isPhoneTested, type Cluster } from './cluster.ts';
import { LinkProblem } from './link-problem.tsx';
import { named } from './names.ts';
import { Onward, stepLink } from './parts.tsx';
import { Ringing } from './ringing.tsx';
import { ChannelSign, useTestResult } from './test-result.tsx';

/** Leaving a step closes its test page. So a step must not follow the page with which a colleague tests their own phone. */
function isOwnTest({ author, summary }: PageList['pages'][number]): boolean {
  return summary === TEST_PAGE_SUMMARY && author === (signedInName() ?? author);
}

async function closePage(fingerprint: string): Promise<void> {
  await call('DELETE /pages/{fingerprint}', { fingerprint }).catch((error: unknown) => {
    // Another browser that shows this step may have been first.
    if (!hasStatus(error, 404)) throw error;
  });
}

/** Opens the test page for a person. Returns the server's warning, or null if there is none. */
async function sendTestPage(to: string): Promise<string | null> {
  const body = { to, summary: TEST_PAGE_SUMMARY, author: knownAuthor() || to };
  const opened = await call('POST /pages', { body });
  return opened.warnings?.[0] ?? null;
}

interface PhoneTestProps {
  readonly cluster: Pick<Cluster, 'progress' | 'refresh'>;
  readonly person: DefinitionItem;
  /** Whether the person is the user. */
  readonly isOwn?: boolean;
  /** Whether the test is a step of the setup, and so leads on to the next step. */
  readonly isStep?: boolean;
}

/** The test of one phone, for the steps Test page and Team, and for the tab Me. */
export function PhoneTest({ cluster, isOwn = false, isStep = false, person }: PhoneTestProps) {
  const { progress } = cluster;
  const [warning, setWarning] = useState<string | null>(null);
  // The answer to an earlier page must not pass for the answer to a page that the user has cancelled.
  const [isCancelled, setCancelled] = useState(false);
  const pages = useData('/pages', ['alerts']);
  const { isBusy, problem, run } = useAction();
  const open = pages.value?.pages.find((each) => isOwnTest(each) && each.to === person.name);
  const result = useTestResult(progress, person, open?.fingerprint);
  const isMissed =
    result.isPageUnanswered && pages.value?.pages.every((each) => each.fingerprint !== result.page);
  const isAnswered = result.isAnswered && !isCancelled && !isMissed;
  const isPassed = isAnswered && result.isPassed;
  const isUntried = open === undefined && !isAnswered && result.channels.length === 0;
  const page = async (): Promise<void> => {
    setWarning(await sendTestPage(person.name));
    pages.refresh();
  };
  const onClosed = (isAcknowledged: boolean): void => {
    setCancelled(!isAcknowledged);
    cluster.refresh();
    pages.refresh();
  };
  if (result.isLoading) return <Loading />;
  const name = <bdi>{person.name}</bdi>;
  const channels = result.channels.map((each) => <ChannelSign key={each.integration} {...each} />);
  const button = (
    <Button
      kind={isStep && !isPassed ? 'primary' : 'plain'}
      icon="notifications"
      disabled={isBusy || pages.value === null}
      onClick={() => run(page)}
    >
      {!isStep ? 'Send a test page' : isAnswered ? 'Send another' : 'Send the test page'}
    </Button>
  );
  return (
    <div class={isStep ? 'flow' : 'flow phone-test'}>
      {open !== undefined ? (
        <OpenTest
          key={open.fingerprint}
          fingerprint={open.fingerprint}
          to={open.to}
          onClosed={onClosed}
        >
          {warning !== null && <Note tone="warn">The page is open, but {warning}.</Note>}
          {channels}
        </OpenTest>
      ) : (
        <>
          {channels}
          {isMissed && !isCancelled && (
            <Note tone="warn">The last page has ended, and nobody acknowledged it.</Note>
          )}
          {!isAnswered ? (
            <p>
              {isOwn ? 'Lock and mute your phone' : <>Ask {name} to lock and mute the phone</>}, as
              at night. If the test makes no sound, a real page will not either.
            </p>
          ) : isPhoneTested(cluster, person) ? (
            <Sign state="done">{name} has acknowledged a page from its message.</Sign>
          ) : (
            <Sign state="waiting">
              Acknowledged in Tocsin. The button on the phone is not tested.
            </Sign>
          )}
          {isStep ? (
            <Onward to="team" isDone={isPassed}>
              {button}
            </Onward>
          ) : (
            <div>{button}</div>
          )}
        </>
      )}
      <Problem message={problem ?? pages.problem ?? result.problem} />
      {isStep && result.hasFailure && (
        <a href={linkTo(['setup', 'phone'], { person: person.name })}>Check the channels</a>
      )}
      {!isUntried && <Ringing person={person} />}
      {(isStep || open !== undefined) && (
        <LinkProblem progress={progress} person={person} isOpen={isUntried} />
      )}
    </div>
  );
}

export function TestStep({ cluster }: { readonly cluster: Cluster }) {
  const people = cluster.people.filter(hasChannels);
  const person = named(people, route.value.query.get('person') ?? cluster.me?.name);
  if (person === undefined) {
    return (
      <>
        <Note tone="info">
          <a href={stepLink('phone')}>Connect your phone</a> first.
        </Note>
        <Onward to="team" isDone={false} />
      </>
    );
  }
  return (
    <>
      {people.length > 1 && (
        <div class="abreast">
          <SelectField
            label="Whom to page"
            value={person.name}
            options={people.map(({ name }) => [name, name])}
            onInput={(name) => setQuery({ person: name }, { replace: true })}
          />
        </div>
      )}
      <PhoneTest key={person.name} isStep isOwn={person === cluster.me} {...{ cluster, person }} />
    </>
  );
}

interface OpenTestProps {
  /** The results of the channels. */
  readonly children: ComponentChildren;
  readonly fingerprint: string;
  readonly to: string;
  readonly onClosed: (isAnswered: boolean) => void;
}

function OpenTest({ children, fingerprint, onClosed, to }: OpenTestProps) {
  const explained = useData(resource('/explain', { query: { alert: fingerprint } }), ['acks']);
  const { ack } = explained.value?.alerts[0] ?? {};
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
  // Leaving the step closes the page. Otherwise a skipped test would still place its call.
  useEffect(
    () => () => {
      if (!isClosed.current) closePage(fingerprint).catch(() => undefined);
    },
    [],
  );
  const acknowledge = (): Promise<unknown> =>
    call('POST /acks', { body: { alerts: [fingerprint], author: knownAuthor() || to } });
  return (
    <>
      {children}
      <Sign state="waiting">Waiting for Acknowledge on the phone.</Sign>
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
