/**
 * Shows a card with the delivery status of each integration, failing integrations first. The user can send a test to a
 * receiver from its card.
 */

import { useState } from 'preact/hooks';
import { answerText } from '#base/lib/text/failure-text.ts';
import type { IntegrationAnswer } from '#service/api/notifications.ts';
import type { ReceiverTestAnswer } from '#service/api/receivers.ts';
import { Button, ButtonLink } from '../../components/button.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Mark } from '../../components/mark.tsx';
import { Problem } from '../../components/notices.tsx';
import { AnswersMark } from '../../components/notifications/answers-mark.tsx';
import { sendTest } from '../../components/notifications/test-panel.tsx';
import { Time } from '../../components/time/time.tsx';
import { useAction } from '../../components/use-action.ts';
import { watchedLink } from '../../core/attention.ts';
import { useData } from '../../core/data.ts';
import { channelName } from '../../core/integrations.ts';
import { linkTo } from '../../core/router.ts';
import { failedText, runTimeText } from '../../core/time.ts';

/** The number of cards shown at first. More would push the list of notifications off the screen. */
const SHOWN_MAX = 8;

interface IntegrationsProps {
  readonly chosen: string | null;
  /** The names of all people. */
  readonly people: readonly string[];
}

export function Integrations({ chosen, people }: IntegrationsProps) {
  const { value, problem, refresh } = useData('/integrations', ['notifications', 'config']);
  const [isWhole, setWhole] = useState(false);
  const [tested, setTested] = useState<string | null>(null);
  if (value === null) return <Problem message={problem} onRetry={refresh} />;
  const shown = isWhole ? value : value.slice(0, SHOWN_MAX);
  return (
    <section aria-label="Receivers">
      <Problem message={problem} onRetry={refresh} />
      <ul class="integrations">
        {shown.map((each) => (
          <Card
            key={each.integration}
            isChosen={each.integration === chosen}
            isOfPerson={people.includes(each.receiver)}
            onTest={() => setTested(each.receiver)}
            {...each}
          />
        ))}
      </ul>
      {shown.length < value.length && (
        <Button kind="quiet" icon="down" onClick={() => setWhole(true)}>
          All {value.length} channels
        </Button>
      )}
      {tested !== null && <Test receiver={tested} onClose={() => setTested(null)} />}
    </section>
  );
}

interface CardProps extends IntegrationAnswer {
  readonly isChosen: boolean;
  readonly isOfPerson: boolean;
  readonly onTest: () => void;
}

function Card({ isChosen, isOfPerson, onTest, ...each }: CardProps) {
  const { delivered, failingSince, integration, lastResult, medianMs, receiver } = each;
  return (
    <li class={isChosen ? 'card integration selected' : 'card integration'}>
      <div class="named">
        <a href={linkTo(['notifications'], { integration })}>
          <bdi>{receiver}</bdi>
        </a>
        <span class="soft small">{channelName(integration)}</span>
      </div>
      {failingSince !== null ? (
        <Mark tone="bad" icon="warning">
          {`channel ${failedText(failingSince, each.owed === 0)}`}
        </Mark>
      ) : delivered > 0 ? (
        <Mark tone="good" icon="check">
          delivers
        </Mark>
      ) : (
        <Mark tone="calm" icon="pause">
          {each.rejected + each.owed + (each.unconfirmed ?? 0) > 0
            ? 'nothing delivered in 24 h'
            : 'not used in 24 h'}
        </Mark>
      )}
      <AnswersMark keys={[integration]} />
      <p class="soft small">
        {delivered.toLocaleString('en')} delivered
        {medianMs !== null && `, half of them within ${runTimeText(medianMs)}`}
        {each.rejected > 0 && `, ${each.rejected} not delivered`}
        {each.unconfirmed !== undefined && `, ${each.unconfirmed} unconfirmed`}
        {each.uncertain > 0 && `, ${each.uncertain} uncertain`}
      </p>
      {failingSince !== null && <p class="small fault">{answerText(lastResult)}</p>}
      <p class="small last">
        {each.owed > 0 && (
          <span>
            <strong>{each.owed} waiting</strong>
            {each.nextTryAt !== null && (
              <>
                , next try <Time at={each.nextTryAt} />
              </>
            )}
          </span>
        )}
        <span class="changes">
          {isOfPerson && (
            <ButtonLink
              kind="quiet"
              icon="person"
              name={`About ${receiver}`}
              href={watchedLink('people', receiver)}
            />
          )}
          <Button kind="quiet" needs="admin" onClick={onTest}>
            Send a test
          </Button>
        </span>
      </p>
    </li>
  );
}

interface TestProps {
  readonly receiver: string;
  readonly onClose: () => void;
}

function Test({ receiver, onClose }: TestProps) {
  const [sent, setSent] = useState<ReceiverTestAnswer['sent'] | null>(null);
  const { isBusy, problem, run } = useAction();
  const send = async (): Promise<void> => {
    setSent([]);
    setSent(await sendTest(receiver, {}));
  };
  return (
    <Dialog title={`Test ${receiver}`} onClose={onClose}>
      <p>
        Sends an alert called <code>TocsinTest</code> to each channel of <bdi>{receiver}</bdi>, and
        then resolves the alert. This may wake somebody.
      </p>
      <div aria-live="polite">
        {isBusy && <p class="soft">Sending…</p>}
        <Problem message={problem} />
        {sent !== null && sent.length > 0 && (
          <ul class="matched">
            {sent.map(({ alert, detail, integration, result, status, tookMs }) => (
              <li key={`${integration} ${alert}`}>
                <span>
                  <bdi>{channelName(integration)}</bdi> <span class="soft">({alert})</span>
                </span>
                {result === 'delivered' ? (
                  <Mark tone="good" icon="check">
                    arrived
                  </Mark>
                ) : result === 'unconfirmed' ? (
                  <Mark tone="warn" icon="question">
                    unconfirmed
                  </Mark>
                ) : (
                  <Mark tone="bad" icon="warning">
                    {result === 'unknown' ? 'uncertain' : 'failed'}
                  </Mark>
                )}
                <span class="soft small">
                  {runTimeText(tookMs)}
                  {status > 0 && `, status ${status}`}
                  {detail !== '' && `: ${detail}`}
                </span>
              </li>
            ))}
          </ul>
        )}
      </div>
      <div class="actions">
        <Button onClick={onClose}>Close</Button>
        <Button kind="primary" disabled={isBusy} onClick={() => run(send)}>
          {sent === null ? 'Send the test' : 'Send again'}
        </Button>
      </div>
    </Dialog>
  );
}
