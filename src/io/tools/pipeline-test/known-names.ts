/**
 * Fits a recorded test to its configuration. A reload during the incident may have added heartbeats, intakes, receivers
 * or schedules, and the file that `--config` names may lack any of them. A test that names them would be invalid.
 */

import type { Config } from '#commands/config/config.ts';
import { overridePeopleFields } from '#commands/on-call/overrides.ts';
import { directoryOf, isPersonIn } from '#fold/alerting/on-call/directory.ts';
import { isOverrideInEffect, remainingPeople } from '#fold/alerting/on-call/schedules/schedules.ts';
import { intakesIn } from '#state/config/intakes.ts';
import type { PipelineTest } from './pipeline-test.ts';
import { receiverNamesIn } from './read-tests.ts';

/** Leaves out the inputs that name something which `config` lacks. `omissions` has a sentence for each kind of them. */
export function withKnownNames(
  recorded: PipelineTest,
  config: Config,
): { readonly inputs: PipelineTest; readonly omissions: readonly string[] } {
  const heartbeats = new Set(config.heartbeats?.map(({ name }) => name));
  const intakes = intakesIn(config);
  const receivers = new Set(receiverNamesIn(config));
  const { policies, schedules } = directoryOf(config);
  const inputs = {
    ...recorded,
    pings: recorded.pings.filter(({ ping }) => heartbeats.has(ping.heartbeat)),
    intakes: recorded.intakes.filter(({ request }) => intakes.has(request.intake)),
    receivers: recorded.receivers.filter(({ name }) => receivers.has(name)),
    people: recorded.people.filter((each) => !('to' in each) || policies.has(each.to ?? '')),
    overrides: recorded.overrides.flatMap((each) => {
      const stored = overridePeopleFields(each.people);
      const isKnown =
        each.away === undefined ? schedules.has(each.schedule) : isPersonIn(config, each.away);
      if (!isKnown || !isOverrideInEffect(config, stored)) return [];
      return { ...each, people: remainingPeople(config, stored) };
    }),
  };
  const omissions = KINDS.filter(([key]) => inputs[key].length < recorded[key].length).map(
    ([, what, lacking]) => `${what} are left out if the configuration of the test lacks ${lacking}`,
  );
  return { inputs, omissions };
}

const KINDS = [
  ['pings', 'pings', 'their heartbeat'],
  ['intakes', 'events', 'their intake'],
  ['people', 'reassignments', 'their policy'],
  ['receivers', 'outages and delays', 'their channel'],
  ['overrides', 'overrides', 'their schedule or their person'],
] as const;
