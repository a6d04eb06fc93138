/** The tab Me, which is made for a phone: the user's own channels, shifts and calendar links, and "I am away". */

import { useState } from 'preact/hooks';
import type { ScheduleDetails } from '#service/api/schedules.ts';
import { knownAuthor, waitingForAuthor } from '../../../components/account/author.tsx';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { lazy } from '../../../components/lazy.tsx';
import { Loading, Problem } from '../../../components/notices.tsx';
import { Note } from '../../../components/signs.tsx';
import { access } from '../../../core/access.ts';
import { watchedLink } from '../../../core/attention.ts';
import { pastPoint } from '../../../core/past.ts';
import { route } from '../../../core/router.ts';
import { editLink } from '../../definitions/kinds.ts';
import { OnlyNow, SectionHead } from '../../definitions/section.tsx';
import { useOnCall } from '../data.ts';
import { hasShifts, MyShifts } from '../my-shifts.tsx';
import { Absences } from '../people/absences.tsx';
import { AwayDialog } from '../people/dialogs.ts';
import { SubscribeDialog } from '../subscribe.tsx';
import './me.css';
import { MyChannels } from './my-channels.tsx';

const MyPhone = lazy(async () => (await import('./my-phone.tsx')).MyPhone);

export function Me() {
  const { problem, value: onCall } = useOnCall();
  const [isAway, setAway] = useState(false);
  const verified = access.value?.signedIn?.person ?? access.value?.matchedPerson ?? null;
  // Shifts and overrides need no proof of who the user is, so the name that this browser remembers is enough for them.
  const person = verified ?? onCall?.people.find((each) => each === knownAuthor()) ?? null;
  const schedules = onCall?.schedules.filter((each) => hasShifts(each, person, onCall.now)) ?? [];
  const invited = route.value.query.get('welcome');
  const hasPhoneCard =
    access.value?.hasAccounts === true &&
    access.value.signedIn !== undefined &&
    access.value.scopes.includes('silence');
  const isLoading = access.value === null || (onCall === null && problem === null);
  return (
    <div class="page on-call me">
      <SectionHead view="On call" tab="me">
        {person !== null && (
          <>
            <bdi class="soft">{person}</bdi>
            <span class="end changes">
              <Button icon="on-call" needs="silence" onClick={() => setAway(true)}>
                I am away
              </Button>
            </span>
          </>
        )}
      </SectionHead>
      <Problem message={problem} />
      {invited !== null && !isLoading && invited !== verified && (
        <Note tone="warn">
          This browser is not signed in as <bdi>{invited}</bdi>. Open Tocsin in a private window,
          and sign in there.
        </Note>
      )}
      {pastPoint !== null ? (
        <OnlyNow />
      ) : isLoading ? (
        <Loading />
      ) : (
        <div class="halves">
          {verified === null ? (
            <NoPerson named={person} />
          ) : (
            <div key={verified} class="parts">
              {hasPhoneCard && <MyPhone name={verified} isWelcome={invited === verified} />}
              <MyChannels />
            </div>
          )}
          {person !== null && onCall !== null && (
            <div class="parts">
              <MyShifts title="My shifts" person={person} schedules={schedules} now={onCall.now} />
              <Absences title="My absences" person={person} onCall={onCall} />
              {schedules.length > 0 && <MyCalendar person={person} schedules={schedules} />}
            </div>
          )}
        </div>
      )}
      {isAway && person !== null && <AwayDialog person={person} onClose={() => setAway(false)} />}
    </div>
  );
}

/** Says what lets Tocsin recognize the user. */
function HowToLink({ isAdmin }: { readonly isAdmin: boolean }) {
  const { actor, signedIn } = access.value ?? {};
  const who = isAdmin ? 'Enter' : 'Ask an administrator to enter';
  if (signedIn !== undefined)
    return (
      <p>
        Your sign-in <bdi>{actor?.name}</bdi> is not linked to a profile. {who} your verified
        address in your profile, under “E-mail address for signing in”.
      </p>
    );
  if (actor?.kind === 'user')
    return (
      <p>
        Your sign-in is not linked to a profile. {who} <code>{actor.name}</code> in your profile,
        under “User name for signing in”, unless others share this password.
      </p>
    );
  if (actor?.kind === 'token')
    return <p>You are using a token. Sign in as yourself to see your channels.</p>;
  return <p>Your channels are in your profile, under People.</p>;
}

/** The card of a user who has no profile. `named` is the person whose name this browser remembers, or null. */
function NoPerson({ named }: { readonly named: string | null }) {
  const { scopes = [], signedIn } = access.value ?? {};
  const isAdmin = scopes.includes('admin');
  return (
    <section class="card parts">
      <h2>My channels</h2>
      <Note tone="info">
        <HowToLink isAdmin={isAdmin} />
      </Note>
      <div class="bar">
        {isAdmin && (
          <ButtonLink
            href={named === null ? watchedLink('people') : editLink('people', { name: named })}
          >
            {named === null ? 'Open People' : 'Edit my profile'}
          </ButtonLink>
        )}
        {signedIn === undefined && (
          <Button onClick={() => (waitingForAuthor.value = () => undefined)}>
            {named === null ? 'Choose my name' : 'I am somebody else'}
          </Button>
        )}
      </div>
    </section>
  );
}

interface MyCalendarProps {
  readonly person: string;
  readonly schedules: readonly ScheduleDetails[];
}

function MyCalendar({ person, schedules }: MyCalendarProps) {
  const [open, setOpen] = useState<ScheduleDetails | null>(null);
  return (
    <section class="card parts">
      <h2>My calendar</h2>
      <p class="soft">See your shifts in your calendar app.</p>
      <div class="bar">
        {schedules.map((schedule) => (
          <Button key={schedule.name} icon="link" onClick={() => setOpen(schedule)}>
            <span>
              Link for <bdi>{schedule.name}</bdi>
            </span>
          </Button>
        ))}
      </div>
      {open && (
        <SubscribeDialog schedule={open} people={[]} only={person} onClose={() => setOpen(null)} />
      )}
    </section>
  );
}
