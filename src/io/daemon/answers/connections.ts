/**
 * Opens and closes this member's connections for answers, so that they follow the configuration and the leadership. The
 * leader records which connections are down, so that every member can show it.
 */

import type { Interactive } from '#base/ports/answers.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Notifier } from '#base/ports/notifier.ts';
import { LIMITS } from '#commands/limits.ts';
import { CONNECTIONS_MAX, type ReportConnections } from '#commands/notifications/delivery.ts';
import type { InteractiveIntegration } from '#fold/alerting/answers/interactive.ts';
import { obstacleKeysOf, obstaclesOf } from '#fold/alerting/notifications/obstacles.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { KeptConnection, type KeptConnectionModules } from './connection.ts';
import { integrationsTo, integrationsWithLogin, reportObstacle } from './obstacle-reports.ts';

type ObstacleModules = Pick<KeptConnectionModules, 'wasRefused' | 'report'>;

export interface ConnectionsModules extends Omit<KeptConnectionModules, keyof ObstacleModules> {
  readonly node: Pick<NodeHandle, 'propose' | 'view'>;
  readonly notifiers: ReadonlyMap<string, Notifier>;
}

/** A connection that the configuration asks for. */
interface Wanted {
  /** The integrations that share the connection. They may have different credentials for the same account. */
  readonly integrations: [InteractiveIntegration, ...InteractiveIntegration[]];
  readonly interactive: Interactive;
  /** Why the connection cannot be opened at all, such as a token file that is unreadable. */
  readonly problem?: string;
}

const TOO_MANY = `there are over ${CONNECTIONS_MAX} Slack apps, Telegram bots, ntfy servers and sending numbers: let integrations share them`;

export class Connections {
  readonly #modules: ConnectionsModules;
  /** Both maps are keyed by the name of the connection, which may contain secrets. */
  #wanted: ReadonlyMap<string, Wanted> = new Map();
  readonly #open = new Map<string, { connection: KeptConnection; settings: string }>();
  /** The name of the connection of each integration. */
  #names: ReadonlyMap<string, string> = new Map();

  /**
   * The rows in `obstacles` of the credentials that a connection of this member has seen refused. Only then does a
   * working connection end the obstacle. Credentials that were refused for a message may well be good enough to listen.
   */
  readonly #refused = new Set<string | undefined>();

  constructor(modules: ConnectionsModules) {
    this.#modules = modules;
  }

  nameOf(integration: string): string | undefined {
    return this.#names.get(integration);
  }

  /** Works out which connections these integrations need. This reads the files that hold their tokens. */
  async plan(integrations: Iterable<InteractiveIntegration>): Promise<void> {
    const wanted = new Map<string, Wanted>();
    const names = new Map<string, string>();
    for (const each of integrations) {
      const interactive = this.#modules.notifiers.get(each.type)?.interactive;
      if (interactive === undefined) continue;
      let name: string | null = null;
      let problem: string | undefined = undefined;
      try {
        name = await interactive.connectionOf(each.settings);
      } catch (error) {
        name = problem = error instanceof Error ? error.message : String(error);
      }
      if (name === null) continue;
      name = `${each.type} ${name}`;
      if (wanted.size >= CONNECTIONS_MAX && !wanted.has(name)) name = problem = TOO_MANY;
      names.set(each.key, name);
      const known = wanted.get(name);
      if (known !== undefined) known.integrations.push(each);
      else wanted.set(name, { integrations: [each], interactive, ...(problem && { problem }) });
    }
    [this.#wanted, this.#names] = [wanted, names];
  }

  /** Closes the connections that this member must not have in its present role, and then opens the missing ones. */
  async follow(role: 'leader' | 'member' | 'away'): Promise<void> {
    const isMine = ({ interactive, problem }: Wanted): boolean =>
      problem === undefined &&
      (role === 'leader' || (role === 'member' && interactive.runsOn === 'members'));
    const closing = [...this.#open].filter(([name, { connection, settings }]) => {
      const wanted = this.#wanted.get(name);
      if (wanted === undefined || !isMine(wanted)) return true;
      // A connection that works is kept through a reload, so that no answer falls into a gap.
      return connection.problem() !== null && this.#openerOf(wanted).settings !== settings;
    });
    for (const [name] of closing) this.#open.delete(name);
    await Promise.all(closing.map(([, { connection }]) => connection.close()));
    for (const [name, wanted] of this.#wanted) {
      if (!isMine(wanted) || this.#open.has(name)) continue;
      const opener = this.#openerOf(wanted);
      const { settings } = opener;
      const modules = { ...this.#modules, ...this.#obstacleModules(opener, wanted.interactive) };
      const connection = new KeptConnection(wanted.interactive, settings, modules);
      this.#open.set(name, { connection, settings });
    }
  }

  /**
   * Returns the integration whose settings open a connection. It is the first integration whose credentials have not
   * been refused, so that answers arrive as soon as one copy of a revoked token is replaced.
   */
  #openerOf({ integrations }: Wanted): InteractiveIntegration {
    const { state } = this.#modules.node.view();
    const hasGoodLogin = (each: InteractiveIntegration): boolean =>
      obstaclesOf(state, each).every(({ obstacle }) => obstacle !== 'invalid-credentials');
    return integrations.find(hasGoodLogin) ?? integrations[0];
  }

  #obstacleModules(opener: InteractiveIntegration, interactive: Interactive): ObstacleModules {
    const { node } = this.#modules;
    const login = obstacleKeysOf(opener).get('invalid-credentials');
    return {
      wasRefused: () => this.#refused.has(login),
      report: async (news) => {
        const { state } = node.view();
        const { isGone, recipient } = news;
        if (recipient !== undefined)
          return reportObstacle(
            node,
            await integrationsTo(state, recipient, opener, interactive),
            news,
          );
        if (isGone && !this.#refused.has(login)) return 'unchanged';
        if (this.#refused.size >= CONNECTIONS_MAX && !this.#refused.has(login))
          this.#refused.clear();
        this.#refused.add(login);
        const result = await reportObstacle(node, integrationsWithLogin(state, opener), news);
        if (isGone && result !== 'unavailable') this.#refused.delete(login);
        return result;
      },
    };
  }

  /** Returns the command that brings the table `connections` up to date, or null if it is. */
  report({ connections: recorded }: State): ReportConnections | null {
    const connections = [...this.#wanted].flatMap(([name, wanted]) => {
      const integration = wanted.integrations[0].key;
      const seen = wanted.problem ?? this.#open.get(name)?.connection.problem();
      // While it is too early to tell, as on a new leader, the last record stands.
      const problem = seen === undefined ? get(recorded, integration)?.problem : seen;
      if (problem === undefined) return [];
      const text = problem?.slice(0, LIMITS.detail).toWellFormed() ?? null;
      return [{ integration, integrations: wanted.integrations.length, problem: text }];
    });
    const isRecorded = connections.every(({ integration, integrations, problem }) => {
      const row = get(recorded, integration);
      return row?.problem === problem && row.integrations === integrations;
    });
    if (isRecorded && recorded.size === connections.length) return null;
    return { kind: 'connections', connections };
  }
}
