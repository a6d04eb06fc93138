/**
 * A moment in words, for the columns of the time line: what, who or which alert, and the detail.
 */

import { matcherText } from '../../../commands/matchers.ts';
import { actorText, type Actor } from '../../../commands/actor.ts';
import { counted } from '../../lib/text/counted.ts';
import { alertName } from '../story/names.ts';
import { spanText, timeText } from '../../lib/time/time-text.ts';
import type { TimelineEvent } from './timeline-event.ts';

type TimelineEventOf<What extends TimelineEvent['what']> = Extract<
  TimelineEvent,
  { readonly what: What }
>;

/** The subject of an event. */
export function whoText(moment: TimelineEvent): string {
  switch (moment.what) {
    case 'breach':
    case 'recovered':
    case 'deferred':
    case 'firing':
    case 'resolved':
    case 'dropped':
      return alertName(moment.labels);
    case 'notify':
    case 'withhold':
      return moment.integration;
    case 'attempt':
    case 'outcome':
    case 'replaced':
      return moment.integration === '' ? moment.notification : moment.integration;
    case 'leader':
    case 'lost':
      return moment.node;
    case 'config':
      return moment.origin;
    case 'admin':
      return actorText(moment.actor);
    case 'silence':
    case 'expired':
      return moment.createdBy;
    case 'interval':
      return moment.name;
    case 'damage':
      return moment.file;
    case 'ignored':
      return moment.command;
    case 'gap':
    case 'unreadable':
    case 'snapshot':
      return '';
  }
}

/** `causeText` names what mutes alerts; left out, causes are shown as they are recorded. */
export function detailText(
  moment: TimelineEvent,
  causeText: (recorded: string) => string = (recorded) => recorded,
): string {
  const text = knownText(moment, causeText);
  return moment.effectUnknown === true ? `${text}; whether it took effect is not known` : text;
}

function knownText(moment: TimelineEvent, causeText: (recorded: string) => string): string {
  switch (moment.what) {
    case 'breach':
      return breachText(moment);
    case 'recovered':
      return 'before it fired';
    case 'deferred':
      return deferredText(moment);
    case 'firing':
      return `${firingText(moment)} [${moment.fingerprint}]`;
    case 'resolved':
      return `${CAUSES[moment.cause]} [${moment.fingerprint}]`;
    case 'dropped':
      return `${droppedText(moment)} [${moment.fingerprint}]`;
    case 'notify':
    case 'withhold':
      return decisionText(moment, causeText);
    case 'attempt':
      return `try ${moment.try} by ${moment.node}, notification ${moment.notification}`;
    case 'outcome':
      return outcomeText(moment);
    case 'replaced':
      return replacedText(moment);
    case 'leader':
      return leaderText(moment);
    case 'gap':
      return gapText(moment);
    case 'lost':
      return lostText(moment);
    case 'config':
      return `${configText(moment)}${byText(moment.actor)}`;
    case 'admin':
      return adminText(moment);
    case 'silence':
      return silenceText(moment);
    case 'expired':
      return `silence ${moment.id}: ${moment.cause}${byText(moment.actor)}`;
    case 'interval':
      return `the time interval ${moment.state}`;
    case 'ignored':
      return moment.why;
    case 'damage':
      return `at byte ${moment.offset}: ${moment.problem}`;
    case 'unreadable':
      return moment.problem;
    case 'snapshot':
      return `the state is taken from the snapshot at ${moment.index}`;
  }
}

const CAUSES: Readonly<Record<TimelineEventOf<'resolved'>['cause'], string>> = {
  recovered: 'recovered',
  pushed: 'its sender says that it is over',
  expired: 'its end came, and it was not pushed again',
  'check changed': 'its check has changed',
  'series forgotten': 'its series had no reading for series_expiry and was forgotten',
};

const GIVEN_UP: Readonly<Record<TimelineEventOf<'replaced'>['cause'], string>> = {
  'newer decision': 'a newer decision of its group stands',
  'integration gone': 'its receiver no longer has this integration',
  reload: 'the new configuration has no such group for its receiver',
  'group gone': 'its group was gone when the try failed',
  'alerts dropped': 'all its alerts ended over a day ago',
};

export function deferredText({ limit }: Pick<TimelineEventOf<'deferred'>, 'limit'>): string {
  return `${limit} leaves no room for its alert; it fires when there is room, if the breach lasts`;
}

export function droppedText({ receiver }: TimelineEventOf<'dropped'>): string {
  return `its end is offered to ${receiver} no longer: for a day not all integrations accepted it`;
}

function replacedText({ cause, notification, replacedBy }: TimelineEventOf<'replaced'>): string {
  const newer = replacedBy === null ? '' : `, notification ${replacedBy}`;
  return `notification ${notification} is given up: ${GIVEN_UP[cause]}${newer}`;
}

function breachText({ value, condition, firesAt, at }: TimelineEventOf<'breach'>): string {
  const reading = value === null ? condition : `${value} is ${condition}`;
  return firesAt > at ? `${reading}; fires at ${timeText(firesAt)} if it lasts` : reading;
}

function firingText({ check, value, pushedBy }: TimelineEventOf<'firing'>): string {
  if (value !== null) return `value ${value}`;
  if (check !== null) return 'no reading';
  return pushedBy === null ? 'pushed' : `pushed by ${pushedBy}`;
}

function decisionText(
  decision: TimelineEventOf<'notify' | 'withhold'>,
  causeText: (recorded: string) => string,
): string {
  const { reason, firing, resolved, muted, group } = decision;
  const causes = [...new Set(muted.flatMap(({ by }) => by))];
  const counts = [
    ...(firing.length === 0 ? [] : [`${firing.length} firing`]),
    ...(resolved.length === 0 ? [] : [`${resolved.length} resolved`]),
    ...(muted.length === 0 ? [] : [`${muted.length} muted by ${causes.map(causeText).join(', ')}`]),
  ];
  // The place of the route in front of the key only keeps equal keys apart.
  return [reason, ...counts, group.replace(/^\d+ /, '')].join('; ');
}

function outcomeText(outcome: TimelineEventOf<'outcome'>): string {
  const { result, status, detail, tookMs, nextTryAt, notification } = outcome;
  const answer = [result, ...(status === 0 ? [] : [String(status)])].join(' ');
  const said = detail === '' ? answer : `${answer}: ${detail}`;
  const next = nextTryAt === 0 ? '' : `; next try at ${timeText(nextTryAt)}`;
  return `${said} (${tookMs} ms, try ${outcome.try} of notification ${notification}${next})`;
}

function gapText(gap: TimelineEventOf<'gap'>): string {
  const { cause, quietMs, missingFrom, missingTo, knownFrom } = gap;
  const until = knownFrom === null ? 'from here on' : `before entry ${knownFrom}`;
  switch (cause) {
    case 'nobody listened':
      return `nobody listened for ${spanText(quietMs)}`;
    case 'before the log':
      return `the log begins at entry ${(missingTo ?? 0) + 1}; the state is not known ${until}`;
    case 'entries missing':
      return missingTo === null
        ? `entries from ${missingFrom} on are missing; the state is not known from here on`
        : `entries ${missingFrom} to ${missingTo} are missing; the state is not known ${until}`;
    case 'entry unreadable':
      return `the state is not known ${until}`;
    case 'after the log':
      return 'nothing is recorded from here on; what happened is not known';
  }
}

/** Changes that are named in a line; JSON has all. */
const CHANGES_SHOWN = 3;

export function lostText({ count, losses, withinMs }: TimelineEventOf<'lost'>): string {
  const why = losses.map((each) => `${each.count} ${each.reason}`).join(', ');
  return `${counted(count, 'reading')} lost within ${spanText(withinMs)} (${why})`;
}

function leaderText({ leaderlessMs, term }: TimelineEventOf<'leader'>): string {
  const after = leaderlessMs === 0 ? '' : `, after ${spanText(leaderlessMs)} without a leader`;
  return `leads from here on, term ${term}${after}`;
}

function configText(config: TimelineEventOf<'config'>): string {
  if (config.changes !== null) return changesText(config.changes);
  const { checks, receivers, routes, inhibitRules, timeIntervals, monitors } = config;
  return [
    counted(checks, 'check'),
    counted(receivers, 'receiver'),
    counted(routes, 'route'),
    counted(inhibitRules, 'inhibition rule'),
    counted(timeIntervals, 'time interval'),
    counted(monitors, 'monitor'),
  ].join(', ');
}

function changesText(changes: readonly string[]): string {
  if (changes.length === 0) return 'no setting is different from the one before';
  const more = changes.length - CHANGES_SHOWN;
  const shown = changes.slice(0, CHANGES_SHOWN).join('; ');
  return more > 0 ? `${shown}; and ${more} more` : shown;
}

const ACTIONS: Readonly<Record<TimelineEventOf<'admin'>['action'], string>> = {
  addMember: 'asked to add a member',
  removeMember: 'asked to remove a member',
  transferLeadership: 'asked to transfer leadership',
  acceptClock: 'took the wall clock for right',
  backup: 'took a backup',
  forceNewCluster: 'made a new cluster of one of this data',
};

function adminText({ action, detail, subject }: TimelineEventOf<'admin'>): string {
  const about = [subject, ...(detail === '' ? [] : [`(${detail})`])].join(' ');
  return about === '' ? ACTIONS[action] : `${ACTIONS[action]}: ${about}`;
}

/** Nothing where nobody acted. */
function byText(actor: Actor | null | undefined): string {
  return actor === undefined ? '' : `, actor: ${actorText(actor)}`;
}

function silenceText({
  id,
  edits,
  matchers,
  endsAt,
  comment,
  actor,
}: TimelineEventOf<'silence'>): string {
  const what = `${matchers.map(matcherText).join(', ')} until ${timeText(endsAt)}`;
  const changes = edits === null ? '' : edits === id ? ', edited' : `, replaces ${edits}`;
  return `${what}, silence ${id}${changes}${byText(actor)}${comment === '' ? '' : `: ${comment}`}`;
}
