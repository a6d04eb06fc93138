/** The section People of an incident's page: who was paged, who answered, and who was asked to help. */

import type { IncidentDocument } from '#service/api/incident.ts';
import { shownMsBetween } from '#service/api/shown-span.ts';
import { Button } from '../../../components/button.tsx';
import { Mark } from '../../../components/mark.tsx';
import { acknowledge } from '../../../components/notifications/acknowledge.ts';
import { closePage } from '../../../components/notifications/escalate.ts';
import { Time } from '../../../components/time/time.tsx';
import { counted } from '../../../core/counted.ts';
import { spanText } from '../../../core/time.ts';
import { isUnacked } from '../../alerts/list/rows.ts';
import { mayAct } from './buttons.tsx';
import { isUserAsked, type LiveState } from './live-state.ts';

interface PeopleProps {
  readonly incident: IncidentDocument;
  readonly live: LiveState;
}

export function People({ incident, live }: PeopleProps) {
  const { isCarried, people, responders, startedAt, timeline, unknown } = incident;
  const hasLonePages = timeline.some(({ what }) => what === 'lonePage');
  const names = new Set([...people.map(({ person }) => person), ...responders.map(({ to }) => to)]);
  return (
    <section class="card" aria-label="People">
      <h2>People</h2>
      {hasLonePages && (
        <p class="soft">
          The timeline has the pages that a member sent, or tried to send, without a majority.
        </p>
      )}
      {names.size === 0 && !hasLonePages && (
        <p class="soft">
          {isCarried || unknown.length > 0 ? 'No page is recorded.' : 'No policy paged anybody.'}
        </p>
      )}
      <ul class="involved">
        {[...names].map((name) => (
          <li key={name} class="person">
            <strong>
              <bdi>{name}</bdi>
            </strong>
            {people.map(
              (each) =>
                each.person === name && <Person key={name} {...each} startedAt={startedAt} />,
            )}
            {responders.map(
              (each) =>
                each.to === name && (
                  <Responder key={each.fingerprint} {...each} {...{ live, startedAt }} />
                ),
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Counts from the person's own page, whereas the head of the page counts from the start of the incident. */
function answerText(pagedAt: string | null, at: string, kind: string): string {
  if (pagedAt === null) return kind;
  return `${kind} ${spanText(shownMsBetween(pagedAt, at))} after the page`;
}

type Start = Pick<IncidentDocument, 'startedAt'>;

type Involved = IncidentDocument['people'][number];

/** `isNamed` is for a person who stands under another name, such as the policy that was asked for help. */
function Person(props: Involved & Start & { readonly isNamed?: boolean }) {
  const { answers, channels, pagedAt, pages, startedAt, wasWoken } = props;
  const { failedAt, unconfirmedAt, unconfirmedPages } = props;
  return (
    <div>
      <p>
        {props.isNamed && <bdi>{props.person}</bdi>}
        {failedAt !== null && (
          <Mark tone={pagedAt === null ? 'bad' : 'warn'} icon="warning">
            {pagedAt === null ? 'could not be reached' : 'could not be reached at first'}
          </Mark>
        )}
        {answers.length === 0 && (failedAt === null || pagedAt !== null) && (
          <Mark tone="calm" icon="question">
            no answer
          </Mark>
        )}
        {answers.map((answer) => (
          <Mark key={answer.kind} tone="good" icon="check">
            {answerText(answer.pagedAt, answer.at, answer.kind)}
          </Mark>
        ))}
        {wasWoken && (
          <Mark tone="calm" icon="moon" title="A page arrived from 22:00 to 08:00, local time">
            woken
          </Mark>
        )}
      </p>
      <p class="soft">
        {pagedAt === null ? (
          (unconfirmedAt ?? failedAt) === null && 'Answered without a page'
        ) : (
          <>
            {pages > 1 ? `Paged ${counted(pages, 'time')} from` : 'Paged at'}{' '}
            <Time at={pagedAt} as="second" day={startedAt} />
            {channels.length > 0 && `, by ${channels.join(', ')}`}
          </>
        )}
        {unconfirmedAt !== null && (
          <>
            {pagedAt !== null && '. '}
            {counted(unconfirmedPages, 'unconfirmed page')} {unconfirmedPages > 1 ? 'from' : 'at'}{' '}
            <Time at={unconfirmedAt} as="second" day={startedAt} /> may not have arrived
          </>
        )}
      </p>
    </div>
  );
}

type ResponderProps = IncidentDocument['responders'][number] & Start & { readonly live: LiveState };

function Responder(props: ResponderProps) {
  const { askedAt, askedBy, endedAt, fingerprint, live, people, startedAt, to } = props;
  const row = live.responders.find(({ alert }) => alert.fingerprint === fingerprint);
  // The state knows an answer sooner than the history.
  const acknowledged = props.acknowledged ?? (row?.ack && { at: row.ack.at, by: row.ack.author });
  const withAnswer = (each: Involved): Involved => {
    if (each.person !== acknowledged?.by || each.answers.length > 0) return each;
    return {
      ...each,
      answers: [{ kind: 'acknowledged', at: acknowledged.at, pagedAt: each.pagedAt }],
    };
  };
  return (
    <div>
      {people.length === 0 && (
        <p>
          <Mark tone={acknowledged ? 'good' : 'calm'} icon={acknowledged ? 'check' : 'question'}>
            {acknowledged ? `${acknowledged.by} acknowledged` : 'no answer'}
          </Mark>
        </p>
      )}
      {people.map((each) => (
        <Person
          key={each.person}
          {...withAnswer(each)}
          startedAt={startedAt}
          isNamed={each.person !== to}
        />
      ))}
      <p class="soft">
        Asked by <bdi>{askedBy}</bdi> at <Time at={askedAt} as="second" day={startedAt} />
        {endedAt !== null && (
          <>
            . The page ended at <Time at={endedAt} as="second" day={startedAt} />
          </>
        )}
      </p>
      {row !== undefined && mayAct() && (
        <span class="end">
          {isUnacked(row) && isUserAsked(row, live.details) && (
            <Button
              name={`Ack: acknowledge the page to ${to}`}
              onClick={() => acknowledge({ alerts: [fingerprint] })}
            >
              Ack
            </Button>
          )}
          <Button
            name={acknowledged ? `Close the request to ${to}` : `Cancel request to ${to}`}
            onClick={() => closePage(fingerprint, to)}
          >
            {acknowledged ? 'Close' : 'Cancel request'}
          </Button>
        </span>
      )}
    </div>
  );
}
