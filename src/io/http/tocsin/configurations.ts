/** `GET configurations`: which configurations were applied, when and by whom, as far as the state knows. */

import { auditEvents } from '../../../projections/cluster/audit.ts';
import type { State } from '../../../projections/state.ts';
import type { ConfigurationsAnswer } from '../../api/administration.ts';
import { timeOrNull } from '../../lib/time/time-text.ts';

/** The newest first. */
export function configurations(state: State): ConfigurationsAnswer {
  const events = auditEvents(state, { before: Infinity, limit: Infinity });
  const applied = events
    .filter(({ action }) => action === 'applyConfig')
    .map(({ actor, at, index, subject }) => {
      return { index, at: timeOrNull(at), origin: subject, actor };
    });
  const { config } = state;
  // Early builds did not record it, and later events may have replaced the record.
  if (config === null || applied[0]?.index === config.index) return applied;
  const { at, command, index } = config;
  return [{ index, at: timeOrNull(at), origin: command.origin, actor: null }, ...applied];
}
