/** The first step of "Add a team": it creates the team. The people of the rotation become its members in the next step. */

import { useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { TextField } from '../../../components/fields.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Sign } from '../../../components/signs.tsx';
import { submitWith } from '../../../components/submit.ts';
import { useAction } from '../../../components/use-action.ts';
import { go, linkTo } from '../../../core/router.ts';
import { editLink } from '../../definitions/kinds.ts';
import type { Cluster } from '../cluster.ts';
import { named } from '../names.ts';
import { Onward } from '../parts.tsx';

export function NameStep({ cluster }: { readonly cluster: Cluster }) {
  const [typed, setName] = useState('');
  const { isBusy, problem, run } = useAction();
  const { team } = cluster.target;
  if (team !== undefined) {
    return (
      <>
        <Sign state="done">
          The team <bdi>{team}</bdi> exists.{' '}
          <a href={editLink('teams', { name: team })}>Change its name, members or groups</a>
        </Sign>
        <Onward isDone to="team" />
      </>
    );
  }
  const name = typed.trim();
  const exists = named(cluster.teams, name) !== undefined;
  const save = async (): Promise<void> => {
    if (!exists) await cluster.write('teams', name, {}, null);
    go(linkTo(['setup', 'team'], { team: name }));
  };
  return (
    <form class="flow" onSubmit={submitWith(() => run(save))}>
      <div class="abreast">
        <TextField
          label="Name of the team"
          placeholder="e.g. payments"
          value={typed}
          onInput={setName}
        />
      </div>
      <Problem message={problem} />
      <div class="onward">
        <Button kind="primary" type="submit" disabled={isBusy}>
          {exists ? 'Continue with the existing team' : 'Add the team'}
        </Button>
      </div>
    </form>
  );
}
