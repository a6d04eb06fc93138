/** The field for the annotation `summary` of a check. While it is empty, it proposes a summary. */

import { useId, useRef } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { suggestedSummary, summaryOf, withSummary } from './draft.ts';
import type { Form } from './fields.tsx';

export function SummaryField({ form }: { readonly form: Form }) {
  const id = useId();
  const input = useRef<HTMLTextAreaElement>(null);
  const summary = summaryOf(form.check);
  const proposed = suggestedSummary(form.check);
  const set = (text: string): void => form.change((check) => withSummary(check, text));
  return (
    <div class="field">
      <label for={id}>Summary</label>
      <textarea
        ref={input}
        id={id}
        class="input"
        rows={2}
        placeholder={proposed}
        aria-describedby={`${id}-hint`}
        value={summary}
        onInput={({ currentTarget }) => set(currentTarget.value)}
      />
      <p id={`${id}-hint`} class="soft small">
        The line that people read first. Without it, default messages show the value and the
        threshold. A webhook gets neither.
      </p>
      {summary === '' && proposed !== '' && (
        <p class="proposal">
          <Button
            icon="edit"
            onClick={() => {
              set(proposed);
              input.current?.focus();
            }}
          >
            Use the proposed text
          </Button>
        </p>
      )}
    </div>
  );
}
