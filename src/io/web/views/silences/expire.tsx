/** The button that expires silences. It asks for confirmation, because an expired silence cannot be resumed. */

import { useState } from 'preact/hooks';
import { authorText } from '#base/lib/text/author-text.ts';
import type { ListedSilence } from '#service/api/silences.ts';
import { Button } from '../../components/button.tsx';
import { Confirm } from '../../components/confirm.tsx';
import { expire } from './actions.ts';
import { alertsText, Matchers } from './parts.tsx';

const ACKS_STAY = 'An acknowledged alert stays acknowledged.';

interface ExpireProps {
  readonly silences: readonly ListedSilence[];
  readonly kind: 'plain' | 'danger';
  readonly onDone: () => void;
}

export function ExpireButton({ kind, onDone, silences }: ExpireProps) {
  const [asks, setAsks] = useState(false);
  const only = silences.length === 1 ? silences[0] : undefined;
  return (
    <>
      <Button
        kind={kind}
        needs="silence"
        disabled={silences.length === 0}
        onClick={() => setAsks(true)}
      >
        Expire
      </Button>
      {asks && (
        <Confirm
          title={
            only === undefined ? `Expire ${silences.length} silences?` : 'Expire this silence?'
          }
          does={only === undefined ? 'Expire them' : 'Expire it'}
          onClose={() => setAsks(false)}
          onConfirm={() => void expire(silences).then(onDone)}
        >
          {only === undefined ? (
            <p>They stop muting their alerts at once. {ACKS_STAY}</p>
          ) : (
            <Effect {...only} />
          )}
        </Confirm>
      )}
    </>
  );
}

function Effect({ comment, createdBy, matchers, matching, status, user }: ListedSilence) {
  return (
    <div class="effect">
      <p>
        <bdi>{comment}</bdi>{' '}
        <span class="soft">
          by <bdi>{authorText(createdBy, user)}</bdi>
        </span>
      </p>
      <Matchers matchers={matchers} />
      <p>
        {status.state === 'pending'
          ? 'It has not begun, and will not.'
          : `It matches ${alertsText(matching ?? 0)} now, and stops muting at once. ${ACKS_STAY}`}
      </p>
    </div>
  );
}
