/** The timeline events of the cluster itself: new leaders, gaps, lost readings, administration and ignored commands. */

import { z } from 'zod';
import { counted } from '#base/lib/text/counted.ts';
import { preciseSpanText, timeText } from '#base/lib/time/time-text.ts';
import { actorText } from '#commands/actor.ts';
import { shownDetail } from '#commands/cluster/roles.ts';
import { actorName, worded } from '#service/queries/wording/sentences.ts';
import { leaderBegan, longGapBefore } from '#state/time/gaps.ts';
import type { Administered } from '#state/transitions.ts';
import type { UnknownCause } from '../../recording/unknown.ts';
import { anySelected, defineEvent } from '../event-definition.ts';
import { actorField, openEnum, timeField } from '../event-fields.ts';

/** A node became the leader. */
export const leader = defineEvent(
  'leader',
  {
    node: z.string(),
    term: z.number(),
    /** The last time at which a previous leader is known to have run; 0 in an empty log. */
    previousAt: timeField,
    leaderlessMs: z.number(),
  },
  {
    stage: 'input',
    subject: ({ node }) => node,
    text({ leaderlessMs, term }) {
      const after =
        leaderlessMs === 0 ? '' : `, after ${preciseSpanText(leaderlessMs)} without a leader`;
      return `leads from here on, term ${term}${after}`;
    },
    concerns: anySelected,
    fromTransition: {
      leader: ({ leaderlessMs, node, previousAt }, position, { term }) => [
        { ...position, what: 'leader', node, term, previousAt, leaderlessMs },
      ],
    },
    alwaysEmittedBy: {
      lead(command, at) {
        const quietMs = longGapBefore(command, at);
        const began = leaderBegan(command, at);
        return quietMs === 0 ? [began] : [{ kind: 'gap', quietMs }, began];
      },
    },
  },
);

/** After a crash, an outage seems to begin at the last entry of the log. On a quiet node, that entry may be hours old. */
export const NO_LEADER = 'it was not running, or had no leader, for all or part of that time';

const NOTHING_MISSING = { missingFrom: 0, missingTo: 0, knownFrom: null, knownAt: 0 } as const;

/** A period in which no node listened, or for which the state is unknown. */
export const gap = defineEvent(
  'gap',
  {
    cause: openEnum<'nobody listened' | UnknownCause>(),
    quietMs: z.number(),
    /**
     * The indexes of the first and the last missing entry. Both are 0 if no entry is missing. `missingTo` is null if
     * the end is unknown.
     */
    missingFrom: z.number(),
    missingTo: z.number().nullable(),
    /** The first entry whose effects are known again. Null if the state stays unknown, or if it was never lost. */
    knownFrom: z.number().nullable(),
    /** The time of the snapshot from which the state is known again; 0 if there is no such snapshot. */
    knownAt: timeField,
  },
  {
    stage: 'input',
    text({ at, cause, quietMs, missingFrom, missingTo, knownAt, knownFrom }) {
      const start = at === 0 ? 'from the start' : `from ${timeText(at)}`;
      const period = knownAt === 0 ? `${start} on` : `${start} to ${timeText(knownAt)}`;
      const until = knownFrom === null ? 'from here on' : `before entry ${knownFrom}`;
      switch (cause) {
        case 'nobody listened':
          return `Tocsin recorded nothing for ${preciseSpanText(quietMs)}: ${NO_LEADER}`;
        case 'before the log':
          if (missingTo === 0 && knownAt > 0)
            return `the history begins at ${timeText(knownAt + 1)}; what happened before is not known`;
          return `the log begins at entry ${(missingTo ?? 0) + 1}; the state is not known ${until}`;
        case 'before the journal':
          return `the journal begins at ${timeText(knownAt)}; what happened before is not known`;
        case 'journal thinned':
          return `${period}, the journal had no space for all events; it has all pages, actions of people and edits, but other events may be missing`;
        case 'not in the journal yet':
          return `the events ${period} are not in the journal yet; try again later, or use the command line, which reads them from the log`;
        case 'restored':
          return `the cluster was restored or recovered; what it did ${period} is not known`;
        case 'member behind':
          return `this member has no leader, or has not caught up with its leader; what happened ${period} is not known`;
        case 'entries missing':
          return missingTo === null
            ? `entries from ${missingFrom} on are missing; the state is not known from here on`
            : `entries ${missingFrom} to ${missingTo} are missing; the state is not known ${at === 0 ? until : period}`;
        case 'entry unreadable':
          return `the state is not known ${until}`;
        case 'after the log':
          return 'nothing is recorded from here on; what happened is not known';
      }
    },
    concerns: () => true,
    fromTransition: {
      gap: ({ quietMs }, position) => [
        { ...position, what: 'gap', cause: 'nobody listened', quietMs, ...NOTHING_MISSING },
      ],
    },
  },
);

/** A member received readings that did not reach the log, so no check has evaluated them. */
export const lost = defineEvent(
  'lost',
  {
    node: z.string(),
    /** The readings were lost within this many milliseconds before the event. */
    withinMs: z.number(),
    count: z.number(),
    losses: z.array(z.object({ reason: z.string(), count: z.number() })).readonly(),
  },
  {
    stage: 'input',
    subject: ({ node }) => node,
    sentence({ count, losses, node, withinMs }) {
      const why = losses.map((each) => `${each.count} ${each.reason}`).join(', ');
      const loss = `the node ${node} lost ${counted(count, 'reading')} within ${preciseSpanText(withinMs)} (${why})`;
      return { ...worded(loss), isDetail: true };
    },
    mergeKey: ({ node }) => [node],
    concerns: anySelected,
    lineKind: 'lost',
    isAbout: (_, { needsReadings }) => needsReadings,
    fromTransition: {
      lost({ losses, node, withinMs }, position) {
        const count = losses.reduce((sum, each) => sum + each.count, 0);
        return [{ ...position, what: 'lost', node, withinMs, count, losses }];
      },
    },
    alwaysEmittedBy: { lost: (command) => [command] },
  },
);

type Action = Administered['action'];

const ACTIONS: Readonly<Record<Action, string>> = {
  addMember: 'asked to add a member',
  removeMember: 'asked to remove a member',
  transferLeadership: 'asked to transfer leadership',
  acceptClock: 'accepted the wall clock',
  backup: 'took a backup',
  finalizeUpgrade: 'finalized an upgrade',
  endSessions: 'ended the sessions of a user',
  forceNewCluster: 'made a new cluster with one member from this data',
  mergeCluster: 'merged into this cluster from another',
  invite: 'invited a person',
  redeemInvitation: 'redeemed an invitation',
  changePassword: 'changed a password',
  changeRole: 'changed the role of a person',
  endAccount: 'ended an account',
  createToken: 'made a token',
  revokeToken: 'revoked a token',
};

function adminText(event: { action: Action; subject: string; detail: string }): string {
  const { action, detail, subject } = event;
  const about = [subject, ...(detail === '' ? [] : [`(${detail})`])].join(' ');
  return about === '' ? ACTIONS[action] : `${ACTIONS[action]}: ${about}`;
}

/** An administrator's request that takes effect outside of the log, such as a backup, or a change of credentials. */
export const admin = defineEvent(
  'admin',
  { action: openEnum<Action>(), subject: z.string(), detail: z.string(), actor: actorField },
  {
    stage: 'input',
    subject: ({ actor }) => actorText(actor),
    text: adminText,
    sentence(event) {
      const name = actorName(event.actor);
      const isOwn =
        event.subject === name && ['redeemInvitation', 'changePassword'].includes(event.action);
      return worded(`${name} ${isOwn ? ACTIONS[event.action] : adminText(event)}`);
    },
    concerns: () => false,
    fromTransition: {
      admin: ({ action, actor = null, detail, subject }, position) => [
        {
          ...position,
          what: 'admin',
          action,
          subject,
          detail: shownDetail({ action, detail }),
          actor,
        },
      ],
    },
    alwaysEmittedBy: { admin: (command) => [command] },
  },
);

/** A command had no effect. */
export const ignored = defineEvent(
  'ignored',
  {
    command: z.string(),
    /** What the command was about: the id of a group, notification, silence or node, or the source of readings. */
    subject: z.string(),
    why: z.string(),
  },
  {
    stage: 'discard',
    subject: ({ command }) => command,
    text: ({ command, why }) =>
      command === 'attempt' ? `an attempt was skipped, because it was no longer due · ${why}` : why,
    concerns: () => false,
    fromTransition: {
      ignored: ({ command, subject, why }, position) => [
        { ...position, what: 'ignored', command, subject, why },
      ],
    },
  },
);
