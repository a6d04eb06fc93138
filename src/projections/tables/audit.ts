/** Recorded actions with their actors, by number; the newest events. */

import { actorText, type Actor } from '../../commands/actor.ts';
import type { AdminAction } from '../../commands/admin.ts';
import { rowsOf, type Pages } from '../store/pages.ts';
import { numbered, section } from './layout.ts';

/** An action of a user, or of a node for a user. Numbered from 1 in the order of the log. */
export interface AuditEvent {
  readonly index: number;
  readonly at: number;
  readonly action: AuditAction;
  /** The id of the silence, the node or the cluster, the path of the configuration file, or `KIND/NAME` of a definition. */
  readonly subject: string;
  readonly detail: string;
  /** The authenticated actor; null if unknown. */
  readonly actor: Actor | null;
  /**
   * The creator that the client names; null if the event is not about a silence. It is not
   * authenticated.
   */
  readonly createdBy: string | null;
}

export type AuditAction =
  | 'createSilence'
  | 'updateSilence'
  | 'expireSilence'
  | 'applyConfig'
  | 'createDefinition'
  | 'updateDefinition'
  | 'deleteDefinition'
  | 'acknowledge'
  | 'unacknowledge'
  | 'createOverride'
  | 'cancelOverride'
  | 'createCalendarLink'
  | 'revokeCalendarLink'
  | 'forgetSender'
  | AdminAction;

/** Versions of the fold before 3 keep no event, so a count of 0 is left out. */
export const AUDIT = {
  ...numbered<AuditEvent>(),
  counted: 'with rows',
  section: section('AUDIT', newestFirst, [
    { title: 'INDEX', cell: ({ index }) => String(index) },
    { title: 'AT', cell: ({ at }, timeText) => timeText(at) },
    { title: 'ACTION', cell: ({ action }) => action },
    { title: 'ACTOR', cell: ({ actor }) => actorText(actor) },
    { title: 'SUBJECT', cell: ({ subject }) => subject },
    { title: 'DETAIL', cell: ({ detail }) => detail },
    // Only silences say who created them.
    { title: 'CREATED-BY', cell: ({ createdBy }) => createdBy ?? '' },
  ]),
} as const;

function newestFirst({ audit }: { readonly audit: Pages<AuditEvent> }): readonly AuditEvent[] {
  return [...rowsOf(audit)].map(([, event]) => event).reverse();
}
