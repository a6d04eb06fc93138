/** Lists the absences of a person that have not ended, and cancels an absence with all its overrides. */

import type { AwayAnswer } from '../../../../../api/people/absences.ts';
import type { OnCallAnswer } from '../../../../../api/schedules.ts';
import { Button } from '../../../components/button.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { showError } from '../../../components/show-error.ts';
import { momentText } from '../../../core/days.ts';
import { send } from '../../../core/request.ts';
import { namesText } from '../../definitions/sentences.ts';

type Overrides = readonly Pick<AwayAnswer['overrides'][number], 'id' | 'schedule'>[];

interface Absence {
  readonly startsAt: string;
  readonly endsAt: string;
  readonly overrides: Overrides;
}

export async function cancelAbsence(overrides: Overrides): Promise<void> {
  for (const { id, schedule } of overrides)
    await send('DELETE', `tocsin/v1/schedules/${encodeURIComponent(schedule)}/overrides/${id}`);
  showMessage('The absence is cancelled.');
}

/** Returns the absences, earliest first. An absence that was entered twice with the same times counts once. */
function absencesOf(person: string, { now, schedules }: OnCallAnswer): readonly Absence[] {
  const byTimes = new Map<string, Absence>();
  for (const { name: schedule, overrides } of schedules)
    for (const { absence, id } of overrides) {
      if (absence?.person !== person || absence.endsAt <= now) continue;
      const key = absence.startsAt + absence.endsAt;
      const earlier = byTimes.get(key)?.overrides ?? [];
      byTimes.set(key, { ...absence, overrides: [...earlier, { id, schedule }] });
    }
  return [...byTimes.values()].sort((a, b) => a.startsAt.localeCompare(b.startsAt));
}

interface AbsencesProps {
  readonly title: string;
  readonly person: string;
  readonly onCall: OnCallAnswer;
}

export function Absences({ onCall, person, title }: AbsencesProps) {
  const absences = absencesOf(person, onCall);
  if (absences.length === 0) return null;
  return (
    <section class="card overrides" aria-label={title}>
      <h2>{title}</h2>
      <ul>
        {absences.map(({ endsAt, overrides, startsAt }) => (
          <li key={startsAt + endsAt}>
            <p>
              {momentText(startsAt)} to {momentText(endsAt)}
              <span class="soft">
                , covered in{' '}
                <bdi>{namesText([...new Set(overrides.map(({ schedule }) => schedule))])}</bdi>
              </span>
            </p>
            <span class="changes">
              <Button
                needs="silence"
                onClick={() => void cancelAbsence(overrides).catch(showError)}
              >
                Cancel absence
              </Button>
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
