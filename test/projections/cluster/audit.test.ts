/** The audit table: which actions it records, for how long, and which it does not record. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Actor } from '../../../src/commands/actor.ts';
import type { Command } from '../../../src/commands/command.ts';
import { LIMITS } from '../../../src/commands/limits.ts';
import type { SetSilence } from '../../../src/commands/notifications/silences.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { auditEvents, oldestAudited } from '../../../src/projections/fold/state/audit.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { pagesOf, stateFrom } from '../../../src/projections/fold/state/tables/snapshot-pages.ts';
import { commandsAt } from '../../support/old-versions.ts';
import { config } from '../../support/scenario-config.ts';

const NOON = 1_700_000_000_000;
const HOUR_MS = 3_600_000;
const ANN: Actor = { kind: 'user', name: 'ann' };
const TOKEN: Actor = { kind: 'token', name: 'deploy' };

/** A state that folds by a version, and what is appended to it, one command in each entry. */
function folded(version: number, ...commands: readonly Command[]): State {
  const projection = new Projection({ ...INITIAL_STATE, reducers: { version } });
  for (const [i, command] of commands.entries()) {
    projection.apply(i + 1, { at: NOON + i, commands: [command] });
  }
  return projection.state;
}

const all = (state: State) => auditEvents(state, { before: Infinity, limit: Infinity });

function silence(freshId: string, over: Partial<SetSilence> = {}): SetSilence {
  return {
    kind: 'silence',
    id: '',
    freshId,
    matchers: [{ name: 'team', op: '=', value: 'web' }],
    startsAt: NOON,
    endsAt: NOON + HOUR_MS,
    createdBy: 'bob',
    comment: '',
    annotations: [],
    actor: ANN,
    ...over,
  };
}

const apply: Command = {
  kind: 'config',
  origin: 'tocsin.yml',
  source: '',
  externalUrl: null,
  config: config(),
  actor: { kind: 'signal', name: 'SIGHUP' },
};

describe('an action', () => {
  it('is recorded with its authenticated actor, next to the creator that the client names', () => {
    const other = [{ name: 'team', op: '=', value: 'db' }] as const;
    const state = folded(
      REDUCERS_MAX,
      apply,
      silence('s1'),
      silence('s2', { id: 's1', endsAt: NOON + 2 * HOUR_MS, actor: TOKEN }),
      silence('s3', { id: 's1', matchers: other, createdBy: 'eve' }),
      { kind: 'expireSilence', id: 's3', actor: TOKEN },
      { kind: 'admin', action: 'removeMember', subject: 'node-2', detail: 'b', actor: ANN },
    );

    const shown = all(state).map(({ action, actor, createdBy, index, number, subject }) => {
      return [number, index, action, subject, actor?.name, createdBy];
    });
    expect(shown).toEqual([
      [6, 6, 'removeMember', 'node-2', 'ann', null],
      [5, 5, 'expireSilence', 's3', 'deploy', 'eve'],
      [4, 4, 'updateSilence', 's1', 'ann', 'eve'],
      [3, 3, 'updateSilence', 's1', 'deploy', 'bob'],
      [2, 2, 'createSilence', 's1', 'ann', 'bob'],
      [1, 1, 'applyConfig', 'tocsin.yml', 'SIGHUP', null],
    ]);
    expect(all(state)[2]?.detail).toBe('replaced by s3');
    expect(state.silences.size).toBe(2);
  });

  it('is not recorded where it had no effect: the silence was unknown, or had expired', () => {
    const state = folded(
      REDUCERS_MAX,
      silence('s1'),
      silence('s2', { id: 'nobody' }),
      { kind: 'expireSilence', id: 'nobody', actor: ANN },
      { kind: 'expireSilence', id: 's1', actor: ANN },
      { kind: 'expireSilence', id: 's1', actor: TOKEN },
    );
    expect(all(state).map(({ action, index }) => [index, action])).toEqual([
      [4, 'expireSilence'],
      [1, 'createSilence'],
    ]);
  });

  it('is recorded with an unknown actor where a command has no actor', () => {
    const { actor: _actor, ...anonymous } = silence('s1');
    expect(all(folded(REDUCERS_MAX, anonymous))).toMatchObject([{ actor: null, createdBy: 'bob' }]);
  });

  it('has a text of bounded length, whatever the client wrote', () => {
    const long = 'b'.repeat(LIMITS.auditText - 1);
    const [event] = all(
      folded(REDUCERS_MAX, silence('s1', { createdBy: `${long}\u{1f600} and more` })),
    );
    expect(event?.createdBy).toHaveLength(LIMITS.auditText);
    expect(event?.createdBy?.isWellFormed()).toBe(true);
  });

  it('is kept while it is among the newest of a limited number', () => {
    const projection = new Projection(folded(REDUCERS_MAX, silence('s1')));
    const request = { action: 'acceptClock', subject: 'node-1', detail: '', actor: ANN } as const;
    const count = LIMITS.auditEvents + 10;
    const commands: Command[] = Array.from({ length: 1_000 }, () => ({
      kind: 'admin',
      ...request,
    }));
    for (let done = 1, index = 2; done < count; index++) {
      const part = commands.slice(0, Math.min(commands.length, count - done));
      projection.apply(index, { at: NOON + index, commands: part });
      done += part.length;
    }
    const { state } = projection;
    expect(state.facts.audited).toBe(count);
    expect([...rowsOf(state.audit)]).toHaveLength(LIMITS.auditEvents);
    expect(oldestAudited(state)).toBe(11);
    expect(all(state).at(0)?.number).toBe(count);
    expect(all(state).at(-1)?.number).toBe(11);
  });

  it('is in snapshots', () => {
    const state = folded(REDUCERS_MAX, apply, silence('s1'), {
      kind: 'expireSilence',
      id: 's1',
      actor: ANN,
    });
    expect(stateFrom([...pagesOf(state)])).toEqual(state);
  });

  it('is listed in parts that show each event once, for any filter', async () => {
    const state = folded(REDUCERS_MAX, ...Array.from({ length: 40 }, (_, i) => silence(`s${i}`)));
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: 20 }), { minLength: 40 }), (limits) => {
        const seen: number[] = [];
        let before = Infinity;
        for (const limit of limits) {
          const events = auditEvents(state, { before, limit });
          seen.push(...events.map(({ number }) => number));
          before = events.at(-1)?.number ?? before;
        }
        expect(seen).toEqual(Array.from({ length: 40 }, (_, i) => 40 - i));
      }),
    );
  });
});

describe('before reducer version 3', () => {
  it.each([1, 2])('with version %i the fold is unchanged: it records nothing', (version) => {
    const commands = [apply, silence('s1'), silence('s2', { id: 's1', actor: TOKEN })];
    const state = folded(version, ...commands);
    const anonymous = commandsAt(version, commands);
    expect(state).toEqual(folded(version, ...anonymous));
    expect(all(state)).toEqual([]);
    expect('audited' in state.facts).toBe(false);
    expect([...pagesOf(state)].some(({ path }) => path.startsWith('audit'))).toBe(false);
  });

  it('actions from before the switch are not recorded after it', () => {
    const state = folded(
      2,
      silence('s1'),
      { kind: 'reducers', version: 3 },
      { kind: 'expireSilence', id: 's1', actor: TOKEN },
    );
    expect(all(state).map(({ action, index }) => [index, action])).toEqual([[3, 'expireSilence']]);
  });
});
