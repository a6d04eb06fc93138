/** Looks for troubles in virtual time, as a leader does, but only for a test that names `TocsinTrouble` in an expectation. */

import { TROUBLE_ALERT_NAME, type ReportTroubles } from '#commands/cluster/troubles.ts';
import { labelValue } from '#commands/labels.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { ClusterWatch, LOOK_EVERY_MS } from '#service/queries/troubles/cluster-watch.ts';
import { raisesTroubles } from '#state/config/trouble-alerts.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import type { PipelineTest } from './pipeline-test.ts';

/** A test that lasts for more than a week looks less often than a leader does, so that it still runs in seconds. */
const LOOKS_MAX = 40_320;

export class ExpectedTroubles {
  /** The log time of the next look. It is infinite for a test that expects no trouble. */
  nextAt: number;
  readonly #everyMs: number;
  readonly #watch = new ClusterWatch();

  constructor(test: PipelineTest) {
    this.#everyMs = Math.max(LOOK_EVERY_MS, Math.ceil(test.endMs / LOOKS_MAX));
    this.nextAt = expectsTrouble(test) ? test.startAt + this.#everyMs : Infinity;
  }

  /** Returns the command that the look at `nextAt` appends, or null. */
  take(at: StateAtTime<State>): ReportTroubles | null {
    this.nextAt += this.#everyMs;
    return raisesTroubles(at.state) ? runToCompletion(this.#watch.look(at)) : null;
  }
}

/** A recorded test has the troubles of its incident as pushed alerts, and must not raise them a second time. */
function expectsTrouble({ alerts, expect }: PipelineTest): boolean {
  if (alerts.some(({ labels }) => labelValue(labels, 'alertname') === TROUBLE_ALERT_NAME))
    return false;
  return [...expect.pages, ...expect.none]
    .flatMap(({ firing, resolved }) => [firing, resolved])
    .concat(expect.withheld.map((each) => each.alerts))
    .some((patterns) => patterns?.some(({ text }) => text.includes(TROUBLE_ALERT_NAME)));
}
