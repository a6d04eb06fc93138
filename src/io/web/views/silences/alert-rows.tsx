/**
 * A list of alerts. Labels that all of them share are shown once above the list, so that the
 * differences are visible.
 */

import type { ComponentChildren } from 'preact';
import { Labels } from '../../components/labels.tsx';

type LabelSet = Readonly<Record<string, string>>;

interface AlertRow {
  readonly fingerprint: string;
  readonly labels: LabelSet;
  readonly note: ComponentChildren;
}

export function AlertRows({ rows }: { readonly rows: readonly AlertRow[] }) {
  const shared = sharedLabels(rows);
  const names = Object.keys(shared);
  return (
    <>
      {names.length > 0 && (
        <div class="shared">
          <span class="soft small">All have</span>
          <Labels labels={shared} />
        </div>
      )}
      <ul class="matched">
        {rows.map(({ fingerprint, labels, note }) => (
          <li key={fingerprint}>
            <strong>{labels['alertname'] ?? fingerprint}</strong>
            <span class="soft small">{note}</span>
            <Labels labels={labels} without={['alertname', ...names]} />
          </li>
        ))}
      </ul>
    </>
  );
}

function sharedLabels(rows: readonly AlertRow[]): LabelSet {
  const [first] = rows;
  if (first === undefined || rows.length < 2) return {};
  const pairs = Object.entries(first.labels).filter(
    ([name, value]) => name !== 'alertname' && rows.every(({ labels }) => labels[name] === value),
  );
  return Object.fromEntries(pairs);
}
