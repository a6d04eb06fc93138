/** Builds the entries of the palette from the views, and from the answers of the server. */

import { alertName } from '#base/lib/text/alert-names.ts';
import { nameInList, ownerKey, ownerText } from '#base/lib/text/listed-alerts.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import type { DefinitionKind } from '#service/api/definitions.ts';
import { waitingForAuthor } from '../../components/account/author.tsx';
import type { IconName } from '../../components/icon.tsx';
import { equalTo } from '../../components/matchers/equal-to.ts';
import { showMessage } from '../../components/messages.tsx';
import { namesakesOf, type Scope } from '../../components/notifications/selection.ts';
import { myTeams } from '../../components/teams/my-teams.tsx';
import { missingScopeMessage } from '../../core/access.ts';
import { resource } from '../../core/api.ts';
import { watchedLink } from '../../core/attention.ts';
import { counted } from '../../core/counted.ts';
import { closing, openDialog } from '../../core/dialogs.ts';
import { filtersText } from '../../core/filters.ts';
import { pastPoint } from '../../core/past.ts';
import { ALL_KINDS, viewOfTab } from '../../core/places.ts';
import { read } from '../../core/request.ts';
import { linkTo } from '../../core/router.ts';
import { theme, zone } from '../../core/settings.ts';
import { localZone } from '../../core/time.ts';
import { VIEWS } from '../../views.ts';
import { ROW_ACTIONS } from '../alerts/actions/row-actions.ts';
import { rowOf } from '../alerts/list/rows.ts';
import { editLink, KINDS } from '../definitions/kinds.ts';
import { TABS } from '../definitions/tabs.ts';
import type { Entry, Group } from './search.ts';
import { SYNONYMS } from './synonyms.ts';

/** The views and their tabs. */
export const PLACES: readonly Entry[] = VIEWS.flatMap(({ name, tab, title }) => {
  // The first tab is the view itself.
  const tabs = Object.entries(TABS).find(([view]) => view === title)?.[1] ?? [];
  if (tab !== undefined && tab !== name) return [];
  return [
    {
      title,
      icon: name,
      keywords: `${tabs[0]?.title ?? ''} ${SYNONYMS[name] ?? ''}`,
      does: linkTo([name]),
    },
    ...tabs.slice(1).map((each) => ({
      title: each.title,
      detail: title,
      keywords: `${each.name} ${SYNONYMS[each.name] ?? ''}`,
      icon: name,
      does: each.link,
    })),
  ];
});

const CHANGES: readonly Entry[] = [
  {
    title: 'New silence',
    icon: 'silences',
    keywords: `add create ${SYNONYMS['silences']}`,
    does: '#/silences/new',
  },
  {
    title: 'Page somebody',
    icon: 'person',
    keywords: 'new create trigger incident alert add responder',
    does: linkTo(['on-call'], { to: '' }),
  },
  {
    title: 'Override a shift',
    icon: 'on-call',
    keywords: 'new add create schedule overrides cover holiday vacation sick leave substitute',
    does: linkTo(['on-call'], { override: 'new' }),
  },
  {
    title: 'Take a shift',
    icon: 'on-call',
    keywords: 'take over on-call override cover',
    does: linkTo(['on-call'], { override: 'new' }),
  },
  {
    title: 'Swap a shift',
    icon: 'on-call',
    keywords: 'swap shifts trade exchange override',
    does: linkTo(['on-call'], { override: 'swap' }),
  },
  {
    title: 'Connect a tool',
    icon: 'link',
    keywords: `source ${SYNONYMS['intakes']}`,
    does: editLink('intakes'),
  },
  {
    title: 'Manage accounts and tokens',
    icon: 'person',
    keywords: 'invite invitation role password revoke',
    does: linkTo(['on-call'], { show: 'people' }),
  },
  {
    title: 'Change your name',
    icon: 'person',
    keywords: 'my profile who am i author',
    does: () => (waitingForAuthor.value = () => undefined),
  },
  ...ALL_KINDS.map((kind): Entry => {
    const title = `New ${KINDS[kind].noun}`;
    return {
      title,
      icon: 'plus',
      keywords: `add create ${SYNONYMS[kind] ?? ''}`,
      does: editLink(kind),
    };
  }),
  {
    title: 'Start the guided setup',
    icon: 'check',
    keywords: SYNONYMS['setup'] ?? '',
    does: '#/setup',
  },
];

function themeEntry(title: string, icon: IconName, value: typeof theme.value): Entry {
  return { title, icon, keywords: 'colours colors mode', does: () => (theme.value = value) };
}

function zoneEntry(name: string, value: typeof zone.value): Entry {
  const does = () => (zone.value = value);
  return { id: value, title: `Show times in ${name}`, icon: 'pending', keywords: 'zone', does };
}

export const ACTIONS: readonly Entry[] = [
  ...(pastPoint === null ? CHANGES : []),
  { title: 'Look at the past', icon: 'history', does: () => (openDialog.value = 'past') },
  themeEntry('Dark theme', 'moon', 'dark'),
  themeEntry('Light theme', 'sun', 'light'),
  themeEntry('Theme of the system', 'auto', 'auto'),
  zoneEntry('UTC', 'utc'),
  ...(localZone === 'UTC' ? [] : [zoneEntry(localZone, 'local')]),
  { title: 'Keyboard shortcuts', icon: 'keyboard', does: () => (openDialog.value = 'keys') },
];

/** The entries that end every search. They hand the text to a search that reaches further. */
export function furtherSearches(q: string): readonly Entry[] {
  return [
    { title: `Search the alerts for “${q}”`, icon: 'search', does: linkTo(['alerts'], { q }) },
    { title: `Search the manual for “${q}”`, icon: 'manual', does: linkTo(['manual'], { q }) },
  ];
}

function filterOf(labels: Readonly<Record<string, string>>): string {
  return filtersText(equalTo(labels));
}

/** One alert, or all alerts that have the same name and the same owner. */
interface Subject extends Required<Pick<Entry, 'detail' | 'id' | 'title'>> {
  readonly alerts: readonly AlertAnswer[];
  readonly labels: Readonly<Record<string, string>>;
  /** Absent for one alert. */
  readonly scope?: Scope;
}

/**
 * Returns a subject for each name that several alerts of one owner share, and then a subject for each alert. The subjects
 * of the user's teams come first, because Enter takes the first match.
 */
function subjectsOf(all: readonly AlertAnswer[]): readonly Subject[] {
  const byName = new Map<string, AlertAnswer[]>();
  for (const alert of all) {
    const name = nameInList(alert);
    if (byName.has(name)) byName.get(name)?.push(alert);
    else byName.set(name, [alert]);
  }
  const singles = [...byName.values()].flatMap((alerts) => {
    const varying = new Set(
      Object.entries(alerts[0]?.labels ?? {})
        .filter(([label, value]) => alerts.some(({ labels }) => labels[label] !== value))
        .map(([label]) => label),
    );
    return alerts.map((alert): Subject => {
      const { annotations, fingerprint, labels } = alert;
      const title = alertName(labels, annotations) || 'Alert';
      const summary = annotations['summary'] === title ? '' : annotations['summary'];
      const textOf = (isVarying: boolean): string =>
        Object.entries(labels)
          .filter(
            ([label]) =>
              label !== 'alertname' && label !== 'intake_id' && varying.has(label) === isVarying,
          )
          .map((pair) => pair.join('='))
          .join(' ');
      // The labels that tell alerts of one name apart come first, because the line is cut off.
      const texts = [alert.teams?.join(', '), textOf(true), summary, textOf(false)];
      const detail = texts.filter(Boolean).join(' · ');
      return { id: fingerprint, title, detail, alerts: [alert], labels };
    });
  });
  const shared = [...byName.values()].flatMap((namesakes) => {
    const byOwner = new Map<string, AlertAnswer[]>();
    for (const alert of namesakes) {
      const key = `${alertName(alert.labels, alert.annotations)}\0${ownerKey(alert)}`;
      if (byOwner.get(key)?.push(alert) === undefined) byOwner.set(key, [alert]);
    }
    return [...byOwner].flatMap(([id, alerts]): Subject[] => {
      const [first] = alerts;
      const title = first && alertName(first.labels, first.annotations);
      if (alerts.length === 1 || !title) return [];
      const whose = byOwner.size > 1 || first.teams?.length ? ` of ${ownerText(first)}` : '';
      const detail = `all ${counted(alerts.length, 'alert')}${whose}`;
      const common = Object.entries(first.labels).filter(([name, value]) =>
        byOwner.size === 1
          ? name === 'alertname'
          : alerts.every(({ labels }) => labels[name] === value),
      );
      return [
        {
          id,
          title,
          detail,
          alerts,
          labels: Object.fromEntries(common),
          scope: namesakesOf(first, title),
        },
      ];
    });
  });
  const isOwn = ({ alerts }: Subject): number =>
    Number(alerts[0]?.teams?.some((team) => myTeams().includes(team)) === true);
  return [...shared, ...singles].sort((a, b) => isOwn(b) - isOwn(a));
}

async function alertGroups(signal: AbortSignal): Promise<readonly Group[]> {
  const query = { owners: true, standing: true };
  const all = await read(resource('/api/v2/alerts', { query }), signal);
  const subjects = subjectsOf(all);
  const shown = subjects.map(({ alerts, detail, id, labels, title }): Entry => {
    const isOne = alerts.length === 1;
    const does = isOne ? linkTo(['alerts', id]) : linkTo(['alerts'], { filter: filterOf(labels) });
    return {
      id,
      title,
      detail,
      keywords: isOne ? `${id} ${labels['intake_id'] ?? ''}` : '',
      icon: 'alerts',
      does,
    };
  });
  if (pastPoint !== null) return [{ title: 'Alerts', entries: shown }];
  const isAcked = ({ standing }: AlertAnswer): boolean => standing?.kind === 'acknowledged';
  const toAcknowledge = subjects.flatMap(({ alerts, detail, id, scope, title }): Entry[] => {
    const does = () => ROW_ACTIONS.acknowledge(alerts.map(rowOf), scope);
    return alerts.every(isAcked)
      ? []
      : [{ id, title: `Acknowledge ${title}`, detail, icon: 'check', does }];
  });
  // An acknowledged alert stays in the list. Otherwise a second `ack web-1` and Enter would acknowledge web-10.
  const alreadyAcknowledged = shown
    .filter((_, i) => subjects[i]?.alerts.every(isAcked))
    .map((entry): Entry => ({ ...entry, title: `Already acknowledged: ${entry.title}` }));
  const toSilence = subjects.map(({ alerts, detail, id, scope, title }): Entry => {
    const does = () => ROW_ACTIONS.silence(alerts.map(rowOf), scope);
    return { id, title: `Silence ${title}`, detail, icon: 'silences', does };
  });
  const toClose = subjects.flatMap(({ alerts, detail, id, scope, title }): Entry[] => {
    const ofIntakes = alerts.filter(({ labels }) => 'intake' in labels && 'intake_id' in labels);
    const does = (): void => {
      const refusal = missingScopeMessage('silence');
      if (refusal === null) closing.value = { alerts: ofIntakes, scope };
      else showMessage(refusal, { isProblem: true });
    };
    return ofIntakes.length < alerts.length
      ? []
      : [{ id, title: `Close ${title}`, detail, icon: 'cross', does }];
  });
  return [
    { title: 'Alerts', entries: shown },
    {
      title: 'Acknowledge',
      verb: 'acknowledge',
      entries: [...toAcknowledge, ...alreadyAcknowledged],
    },
    { title: 'Silence', verb: 'silence', entries: toSilence },
    { title: 'Close', verb: 'close', entries: toClose },
  ];
}

async function silenceGroups(signal: AbortSignal): Promise<readonly Group[]> {
  const all = await read('/api/v2/silences', signal);
  const entries = all.map(({ comment, createdBy, id, matchers, status }): Entry => {
    const texts = matchers.map(({ isEqual, isRegex, name, value }) => {
      const operators = isEqual === false ? ['!=', '!~'] : ['=', '=~'];
      return `${name}${operators[Number(isRegex)]}${value}`;
    });
    const detail = `${status.state} · ${texts.join(' ')} · by ${createdBy}`;
    const does = linkTo(['silences', id]);
    return {
      id,
      title: comment || 'Silence',
      detail,
      keywords: `silence ${id}`,
      icon: 'silences',
      does,
    };
  });
  return [{ title: 'Silences', entries }];
}

async function definitionGroups(
  kind: DefinitionKind,
  signal: AbortSignal,
): Promise<readonly Group[]> {
  const all = await read(`/definitions/${kind}`, signal);
  const { noun, title } = KINDS[kind];
  const icon = kind === 'people' ? 'person' : (viewOfTab(kind) as IconName);
  // Several checks of the file may have one name. The page of the first links to the others.
  const names = [...new Set(all.map(({ name }) => name))];
  const shown = names.map((name): Entry => ({
    title: name,
    keywords: kind === 'teams' && myTeams().includes(name) ? 'my team' : noun,
    icon,
    does: watchedLink(kind, name),
  }));
  const edited = names.map((name): Entry => ({
    title: `Edit ${name}`,
    keywords: noun,
    icon: 'edit',
    does: editLink(kind, { name }),
  }));
  const overridden = (kind === 'schedules' ? names : []).map((name): Entry => ({
    title: `Override ${name}`,
    icon,
    does: linkTo(['on-call', name], { override: 'new' }),
  }));
  return [
    { title, entries: shown },
    { title: 'Override', verb: 'override', entries: overridden },
    { title: `Edit a ${noun}`, verb: 'edit', entries: edited },
  ];
}

async function pageGroups(signal: AbortSignal): Promise<readonly Group[]> {
  const { targets } = await read('/pages', signal);
  const entries = targets.map(({ kind, name, team }): Entry => {
    const detail = `${kind === 'escalation' ? 'policy' : kind}${team === undefined ? '' : ` of ${team}`}`;
    const does = linkTo(['on-call'], { to: name });
    return { id: `${kind} ${name}`, title: `Page ${name}`, detail, icon: 'person', does };
  });
  return [{ title: 'Page', verb: 'page', entries }];
}

export interface Source {
  /** What the source has, for the message that it could not be loaded. */
  readonly name: string;
  readonly load: (signal: AbortSignal) => Promise<readonly Group[]>;
}

/** The server knows definitions only for the present. */
const OF_PRESENT: readonly Source[] = [
  ...ALL_KINDS.map((kind) => ({
    name: KINDS[kind].title.toLowerCase(),
    load: (signal: AbortSignal) => definitionGroups(kind, signal),
  })),
  { name: 'whom to page', load: pageGroups },
];

/** Everything that the palette loads when it opens. Of equally good matches, an earlier source comes first. */
export const SOURCES: readonly Source[] = [
  { name: 'alerts', load: alertGroups },
  ...(pastPoint === null ? OF_PRESENT : []),
  { name: 'silences', load: silenceGroups },
];
