/** The annotations of an alert, as rows of a description list. */

import { safeUrl } from '../../../core/address.ts';
import { indentedJson } from '../../definitions/intakes/indented-json.ts';

export function Annotations({
  annotations,
}: {
  readonly annotations: Readonly<Record<string, string>>;
}) {
  return (
    <>
      {' '}
      {inOrder(annotations).map(([name, text]) => (
        <div key={name}>
          <dt title={name}>{name}</dt>
          <dd>
            <Annotation text={text} />
          </dd>
        </div>
      ))}
    </>
  );
}

const FIRST = ['summary', 'message', 'description'];

/**
 * Returns the annotations with `summary`, `message` and `description` first, and the others in their original order.
 */
function inOrder(annotations: Readonly<Record<string, string>>): readonly [string, string][] {
  const rank = (name: string): number => (FIRST.includes(name) ? FIRST.indexOf(name) : 9);
  return Object.entries(annotations).toSorted(([a], [b]) => rank(a) - rank(b));
}

/** JSON of up to this many characters is easy to read on one line. */
const JSON_LINE_MAX = 60;

/** Renders an annotation as a link if it is an http or https URL, and otherwise as plain text with its line breaks. */
function Annotation({ text }: { readonly text: string }) {
  const url = safeUrl(text);
  // A detail that the sender gave as an object or a list is stored as JSON on one line.
  const json = /^[{[]/.test(text) && text.length > JSON_LINE_MAX ? indentedJson(text) : text;
  if (json !== text)
    return (
      <pre class="json" tabIndex={0}>
        {json}
      </pre>
    );
  if (url === null) return <bdi class="annotation">{text}</bdi>;
  return (
    <a href={url} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}
