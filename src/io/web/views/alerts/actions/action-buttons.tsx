/** The two buttons of an alert, a group or a selection: the main action for its state, and the menu of the other actions. */

import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { lazy } from '../../../components/lazy.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { counted } from '../../../core/counted.ts';
import { closing } from '../../../core/dialogs.ts';
import { pastPoint } from '../../../core/past.ts';
import { ofColleagues } from '../list/needs.ts';
import { canClose, isUnacked, type Row } from '../list/rows.ts';
import type { OpenMenu } from './action-menu.tsx';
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
export function runAction(action: keyof typeof ROW_ACTIONS, rows: readonly Row[]): void {
  import('../after-rows.ts').then((loaded) => loaded.ROW_ACTIONS[action](rows), showNotLoaded);
}

/** Returns the main action, and the number of alerts that it acts on. Silenced alerts need no action. */
function mainActionOf(rows: readonly Row[]): readonly [OpenMenu['main'], number] {
  if (pastPoint !== null || rows.every(({ state }) => state === 'silenced')) return [null, 0];
  const unacked = rows.filter(isUnacked).length;
  if (unacked > 0) return ['Acknowledge', unacked];
  if (ofColleagues(rows, knownAuthor()).length === rows.length) return ['Take over', rows.length];
  return [rows.every(canClose) ? 'Close' : 'Silence', rows.length];
}

interface ActionButtonsProps extends Pick<OpenMenu, 'details' | 'rows'> {
  /** Whether the buttons must fit into a row of the list. */
  readonly isShort?: boolean;
  /** A button that replaces the main action. The menu then has all actions. */
  readonly children?: preact.ComponentChild;
}

export function ActionButtons(props: ActionButtonsProps) {
  const { children, details, isShort, rows } = props;
  const [main, count] = children ? [null, 0] : mainActionOf(rows);
  const isOne = rows.length === 1;
  const what = isOne ? 'this alert' : counted(count, 'alert');
  const open = ({ currentTarget }: MouseEvent, form: OpenMenu['form']): void => {
    const anchor = (currentTarget as Element).getBoundingClientRect();
    const menu = { anchor, details, form, main, rows };
    loadMenu().then(() => (openMenu.value = menu), showNotLoaded);
  };
  const runMain = (event: MouseEvent): void => {
    // The first click of a double click may have changed the main action already.
    if (event.detail > 1) return;
    if (main === 'Silence') open(event, 'silence');
    else if (main === 'Close') closing.value = rows.map(({ alert }) => alert);
    else runAction(main === 'Take over' ? 'takeOver' : 'acknowledge', rows);
  };
  // On the open alert, Close alone would seem to close the panel.
  const title = main === 'Close' ? 'Close alert' : main;
  const looks = !isShort
    ? ({ kind: 'primary', children: isOne ? title : `${main} ${count}` } as const)
    : main === 'Acknowledge'
      ? { name: `Ack: acknowledge ${what}`, children: 'Ack' }
      : ({ kind: 'quiet', name: `${main} ${what}`, children: main } as const);
  return (
    <>
      {children || (main && <Button {...looks} needs="silence" onClick={runMain} />)}
      {(pastPoint === null || isOne) && (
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
