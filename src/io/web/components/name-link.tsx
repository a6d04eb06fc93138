/** The name of a definition as a link. */

import { watchedLink } from '../core/attention.ts';

/** Links to the page of a person, or to another definition in its list. */
export function NameLink({ kind, name }: { readonly kind: string; readonly name: string }) {
  return (
    <a href={watchedLink(kind, name)}>
      <bdi>{name}</bdi>
    </a>
  );
}
