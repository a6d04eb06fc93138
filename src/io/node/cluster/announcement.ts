/**
 * How a node announces itself to the cluster: its name, addresses, build and configuration file.
 *
 * Promise: the member record in the log becomes equal to the data of the node once there is a
 * leader; nothing is proposed while they are equal, and only one announcement is in progress at a
 * time. A file that is refused is not announced, so the next start tries it again.
 */

import { actorOf } from '../../../commands/actor.ts';
import type { Command } from '../../../commands/command.ts';
import type { ApplyConfig } from '../../../commands/config.ts';
import type { SetMember } from '../../../commands/membership.ts';
import type { Build } from '../../../projections/reducers.ts';
import type { Member, State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { get } from '../../../projections/store/table.ts';
import type { NodeId } from '../../../raft/types.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { NodeConfiguration } from '../options.ts';

export interface AnnouncementOptions {
  readonly name: string;
  /** The version of the program, for display. */
  readonly version: string;
  /** A function, because a port of 0 is known only once it is bound. */
  readonly addresses: () => { readonly http: string; readonly peer: string };
  readonly configuration: NodeConfiguration;
}

export interface AnnouncementModules {
  readonly nodeId: NodeId;
  readonly build: Build;
  readonly state: () => State;
  /** Whether the state is recent, so that a missing record justifies a proposal. */
  readonly ready: () => boolean;
  /** Whether a configuration needs no admission. */
  readonly isHarmless: (config: ApplyConfig) => Steps<boolean>;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

/** How often the data of this node is compared with its record once they are equal. */
const REVIEW_TICKS = 10;

export class Announcement {
  readonly #options: AnnouncementOptions;
  readonly #modules: AnnouncementModules;
  #isAnnouncing = false;
  #restTicks = 0;
  /** The hash of the file, if its configuration was refused. */
  #refusedHash: string | null = null;

  constructor(options: AnnouncementOptions, modules: AnnouncementModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Proposes the changes of this node's data, once there is a leader. */
  tick(): void {
    if (this.#isAnnouncing || this.#restTicks-- > 0 || !this.#modules.ready()) return;
    const commands = this.#commands();
    this.#restTicks = commands.length === 0 ? REVIEW_TICKS - 1 : 0;
    if (this.#isFileAnnounced()) this.#options.configuration.onAnnounced?.(this.#modules.state());
    if (commands.length === 0) return;
    this.#isAnnouncing = true;
    void this.#announce(commands).finally(() => {
      this.#isAnnouncing = false;
    });
  }

  /**
   * The commands for the first entry of a leader, which passes no admission and must not be refused. With a
   * configuration that needs admission there are none, and a later tick proposes them.
   */
  *firstCommands(): Steps<readonly Command[]> {
    const commands = this.#commands();
    const config = commands.find((command) => command.kind === 'config');
    return config === undefined || (yield* this.#modules.isHarmless(config)) ? commands : [];
  }

  #isFileAnnounced(): boolean {
    const state = this.#modules.state();
    const row = get(state.members, this.#modules.nodeId);
    const hash = this.#options.configuration.hash(state);
    // The record is committed with its file, also if the fold ignores that.
    return row?.configHash === hash && hash !== this.#refusedHash;
  }

  async #announce(commands: readonly Command[]): Promise<void> {
    const { configuration } = this.#options;
    const hash = configuration.hash(this.#modules.state());
    const result = await this.#modules.propose(commands);
    if (result.ok) return;
    const isBroken = result.code === 'malformed' && commands[0]?.kind === 'config';
    if (!isBroken && result.code !== 'memory' && result.code !== 'over-limit') return;
    this.#refusedHash = hash;
    configuration.onRefused?.(result.message);
  }

  /**
   * The commands for data that the log does not have. The configuration file is included when the
   * cluster has none yet, or when the file has changed since this node last announced it: of two
   * different files, the changed one is applied.
   */
  #commands(): readonly Command[] {
    const state = this.#modules.state();
    const { configuration, name } = this.#options;
    const facts = this.#facts(state);
    const row = get(state.members, facts.node);
    const isKnown = row !== undefined && isRecorded(row, facts);
    const isTouched = row !== undefined && row.configHash !== facts.configHash;
    const isWanted = state.config === null || isTouched;
    const config = isWanted ? configuration.commandFor(state, row?.configHash ?? null) : null;
    if (config !== null && row !== undefined && facts.configHash === this.#refusedHash) {
      const withoutFile = { ...facts, configHash: row.configHash };
      return isRecorded(row, withoutFile) ? [] : [withoutFile];
    }
    // The actor is the node itself, at its start.
    const actor = actorOf('node', name);
    return [...(config === null ? [] : [{ ...config, actor }]), ...(isKnown ? [] : [facts])];
  }

  #facts(state: State): SetMember {
    const { addresses, configuration, name, version } = this.#options;
    const { http, peer } = addresses();
    return {
      kind: 'member',
      node: this.#modules.nodeId,
      name,
      peer,
      http,
      version,
      reducersMax: this.#modules.build.reducersMax,
      configHash: configuration.hash(state),
    };
  }
}

/** Whether the row of a node is equal to the data of the node. Called with every tick. */
function isRecorded(row: Member, facts: SetMember): boolean {
  for (const field in facts) {
    if (field === 'kind' || field === 'node') continue;
    const said = field as Exclude<keyof SetMember, 'kind' | 'node'>;
    if (row[said] !== facts[said]) return false;
  }
  return true;
}
