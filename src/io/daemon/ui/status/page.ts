/**
 * Renders the status page, which shows firing and pending alerts, recent notifications, and the state of the node. It
 * is one HTML document without scripts, so it works in every browser, and even if the web interface does not.
 *
 * Guarantees:
 * - The page is a pure function of one state and one time.
 * - All untrusted text is escaped.
 * - The size of the page is bounded, however large the incident is.
 * - Each status is shown by a word and a symbol, never by colour alone.
 */

import type { PageFacts, StatusPage } from '#base/ports/ui.ts';
import { html, type Markup } from '#base/template/markup.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { unmatchedChecks } from '#fold/sources/conditions/check-census.ts';
import { expiredAlerts } from '#service/queries/alerts/expired-alerts.ts';
import { alertsReachingNobody } from '#service/queries/alerts/reach.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { unknownChecks } from '#views/census/unknown.ts';
import { alertsSection, pendingSection } from './alerts.ts';
import { groupsSection, notificationsSection } from './decisions.ts';
import { deliveriesSection } from './deliveries.ts';
import { ICON } from './icon.ts';
import { monitorsSection } from './monitors.ts';
import { nodeSection } from './node.ts';
import { STYLE } from './style.ts';
import { downNames, summary, type Counts } from './summary.ts';

export interface PageOptions {
  readonly version: string;
  readonly localTimeIn: LocalTimeIn;
}

/** Returns the renderer of the page, and the files that the page loads from `assets/`. */
export function createStatusPage(options: PageOptions): StatusPage {
  return {
    *html(facts) {
      return (yield* document(facts, options)).text;
    },
    assets: {
      'style.css': { type: 'text/css; charset=utf-8', body: STYLE },
      'icon.svg': { type: 'image/svg+xml', body: ICON },
    },
  };
}

const REFRESH_SECONDS = 5;

function* document(facts: PageFacts, { version, localTimeIn }: PageOptions): Interruptible<Markup> {
  const { view, status, now } = facts;
  const alerts = yield* alertsSection(view.state, now, localTimeIn);
  const pending = yield* pendingSection(view.state, now);
  const groups = yield* groupsSection(view.state, now);
  const notifications = yield* notificationsSection(view.state, now);
  const deliveries = yield* deliveriesSection(view.state, now);
  const unmatched = yield* unmatchedChecks(view.state);
  const { instances: unknown } = yield* unknownChecks(view.state, now);
  const counts: Counts = {
    unknownChecks: new Set([...unmatched, ...unknown.keys()]).size,
    expired: (yield* expiredAlerts(view.state))?.count ?? 0,
    firing: alerts.count,
    reachingNobody:
      (yield* alertsReachingNobody({ state: view.state, now, localTimeIn }))?.count ?? 0,
    pending: pending.count,
    owed: notifications.owedCount,
    groups: view.state.groups.size,
  };
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content="light dark" />
        ${facts.refreshes ? html`<meta http-equiv="refresh" content="${REFRESH_SECONDS}" />` : ''}
        <title>${titleOf(counts, facts)}</title>
        <link rel="icon" href="assets/icon.svg" type="image/svg+xml" />
        <link rel="stylesheet" href="assets/style.css" />
      </head>
      <body>
        <header>
          <img src="assets/icon.svg" alt="" width="36" height="36" />
          <h1>Tocsin</h1>
          <p class="where">${status.name} · ${status.role}${facts.isReady ? '' : ' · not ready'}</p>
          <p class="refresh">${refreshLink(facts)}</p>
        </header>
        <main>
          ${summary(counts, facts)} ${alerts.markup} ${pending.markup} ${groups} ${deliveries}
          ${notifications.markup} ${monitorsSection(facts)} ${nodeSection(facts)}
        </main>
        <footer>
          <p>
            Tocsin ${version} · <a href="tocsin/v1/status">status</a> ·
            <a href="tocsin/v1/notifications">notifications</a> · <a href="./">web interface</a> ·
            <a href="api/v2/alerts">alerts</a> · <a href="api/v2/silences">silences</a> ·
            <a href="metrics">metrics</a> · <a href="./#/manual">manual</a>
          </p>
        </footer>
      </body>
    </html> `;
}

/** The title summarizes the state for users who have the page in another tab. */
function titleOf(counts: Counts, facts: PageFacts): string {
  const { firing } = counts;
  if (facts.status.leader === null) return 'No leader · Tocsin';
  if (facts.troubles.length > 0) return `Trouble · ${firing} firing · Tocsin`;
  if (downNames(facts).length > 0) return `Member down · ${firing} firing · Tocsin`;
  return firing + counts.unknownChecks + counts.expired === 0
    ? 'All quiet · Tocsin'
    : `${firing} firing · Tocsin`;
}

function refreshLink({ now, refreshes }: PageFacts): Markup {
  const at = new Date(now).toISOString().slice(11, 19);
  return refreshes
    ? html`As of ${at} UTC, refreshed every ${REFRESH_SECONDS} s ·
        <a href="?refresh=off">hold still</a>`
    : html`As of ${at} UTC, holding still · <a href="status">refresh</a>`;
}
