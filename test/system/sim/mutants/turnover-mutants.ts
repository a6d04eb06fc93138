/** Bugs in the rules by which the membership looks after itself. Each names the scenario that catches it. */

import { firstSeedOf, type ScenarioName } from '../turnover.ts';
import type { Mutant } from './mutants.ts';

function mutant(
  name: string,
  scenario: ScenarioName,
  [file, was, becomes]: readonly [file: string, was: string, becomes: string],
): Mutant {
  const edits = [{ file: `src/io/daemon/node/cluster/${file}`, was, becomes }];
  return { name, attack: 'turnover', firstSeed: firstSeedOf(scenario), edits };
}

export const TURNOVER_MUTANTS: readonly Mutant[] = [
  mutant(
    'a successor replaces nobody',
    'two of five die, and two new names replace them after a minute',
    ['replaced.ts', 'if (hasList) return null;', 'return null;'],
  ),
  mutant(
    'a successor does not wait for a minute of silence',
    'two of five die, and two new names replace them after a minute',
    ['replaced.ts', 'const DEAD_MS = 60_000', 'const DEAD_MS = 30_000'],
  ),
  mutant('a successor counts twice', 'a successor counts once, also for the next leader', [
    'replaced.ts',
    'if (removed) changes.push({ at: removedAt, by: -1 });',
    '',
  ]),
  mutant(
    'a new leader forgets a silence that it has not heard begin',
    'successors that lead in turns remove their predecessors',
    ['member-health.ts', ', this.#reportedHeardAtMs(node)', ''],
  ),
  mutant(
    'a successor is ready while the next stop would cost the majority',
    'each old machine is stopped as soon as the last new machine is ready',
    ['readiness.ts', 'const SUCCESSOR_WAIT_MS = 90_000', 'const SUCCESSOR_WAIT_MS = 0'],
  ),
  mutant('a dead successor counts', 'a successor that has died replaces nobody', [
    'replaced.ts',
    'config.voters.includes(node) && silentTicks(node) < SILENT_TICKS',
    'config.voters.includes(node)',
  ]),
  mutant('an early successor waits for only a minute', 'a reboot after growing removes nobody', [
    'replaced.ts',
    'deadMs: 600_000',
    'deadMs: 60_000',
  ]),
  mutant(
    'an early successor does not count',
    'two new machines start just before two old machines stop',
    ['replaced.ts', 'aheadMs: 600_000', 'aheadMs: 0'],
  ),
  mutant(
    'every member that ever joined is a successor',
    'members that joined long before a silence replace nobody',
    ['replaced.ts', 'aheadMs: 600_000', 'aheadMs: Infinity'],
  ),
  mutant(
    'one of two voters stops with its vote',
    'of two voters, a stopping member hands its vote back',
    ['create-rollout.ts', 'cluster.voters().length === 2', 'false'],
  ),
  mutant('a successor may leave two voters', 'a silent member stays until three voters remain', [
    'replaced.ts',
    'const VOTERS_MIN = 3',
    'const VOTERS_MIN = 2',
  ]),
  mutant(
    'an even number of voters keeps a dead voter',
    'of an even number of voters, a silent voter is removed without a successor',
    ['replaced.ts', ' ?? replacedByParity(roster)', ''],
  ),
  mutant('an election is a trouble', 'members that are cut off say so, and keep their votes', [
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
  mutant(
    'a removed member ignores its refusal',
    'members that were replaced while they were cut off stay out, and say so',
    ['isolation.ts', 'this.#isRefused || this.#hasAppliedRemoval()', 'this.#hasAppliedRemoval()'],
  ),
  mutant(
    'a member is admitted again until its row is marked',
    'a member that asks to join just after its removal stays out',
    ['membership.ts', 'get(this.#modules.state().members, nodeId) !== undefined', 'false'],
  ),
];
