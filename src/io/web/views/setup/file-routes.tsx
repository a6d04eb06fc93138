/** Tells what the routes of the file already do with the alerts that the setup is about to page for. */

import { useState } from 'preact/hooks';
import type { ListedRoute, RoutingAnswer } from '#service/api/routing.ts';
import { NameList, Note } from '../../components/signs.tsx';
import { resource } from '../../core/api.ts';
import { messageOf, useData, usePolling } from '../../core/data.ts';
import { linkTo } from '../../core/router.ts';
import { previewSubscription } from '../definitions/editor/requests.ts';
import { useAnswer } from '../definitions/editor/use-answer.ts';
import { spelled } from './own.ts';

export interface Drops {
  /** For each list of matchers, the further matchers that leave out what the file drops on purpose. */
  readonly exclusions: readonly (readonly string[])[];
  /** The routes that drop alerts which no single matcher can leave out. */
  readonly unexcluded: readonly string[];
}

export function useRouting(): RoutingAnswer | null {
  return useData('/routing', ['config']).value;
}

/** Asks which of the alerts that match each of `lists` the file drops. `drops` is null until the answer has come. */
export function useDrops(
  lists: readonly (readonly string[])[],
  routing: RoutingAnswer | null,
): { readonly drops: Drops | null; readonly problem: string | null } {
  const [attempt, setAttempt] = useState(0);
  const tree = routing?.routes.filter(isOfTree);
  const key = JSON.stringify([lists, tree, attempt]);
  const { error, isBusy, value } = useAnswer(key, 0, async (signal): Promise<Drops> => {
    const previews = await Promise.all(
      lists.map((matchers) => previewSubscription({ matchers }, signal)),
    );
    const all = previews.flatMap(({ dropped }) => dropped);
    return {
      exclusions: previews.map(({ dropped }) =>
        dropped.flatMap(({ exclusion }) => (exclusion === null ? [] : spelled(exclusion))),
      ),
      unexcluded: [...new Set(all.flatMap((each) => (each.exclusion === null ? each.route : [])))],
    };
  });
  usePolling(() => setAttempt((before) => before + 1), Boolean(error));
  return { drops: isBusy ? null : value, problem: error ? messageOf(error) : null };
}

function isOfTree({ ownRouteOf, subscription }: ListedRoute): boolean {
  return ownRouteOf === null && subscription === undefined;
}

function asksForCritical({ matchers }: ListedRoute): boolean {
  return matchers.some(
    ({ name, operator, value }) =>
      name === 'severity' && operator.startsWith('=') && value.includes('critical'),
  );
}

/** Names whom the file already notifies of critical alerts, because a subscription adds to that and replaces nothing. */
export function AlreadyNotified({ routing }: { readonly routing: RoutingAnswer }) {
  const path = resource('/routing/match', { query: { label: 'severity=critical' } });
  const taken = useData(path, ['config']).value ?? [];
  const routes = [...taken, ...routing.routes.filter(asksForCritical)].filter(isOfTree);
  const whom = new Set(
    routes.flatMap(({ escalation, receiver }) => {
      const types = new Set(routing.recipients.find(({ name }) => name === receiver)?.integrations);
      return [
        ...(types.size === 0 ? [] : [`${receiver} (${[...types].join(', ')})`]),
        ...(escalation === null ? [] : [`the policy ${escalation}`]),
      ];
    }),
  );
  if (whom.size === 0) return null;
  return (
    <Note tone="warn">
      <a href={linkTo(['routing'])}>The routes of your file</a> already send critical alerts to{' '}
      <NameList names={[...whom]} />. Those routes stay in force. If you turn on paging here, such
      an alert is sent through both the routes and this setup.
    </Note>
  );
}
