/** Shows short, temporary messages about the user's last action, such as "The silence has expired." */

import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { route } from '../core/router.ts';
import { Icon } from './icon.tsx';

interface Message {
  readonly id: number;
  readonly text: string;
  readonly isProblem?: boolean;
  /** Reverts the action. If this is set, the message has an Undo button. */
  readonly undo?: (() => unknown) | undefined;
}

const SHOWN_MS = 6_000;
const UNDO_MS = 12_000;
const SHOWN_MAX = 4;
const messages = signal<readonly Message[]>([]);
let lastId = 0;

/** Shows a message for a few seconds, or until the user taps it. Screen readers read it aloud. */
export function showMessage(text: string, options: Omit<Message, 'id' | 'text'> = {}): void {
  const message = { id: ++lastId, text, ...options };
  // Drop earlier messages that have an Undo button. They stay longer, and on a phone they would pile up over the list.
  const kept = messages.peek().filter((each) => each.undo === undefined && each.text !== text);
  messages.value = [...kept, message].slice(-SHOWN_MAX);
  setTimeout(() => remove(message.id), options.undo ? UNDO_MS : SHOWN_MS);
}

function remove(id: number): void {
  messages.value = messages.peek().filter((each) => each.id !== id);
}

export function Messages() {
  // An error does not follow the user to another view.
  useEffect(() => {
    messages.value = messages.peek().filter(({ isProblem }) => !isProblem);
  }, [route.value.path[0]]);
  return (
    <div class="messages" role="status">
      {messages.value.map(({ id, text, isProblem, undo }) => (
        <p key={id} class={isProblem ? 'failure' : undefined} onClick={() => remove(id)}>
          <Icon name={isProblem ? 'warning' : 'check'} />
          {text}
          {undo && (
            <button type="button" class="button plain" onClick={() => undo()}>
              Undo
            </button>
          )}
        </p>
      ))}
    </div>
  );
}
