/** Finds the acknowledgements of some rows, and renders the terms of an acknowledgement. */

import type { AckAnswer } from '#service/api/acks.ts';
import type { AckAction } from '../../../components/notifications/acknowledge.ts';
import { Time } from '../../../components/time/time.tsx';
import { isUnacked, type Ack, type Row } from '../list/rows.ts';

/** Returns the fingerprints of the firing alerts that nobody has acknowledged by hand. They include held alerts. */
export function unacked(rows: readonly Row[]): readonly string[] {
  return rows.filter(isUnacked).map(({ alert }) => alert.fingerprint);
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
