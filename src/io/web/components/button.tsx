/**
 * Buttons, and links that look like buttons. A button that shows only an icon still has a name, which is also its
 * tooltip.
 */

import type { ComponentChildren } from 'preact';
import type { AccessAnswer } from '#service/api/administration.ts';
import { missingScopeMessage } from '../core/access.ts';
import { Icon, type IconName } from './icon.tsx';
import { showMessage } from './messages.tsx';

interface Looks {
  /** Use `primary` at most once in a view, and `danger` for actions that cannot be undone. */
  readonly kind?: 'plain' | 'primary' | 'danger' | 'quiet';
  readonly icon?: IconName;
  /** The accessible name of a button that shows only an icon. */
  readonly name?: string;
  /** The scope that the action requires. If the user lacks it, pressing the button shows a message instead. */
  readonly needs?: AccessAnswer['scopes'][number] | undefined;
  readonly children?: ComponentChildren;
}

interface ButtonProps extends Looks {
  readonly type?: 'button' | 'submit';
  readonly disabled?: boolean;
  /** For a toggle button, whether it is on. */
  readonly pressed?: boolean;
  readonly opensMenu?: boolean;
  readonly onClick?: (event: MouseEvent) => void;
}

export function Button(props: ButtonProps) {
  const { type = 'button', disabled, pressed, opensMenu, onClick, ...looks } = props;
  const refusal = missingScopeMessage(looks.needs);
  if (refusal !== null) return <Refused {...looks} why={refusal} />;
  return (
    <button
      type={type}
      class={classOf(looks)}
      disabled={disabled}
      aria-haspopup={opensMenu && 'dialog'}
      aria-pressed={pressed}
      aria-label={looks.name}
      title={looks.name}
      onClick={onClick}
    >
      {contentOf(looks)}
    </button>
  );
}

export function ButtonLink({ href, ...looks }: Looks & { readonly href: string }) {
  const refusal = missingScopeMessage(looks.needs);
  if (refusal !== null) return <Refused {...looks} why={refusal} />;
  return (
    <a class={classOf(looks)} href={href} aria-label={looks.name} title={looks.name}>
      {contentOf(looks)}
    </a>
  );
}

/**
 * A button whose action the user is not allowed to perform. It is not disabled, and explains itself when pressed,
 * because phones show no tooltips and screen readers skip disabled buttons.
 */
function Refused({ why, ...looks }: Looks & { readonly why: string }) {
  return (
    <button
      type="button"
      class={classOf(looks)}
      aria-disabled="true"
      aria-label={looks.name}
      title={why}
      onClick={() => showMessage(why, { isProblem: true })}
    >
      {contentOf(looks)}
    </button>
  );
}

function classOf({ kind = 'plain', children }: Looks): string {
  return `button ${kind}${children === undefined ? ' icon-only' : ''}`;
}

function contentOf({ icon, children }: Looks) {
  return (
    <>
      {icon && <Icon name={icon} />}
      {children}
    </>
  );
}
