/** The editor of a check. It has a form, a plot with a preview, and the same check as YAML. */

import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { isOtherTeam } from '../ownership.ts';
import { FieldWarnings } from '../warnings/field-warnings.tsx';
import { isMap, type Definition } from '../words.ts';
import { CHECK_FORM, MORE } from './check-form.ts';
import {
  boundName,
  boundsOf,
  conditionOf,
  CONDITIONS,
  inputsOf,
  suggestedName,
  withBound,
  withCondition,
  withFollowingSummary,
  withKey,
  withLevels,
  withoutLevels,
  type Extent,
} from './draft.ts';
import { useEditing, type Subject } from './editing.ts';
import { FieldErrors, KeyField, NumberField, PairsField, type Form } from './fields.tsx';
import { Frame, TextPanel } from './frame.tsx';
import { NotifyField } from './notify-field.tsx';
import { hasUnitOfReadings, Preview } from './preview.tsx';
import { extentOf, useRecorded } from './recorded.ts';
import { RenameNotice } from './renaming.tsx';
import { problemsOfRefusal } from './requests.ts';
import { SeriesField } from './series-field.tsx';
import { SummaryField } from './summary-field.tsx';
import { TeamField, TeamWay } from './team-field.tsx';

const MORE_KEYS = ['labels', 'annotations', ...MORE.map(([key]) => key)];

export function CheckEditor(subject: Subject) {
  // The preview shows the warnings about a key. It knows no teams.
  const hasOwnNotice: Subject['hasOwnNotice'] = ({ path }) => path !== '' && path !== 'team';
  const editing = useEditing({ ...subject, form: CHECK_FORM, hasOwnNotice });
  const check = editing.definition;
  const isNew = editing.base === null;
  const [hours, setHours] = useState(24);
  const [round, setRound] = useState(0);
  const recorded = useRecorded(check, hours, round);
  const { isComputed, matched, plotted, preview } = recorded;
  const extent = useWidestExtent(
    isComputed || hasUnitOfReadings(check) ? extentOf(plotted) : null,
    JSON.stringify([check['series'], check['value'], hours]),
    matched.isBusy || preview.isBusy || recorded.readings.isBusy,
  );
  // The value alone does not show who chose a threshold: the user may type 90, which is also the form's default.
  const [typedCondition, setTypedCondition] = useState<string | null>(null);
  const isTyped = typedCondition === conditionOf(check);
  const isSuggesting = isNew && !subject.isCopy && !isTyped && hasUnitOfReadings(check);
  useSuggestedThreshold(isSuggesting ? extent : null, subject.first, editing.change);

  const previewed = problemsOfRefusal(preview.error);
  const named = (editing.problems.length > 0 ? editing.problems : previewed).filter(
    ({ key }) => key !== '',
  );
  const fielded = ['series', 'for', 'routes', conditionOf(check), 'name', 'team', ...MORE_KEYS];
  const form: Form = {
    check,
    change: (edit) =>
      editing.change((before) => {
        const after = withFollowingSummary(before, edit(before));
        return isNew ? withSuggestedName(before, after) : after;
      }),
    faultsOf: (key) => named.filter((each) => each.key === key).map(({ text }) => text),
  };
  const isReadOnly = isOtherTeam(editing.base?.team);
  const isLocked = isReadOnly || editing.unreadable !== null;
  return (
    <Frame editing={editing} isReadOnly={isReadOnly} refusal={previewed[0]?.text}>
      <fieldset class="card stack" disabled={isLocked} aria-label="When it fires">
        {inputsOf(check).map(([input, pattern], i) => (
          <SeriesField
            key={input}
            title={input === null ? 'Series' : `Series of ${input}`}
            pattern={pattern}
            matched={matched.isBusy ? undefined : matched.value?.[i]}
            faults={named
              .filter(({ key, parts }) => {
                const path = parts?.path ?? '';
                return path.startsWith('series.')
                  ? path === `series.${input}`
                  : key === 'series' && i === 0;
              })
              .map(({ text }) => text)}
            onChange={(text) => form.change((before) => withPattern(before, input, text))}
          />
        ))}
        <ConditionFields
          form={form}
          extent={extent}
          onTyped={() => setTypedCondition(conditionOf(check))}
        />
        <Preview
          {...{ form, hours, recorded }}
          isRefused={named.length > 0}
          onHours={setHours}
          onRefresh={() => setRound(round + 1)}
        />
      </fieldset>
      <div class="halves">
        <fieldset class="card stack" disabled={isLocked} aria-label="Its alerts">
          <KeyField form={form} name="name" title="Name" isRequired />
          <RenameNotice editing={editing} />
          <TeamField form={form} />
          <TeamWay editing={editing} />
          <FieldWarnings editing={editing} path={['team']} />
          <SummaryField form={form} />
          <NotifyField form={form} isOfFile={editing.base?.owner === 'file'} />
          <More form={form} />
        </fieldset>
        <TextPanel
          editing={editing}
          isReadOnly={isReadOnly}
          problems={named.filter(({ key }) => editing.isTyped || !fielded.includes(key))}
        >
          The form and this text are the same check. Keys without a field, such as{' '}
          <code>recover</code>, <code>exclude</code>, named inputs or nested routes, are edited
          here.
        </TextPanel>
      </div>
    </Frame>
  );
}

function withPattern(check: Definition, input: string | null, pattern: string): Definition {
  const { series } = check;
  return withKey(
    check,
    'series',
    input !== null && isMap(series) ? withKey(series, input, pattern) : pattern,
  );
}

/**
 * Returns `after` with a newly suggested name. The name follows the series and the condition until the user types a
 * different name.
 */
function withSuggestedName(before: Definition, after: Definition): Definition {
  const isSuggested = before['name'] === suggestedName(before) && after['name'] === before['name'];
  return isSuggested ? withKey(after, 'name', suggestedName(after)) : after;
}

/**
 * Returns the range of all values that were plotted for `key`. The plotted series depend on the threshold, so a
 * suggested threshold that followed only the current plot could go back and forth forever.
 */
function useWidestExtent(extent: Extent | null, key: string, isLoading: boolean): Extent | null {
  const widest = useRef<{ readonly key: string; readonly extent: Extent } | null>(null);
  const before = widest.current?.key === key ? widest.current.extent : extent;
  if (extent === null || before === null) return null;
  const wider: Extent = [Math.min(before[0], extent[0]), Math.max(before[1], extent[1])];
  // While requests are running, the plot may still show the values of another key.
  if (!isLoading) widest.current = { key, extent: wider };
  return wider;
}

/** Keeps the threshold just beyond the range of the readings, until the user sets a different threshold. */
function useSuggestedThreshold(
  extent: Extent | null,
  first: Definition,
  change: (edit: (before: Definition) => Definition, isSuggestion: boolean) => void,
): void {
  const last = useRef<Extent | null>(null);
  useEffect(() => {
    if (extent === null) return;
    const before = last.current;
    last.current = extent;
    change((check) => {
      const key = conditionOf(check);
      if (key === null || 'recover' in check) return check;
      const suggested = [withCondition(check, key, before)[key], before === null && first[key]];
      const isSuggested = suggested.some(
        (each) => JSON.stringify(each) === JSON.stringify(check[key]),
      );
      return isSuggested ? withFollowingSummary(check, withCondition(check, key, extent)) : check;
    }, true);
  }, [extent?.join()]);
}

function ConditionFields({
  extent,
  form,
  onTyped,
}: {
  readonly form: Form;
  readonly extent: Extent | null;
  /** Called when the user types a threshold. */
  readonly onTyped: () => void;
}) {
  const id = useId();
  const condition = conditionOf(form.check);
  const bounds = boundsOf(form.check);
  const faults = condition === null || condition === 'missing' ? [] : form.faultsOf(condition);
  const hasLevels = bounds.some(({ level }) => level !== null);
  return (
    <div>
      <div class="condition">
        <div class="field">
          <span id={`${id}-title`}>Fires when the value is</span>
          <div class="choice" role="group" aria-labelledby={`${id}-title`}>
            {CONDITIONS.map((each) => (
              <button
                key={each}
                type="button"
                aria-pressed={each === condition}
                onClick={() => {
                  if (each !== condition)
                    form.change((check) => withCondition(check, each, extent));
                }}
              >
                {each}
              </button>
            ))}
          </div>
        </div>
        {bounds.map((bound) => (
          <NumberField
            key={`${bound.level} ${bound.side}`}
            title={boundName(bound)}
            value={bound.value}
            faultsId={faults.length > 0 ? id : undefined}
            onChange={(value) => {
              onTyped();
              form.change((check) => withBound(check, bound, value));
            }}
          />
        ))}
        {condition === 'missing' && (
          <KeyField
            form={form}
            name="missing"
            title="No reading for"
            placeholder="10m"
            isRequired
          />
        )}
        <KeyField form={form} name="for" title="For at least" placeholder="0s, 5m, 3 of 5" />
        {bounds.length > 0 && (
          <Button
            kind="quiet"
            icon={hasLevels ? 'cross' : 'plus'}
            onClick={() => form.change(hasLevels ? withoutLevels : withLevels)}
          >
            {hasLevels ? 'Remove levels' : 'Add levels'}
          </Button>
        )}
      </div>
      <FieldErrors id={id} texts={faults} />
      {'recover' in form.check && 'for' in form.check && (
        <p class="soft small">
          A breach lasts until the value is back at <code>recover</code>, also while the alert is
          pending. So one reading beyond the threshold can be enough to fire the alert.
        </p>
      )}
    </div>
  );
}

function More({ form }: { readonly form: Form }) {
  const details = useRef<HTMLDetailsElement>(null);
  const hasFault = MORE_KEYS.some((key) => form.faultsOf(key).length > 0);
  const used = MORE_KEYS.filter((key) => key in form.check);
  const open = (): void => details.current?.setAttribute('open', '');
  // Open the section during rendering and not in an effect, because an effect then moves the focus to the invalid
  // field.
  if (hasFault) open();
  return (
    <details ref={details} onInvalidCapture={open}>
      <summary>
        More <span class="soft small">{used.join(', ') || 'labels, annotations, expressions'}</span>
      </summary>
      <div class="stack">
        <PairsField form={form} name="labels" title="Labels" example={['team', 'web']} />
        <PairsField
          form={form}
          name="annotations"
          title="Annotations"
          example={['runbook', 'https://…']}
        />
        <div class="pairs-of-fields">
          {MORE.map(([name, title, example]) => (
            <KeyField
              key={name}
              {...{ form, name, title }}
              placeholder={`e.g. ${example}`}
              isCode={name === 'value' || name === 'when'}
            />
          ))}
        </div>
      </div>
    </details>
  );
}
