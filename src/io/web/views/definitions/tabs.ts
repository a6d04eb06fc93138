/** The tabs of the views that have several. */

import { watchedLink } from '../../core/attention.ts';
import { ALL_KINDS, viewOfTab } from '../../core/places.ts';
import { linkTo } from '../../core/router.ts';
import { KINDS } from './kinds.ts';

export interface Tab {
  readonly name: string;
  readonly title: string;
  /** The heading of the page, if it differs from the title. */
  readonly heading?: string;
  readonly link: string;
}

function tabOf(name: string, title: string): Tab {
  return { name, title, link: watchedLink(name) };
}

function tabsOf(view: string): readonly Tab[] {
  const kinds = ALL_KINDS.filter((kind) => viewOfTab(kind) === view);
  return kinds.map((kind) =>
    tabOf(kind, kind === 'intakes' ? 'Connected tools' : KINDS[kind].title),
  );
}

const ROUTING: Tab = { name: 'routing', title: 'Routing', link: linkTo(['routing']) };

type ViewTitle = 'Checks' | 'On call' | 'Notifications' | 'Incidents';

/** The tabs by the title of their view. */
export const TABS: Readonly<Record<ViewTitle, readonly Tab[]>> = {
  Checks: [...tabsOf('checks'), tabOf('rules', 'Rules'), tabOf('series', 'Series')],
  'On call': [
    { name: 'now', title: 'Now', heading: 'On call', link: linkTo(['on-call']) },
    { name: 'me', title: 'Me', link: linkTo(['on-call'], { show: 'me' }) },
    ...tabsOf('on-call'),
  ],
  Notifications: [
    {
      name: 'deliveries',
      title: 'Deliveries',
      heading: 'Notifications',
      link: linkTo(['notifications']),
    },
    ...tabsOf('notifications').toSpliced(1, 0, ROUTING),
  ],
  Incidents: [
    { name: 'list', title: 'List', heading: 'Incidents', link: linkTo(['incidents']) },
    { name: 'review', title: 'Review', link: linkTo(['incidents'], { show: 'review' }) },
    { name: 'events', title: 'Events', link: linkTo(['incidents'], { show: 'events' }) },
  ],
};
