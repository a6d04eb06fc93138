/**
 * Runs this member's work for interactive integrations: it receives answers, and as the leader it also edits messages,
 * stops sirens and records the health of the connections. Without an interactive integration, an ntfy button that
 * uses the answer topic, or a remembered message, it sets no timer.
 */

import { answerTopicOf } from '#base/lib/answer-topic.ts';
import { pause } from '#base/lib/time/within.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Notifier } from '#base/ports/notifier.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import {
  interactiveIntegrations,
  type InteractiveIntegration,
} from '#fold/alerting/answers/interactive.ts';
import { get } from '#state/store/table.ts';
import type { AnswerModules } from './answer.ts';
import { Connections } from './connections.ts';
import { MessageEditor } from './editor.ts';
import { logObstacles } from './obstacle-log.ts';
import { takePress } from './press.ts';
import { Sirens } from './sirens.ts';
import { takeSms } from './sms.ts';
import { takePublishedToken, TopicIntegrations } from './topic-answers.ts';

export interface RunAnswersModules extends AnswerModules {
  readonly node: NodeHandle;
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the external URL of this cluster, used if the configuration sets none. */
  readonly externalUrl: () => string;
}

/** The pause between two rounds. A round that takes long is followed by a pause `restShare` times as long. */
const ROUND = { pauseMs: 250, restShare: 10, pauseMsMax: 2_000 };
/** How often the files that hold tokens are read again, so that a replaced token is used without a reload. */
const PLAN_EVERY_MS = 30_000;
/**
 * A member closes its connections after this long without a leader, which is longer than an election takes. Otherwise
 * a member that is cut off would take presses away from the members that can commit them.
 */
const LEADERLESS_MS_MAX = 5_000;

const NONE: readonly InteractiveIntegration[] = [];

/** Returns a function that stops the work, and resolves once all connections are closed. */
export function runAnswers(modules: RunAnswersModules): () => Promise<void> {
  const { clock, logger, node } = modules;
  const stop = new AbortController();
  const connections = new Connections({
    ...modules,
    press: (press) => takePress(modules, press, (id) => editor.notePress(id)),
    sms: (sms) => takeSms(modules, sms),
    answerTopic: () => answerTopicOf(node.view().state),
    publishedToken: (token) => takePublishedToken(modules, token),
  });
  const topics = new TopicIntegrations(modules.externalUrl);
  const editor = new MessageEditor({ ...modules, connectionOf: (key) => connections.nameOf(key) });
  const sirens = new Sirens(modules);
  const integrations = (): ReturnType<typeof interactiveIntegrations> | undefined => {
    const config = node.view().state.config?.command.config;
    return config && interactiveIntegrations(config);
  };
  let planned = { integrations: integrations(), ofTopic: NONE, at: -Infinity };
  let readyAt = -Infinity;

  const round = async (): Promise<void> => {
    const ofTopic = node.isServing()
      ? await topics.withOpenPages(node.view().state, node.time().at)
      : NONE;
    const present = integrations();
    const now = clock.monotonicMs();
    const hasChanged = present !== planned.integrations || ofTopic !== planned.ofTopic;
    if (hasChanged || now - planned.at >= PLAN_EVERY_MS) {
      await connections.plan([...(present?.values() ?? []), ...ofTopic]);
      planned = { integrations: present, ofTopic, at: now };
    }
    if (node.ready()) readyAt = now;
    const other = now - readyAt <= LEADERLESS_MS_MAX ? 'member' : 'away';
    await connections.follow(node.isServing() ? 'leader' : other);
    if (!node.isServing()) return;
    await report();
    if (node.view().state.messages.size === 0) return;
    await sirens.review(stop.signal);
    await editor.review(stop.signal);
  };
  const report = async (): Promise<void> => {
    const { state } = node.view();
    const command = connections.report(state);
    if (command === null || !(await node.propose([command])).ok) return;
    for (const { integration, problem } of command.connections) {
      const wasDown = (get(state.connections, integration)?.problem ?? null) !== null;
      if (problem !== null && !wasDown)
        logger.warn('answers cannot arrive', { integration, problem });
      if (problem === null && wasDown) logger.info('answers arrive again', { integration });
    }
  };

  const hasWork = (): boolean =>
    (integrations()?.size ?? 0) +
      (planned.integrations?.size ?? 0) +
      topics.all(node.view().state).length +
      planned.ofTopic.length +
      node.view().state.messages.size +
      node.view().state.connections.size >
    0;
  let running: Promise<void> | null = null;
  const run = async (): Promise<void> => {
    while (!stop.signal.aborted && hasWork()) {
      const startedAt = clock.monotonicMs();
      await round().catch((error: unknown) => logger.error('answers failed', { error }));
      const restMs = ROUND.restShare * (clock.monotonicMs() - startedAt);
      const pauseMs = Math.min(ROUND.pauseMsMax, Math.max(ROUND.pauseMs, restMs));
      await pause(pauseMs, stop.signal, clock).catch(() => undefined);
    }
  };
  const unfollow = node.onApplied(() => {
    if (running === null && hasWork()) running = run().finally(() => (running = null));
  });
  const stopLogging = logObstacles(node, logger);
  return async () => {
    unfollow();
    stopLogging();
    stop.abort();
    await running;
    await connections.follow('away');
  };
}
