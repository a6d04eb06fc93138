/**
 * Checks the laws of urgency at each attempt. All routes must have the same receiver and the first policy, and no reload
 * may change an urgency.
 */

import { integrationKey, type Config } from '../../../../src/commands/config/config.ts';
import { COVERED } from '../../../../src/commands/notifications/decisions.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import { isUrgent } from '../../../../src/io/connectors/notify/urgency.ts';
import { obstacleKeysOf } from '../../../../src/projections/fold/alerting/notifications/obstacles.ts';
import { recipientOf } from '../../../../src/projections/fold/alerting/on-call/directory.ts';
import type { Notification } from '../../../../src/projections/fold/state/state.ts';
import { LawBroken } from '../checker.ts';

const LOW_IS_QUIET = 'a policy of low urgency sends only quiet messages';
const NEWS_IS_QUIET = 'a held alert and a take-over are announced quietly';
const PAGE_IS_URGENT = 'a step of high urgency and the first notification of a route are urgent';
const OWN_URGENCY =
  'an integration with an urgency serves only policies of that urgency, unless all quiet channels of its person have failed';

export class UrgencyLaws {
  #config: Config;
  /** The integrations that have ever failed an attempt. */
  readonly #failed = new Set<string>();
  /** The row keys of all obstacles that have ever appeared. */
  readonly #obstacles = new Set<string | undefined>();
  readonly #count: (condition: string) => void;

  constructor(config: Config, count: (condition: string) => void) {
    this.#config = config;
    this.#count = count;
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ transitions }: AppliedEntry): void {
    for (const transition of transitions) {
      if (transition.kind === 'config') this.#config = transition.config;
      else if (transition.kind === 'notification' && transition.row.status === 'trying')
        this.#onAttempt(transition.id, transition.row);
      else if (transition.kind === 'notification') {
        const { result = 'delivered' } = transition.outcome ?? {};
        if (result !== 'delivered') this.#failed.add(transition.row.integration);
      } else if (transition.kind === 'obstacle') {
        const { integration } = recipientOf(this.#config, transition.integration) ?? {};
        this.#obstacles.add(integration && obstacleKeysOf(integration).get(transition.obstacle));
      }
    }
  }

  /** Whether a person has channels for quiet messages, and each of them has failed or has had an obstacle. */
  #haveQuietChannelsFailed(person: string): boolean {
    const { integrations = [] } = this.#config.receivers.find(({ name }) => name === person) ?? {};
    const quiet = integrations.filter(
      (each) => each.urgency !== 'high' && each.afterMs === undefined,
    );
    return (
      quiet.length > 0 &&
      quiet.every(
        (each) =>
          this.#failed.has(integrationKey(person, each)) ||
          [...obstacleKeysOf(each).values()].some((key) => this.#obstacles.has(key)),
      )
    );
  }

  #onAttempt(id: string, row: Notification): void {
    const { escalations, receivers, route } = this.#config;
    const { integration } = recipientOf(this.#config, row.integration) ?? {};
    if (integration === undefined || row.reason === 'shift') return;
    const facts = `${id} to ${row.integration} (${row.reason})`;
    const urgency = escalations?.[0]?.urgency ?? 'high';
    const maySubstitute = urgency === 'low' && this.#haveQuietChannelsFailed(row.receiver);
    // The notice that says who took an alert prefers a silent channel, whatever the urgency of that channel.
    const saysWhoTook = row.reason === 'acknowledged' || row.reason === 'reassigned';
    const isOnAnyChannel = saysWhoTook && integration.sendAcknowledged !== true;
    if ((integration.urgency ?? urgency) !== urgency && !maySubstitute && !isOnAnyChannel)
      throw new LawBroken(OWN_URGENCY, facts);

    const isQuiet = !isUrgent(row) && integration.afterMs === undefined;
    if ((row.reason === COVERED || row.reason === 'taken over' || isOnAnyChannel) && !isQuiet)
      throw new LawBroken(NEWS_IS_QUIET, facts);

    const isStep = row.reason === 'escalation step';
    const isFirstOfRoute = row.receiver === route.receiver && row.reason === 'first notification';
    if ((isFirstOfRoute || (isStep && urgency === 'high')) && !isUrgent(row))
      throw new LawBroken(PAGE_IS_URGENT, facts);

    const fallback = receivers.find(({ name }) => name === route.receiver)?.fallback?.receiver;
    if (urgency === 'high' || row.receiver === route.receiver || row.receiver === fallback) return;
    this.#count('attempt of low urgency');
    if (!isQuiet) throw new LawBroken(LOW_IS_QUIET, facts);
  }
}
