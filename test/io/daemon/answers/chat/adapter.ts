/** Runs the Slack or Telegram integration of a configuration on its own, with a stand-in for the node. */

import { onTestFinished } from 'vitest';
import { timeZones } from '../../../../../src/io/base/lib/time/template-zones.ts';
import type {
  Interaction,
  Interactive,
  Press,
  Reply,
} from '../../../../../src/io/base/ports/answers.ts';
import type {
  Delivery,
  DeliveryResult,
  Notifier,
} from '../../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { createNotifiers } from '../../../../../src/io/connectors/notify/notifiers.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import { notification } from '../../../connectors/notify/notifications.ts';
import type { MockService } from './mock-service.ts';

export const FIRING: Interaction = {
  token: 'planted-link-token',
  status: '',
  buttons: [
    { action: 'acknowledge', label: 'Acknowledge', value: 'planted-value-a' },
    { action: 'escalate', label: 'Escalate', value: 'planted-value-e' },
    { action: 'silence', label: 'Silence 1h', value: 'planted-value-s' },
  ],
};

export const DONE: Reply = { result: 'done', text: 'Acknowledged.' };
export const UNAVAILABLE: Reply = { result: 'unavailable', text: 'Try again.' };

export async function started<Mock extends MockService>(mock: Mock): Promise<Mock> {
  onTestFinished(() => mock.stop());
  return mock.start();
}

export function configOf(type: string, keys: string): string {
  return `route: {receiver: team}\nreceivers:\n- {name: team, ${type}_configs: [{${keys}}]}\n`;
}

export class Adapter {
  readonly clock = new HandClock(Date.UTC(2026, 0, 1));
  /** Each press that the adapter has handed in, and each line that it has logged. */
  readonly presses: Press[] = [];
  readonly logLines: string[] = [];
  upCount = 0;
  /** Stands in for the node's handling of a press. */
  commit: (press: Press) => Reply | Promise<Reply> = () => DONE;
  readonly #stopper = new AbortController();
  readonly #notifier: Notifier;
  readonly #settings: string;

  constructor(type: 'slack' | 'telegram', keys: string) {
    const read = readConfig(configOf(type, keys), { file: 'c.yml' });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    const notifiers = createNotifiers({ version: '1' }, { clock: this.clock, zones: timeZones });
    this.#notifier = notifiers.byType.get(type) as Notifier;
    this.#settings = read.command.config.receivers[0]?.integrations[0]?.settings ?? '';
    onTestFinished(async () => {
      this.stop();
      await notifiers.close();
    });
  }

  send(others: Partial<Delivery> = {}): Promise<DeliveryResult> {
    return this.#notifier.send(this.#delivery(others), this.#stopper.signal);
  }

  async preview(): Promise<string> {
    return JSON.stringify(await this.#notifier.render?.(this.#delivery({})));
  }

  listen(): Promise<string> {
    const log = (...line: readonly unknown[]): void => {
      this.logLines.push(JSON.stringify(line));
    };
    const modules = {
      logger: { debug: log, info: log, warn: log, error: log },
      onUp: (): void => {
        this.upCount += 1;
      },
      report: () => Promise.resolve('unchanged' as const),
      wasRefused: () => false,
      sms: () => Promise.resolve(null),
      press: async (press: Press): Promise<Reply> => {
        this.presses.push(press);
        return this.commit(press);
      },
    };
    return this.#interactive.listen(this.#settings, modules, this.#stopper.signal);
  }

  check(): Promise<string | null> {
    return this.#interactive.check(this.#settings, '', this.#stopper.signal);
  }

  connection(): Promise<string | null> {
    return this.#interactive.connectionOf(this.#settings);
  }

  stop(): void {
    this.#stopper.abort();
  }

  /** Moves the clock on in small steps, with room for I/O between them, until `isOver` returns true. */
  async runUntil(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      this.clock.advance(250);
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  }

  get #interactive(): Interactive {
    return this.#notifier.interactive as Interactive;
  }

  #delivery(others: Partial<Delivery>): Delivery {
    return {
      id: '7.0',
      notification: notification(),
      try: 1,
      idempotencyKey: 'cluster/7.0',
      settings: this.#settings,
      externalUrl: 'http://tocsin.example.com',
      confirm: async () => ({ isFresh: () => true }),
      interaction: FIRING,
      ...others,
    };
  }
}
