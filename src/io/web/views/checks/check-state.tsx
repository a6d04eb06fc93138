/**
 * Renders the status of a check: its state, its counts, its patterns that match nothing, and its instances without a
 * value.
 */

import type { CheckStatus } from '#service/api/definitions.ts';
import { InstanceMark } from '../../components/checks/instance-state.tsx';
import { Icon } from '../../components/icon.tsx';
import { Mark } from '../../components/mark.tsx';
import { resource } from '../../core/api.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { filterText } from '../../core/filters.ts';
import { linkTo } from '../../core/router.ts';
import { inPageZone } from '../../core/time.ts';
import { isMap, type Definition } from '../definitions/words.ts';

export function matchesNothing({ unmatched = [] }: CheckStatus): boolean {
  return unmatched.length > 0;
}

/** Returns whether the check's patterns match series, but every instance is unknown. */
export function hasNoValue(status: CheckStatus): boolean {
  return (
    !matchesNothing(status) &&
    status.unknown !== undefined &&
    status.unknown.count === status.unknown.of
  );
}

interface CheckMarkProps {
  readonly name: string;
  readonly definition: Definition;
  readonly status: CheckStatus;
}

/** The mark of a firing check, in the colour of its severity. A check with levels asks for its most urgent alert. */
function FiringMark({ definition, name }: CheckMarkProps) {
  const { above, below, labels, outside, severity } = definition;
  const filter = filterText({ name: 'alertname', operator: '=', value: name });
  const { value } = useData(
    [above, below, outside].some(isMap)
      ? resource('/alerts', { query: { first: 1, filter } })
      : null,
  );
  const found = value?.[0]?.labels['severity'] ?? severity ?? (isMap(labels) && labels['severity']);
  return <InstanceMark state="firing" severity={typeof found === 'string' ? found : undefined} />;
}

export function CheckMark(props: CheckMarkProps) {
  const { status } = props;
  // The key makes the mark ask again whenever the number of alerts changes.
  if (status.firing > 0) return <FiringMark key={status.firing} {...props} />;
  if (matchesNothing(status)) {
    return (
      <Mark tone="warn" icon="question">
        matches nothing
      </Mark>
    );
  }
  const { pending, unknown } = status;
  if (pending > 0) return <InstanceMark state="pending" />;
  if (unknown === undefined) return <InstanceMark state="ok" />;
  const cause = unknown.cause === 'no-value' ? 'no value' : 'not evaluated';
  return (
    <Mark tone="warn" icon="question">
      {hasNoValue(status) ? cause : 'partly unknown'}
    </Mark>
  );
}

/** Names the unit, because a series can have one alert for each level, so there may be more alerts than series. */
export function Counts({ firing, pending, series, unknown }: CheckStatus) {
  return (
    <span class="counts">
      {firing > 0 && <strong>{counted(firing, 'alert')} firing</strong>}
      {pending > 0 && <strong>{pending.toLocaleString('en')} pending</strong>}
      {unknown !== undefined && <strong>{unknown.count.toLocaleString('en')} unknown</strong>}
      <span class="soft">{counted(series, 'series', 'series')}</span>
    </span>
  );
}

export function seriesLink(text: string): string {
  return linkTo(['checks'], { show: 'series', q: text });
}

interface UnmatchedProps extends CheckStatus {
  /** The link to the editor of the check. */
  readonly editor: string;
  /** The editor cannot save a check that the file owns. Undefined while the owner is not known. */
  readonly owner: 'file' | 'api' | undefined;
}

/** Renders a warning for each pattern that matches no series. */
export function Unmatched({ editor, owner, unmatched = [] }: UnmatchedProps) {
  return (
    <>
      {unmatched.map(({ input, isExcluded, nearest, pattern }) => (
        <div key={input} class="unmatched">
          <Icon name="warning" />
          <div>
            <p>
              {isExcluded === true ? 'The check excludes every series of' : 'No series matches'}{' '}
              <code>{pattern}</code>
              {input !== 'series' && ` (input ${input})`}.{' '}
              {owner === 'api' && <a href={editor}>Correct the pattern</a>}
              {owner === 'file' && 'Correct the pattern in the configuration file, and reload.'}
            </p>
            <Nearest names={nearest} />
          </div>
        </div>
      ))}
    </>
  );
}

/** Explains why a check has no value at all, although its patterns match. */
export function Unknown(status: CheckStatus) {
  if (status.unknown === undefined || !hasNoValue(status)) return null;
  const { count, instance, reason } = status.unknown;
  return (
    <div class="unmatched">
      <Icon name="warning" />
      <p>
        {count > 1 ? 'Every instance is unknown, such as ' : 'Unknown'}
        {instance !== '' && (
          <>
            {count === 1 && ' for '}
            <code>{instance}</code>
          </>
        )}
        : {inPageZone(reason)}.
      </p>
    </div>
  );
}

/** Renders the notes of a check, such as that its value is an estimate. */
export function Notes({ notes = [] }: CheckStatus) {
  return (
    <>
      {notes.map(({ count, instance, kind, text }) => (
        <div key={kind} class="unmatched">
          <Icon name="warning" />
          <p>
            {instance === '' ? 'In this check' : 'For '}
            {count > 1 && `${counted(count, 'instance')}, such as `}
            {instance !== '' && <code>{instance}</code>}, {text}.
          </p>
        </div>
      ))}
    </>
  );
}

export function Nearest({ names }: { readonly names: readonly string[] }) {
  if (names.length === 0) return null;
  return (
    <p class="nearest">
      Nearest names:{' '}
      {names.map((name) => (
        <a key={name} href={seriesLink(name)}>
          <code>{name}</code>
        </a>
      ))}
    </p>
  );
}
