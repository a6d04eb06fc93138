/** Words the audit records about members that came and went. */

import { actorName } from '#service/queries/wording/sentences.ts';
import { detailText, type EventOf } from '../timeline/timeline-event.ts';

export type MemberChange = Pick<EventOf<'admin'>, 'action' | 'at' | 'index' | 'subject'> & {
  readonly text: string;
};

/** Returns null if the record is not about a change of the members. */
export function memberChangeOf(event: EventOf<'admin'>): MemberChange | null {
  const { action, at, index, subject } = event;
  const text = memberChangeText(event);
  return text === null ? null : { index, at, action, subject, text };
}

function memberChangeText(event: EventOf<'admin'>): string | null {
  const { action, actor, detail, subject } = event;
  switch (action) {
    case 'addMember':
      // During an upgrade, a merge is recorded under this action too. Releases have stored that record in their logs,
      // and only its first words tell it from a join. So these words can never change.
      return detail.startsWith('merged at ') ? detail : `${detail || subject} joined`;
    case 'removeMember':
      return `${detail || subject} was removed by ${actorName(actor)}`;
    case 'forceNewCluster':
      return `${actor?.name ?? 'a member'} was recovered as a cluster of one member (${detail || '--standalone'}), so all other members left`;
    case 'mergeCluster':
      return `${actor?.name ?? 'a member'} ${detailText(event)}`;
    default:
      return null;
  }
}
