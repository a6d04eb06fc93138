/** The status of a check: its state, its counts, and the patterns that match nothing. */

import type { CheckStatus } from '../../../../api/definitions.ts';
import { InstanceMark } from '../../components/evaluation.tsx';
import { Icon } from '../../components/icon.tsx';
import { Mark } from '../../components/mark.tsx';
import { counted } from '../../core/counted.ts';
import { linkTo } from '../../core/router.ts';

export function isBlind({ unmatched = [] }: CheckStatus): boolean {
  return unmatched.length > 0;
}

export function CheckMark(status: CheckStatus) {
  if (isBlind(status)) {
    return (
      <Mark tone="bad" icon="warning">
        matches nothing
      </Mark>
    );
  }
  return (
    <InstanceMark state={status.firing > 0 ? 'firing' : status.pending > 0 ? 'pending' : 'ok'} />
  );
}

export function Counts({ firing, pending, series }: CheckStatus) {
  return (
    <span class="counts">
      {firing > 0 && <strong class="bad">{firing.toLocaleString('en')} firing</strong>}
      {pending > 0 && <strong class="warn">{pending.toLocaleString('en')} pending</strong>}
      <span class="soft">{counted(series, 'series', 'series')}</span>
    </span>
  );
}

export function seriesLink(text: string): string {
  return linkTo(['checks'], { show: 'series', q: text });
}

/** `editor` is the link to the editor of the check. */
export function Unmatched({ editor, unmatched = [] }: CheckStatus & { readonly editor: string }) {
  return (
    <>
      {unmatched.map(({ input, nearest, pattern }) => (
        <div key={input} class="unmatched">
          <Icon name="warning" />
          <div>
            <p>
              No series matches <code>{pattern}</code>
              {input !== 'series' && ` (input ${input})`}. <a href={editor}>Correct the pattern</a>
            </p>
            <Nearest names={nearest} />
          </div>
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
