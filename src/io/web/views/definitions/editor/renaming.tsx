/** Says what saving a definition under a new name does, before the user saves. */

import type { DefinitionKind } from '#service/api/definitions.ts';
import { Icon } from '../../../components/icon.tsx';
import type { Editing } from './editing.ts';

const OF_ALERTS =
  'Its firing alerts go on under the new name, and keep their acknowledgements. Subscriptions for the name follow. If a silence or the configuration file has the name, or another source shares it, saving says what to change first.';

const CONSEQUENCES: Readonly<Record<DefinitionKind, string>> = {
  checks: OF_ALERTS,
  heartbeats: OF_ALERTS,
  intakes: `Its key and its URLs for alerts stay the same. If the tool pings a heartbeat by Grafana OnCall's URL, give that heartbeat the new name too. ${OF_ALERTS}`,
  monitors:
    'Series that begin with its name get the new name too, and the checks that watch only these series follow. A firing alert of such a check ends, and fires again for the new series.',
  people:
    'Schedules, policies, overrides and acknowledgements follow the new name, and nobody is paged again.',
  receivers: 'Everything that notifies it follows the new name. It may get its open alerts again.',
  schedules:
    'Policies, overrides and calendar links follow the new name, and nobody is paged again.',
  escalations: 'Everything that leads to it follows the new name, and running escalations go on.',
  subscriptions:
    'Running escalations go on, but holds end: an alert that an acknowledgement only holds pages at once.',
  teams:
    'Everything that it owns follows the new name. Its tokens follow too, except the tokens in the web configuration file: change their teams in that file.',
  time_intervals: 'Everything that uses it follows the new name.',
};

export function RenameNotice({ editing }: { readonly editing: Editing }) {
  const { definition, kind, name, newName, whyNoSaving } = editing;
  if (newName === null || newName === '' || whyNoSaving !== null) return null;
  const movesPingUrl = kind === 'heartbeats' && !('key' in definition);
  return (
    <p class={movesPingUrl ? 'notice tone-warn' : 'notice tone-info'}>
      <Icon name={movesPingUrl ? 'warning' : 'info'} />
      <span>
        Saving renames <bdi>{name}</bdi> to <bdi>{newName}</bdi>.{' '}
        {movesPingUrl ? (
          <strong>Its ping URL changes, and the old URL stops working: update the job. </strong>
        ) : (
          kind === 'heartbeats' &&
          'The ping URL with its key stays the same, but a URL with its name changes. '
        )}
        {CONSEQUENCES[kind]}
      </span>
    </p>
  );
}
