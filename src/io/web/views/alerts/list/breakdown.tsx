/** The sidebar that counts the alerts by the values of each label. A click on a value filters by it. */

import { isSame, type Filter } from '../../../core/filters.ts';
import { receiverText } from '../../../core/integrations.ts';
import './breakdown.css';
import { facetTitle, type Facet } from './facets.ts';

interface BreakdownProps {
  readonly facets: readonly Facet[];
  readonly filters: readonly Filter[];
  readonly total: number;
  readonly onPick: (name: string, value: string) => void;
}

const FACETS_MAX = 10;

function valueText(name: string, value: string): string {
  if (name === '@acked') return { true: 'yes', false: 'no' }[value] ?? value;
  return name === '@receiver' ? receiverText(value) : value || '(none)';
}

export function Breakdown({ facets, filters, total, onPick }: BreakdownProps) {
  const isChosen = (name: string, value: string): boolean =>
    filters.some((each) => isSame(each, { name, operator: '=', value }));
  // Omit labels whose counts say nothing, because every alert has a different value or all have the same. The ids
  // of an intake are often hashes, which say nothing either.
  const informative = facets.filter(
    ({ first, name, values }) =>
      (name.startsWith('@') && (name !== '@acked' || values.has('true'))) ||
      name === 'severity' ||
      first.some(
        ([value, count]) =>
          isChosen(name, value) || (count > 1 && values.size > 1 && name !== 'intake_id'),
      ),
  );
  return (
    <aside class="breakdown" aria-label="Counts by label">
      {informative.slice(0, FACETS_MAX).map(({ first, name, values }) => (
        <section key={name}>
          <h2>{facetTitle(name)}</h2>
          <ul>
            {first.map(([value, count]) => (
              <li key={value}>
                <button
                  type="button"
                  aria-pressed={isChosen(name, value)}
                  onClick={() => onPick(name, value)}
                >
                  <meter value={count} max={total} aria-hidden="true" />
                  <bdi>{valueText(name, value)}</bdi>
                  <span>{count}</span>
                </button>
              </li>
            ))}
          </ul>
          {values.size > first.length && (
            <p class="soft small">and {values.size - first.length} more</p>
          )}
        </section>
      ))}
    </aside>
  );
}
