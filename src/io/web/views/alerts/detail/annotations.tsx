/** The annotations of an alert, as rows of a description list, and the choice of what the alert's page shows first. */

import type { AlertAnswer } from '#service/api/alertmanager.ts';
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

/** A text with more characters than this is shown below the buttons, because it would push them off a phone's screen. */
const LEAD_MAX = 300;

/** Returns the texts that say what is wrong, the links with their titles, and the other annotations. */
export function splitAnnotations({ annotations, fingerprint, generatorURL, labels }: AlertAnswer) {
  const texts = new Set<string>();
  const others: [string, string][] = [];
  const links = new Map([
    ['Runbook', ''],
    ['Dashboard', ''],
  ]);
  for (const [name, text] of inOrder(annotations)) {
    const title = [...links.keys()].find((each) => new RegExp(`^${each}(_?url)?$`, 'i').test(name));
    const url = safeUrl(text);
    if (title && url && !links.get(title)) links.set(title, url);
    else if (text === '' || text.length > LEAD_MAX || url) others.push([name, text]);
    else if (FIRST.includes(name)) texts.add(text);
    else if (title === 'Runbook') texts.add(`Runbook: ${text}`);
    else others.push([name, text]);
  }
  // Leave out a source that leads back to this page, as the source of a check's alert does.
  if (!generatorURL.endsWith(`#/alerts/${fingerprint}`))
    links.set('intake_id' in labels ? 'Open in the tool' : 'Source', safeUrl(generatorURL) ?? '');
  return {
    texts: [...texts],
    links: [...links].filter(([, url]) => url !== ''),
    others: Object.fromEntries(others),
  };
}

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
