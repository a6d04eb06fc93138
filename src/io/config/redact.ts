/**
 * The text of a configuration with its secrets replaced by `<secret>`, for `/api/v2/status` and
 * for tools.
 *
 * Promise: no secret of the file remains, also where it is repeated: in a comment, in an anchor, in
 * a URL. Comments and layout remain. In unclear cases the function hides too much; a text that is
 * not YAML is hidden completely.
 */

import { isAlias, isMap, isPair, isScalar, isSeq, visit, type Scalar } from 'yaml';
import { composeYaml, DEPTH_MAX } from './compose.ts';
import { HiddenTexts } from './hidden-texts.ts';
import { scalarText } from './files/yaml.ts';
import { isSecret } from './secret-keys.ts';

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

/** Different pairs of an anchor and a path that are followed: far more than a valid file has. */
const ALIASES_MAX = 10_000;

class SecretFinder {
  readonly #scalars = new Set<Scalar>();
  /** Values that are no secrets, but have one in a URL. */
  readonly #urls = new Set<Scalar>();
  /** The paths at which each anchor was walked. */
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

  /** The text that replaces each scalar with a secret. */
  replacements(source: string): ReadonlyMap<Scalar, string> {
    const urls = Array.from(this.#urls, (scalar) => {
      const [text, written] = [scalarText(scalar), source.slice(...rangeOf(scalar))];
      const shown = withoutUrlSecrets(text, SECRET);
      // Escapes or line breaks make the written form differ from the text.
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
    for (const { key, value } of node.items) {
      const path = [...keys, isScalar(key) ? scalarText(key) : ''];
      if (isScalar(value) && isPlainTopic(path, scalarText(value))) this.#words.add(value);
      if (isSecret(path)) this.#mark(value, new Set());
      else this.walk(value, path);
    }
  }

  /** A key that is no secret where its anchor stands may be a secret where an alias repeats it. */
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

/** A topic such as `alerts` is hidden only in its place: elsewhere it is a name, a label or a part of a key. */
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
/** The password ends at the last `@` before the host, and may contain further ones. */
const URL_PASSWORD = /(:\/\/[^\s/:"]*:)[^\s/"]+(?=@)/g;
/** A user without a password is a token. */
const URL_TOKEN = /(\bhttps?:\/\/)[^\s/:"?#]+(?=:?@[^\s/@"]*(?:[\s/"]|$))/gi;
const QUERY_SECRET =
  /([?&](?:[\w-]*(?:token|key|secret|password|passwd|signature)|sig|auth|pass|pwd)=)[^&\s'"#]+/gi;

/** Hides secrets that are not values of keys: secrets in comments, and repetitions of `secrets`. */
function withoutTraces(text: string, secrets: readonly string[]): string {
  const hidden = text.replace(COMMENT, (comment) =>
    withoutUrlSecrets(comment.replace(COMMENTED_SECRET, `$1${SECRET}`), SECRET),
  );
  return new HiddenTexts(secrets.filter((secret) => secret !== SECRET)).replace(hidden, SECRET);
}

/** Puts a mask in place of the credentials of URLs and of the secrets in their queries. */
export function withoutUrlSecrets(text: string, mask: string): string {
  const patterns = text.includes('@') ? [URL_PASSWORD, URL_TOKEN, QUERY_SECRET] : [QUERY_SECRET];
  return patterns.reduce((shown, pattern) => shown.replace(pattern, `$1${mask}`), text);
}

function hasUrlSecret(text: string): boolean {
  return withoutUrlSecrets(text, SECRET) !== text;
}
