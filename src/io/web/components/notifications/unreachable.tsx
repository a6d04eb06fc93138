/** Shows that a person or receiver has a channel that no message can get through: why, and what to do. */

import { capitalized } from '#base/lib/text/capitalized.ts';
import {
  affectedText,
  byOtherChannels,
  causesOf,
  isOnCall,
  type SharedCause,
} from '#base/lib/text/shared-causes.ts';
import type { Unreachable } from '#service/api/unreachable.ts';
import { missingScopeMessage } from '../../core/access.ts';
import { downConnections, unreachable, watchedLink } from '../../core/attention.ts';
import { channelName } from '../../core/integrations.ts';
import type { BannerLine } from '../banner-lines.tsx';
import { Details } from '../details.tsx';
import { Icon } from '../icon.tsx';
import { Mark } from '../mark.tsx';
import { NameLink } from '../name-link.tsx';
import './unreachable.css';

/** The most people in one list of the banner, and the most people with a line of their own. */
const NAMED_MAX = 3;

const ANSWERS_DOWN = 'Answers cannot arrive either, so acknowledge here.';

/** Returns the entry of a person or receiver, or undefined if none of their channels has an obstacle. */
export function unreachableOf(name: string): Unreachable | undefined {
  return unreachable.value?.first.find((each) => each.name === name);
}

function extentText({ channels, otherChannels }: Unreachable): string {
  if (otherChannels.length === 0) return 'cannot be reached';
  return `cannot be reached by ${channelsText(channels, 'or')}`;
}

function channelsText(channels: Unreachable['channels'], word: 'and' | 'or'): string {
  return [...new Set(channels.map(({ integration }) => channelName(integration)))].join(
    ` ${word} `,
  );
}

function othersText({ otherChannels }: Unreachable): string {
  return otherChannels.length === 0
    ? 'No other channel works.'
    : `Pages still go out by ${otherChannels.map(channelName).join(', ')}.`;
}

function toneOf({ otherChannels }: Unreachable): 'bad' | 'warn' {
  return otherChannels.length === 0 ? 'bad' : 'warn';
}

/** The mark in the row of a person or receiver. */
export function UnreachableMark({ name }: { readonly name: string }) {
  const entry = unreachableOf(name);
  if (entry === undefined) return null;
  const problems = new Set(entry.channels.map(({ problem }) => problem));
  const title = `${[...problems].join('; ')}. ${othersText(entry)}`;
  return (
    <Mark tone={toneOf(entry)} icon="warning" title={title}>
      {extentText(entry)}
    </Mark>
  );
}

/** The whole explanation for one person or receiver. */
export function UnreachableNote({ name }: { readonly name: string }) {
  const entry = unreachableOf(name);
  return entry === undefined ? null : <Note entry={entry} isOpen />;
}

/** A short note for each person who is on call now or next in a schedule. */
export function UnreachableOnCall({ schedule }: { readonly schedule: string }) {
  const entries = (unreachable.value?.first ?? []).filter(({ schedules }) =>
    schedules.some(({ name }) => name === schedule),
  );
  return (
    <>
      {entries.map((entry) => (
        <Note key={entry.name} entry={entry} />
      ))}
    </>
  );
}

/** Whether the service refuses the credentials of the channel with this key. */
export function hasRefusedLogin(key: string, entries = unreachable.value?.first ?? []): boolean {
  return entries.some(({ channels }) =>
    channels.some((each) => each.integration === key && each.obstacle === 'invalid-credentials'),
  );
}

/** Returns the banner's lines. A cause that affects several people, such as a revoked token, has one line. */
export function unreachableLines(): readonly BannerLine[] {
  const { count = 0, first = [] } = unreachable.value ?? {};
  const { shared, single } = causesOf(first);
  const unnamed = Math.max(0, single.length - NAMED_MAX) + count - first.length;
  const text = <a href={watchedLink('people')}>{unnamed} more cannot be reached</a>;
  return [
    ...shared.map(sharedLine),
    ...single.slice(0, NAMED_MAX).map(singleLine),
    ...(unnamed > 0 ? [{ key: 'more unreachable', tone: 'warn', text } as const] : []),
  ];
}

function sharedLine(cause: SharedCause<Unreachable>): BannerLine {
  const { affected, fix, problem } = cause;
  const { withOther, withoutOther } = byOtherChannels(cause);
  const channels = affected.flatMap((each) => each.channels);
  const isAdmin = missingScopeMessage('admin') === null;
  const text = `${affectedText(cause)} cannot be reached by ${channelsText(channels, 'or')}.`;
  const details = (
    <>
      <p>
        {capitalized(problem)}. {isAdmin ? 'To fix it,' : 'Ask an administrator to'} {fix}.
      </p>
      <p>
        <Names words="No other channel works for" entries={withoutOther} />
        <Names words="Other channels still reach" entries={withOther} />
        {areAnswersDown(affected) && ANSWERS_DOWN}
      </p>
    </>
  );
  return { key: problem, tone: withoutOther.length > 0 ? 'bad' : 'warn', text, details };
}

interface NamesProps {
  readonly words: string;
  readonly entries: readonly Unreachable[];
}

/** A sentence that begins with `words`, and ends with the first names. */
function Names({ entries, words }: NamesProps) {
  if (entries.length === 0) return null;
  const more = entries.slice(NAMED_MAX);
  return (
    <>
      {words}{' '}
      {entries.slice(0, NAMED_MAX).map((entry, i) => (
        <span key={entry.name}>
          {i > 0 && ', '}
          <RecipientLink entry={entry} />
          {isOnCall(entry) && ' (on call)'}
        </span>
      ))}
      {more.length > 0 && (
        <>
          {' and '}
          <a href={watchedLink(more.some(({ isPerson }) => isPerson) ? 'people' : 'receivers')}>
            {more.length} more
          </a>
        </>
      )}
      {'. '}
    </>
  );
}

function RecipientLink({ entry: { isPerson, name } }: { readonly entry: Unreachable }) {
  return <NameLink kind={isPerson ? 'people' : 'receivers'} name={name} />;
}

/** Whether the refused credentials of these people also keep a connection for answers down. */
function areAnswersDown(entries: readonly Unreachable[]): boolean {
  return downConnections.value.some(({ integration }) => hasRefusedLogin(integration, entries));
}

interface NoteProps {
  readonly entry: Unreachable;
  /** Whether the cause and the remedy are shown at once, and not behind a button. */
  readonly isOpen?: boolean;
}

function Note({ entry, isOpen = false }: NoteProps) {
  const Body = isOpen ? 'div' : Details;
  const { details, text, tone } = singleLine(entry);
  return (
    <div class={`unreachable ${tone}`}>
      <Icon name="warning" />
      <div>
        <strong>{text}</strong>
        <Body>{details}</Body>
      </div>
    </div>
  );
}

function singleLine(entry: Unreachable): BannerLine {
  const { channels, name, schedules } = entry;
  // Channels that have the same problem and the same fix share one paragraph.
  const textOf = ({ fix, problem }: (typeof channels)[number]): string =>
    `${problem}. To fix it, ${fix}.`;
  const duties = schedules.map((each) => `${each.when} in ${each.name}`).join(', ');
  const headline = (
    <>
      <RecipientLink entry={entry} /> {extentText(entry)}.
    </>
  );
  const details = (
    <>
      <p>
        {othersText(entry)}
        {duties !== '' && <bdi> On call {duties}.</bdi>}
      </p>
      {[...new Set(channels.map(textOf))].map((text) => (
        <p key={text}>
          On{' '}
          {channelsText(
            channels.filter((each) => textOf(each) === text),
            'and',
          )}
          , {text}
        </p>
      ))}
      {areAnswersDown([entry]) && <p>{ANSWERS_DOWN}</p>}
    </>
  );
  return { key: `unreachable ${name}`, tone: toneOf(entry), text: headline, details };
}
