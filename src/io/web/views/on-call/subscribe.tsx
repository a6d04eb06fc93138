/** The dialog that creates and revokes the secret links to the calendar of a schedule. */

import { useState } from 'preact/hooks';
import type {
  CreatedCalendarLink,
  ListedCalendarLink,
  PostedCalendarLink,
} from '#service/api/calendar-links.ts';
import type { ScheduleDetails } from '#service/api/schedules.ts';
import { withAuthor } from '../../components/account/author.tsx';
import { Button } from '../../components/button.tsx';
import { Confirm } from '../../components/confirm.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Problem } from '../../components/notices.tsx';
import { Options } from '../../components/options.tsx';
import { Time } from '../../components/time/time.tsx';
import { useAction } from '../../components/use-action.ts';
import { resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { call } from '../../core/request.ts';
import { useShowMore } from './show-more.tsx';

interface SubscribeProps {
  readonly schedule: ScheduleDetails;
  readonly people: readonly string[];
  /** If set, the dialog creates and lists only the links to the shifts of this person. */
  readonly only?: string;
  readonly onClose: () => void;
}

export function SubscribeDialog({ schedule, people, only, onClose }: SubscribeProps) {
  const links = useData(resource('/calendar-links', { query: { schedule: schedule.name } }));
  const [person, setPerson] = useState(only ?? '');
  const [comment, setComment] = useState('');
  const [created, setCreated] = useState<CreatedCalendarLink | null>(null);
  const [toRevoke, setToRevoke] = useState<ListedCalendarLink | null>(null);
  const { isBusy, problem, run } = useAction();
  const listed = (links.value ?? []).filter((link) => only === undefined || link.person === only);
  const [shown, more] = useShowMore(listed.toReversed(), 10, 'link');
  const change = (work: () => Promise<unknown>): void => run(() => work().then(links.refresh));
  const create = (author: string): void => {
    const body: PostedCalendarLink = {
      schedule: schedule.name,
      person: person || null,
      author,
      comment,
    };
    change(() => call('POST /calendar-links', { body }).then(setCreated));
  };
  const revoke = ({ id }: ListedCalendarLink): void =>
    change(() =>
      call('DELETE /calendar-links/{id}', { id }).then(
        () => id === created?.id && setCreated(null),
      ),
    );
  return (
    <Dialog title={`Calendar link for ${schedule.name}`} onClose={onClose}>
      <div class="travel">
        <p>
          A secret link lets a calendar app read these shifts without a login. Anybody who has the
          link can read them, until the link is revoked.
        </p>
        {only === undefined && (
          <label class="field">
            <span>Shifts of</span>
            <select
              class="input"
              value={person}
              onChange={(event) => setPerson(event.currentTarget.value)}
            >
              <option value="">All people</option>
              <Options names={[...new Set([...schedule.people, ...people])]} />
            </select>
          </label>
        )}
        <label class="field">
          <span>Comment</span>
          <input
            class="input"
            placeholder="Where the link is used"
            value={comment}
            onInput={(event) => setComment(event.currentTarget.value)}
          />
        </label>
        <div class="actions">
          <Button
            kind="primary"
            needs="silence"
            disabled={isBusy}
            onClick={() => withAuthor(create)}
          >
            Create link
          </Button>
        </div>
        {created && <NewLink key={created.id} url={created.url} />}
        <Problem message={problem ?? links.problem} />
        {shown.length > 0 && (
          <ul class="overrides" aria-label="Links">
            {shown.map((link) => (
              <li key={link.id}>
                <LinkText link={link} />
                <Button needs="silence" onClick={() => setToRevoke(link)}>
                  Revoke
                </Button>
              </li>
            ))}
          </ul>
        )}
        {more}
      </div>
      {toRevoke && (
        <Confirm
          title="Revoke this link?"
          does="Revoke link"
          onConfirm={() => revoke(toRevoke)}
          onClose={() => setToRevoke(null)}
        >
          <LinkText link={toRevoke} />
          <p>Calendars that use this link get no more updates. Other links keep working.</p>
        </Confirm>
      )}
    </Dialog>
  );
}

function NewLink({ url }: { readonly url: string }) {
  const [note, setNote] = useState('Copy it now: it is not shown again.');
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(url);
      setNote('The link is copied.');
    } catch {
      // Browsers allow clipboard access only over HTTPS.
      setNote('This browser does not let the page copy. Select the link and copy it.');
    }
  };
  return (
    <div class="new-link">
      <label class="field">
        <span>Secret link</span>
        <input
          class="input"
          readOnly
          value={url}
          onFocus={(event) => event.currentTarget.select()}
        />
      </label>
      <Button onClick={() => void copy()}>Copy</Button>
      <p class="soft small" role="status">
        {note}
      </p>
    </div>
  );
}

function LinkText({ link }: { readonly link: ListedCalendarLink }) {
  const { author, comment, createdAt, person } = link;
  return (
    <p>
      <strong>
        <bdi>{person ?? 'All people'}</bdi>
      </strong>
      <span class="soft">
        , created <Time at={createdAt} as="minute" /> by <bdi>{author}</bdi>
        {comment !== '' && ': '}
        <bdi>{comment}</bdi>
      </span>
    </p>
  );
}
