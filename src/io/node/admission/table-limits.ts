/**
 * The limit of each table that input can enlarge, by the kind of the command that adds its rows. A
 * new table needs one entry in {@link createTableLimits}.
 *
 * Promise: accepted rows count until they are folded, so concurrent requests share what a limit
 * leaves. Only rows that other members accept at the same time can exceed it.
 */

import type { Command } from '../../../commands/command.ts';
import { IMPORTED_KEEP_MS } from '../../../projections/notifications/imported.ts';
import { newSetCount } from '../../../projections/prometheus/views.ts';
import { hasRule } from '../../../projections/rules.ts';
import { stateLimitsOf } from '../../../projections/state-limits.ts';
import type { State } from '../../../projections/state.ts';
import { addsSilence } from '../../../projections/suppressors/silences.ts';
import type { StateLimitName } from '../../ports/node.ts';
import { noMemoryFor, refuse, type AdmissionContext, type Admitted } from './context.ts';
import { importedGrowth, importedSize } from './imported-size.ts';
import { reserveSeries } from './new-series.ts';
import { alertReservations } from './new-alerts.ts';

type CommandOf<Kind> = Extract<Command, { readonly kind: Kind }>;
type Reserve<Input> = (command: Input, context: AdmissionContext) => Admitted;

export interface TableLimit<Input> {
  /** How many inputs a command counts as if it is shed; 1 by default. */
  readonly inputs?: (command: Input) => number;
  readonly reserve: Reserve<Input>;
}

export type TableLimits = { readonly [Kind in Command['kind']]?: TableLimit<CommandOf<Kind>> };

/** A limit that accepts or refuses a command as a whole. */
interface RowLimit<Input> {
  /** The name of the rows in messages. */
  readonly rows: string;
  readonly limit: StateLimitName;
  readonly max: (state: State) => number;
  readonly used: (state: State) => number;
  /** The rows that a command adds; a command that adds none is always accepted. */
  readonly added: (command: Input, context: AdmissionContext) => number;
  readonly exceeded: (max: number) => string;
  /** The command as it is proposed, if that differs. */
  readonly adjust?: (command: Input, context: AdmissionContext) => Input;
}

/** Each node needs its own, because the entries hold its reservations. */
export function createTableLimits(): TableLimits {
  return {
    observe: { inputs: ({ ids }) => ids.length, reserve: reserveSeries },
    alerts: { inputs: ({ alerts }) => alerts.length, reserve: alertReservations() },
    // A label set is to a rule what a series is to a check. Its alert is deferred by `max_alerts`, as that of a check.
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
      max: (state) => (hasRule(state, 'stateLimits') ? stateLimitsOf(state).maxSilences : Infinity),
      used: ({ silences }) => silences.size,
      added: (command, { state, time }) => {
        const { at, offsetMs } = time();
        return addsSilence(state(), command, { at, now: at + offsetMs }) ? 1 : 0;
      },
      exceeded: (max) => `there are at least ${max} silences already (max_silences)`,
    }),
    imported: rowLimit({
      rows: 'imports',
      limit: 'max_alerts',
      max: (state) => stateLimitsOf(state).maxAlerts,
      used: importedSize,
      added: (command, { state }) => importedGrowth(state(), command),
      exceeded: (max) =>
        `imported notifications and their alerts would be over ${max} (max_alerts)`,
      // The fold does the same, but only from version 6 on.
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
