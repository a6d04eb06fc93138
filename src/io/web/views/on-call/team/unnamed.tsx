/** Offers to make a team of what the first run of the guided setup has made, so that these people get a team's page. */

import { useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { Problem } from '../../../components/notices.tsx';
import { submitWith } from '../../../components/submit.ts';
import { go } from '../../../core/router.ts';
import { teamLink } from '../../definitions/kinds.ts';
import { useCluster } from '../../setup/cluster.ts';
import { nameFirstTeam } from '../../setup/new-team/first-team.ts';
import { InputError, TextField, useAction } from '../../setup/parts.tsx';
import { POLICY_NAME } from '../../setup/rotation.ts';
import './team.css';

export function UnnamedTeam() {
  const { cluster } = useCluster({});
  const [typed, setName] = useState('');
  const { isBusy, problem, run } = useAction();
  if (cluster?.policy?.owner !== 'api' || cluster.policy.team !== undefined) return null;
  const save = async (): Promise<void> => {
    const name = typed.trim();
    if (cluster.policies.some((each) => each.team === name && each !== cluster.quietPolicy))
      throw new InputError(`${name} is another team. Choose another name.`);
    // The function looks for the first team beside the team of `policy`, and here there is no such second team.
    await nameFirstTeam(name, { ...cluster, policy: undefined }).finally(cluster.refresh);
    go(teamLink(name));
  };
  return (
    <form class="card parts unnamed" onSubmit={submitWith(() => run(save))}>
      <h2>Name your first team</h2>
      <p>
        With a name, the people of the policy <strong>{cluster.policy.name}</strong> become a team,
        which has its shifts, alerts and chat in one place.
        {cluster.policy.name === POLICY_NAME && ' The policy is renamed after the team.'} Only
        members and admins can then change the turns.
      </p>
      {cluster.isAdmin ? (
        <>
          <TextField
            label="Name of the team"
            placeholder="e.g. platform"
            value={typed}
            onInput={setName}
          />
          <Problem message={problem} />
          <div>
            <Button kind="primary" type="submit" disabled={isBusy}>
              Name the team
            </Button>
          </div>
        </>
      ) : (
        <p class="soft">Ask an admin to name the team here.</p>
      )}
    </form>
  );
}
