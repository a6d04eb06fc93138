/**
 * The field that chooses whom a check notifies: receivers and escalation policies. It edits the check's own routes;
 * without any, the routing tree decides.
 */

import { useId } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { Problem } from '../../../components/notices.tsx';
import { TeamOptions } from '../../../components/teams/by-team.tsx';
import { useData, usePolling } from '../../../core/data.ts';
import { pastPoint } from '../../../core/past.ts';
import { isMap, type Definition } from '../words.ts';
import { fieldText, routesOf, withNotified, withoutRoute } from './draft.ts';
import { FieldErrors, type Form } from './fields.tsx';
import { NotifyWarnings } from './notify-warnings.tsx';

/** The keys of a route that its row shows in words. The row only names the other keys. */
const SHOWN_KEYS = ['receiver', 'escalation', 'continue'];

export function NotifyField({
  form,
  isOfFile,
}: {
  readonly form: Form;
  readonly isOfFile: boolean;
}) {
  const id = useId();
  const { problem, refresh, value } = useData('/routing', ['config']);
  usePolling(refresh, pastPoint === null);
  const root = value?.routes[0];
  const isRootSilent =
    value?.recipients.find(({ name }) => name === root?.receiver)?.integrations.length === 0;
  const routes = routesOf(form.check).map((route) => (isMap(route) ? route : {}));
  const receiverOf = (route: Definition): string => fieldText(route['receiver'] ?? root?.receiver);
  const policyOf = (route: Definition): string =>
    fieldText(route['escalation'] ?? root?.escalation);
  const groups = [
    ['receiver', 'Receivers', value?.recipients.filter(({ isPerson }) => !isPerson), receiverOf],
    ['escalation', 'Policies', value?.escalations, policyOf],
  ] as const;
  const faults = form.faultsOf('routes');
  return (
    <div class="field">
      <label for={id}>Notify</label>
      {routes.length > 0 && (
        <ul class="own-routes" aria-label="Own routes">
          {routes.map((route, i) => {
            const keys = Object.keys(route).filter((key) => !SHOWN_KEYS.includes(key));
            const name = receiverOf(route);
            const policy = policyOf(route);
            const isDefault = route['receiver'] === undefined;
            // Next to a policy, a default receiver without integrations is neither chosen nor notified.
            const isNamed = !(isDefault && policy !== '' && isRootSilent);
            const targets = [
              ...(isNamed ? [name || 'the default receiver'] : []),
              ...(policy === '' ? [] : [`the policy ${policy}`]),
            ];
            return (
              <li key={i}>
                <span>
                  {isNamed && (
                    <>
                      {isDefault && 'The default receiver '}
                      <Name name={name} />
                    </>
                  )}
                  {policy !== '' && (
                    <>
                      {isNamed ? 'and the' : 'The'} policy <Name name={policy} />
                    </>
                  )}
                  {keys.length > 0 && <span class="soft small">with {keys.join(', ')}</span>}
                </span>
                <Button
                  kind="quiet"
                  icon="cross"
                  name={`Remove the route to ${targets.join(' and ')}`}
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
        aria-describedby={`${id}-faults ${id}-warnings`}
        onKeyDown={(event) => {
          // In a closed `select`, these keys change the selection, which would add every choice that they pass. Open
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
          // A receiver and a policy can have the same name, so the value of an option begins with its key.
          const [, kind, name] = /^(\w+):([^]*)$/.exec(currentTarget.value) ?? [];
          currentTarget.value = '';
          if (name === undefined) return;
          const key = kind === 'escalation' ? kind : 'receiver';
          form.change((check) => withNotified(check, key, name, Boolean(root?.escalation)));
        }}
      >
        <option value="">
          {routes.length === 0
            ? 'Default: by the labels of the alert'
            : 'Add a receiver or a policy…'}
        </option>
        {groups.map(([key, title, items = [], chosenBy]) => {
          const chosen = new Set(routes.map(chosenBy));
          // A check in the configuration file cannot name an item that the API owns, so such items are not offered.
          const offered = items.filter(
            ({ name, owner }) => !chosen.has(name) && !(isOfFile && owner === 'api'),
          );
          return <TeamOptions key={key} title={title} items={offered} prefix={`${key}:`} />;
        })}
      </select>
      <FieldErrors id={`${id}-faults`} texts={faults} />
      {value === null && <Problem message={problem} />}
      {routes.at(-1)?.['continue'] === true && (
        <p class="soft small">The last route continues to the routing tree.</p>
      )}
      <div id={`${id}-warnings`} class="notify-warnings" aria-live="polite">
        {value !== null && (
          <NotifyWarnings
            form={form}
            routing={value}
            receivers={routes.map(receiverOf)}
            policies={routes.map(policyOf)}
            onChanged={() => document.getElementById(id)?.focus()}
          />
        )}
      </div>
    </div>
  );
}

function Name({ name }: { readonly name: string }) {
  return (
    <>
      <strong>
        <bdi>{name}</bdi>
      </strong>{' '}
    </>
  );
}
