/** Links from the web interface to the manual that the node serves. */

import type { DefinitionKind } from '#service/api/definitions.ts';
import { linkTo } from '../core/router.ts';
import './help.css';
import { Icon } from './icon.tsx';

/**
 * A place in the manual. Write both fields as literals, `page` first: a test finds them in the source, and checks that
 * the place exists.
 */
export interface Place {
  /** The name of a file in `docs/guides` or `docs/reference`, without `.md`. */
  readonly page: string;
  /** The anchor of a heading, as GitHub makes it. Without it, the link leads to the top of the page. */
  readonly section?: string | undefined;
}

/** The place that explains each kind of definition, for `<Help {...HELP_OF_KIND[kind]} />`. */
export const HELP_OF_KIND: Readonly<Record<DefinitionKind, Place>> = {
  checks: { page: 'checks' },
  heartbeats: { page: 'heartbeats' },
  intakes: { page: 'intakes' },
  monitors: { page: 'monitors' },
  receivers: { page: 'channels' },
  time_intervals: { page: 'silences', section: 'time-intervals' },
  people: { page: 'on-call-reference', section: 'keys' },
  schedules: { page: 'schedules', section: 'rotations' },
  escalations: { page: 'on-call', section: 'the-rules' },
  subscriptions: { page: 'routing', section: 'subscriptions' },
  teams: { page: 'teams' },
};

export function manualLink({ page, section }: Place): string {
  return linkTo(['manual', ...page.split('/')], section === undefined ? {} : { section });
}

/**
 * A small link to a place in the manual. It opens a new tab, so that a form keeps what was typed. With `rel="opener"`,
 * the new tab inherits the session storage, and so does not ask for a token again.
 */
export function Help({ children = 'Help', ...place }: Place & { readonly children?: string }) {
  return (
    <a
      class="help-link"
      href={manualLink(place)}
      target="_blank"
      rel="opener"
      title="Opens the manual in a new tab"
    >
      <Icon name="manual" />
      {children}
    </a>
  );
}
