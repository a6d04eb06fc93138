/** The audit table: the most recent actions of users and who performed them, keyed by sequence number. */

import { actorText, type Actor } from '#commands/actor.ts';
import type { AuditAction } from '#commands/cluster/audit-actions.ts';
import { shownDetail } from '#commands/cluster/roles.ts';
import { rowsOf, type PagedTable } from '../store/paged-table.ts';
import { numbered, section } from './layout.ts';

/** An action of a user, or of a node on behalf of a user. Events are numbered from 1 in log order. */
export interface AuditEvent {
  readonly index: number;
  readonly at: number;
  readonly action: AuditAction;
  /**
   * What the action was about, such as the id of a silence, node or cluster, the path of the configuration file, or
   * `KIND/NAME` of a definition.
   */
  readonly subject: string;
  readonly detail: string;
  /** The authenticated actor; null if unknown. */
  readonly actor: Actor | null;
  /**
   * The author's name as the client gave it, for example for a silence. It is not authenticated. Null if the action has
   * no author.
   */
  readonly createdBy: string | null;
}

/** The detail of an edit or a reload after which the people have the same channels, so that their tests still count. */
export const SAME_CHANNELS = "no person's channel has changed";

/** The count is not printed when it is 0, because reducer versions before 3 record no events. */
export const AUDIT = {
  ...numbered<AuditEvent>(),
  counted: 'with rows',
  section: section('AUDIT', newestFirst, [
    { title: 'INDEX', cell: ({ index }) => String(index) },
    { title: 'AT', cell: ({ at }, timeText) => timeText(at) },
    { title: 'ACTION', cell: ({ action }) => action },
    { title: 'ACTOR', cell: ({ actor }) => actorText(actor) },
    { title: 'SUBJECT', cell: ({ subject }, _, names) => names.silence(names.member(subject)) },
    { title: 'DETAIL', cell: shownDetail },
    // Only some actions, such as creating a silence, have an author.
    { title: 'CREATED-BY', cell: ({ createdBy }) => createdBy ?? '' },
  ]),
} as const;

function newestFirst({ audit }: { readonly audit: PagedTable<AuditEvent> }): readonly AuditEvent[] {
  return [...rowsOf(audit)].map(([, event]) => event).reverse();
}
