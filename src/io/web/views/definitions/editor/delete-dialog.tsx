/** The dialog before a deletion. It says what still uses the definition, or else what ends with it. */

import type { DefinitionKind } from '#service/api/definitions.ts';
import type { MessageCode } from '#service/api/problems.ts';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { Loading, Problem } from '../../../components/notices.tsx';
import { watchedLink } from '../../../core/attention.ts';
import { useDependents, UserList } from '../dependents.tsx';
import { KINDS } from '../kinds.ts';
import { ServerWarnings } from '../warnings/warnings.tsx';
import { warningsIn, withoutCodes } from '../warnings/words.ts';
import type { Editing } from './editing.ts';
import { dryRun } from './requests.ts';
import { useAnswer } from './use-answer.ts';

/** What ends with a definition, whether or not anything fires now. */
const ENDINGS: Readonly<Partial<Record<DefinitionKind, string>>> = {
  checks: 'Its alerts resolve.',
  heartbeats: 'Its alerts resolve, and nobody notices when the job stops.',
  intakes: 'Its open alerts end, and its key stops working, so its tool pages nobody any more.',
  monitors: 'Checks of its series get no more readings.',
  people: 'Their sessions end.',
  schedules: 'Its calendar links stop working.',
};

/** The warnings of the dry run that only repeat the `consequences` of the dependents in other words. */
const REPEATED: readonly MessageCode[] = [
  'alerts-end',
  'acknowledger-removed',
  'account-ends',
  'no-admin',
  'no-cover',
];

interface DeleteDialogProps {
  readonly editing: Editing;
  readonly onClose: () => void;
}

export function DeleteDialog({
  editing: { base, kind, name, remove },
  onClose,
}: DeleteDialogProps) {
  const { problem, value } = useDependents(kind, name);
  const found = useAnswer(value && `${value.count}`, 0, () =>
    dryRun(kind, name, { definition: null }, base),
  );
  const warnings = warningsIn(found.value);
  const { noun } = KINDS[kind];
  const subject = (
    <strong>
      <bdi>{name}</bdi>
    </strong>
  );
  if (value !== null && value.count > 0) {
    const isOnlyInTeams = value.usedBy.every((each) => each.kind === 'teams');
    return (
      <Dialog title={`This ${noun} is still in use`} onClose={onClose}>
        <div class="deleting">
          <p>Before you can delete {subject}, remove the name from:</p>
          <UserList {...value} />
          {kind === 'people' && !isOnlyInTeams && (
            <p>Or choose a successor, who takes all of this in one step.</p>
          )}
        </div>
        <div class="actions">
          <Button onClick={onClose}>Cancel</Button>
          {kind === 'people' && (
            <ButtonLink kind="primary" href={`${watchedLink(kind, name)}&leave=now`}>
              {isOnlyInTeams ? 'Remove from teams and delete' : 'Choose a successor'}
            </ButtonLink>
          )}
        </div>
      </Dialog>
    );
  }
  const isLoading = (value === null && problem === null) || found.isBusy;
  const consequences = value?.consequenceParts ?? [];
  const further = consequences.length === 0 ? warnings : withoutCodes(warnings, REPEATED);
  return (
    <Dialog title={`Delete this ${noun}?`} onClose={onClose}>
      <div class="deleting">
        <p>
          {subject} will be deleted for everybody. {ENDINGS[kind]} This cannot be undone.
        </p>
        {isLoading && <Loading />}
        <Problem message={problem && `What depends on this ${noun} is not known. ${problem}`} />
        <ServerWarnings warnings={[...consequences, ...further]} />
      </div>
      <div class="actions">
        <Button onClick={onClose}>Cancel</Button>
        <Button
          kind="danger"
          disabled={isLoading}
          onClick={() => {
            remove([...consequences, ...warnings]);
            onClose();
          }}
        >
          Delete
        </Button>
      </div>
    </Dialog>
  );
}
