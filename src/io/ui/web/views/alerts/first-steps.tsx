/**
 * The three steps from an empty node to a first notification: add a channel, send a reading, make a check. Whether a
 * step is done is read from the cluster, so it is also done if somebody has used the file or the command line.
 */

import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import type { DefinitionItem } from '../../../../api/definitions.ts';
import type { SetupAnswer } from '../../../../api/forms.ts';
import type { SeriesSearchAnswer } from '../../../../api/watched.ts';
import { Button, ButtonLink } from '../../components/button.tsx';
import { Command } from '../../components/command.tsx';
import { Icon } from '../../components/icon.tsx';
import { showMessage } from '../../components/messages.tsx';
import { TestPanel } from '../../components/notifications/test-panel.tsx';
import { serverUrl } from '../../core/address.ts';
import { watchedLink } from '../../core/attention.ts';
import { messageOf, useData, usePolling } from '../../core/data.ts';
import { lastTestOf } from '../../core/last-tests.ts';
import { send } from '../../core/request.ts';
import { linkTo } from '../../core/router.ts';
import { firstSteps, loadSetup } from '../../core/setup.ts';
import './first-steps.css';

const EXAMPLE = { series: 'example.temperature', value: 21 };

interface StepsProps {
  readonly setup: SetupAnswer;
}

/** Returns the link to an editor that comes back to the first steps after saving. */
function editorLink(edit: string, query: Readonly<Record<string, string>> = {}): string {
  return linkTo(['checks'], { edit, ...query, back: 'steps' });
}

function useDefinition(kind: string, name: string | null): DefinitionItem | null {
  const path = name === null ? null : `tocsin/v1/definitions/${kind}/${encodeURIComponent(name)}`;
  const { isOld, value } = useData<DefinitionItem>(path, ['config']);
  return isOld ? null : value;
}

export function FirstSteps({ setup }: StepsProps) {
  // Poll, because a new series causes no event.
  usePolling(() => void loadSetup());
  useEffect(() => void loadSetup(), []);
  useEffect(() => {
    if (!setup.canNotify) firstSteps.value = 'begun';
  }, []);
  const isDone = setup.deliveredTo !== null && setup.canNotify;
  return (
    <section
      class="card first-steps"
      aria-labelledby="first-steps"
      onClickCapture={() => (firstSteps.value = 'begun')}
    >
      <div class="bar">
        <h2 id="first-steps">Three steps to your first notification</h2>
        <span class="end">
          <Button kind="quiet" onClick={() => (firstSteps.value = 'closed')}>
            {isDone ? 'Close' : 'Hide'}
          </Button>
        </span>
      </div>
      <ol>
        <ChannelStep setup={setup} />
        <InputStep setup={setup} />
        <CheckStep setup={setup} />
      </ol>
      {isDone && (
        <p class="outcome tone-good" role="status">
          <strong>
            A notification was delivered to <bdi>{setup.deliveredTo}</bdi>.
          </strong>{' '}
          To page whoever is on call, add <a href={watchedLink('people')}>people</a>, a{' '}
          <a href={watchedLink('schedules')}>schedule</a> and a{' '}
          <a href={watchedLink('escalations')}>policy</a>.
        </p>
      )}
      {!setup.treeNotifies && (setup.canNotify || setup.hasAlerts) && (
        <p class="outcome tone-warn">
          <strong>Pushed alerts still notify nobody,</strong> and neither does a check that has
          nobody under Notify. They follow the routing tree of the configuration file, whose
          receiver <code>{setup.rootReceiver}</code> has no channel. Give it a channel in the file,
          and reload the configuration.
        </p>
      )}
    </section>
  );
}

interface StepProps {
  readonly number: number;
  readonly title: string;
  readonly isDone: boolean;
  readonly children: ComponentChildren;
}

function Step({ children, isDone, number, title }: StepProps) {
  return (
    <li>
      <h3>
        <span class={isDone ? 'number tone-good' : 'number tone-info'} aria-hidden="true">
          {isDone ? <Icon name="check" /> : number}
        </span>
        {title}
        {isDone && <span class="hidden-text">: done</span>}
      </h3>
      {children}
    </li>
  );
}

function ChannelStep({ setup: { deliveredTo, person, receiver } }: StepsProps) {
  const [kind, name] =
    receiver === null ? (['people', person] as const) : (['receivers', receiver] as const);
  const item = useDefinition(kind, name);
  const sent = (item && lastTestOf(item.name, item.version)?.sent) ?? [];
  const hasArrived = deliveredTo !== null || sent.some(({ result }) => result === 'delivered');
  return (
    <Step number={1} title="Add a channel and test it" isDone={name !== null && hasArrived}>
      {name === null ? (
        <>
          <p>
            Say where notifications go: e-mail, Slack, your phone, a webhook, or another service.
          </p>
          <ButtonLink kind="primary" icon="plus" needs="admin" href={editorLink('receivers')}>
            Add a channel
          </ButtonLink>
        </>
      ) : (
        <p>
          <a href={editorLink(kind, { name })}>
            <bdi>{name}</bdi>
          </a>{' '}
          has a channel.
        </p>
      )}
      {item && <TestPanel kind={kind} name={item.name} version={item.version} />}
    </Step>
  );
}

async function sendExample(value: number): Promise<void> {
  try {
    await send('POST', 'tocsin/v1/observations', [{ ...EXAMPLE, value }]);
    showMessage(`The reading ${EXAMPLE.series} ${value} is sent.`);
    await loadSetup();
  } catch (error) {
    showMessage(messageOf(error), { isProblem: true });
  }
}

function curlLine(path: string, item: object): string {
  const type = "-H 'Content-Type: application/json'";
  return `curl -fsS ${serverUrl(path)} ${type} -d '${JSON.stringify([item])}'`;
}

function InputStep({ setup: { hasAlerts, hasSeries, treeNotifies } }: StepsProps) {
  return (
    <Step number={2} title="Send a reading or an alert" isDone={hasSeries || hasAlerts}>
      <p>
        {hasSeries ? (
          <>
            Readings have arrived: see the <a href={watchedLink('series')}>series</a>.
          </>
        ) : (
          'A reading is a name and a number, such as the temperature of a room.'
        )}
      </p>
      {!hasSeries && (
        <Button needs="push" icon="checks" onClick={() => void sendExample(EXAMPLE.value)}>
          Send an example reading
        </Button>
      )}
      <details>
        <summary>From a terminal</summary>
        <Command
          name="the command for a reading"
          text={curlLine('tocsin/v1/observations', EXAMPLE)}
        />
        <p class="soft small">
          An alert needs no check, and goes to whom the routing tree chooses
          {!treeNotifies && ', which is nobody so far'}:
        </p>
        <Command
          name="the command for an alert"
          text={curlLine('api/v2/alerts', { labels: { alertname: 'Example' } })}
        />
        <p class="soft small">If this server asks for credentials, both need the scope push.</p>
      </details>
    </Step>
  );
}

function CheckStep({ setup }: StepsProps) {
  const { escalation, hasSeries, person, receiver, source, treeNotifies } = setup;
  const found = useData<SeriesSearchAnswer>(hasSeries ? 'tocsin/v1/series?limit=1' : null).value;
  const series = found?.series[0];
  const hasTarget = treeNotifies || (receiver ?? escalation) !== null;
  const link = editorLink('checks', series === undefined ? {} : { series });
  return (
    <Step number={3} title="Make a check" isDone={source !== null}>
      {source !== null ? (
        <MakeItFire setup={setup} source={source} link={link} />
      ) : hasTarget || person === null ? (
        <>
          <p>
            A check fires an alert when a reading crosses a threshold, and notifies your channel.
          </p>
          {hasTarget && hasSeries ? (
            <ButtonLink kind="primary" icon="plus" needs="define" href={link}>
              Make a check
            </ButtonLink>
          ) : (
            <p class="soft">It needs {hasTarget ? 'a reading' : 'a channel'} first.</p>
          )}
        </>
      ) : (
        <>
          <p>A check reaches a person through an escalation policy, so make the policy first.</p>
          <ButtonLink kind="primary" icon="plus" needs="define" href={editorLink('escalations')}>
            Make a policy
          </ButtonLink>
        </>
      )}
    </Step>
  );
}

/** Returns a value that breaches the threshold of a check, or null if the check has no simple threshold. */
function breachingValue({ above, below }: DefinitionItem['definition']): number | null {
  const margin = (limit: number): number => Math.max(1, Math.abs(limit) / 10);
  if (typeof above === 'number') return Math.ceil(above + margin(above));
  return typeof below === 'number' ? Math.floor(below - margin(below)) : null;
}

interface MakeItFireProps extends StepsProps {
  readonly source: NonNullable<SetupAnswer['source']>;
  /** The link to the editor of a new check. */
  readonly link: string;
}

function MakeItFire({ link, setup, source: { kind, name } }: MakeItFireProps) {
  const item = useDefinition(kind, name);
  // Offer to fake a breach only for the example. A made-up reading in a real series would be a false record.
  const isExample = item?.definition['series'] === EXAMPLE.series;
  const value = isExample ? breachingValue(item.definition) : null;
  return (
    <>
      <p>
        <a href={watchedLink(kind, name)}>
          <bdi>{name}</bdi>
        </a>{' '}
        notifies when {kind === 'checks' ? 'a new reading breaches it' : 'its job is late'}.
      </p>
      {value !== null && (
        <div class="bar">
          <Button kind="primary" needs="push" onClick={() => void sendExample(value)}>
            Make it fire
          </Button>
          <Button needs="push" onClick={() => void sendExample(EXAMPLE.value)}>
            Send {EXAMPLE.value} again
          </Button>
        </div>
      )}
      {item !== null && !isExample && setup.hasSeries && (
        <ButtonLink icon="plus" needs="define" href={link}>
          Make another check
        </ButtonLink>
      )}
      {setup.hasAlerts && setup.deliveredTo === null && (
        <p class="soft" role="status">
          A notification waits for more alerts until the <code>group_wait</code> of its route has
          passed. If no notification arrives, open the alert below to see why.
        </p>
      )}
    </>
  );
}
