/** Shows the names of people and other recipients. */

import { Fragment, type ComponentChildren } from 'preact';
import { NameLink } from '../../components/name-link.tsx';

interface NamesProps {
  readonly people: readonly string[];
  /** The text for a shift without people. */
  readonly nobody?: string;
}

/** Shows the people of a shift as plain text, for a place that cannot have links, such as a button. */
export function Names({ people, nobody = 'nobody' }: NamesProps) {
  return <bdi>{people.length === 0 ? nobody : people.join(', ')}</bdi>;
}

interface PeopleLinksProps extends NamesProps {
  /** The names of all people, if `people` may also have other names. Those are shown as text. */
  readonly known?: readonly string[];
  readonly separator?: string;
}

export function PeopleLinks(props: PeopleLinksProps) {
  const { known, nobody = 'nobody', people, separator = ', ' } = props;
  return (
    <span>
      {people.length === 0 && nobody}
      {people.map((name, i) => (
        <Fragment key={name}>
          {i > 0 && separator}
          {known?.includes(name) === false ? (
            <bdi>{name}</bdi>
          ) : (
            <NameLink kind="people" name={name} />
          )}
        </Fragment>
      ))}
    </span>
  );
}

/** Joins parts as in `a, b and c`. */
export function joined(parts: readonly ComponentChildren[]): ComponentChildren {
  return parts.map((part, i) => (
    <Fragment key={i}>
      {i > 0 && (i === parts.length - 1 ? ' and ' : ', ')}
      {part}
    </Fragment>
  ));
}
