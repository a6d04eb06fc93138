/**
 * Simulates admins and users who change accounts and tokens. They act on the state of a member that may be lagging, and
 * use each invitation on two members at once. The invariants of the state judge the result.
 */

import type { Command } from '../../../../src/commands/command.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import { invite, password, revoke, session, setRole, token } from '../../accounts.ts';
import type { SimulatedCluster } from '../cluster.ts';

/** Only a configuration with this person gets accounts, so that the pinned seeds of other configurations keep their runs. */
export const ACCOUNT_HOLDER = 'eve';

const PEOPLE = [ACCOUNT_HOLDER, 'ana', 'ben'];
const PAUSE_MS_MAX = 2_000;

export function startAccountUsers(cluster: SimulatedCluster, seed: number, untilMs: number): void {
  const random = new SeededRandom(seed ^ 0xacc0);
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random.next() * items.length)];
  const commandsFor = (state: State, person: string): readonly Command[] => {
    const id = random.uuid();
    const account = get(state.accounts, person);
    const secret = account?.invitation ?? account?.password;
    if (secret === undefined) return [invite(person, id)];
    const change = [password(person, secret.id, id), session(id, person, id)];
    if (account?.invitation !== undefined) return change;
    const others = [
      invite(person, id),
      session(id, person, secret.id),
      { ...invite(pick(PEOPLE) ?? '', id), maker: person },
      setRole(person, account?.role === 'admin' ? 'viewer' : 'admin'),
      setRole(person, null),
      { ...token('ci', id), maker: person },
      revoke('ci'),
    ];
    return pick([change, ...others.map((each) => [each])]) ?? [];
  };
  const act = (): void => {
    if (cluster.time.nowMs > untilMs) return;
    const person = pick(PEOPLE) ?? '';
    for (const host of [pick(cluster.living()), pick(cluster.living())]) {
      const node = host?.process?.node;
      void node?.propose(commandsFor(node.view().state, person));
    }
    cluster.time.after(1 + random.next() * PAUSE_MS_MAX, act);
  };
  act();
}
