/** The two buttons of an alert, a group or a selection: the main action for its state, and the menu of the other actions. */

import { signal } from '@preact/signals';
import type { ComponentProps } from 'preact';
import { useEffect } from 'preact/hooks';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { lazy } from '../../../components/lazy.tsx';
import { showMessage } from '../../../components/messages.tsx';
import type { Scope } from '../../../components/notifications/selection.ts';
import { counted } from '../../../core/counted.ts';
import { closing } from '../../../core/dialogs.ts';
import { pastPoint } from '../../../core/past.ts';
import { isOfColleague } from '../list/needs.ts';
import { canClose, isUnacked, type Row } from '../list/rows.ts';
import type { MainAction, OpenMenu } from './action-menu.tsx';
import type { ROW_ACTIONS } from './row-actions.ts';

const loadMenu = async () => (await import('./action-menu.tsx')).ActionMenu;
const ActionMenu = lazy(loadMenu);
const showNotLoaded = () =>
  showMessage('That has not worked: reload the page.', { isProblem: true });

const openMenu = signal<OpenMenu | null>(null);
const closeMenu = (): void => void (openMenu.value = null);

/** Renders the open menu or its form. They are no part of a row, because a row can scroll out of view and be unmounted. */
export function ActionDialogs() {
  useEffect(() => closeMenu, []);
  return openMenu.value && <ActionMenu {...openMenu.value} onClose={closeMenu} />;
}

/** Runs an action on rows. The view loads the code of the actions right after its first rows, so nobody waits for it. */
export function runAction(
  action: keyof typeof ROW_ACTIONS,
  rows: readonly Row[],
  scope?: Scope,
): void {
  import('../after-rows.ts').then(
    (loaded) => loaded.ROW_ACTIONS[action](rows, scope),
    showNotLoaded,
  );
}

const VERBS: Readonly<Record<MainAction, string>> = {
  acknowledge: 'Acknowledge',
  takeOver: 'Take over',
  close: 'Close',
  silence: 'Silence',
};

/** Returns the main action of these alerts. Silenced alerts need no action. */
function mainActionOf(rows: readonly Row[]): MainAction | null {
  if (pastPoint !== null || rows.every(({ state }) => state === 'silenced')) return null;
  if (rows.some(isUnacked)) return 'acknowledge';
  if (rows.every((row) => isOfColleague(row, knownAuthor()))) return 'takeOver';
  return rows.every(canClose) ? 'close' : 'silence';
}

/** Returns the text and the style of the main button. A short button has a longer name for screen readers. */
function looksOf(
  main: MainAction,
  { isShort, rows }: ActionButtonsProps,
): ComponentProps<typeof Button> {
  const verb = VERBS[main];
  const count = main === 'acknowledge' ? rows.filter(isUnacked).length : rows.length;
  if (isShort) {
    const what = rows.length === 1 ? 'this alert' : counted(count, 'alert');
    if (main === 'acknowledge') return { name: `Ack: acknowledge ${what}`, children: 'Ack' };
    return { kind: 'quiet', name: `${verb} ${what}`, children: verb };
  }
  if (rows.length !== 1) return { kind: 'primary', children: `${verb} ${count}` };
  // On the open alert, Close alone would seem to close the panel.
  return { kind: 'primary', children: main === 'close' ? 'Close alert' : verb };
}

interface ActionButtonsProps extends Pick<OpenMenu, 'details' | 'rows'> {
  /** Names the group that `rows` stand for, if they do. */
  readonly findScope?: () => Scope | undefined;
  /** Whether the buttons must fit into a row of the list. */
  readonly isShort?: boolean;
  /** A button that replaces the main action. The menu then has all actions. */
  readonly children?: preact.ComponentChild;
}

export function ActionButtons(props: ActionButtonsProps) {
  const { children, details, findScope, isShort, rows } = props;
  const main = children ? null : mainActionOf(rows);
  const open = ({ currentTarget }: MouseEvent, form: OpenMenu['form']): void => {
    const anchor = (currentTarget as Element).getBoundingClientRect();
    const menu = { anchor, details, form, main, rows, scope: findScope?.() };
    loadMenu().then(() => (openMenu.value = menu), showNotLoaded);
  };
  const runMain = (event: MouseEvent): void => {
    // The first click of a double click may have changed the main action already.
    if (event.detail > 1 || main === null) return;
    const scope = findScope?.();
    if (main === 'silence') open(event, 'silence');
    else if (main === 'close') closing.value = { alerts: rows.map(({ alert }) => alert), scope };
    else runAction(main, rows, scope);
  };
  // In the past, the menu can only copy or send the link of a single alert.
  const hasMenu = pastPoint === null || rows.length === 1;
  return (
    <>
      {children}
      {main && <Button {...looksOf(main, props)} needs="silence" onClick={runMain} />}
      {hasMenu && (
        <Button
          icon="dots"
          opensMenu
          {...(isShort ? { kind: 'quiet', name: 'More actions' } : { children: 'More actions' })}
          onClick={(event) => open(event, null)}
        />
      )}
    </>
  );
}
