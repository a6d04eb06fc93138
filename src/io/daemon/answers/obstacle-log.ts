/** Logs each channel that can no longer be reached, and the end of its obstacle. Every member logs the same lines. */

import { runInSlices } from '#base/lib/long-work.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Logger } from '#base/ports/system.ts';
import { unreachableIn } from '#service/queries/notifications/unreachable.ts';
import type { State } from '#state/state.ts';

/** The most lines of each kind for one change. A revoked token can affect every person at once. */
const LINES_MAX = 100;

/** Returns a function that stops the logging. */
export function logObstacles(
  node: Pick<NodeHandle, 'onApplied' | 'ready' | 'view'>,
  logger: Logger,
): () => void {
  let seen: Pick<State, 'config' | 'obstacles'> | undefined;
  /** The fields of the lines that were logged for the present obstacles, by channel and obstacle. */
  let logged = new Map<string, Readonly<Record<string, unknown>>>();
  let isRunning = false;

  const logChanges = async (state: State): Promise<void> => {
    const present: typeof logged = new Map();
    let count = 0;
    for (const { channels, isPerson, name, otherChannels } of await runInSlices(
      unreachableIn(state),
    )) {
      for (const { fix, integration, obstacle, problem } of channels) {
        const key = `${obstacle} ${integration}`;
        const fields = { [isPerson ? 'person' : 'receiver']: name, integration, obstacle };
        present.set(key, fields);
        if (!logged.has(key) && count++ < LINES_MAX)
          logger.warn('channel cannot be reached', { ...fields, problem, fix, otherChannels });
      }
    }
    const gone = [...logged].filter(([key]) => !present.has(key));
    for (const [, fields] of gone.slice(0, LINES_MAX))
      logger.info('obstacle of a channel has gone', fields);
    logged = present;
  };
  const look = (): void => {
    const { state } = node.view();
    const { config, obstacles } = state;
    if (isRunning || obstacles.size + logged.size === 0) return;
    // A member that is catching up would log obstacles that ended long ago.
    if ((seen?.obstacles === obstacles && seen.config === config) || !node.ready()) return;
    [seen, isRunning] = [{ config, obstacles }, true];
    void logChanges(state).finally(() => {
      isRunning = false;
      look();
    });
  };
  return node.onApplied(look);
}
