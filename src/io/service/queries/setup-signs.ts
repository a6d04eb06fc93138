/** Finds the signs by which the guided setup knows that a step has worked, such as an answered page or a pushed alert. */

import type { Actor } from '#commands/actor.ts';
import { labelsText, labelValue } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import { matchesAll } from '#state/match/matching.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { AuditEvent, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowsOf } from '#state/store/paged-table.ts';
import { entries } from '#state/store/table.ts';
import { SAME_CHANNELS } from '#state/tables/audit.ts';
import type { SetupSigns } from '../api/forms.ts';
import { renamesAmong } from './audited-renames.ts';

/** The search for a pushed alert ends after this many alerts, because every load of the web interface asks for it. */
const SEARCHED_ALERTS_MAX = 1_000;

/** How the labels of a page by hand begin in an audit event, such as `{alertname="TocsinPage"`. */
const PAGE_LABELS = labelsText(['alertname', PAGE_ALERT_NAME]).slice(0, -1);

export function* setupSigns(state: State): Interruptible<SetupSigns> {
  const { monitors = [] } = state.config?.command.config ?? {};
  return {
    isDemo: monitors.some(({ settings, type }) => type === 'host' && settings.includes('"demo"')),
    pagesCritical: yield* pagesCritical(state),
    ...(yield* signsInAudit(state)),
    pushedAlert: yield* pushedAlert(state),
  };
}

function* pagesCritical(state: State): Interruptible<boolean> {
  for (const { route } of routingOf(configOf(state).command.config).subscriptions.nodes) {
    if (route.escalation !== undefined && matchesAll(route.matchers, ['severity', 'critical']))
      return true;
    yield;
  }
  return false;
}

/**
 * Finds the newest answers and changes of channels for each person. The audit still knows of an acknowledgement when its
 * page has been closed. These signs follow a person who is renamed.
 */
function* signsInAudit(
  state: State,
): Interruptible<Omit<SetupSigns, 'isDemo' | 'pagesCritical' | 'pushedAlert'>> {
  const events: AuditEvent[] = [];
  for (const [, event] of rowsOf(state.audit)) {
    events.push(event);
    yield;
  }
  const renames = renamesAmong(events);
  let answeredPage: SetupSigns['answeredPage'] = null;
  // Each of these maps has a log index for a name. In `changes`, null stands for all people of the file.
  const pages = new Map<string, number>();
  const answers = new Map<string, number>();
  const changes = new Map<string | null, number>();
  for (const { action, actor, createdBy, detail, index, subject } of events) {
    yield;
    const person = action.endsWith('Definition') ? personIn(subject) : undefined;
    const rename = renames.get(index);
    if (person !== undefined && rename !== undefined) {
      if (subject !== rename.to) continue;
      for (const signs of [pages, answers, changes]) moveSign(signs, personIn(rename.from), person);
    } else if (action === 'acknowledge') {
      if (createdBy !== null && isInMessage(actor)) answers.set(createdBy, index);
      if (!subject.startsWith(PAGE_LABELS)) continue;
      answeredPage = { author: createdBy ?? '', index, isInMessage: isInMessage(actor) };
      const quotedName = /, to=("(?:[^"\\]|\\.)*")\}$/.exec(subject)?.[1];
      if (quotedName !== undefined) pages.set(JSON.parse(quotedName) as string, index);
    } else if (detail !== SAME_CHANNELS && (action === 'applyConfig' || person !== undefined)) {
      changes.set(person ?? null, index);
    }
  }
  const answeredPages = Array.from(pages, ([person, index]) => ({ person, index }));
  return {
    answeredPage,
    answeredPages: answeredPages.filter(({ person }) => hasPerson(state, person)),
    answersInMessages: Array.from(answers, ([author, index]) => ({ author, index })),
    channelChanges: Array.from(changes, ([person, index]) => ({ person, index })),
  };
}

/** Returns the name in a subject such as `people/ana`, or undefined if the subject is no person. */
function personIn(subject: string): string | undefined {
  return /^people\/(.*)/s.exec(subject)?.[1];
}

/** Also removes the sign of an earlier person who had the name `to`. */
function moveSign(signs: Map<string | null, number>, from: string | undefined, to: string): void {
  const index = signs.get(from ?? '');
  signs.delete(from ?? '');
  if (index === undefined) signs.delete(to);
  else signs.set(to, index);
}

/** Whether an acknowledgement came by a link, button or reply, and not through the API. */
function isInMessage(actor: Actor | null): boolean {
  return actor !== null && !['address', 'token', 'user'].includes(actor.kind);
}

function* pushedAlert({ alerts }: State): Interruptible<string | null> {
  let searched = 0;
  for (const [, { labels, origin, page }] of entries(alerts)) {
    if (origin === null && page === undefined)
      return labelValue(labels, 'alertname') || labelsText(labels);
    if (++searched === SEARCHED_ALERTS_MAX) break;
    yield;
  }
  return null;
}
