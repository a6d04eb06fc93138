/** The form that makes a team of what the first run of the guided setup has made. */

import { useState } from 'preact/hooks';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { TextField } from '../../../components/fields.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { showError } from '../../../components/show-error.ts';
import { submitWith } from '../../../components/submit.ts';
import { InputError, useAction } from '../../../components/use-action.ts';
import { namesText } from '../../../core/names.ts';
import { go } from '../../../core/router.ts';
import { renameItem } from '../../definitions/editor/requests.ts';
import { teamLink } from '../../definitions/kinds.ts';
import { useCluster, type Cluster } from '../cluster.ts';
import { named } from '../names.ts';
import { stepLink } from '../parts.tsx';
import { firstTeamOf, nameFirstTeam, policyRenames } from './first-team.ts';
import '../../on-call/team/team.css';

/** Offers the form on the tab Teams. */
export function UnnamedTeam() {
  const { cluster } = useCluster({});
  if (cluster?.policy?.owner !== 'api' || cluster.policy.team !== undefined) return null;
  // The form looks for the first team beside the team of `policy`, and here there is no such second team.
  const withoutPolicy = { ...cluster, policy: undefined };
  return (
    <section class="card parts unnamed">
      <h2>Name your first team</h2>
      <p>
        With a name, the people of the policy <strong>{cluster.policy.name}</strong> become a team,
        which has its shifts, alerts and chat in one place. Only members and admins can then change
        the turns.
      </p>
      {cluster.isAdmin ? (
        <FirstTeamForm cluster={withoutPolicy} />
      ) : (
        <p class="soft">Ask an admin to name the team here.</p>
      )}
    </section>
  );
}

export function FirstTeamForm({ cluster }: { readonly cluster: Cluster }) {
  const isInSetup = cluster.run === 'team';
  const [typed, setName] = useState('');
  const [isRenaming, setRenaming] = useState(true);
  const { isBusy, problem, run } = useAction();
  const name = typed.trim();
  const renames = policyRenames(name, cluster);
  const save = async (): Promise<void> => {
    const { people, policies, schedules } = cluster;
    const own = firstTeamOf(cluster).policies;
    if (policies.some((each) => each.team === name && !own.includes(each)))
      throw new InputError(`${name} is another team. Choose another name.`);
    const chosen = isRenaming ? renames : [];
    // A policy would take the pages by hand from a person or a schedule of the same name.
    const taken = chosen.find(({ to }) => named([...policies, ...people, ...schedules], to));
    if (taken)
      throw new InputError(`${taken.to} is in use. Choose another name, or do not rename.`);
    await nameFirstTeam(name, cluster);
    // The form is gone once the policies have a team, so a message reports a failed rename.
    for (const { from, to } of chosen) await renameItem('escalations', from, to).catch(showError);
    showMessage(`The first team is now the team ${name}.`);
    if (!isInSetup) go(teamLink(name));
  };
  return (
    <form class="travel" onSubmit={submitWith(() => run(() => save().finally(cluster.refresh)))}>
      <TextField label="Name of the first team" value={typed} onInput={setName} />
      {renames.length > 0 && (
        <label>
          <input type="checkbox" checked={isRenaming} onChange={() => setRenaming(!isRenaming)} />{' '}
          Rename {namesText(renames.map(({ from }) => from))} after the team. Scripts must then page
          the new name.
        </label>
      )}
      <Problem message={problem} />
      <div class="onward">
        <Button kind="primary" type="submit" disabled={isBusy}>
          Name the first team
        </Button>
        {isInSetup && (
          <ButtonLink kind="quiet" href={stepLink('done')}>
            Skip
          </ButtonLink>
        )}
      </div>
    </form>
  );
}
