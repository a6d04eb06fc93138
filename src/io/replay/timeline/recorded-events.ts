/**
 * Events for the parts of the log without a known state: recorded requests, decisions, attempts and
 * outcomes.
 *
 * Promise: nothing is guessed. Whether a command took effect, and what it was about, depends on the state,
 * so the events say that this is not known.
 */

import type { Command } from '../../../commands/command.ts';
import type { Flush } from '../../../commands/decisions.ts';
import { leaderBegan, longGapBefore } from '../../../projections/series/gaps.ts';
import type { Transition } from '../../../projections/transitions.ts';
import { eventsOf } from './fact-events.ts';
import type { Folded } from '../recording/fold.ts';
import type { TimelineEvent } from './timeline-event.ts';

const NONE: readonly TimelineEvent[] = [];

const UNKNOWN = { integration: '', group: '', firing: [], resolved: [] } as const;

export function recordedEvents(folded: Folded): readonly TimelineEvent[] {
  const { commands } = folded.batch;
  const flushes = commands.filter(({ kind }) => kind === 'flush').length;
  return commands.flatMap((command) =>
    command.kind === 'flush' ? decided(folded, command, flushes === 1) : recorded(folded, command),
  );
}

function recorded(folded: Folded, command: Exclude<Command, Flush>): readonly TimelineEvent[] {
  const { batch, index, term } = folded;
  const place = { index, at: batch.at };
  const unknown = { ...place, effectUnknown: true } as const;
  const alwaysTrue = (...facts: readonly Transition[]): readonly TimelineEvent[] =>
    facts.flatMap((fact) => eventsOf(fact, place, term));
  switch (command.kind) {
    case 'lead': {
      const quietMs = longGapBefore(command, batch.at);
      const leader = leaderBegan(command, batch.at);
      return quietMs === 0 ? alwaysTrue(leader) : alwaysTrue({ kind: 'gap', quietMs }, leader);
    }
    case 'config': {
      const { actor = null, config, origin } = command;
      return alwaysTrue({ kind: 'config', origin, config, actor });
    }
    case 'admin':
    case 'lost':
      return alwaysTrue(command);
    case 'silence': {
      const { actor = null, comment, createdBy, endsAt, freshId, matchers, startsAt } = command;
      const edits = command.id === '' ? null : command.id;
      const said = { edits, matchers, startsAt, endsAt, createdBy, comment, actor };
      return [{ ...unknown, what: 'silence', id: edits ?? freshId, ...said }];
    }
    case 'expireSilence': {
      const { actor = null, id } = command;
      const cause = 'by hand';
      return [{ ...unknown, what: 'expired', id, cause, actor, matchers: [], createdBy: '' }];
    }
    case 'attempt': {
      const { node, notification, try: tryNumber } = command;
      const said = { try: tryNumber, node, possibleDuplicate: false, key: notification };
      return [{ ...unknown, what: 'attempt', notification, ...UNKNOWN, ...said }];
    }
    case 'outcome': {
      const { detail, notification, result, status, tookMs, try: tryNumber } = command;
      const said = { try: tryNumber, result, status, detail, tookMs, nextTryAt: 0 };
      return [{ ...unknown, what: 'outcome', notification, ...UNKNOWN, ...said }];
    }
    case 'observe':
    case 'forgetSeries':
    case 'alerts':
    case 'imported':
    case 'clock':
    case 'member':
    case 'forgetMember':
    case 'request':
    case 'reducers':
    case 'room':
      return NONE;
  }
}

/**
 * The verdicts of a decision. The fold numbers notifications over all decisions of an entry that took
 * effect, so the ids are known only where there is one decision.
 */
function decided(
  { batch, index }: Folded,
  { firing, group, muted, resolved, tick, verdicts }: Flush,
  isOnly: boolean,
): readonly TimelineEvent[] {
  const place = { index, at: batch.at, effectUnknown: true } as const;
  const about = { ...place, group, tickAt: tick, firing, resolved, muted };
  if (verdicts.length === 0) {
    const reason = 'the receiver has no integrations';
    return [{ ...about, what: 'withhold', integration: '', reason, notification: null }];
  }
  let notifications = 0;
  return verdicts.map(({ integration, notify, reason }): TimelineEvent => {
    const id = notify ? `${index}.${notifications++}` : null;
    const notification = isOnly ? id : null;
    return { ...about, what: notify ? 'notify' : 'withhold', integration, reason, notification };
  });
}
