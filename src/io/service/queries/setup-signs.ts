/** Finds the signs by which the guided setup knows that a step has worked, such as an answered page or a pushed alert. */

import type { Actor } from '#commands/actor.ts';
import { labelsText, labelValue } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { matchesAll } from '#state/match/matching.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowsOf } from '#state/store/paged-table.ts';
import { entries } from '#state/store/table.ts';
import { SAME_CHANNELS } from '#state/tables/audit.ts';
import type { SetupSigns } from '../api/forms.ts';

/** The search for a pushed alert ends after this many alerts, because every load of the web interface asks for it. */
const SEARCHED_ALERTS_MAX = 1_000;

/** How the labels of a page by hand begin in an audit event, such as `{alertname="TocsinPage"`. */
const PAGE_LABELS = labelsText(['alertname', PAGE_ALERT_NAME]).slice(0, -1);

export function* setupSigns(state: State): Interruptible<SetupSigns> {
  const { monitors = [] } = state.config?.command.config ?? {};
  return {
    isDemo: monitors.some(({ settings, type }) => type === 'host' && settings.includes('"demo"')),
    pagesCritical: yield* pagesCritical(state),
    ...(yield* answeredPages(state)),
    answersInMessages: yield* answersInMessages(state),
    channelChanges: yield* channelChanges(state),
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

/** The audit still knows of an acknowledgement when its page has been closed. */
function* answeredPages(
  state: State,
): Interruptible<Pick<SetupSigns, 'answeredPage' | 'answeredPages'>> {
  let answeredPage: SetupSigns['answeredPage'] = null;
  // The key is the quoted value of the page's label `to`.
  const newest = new Map<string | undefined, number>();
  for (const [, { action, actor, createdBy, index, subject }] of rowsOf(state.audit)) {
    if (action === 'acknowledge' && subject.startsWith(PAGE_LABELS)) {
      answeredPage = { author: createdBy ?? '', index, isInMessage: isInMessage(actor) };
      newest.set(/, to=(".*")\}$/.exec(subject)?.[1], index);
    }
    yield;
  }
  const ofPeople = configOf(state).command.config.receivers.flatMap(({ isPerson, name }) => {
    const index = isPerson === true ? newest.get(JSON.stringify(name)) : undefined;
    return index === undefined ? [] : { person: name, index };
  });
  return { answeredPage, answeredPages: ofPeople };
}

function* answersInMessages({ audit }: State): Interruptible<SetupSigns['answersInMessages']> {
  const newest = new Map<string, number>();
  for (const [, { action, actor, createdBy, index }] of rowsOf(audit)) {
    if (action === 'acknowledge' && createdBy !== null && isInMessage(actor))
      newest.set(createdBy, index);
    yield;
  }
  return Array.from(newest, ([author, index]) => ({ author, index }));
}

function* channelChanges({ audit }: State): Interruptible<SetupSigns['channelChanges']> {
  const newest = new Map<string | null, number>();
  for (const [, { action, detail, index, subject }] of rowsOf(audit)) {
    yield;
    if (detail === SAME_CHANNELS) continue;
    if (action === 'applyConfig') newest.set(null, index);
    else if (action.endsWith('Definition') && subject.startsWith('people/'))
      newest.set(subject.slice('people/'.length), index);
  }
  return Array.from(newest, ([person, index]) => ({ person, index }));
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
