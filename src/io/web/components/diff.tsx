/** Renders a line diff. Added and removed lines are marked by both a sign and a colour. */

import type { DiffLine } from '../core/diff.ts';
import './diff.css';

const SIGNS = { same: ' ', added: '+', removed: '−', gap: '⋯' } as const;

export function Diff({ lines }: { readonly lines: readonly DiffLine[] }) {
  return (
    <pre tabIndex={0} class="diff">
      {lines.map((line, position) => (
        <Line key={position} {...line} />
      ))}
    </pre>
  );
}

function Line({ kind, text }: DiffLine) {
  const content = `${SIGNS[kind]} ${text}\n`;
  if (kind === 'added') return <ins>{content}</ins>;
  if (kind === 'removed') return <del>{content}</del>;
  return <span class={kind === 'gap' ? 'soft' : ''}>{content}</span>;
}
