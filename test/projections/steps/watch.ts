/** Feeds checks that are written as in the file, and shows the first of them as the API and `explain` do. */

import type { CheckStatus } from '../../../src/io/service/api/definitions.ts';
import type { EvaluationAnswer } from '../../../src/io/service/api/evaluations.ts';
import { checkStatuses } from '../../../src/io/service/queries/checks/check-status.ts';
import { instancesOfCheck } from '../../../src/io/service/queries/checks/instances.ts';
import {
  checksNamed,
  type AnyCheck,
} from '../../../src/projections/fold/sources/conditions/check-census.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { BASE, configOf } from '../../io/config/reading.ts';
import { Scenario } from '../../support/scenario.ts';

export class Watch {
  readonly scenario: Scenario;
  #rounds = 0;

  /** Each item of `checks` has the keys of one check, except its name. */
  constructor(checks: readonly string[], reducers?: number) {
    this.scenario = new Scenario({ config: null, ...(reducers && { reducers }) });
    this.reload(checks);
  }

  reload(checks: readonly string[]): this {
    const items = checks.map((keys, i) => `{name: C${i}, ${keys}}`);
    const config = configOf(`${BASE}checks: [${items.join(', ')}]`);
    this.scenario.append({ kind: 'config', origin: 'test', source: '', externalUrl: null, config });
    return this;
  }

  /** Sends `count` rounds of points, each after `interval` seconds. `valuesOf` gets the number of the round. */
  live(count: number, interval: number, valuesOf: (round: number) => Record<string, number>): this {
    const { scenario } = this;
    for (let i = 0; i < count; i++) {
      scenario.until(scenario.now + 1_000 * interval);
      const values = Object.entries(valuesOf(this.#rounds++));
      scenario.points(values.map(([series, value]) => [series, value, scenario.now]));
    }
    return this;
  }

  get #check(): AnyCheck {
    return checksNamed(this.scenario.state, 'C0')[0] as AnyCheck;
  }

  get status(): CheckStatus {
    const { now, state } = this.scenario;
    return runToCompletion(runToCompletion(checkStatuses(state, now))(this.#check));
  }

  get instance(): EvaluationAnswer {
    const { now, state } = this.scenario;
    const query = { text: '', offset: 0, countMax: 1 };
    return runToCompletion(instancesOfCheck(state, this.#check, query, now))
      .items[0] as EvaluationAnswer;
  }

  get explanation(): string {
    return this.instance.text;
  }

  get events(): readonly string[] {
    return this.scenario.timeline('firing', 'resolved').map((line) => line.split(' ')[1] ?? '');
  }
}
