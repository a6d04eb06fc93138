/** The choice to send a team's warnings only to its chat. It belongs to the setup's step that chooses which alerts page. */

import { namesText } from '../../../core/names.ts';
import type { Cluster } from '../../setup/cluster.ts';
import { WARNINGS } from '../../setup/matchers.ts';
import { exclusionsOf, stepsOf } from '../../setup/own.ts';
import { chatsIn, isChatPolicy, onCallNames } from './chat-definitions.ts';

/** Returns the chats of the team that the setup is about. */
function chatsOf({ policy, quietPolicy, receivers }: Cluster): readonly string[] {
  const ofWarnings = chatsIn(quietPolicy, receivers);
  return ofWarnings.length > 0 ? ofWarnings : chatsIn(policy, receivers);
}

/** Makes the policy for warnings notify only the team's chats, or also the people whom step 1 of the paging policy names. */
export async function saveWarningsChoice(isChatOnly: boolean, cluster: Cluster): Promise<void> {
  const { quietPolicy: quiet } = cluster;
  if (quiet === undefined || isChatOnly === isChatPolicy(quiet, cluster.receivers)) return;
  const notify = [...(isChatOnly ? [] : onCallNames(cluster)), ...chatsOf(cluster)];
  const steps = [{ ...stepsOf(quiet)[0], notify }];
  await cluster.writeChecked('escalations', quiet.name, { ...quiet.definition, steps }, quiet);
}

interface WarningsChoiceProps {
  readonly cluster: Cluster;
  readonly isChatOnly: boolean;
  readonly onChange: (isChatOnly: boolean) => void;
}

export function WarningsChoice({ cluster, isChatOnly, onChange }: WarningsChoiceProps) {
  const { quietPolicy, quietSubscription, team } = cluster;
  // Saving would drop the later steps that a user has added to the policy.
  if (!team || !quietSubscription || stepsOf(quietPolicy).length > 1) return null;
  if (quietPolicy?.owner !== 'api') return null;
  const chats = chatsOf(cluster);
  // One catch-all does not stand in for another, so the first team has no catch-all behind its chat.
  const hasCatchAll =
    !quietSubscription.definition['otherwise'] &&
    cluster.subscriptions.some(
      (each) => each.definition['otherwise'] && exclusionsOf(each, WARNINGS),
    );
  return (
    <div class="options">
      <label>
        <input
          type="checkbox"
          checked={isChatOnly}
          disabled={chats.length === 0}
          onChange={({ currentTarget }) => onChange(currentTarget.checked)}
        />
        <strong>Send warnings only to the chat</strong>
        <span class="soft">
          {chats.length === 0 ? (
            "First add a chat on the team's page."
          ) : (
            <>
              Warnings then go to <bdi>{namesText(chats)}</bdi> and to nobody's phone
              {hasCatchAll
                ? ', but the catch-all gets them if the chat fails.'
                : ', so nobody gets them while the chat fails.'}
            </>
          )}
        </span>
      </label>
    </div>
  );
}
