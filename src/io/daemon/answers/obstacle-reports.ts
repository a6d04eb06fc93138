/** Turns what a connection, an edit or a test has learned about obstacles into commands. */

import type { Interactive, ObstacleNews, Reply } from '#base/ports/answers.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Command } from '#commands/command.ts';
import { integrationKey, type Integration } from '#commands/config/config.ts';
import type { Obstacle, ReportObstacle } from '#commands/notifications/obstacles.ts';
import { missedPhone } from '#fold/alerting/notifications/failures.ts';
import { obstacleKeysOf, obstaclesOf } from '#fold/alerting/notifications/obstacles.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { answerKey } from './answer.ts';

type Node = Pick<NodeHandle, 'propose' | 'view'>;

export interface KeyedIntegration {
  readonly key: string;
  readonly integration: Integration;
}

/** The most commands of one report. Integrations that share an obstacle need only one command together. */
const COMMANDS_MAX = 64;

function hasObstacle(state: State, integration: Integration, wanted: Obstacle): boolean {
  return obstaclesOf(state, integration).some(({ obstacle }) => obstacle === wanted);
}

/** Records news about some integrations. Proposes nothing if the state already agrees, and the news has no id. */
export async function reportObstacle(
  node: Node,
  concerned: readonly KeyedIntegration[],
  { id, isGone, obstacle }: ObstacleNews,
): Promise<Reply['result']> {
  const { state } = node.view();
  if (concerned.length === 0) return 'unchanged';
  const byRow = new Map<string, ReportObstacle>();
  for (const { integration, key } of concerned) {
    const row = obstacleKeysOf(integration).get(obstacle);
    if (row !== undefined && hasObstacle(state, integration, obstacle) === isGone)
      byRow.set(row, { kind: 'obstacle', integration: key, obstacle, isGone });
  }
  const changes = [...byRow.values()].slice(0, COMMANDS_MAX);
  const commands: Command[] = [...changes];
  if (id !== undefined) {
    // Record news even if it changes nothing. Otherwise the replay of an old START would undo a later STOP.
    const marker = answerKey('sms', `${obstacle} ${id}`);
    if (get(state.answers, marker) !== undefined) return 'repeated';
    commands.unshift({ kind: 'answer', id: marker, follows: changes.length });
  }
  if (commands.length > 0 && !(await node.propose(commands)).ok) return 'unavailable';
  return changes.length > 0 ? 'done' : 'unchanged';
}

/** Returns the configured integrations that have exactly this type and these settings. */
function integrationsLike(
  state: State,
  { settings, type }: Pick<Integration, 'settings' | 'type'>,
): readonly KeyedIntegration[] {
  return integrationsOfType(state, type).filter(
    ({ integration }) => integration.settings === settings,
  );
}

/** Returns the first configured integration that logs in as `opener` does, or an empty list. */
export function integrationsWithLogin(
  state: State,
  opener: Integration,
): readonly KeyedIntegration[] {
  const loginOf = (each: Integration): string | undefined =>
    obstacleKeysOf(each).get('invalid-credentials');
  const found = integrationsOfType(state, opener.type).find(
    ({ integration }) => loginOf(integration) === loginOf(opener),
  );
  return found === undefined ? [] : [found];
}

function integrationsOfType({ config }: State, type: string): readonly KeyedIntegration[] {
  return (config?.command.config.receivers ?? []).flatMap(({ integrations, name }) =>
    integrations
      .filter((each) => each.type === type)
      .map((integration) => ({ key: integrationKey(name, integration), integration })),
  );
}

/**
 * Returns the integrations that send to `recipient` with the same bot or number as `opener`, whether or not they are
 * interactive themselves.
 */
export async function integrationsTo(
  state: State,
  recipient: string,
  opener: Pick<Integration, 'settings' | 'type'>,
  interactive: Interactive,
): Promise<readonly KeyedIntegration[]> {
  const connectionOf = (settings: string): Promise<string | null> =>
    interactive.connectionOf(settings).catch(() => null);
  const found: KeyedIntegration[] = [];
  const own = await connectionOf(opener.settings);
  for (const each of own === null ? [] : integrationsOfType(state, opener.type)) {
    const { settings } = each.integration;
    const its = await interactive.recipientOf?.(settings).catch(() => undefined);
    if (its === recipient && (await connectionOf(settings)) === own) found.push(each);
  }
  return found;
}

/** Records what a test message has shown. A test that gets through ends the integration's obstacles and its failure. */
export async function reportTest(
  node: Node,
  tested: Integration,
  found: Obstacle | 'delivered' | 'unconfirmed',
): Promise<void> {
  const { state } = node.view();
  const concerned = integrationsLike(state, tested);
  if (found !== 'delivered' && found !== 'unconfirmed') {
    await reportObstacle(node, concerned, { obstacle: found, isGone: false });
    return;
  }
  for (const { obstacle } of obstaclesOf(state, tested))
    await reportObstacle(node, concerned, { obstacle, isGone: true });
  const recoveries = concerned.flatMap(({ key }): readonly ReportObstacle[] => {
    const failure = get(node.view().state.failures, key);
    if (failure === undefined || failure.count === 0) return [];
    // An SMS to a phone that is still off stays unconfirmed.
    if (found === 'unconfirmed' && missedPhone(failure)) return [];
    return [{ kind: 'obstacle', integration: key, obstacle: null, isGone: true }];
  });
  if (recoveries.length > 0) await node.propose(recoveries.slice(0, COMMANDS_MAX));
}
