/** Leads from an alert to the editor of subscriptions. */

import { ButtonLink } from '../../../components/button.tsx';
import { equalTo } from '../../../components/matchers/equal-to.ts';
import { filtersText } from '../../../core/filters.ts';
import { pastPoint } from '../../../core/past.ts';
import { editLink } from '../../definitions/kinds.ts';

interface SendToProps {
  readonly labels: Readonly<Record<string, string>>;
  readonly kind: 'quiet' | 'plain';
}

/** The link to a new subscription for alerts with the same name and severity. An alert with neither offers all its labels. */
export function SendTo({ kind, labels }: SendToProps) {
  if (pastPoint !== null) return null;
  const all = equalTo(labels);
  const alike = all.filter(({ name }) => name === 'alertname' || name === 'severity');
  const matchers = filtersText(alike.length > 0 ? alike : all);
  return (
    <ButtonLink kind={kind} icon="notifications" href={editLink('subscriptions', { matchers })}>
      Send alerts like this to…
    </ButtonLink>
  );
}
