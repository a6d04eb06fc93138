/**
 * Follows the commands of the log with a naive model of intakes, a map of the open ids, and checks the fold against it.
 *
 * A law is broken if:
 * - a request is applied twice;
 * - an id that was triggered is not open, although nothing has closed it, removed its intake, or let it expire;
 * - an id is open although it was closed, or should have expired;
 * - an alert expires although the cluster has not listened for the whole `close_after`;
 * - the resolution of an alert names a cause that did not happen.
 */

import type { Command } from '../../../../src/commands/command.ts';
import {
  INTAKE_LABEL,
  type Intake,
  type IntakeRequest,
} from '../../../../src/commands/input/intakes.ts';
import { fingerprint, labelsText, labelValue } from '../../../../src/commands/labels.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import { wasDefined } from '../../../../src/projections/fold/admin/definitions/define.ts';
import { expiryOf } from '../../../../src/projections/fold/sources/intakes/open-alerts.ts';
import { openAlertKey } from '../../../../src/projections/fold/state/config/intakes.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import type { ResolvedCause } from '../../../../src/projections/fold/state/transitions.ts';
import { faultsOfIntakes } from '../../invariants/intakes.ts';
import { LawBroken } from '../checker.ts';
import type { Listening } from '../listening.ts';

interface OpenId {
  /** The log time of the last trigger. */
  readonly triggeredAt: number;
  /** The latest start of a trigger, by the sender's clock. */
  readonly senderAt: number;
}

interface Account {
  intake: Intake;
  readonly isInFile: boolean;
  readonly open: Map<string, OpenId>;
}

export interface LedgerModules {
  readonly listening: Listening;
  readonly count: (condition: string) => void;
}

/** Returns the text that identifies a request. The simulated senders put it into the field `user` of each event. */
export function markOf({ events }: IntakeRequest): string {
  return events[0]?.user ?? '';
}

export class IntakeLedger {
  /** The marks of the requests in the log. */
  readonly logged = new Set<string>();
  readonly #modules: LedgerModules;
  /** By the hash of the intake's key, which a rename keeps. */
  readonly #accounts = new Map<string, Account>();
  /** The causes for which the current entry may resolve an alert. */
  readonly #causes = new Set<ResolvedCause>();

  constructor(modules: LedgerModules) {
    this.#modules = modules;
  }

  /** Called once for each entry, when the first node folds it. `state` is the state after the entry. */
  applied(entry: AppliedEntry, state: State): void {
    const { batch, index, transitions } = entry;
    this.#causes.clear();
    // One transition for each `closePage`, in order. The fold ignores the command if its fingerprint is outdated.
    const closes = transitions.filter(
      (each) =>
        (each.kind === 'resolved' && each.cause === 'closed') ||
        (each.kind === 'ignored' && each.command === 'closePage'),
    );
    for (const command of batch.commands) {
      if (command.kind === 'intake') this.#request(command, batch.at);
      else if (command.kind !== 'closePage') this.#edit(command, state);
      else if (closes.shift()?.kind === 'resolved') this.#closeByHand(command.closedBy ?? '');
    }
    for (const account of this.#accounts.values()) this.#compare(account, entry, state);
    const open = [...this.#accounts.values()].reduce((sum, each) => sum + each.open.size, 0);
    if (state.intakeAlerts.size !== open) {
      const facts = `entry ${index} leaves ${state.intakeAlerts.size} open alerts, not ${open}`;
      throw new LawBroken('only a trigger opens an alert, and a close ends it', facts);
    }
    for (const fault of faultsOfIntakes(state))
      throw new LawBroken('a state keeps its invariants', `entry ${index}: ${fault}`);
    this.#expectCauses(entry);
  }

  #request(command: IntakeRequest, at: number): void {
    const { count } = this.#modules;
    const mark = markOf(command);
    if (this.logged.has(mark)) throw new LawBroken('a request takes effect once', mark);
    this.logged.add(mark);
    const { open } =
      [...this.#accounts.values()].find(({ intake }) => intake.name === command.intake) ?? {};
    if (open === undefined) return count('event for an intake that is gone');
    for (const { action, id, senderAt } of command.events) {
      const latest = open.get(id)?.senderAt ?? 0;
      // A trigger with a much later start ends the earlier occurrence.
      if (action === 'trigger' && open.has(id) && senderAt > latest + 2 * 60_000)
        this.#causes.add('pushed');
      if (action === 'trigger')
        open.set(id, { triggeredAt: at, senderAt: Math.max(latest, senderAt) });
      else if (action === 'close' && (senderAt === 0 || senderAt >= latest) && open.delete(id))
        this.#causes.add('pushed');
    }
  }

  /** The simulated people sign a close with the key's hash and the id, because the command has only a fingerprint. */
  #closeByHand(author: string): void {
    const [keyHash = '', id = ''] = author.split(' ');
    this.#accounts.get(keyHash)?.open.delete(id);
    this.#causes.add('closed');
  }

  #edit(command: Command, state: State): void {
    if (command.kind === 'config') this.#replace(true, command.config.intakes ?? []);
    if (command.kind !== 'define' || !wasDefined(state, command)) return;
    const changes = command.changes.filter(({ kind }) => kind === 'intakes');
    const kept = [...this.#accounts.values()].flatMap(({ intake, isInFile }) =>
      isInFile || changes.some(({ name }) => name === intake.name) ? [] : [intake],
    );
    const put = changes.flatMap(({ definition }) => definition?.model.intakes ?? []);
    this.#replace(false, [...kept, ...put]);
  }

  /** Makes `intakes` the only intakes of the file, or of the API. */
  #replace(isInFile: boolean, intakes: readonly Intake[]): void {
    const owner = isInFile ? 'the file' : 'the API';
    for (const [keyHash, account] of this.#accounts) {
      if (account.isInFile !== isInFile) continue;
      const next = intakes.find((each) => each.keyHash === keyHash);
      if (account.open.size > 0 && next?.name !== account.intake.name)
        this.#modules.count(`intake of ${owner} ${next === undefined ? 'removed' : 'renamed'}`);
      if (next !== undefined) continue;
      this.#accounts.delete(keyHash);
      this.#causes.add('check changed');
    }
    for (const intake of intakes) {
      const open = this.#accounts.get(intake.keyHash)?.open ?? new Map<string, OpenId>();
      this.#accounts.set(intake.keyHash, { intake, isInFile, open });
    }
  }

  /** Checks that each open id has its row, and drops the ids that have rightly expired. */
  #compare({ intake, open }: Account, { batch, index }: AppliedEntry, state: State): void {
    for (const [id, { triggeredAt }] of open) {
      const key = openAlertKey(intake.name, id);
      const row = get(state.intakeAlerts, key);
      if (row !== undefined) {
        if (expiryOf(state.facts, intake, row) >= batch.at) continue;
        if (get(state.alerts, fingerprint(row.labels))?.unreportedSince !== undefined) continue;
        throw new LawBroken('an alert expires after close_after', `${key} at entry ${index}`);
      }
      if (batch.at < triggeredAt + intake.closeAfterMs) {
        const law = 'only a close, a removal or an expiry ends an open alert';
        throw new LawBroken(law, `${key} at entry ${index}`);
      }
      this.#modules.listening.expectListened(key, triggeredAt, intake.closeAfterMs);
      this.#modules.count('open id expired');
      open.delete(id);
    }
  }

  #expectCauses({ index, transitions }: AppliedEntry): void {
    const { count } = this.#modules;
    // `#compare` has checked the expiries, and `AlertLaws` checks the successors.
    this.#causes.add('expired').add('replaced');
    for (const transition of transitions) {
      if (transition.kind === 'intakeEvent') count(`event: ${transition.effect}`);
      if (transition.kind !== 'resolved' && transition.kind !== 'alertDeferred') continue;
      if (labelValue(transition.labels, INTAKE_LABEL) === '') continue;
      if (transition.kind === 'alertDeferred') {
        count(`alert of an intake deferred: ${transition.limit}`);
        // A documented limit: if a successor is deferred, the alert that it should replace resolves.
        if (transition.limit === 'max_alerts') this.#causes.add('check changed');
      } else if (this.#causes.has(transition.cause)) {
        count(`alert of an intake resolved: ${transition.cause}`);
      } else {
        const facts = `entry ${index}: ${labelsText(transition.labels)} is ${transition.cause}`;
        throw new LawBroken('a resolution names its true cause', facts);
      }
    }
  }
}
