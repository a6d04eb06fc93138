/** Warns if the own routes of a check take its alerts out of an escalation, or notify somebody whom nothing reaches. */

import type { ComponentChildren } from 'preact';
import type { RoutingAnswer } from '#service/api/routing.ts';
import { Button } from '../../../components/button.tsx';
import { Icon } from '../../../components/icon.tsx';
import { failureText, recipientsOf } from '../../../core/recipients.ts';
import { withRoutingTree } from './draft.ts';
import type { Form } from './fields.tsx';
import { lostPolicies } from './lost-policies.ts';

interface NotifyWarningsProps {
  readonly form: Form;
  readonly routing: RoutingAnswer;
  /** The receiver of each own route. */
  readonly receivers: readonly string[];
  /** The policy of each own route, or '' for a route without a policy. */
  readonly policies: readonly string[];
  /** Is called after a button has removed its own warning, so that the focus can move to another element. */
  readonly onChanged: () => void;
}

export function NotifyWarnings(props: NotifyWarningsProps) {
  const { form, onChanged, policies, receivers, routing } = props;
  const lost = lostPolicies(form.check, routing.routes);
  const canRestore = lostPolicies(withRoutingTree(form.check), routing.routes).length === 0;
  const chosen = routing.escalations.filter(({ name }) => policies.includes(name));
  const paged = chosen.flatMap(({ steps }) => steps.flatMap(({ recipients }) => recipients));
  const recipients = [...new Set([...receivers, ...paged])].flatMap(
    (name) => recipientsOf(routing).get(name) ?? [],
  );
  // A receiver without integrations is the usual partner of a policy, so it is no mistake next to a policy.
  const empty = recipients.filter(
    ({ integrations, name }) =>
      integrations.length === 0 && receivers.some((each, i) => each === name && policies[i] === ''),
  );
  const restore = (): void => {
    form.change(withRoutingTree);
    onChanged();
  };
  return (
    <>
      {lost.length > 0 && (
        <Warning
          action={canRestore && <Button onClick={restore}>Also use the routing tree</Button>}
        >
          This choice takes alerts out of their escalation. The routing tree can escalate them by
          the {lost.length === 1 ? 'policy' : 'policies'} <bdi>{lost.join(', ')}</bdi>, but with
          these routes no policy runs.
        </Warning>
      )}
      {recipients.flatMap((recipient) =>
        recipient.failing.map((failure) => (
          <Warning key={failure.integration}>
            <bdi>{recipient.name}</bdi>'s {failureText(failure)}.
          </Warning>
        )),
      )}
      {empty.map(({ name }) => (
        <Warning key={name}>
          <bdi>{name}</bdi> has no channel, so it sends nothing.
        </Warning>
      ))}
      {chosen
        .filter(({ steps }) => steps.every((step) => step.recipients.length === 0))
        .map(({ name }) => (
          <Warning key={`policy ${name}`}>
            Nobody is on call now in any step of the policy <bdi>{name}</bdi>.
          </Warning>
        ))}
    </>
  );
}

interface WarningProps {
  readonly children: ComponentChildren;
  readonly action?: ComponentChildren;
}

function Warning({ action, children }: WarningProps) {
  return (
    <div class="tone-warn">
      <Icon name="warning" />
      <p>{children}</p>
      {action}
    </div>
  );
}
