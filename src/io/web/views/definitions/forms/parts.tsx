/** Small parts that several fields of a generated form use. */

import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';
import { FieldErrors } from '../editor/fields.tsx';

export function Help({ text }: { readonly text: string | undefined }) {
  return text === undefined ? null : <p class="soft small help">{text}</p>;
}

/** The errors of a field that has no single control. They can take the focus after a rejected save. */
export function Faults({ texts }: { readonly texts: readonly string[] }) {
  const id = useId();
  if (texts.length === 0) return null;
  return (
    <div class="at-fault" tabIndex={-1}>
      <FieldErrors id={id} texts={texts} />
    </div>
  );
}

interface BoxProps {
  readonly title: string;
  readonly tools: ComponentChildren;
  readonly children: ComponentChildren;
}

/** The frame around one item of a list of groups, such as a step or a channel. */
export function Box({ children, title, tools }: BoxProps) {
  return (
    <div class="box stack" role="group" aria-label={title}>
      <div class="row">
        <strong>{title}</strong>
        {tools}
      </div>
      {children}
    </div>
  );
}
