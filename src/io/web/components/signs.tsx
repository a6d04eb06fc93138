/** The notes and the live lines with which the page guides a user through connecting something. */

import type { ComponentChildren } from 'preact';
import { Icon } from './icon.tsx';
import './signs.css';

interface NoteProps {
  readonly tone: 'info' | 'warn' | 'good';
  readonly children: ComponentChildren;
}

const NOTE_ICONS = { info: 'info', warn: 'warning', good: 'check' } as const;

export function Note({ children, tone }: NoteProps) {
  return (
    <div class={`remark tone-${tone}`}>
      <Icon name={NOTE_ICONS[tone]} />
      <div>{children}</div>
    </div>
  );
}

interface SignProps {
  readonly state: 'waiting' | 'done' | 'failing';
  readonly children: ComponentChildren;
}

/** A line that changes by itself when something has happened. */
export function Sign({ children, state }: SignProps) {
  return (
    <p class={`sign ${state}`} role="status">
      <span class="signal">
        {state !== 'waiting' && <Icon name={state === 'done' ? 'check' : 'warning'} />}
      </span>
      <span>{children}</span>
    </p>
  );
}

const NAMES_MAX = 5;

/** Lists names in the sentence of a note. A long list is cut, and ends with "and more". */
export function NameList({ names }: { readonly names: readonly string[] }) {
  return (
    <>
      <bdi>{names.slice(0, NAMES_MAX).join(', ')}</bdi>
      {names.length > NAMES_MAX && ' and more'}
    </>
  );
}
