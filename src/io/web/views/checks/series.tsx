/** The Series tab. It finds series by a pattern or by part of their name, and shows which checks watch each series. */

import { Empty, Loading, Problem } from '../../components/notices.tsx';
import { resource } from '../../core/api.ts';
import { counted } from '../../core/counted.ts';
import { pastPoint } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';
import { useDebounced } from '../../core/use-debounced.ts';
import { editLink } from '../definitions/kinds.ts';
import { Search, type TabProps } from '../definitions/list/listing.tsx';
import { Nearest } from './check-state.tsx';
import { usePolledData } from './data.ts';

export const LIKE_PATTERN = /[*?[{<]/;

export function SeriesSearch({ query }: TabProps) {
  const typed = query.get('q') ?? '';
  const text = useDebounced(typed.trim());
  const isPattern = LIKE_PATTERN.test(text);
  const { isOld, problem, value } = usePolledData(
    resource('/series', { query: isPattern ? { match: text } : { search: text } }),
  );
  const isShown = value !== null && !(isOld && problem !== null);
  return (
    <>
      <div class="bar">
        <Search
          name="Search series"
          placeholder="A pattern such as servers.*.cpu, or a part of a name"
          text={typed}
        />
        {isShown && (
          <p class="soft" role="status">
            {isOld ? 'Searching…' : counted(value.count, 'series', 'series')}
            {!isOld && text !== '' && (isPattern ? ' with this pattern' : ' with this text')}
          </p>
        )}
      </div>
      <Problem message={problem} />
      {value === null && problem === null && <Loading />}
      {isShown && value.count === 0 && !isOld && (
        <Empty title={text === '' ? 'No series' : 'No series matches'}>
          {text === '' && <p>Readings arrive at the carbon port, over HTTP, or from monitors.</p>}
          <Nearest names={value.nearest} />
        </Empty>
      )}
      {isShown && (
        <ul class="framed watched series">
          {value.series.map((name, index) => (
            <li key={name}>
              <code>{name}</code>
              <Watchers series={name} checks={value.watchedBy[index] ?? []} />
            </li>
          ))}
        </ul>
      )}
      {isShown && value.count > value.series.length && (
        <p class="soft small">
          The first {value.series.length} by name are shown: narrow the search to see others.
        </p>
      )}
    </>
  );
}

function Watchers({
  checks,
  series,
}: {
  readonly checks: readonly string[];
  readonly series: string;
}) {
  if (checks.length === 0) {
    return (
      <span class="watchers">
        <span class="soft">no check</span>
        <a href={editLink('checks', { series })} aria-label={`Add a check on ${series}`}>
          Add a check
        </a>
      </span>
    );
  }
  return (
    <span class="watchers">
      {checks.map((name) =>
        pastPoint === null ? (
          <a key={name} href={linkTo(['checks', name], { open: series })}>
            <bdi>{name}</bdi>
          </a>
        ) : (
          <bdi key={name}>{name}</bdi>
        ),
      )}
    </span>
  );
}
