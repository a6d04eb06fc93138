/** The section People of an incident's page: who was paged, who answered, and who was asked to help. */

import type { IncidentDocument } from '#service/api/incident.ts';
import { Button } from '../../../components/button.tsx';
import { Mark } from '../../../components/mark.tsx';
import { acknowledge } from '../../../components/notifications/acknowledge.ts';
import { closePage } from '../../../components/notifications/escalate.ts';
import { counted } from '../../../core/counted.ts';
import { spanText } from '../../../core/time.ts';
import { isUnacked, type Row } from '../../alerts/list/rows.ts';
import { mayAct } from './buttons.tsx';
import { Clock } from './clock.tsx';

interface PeopleProps {
  readonly incident: IncidentDocument;
  /** The responders' pages that are open now. */
  readonly open: readonly Row[];
}

export function People({ incident, open }: PeopleProps) {
  const { isCarried, people, responders, startedAt, unknown } = incident;
  return (
    <section class="card" aria-label="People">
      <h2>People</h2>
      {people.length + responders.length === 0 && (
        <p class="soft">
          {isCarried || unknown.length > 0 ? 'No page is recorded.' : 'Nobody was paged.'}
        </p>
      )}
      <ul class="involved">
        {people.map((person) => (
          <Person key={person.person} {...person} startedAt={startedAt} />
        ))}
        {responders.map((responder) => (
          <Responder
            key={responder.fingerprint}
            {...responder}
            startedAt={startedAt}
            row={open.find(({ alert }) => alert.fingerprint === responder.fingerprint)}
          />
        ))}
      </ul>
    </section>
  );
}

/** Counts from the person's own page, whereas the head of the page counts from the start of the incident. */
function answerText(pagedAt: string | null, acknowledgedAt: string): string {
  const ms = Date.parse(acknowledgedAt) - Date.parse(pagedAt ?? '');
  return ms >= 0 ? `acknowledged ${spanText(ms)} after the page` : 'acknowledged';
}

type Start = Pick<IncidentDocument, 'startedAt'>;

function Person(props: IncidentDocument['people'][number] & Start) {
  const { acknowledgedAt, channels, pagedAt, pages, person, result, startedAt, wasWoken } = props;
  return (
    <li>
      <p>
        <strong>
          <bdi>{person}</bdi>
        </strong>
        {acknowledgedAt === null ? (
          <Mark tone="calm" icon="question">
            no answer
          </Mark>
        ) : (
          <Mark tone="good" icon="check">
            {answerText(pagedAt, acknowledgedAt)}
          </Mark>
        )}
        {wasWoken && (
          <Mark tone="calm" icon="moon" title="A page arrived from 22:00 to 08:00, local time">
            woken
          </Mark>
        )}
        {result === 'unconfirmed' && (
          <Mark tone="warn" icon="question" title="The page may not have arrived">
            unconfirmed
          </Mark>
        )}
      </p>
      <p class="soft">
        {pagedAt === null ? (
          'Answered without a page'
        ) : (
          <>
            {pages > 1 ? `Paged ${counted(pages, 'time')} from` : 'Paged at'}{' '}
            <Clock at={pagedAt} day={startedAt} />
            {channels.length > 0 && `, by ${channels.join(', ')}`}
          </>
        )}
      </p>
    </li>
  );
}

type ResponderProps = IncidentDocument['responders'][number] &
  Start & { readonly row: Row | undefined };

function Responder(props: ResponderProps) {
  const { askedAt, askedBy, endedAt, fingerprint, paged, row, startedAt, to } = props;
  // The state knows an answer sooner than the history.
  const acknowledged = props.acknowledged ?? (row?.ack && { at: row.ack.at, by: row.ack.author });
  const others = paged.filter((name) => name !== to);
  return (
    <li>
      <p>
        <strong>
          <bdi>{to}</bdi>
        </strong>
        {acknowledged ? (
          <Mark tone="good" icon="check">
            {`${acknowledged.by === to ? '' : `${acknowledged.by} `}${answerText(askedAt, acknowledged.at)}`}
          </Mark>
        ) : (
          <Mark tone={endedAt === null ? 'warn' : 'calm'} icon="question">
            no answer
          </Mark>
        )}
      </p>
      <p class="soft">
        Asked by <bdi>{askedBy}</bdi> at <Clock at={askedAt} day={startedAt} />
        {others.length > 0 && <bdi>, which paged {others.join(', ')}</bdi>}
        {endedAt !== null && (
          <>
            . The page ended at <Clock at={endedAt} day={startedAt} />
          </>
        )}
      </p>
      {row !== undefined && mayAct() && (
        <span class="end">
          {isUnacked(row) && (
            <Button
              name={`Ack: acknowledge the page to ${to}`}
              onClick={() => acknowledge([fingerprint])}
            >
              Ack
            </Button>
          )}
          <Button name={`Close the page to ${to}`} onClick={() => closePage(fingerprint, to)}>
            Close
          </Button>
        </span>
      )}
    </li>
  );
}
