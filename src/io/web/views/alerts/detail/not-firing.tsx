/**
 * The card that is shown when a link points to an alert that is not in the list. It says whether the alert is pending,
 * resolved or replaced. The state soon forgets a resolved alert, and then everything comes from the journal.
 */

import type { Story } from '#service/api/stories.ts';
import { ButtonLink } from '../../../components/button.tsx';
import { Fact } from '../../../components/fact.tsx';
import { Labels } from '../../../components/labels.tsx';
import { titleOf } from '../../../components/notifications/alert-title.ts';
import { incidentLinkAt } from '../../../components/notifications/incident-link.ts';
import { Time } from '../../../components/time/time.tsx';
import { resource } from '../../../core/api.ts';
import { useData } from '../../../core/data.ts';
import { linkTo } from '../../../core/router.ts';
import { NoteButton } from '../actions/note-buttons.tsx';
import { Annotations } from './annotations.tsx';
import './detail.css';
import { Waiting } from './origin.tsx';
import { Timeline, useAlertHistory } from './timeline.tsx';

export function NotFiring({ fingerprint }: { readonly fingerprint: string }) {
  const { value } = useData(resource('/explain', { query: { alert: fingerprint } }), [
    'alerts',
    'pending',
  ]);
  const [pending] = value?.pending ?? [];
  const [ended] = value?.alerts.filter(({ state }) => state === 'resolved') ?? [];
  const history = useAlertHistory(fingerprint);
  const story = history.value?.stories[0];
  const last = ended ?? story;
  const endedAt = ended?.endsAt ?? story?.resolvedAt ?? null;
  const [successor, ...others] = last?.replacedBy ?? [];
  // For the alert of an intake, the origin says what or who has ended it.
  const ending = ended?.origin?.kind === 'intake' ? ended.origin.text : undefined;
  const labels = (pending ?? last)?.labels;
  const isResolved = ending === undefined && story?.unrecovered === undefined;
  const whatHappened = () => {
    if (pending !== undefined) return <Waiting {...pending} />;
    if (last?.replacedBy?.length === 0)
      return (
        <p>
          An edit has changed the query of this alert <Time at={endedAt} />. It has not recovered:
          the new query decides.
        </p>
      );
    if (successor !== undefined)
      return (
        <p>
          {last?.hasRisen ? 'A higher severity' : 'An edit'} has replaced the alert of this link{' '}
          <Time at={endedAt} />. Its problem goes on in{' '}
          <a href={linkTo(['alerts', successor])}>its successor</a>
          {others.length > 0 && ` and ${others.length} more`}.
        </p>
      );
    if (endedAt === null) return <p>The alert of this link does not fire.</p>;
    return (
      <p>
        The alert of this link does not fire. {isResolved ? 'It was resolved' : 'It ended'}{' '}
        <Time at={endedAt} />. {ending !== undefined && <bdi>{ending}.</bdi>}
      </p>
    );
  };
  return (
    <section class="card gone">
      {labels !== undefined && (
        <h2>
          <bdi>{titleOf(labels, last?.annotations)}</bdi>
        </h2>
      )}
      {whatHappened()}
      {endedAt !== null && successor === undefined && (
        <div class="bar">
          <ButtonLink
            icon="incidents"
            href={incidentLinkAt(Date.parse(story?.resolvedAt ?? endedAt), fingerprint)}
          >
            Open the incident
          </ButtonLink>
          <NoteButton
            alerts={[fingerprint]}
            incident={ended ? undefined : endedAt}
            onSaved={history.refresh}
          />
        </div>
      )}
      {labels !== undefined && (
        <dl class="facts">
          <Annotations annotations={last?.annotations ?? {}} />
          {story !== undefined && <LastFiring {...story} />}
          <Fact name="labels">
            <Labels labels={labels} />
          </Fact>
        </dl>
      )}
      <Timeline history={history} />
    </section>
  );
}

/** The rows that say when the alert last fired, and who has been notified since. */
function LastFiring({ lastFiredAt, lines }: Story) {
  if (lastFiredAt === null) return null;
  const notified = lines.filter(
    ({ until, what }) => what === 'notified' && Date.parse(until) >= Date.parse(lastFiredAt),
  );
  const names = [...new Set(notified.map(({ receiver }) => receiver))];
  return (
    <>
      <Fact name="last fired">
        <Time at={lastFiredAt} as="second" />
      </Fact>
      {names.length > 0 && (
        <Fact name="notified">
          <bdi>{names.join(', ')}</bdi>
        </Fact>
      )}
    </>
  );
}
