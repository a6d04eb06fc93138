/**
 * Serves `GET /configurations`: which configurations were applied and which definitions changed, when and by whom. It
 * goes back as far as the audit log in the state does.
 */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import type { AuditAction } from '#commands/cluster/audit-actions.ts';
import type { ConfigurationsAnswer } from '#service/api/administration.ts';
import { auditEvents } from '#state/audit.ts';
import type { State } from '#state/state.ts';
import type { AuditEvent } from '#state/tables/audit.ts';

/** Returns the applied configurations, newest first. */
export function configurations(state: State): ConfigurationsAnswer {
  const events = auditEvents(state, { before: Infinity, limit: Infinity });
  const files = filesIn(events, state);
  const changes = events.flatMap(({ action, actor, at, index, subject }) => {
    const change = CHANGES[action];
    if (change === undefined) return [];
    const [kind = '', ...name] = subject.split('/');
    return [{ index, at: timeOrNull(at), kind, name: name.join('/'), change, actor }];
  });
  return files.map((file, i) => {
    const until = files[i - 1]?.index ?? Infinity;
    const definitions = changes.filter(({ index }) => index >= file.index && index < until);
    return definitions.length === 0 ? file : { ...file, definitions };
  });
}

const CHANGES: Partial<Record<AuditAction, 'created' | 'changed' | 'deleted'>> = {
  createDefinition: 'created',
  updateDefinition: 'changed',
  deleteDefinition: 'deleted',
};

function filesIn(events: readonly AuditEvent[], { config }: State): ConfigurationsAnswer {
  const applied = events
    .filter(({ action }) => action === 'applyConfig')
    .map(({ actor, at, index, subject }) => {
      return { index, at: timeOrNull(at), origin: subject, actor };
    });
  // The configuration in force may be missing from the audit log: early builds did not record it, and later events may
  // have evicted it.
  if (config === null || applied[0]?.index === config.index) return applied;
  const { at, command, index } = config;
  return [{ index, at: timeOrNull(at), origin: command.origin, actor: null }, ...applied];
}
