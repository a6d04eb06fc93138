/**
 * Records in the log why a request of an intake was refused, because many senders show an error to nobody. The status
 * of the intake then has the reason, on every member.
 */

import type { IntakeFormat } from '#commands/input/intakes.ts';
import { LIMITS } from '#commands/limits.ts';
import type { TemplateFailure } from '#connectors/intakes/translate.ts';
import type { HttpModules } from '../modules.ts';

/** A member records at most one refusal for each intake in this time, so that a faulty sender cannot fill the log. */
export const REFUSAL_INTERVAL_MS = 10_000;

export class Refusals {
  readonly #modules: Pick<HttpModules, 'clock' | 'node'>;
  /** The monotonic time of each intake's last record within the interval. The oldest record comes first. */
  readonly #recordedAt = new Map<string, number>();

  constructor(modules: Pick<HttpModules, 'clock' | 'node'>) {
    this.#modules = modules;
  }

  /** `reason` must not quote the request. If the record cannot be committed, it is dropped. */
  async record(intake: string, format: IntakeFormat, reason: string): Promise<void> {
    const { clock, node } = this.#modules;
    const nowMs = clock.monotonicMs();
    for (const [name, atMs] of this.#recordedAt) {
      if (nowMs - atMs < REFUSAL_INTERVAL_MS) break;
      this.#recordedAt.delete(name);
    }
    if (this.#recordedAt.has(intake)) return;
    this.#recordedAt.set(intake, nowMs);
    const refusal = reason.slice(0, LIMITS.detail).toWellFormed();
    await node.propose([{ kind: 'intake', intake, format, events: [], refusal }]);
  }
}

const CONSEQUENCES: Readonly<Record<string, string>> = {
  'mapping.id': 'so the event has no id with which its sender could close the alert',
  'mapping.closed': 'so the event was taken as a trigger',
};

/** Describes the templates that failed. The errors of the templates are left out, because they may quote the body. */
export function failuresText(failures: readonly TemplateFailure[]): string {
  const sentences = failures.map(
    ({ position, template }) =>
      `the template ${template} failed at ${position}, ${CONSEQUENCES[template] ?? 'so it was left out'}`,
  );
  return `${sentences.join('; ')}. The preview in the form of the intake shows why`;
}
