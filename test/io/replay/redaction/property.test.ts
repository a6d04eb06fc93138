/** `tocsin export --redact --from` on random histories: it succeeds, decides alike, and hides what it promises to hide. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { COMMAND_KINDS, type Command } from '../../../../src/commands/command.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { COMMANDS, Fold } from '../../../../src/io/replay/recording/fold.ts';
import { decodeBatch } from '../../../../src/log/codec.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import { entries, get } from '../../../../src/projections/fold/state/store/table.ts';
import type { Transition } from '../../../../src/projections/fold/state/transitions.ts';
import * as definitions from '../../../projections/definitions/histories.ts';
import * as outside from '../../../support/scenario-histories.ts';
import { Scenario } from '../../../support/scenario.ts';
import { SEED } from '../../../support/seed.ts';
import { thorough } from '../../../support/thorough.ts';
import { checkExport } from './checked-export.ts';
import { companyHistory } from './histories.ts';

const VERSIONS = [10, REDUCERS_MAX];

/** Exports the log from a random entry on. In half of the cases, a snapshot precedes that entry. */
async function checkRandomExport(scenario: Scenario, seed: number): Promise<void> {
  const whole = beforeRegrouping(scenario.log);
  const random = new SeededRandom(seed);
  const upTo = (most: number): number => Math.ceil(random.next() * most);
  const drawn = upTo(10) === 1 ? 1 : upTo(whole.length);
  const log = beforeBundlesWithoutHold(whole, drawn);
  const from = Math.min(drawn, log.length);
  const snapshotsAt = [[], [], [from - 1], [upTo(from - 1)]][upTo(4) - 1] ?? [];
  await checkExport({ log }, { from, snapshotsAt, keepsLabels: upTo(5) === 1 });
}

/**
 * Returns the log up to the first edit that splits or merges a group that owes a notification, or that merges tied
 * escalations. The order of names determines which group keeps that notification, and which escalation continues. The manual
 * lists these limits.
 */
function beforeRegrouping(log: Scenario['log']): Scenario['log'] {
  const fold = new Fold();
  const end = log.findIndex((data, i) => {
    const before = fold.state;
    const { after, transitions = [] } =
      fold.entry({ term: 1, index: i + 1, type: COMMANDS, data }) ?? {};
    if (!before || !after || before.config === after.config) return false;
    if (mergesTiedEscalations(transitions)) return true;
    const created = [...entries(after.groups)].filter(([key]) => !get(before.groups, key));
    return [...entries(before.groups)].some(([key, { alerts, owed }]) => {
      if (Object.keys(owed).length === 0 || get(after.groups, key)?.alerts.length) return false;
      return created.some(([, group]) => {
        const { length } = group.alerts.filter((each) => alerts.includes(each));
        return length > 0 && length < Math.max(alerts.length, group.alerts.length);
      });
    });
  });
  return end < 0 ? log : log.slice(0, end);
}

/**
 * Returns the whole log if a policy has `ack_hold` at the entry `from` or later. Otherwise, returns the log up to the first
 * notification that waits for a bundle, because pseudonyms then hide which machines are alike: see `redaction.ts`.
 */
function beforeBundlesWithoutHold(log: Scenario['log'], from: number): Scenario['log'] {
  const fold = new Fold();
  let end = log.length;
  for (const [i, data] of log.entries()) {
    const { after, transitions = [] } =
      fold.entry({ term: 1, index: i + 1, type: COMMANDS, data }) ?? {};
    const policies = after?.config?.command.config.escalations ?? [];
    if (i + 1 >= from && policies.some(({ ackHoldMs }) => ackHoldMs !== undefined)) return log;
    if (transitions.some((each) => each.kind === 'notification' && each.row.waitsUntil))
      end = Math.min(end, i);
  }
  return log.slice(0, end);
}

/** Whether two escalations move into one group, are equally far along, and differ in their recorded start or pause. */
function mergesTiedEscalations(transitions: readonly Transition[]): boolean {
  const moved = transitions.flatMap((each) => {
    if (each.kind !== 'escalationMoved') return [];
    const { nextAt, pause, round, startedAt, step } = each.escalation;
    const place = `${each.group} ${round} ${step} ${nextAt} ${pause !== undefined}`;
    return { place, times: `${startedAt} ${pause?.since}` };
  });
  return moved.some((a) => moved.some((b) => a.place === b.place && a.times !== b.times));
}

const SEEDS = Array.from({ length: thorough(50, 2) }, (_, i) => SEED + i);

test.for(SEEDS)('the history %i of a company', (seed) =>
  checkRandomExport(companyHistory(seed, VERSIONS[seed % 2] ?? 0), seed),
);

test.for(SEEDS)('the history %i of a company, with its real names', async (seed) => {
  const log = beforeRegrouping(companyHistory(seed, REDUCERS_MAX).log);
  await checkExport({ log }, { from: seed % 2 === 0 ? 1 : log.length >> 1, keepsNames: true });
});

test('the exported histories of the company have every kind of command', () => {
  const missing = new Set(COMMAND_KINDS);
  for (let seed = 1; seed <= 10 && missing.size > 0; seed++) {
    for (const entry of beforeRegrouping(companyHistory(seed, REDUCERS_MAX).log))
      for (const { kind } of decodeBatch(entry).commands) missing.delete(kind);
  }
  expect([...missing]).toEqual([]);
});

/**
 * Gives each `define` its own request id, as a node does. Also gives enough room, because otherwise names determine which
 * alerts are deferred. The manual lists that limit.
 */
function adapted(command: Command, request: string): Command {
  if (command.kind === 'define') return { ...command, request };
  return command.kind === 'room' ? { ...command, rows: 100_000 } : command;
}

function adaptedStep(step: definitions.Step, position: number): definitions.Step {
  if ('overtakes' in step) return { overtakes: adapted(step.overtakes, `${position}`) };
  if (!('entry' in step)) return step;
  return {
    entry: step.entry.map((draw, i) => (scenario) => adapted(draw(scenario), `${position}-${i}`)),
  };
}

/**
 * Whether an edit merges several firing or pending alerts into one successor. The fold visits these alerts in the order
 * of their hashes, and the successor takes its value and its first wait from the first alert. The manual lists that limit.
 */
function mergesAlerts({ log }: Scenario): boolean {
  const fold = new Fold();
  return log.some((data, i) => {
    const transitions =
      fold.entry({ term: 1, index: i + 1, type: COMMANDS, data })?.transitions ?? [];
    const replaced = transitions.flatMap((each) =>
      each.kind === 'resolved' && each.replacedBy ? [each.replacedBy] : [],
    );
    const cleared = transitions.filter(({ kind }) => kind === 'alertCleared');
    const successors = new Set(replaced.flat()).size;
    const sharesSuccessor = replaced.flat().length > successors;
    return (
      sharesSuccessor || (replaced.length > 0 && replaced.length + cleared.length > successors)
    );
  });
}

const version = fc.constantFrom(...VERSIONS);
const runs = { numRuns: thorough(30, 1), endOnFailure: true };

test('histories in which definitions change among faults', () =>
  fc.assert(
    fc.property(definitions.histories, version, fc.nat(), (steps, reducers, seed) => {
      const scenario = new Scenario({ config: definitions.FILE, reducers, skipsInvariants: true });
      definitions.play(scenario, steps.map(adaptedStep));
      fc.pre(!mergesAlerts(scenario));
      return checkRandomExport(scenario, seed);
    }),
    runs,
  ));

test('histories with crashes and races', () => {
  const { calm, ends, people, races, rules, trouble } = outside;
  const histories = outside.histories(calm, calm, people, ends, rules, trouble, races(calm));
  return fc.assert(
    fc.property(histories, version, fc.nat(), (actions, reducers, seed) =>
      checkRandomExport(outside.play(actions, reducers), seed),
    ),
    runs,
  );
});
