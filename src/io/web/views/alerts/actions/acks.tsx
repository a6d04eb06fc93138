/** Finds the acknowledgements of some rows, and renders the terms of an acknowledgement. */

import type { AckAnswer } from '#service/api/acks.ts';
import type { AckAction } from '../../../components/notifications/acknowledge.ts';
import { narrowed, type Scope, type Target } from '../../../components/notifications/selection.ts';
import { Time } from '../../../components/time/time.tsx';
import type { Filter } from '../../../core/filters.ts';
import { isUnacked, type Ack, type Row } from '../list/rows.ts';

/** Returns the target of an action on these rows, which may stand for a group or an incident. */
export function targetOf(rows: readonly Row[], scope?: Scope): Target {
  return { alerts: rows.map(({ alert }) => alert.fingerprint), scope };
}

/**
 * Returns the alerts to acknowledge, including held alerts. It leaves out the acknowledgements that the user sees. So if
 * the answer names a colleague, that colleague has just been quicker.
 */
export function unacked(rows: readonly Row[], scope?: Scope): Target {
  const authors = new Set(
    rows.flatMap(({ ack, standing }) => (ack && standing !== 'held' ? ack.author : [])),
  );
  const conditions = [...authors].map((value): Filter => ({
    name: '@acked',
    operator: '!=',
    value,
  }));
  return targetOf(rows.filter(isUnacked), narrowed(scope, ...conditions));
}

/** Returns what acknowledging the alerts of {@link unacked} does. */
export function actionFor(rows: readonly Row[]): AckAction {
  return rows.some(({ standing }) => standing === 'held') ? 'replace' : 'add';
}

export function acksOf(rows: readonly Row[]): readonly (Ack & Pick<AckAnswer, 'fingerprint'>)[] {
  return rows.flatMap(({ ack, alert }) => (ack ? { ...ack, fingerprint: alert.fingerprint } : []));
}

/** Renders when an acknowledgement ends, and its comment. The caller renders the author before it. */
export function AckTerms({
  comment,
  expiresAt,
  held,
}: Pick<AckAnswer, 'comment' | 'expiresAt' | 'held'>) {
  return (
    <>
      {expiresAt === null ? (
        'until it resolves'
      ) : (
        <>
          {held && 'the hold '}ends <Time at={expiresAt} />
        </>
      )}
      {comment !== '' && (
        <>
          : <bdi>{comment}</bdi>
        </>
      )}
    </>
  );
}
