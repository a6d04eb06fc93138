/** Finds the troubles that the replicated state shows. The leader does so, and `tocsin test` if a test expects a trouble. */

import { CLUSTER, type ReportTroubles } from '#commands/cluster/troubles.ts';
import { labelValue } from '#commands/labels.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { alertCounts } from '#fold/sources/conditions/check-census.ts';
import { monitorKey } from '#fold/sources/troubles/heard-sources.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { NodeStatusAnswer } from '../../api/status.ts';
import { channelFindings } from './channels.ts';
import { CheckWatch } from './checks.ts';
import type { Finding, Scene } from './finding.ts';
import { onCallFindings } from './on-call.ts';
import { lastResorts, unreachedAlerts } from './reach.ts';
import { endsByEdit } from './recoveries.ts';
import { TroubleReports, troubleRows } from './reports.ts';
import {
  failingMonitors,
  failingRuleFindings,
  intakeFindings,
  lostStreams,
  lostWatchdogs,
  silentSenders,
} from './sources.ts';

/** The leader looks for troubles this often, and so does each member. */
export const LOOK_EVERY_MS = 15_000;

type Finder = (scene: Scene, checks: CheckWatch) => Interruptible<readonly Finding[]>;

/**
 * Says which finder reports each field of `attention` in the status. So the build fails if the status gains a field that
 * would reach nobody. Null marks a field that each member reports by itself.
 */
const FINDER_OF_FIELD = {
  troubles: null,
  failedReloads: null,
  unknownIntakeKeys: null,
  reachingNobody: unreachedAlerts,
  unstaffedPolicies: unreachedAlerts,
  failingIntegrations: channelFindings,
  unreachable: channelFindings,
  downConnections: channelFindings,
  expiredAlerts: silentSenders,
  fullIntakes: intakeFindings,
  refusingIntakes: intakeFindings,
  unmatchedChecks: readingFindings,
  unknownChecks: readingFindings,
  failingMonitors: readingFindings,
  failingRules: readingFindings,
} satisfies Record<keyof NonNullable<NodeStatusAnswer['attention']>, Finder | null>;

const FINDERS: readonly Finder[] = [
  lostWatchdogs,
  ...new Set(Object.values(FINDER_OF_FIELD).filter((each) => each !== null)),
  onCallFindings,
];

/** A stream or a monitor that fails covers the checks and the rules that lack its data. */
function* readingFindings(scene: Scene, checks: CheckWatch): Interruptible<readonly Finding[]> {
  const { config, state } = scene;
  const streams = lostStreams(scene);
  const monitors = yield* failingMonitors(scene);
  const isBlind =
    streams.length > 0 ||
    config.monitors.some(
      ({ name, type }) =>
        type === 'graphite' &&
        (get(state.polls, name)?.failures.length ?? 0) > 0 &&
        !('isForgotten' in (get(state.heardSources, monitorKey(name)) ?? {})),
    );
  return [
    ...streams,
    ...monitors,
    ...(yield* failingRuleFindings(scene, monitors)),
    ...(yield* checks.findings(scene, isBlind)),
  ];
}

/** One leader's watch over the cluster. It remembers only how long findings have lasted, so a new leader makes a new watch. */
export class ClusterWatch {
  readonly #checks = new CheckWatch();
  readonly #reports = new TroubleReports(CLUSTER, (state, alert) =>
    endsByEdit(state, alert, this.#checks),
  );

  /** Returns the command to append, or null. `more` has the findings that the leader knows from outside the state. */
  *look(
    at: StateAtTime<State>,
    more: readonly Finding[] = [],
  ): Interruptible<ReportTroubles | null> {
    const { now, state } = at;
    const raised = new Set(
      troubleRows(state).map(
        ([, { labels }]) => `${labelValue(labels, 'kind')} ${labelValue(labels, 'subject')}`,
      ),
    );
    const scene: Scene = {
      ...at,
      config: configOf(state).command.config,
      alertTally: yield* alertCounts(state),
      isRaised: (kind, subject) => raised.has(`${kind} ${subject}`),
    };
    const findings = [...more];
    for (const find of FINDERS) findings.push(...(yield* find(scene, this.#checks)));
    return this.#reports.next(state, now, findings, {
      lastResorts: yield* lastResorts(scene),
      checks: yield* this.#checks.unrecordedPasts(scene),
    });
  }
}
