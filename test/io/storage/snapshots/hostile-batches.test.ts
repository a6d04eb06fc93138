/**
 * An entry that makes a reducer throw ends every member at each start. What passes `requireFoldable` must
 * therefore fold on every state that there is: those of earlier builds, too.
 */

import path from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import type { Batch, Command } from '../../../../src/commands/command.ts';
import { MalformedCommand } from '../../../../src/commands/schema.ts';
import { requireFoldable } from '../../../../src/io/daemon/node/proposals/foldable.ts';
import { Projection } from '../../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX, THIS_BUILD } from '../../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { batches } from '../../../commands/arbitraries.ts';
import { config, receiver } from '../../../support/scenario-config.ts';
import { thorough } from '../../../support/thorough.ts';
import { crashImage, openStore, removeTemporaryFolders } from './store.ts';

const GOLDENS = path.resolve(import.meta.dirname, '../../../../snapshots/golden');
/** After everything in the stores. */
const NOW = Date.parse('2030-01-01T00:00:00Z');

afterAll(removeTemporaryFolders);

async function stateOf(golden: string): Promise<State> {
  if (golden === 'nothing') return INITIAL_STATE;
  const store = await openStore(crashImage(path.join(GOLDENS, golden, 'store')));
  const { state } = await store.load();
  await store.close();
  return state;
}

/** The same command about something that is there, so that it is not just ignored. */
function aimed(command: Command, state: State, pick: number): Command {
  const groups = [...entries(state.groups)];
  const notifications = [...entries(state.notifications)];
  const silences = [...entries(state.silences)];
  const [group, row] = groups[pick % groups.length] ?? [];
  const [notification, owed] = notifications[pick % notifications.length] ?? [];
  const [silence] = silences[pick % silences.length] ?? [];
  switch (command.kind) {
    case 'flush':
      return group === undefined || row === undefined
        ? command
        : { ...command, group, tick: row.nextFlush };
    case 'attempt':
      return notification === undefined || owed === undefined
        ? command
        : { ...command, notification, try: owed.tries + 1 };
    case 'outcome':
      return notification === undefined || owed === undefined
        ? command
        : { ...command, notification, try: owed.tries };
    case 'silence':
    case 'expireSilence':
      return silence === undefined ? command : { ...command, id: silence };
    default:
      return command;
  }
}

/** What a node would propose of a batch. */
function accepted(batch: Batch): readonly Command[] {
  return batch.commands.filter((command) => {
    try {
      requireFoldable([command], THIS_BUILD);
      return true;
    } catch (error) {
      if (error instanceof MalformedCommand) return false;
      throw error;
    }
  });
}

describe.each([
  ['nothing', [1, REDUCERS_MAX]],
  ['v1', thorough([1, 4, REDUCERS_MAX], [1])],
  ['v2', thorough([1, 4, REDUCERS_MAX], [4])],
  ['v2-fold-3', thorough([1, 4, REDUCERS_MAX], [REDUCERS_MAX])],
  ['v2-fold-7', [REDUCERS_MAX]],
  ['v2-fold-8', [8, REDUCERS_MAX]],
])('the state of %s', (golden, versions) => {
  it.each(versions)('by version %i folds every batch that is accepted', async (version) => {
    const start = { ...(await stateOf(golden)), reducers: { version } };
    const steps = fc.array(fc.tuple(batches, fc.nat(1_000), fc.nat(10_000_000)), { maxLength: 12 });
    await fc.assert(
      fc.property(steps, (history) => {
        const projection = new Projection(start);
        let at = NOW;
        for (const [i, [batch, pick, laterMs]] of history.entries()) {
          at += laterMs;
          const commands = accepted(batch).map((each) => aimed(each, projection.state, pick));
          expect(() => projection.apply(1_000_000 + i, { at, commands })).not.toThrow();
        }
      }),
      { numRuns: thorough(60, 15) },
    );
  });
});

it.each(['twilio', 'pushover', 'slack', '__proto__'])(
  'folds an edit of a person whose %s integration has settings that are no JSON object',
  (type) => {
    for (const settings of ['', 'null', '7', '{"interactive":true']) {
      const projection = new Projection({ ...INITIAL_STATE, reducers: { version: REDUCERS_MAX } });
      for (const [i, name] of ['ana', 'anna'].entries()) {
        const integrations = [{ type, position: 0, sendResolved: false, settings }];
        const model = config({
          receivers: [receiver('team'), { name, isPerson: true, integrations }],
          escalations: [{ name: 'ops', steps: [{ notify: [name], waitMs: 60_000 }] }],
        });
        const commands = [
          { kind: 'config', origin: '', source: '', externalUrl: null, config: model },
        ] as const;
        projection.apply(i + 1, { at: NOW, commands: accepted({ at: NOW, commands }) });
        expect(projection.state.config?.command.config).toEqual(model);
      }
    }
  },
);
