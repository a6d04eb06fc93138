/** The input fields for the matchers of a silence, one row for each. An alert is silenced only if all of them match. */

import { useEffect, useRef, useState } from 'preact/hooks';
import type { SilencePreview } from '#service/api/silences.ts';
import { Button } from '../../components/button.tsx';
import { MatcherRows } from '../../components/matchers/matcher-rows.tsx';
import type { Filter } from '../../core/filters.ts';
import { matcherOf } from './actions.ts';
import { Matchers } from './parts.tsx';

interface MatcherFieldsProps {
  readonly filters: readonly Filter[];
  readonly onChange: (filters: readonly Filter[]) => void;
  readonly preview: SilencePreview | null;
}

export function MatcherFields({ filters, onChange, preview }: MatcherFieldsProps) {
  const known = valuesOf(preview);
  // Show prefilled matchers as compact chips until the user asks to edit them. They are rarely changed, and their
  // fields would fill a phone's screen.
  const [isEdited, setEdited] = useState(false);
  const isCompact = !isEdited && filters.every(({ name }) => name !== '');
  const fields = useRef<HTMLFieldSetElement>(null);
  useEffect(() => {
    // The Edit button had the focus and has disappeared, so move the focus to the first field.
    if (isEdited && document.activeElement === document.body) {
      fields.current?.querySelector('input')?.focus();
    }
  }, [isEdited]);
  return (
    <fieldset ref={fields} class="matchers">
      <legend>Silence alerts for which all of this is true</legend>
      {isCompact && <Matchers matchers={filters.map(matcherOf)} />}
      <MatcherRows
        filters={filters}
        known={new Map([...known].map(([name, values]) => [name, [...values.keys()]]))}
        isHidden={isCompact}
        onChange={(changed) => {
          setEdited(true);
          onChange(changed);
        }}
      />
      <div class="more">
        {isCompact && (
          <Button kind="quiet" icon="edit" onClick={() => setEdited(true)}>
            Edit the conditions
          </Button>
        )}
        <Button
          kind="quiet"
          icon="plus"
          onClick={() => onChange([...filters, { name: '', operator: '=', value: '' }])}
        >
          Add a condition
        </Button>
        <Narrower filters={filters} known={known} preview={preview} onChange={onChange} />
      </div>
    </fieldset>
  );
}

/** For each label, how many alerts in the preview have each of its values. */
type Known = ReadonlyMap<string, ReadonlyMap<string, number>>;

function valuesOf(preview: SilencePreview | null): Known {
  const known = new Map<string, Map<string, number>>();
  for (const { labels } of preview?.alerts ?? []) {
    for (const [name, value] of Object.entries(labels)) {
      const values = known.get(name) ?? new Map<string, number>();
      known.set(name, values.set(value, (values.get(value) ?? 0) + 1));
    }
  }
  return known;
}

/**
 * A label with more distinct values than this is not offered, because it identifies single alerts rather than groups of
 * them.
 */
const VALUES_MAX = 4;
const OFFERED_MAX = 6;

interface NarrowerProps extends MatcherFieldsProps {
  readonly known: Known;
}

/**
 * Offers label values that only some of the matching alerts have. A click adds that value as a matcher, which narrows
 * the silence.
 */
function Narrower({ filters, known, onChange, preview }: NarrowerProps) {
  if (preview === null || preview.matching < 2) return null;
  const named = new Set(filters.map(({ name }) => name));
  const offered = [...known]
    .filter(([name, { size }]) => !named.has(name) && size > 1 && size <= VALUES_MAX)
    .flatMap(([name, values]) => Array.from(values, ([value, count]) => ({ name, value, count })))
    .slice(0, OFFERED_MAX);
  if (offered.length === 0) return null;
  return (
    <span class="labels">
      <span class="soft small">Narrow to</span>
      {offered.map(({ count, name, value }) => (
        <button
          key={`${name}=${value}`}
          type="button"
          class="label"
          onClick={() => onChange([...filters, { name, operator: '=', value }])}
        >
          <span class="name">{name}=</span>
          <bdi>{value}</bdi> <span class="name">({count})</span>
        </button>
      ))}
    </span>
  );
}
