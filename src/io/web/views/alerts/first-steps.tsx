/** The card that leads from the Alerts view of a new node to the guided setup. */

import type { SetupAnswer } from '#service/api/forms.ts';
import { Button, ButtonLink } from '../../components/button.tsx';
import { applied } from '../../core/live.ts';
import { linkTo } from '../../core/router.ts';
import { invitation } from '../../core/setup.ts';
import './first-steps.css';

export function FirstSteps({ setup }: { readonly setup: SetupAnswer }) {
  // A shard pages nobody. Its notifying cluster has the people.
  if (applied.value?.shard !== undefined) return null;
  return (
    <section class="card first-steps" aria-labelledby="first-steps">
      <div>
        <h2 id="first-steps">Get your alerts on your phone</h2>
        <p class="soft">
          Four steps, and no file to edit: your phone, a test page, your team's turns, and your
          Prometheus, Zabbix, Grafana, cron jobs or other tools.
        </p>
      </div>
      <ButtonLink kind="primary" href={linkTo(['setup'])}>
        {setup.person === null ? 'Set up paging' : 'Continue the setup'}
      </ButtonLink>
      <Button kind="quiet" onClick={() => (invitation.value = 'closed')}>
        Hide
      </Button>
    </section>
  );
}
