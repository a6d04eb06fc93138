/** Translates the addresses that earlier releases had for History, for Review, and for one past firing of an alert. */

import { incidentAddress } from '#base/lib/text/incident-id.ts';
import { linkTo, type Route } from '../../core/router.ts';

/** If the end of a firing was not known, its link had a range of exactly this length. */
const UNKNOWN_DURATION_MS = 86_400_000;

/** Returns the link that replaces an old address, or null if the route is no old address. */
export function presentLinkOf({ path: [view, fingerprint = ''], query }: Route): string | null {
  if (view === 'incidents') return null;
  if (view === 'alerts') {
    const [from, to] = [Date.parse(query.get('from') ?? ''), Date.parse(query.get('to') ?? '')];
    // The sender chooses the start of an alert, so the end is the safer moment at which the alert fired.
    const at = to - from === UNKNOWN_DURATION_MS ? from : to || from;
    return linkTo(at ? ['incidents', incidentAddress(at, fingerprint)] : ['alerts', fingerprint]);
  }
  const kind = query.get('show') ?? '';
  const kept = [...query].filter(([name]) => name !== 'show');
  if (view === 'review') kept.unshift(['show', 'review']);
  else if (kind === '') kept.unshift(['show', 'events']);
  else if (kind !== 'incidents') kept.unshift(['show', 'events'], ['kind', kind]);
  return linkTo(['incidents'], new URLSearchParams(kept));
}
