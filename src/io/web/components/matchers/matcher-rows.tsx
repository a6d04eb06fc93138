/** The input fields for a list of matchers, one row for each. */

import { useId } from 'preact/hooks';
import { filterText, type Filter, type Operator } from '../../core/filters.ts';
import { Button } from '../button.tsx';
import './matcher-rows.css';

const OPERATORS: readonly (readonly [Operator, string])[] = [
  ['=', 'is'],
  ['!=', 'is not'],
  ['=~', 'matches'],
  ['!~', 'matches not'],
];

interface MatcherRowsProps {
  readonly filters: readonly Filter[];
  readonly onChange: (filters: readonly Filter[]) => void;
  /** The names of the labels that the fields suggest, each with the values to suggest. */
  readonly known: ReadonlyMap<string, readonly string[]>;
  readonly isHidden?: boolean;
}

export function MatcherRows({ filters, isHidden = false, known, onChange }: MatcherRowsProps) {
  const list = useId();
  const change = (index: number, changes: Partial<Filter>): void =>
    onChange(filters.map((each, at) => (at === index ? { ...each, ...changes } : each)));
  return (
    <>
      {filters.map((filter, index) => (
        <div key={index} class="matcher" hidden={isHidden}>
          <input
            class="input"
            aria-label={`Label ${index + 1}`}
            placeholder="label"
            list={`${list}-names`}
            required
            autocapitalize="off"
            spellcheck={false}
            value={filter.name}
            onInput={({ currentTarget }) => change(index, { name: currentTarget.value.trim() })}
          />
          <select
            class="input"
            aria-label={`Comparison ${index + 1}`}
            value={filter.operator}
            onChange={({ currentTarget }) =>
              change(index, { operator: currentTarget.value as Operator })
            }
          >
            {OPERATORS.map(([operator, words]) => (
              <option key={operator} value={operator}>
                {operator} {words}
              </option>
            ))}
          </select>
          <input
            class="input"
            aria-label={`Value ${index + 1}`}
            placeholder={filter.operator.endsWith('~') ? 'expression, such as eu-.*' : 'value'}
            list={`${list}-${index}`}
            autocapitalize="off"
            spellcheck={false}
            value={filter.value}
            onInput={({ currentTarget }) => change(index, { value: currentTarget.value })}
          />
          <datalist id={`${list}-${index}`}>
            {(known.get(filter.name) ?? []).map((value) => (
              <option key={value} value={value} />
            ))}
          </datalist>
          <Button
            kind="quiet"
            icon="cross"
            name={`Remove ${filterText(filter)}`}
            onClick={() => onChange(filters.filter((_, at) => at !== index))}
          />
        </div>
      ))}
      <datalist id={`${list}-names`}>
        {[...known.keys()].map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}
