/** The list of views. The first segment of the route selects a view, and the view's code is loaded only then. */

import type { ComponentType } from 'preact';
import type { IconName } from './components/icon.tsx';
import { resource, type Source } from './core/api.ts';
import type { Route } from './core/router.ts';

export interface View {
  /** The first segment of the view's route, which is also the name of its icon. */
  readonly name: IconName;
  readonly title: string;
  /** If set, the view has no tab of its own, and belongs to the tab with this name. The header has space for seven tabs. */
  readonly tab?: IconName;
  /**
   * The key that opens the view after `g`. The default is the first letter of `name`; set this if another view has the
   * same letter.
   */
  readonly key?: string;
  /**
   * The path of the view's first request when there is no filter. It is prefetched while the view's code is loading.
   */
  readonly reads?: Source;
  readonly load: () => Promise<ComponentType<Route>>;
}

export const VIEWS: readonly View[] = [
  {
    name: 'alerts',
    title: 'Alerts',
    reads: resource('/alerts', { query: { first: 30, owners: true, standing: true } }),
    load: async () => (await import('./views/alerts/alerts.tsx')).Alerts,
  },
  {
    name: 'checks',
    title: 'Checks',
    key: 'k',
    load: async () => (await import('./views/checks/checks.tsx')).Checks,
  },
  {
    name: 'silences',
    title: 'Silences',
    load: async () => (await import('./views/silences/silences.tsx')).Silences,
  },
  {
    name: 'on-call',
    title: 'On call',
    load: async () => (await import('./views/on-call/on-call.tsx')).OnCall,
  },
  {
    name: 'notifications',
    title: 'Notifications',
    load: async () => (await import('./views/notifications/notifications.tsx')).Notifications,
  },
  {
    name: 'routing',
    title: 'Routing',
    tab: 'notifications',
    load: async () => (await import('./views/routing/routing.tsx')).Routing,
  },
  {
    name: 'setup',
    title: 'Set up paging',
    tab: 'on-call',
    key: 'u',
    load: async () => (await import('./views/setup/setup.tsx')).Setup,
  },
  {
    name: 'incidents',
    title: 'Incidents',
    load: async () => (await import('./views/incidents/incidents.tsx')).Incidents,
  },
  {
    name: 'cluster',
    title: 'Cluster',
    load: async () => (await import('./views/cluster/cluster.tsx')).Cluster,
  },
  {
    name: 'manual',
    title: 'Manual',
    // No tab has this name, so none is marked while the manual is shown.
    tab: 'manual',
    load: async () => (await import('./views/manual/manual.tsx')).Manual,
  },
];
