/** The parts that the steps of the setup share. The page Me uses some of them too. */

import type { ComponentChildren } from 'preact';
import { useId, useState } from 'preact/hooks';
import type { DefinitionKind } from '../../../service/api/definitions.ts';
import { ButtonLink } from '../../components/button.tsx';
import { messageOf } from '../../core/data.ts';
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

interface TextFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly type?: 'text' | 'time' | 'password' | 'email' | 'tel';
  readonly help?: string | undefined;
  readonly placeholder?: string;
  readonly isOptional?: boolean;
}

export function TextField({ help, isOptional, label, onInput, ...input }: TextFieldProps) {
  const id = useId();
  // Preact's types accept only a literal as the type of an input.
  const kind: object = { type: input.type ?? 'text' };
  return (
    <div>
      <label class="field">
        <span>{label}</span>
        <input
          class="input"
          {...kind}
          value={input.value}
          placeholder={input.placeholder}
          required={isOptional !== true}
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          aria-describedby={help === undefined ? undefined : id}
          onInput={(event) => onInput(event.currentTarget.value)}
        />
      </label>
      {help !== undefined && (
        <p id={id} class="soft small">
          {help}
        </p>
      )}
    </div>
  );
}

interface SelectFieldProps<Value> {
  readonly label: string;
  readonly value: Value;
  readonly options: readonly (readonly [value: Value, title: string])[];
  readonly onInput: (value: Value) => void;
}

export function SelectField<Value extends string>({
  label,
  onInput,
  options,
  value,
}: SelectFieldProps<Value>) {
  return (
    <label class="field">
      <span>{label}</span>
      <select
        class="input"
        value={value}
        onChange={(event) => onInput(event.currentTarget.value as Value)}
      >
        {options.map(([each, title]) => (
          <option key={each} value={each}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}

/** An error in what the user has typed. Its message is shown as it is. */
export class InputError extends Error {}

interface Action {
  readonly isBusy: boolean;
  /** Why the last run failed, or null. */
  readonly problem: string | null;
  /** Starts `work`, unless the previous work is still running. */
  readonly run: (work: () => Promise<unknown>) => void;
}

export function useAction(): Action {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const run: Action['run'] = (work) => {
    if (isBusy) return;
    setBusy(true);
    setProblem(null);
    void work()
      .catch((error: unknown) =>
        setProblem(error instanceof InputError ? error.message : messageOf(error)),
      )
      .finally(() => setBusy(false));
  };
  return { isBusy, problem, run };
}
