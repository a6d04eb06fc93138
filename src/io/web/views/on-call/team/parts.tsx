/** What the sections of a team's page share: their data, their frame, and the links that return to the page. */

import type { ComponentChildren } from 'preact';
import type { DefinitionItem, DefinitionKind } from '#service/api/definitions.ts';
import type { RoutingAnswer } from '#service/api/routing.ts';
import type { ScheduleDetails } from '#service/api/schedules.ts';
import { linkTo } from '../../../core/router.ts';
import { editLink } from '../../definitions/kinds.ts';
import type { Cluster } from '../../setup/cluster.ts';

export interface TeamProps {
  readonly team: DefinitionItem;
  readonly cluster: Cluster;
  readonly routing: RoutingAnswer;
  /** The policies that the team owns. Policies of low urgency come last. */
  readonly policies: readonly DefinitionItem[];
  /** The schedules that these policies page, in the order of their steps, and then the team's other schedules. */
  readonly schedules: readonly ScheduleDetails[];
}

export function Section({
  children,
  title,
}: {
  readonly title: string;
  readonly children: ComponentChildren;
}) {
  return (
    <section class="card parts" aria-label={title}>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

export function editorLink(team: DefinitionItem, kind: DefinitionKind, query = {}): string {
  return editLink(kind, { ...query, back: 'team', team: team.name });
}

export function singleStepLink(team: DefinitionItem, step: 'team' | 'alerts'): string {
  return linkTo(['setup', step], { team: team.name, only: step });
}
