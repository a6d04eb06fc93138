/** Renders a definition as YAML, where it is edited, and the button that opens its editor. Also builds the link to the alerts of a definition. */

import type { DefinitionItem, DefinitionKind } from '../../../../../api/definitions.ts';
import { ButtonLink } from '../../../components/button.tsx';
import { equalTo } from '../../../components/matchers/equal-to.ts';
import { filtersText } from '../../../core/filters.ts';
import { linkTo } from '../../../core/router.ts';
import { editLink } from '../kinds.ts';
import { yamlText } from '../words.ts';

interface DefinitionProps extends Pick<DefinitionItem, 'definition' | 'name' | 'owner'> {
  readonly kind: DefinitionKind;
}

export function DefinitionText({ definition, kind, name, owner }: DefinitionProps) {
  return (
    <figure class="definition">
      <figcaption>
        Definition, {owner === 'file' ? 'from the configuration file' : 'editable here'}
      </figcaption>
      <pre>{yamlText(definition)}</pre>
      {kind !== 'checks' && <EditButton kind={kind} name={name} owner={owner} />}
    </figure>
  );
}

/** Opens the editor. For a definition of the file, the editor shows the definition and says how to change it. */
export function EditButton({ kind, name, owner }: Omit<DefinitionProps, 'definition'>) {
  return (
    <ButtonLink icon={owner === 'api' ? 'edit' : 'info'} href={editLink(kind, { name })}>
      {owner === 'api' ? 'Edit' : 'How to edit'}
    </ButtonLink>
  );
}

export function Owner({ owner }: Pick<DefinitionItem, 'owner'>) {
  return owner === 'api' ? (
    <span class="owner editable">editable here</span>
  ) : (
    <span class="owner">from the file</span>
  );
}

/** Returns the link to the firing and pending alerts with this `alertname`. */
export function alertsLink(name: string): string {
  return linkTo(['alerts'], { filter: filtersText(equalTo({ alertname: name })) });
}
