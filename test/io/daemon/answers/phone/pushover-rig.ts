/** A leader with the real fold, the real work for answers and the real Pushover integration, in virtual time. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import { interactionOf } from '../../../../../src/io/base/lib/buttons.ts';
import { timeZones } from '../../../../../src/io/base/lib/time/template-zones.ts';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import type { Notifier } from '../../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { createNotifiers } from '../../../../../src/io/connectors/notify/notifiers.ts';
import { runAnswers } from '../../../../../src/io/daemon/answers/run-answers.ts';
import { integrationAt } from '../../../../../src/io/daemon/node/delivery/integrations.ts';
import { messageOfAttempt } from '../../../../../src/projections/fold/alerting/bundles/bundles.ts';
import type { State } from '../../../../../src/projections/fold/state/state.ts';
import { entries, existing } from '../../../../../src/projections/fold/state/store/table.ts';
import { checkTimers } from '../../../../support/invariants/state.ts';
import { openHarness, type ApiHarness } from '../../http/harness.ts';
import { PushoverMock } from './pushover-mock.ts';

export class PushoverRig {
  readonly harness: ApiHarness;
  readonly pushover: PushoverMock;
  readonly warnings: string[] = [];
  /** While this is true, the leader never learns the outcome of an attempt, as if it had died during the attempt. */
  losesOutcomes = false;
  readonly #notifier: Notifier;
  readonly #errors: unknown[] = [];
  /** The last request to the receipts API. Virtual time stands still while the request runs. */
  #request: Promise<unknown> | undefined;
  #stopLeader: (() => Promise<void>) | undefined;

  static async open({ isShadow = false } = {}): Promise<PushoverRig> {
    const harness = await openHarness();
    const rig = new PushoverRig(
      harness,
      await new PushoverMock(() => harness.clock.now()).start(),
      isShadow,
    );
    onTestFinished(async () => {
      await rig.#stopLeader?.();
      rig.pushover.stop();
      expect(rig.#errors).toEqual([]);
      checkTimers(rig.state);
    });
    await rig.changeLeader();
    return rig;
  }

  private constructor(harness: ApiHarness, pushover: PushoverMock, isShadow: boolean) {
    [this.harness, this.pushover] = [harness, pushover];
    const { byType } = createNotifiers(
      { version: '1', isShadow },
      { clock: harness.clock, zones: timeZones },
    );
    const real = byType.get('pushover') as Notifier;
    const siren = real.siren?.bind(real);
    this.#notifier = siren ? { ...real, siren: (...all) => (this.#request = siren(...all)) } : real;
  }

  get state(): State {
    return this.harness.node.view().state;
  }

  /** Step 1 pages ana through a schedule, and step 2 pages ben. `keys` are further keys of their integrations. */
  configure(keys = '', edit = (source: string): string => source): void {
    const item = (user: string): string =>
      `pushover_configs: [{${this.pushover.keys(user)}, ${keys}}]`;
    const source = `global: {resolve_timeout: 100h}
route: {receiver: team, group_wait: 0s, group_interval: 1m, escalation: ops}
receivers: [{name: team}]
people: [{name: ana, ${item('ANA')}}, {name: ben, ${item('BEN')}}]
schedules: [{name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [primary], wait: 15m}, {notify: [ben], wait: 1d}]}]`;
    const read = readConfig(edit(source), { file: 'c.yml' });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    this.#fold({ kind: 'config', ...read.command });
    this.#fold({ kind: 'linkKey', key: 'the key' });
  }

  /** Replaces the leader with a leader that knows only the state. */
  async changeLeader(): Promise<void> {
    await this.#stopLeader?.();
    const ignore = (): void => undefined;
    this.#stopLeader = runAnswers({
      node: this.harness.node,
      clock: this.harness.clock,
      notifiers: new Map([['pushover', this.#notifier]]),
      logger: {
        debug: ignore,
        info: ignore,
        warn: (...line) => void this.warnings.push(JSON.stringify(line)),
        error: (...line) => void this.#errors.push(line),
      },
      random: { uuid: () => 'fresh' },
      localTimeIn,
      externalUrl: () => this.harness.url,
    });
    // The work starts with the first entry that the leader applies.
    this.#fold({ kind: 'linkKey', key: 'the key' });
  }

  /** Lets `ms` pass in twelve steps. After each step the leader decides, sends, and looks after the sirens. */
  async pass(ms = 3_000): Promise<void> {
    for (let step = 0; step < 12; step++) {
      this.harness.clock.advance(ms / 12);
      this.harness.node.decide(['pushover']);
      await this.#sendOwed();
      for (let turn = 0; turn < 20; turn++) await Promise.all([this.#request, nextTurn()]);
    }
  }

  #fold(command: Command): void {
    expect(this.harness.node.fold([command])).toMatchObject({ ok: true });
  }

  async #sendOwed(): Promise<void> {
    for (const [owed] of entries(this.state.notifications)) {
      const row = existing(this.state.notifications, owed);
      if (row.status !== 'owed' || row.wakeAt > this.harness.clock.now()) continue;
      const begun = {
        kind: 'attempt',
        notification: owed,
        try: row.tries + 1,
        node: 'n1',
      } as const;
      this.#fold(begun);
      const [id, notification] = messageOfAttempt(this.state, begun) ?? [];
      if (notification === undefined) continue;
      const attempt = { notification: id, try: notification.tries };
      const delivery = {
        id,
        notification,
        // A later try would wait for the clock, which stands still here.
        try: 1,
        idempotencyKey: id,
        settings: integrationAt(this.state, row.integration)?.settings ?? '',
        externalUrl: this.harness.url,
        interaction: interactionOf(this.state, id, notification),
        confirm: () => Promise.resolve({ isFresh: () => true }),
      };
      const { receipt, result } = await this.#notifier.send(delivery, new AbortController().signal);
      const outcome = this.losesOutcomes
        ? { result: 'unknown' as const }
        : { result, ...(receipt && { receipt }) };
      this.#fold({ kind: 'outcome', ...attempt, ...outcome, status: 0, detail: '', tookMs: 1 });
    }
  }
}
