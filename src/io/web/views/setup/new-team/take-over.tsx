/** Shows the warnings about the setup's unsaved subscriptions, and asks before they take another team's alerts. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Problem } from '../../../components/notices.tsx';
import { messageOf, usePolling } from '../../../core/data.ts';
import { namesText } from '../../../core/names.ts';
import { previewSubscription } from '../../definitions/editor/requests.ts';
import { useAnswer } from '../../definitions/editor/use-answer.ts';
import { ServerWarnings } from '../../definitions/warnings/warnings.tsx';
import { warningsIn } from '../../definitions/warnings/words.ts';
import type { Definition } from '../../definitions/words.ts';
import type { Cluster } from '../cluster.ts';

const PAUSE_MS = 250;

interface TakeOver {
  /** False until the server has answered, and the user has given any confirmation that is needed. */
  readonly maySave: boolean;
  /** The warnings and the confirmation. Null if nothing is asked. */
  readonly notice: ComponentChildren;
}

/**
 * `lists` has the unsaved matchers of the paging subscription, and of any subscription for warnings. It is null if there is
 * nothing to save. `otherTeams` are the teams whose names these matchers select.
 */
export function useTakeOver(
  { policy, quietPolicy, quietSubscription, subscription }: Cluster,
  lists: readonly (readonly string[])[] | null,
  otherTeams: readonly string[],
): TakeOver {
  const drafts = lists?.map((matchers, i) => {
    // A new team has no policy for warnings yet. Its paging policy stands in, and takes at least the same alerts.
    const [stored, to] =
      i === 0 ? [subscription, policy] : [quietSubscription, quietPolicy ?? policy];
    return subscriptionDraft(stored, matchers, to?.name);
  });
  const key = drafts ? JSON.stringify(drafts) : null;
  const [attempt, setAttempt] = useState(0);
  const { error, isBusy, value } = useAnswer(key && `${attempt} ${key}`, PAUSE_MS, (signal) =>
    Promise.all((drafts ?? []).map((draft) => previewSubscription(draft, signal))),
  );
  usePolling(() => setAttempt((before) => before + 1), Boolean(error));
  // A confirmation holds only for the matchers that the user saw.
  const [confirmedKey, setConfirmedKey] = useState<string | null>(null);
  if (key === null) return { maySave: true, notice: null };
  const previews = value ?? [];
  const count = previews.reduce((sum, { takenOver = 0 }) => sum + takenOver, 0);
  // The warnings about the second subscription repeat the first, except for the alerts that move.
  const warnings = previews.flatMap((each, i) =>
    i === 0 || each.takenOver !== undefined ? warningsIn(each) : [],
  );
  const isAsking = count > 0 || otherTeams.length > 0;
  const notice = (
    <>
      <Problem message={error ? messageOf(error) : null} />
      <ServerWarnings warnings={warnings} />
      {isAsking && (
        <div class="options">
          <label>
            <input
              type="checkbox"
              checked={confirmedKey === key}
              onChange={({ currentTarget }) => setConfirmedKey(currentTarget.checked ? key : null)}
            />
            <strong>Yes, this team takes these alerts</strong>
            <span class="soft">
              {otherTeams.length > 0 && (
                <>
                  <bdi>{namesText(otherTeams)}</bdi>{' '}
                  {otherTeams.length === 1
                    ? 'is the name of another team'
                    : 'are the names of other teams'}
                  .{' '}
                </>
              )}
              {count > 0 &&
                `Saving takes ${count} firing ${count === 1 ? 'alert' : 'alerts'} from the catch-all, which then stops paging for ${count === 1 ? 'that alert' : 'these alerts'}.`}
            </span>
          </label>
        </div>
      )}
    </>
  );
  return { maySave: !isBusy && value !== null && (!isAsking || confirmedKey === key), notice };
}

/** Returns the subscription that the setup would save in place of `stored`. */
export function subscriptionDraft(
  stored: Cluster['subscription'],
  matchers: readonly string[] | undefined,
  escalation: string | undefined,
): Definition {
  return { ...stored?.definition, name: stored?.name, matchers, escalation };
}
