/**
 * Defines the limit of each table that input can grow, keyed by the kind of command that adds its rows. A new table
 * needs one entry in {@link createTableLimits}.
 *
 * Accepted rows count against the limit until they are folded, so concurrent requests share the remaining capacity.
 * Only rows that other members accept at the same time can exceed a limit.
 */

import { counted } from '#base/lib/text/counted.ts';
import type { StateLimitName } from '#base/ports/node.ts';
import type { Command } from '#commands/command.ts';
import { addsSilence } from '#fold/alerting/muting/silences.ts';
import { IMPORTED_KEEP_MS } from '#fold/alerting/notifications/imported.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { State } from '#state/state.ts';
import { newSetCount } from '#views/prometheus/views.ts';
import { noMemoryFor, refuse, type AdmissionContext, type Admitted } from './context.ts';
import { importedGrowth, importedSize } from './imported-size.ts';
import { alertReservations } from './new-alerts.ts';
import { intakeReservations } from './new-intake-alerts.ts';
import { reserveSeries } from './new-series.ts';

type CommandOf<Kind> = Extract<Command, { readonly kind: Kind }>;
type Reserve<Input> = (command: Input, context: AdmissionContext) => Admitted;

export interface TableLimit<Input> {
  /** Returns how many refused inputs to count if the command is shed. Defaults to 1. */
  readonly inputs?: (command: Input) => number;
  readonly reserve: Reserve<Input>;
}

export type TableLimits = { readonly [Kind in Command['kind']]?: TableLimit<CommandOf<Kind>> };

/** A limit that accepts or refuses a command as a whole. */
interface RowLimit<Input> {
  /** What the rows are called in error messages. */
  readonly rows: string;
  readonly limit: StateLimitName;
  readonly max: (state: State) => number;
  readonly used: (state: State) => number;
  /** Returns how many rows a command adds. A command that adds none is always accepted. */
  readonly added: (command: Input, context: AdmissionContext) => number;
  readonly exceeded: (max: number) => string;
  /** Returns a modified command to propose in place of the original. */
  readonly adjust?: (command: Input, context: AdmissionContext) => Input;
}

/** Creates the limits. Each node needs a separate set, because the limits hold the node's reservations. */
export function createTableLimits(): TableLimits {
  return {
    observe: { inputs: ({ ids }) => ids.length, reserve: reserveSeries },
    alerts: { inputs: ({ alerts }) => alerts.length, reserve: alertReservations() },
    intake: { inputs: ({ events }) => events.length, reserve: intakeReservations() },
    // The label sets of a Prometheus rule are limited like the series of a check. As with a check, its alerts are
    // deferred at `max_alerts`.
    evaluation: rowLimit({
      rows: 'label sets of rules',
      limit: 'max_series',
      max: (state) => stateLimitsOf(state).maxSeries,
      used: ({ labelSets }) => labelSets.size,
      added: (command, { state }) => newSetCount(state(), command),
      exceeded: (max) => `rules would have over ${max} pending or firing label sets (max_series)`,
    }),
    silence: rowLimit({
      rows: 'silences',
      limit: 'max_silences',
      max: (state) => stateLimitsOf(state).maxSilences,
      used: ({ silences }) => silences.size,
      added: (command, { state, time }) => {
        const { at, offsetMs } = time();
        return addsSilence(state(), command, { at, now: at + offsetMs }) ? 1 : 0;
      },
      exceeded: (max) =>
        `the cluster has at least ${counted(max, 'silence')} already (max_silences)`,
    }),
    imported: rowLimit({
      rows: 'imports',
      limit: 'max_alerts',
      max: (state) => stateLimitsOf(state).maxAlerts,
      used: importedSize,
      added: (command, { state }) => importedGrowth(state(), command),
      exceeded: (max) =>
        `imported notifications and their alerts would be over ${max} (max_alerts)`,
      // Cap the expiry here, because the fold caps it only from reducer version 6 on.
      adjust: (command, { time }) => ({
        ...command,
        expiresAt: Math.min(command.expiresAt, time().at + IMPORTED_KEEP_MS),
      }),
    }),
  };
}

function rowLimit<Input extends Command>(table: RowLimit<Input>): TableLimit<Input> {
  let reserved = 0;
  const reserve: Reserve<Input> = (command, context) => {
    const state = context.state();
    const added = table.added(command, context);
    if (added > 0 && context.budget.pressure === 'full') {
      return { command: null, refusal: refuse(context, 'memory', added, noMemoryFor(table.rows)) };
    }
    const max = table.max(state);
    if (added > 0 && table.used(state) + reserved + added > max) {
      return { command: null, refusal: refuse(context, table.limit, added, table.exceeded(max)) };
    }
    reserved += added;
    const release = (): void => void (reserved -= added);
    return { command: table.adjust?.(command, context) ?? command, refusal: null, release };
  };
  return { reserve };
}
