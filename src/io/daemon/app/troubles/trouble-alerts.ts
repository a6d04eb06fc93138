/** Reports the troubles of this member to the log, and on the leader also the troubles of the cluster. The fold raises their alerts. */

import { runInSlices } from '#base/lib/long-work.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { CLUSTER, type ReportTroubles } from '#commands/cluster/troubles.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { ClusterWatch, LOOK_EVERY_MS } from '#service/queries/troubles/cluster-watch.ts';
import { lastResorts } from '#service/queries/troubles/reach.ts';
import { TroubleReports, troubleRows } from '#service/queries/troubles/reports.ts';
import { raisesTroubles } from '#state/config/trouble-alerts.ts';
import { localTimeOf } from '../../http/modules.ts';
import { aloneFinding, TELLS_AFTER_MS } from './majority-findings.ts';
import { leaderFindings, memberFindings, type StatusModules } from './status-findings.ts';

/** In a very large state, the pause is this many times as long as the last look, but at most `PAUSE_MS_MAX`. */
const PAUSE_FACTOR = 200;
const PAUSE_MS_MAX = 120_000;

const ALONE = '(alone)';

export interface TroubleAlertModules extends StatusModules {
  readonly localTimeIn: LocalTimeIn;
  readonly accessWarnings: () => readonly string[];
}

export class TroubleAlerts {
  readonly #modules: TroubleAlertModules;
  #own: TroubleReports | undefined;
  #watch: { readonly term: number; readonly cluster: ClusterWatch } | undefined;

  constructor(modules: TroubleAlertModules) {
    this.#modules = modules;
  }

  /** Looks for troubles again and again. Returns a function that stops that. */
  start(clock: Pick<Clock, 'after' | 'monotonicMs'>, logger: Logger): () => void {
    let isStopped = false;
    const run = async (): Promise<void> => {
      const startMs = clock.monotonicMs();
      let lookedMs = 0;
      try {
        await this.#tellIfAlone();
        const commands = await this.look();
        lookedMs = clock.monotonicMs() - startMs;
        // A proposal that fails needs no retry, because the next look finds the same difference from the state.
        if (commands.length > 0 && !isStopped) await this.#modules.node.propose(commands);
      } catch (error) {
        logger.error('looking for troubles failed', { error: String(error) });
      }
      const pauseMs = Math.min(Math.max(LOOK_EVERY_MS, PAUSE_FACTOR * lookedMs), PAUSE_MS_MAX);
      if (!isStopped) cancel = clock.after(pauseMs, () => void run());
    };
    let cancel = clock.after(LOOK_EVERY_MS, () => void run());
    return () => {
      isStopped = true;
      cancel();
    };
  }

  /** Raises the trouble of a member that has been alone for long. The alert is only in the member's copy of the state. */
  async #tellIfAlone(): Promise<void> {
    const { node } = this.#modules;
    const copy = node.pagingCopy?.() ?? null;
    if (copy === null) return;
    const { state } = copy.view();
    const { at: now, offsetMs } = node.time();
    const { name } = node.status();
    if (now - copy.aloneSince < TELLS_AFTER_MS || !raisesTroubles(state)) return;
    const at = { state, now, localTimeIn: localTimeOf(this.#modules) };
    // The reporter is not the member itself, whose other troubles would end with this command.
    const command = new TroubleReports(ALONE).next(
      state,
      now,
      [aloneFinding(name, copy.aloneSince + offsetMs)],
      {
        lastResorts: await runInSlices(lastResorts(at)),
      },
    );
    if (command !== null) await copy.propose([command]);
  }

  /** Returns the commands that make the state agree with the present troubles. */
  async look(): Promise<readonly ReportTroubles[]> {
    const modules = this.#modules;
    const { node } = modules;
    if (!node.ready()) return [];
    const { state } = node.view();
    const { at: now } = node.time();
    const { members, name, term } = node.status();
    const isOn = raisesTroubles(state);
    const own = isOn
      ? (this.#own ??= new TroubleReports(name)).next(state, now, memberFindings(modules))
      : null;
    if (!node.isServing()) return own === null ? [] : [own];
    // A member that is away or removed cannot say that its troubles have ended.
    const present = [CLUSTER, ...members.flatMap((each) => (each.away ? [] : each.name))];
    const reporters = new Set(troubleRows(state).flatMap(([, row]) => row.reporters));
    const ends = [...reporters]
      .filter((reporter) => !isOn || !present.includes(reporter))
      .map((reporter): ReportTroubles => ({
        kind: 'troubles',
        reporter,
        troubles: [],
        lastResorts: [],
        endCause: isOn ? 'expired' : 'check changed',
      }));
    if (!isOn) return ends;
    if (this.#watch?.term !== term) this.#watch = { term, cluster: new ClusterWatch() };
    const at = { state, now, localTimeIn: localTimeOf(modules) };
    const ofCluster = await runInSlices(
      this.#watch.cluster.look(at, leaderFindings(modules, modules.accessWarnings())),
    );
    // A leader that was deposed meanwhile must not overwrite the findings of its successor.
    return [own, ...(node.isServing() ? [ofCluster, ...ends] : [])].filter((each) => each !== null);
  }
}
