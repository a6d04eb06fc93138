/** Creates and cancels the overrides of a schedule, and lists the current and future overrides. */

import { authorText } from '#base/lib/text/author-text.ts';
import type { FormMessage } from '#service/api/problems.ts';
import type { AddedOverride, ListedOverride, ScheduleDetails } from '#service/api/schedules.ts';
import { Button } from '../../components/button.tsx';
import { Mark } from '../../components/mark.tsx';
import { showMessage } from '../../components/messages.tsx';
import { showError } from '../../components/show-error.ts';
import { Time } from '../../components/time/time.tsx';
import { namesText } from '../../core/names.ts';
import { call } from '../../core/request.ts';
import { momentText } from '../../core/time.ts';
import { showLateWarnings } from '../definitions/warnings/warnings.tsx';
import { warningsIn, withoutCodes } from '../definitions/warnings/words.ts';
import { PeopleLinks } from './names.tsx';
import { useShowMore } from './show-more.tsx';

type NewOverride = Pick<ListedOverride, 'author' | 'comment' | 'endsAt' | 'people' | 'startsAt'> & {
  readonly replaces?: string;
};

/** Says who is on call, such as `mia and raj are on call`. */
export function onCallText(people: readonly string[]): string {
  if (people.length === 0) return 'Nobody is on call';
  return `${namesText(people)} ${people.length > 1 ? 'are' : 'is'} on call`;
}

/** Returns the warnings about an override, apart from the warning that nobody is on call, which the dialog gives by itself. */
function newWarningsIn(answer: AddedOverride): readonly FormMessage[] {
  return withoutCodes(warningsIn(answer), ['nobody-on-call']);
}

/**
 * Creates an override, and confirms it in a message that begins with `outcome`. With `replaces`, the server creates as
 * many overrides as it needs to replace only that person.
 *
 * With `hold`, an override with warnings is not created, and `hold` gets its preview. `seen` has the warnings that the
 * user has confirmed.
 * Resolves to whether the override was created.
 */
export async function postOverride(
  schedule: ScheduleDetails,
  { people, ...rest }: NewOverride,
  outcome: string,
  hold?: (preview: AddedOverride) => void,
  seen: readonly FormMessage[] = [],
): Promise<boolean> {
  const post = (dryRun: boolean) =>
    call('POST /schedules/{name}/overrides', {
      name: schedule.name,
      body: { people, ...rest, ...(dryRun && { dryRun }) },
    });
  let answer = await post(hold !== undefined);
  // Only a dry run has no id.
  if (answer.id === '') {
    if (newWarningsIn(answer).length > 0) {
      hold?.(answer);
      return false;
    }
    answer = await post(false);
  }
  const added = answer.overrides ?? [{ ...rest, id: answer.id }];
  const from = added[0]?.startsAt ?? '';
  const until = added.at(-1)?.endsAt ?? '';
  const changed = answer.backups?.flatMap(({ shifts }) => shifts).find((each) => each.passedOver);
  const backup = changed === undefined ? '' : ` The backup is then ${namesText(changed.people)}.`;
  showMessage(`${outcome} from ${momentText(from)} until ${momentText(until)}.${backup}`, {
    undo: () => cancel(schedule, added),
  });
  void showLateWarnings('Saved, with a warning', { warnings: newWarningsIn(answer) }, seen);
  return true;
}

async function remove(schedule: ScheduleDetails, added: readonly AddedOverride[]): Promise<void> {
  for (const { id } of added)
    await call('DELETE /schedules/{name}/overrides/{id}', { name: schedule.name, id });
}

function cancel(
  schedule: ScheduleDetails,
  added: readonly AddedOverride[],
  undo?: () => unknown,
): void {
  const text = added.length > 1 ? 'The overrides are cancelled.' : 'The override is cancelled.';
  remove(schedule, added).then(() => showMessage(text, { undo }), showError);
}

interface ItemProps {
  readonly schedule: ScheduleDetails;
  readonly override: ListedOverride;
  readonly onCancel?: () => void;
}

export function OverrideItem({ schedule, override, onCancel }: ItemProps) {
  const { author, comment, endsAt, id, ignored, missingPeople = [], people, startsAt } = override;
  const restore = () =>
    postOverride(schedule, { author, comment, endsAt, people, startsAt }, onCallText(people)).catch(
      showError,
    );
  return (
    <li>
      <p>
        {people.length === 0 ? (
          <Mark tone="bad" icon="warning">
            Nobody on call
          </Mark>
        ) : (
          <strong>
            <PeopleLinks people={people} />
          </strong>
        )}{' '}
        <Time at={startsAt} as="minute" /> to <Time at={endsAt} as="minute" />
        <span class="soft">
          , by <bdi>{authorText(author, override.user)}</bdi>
          {comment !== '' && ': '}
          <bdi>{comment}</bdi>
        </span>
        {ignored && (
          <strong>
            {' '}
            (ignored: the {people.length > 1 ? 'people have' : 'person has'} left the configuration)
          </strong>
        )}
        {!ignored && missingPeople.length > 0 && (
          <strong>
            {' '}
            (without <bdi>{namesText(missingPeople)}</bdi>, who left the configuration)
          </strong>
        )}
      </p>
      <span class="changes">
        <Button
          needs="silence"
          onClick={() => {
            cancel(schedule, [{ id }], restore);
            onCancel?.();
          }}
        >
          Cancel override
        </Button>
      </span>
    </li>
  );
}

interface OverridesProps {
  readonly schedule: ScheduleDetails;
  readonly present: number;
}

export function Overrides({ schedule, present }: OverridesProps) {
  const coming = schedule.overrides
    // The shifts that a stored absence covers are listed once, as that absence.
    .filter(({ absence, endsAt }) => Date.parse(endsAt) > present && absence?.id === undefined)
    .toSorted((a, b) => a.startsAt.localeCompare(b.startsAt));
  const [shown, more] = useShowMore(coming, 10, 'override');
  if (coming.length === 0) return null;
  return (
    <div class="overrides">
      <h3>Overrides</h3>
      <ul>
        {shown.map((override) => (
          <OverrideItem key={override.id} schedule={schedule} override={override} />
        ))}
      </ul>
      {more}
    </div>
  );
}
