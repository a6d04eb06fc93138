/**
 * Renders the status of a check: its state, its counts, its patterns that match nothing, and its instances without a
 * value.
 */

import type { CheckStatus } from '../../../../api/definitions.ts';
import { InstanceMark } from '../../components/evaluation.tsx';
import { Icon } from '../../components/icon.tsx';
import { Mark } from '../../components/mark.tsx';
import { counted } from '../../core/counted.ts';
import { linkTo } from '../../core/router.ts';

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

export function CheckMark(status: CheckStatus) {
  if (matchesNothing(status)) {
    return (
      <Mark tone="bad" icon="warning">
        matches nothing
      </Mark>
    );
  }
  const { firing, pending, unknown } = status;
  if (firing + pending > 0) return <InstanceMark state={firing > 0 ? 'firing' : 'pending'} />;
  if (unknown === undefined) return <InstanceMark state="ok" />;
  return hasNoValue(status) ? (
    <Mark tone="bad" icon="warning">
      {unknown.cause === 'no-value' ? 'no value' : 'not evaluated'}
    </Mark>
  ) : (
    <Mark tone="warn" icon="question">
      partly unknown
    </Mark>
  );
}

export function Counts({ firing, pending, series, unknown }: CheckStatus) {
  return (
    <span class="counts">
      {firing > 0 && <strong class="bad">{firing.toLocaleString('en')} firing</strong>}
      {pending > 0 && <strong class="warn">{pending.toLocaleString('en')} pending</strong>}
      {unknown !== undefined && <strong>{unknown.count.toLocaleString('en')} unknown</strong>}
      <span class="soft">{counted(series, 'series', 'series')}</span>
    </span>
  );
}

export function seriesLink(text: string): string {
  return linkTo(['checks'], { show: 'series', q: text });
}

/** Renders a warning for each pattern that matches no series. `editor` is the link to the editor of the check. */
export function Unmatched({ editor, unmatched = [] }: CheckStatus & { readonly editor: string }) {
  return (
    <>
      {unmatched.map(({ input, isExcluded, nearest, pattern }) => (
        <div key={input} class="unmatched">
          <Icon name="warning" />
          <div>
            <p>
              {isExcluded === true ? 'The check excludes every series of' : 'No series matches'}{' '}
              <code>{pattern}</code>
              {input !== 'series' && ` (input ${input})`}. <a href={editor}>Correct the pattern</a>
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
        : {reason}.
      </p>
    </div>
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
