/** The table of contents of the manual, as a page of its own and as a list beside each other page. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import { manualLink } from '../../components/help.tsx';
import type { Topic } from './data.ts';
import { useFile } from './files.ts';
import { NotThere } from './not-there.tsx';

export function Contents() {
  const file = useFile<readonly Topic[]>('contents');
  if (file.value === null) return <NotThere {...file} />;
  return (
    <div class="manual-contents">
      <h1 class="hidden-text">Manual</h1>
      {file.value.map(({ title, pages }) => (
        <section key={title} class="card">
          <h2>{title}</h2>
          <ul>
            {pages.map((each, at) => (
              <li key={each.page}>
                <a href={manualLink(each)}>{each.title}</a>
                {/* Pages that share a description show it once, after the last of them. */}
                {(each.about === '' || each.about !== pages[at + 1]?.about) && (
                  <p class="soft">{each.about}</p>
                )}
              </li>
            ))}
          </ul>
        </section>
      ))}
    </div>
  );
}

/** The list of all pages, with a mark on the page with the name `current`. */
export function PageList({ current }: { readonly current: string }) {
  const topics = useFile<readonly Topic[]>('contents').value;
  const list = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const marked = list.current?.querySelector<HTMLElement>('[aria-current]');
    if (!list.current || !marked) return;
    const { scrollTop, clientHeight } = list.current;
    const isHidden =
      marked.offsetTop < scrollTop ||
      marked.offsetTop > scrollTop + clientHeight - marked.offsetHeight;
    if (isHidden) list.current.scrollTop = marked.offsetTop - clientHeight / 2;
  }, [topics, current]);
  return (
    <nav ref={list} class="manual-pages" aria-label="Pages of the manual">
      {topics?.map(({ title, pages }) => (
        <div key={title}>
          <strong>{title}</strong>
          <ul>
            {pages.map((each) => (
              <li key={each.page}>
                <a
                  href={manualLink(each)}
                  aria-current={each.page === current ? 'page' : undefined}
                >
                  {each.title}
                </a>
              </li>
            ))}
          </ul>
        </div>
      ))}
    </nav>
  );
}
