/**
 * The field that chooses whom a check notifies. It edits the check's own routes; without any, the routing tree decides.
 */

import { useId } from 'preact/hooks';
import type { DefinitionItem } from '../../../../../api/definitions.ts';
import { Button } from '../../../components/button.tsx';
import { useData } from '../../../core/data.ts';
import { pastPoint } from '../../../core/past.ts';
import { isMap } from '../words.ts';
import { fieldText, routesOf, withoutRoute, withReceiver } from './draft.ts';
import { FieldErrors, type Form } from './fields.tsx';

export function NotifyField({
  form,
  isOfFile,
}: {
  readonly form: Form;
  readonly isOfFile: boolean;
}) {
  const id = useId();
  const known = useData<readonly { readonly name: string }[]>('api/v2/receivers', ['config']).value;
  // A check in the configuration file cannot name a receiver that the API owns, so those receivers are not offered.
  const owned = useData<readonly DefinitionItem[]>(
    isOfFile && pastPoint === null ? 'tocsin/v1/receivers' : null,
    ['config'],
  ).value;
  const ofApi = new Set(owned?.filter(({ owner }) => owner === 'api').map(({ name }) => name));
  const routes = routesOf(form.check).map((route) => (isMap(route) ? route : {}));
  const names = routes.map(({ receiver }) => fieldText(receiver));
  const faults = form.faultsOf('routes');
  return (
    <div class="field">
      <label for={id}>Notify</label>
      {routes.length > 0 && (
        <ul class="own-routes" aria-label="Own routes">
          {routes.map((route, i) => {
            const keys = Object.keys(route).filter(
              (key) => key !== 'receiver' && key !== 'continue',
            );
            const name = names[i] || 'the default receiver';
            return (
              <li key={i}>
                <span>
                  <strong>
                    <bdi>{name}</bdi>
                  </strong>{' '}
                  {keys.length > 0 && <span class="soft small">with {keys.join(', ')}</span>}
                </span>
                <Button
                  kind="quiet"
                  icon="cross"
                  name={`Remove the route to ${name}`}
                  onClick={() => {
                    form.change((check) => withoutRoute(check, i));
                    document.getElementById(id)?.focus();
                  }}
                />
              </li>
            );
          })}
        </ul>
      )}
      <select
        id={id}
        class="input"
        aria-invalid={faults.length > 0}
        aria-describedby={`${id}-faults`}
        onKeyDown={(event) => {
          // In a closed `select`, these keys change the selection, which would add every receiver that they pass. Open
          // the list instead.
          const isChoosing = /^(?:Arrow\w+|Page\w+|Home|End|\S)$/.test(event.key);
          if (
            !isChoosing ||
            event.ctrlKey ||
            event.metaKey ||
            !('showPicker' in HTMLSelectElement.prototype)
          )
            return;
          event.preventDefault();
          event.currentTarget.showPicker();
        }}
        onChange={({ currentTarget }) => {
          const { value } = currentTarget;
          currentTarget.value = '';
          if (value !== '') form.change((check) => withReceiver(check, value));
        }}
      >
        <option value="">
          {routes.length === 0 ? 'Whom the routing tree chooses' : 'Add a receiver…'}
        </option>
        {known
          ?.filter(({ name }) => !names.includes(name) && !ofApi.has(name))
          .map(({ name }) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
      </select>
      <FieldErrors id={`${id}-faults`} texts={faults} />
      {routes.at(-1)?.['continue'] === true && (
        <p class="soft small">The last route continues to the routing tree.</p>
      )}
    </div>
  );
}
