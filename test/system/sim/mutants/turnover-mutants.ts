/** Bugs in the rules by which the membership looks after itself. Each names the scenario that catches it. */

import path from 'node:path';
import { firstSeedOf, type ScenarioName } from '../turnover.ts';
import type { Mutant } from './mutants.ts';

function mutant(
  name: string,
  scenario: ScenarioName,
  [file, was, becomes]: readonly [file: string, was: string, becomes: string],
): Mutant {
  const edits = [{ file: path.posix.join('src/io/daemon/node/cluster', file), was, becomes }];
  return { name, attack: 'turnover', firstSeed: firstSeedOf(scenario), edits };
}

const REBOOT = 'a slow reboot among four costs the vote until the member is back';
const RESTART = 'a restarted member waits for a vote to spare, and running members stay ready';
const FORGOTTEN = 'a member that stays away is forgotten, and stays out';

export const TURNOVER_MUTANTS: readonly Mutant[] = [
  mutant('a silent voter keeps its vote', REBOOT, [
    'membership.ts',
    'this.#demote(this.#modules.silent.votersToDemote(), DEMOTED) ??',
    '',
  ]),
  mutant('a vote is taken after half a minute', REBOOT, [
    'silent-members.ts',
    'const AWAY_MS = 60_000',
    'const AWAY_MS = 30_000',
  ]),
  mutant('a member that returns gets no vote', REBOOT, [
    'membership.ts',
    'this.#giveVotesBack() ??',
    '',
  ]),
  mutant('a member that is away is asked for history', REBOOT, [
    '../storage/journal-frames.ts',
    '!silent.isAway(node)',
    'silent !== null',
  ]),
  mutant('an even number of voters may remain', 'one of five keeps its vote', [
    'silent-members.ts',
    'fewest % 2 === 1 ? fewest : fewest + 1',
    'fewest',
  ]),
  mutant(
    'a new leader forgets a silence that it has not heard begin',
    'new members that lead in turns take the votes of the dead',
    ['member-health.ts', ', this.#reportedHeardAtMs(node)', ''],
  ),
  mutant('a starting node is ready while the next stop would cost the majority', RESTART, [
    'readiness.ts',
    'const SPARE_WAIT_MS = 90_000',
    'const SPARE_WAIT_MS = 0',
  ]),
  mutant('a starting node trusts a leader that knows of no silence', RESTART, [
    'readiness.ts',
    'heardAtMs(node) === null || ',
    '',
  ]),
  mutant('a running member waits for a vote to spare', RESTART, [
    'readiness.ts',
    'this.#spareProblem() === null ? 0 : SPARE_WAIT_MS',
    'SPARE_WAIT_MS',
  ]),
  mutant('a member that stays away is never forgotten', FORGOTTEN, [
    'silent-members.ts',
    'AWAY_MS : this.#forgetAfterMs',
    'AWAY_MS : Infinity',
  ]),
  mutant('a member is forgotten as soon as it is away', FORGOTTEN, [
    'silent-members.ts',
    'away.length > AWAY_MAX',
    'away.length > 0',
  ]),
  mutant('a new leader forgets a member at once', 'a long time without a leader forgets nobody', [
    'silent-members.ts',
    'forget: 600',
    'forget: 0',
  ]),
  mutant(
    'a member is away beside a single voter',
    'of two members, a stopped member is never away',
    ['silent-members.ts', 'const VOTERS_MIN = 3', 'const VOTERS_MIN = 1'],
  ),
  mutant(
    'an upgrade waits for a member that is away',
    'an upgrade is finalized without the member that is away',
    ['create-parts.ts', '.filter((node) => !silent.isAway(node))', ''],
  ),
  mutant(
    'a member without a leader trusts its list of voters',
    'a member without a leader names all silent members, and counts no voters',
    ['isolation.ts', 'cluster.others()', 'cluster.otherVoters()'],
  ),
  mutant(
    'one of two voters stops with its vote',
    'of two voters, a stopping member hands its vote back',
    ['create-rollout.ts', 'cluster.voters().length === 2', 'false'],
  ),
  mutant('an election is a trouble', 'members that are cut off say so, and vote again afterwards', [
    'isolation.ts',
    '- atMs < LEADERLESS_MS',
    '- atMs < 1_000',
  ]),
  mutant(
    'to know a leader is a way to the log',
    'a member that hears the leader, but is not heard, says so',
    [
      'member-health.ts',
      '(this.contactOf(id).silentMs ?? Infinity) <= DOWN_TICKS * this.#tickMs',
      'true',
    ],
  ),
  mutant('a removed member ignores its refusal', FORGOTTEN, [
    'isolation.ts',
    'this.#isRefused || this.#hasAppliedRemoval()',
    'this.#hasAppliedRemoval()',
  ]),
  mutant(
    'a member is admitted again until its row is marked',
    'a member that asks to join just after its removal stays out',
    ['membership.ts', 'get(this.#modules.state().members, nodeId) !== undefined', 'false'],
  ),
];
