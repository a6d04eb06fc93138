/** Makes the leader append a clock record whenever the log would otherwise give a wrong offset of the believed clock. */

import { DAY_MS } from '#base/lib/time/durations.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { LogTime } from '#base/ports/node.ts';
import {
  clockDetail,
  clockRecordOf,
  lastingOffsetMs,
  offsetAfter,
  RECORDED_OFFSET_MS_MIN,
  type ClockRecord,
} from '#commands/cluster/clock-records.ts';
import type { Command } from '#commands/command.ts';
import { auditEvents } from '#state/audit.ts';
import type { State } from '#state/state.ts';
import { recordOf } from '../proposals/admin-records.ts';

export interface OffsetRecorderModules {
  readonly log: { readonly identity: { readonly nodeId: string } };
  readonly state: () => State;
  readonly proposeOwn: (commands: readonly Command[]) => Promise<Proposed>;
}

/** A lasting offset is recorded again after this time, because retention or a hole may take the earlier record. */
const REPEAT_MS = DAY_MS;

export class OffsetRecorder {
  readonly #name: string;
  readonly #modules: OffsetRecorderModules;
  /** The newest clock record among the first `#audited` audit events. */
  #newest: ClockRecord = { at: 0, offsetMs: 0 };
  #audited = 0;
  #isProposing = false;

  constructor(name: string, modules: OffsetRecorderModules) {
    this.#name = name;
    this.#modules = modules;
  }

  /** Proposes a record if one is due. A proposal that fails is repeated at the next call. */
  check({ at, offsetMs }: LogTime): void {
    if (this.#isProposing) return;
    const state = this.#modules.state();
    const { audited = 0 } = state.facts;
    const events = auditEvents(state, { before: Infinity, limit: audited - this.#audited });
    this.#newest = events.map(clockRecordOf).find((each) => each !== null) ?? this.#newest;
    this.#audited = audited;
    const lastingMs = lastingOffsetMs(offsetMs);
    const errorMs = Math.abs(Math.min(0, offsetMs) - offsetAfter(this.#newest, at));
    const isOld = lastingMs !== 0 && at - this.#newest.at >= REPEAT_MS;
    if (errorMs < RECORDED_OFFSET_MS_MIN && !isOld) return;
    const record = recordOf({
      action: 'acceptClock',
      subject: this.#modules.log.identity.nodeId,
      detail: clockDetail(this.#name, lastingMs),
      actor: { kind: 'node', name: this.#name },
    });
    this.#isProposing = true;
    void this.#modules.proposeOwn([record]).then(() => (this.#isProposing = false));
  }
}
