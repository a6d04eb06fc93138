/** Creates the parts that keep the state within its limits. */

import { readableCommands } from '#decisions/readable-commands.ts';
import { namesInBreach } from '#views/conditions/first-readings.ts';
import type { NodeParts, PartsContext } from '../parts.ts';
import { Pushes } from '../proposals/pushes.ts';
import { WaitingNames } from '../proposals/waiting-names.ts';
import { Admission } from './admission.ts';
import { AlertCapacity } from './alert-capacity.ts';
import { BreachCounter } from './breach-counter.ts';
import { noMemoryFor, type AdmissionContext } from './context.ts';
import { MemoryBudget } from './memory-budget.ts';
import type { MemberHeap } from './memory-pressure.ts';
import { NO_MEMORY_FOR_BREACHES, refuseQueuedNames, reservingOffer } from './new-series.ts';
import { SeriesExpiry } from './series-expiry.ts';

export function createAdmission(
  context: PartsContext,
  earlier: Pick<NodeParts, 'cluster' | 'logTime' | 'machine' | 'proposer' | 'queue'>,
): Pick<
  NodeParts,
  'budget' | 'waitingNames' | 'rememberedEnds' | 'admission' | 'alertCapacity' | 'seriesExpiry'
> {
  const { modules, parts, proposeOwn, state } = context;
  const { cluster, logTime, machine, proposer, queue } = earlier;
  const { clock, logger, observer, vitals } = modules;
  const budget: MemoryBudget = new MemoryBudget({
    logger,
    vitals,
    state,
    breaches: new BreachCounter({ clock, state, watchers: (checks) => machine.watchers(checks) }),
    peers: () =>
      cluster.otherVoters().flatMap((node): readonly MemberHeap[] => {
        const heapPercent = parts().fitness.reportOf(node)?.heapPercent ?? null;
        return heapPercent === null ? [] : [{ name: cluster.nameOf(node), heapPercent }];
      }),
    voters: () => cluster.voters().length,
    onPressureChange: (pressure) => {
      parts().fitness.reportToAll();
      if (pressure !== 'ample') refuseQueuedNames(queue, noMemoryFor('series'), shared);
    },
    onOverdrawn: () => refuseQueuedNames(queue, NO_MEMORY_FOR_BREACHES, shared),
  });
  machine.onApplied(() => budget.applied());
  const shared: AdmissionContext = {
    clock,
    budget,
    state,
    time: () => logTime.time(machine.appliedAt),
    seriesId: (name) => machine.seriesId(name),
    refusalOfFile: context.options.configuration.refusalOf,
    onRefused: (limit, count) => observer.refused?.(limit, count),
  };
  const waitingNames = new WaitingNames({
    seriesId: shared.seriesId,
    seriesGeneration: () => machine.seriesGeneration(),
    offer: reservingOffer(proposer, shared),
    namesInBreach: (readings) => namesInBreach(state(), readings),
    prioritize: (readings) => queue.prioritize(readings),
  });
  const pushes = new Pushes({
    onApplied: (listener) => void machine.onApplied(listener),
    view: () => machine.view(),
    now: () => ({ at: shared.time().at, offsetMs: logTime.clientOffsetMs() }),
    leaderNow: () => logTime.clock.leaderNow(),
    readIndex: () => parts().readIndex.ask(clock),
    isLeading: () => parts().leadership.isLeading(),
    isReady: () => parts().leadership.leader !== null && parts().leadership.isReady(),
    clock,
    propose: (commands) => proposer.propose(commands),
    onRemembered: (count) => observer.remembered?.(count),
  });
  const rememberedEnds = pushes.remembered;
  machine.onFolded((entry, after) => rememberedEnds.folded(entry, after));
  const admission = new Admission(shared, {
    isPruning: () => parts().housekeeping.isPruning(),
    isDiskFull: () => parts().housekeeping.reserve.isFull(),
    onNoRoom: () => parts().housekeeping.reserve.readingsRejected(),
    append: (commands) => {
      if (commands.length === 1 && commands[0]?.kind === 'alerts') return pushes.push(commands[0]);
      const readable = readableCommands(machine.state, commands);
      return waitingNames.propose(readable, () => proposer.propose(readable));
    },
    offer: (readings, lost) => waitingNames.offer(readings, lost),
  });
  const alertCapacity = new AlertCapacity({ clock, logger, budget, state, propose: proposeOwn });
  const seriesExpiry = new SeriesExpiry({
    state,
    isLeading: () => parts().leadership.isLeading(),
    now: () => logTime.clock.now(),
    propose: proposeOwn,
  });
  return { budget, waitingNames, rememberedEnds, admission, alertCapacity, seriesExpiry };
}
