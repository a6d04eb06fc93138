/** Creates the parts that keep the state within its limits. */

import { readableCommands } from '../../../projections/readable-commands.ts';
import type { NodeParts, PartsContext } from '../parts.ts';
import { WaitingNames } from '../proposals/waiting-names.ts';
import { AlertRoom } from './alert-room.ts';
import { BreachRoom } from './breach-room.ts';
import { MemoryWatch, type MemberHeap } from './memory-watch.ts';
import { ReloadAdmission } from './reload-admission.ts';
import { SeriesExpiry } from './series-expiry.ts';
import { StateAdmission } from './state-admission.ts';

export function createAdmission(
  context: PartsContext,
  earlier: Pick<NodeParts, 'cluster' | 'logTime' | 'machine' | 'proposer' | 'queue'>,
): Pick<
  NodeParts,
  'waitingNames' | 'breachRoom' | 'reloads' | 'admission' | 'memory' | 'alertRoom' | 'seriesExpiry'
> {
  const { modules, parts, proposeOwn, state } = context;
  const { cluster, logTime, machine, proposer, queue } = earlier;
  const { clock } = modules;
  const waitingNames = new WaitingNames({
    seriesId: (series) => machine.seriesId(series),
    seriesGeneration: () => machine.seriesGeneration(),
    offer: (readings, lost, settled) => admission.enqueue(readings, lost, settled),
  });
  const heapBytes = async (): Promise<number | null> =>
    (await modules.vitals.measureHeap?.('now'))?.limitBytes ?? null;
  const breachRoom: BreachRoom = new BreachRoom({
    clock,
    state,
    watchers: (checks) => machine.watchers(checks),
    heapBytes,
    heapPercent: () => modules.vitals.heapPercent(),
    onFull: () => admission.breachesFillMemory(),
  });
  machine.onApplied(() => breachRoom.applied());
  const reloads = new ReloadAdmission({
    clock,
    state,
    heap: async (when) => (await modules.vitals.measureHeap?.(when)) ?? null,
    othersPercent: () => memory.othersPercent(),
    breaches: () => breachRoom.bytes(),
    propose: (commands) => proposer.propose(readableCommands(machine.state, commands)),
  });
  const admission: StateAdmission = new StateAdmission({
    queue,
    clock,
    state,
    time: () => logTime.time(machine.appliedAt),
    seriesId: (series) => machine.seriesId(series),
    memory: () => memory.pressure,
    takeBreachRoom: (names) => breachRoom.take(names),
    isCutting: () => parts().housekeeping.isCutting(),
    propose: (commands) => reloads.propose(commands),
    offer: (readings, lost) => waitingNames.offer(readings, lost),
    enqueue: (readings, lost, settled) => proposer.offer(readings, lost, settled),
    onRefused: (limit, count) => modules.observer.refused?.(limit, count),
  });
  const memory: MemoryWatch = new MemoryWatch({
    logger: modules.logger,
    own: () => modules.vitals.heapPercent(),
    others: () =>
      cluster.otherVoters().flatMap((node): readonly MemberHeap[] => {
        const heapPercent = parts().fitness.reportOf(node)?.heapPercent ?? null;
        return heapPercent === null ? [] : [{ name: cluster.nameOf(node), heapPercent }];
      }),
    voters: () => cluster.voters().length,
    onChange: () => {
      parts().fitness.reportToAll();
      admission.memoryChanged();
    },
  });
  const alertRoom = new AlertRoom({
    clock,
    logger: modules.logger,
    state,
    heapBytes,
    freePercent: () => {
      const worstPercent = breachRoom.worstPercent();
      return worstPercent === null ? null : memory.freePercent(worstPercent);
    },
    propose: proposeOwn,
  });
  const seriesExpiry = new SeriesExpiry({
    state,
    isLeading: () => parts().leadership.isLeading(),
    now: () => logTime.clock.now(),
    propose: proposeOwn,
  });
  return { waitingNames, breachRoom, reloads, admission, memory, alertRoom, seriesExpiry };
}
