/** People who read their shift notices on a phone, and the notices of the kind `changed` that they have got. */

import type { Config, Receiver } from '../../../src/commands/config/config.ts';
import type { OnCallSchedule } from '../../../src/commands/on-call/schedules.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { config, receiver } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

/** Returns a person with ntfy. A reload recognizes a renamed person by the topic. */
export function withPhone(name: string, topic = name): Receiver {
  const settings = JSON.stringify({ topic });
  const integrations = [{ type: 'ntfy', position: 0, sendResolved: true, settings }];
  return { name, integrations, isPerson: true, shiftNoticeMs: 60_000 };
}

export function company(people: readonly Receiver[], schedules: readonly OnCallSchedule[]): Config {
  return config({ receivers: [receiver('team'), ...people], schedules });
}

export function scenarioWithPhones(model: Config, reducers?: number): Scenario {
  const integrationTypes = ['webhook', 'ntfy'];
  return new Scenario({ config: model, integrationTypes, ...(reducers && { reducers }) });
}

/** Returns the shift notices from the `first` message on, except the reminders. */
export function noticesOf(scenario: Scenario, first = 0) {
  return scenario.notifications.slice(first).flatMap(({ id }) => {
    const row = get(scenario.state.notifications, id);
    const { person = '', schedule, shift } = row?.onCall ?? {};
    if (row === undefined || shift === undefined || shift.kind === 'upcoming') return [];
    return { at: row.decidedAt, channel: row.integration, person, schedule, shift };
  });
}
