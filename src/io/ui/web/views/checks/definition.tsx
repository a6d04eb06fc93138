/** A definition as the configuration has it, and the link to its alerts. */

import type { DefinitionItem } from '../../../../api/definitions.ts';
import { filtersText, type Filter } from '../../core/filters.ts';
import { linkTo } from '../../core/router.ts';
import { yamlText } from './words.ts';

export function DefinitionText({
  definition,
  owner,
}: Pick<DefinitionItem, 'definition' | 'owner'>) {
  return (
    <figure class="definition">
      <figcaption>
        Definition, from {owner === 'file' ? 'the configuration file' : 'the API'}
      </figcaption>
      <pre>{yamlText(definition)}</pre>
    </figure>
  );
}

/** The firing and pending alerts with this `alertname`. */
export function alertsLink(name: string): string {
  const filter: Filter = { name: 'alertname', operator: '=', value: name };
  return linkTo(['alerts'], { filter: filtersText([filter]) });
}
