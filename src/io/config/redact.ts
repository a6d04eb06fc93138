/**
 * Replaces the secrets in the text of a configuration with `<secret>`, for `/api/v2/status` and for tools. Comments and
 * layout are kept.
 *
 * No secret remains, even if it is repeated in a comment, an anchor or a URL. In doubt, too much is masked. A text that
 * is not valid YAML is withheld completely.
 */

import { isAlias, isMap, isPair, isScalar, isSeq, visit, type Scalar } from 'yaml';
import { composeYaml, DEPTH_MAX } from './compose.ts';
import { scalarText } from './files/yaml.ts';
import { isSecret, keysOfItem } from './secret-keys.ts';
import { SecretMasker } from './secret-masker.ts';

export const SECRET = '<secret>';

export function redactSecrets(source: string): string {
  const composed = composeYaml(source);
  const [document, second] = composed.ok ? composed.documents : [];
  if (document === undefined || second !== undefined || document.errors.length > 0) {
    return `# ${SECRET}: the text is not one YAML document\n`;
  }
  const found = new SecretFinder();
  visit(document, { Node: (_, node) => found.noteAnchor(node) });
  found.walk(document.contents, []);
  return withoutTraces(withoutRanges(source, found.replacements(source)), found.texts());
}

/** The maximum number of distinct pairs of an anchor and a path that are followed. A valid file has far fewer. */
const ALIASES_MAX = 10_000;

class SecretFinder {
  readonly #scalars = new Set<Scalar>();
  /** Values that are not secrets as a whole, but contain a URL with a secret. */
  readonly #urls = new Set<Scalar>();
  /** The pairs of an anchor and a path that have been visited. */
  readonly #walked = new Set<string>();
  readonly #words = new Set<unknown>();
  readonly #anchors = new Map<string, unknown>();

  noteAnchor(node: unknown): void {
    const anchor = (node as { anchor?: string }).anchor;
    if (anchor !== undefined) this.#anchors.set(anchor, node);
  }

  texts(): readonly string[] {
    return [...this.#scalars].filter((scalar) => !this.#words.has(scalar)).map(scalarText);
  }

  /** Returns the replacement text for each scalar that holds a secret. */
  replacements(source: string): ReadonlyMap<Scalar, string> {
    const urls = Array.from(this.#urls, (scalar) => {
      const text = scalarText(scalar);
      const written = source.slice(...rangeOf(scalar));
      const shown = withoutUrlSecrets(text, SECRET);
      // If escapes or line breaks make the source differ from the value, write the whole value anew as a quoted string.
      const isAsWritten = written.includes(text) && !written.endsWith('\n');
      return [
        scalar,
        isAsWritten ? written.split(text).join(shown) : JSON.stringify(shown),
      ] as const;
    });
    return new Map([...urls, ...Array.from(this.#scalars, (each) => [each, SECRET] as const)]);
  }

  walk(node: unknown, keys: readonly string[]): void {
    if (isAlias(node)) this.#walkAnchor(node.source, keys);
    if (isScalar(node) && hasUrlSecret(scalarText(node))) this.#urls.add(node);
    if (isSeq(node)) for (const item of node.items) this.walk(item, keys);
    if (!isMap(node)) return;
    const written = node.get('name', true);
    const name = isAlias(written) ? this.#anchors.get(written.source) : written;
    const ownKeys = keysOfItem(keys, isScalar(name) && scalarText(name));
    for (const { key, value } of node.items) {
      const path = [...ownKeys, isScalar(key) ? scalarText(key) : ''];
      if (isScalar(value) && isPlainTopic(path, scalarText(value))) this.#words.add(value);
      if (isSecret(path)) this.#mark(value, new Set());
      else this.walk(value, path);
    }
  }

  /**
   * Visits the node of an anchor again, under the path of an alias. A value that is harmless at its anchor may be a
   * secret where the alias uses it.
   */
  #walkAnchor(anchor: string, keys: readonly string[]): void {
    const visit = JSON.stringify([anchor, keys.filter((key) => key !== '<<')]);
    if (this.#walked.has(visit) || keys.length > DEPTH_MAX || this.#walked.size >= ALIASES_MAX)
      return;
    this.#walked.add(visit);
    this.walk(this.#anchors.get(anchor), keys);
  }

  #mark(node: unknown, seen: Set<unknown>): void {
    if (seen.has(node)) return;
    seen.add(node);
    if (isAlias(node)) this.#mark(this.#anchors.get(node.source), seen);
    else if (isSeq(node) || isMap(node)) for (const item of node.items) this.#mark(item, seen);
    else if (isPair(node)) this.#mark(node.value, seen);
    else if (isScalar(node) && scalarText(node) !== '') this.#scalars.add(node);
  }
}

/**
 * Returns whether a value is a `topic` that is an ordinary word, such as `alerts`. Such a topic is masked only at its
 * key, because elsewhere the same word is likely a name or a label.
 */
export function isPlainTopic(keys: readonly string[], text: string): boolean {
  return keys.at(-1) === 'topic' && /^[a-z_-]+$/.test(text);
}

function rangeOf({ range }: Scalar): [start: number, end: number] {
  return [range?.[0] ?? 0, range?.[1] ?? 0];
}

function withoutRanges(source: string, replacements: ReadonlyMap<Scalar, string>): string {
  const ranges = Array.from(replacements, ([scalar, text]) => [...rangeOf(scalar), text] as const);
  const parts: string[] = [];
  let copied = 0;
  for (const [start, end, text] of ranges.sort((a, b) => a[0] - b[0])) {
    parts.push(source.slice(copied, start), text, source[end - 1] === '\n' ? '\n' : '');
    copied = end;
  }
  return parts.join('') + source.slice(copied);
}

const COMMENT = /(?<=^|\s)#.*/gm;
const COMMENTED_SECRET = /((?:password|secret|token|credentials|key|url)\s*:[ \t]*)\S.*/i;
/** Matches the password in a URL. It ends at the last `@` before the host, and may itself contain `@`. */
const URL_PASSWORD = /(:\/\/[^\s/:"]*:)[^\s/"]+(?=@)/g;
/** Matches the user in a URL that has no password, because such a user is a token. */
const URL_TOKEN = /(\bhttps?:\/\/)[^\s/:"?#]+(?=:?@[^\s/@"]*(?:[\s/"]|$))/gi;
const QUERY_SECRET =
  /([?&](?:[\w-]*(?:token|key|secret|password|passwd|signature)|sig|auth|pass|pwd)=)[^&\s'"#]+/gi;

/** Masks the secrets that are not values of secret keys: credentials in comments, and every repetition of `secrets`. */
function withoutTraces(text: string, secrets: readonly string[]): string {
  const hidden = text.replace(COMMENT, (comment) =>
    withoutUrlSecrets(comment.replace(COMMENTED_SECRET, `$1${SECRET}`), SECRET),
  );
  return new SecretMasker(secrets.filter((secret) => secret !== SECRET)).replace(hidden, SECRET);
}

/** Replaces the credentials in URLs, and the secrets in their query strings, with `mask`. */
export function withoutUrlSecrets(text: string, mask: string): string {
  const patterns = text.includes('@') ? [URL_PASSWORD, URL_TOKEN, QUERY_SECRET] : [QUERY_SECRET];
  return patterns.reduce((shown, pattern) => shown.replace(pattern, `$1${mask}`), text);
}

function hasUrlSecret(text: string): boolean {
  return withoutUrlSecrets(text, SECRET) !== text;
}
