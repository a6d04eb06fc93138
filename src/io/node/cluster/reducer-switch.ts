/** The leader's switch of the cluster to a newer reducer version. */

import type { Command } from '../../../commands/command.ts';
import type { Build } from '../../../projections/reducers.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { members } from '../../../raft/confchange.ts';
import type { RaftStatus } from '../../../raft/types.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { Logger } from '../../ports/system.ts';

interface SwitchModules {
  readonly logger: Logger;
  readonly state: () => State;
  readonly raft: () => RaftStatus;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

/** Switches the reducer version once all members have a newer one. */
export function switchReducers(build: Build, modules: SwitchModules): Promise<unknown> | null {
  const { logger, propose, raft, state } = modules;
  const { members: table, reducers } = state();
  const runnable = members(raft().config.confState).map(
    (node) => get(table, node)?.reducersMax ?? reducers.version,
  );
  const version = Math.min(build.reducersWanted, ...runnable);
  if (version <= reducers.version) return null;
  logger.info('reducer version changed', { version, before: reducers.version });
  return propose([{ kind: 'reducers', version }]);
}
