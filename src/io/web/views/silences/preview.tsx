/** Shows the alerts that a silence would match, according to the server. */

import type { MatchedAlert, SilencePreview } from '#service/api/silences.ts';
import { Problem } from '../../components/notices.tsx';
import { OtherTeams } from '../../components/teams/other-teams.tsx';
import { Time } from '../../components/time/time.tsx';
import type { Data } from '../../core/data.ts';
import type { Filter } from '../../core/filters.ts';
import { receiverText } from '../../core/integrations.ts';
import { AlertRows } from './alert-rows.tsx';
import { LastDay } from './last-day.tsx';
import { alertsText } from './parts.tsx';

interface PreviewProps {
  readonly data: Data<SilencePreview>;
  /** Whether the form has any matchers yet. */
  readonly isAsked: boolean;
  readonly filters: readonly Filter[];
}

/** If a silence matches more than this share of all firing alerts, the preview warns that a matcher may be missing. */
const WIDE = 0.5;

export function Preview({ data, filters, isAsked }: PreviewProps) {
  const { isOld, problem, value } = data;
  if (!isAsked) {
    return (
      <aside class="card preview" aria-label="Preview">
        <p class="soft">Name a label, and you see here which alerts would be silenced.</p>
      </aside>
    );
  }
  return (
    <aside class={isOld ? 'card preview old' : 'card preview'} aria-label="Preview">
      <Problem message={problem ?? value?.problem ?? null} />
      {value !== null && problem === null && <Found {...value} />}
      {value !== null && problem === null && <LastDay filters={filters} />}
    </aside>
  );
}

function Found({ alerts, firing, matching, receivers, silenced, teams }: SilencePreview) {
  const isWide = matching > 3 && matching > firing * WIDE;
  return (
    <>
      <p class="figure" aria-live="polite">
        <strong>{matching.toLocaleString('en')}</strong> of {firing.toLocaleString('en')} firing
        alerts {matching === 1 ? 'matches' : 'match'}
      </p>
      {matching === 0 && (
        <p class="soft">Nothing that fires now is silenced. Alerts that come later may be.</p>
      )}
      {isWide && (
        <p class="tone-warn notice">This is most of what fires. Is a condition missing?</p>
      )}
      <OtherTeams teams={teams} />
      {silenced > 0 && <p class="soft">{alertsText(silenced)} silenced already.</p>}
      {receivers.length > 0 && (
        <p>
          Not notified any more:{' '}
          {receivers.map(({ alerts: count, name }, index) => (
            <span key={name}>
              {index > 0 && ', '}
              <bdi>{receiverText(name)}</bdi> <span class="soft">({count})</span>
            </span>
          ))}
        </p>
      )}
      <MatchedAlerts alerts={alerts} />
      {alerts.length < matching && (
        <p class="soft small">and {(matching - alerts.length).toLocaleString('en')} more</p>
      )}
    </>
  );
}

export function MatchedAlerts({ alerts }: { readonly alerts: readonly MatchedAlert[] }) {
  const rows = alerts.map(({ fingerprint, labels, startsAt }) => {
    return { fingerprint, labels, note: <Time at={startsAt} /> };
  });
  return <AlertRows rows={rows} />;
}
