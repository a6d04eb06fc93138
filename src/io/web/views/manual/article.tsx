/** One page of the manual, with the list of its headings. */

import { useEffect, useLayoutEffect, useMemo } from 'preact/hooks';
import { manualLink } from '../../components/help.tsx';
import { linkTo } from '../../core/router.ts';
import type { Block, ManualPage } from './data.ts';
import { useFile } from './files.ts';
import { NotThere } from './not-there.tsx';
import { contentOf, elementsOf, headingId, textOf } from './pieces.tsx';

interface ArticleProps {
  readonly name: string;
  /** The anchor of the heading to scroll to, or null for the top of the page. */
  readonly section: string | null;
}

export function Article({ name, section }: ArticleProps) {
  const file = useFile<ManualPage>(`page-${name.replaceAll('/', '--')}`);
  const page = file.value;
  const body = useMemo(() => page && elementsOf(page.body, name), [page]);
  useLayoutEffect(() => {
    const left = history.state as { readonly scrollY?: number } | null;
    if (left?.scrollY === undefined) scrollToSection(section);
    else scrollTo(0, left.scrollY);
  }, [page, section]);
  useEffect(() => {
    if (page !== null) document.title = `${page.title} · Manual · Tocsin`;
    return () => {
      document.title = 'Manual · Tocsin';
    };
  }, [page]);

  /** Lets the browser's Back return to this spot, and makes a link to the current section scroll there again. */
  const onClick = ({ target }: MouseEvent): void => {
    const link = (target as Element).closest('a');
    if (link?.href === location.href) scrollToSection(section);
    else if (link !== null) history.replaceState({ scrollY }, '');
  };

  if (file.problem === 'missing') {
    return (
      <div class="empty">
        <h1>The manual has no such page</h1>
        <p>
          <a href={linkTo(['manual'], { q: name })}>
            Search for “<bdi>{name}</bdi>”
          </a>
          , or see the <a href={linkTo(['manual'])}>table of contents</a>.
        </p>
      </div>
    );
  }
  if (page === null) return <NotThere {...file} />;
  return (
    <div class="manual-page" onClick={onClick}>
      <h1>{page.title}</h1>
      <Headings name={name} page={page} section={section} />
      <article class="prose">{body}</article>
    </div>
  );
}

/** Scrolls to a heading and gives it the focus. If the page has no such heading, it scrolls to the top. */
function scrollToSection(section: string | null): void {
  const heading = section === null ? null : document.getElementById(headingId(section));
  if (heading === null) return scrollTo(0, 0);
  heading.scrollIntoView();
  heading.focus({ preventScroll: true });
}

function Headings({ name, page, section }: ArticleProps & { readonly page: ManualPage }) {
  const headings = page.body.filter(
    (piece): piece is Block => typeof piece !== 'string' && /^h[23]$/.test(piece[0]),
  );
  if (headings.length < 2) return null;
  return (
    <nav class="manual-headings" aria-label="On this page">
      {/* The list is open where the style sheet has space for it beside the text. */}
      <details open={matchMedia('(min-width: 1200px)').matches}>
        <summary>On this page</summary>
        <ul>
          {headings.map((heading) => {
            const [tag, { anchor }] = heading;
            return (
              <li key={anchor} class={tag === 'h3' ? 'inner' : undefined}>
                <a
                  href={manualLink({ page: name, section: anchor })}
                  aria-current={anchor === section ? 'location' : undefined}
                >
                  {textOf(contentOf(heading))}
                </a>
              </li>
            );
          })}
        </ul>
      </details>
    </nav>
  );
}
