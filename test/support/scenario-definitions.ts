/** Sketches of `define` commands for scenarios. */

import type { Check, Monitor, Receiver, TimeInterval } from '../../src/commands/config/config.ts';
import type {
  Define,
  DefinitionChange,
  DefinitionKind,
  Model,
  WrittenRoute,
} from '../../src/commands/config/definitions.ts';
import type { ExpressionCheck } from '../../src/commands/config/expression-checks.ts';
import type { Heartbeat } from '../../src/commands/input/heartbeats.ts';
import type { EscalationPolicy } from '../../src/commands/on-call/escalations.ts';
import type { OnCallSchedule } from '../../src/commands/on-call/schedules.ts';

type Item =
  | Check
  | ExpressionCheck
  | Heartbeat
  | Monitor
  | Receiver
  | TimeInterval
  | OnCallSchedule
  | EscalationPolicy;

function placeOf(item: Item): readonly [DefinitionKind, Model] {
  if ('condition' in item) return ['checks', { checks: item }];
  if ('inputs' in item) return ['checks', { expressionChecks: item }];
  if ('graceMs' in item) return ['heartbeats', { heartbeats: item }];
  if ('integrations' in item) return [item.isPerson ? 'people' : 'receivers', { receivers: item }];
  if ('rotations' in item) return ['schedules', { schedules: item }];
  if ('steps' in item) return ['escalations', { escalations: item }];
  if ('parts' in item) return ['time_intervals', { timeIntervals: item }];
  return ['monitors', { monitors: item }];
}

/** A route that inherits all that is left out. */
export function ownRoute(given: Partial<WrittenRoute> = {}): WrittenRoute {
  const none = { matchers: [], muteIntervals: [], activeIntervals: [], labels: [], routes: [] };
  return { ...none, continue: false, ...given };
}

export function put(item: Item, ...routes: readonly WrittenRoute[]): DefinitionChange {
  const [kind, model] = placeOf(item);
  const text = JSON.stringify({ name: item.name });
  return {
    kind,
    name: item.name,
    expected: null,
    definition: { text, attachment: '', model, routes },
  };
}

export function remove(kind: DefinitionKind, name: string): DefinitionChange {
  return { kind, name, expected: null, definition: null };
}

export function define(...changes: readonly DefinitionChange[]): Define {
  return { kind: 'define', request: 'sketch', readWith: null, changes };
}
