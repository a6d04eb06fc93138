/** The field for the matchers of a subscription. It offers the labels of the alerts that fire now. */

import { useContext, useRef } from 'preact/hooks';
import type { OfferedLabel } from '#service/api/routing.ts';
import { Button } from '../../../components/button.tsx';
import { MatcherRows } from '../../../components/matchers/matcher-rows.tsx';
import type { Filter } from '../../../core/filters.ts';
import { URGENT } from '../../setup/matchers.ts';
import { focusSoon, useField, type FieldProps } from './draft-context.ts';
import { Faults, Help } from './parts.tsx';
import { filtersIn, withFilters } from './subscription-draft.ts';
import { PreviewContext } from './subscription-preview.tsx';

/** The number of labels whose values are offered as buttons. The input fields suggest the other labels. */
const OFFERED_MAX = 4;
/** Offered if no alert that fires has a severity, because most first subscriptions are for critical alerts. */
const CRITICAL: OfferedLabel = { name: 'severity', values: [{ value: 'critical', alerts: 0 }] };

export function MatchersField({ field, path }: FieldProps) {
  const { editing, isReadOnly, value, within } = useField(path);
  const box = useRef<HTMLFieldSetElement>(null);
  const labels = useContext(PreviewContext)?.labels ?? [];
  const filters = filtersIn(value);
  const change = (next: readonly Filter[]): void =>
    editing.change((draft) => withFilters(draft, next, editing.base === null));
  const offered = [
    ...(labels.some(({ name }) => name === CRITICAL.name) ? [] : [CRITICAL]),
    ...labels,
  ];
  const unused = offered.filter(({ name }) => filters?.every((each) => each.name !== name));
  return (
    <fieldset ref={box} class="field part subscribing">
      <legend>{field.title}</legend>
      {filters === undefined ? (
        <Help text="These matchers can be edited only in the YAML." />
      ) : (
        <div class="stack">
          <div>
            <MatcherRows
              filters={filters}
              known={
                new Map(offered.map(({ name, values }) => [name, values.map((each) => each.value)]))
              }
              onChange={change}
            />
          </div>
          {!isReadOnly && unused.some(({ name }) => name === 'severity') && (
            <div>
              <Button
                onClick={() =>
                  change([
                    ...filters.filter(({ name }) => name !== ''),
                    ...(filtersIn(URGENT) ?? []),
                  ])
                }
              >
                Everything above a warning
              </Button>
              <Help text="The usual choice for a policy that wakes people. Unlike severity=critical, it also takes error, an unknown severity and a missing severity. It leaves out Watchdog." />
            </div>
          )}
          {!isReadOnly && unused.length > 0 && (
            <Help
              text={
                filters.length === 0
                  ? 'Press a label, or add a condition. The numbers count the alerts that fire now.'
                  : 'An alert must fit all conditions. Press a label to narrow the choice.'
              }
            />
          )}
          {!isReadOnly && unused.length > 0 && (
            <dl>
              {unused.slice(0, OFFERED_MAX).map(({ name, values }) => (
                <div key={name}>
                  <dt class="soft small">
                    <bdi>{name}</bdi>
                  </dt>
                  <dd class="labels">
                    {values.map(({ alerts, value: own }) => (
                      <button
                        key={own}
                        type="button"
                        class="label"
                        aria-label={`${name}=${own}${alerts > 0 ? ` ${alerts}` : ''}`}
                        onClick={() =>
                          change([
                            ...filters.filter((each) => each.name !== ''),
                            { name, operator: '=', value: own },
                          ])
                        }
                      >
                        <bdi>{own}</bdi> {alerts > 0 && <span class="name">({alerts})</span>}
                      </button>
                    ))}
                  </dd>
                </div>
              ))}
            </dl>
          )}
          <Button
            kind="quiet"
            icon="plus"
            onClick={() => {
              change([...filters, { name: '', operator: '=', value: '' }]);
              focusSoon(() => box.current?.querySelectorAll('.matcher')[filters.length]);
            }}
          >
            Add a condition
          </Button>
        </div>
      )}
      <Faults texts={within.map(({ text }) => text)} />
    </fieldset>
  );
}
