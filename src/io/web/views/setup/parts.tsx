/** The parts that the steps of the setup share. */

import type { ComponentChildren } from 'preact';
import type { DefinitionKind } from '#service/api/definitions.ts';
import { ButtonLink } from '../../components/button.tsx';
import { editLink, setupLink, setupTarget } from '../definitions/kinds.ts';

export type StepName = 'phone' | 'test' | 'name' | 'team' | 'alerts' | 'catch-all' | 'done';

/** Returns the link to a step for the team or the schedule that the present address names. */
export const stepLink: (step: StepName) => string = setupLink;

/** Returns the link to the full form of a definition, which leads back to `step`. */
export function formLink(
  kind: DefinitionKind,
  step: StepName,
  query: Readonly<Record<string, string>> = {},
): string {
  return editLink(kind, { ...query, ...setupTarget(), back: 'steps', step });
}

interface OnwardProps {
  readonly to: StepName;
  /** If the step is not done, the link offers to skip it. */
  readonly isDone: boolean;
  /** The buttons of the step. */
  readonly children?: ComponentChildren;
}

/** Whether a team's page has opened only this step. The link to any other step then leads back to that page. */
export const isSingleStep = (): boolean => 'only' in setupTarget();

/** The row of buttons at the end of a step. */
export function Onward({ children, isDone, to }: OnwardProps) {
  return (
    <div class="onward">
      {isDone && (
        <ButtonLink kind="primary" href={stepLink(to)}>
          {isSingleStep() ? 'Back to the team' : to === 'done' ? 'Finish' : 'Continue'}
        </ButtonLink>
      )}
      {children}
      {!isDone && (
        <ButtonLink kind="quiet" href={stepLink(to)}>
          Skip
        </ButtonLink>
      )}
    </div>
  );
}
