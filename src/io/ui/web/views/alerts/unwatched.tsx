/**
 * The warning that alerts may be missing from the list. It appears if a check matches nothing or has no value, or if a
 * monitor or a Prometheus rule fails.
 */

import { Icon } from '../../components/icon.tsx';
import { troubles, watchedLink } from '../../core/attention.ts';
import { linkTo } from '../../core/router.ts';
import './unwatched.css';

const NAMED_MAX = 3;

export function Unwatched() {
  if (troubles.value.length === 0) return null;
  return (
    <div class="unwatched" role="status">
      <Icon name="warning" />
      <ul>
        {troubles.value.map(({ count, names, tab, words }) => {
          const named = [...new Set(names)].slice(0, NAMED_MAX);
          return (
            <li key={words}>
              <strong>{words}:</strong>
              {named.map((name) => (
                <a
                  key={name}
                  href={tab === 'checks' ? linkTo(['checks'], { q: name }) : watchedLink(tab, name)}
                >
                  <bdi>{name}</bdi>
                </a>
              ))}
              {count > named.length && <a href={watchedLink(tab)}>show all</a>}
            </li>
          );
        })}
      </ul>
    </div>
  );
}
