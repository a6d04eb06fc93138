/** The results of a search in the manual. */

import { useMemo } from 'preact/hooks';
import { manualLink } from '../../components/help.tsx';
import { Empty } from '../../components/notices.tsx';
import { counted } from '../../core/counted.ts';
import { linkTo } from '../../core/router.ts';
import { useFile } from './files.ts';
import { NotThere } from './not-there.tsx';
import { indexSections } from './search.ts';

export function Results({ query }: { readonly query: string }) {
  const file = useFile('sections', indexSections);
  const found = useMemo(() => file.value?.(query), [file.value, query]);
  if (found === undefined) return <NotThere {...file} />;
  return (
    <div class="manual-results">
      <h1 class="hidden-text">Search in the manual</h1>
      <p class="hidden-text" role="status">
        {counted(found.length, 'result')}
      </p>
      {found.length === 0 && (
        <Empty title="Nothing found">
          <p>
            No section of the manual mentions “<bdi>{query}</bdi>”. Try other words, or see the{' '}
            <a href={linkTo(['manual'])}>table of contents</a>.
          </p>
        </Empty>
      )}
      <ol>
        {found.map(({ page, section, title, heading, snippet }) => (
          <li key={`${page}#${section}`}>
            <a href={manualLink({ page, section })}>
              {section !== undefined && <span class="soft">{title} › </span>}
              <strong>{heading}</strong>
            </a>
            <p>{snippet.map((part, at) => (at % 2 === 0 ? part : <mark key={at}>{part}</mark>))}</p>
          </li>
        ))}
      </ol>
    </div>
  );
}
