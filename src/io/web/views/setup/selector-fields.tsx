/** The fields with which a further team says which alerts are its own. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { TextField } from '../../components/fields.tsx';
import { resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { filterText } from '../../core/filters.ts';
import type { Cluster } from './cluster.ts';
import { selectorOf } from './own.ts';
import { selectorFor, selectorIn, valuesIn, type Selector } from './selector.ts';

interface Selecting {
  /** The matchers that each subscription of the team gets. Empty in the first run of the setup. */
  readonly matchers: readonly string[];
  /** The names of other teams that are among the values. */
  readonly otherTeams: readonly string[];
  readonly isSaved: boolean;
  /** False while a field is empty. Without a selector, the team would be paged for every alert. */
  readonly isComplete: boolean;
  readonly fields: ComponentChildren;
}

export function useSelector({ run, subscription, team, teams }: Cluster): Selecting {
  const stored = selectorOf(subscription);
  const isNew = run === 'team' && subscription === undefined;
  // Propose the team's name as a firing alert spells it. Without such an alert, lower case is the usual spelling.
  const lowerCase = team?.name.toLowerCase() ?? '';
  const filter = filterText({ name: 'team', operator: '=~', value: `(?i)${quoteMeta(lowerCase)}` });
  const path = isNew ? resource('/alerts', { query: { first: '1', filter } }) : null;
  const proposed = useData(path).value?.[0]?.labels['team'] ?? lowerCase;
  const first = isNew ? { label: 'team', values: proposed } : selectorIn(stored);
  const [selector = first, setSelector] = useState<Selector>();
  if (selector === null)
    return { matchers: stored, otherTeams: [], isSaved: true, isComplete: true, fields: null };
  const label = selector.label.trim();
  const values = valuesIn(selector);
  const isComplete = label !== '' && label !== 'severity' && values.length > 0;
  const matchers = isComplete ? [selectorFor(label, values)] : [];
  const fields = (
    <div class="abreast">
      <TextField
        label="Alerts with the label"
        help={label === 'severity' ? 'Choose another label, such as team or service.' : undefined}
        value={selector.label}
        onInput={(text) => setSelector({ ...selector, label: text })}
      />
      <TextField
        label="and one of these values"
        help="Comma-separated."
        value={selector.values}
        onInput={(text) => setSelector({ ...selector, values: text })}
      />
    </div>
  );
  const otherTeams = teams
    .map(({ name }) => name)
    .filter(
      (name) =>
        name !== team?.name && (values.includes(name) || values.includes(name.toLowerCase())),
    );
  return { matchers, otherTeams, isSaved: matchers.join() === stored.join(), isComplete, fields };
}
