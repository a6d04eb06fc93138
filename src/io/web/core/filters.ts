/**
 * Parses and evaluates the filters of a list. A filter is either an Alertmanager matcher on a label, or a matcher on
 * `@state`, `@receiver`, `@acked` or `@reaches`. No label can have one of those names.
 *
 * The browser evaluates `=` and `!=`, which only compare strings. The server evaluates regular expressions on labels,
 * so that they mean the same as in a silence. The browser evaluates regular expressions on the special names,
 * which have only a few short values.
 */

export type Operator = '=' | '!=' | '=~' | '!~';

export interface Filter {
  readonly name: string;
  readonly operator: Operator;
  readonly value: string;
}

export type ParsedFilters =
  | { readonly ok: true; readonly filters: readonly Filter[] }
  /** `at` is the offset of the error in the text. */
  | { readonly ok: false; readonly message: string; readonly at: number };

/** The parts of a filter in order, each with its name for the error message when it is missing. */
const PARTS: readonly (readonly [part: RegExp, missing: string])[] = [
  [/(@?[^\s"'=!~,{}@]+|"(?:[^"\\]|\\.)*")\s*/y, 'The name of a label'],
  [/(=~|!~|!=|=)\s*/y, 'One of = != =~ !~'],
  [/("(?:[^"\\]|\\.)*"|[^\s",{}]+|(?!"))\s*/y, 'The quote that ends the value'],
  [/(,\s*|$)/y, 'A comma'],
];

/** Matches a bare `@acked`, which is short for `@acked="true"`. */
const ACKED = /@acked\s*(?:,\s*|$)/y;

/** Parses a list of filters such as `{a="b", c=~"d"}`. The braces are optional. */
export function parseFilters(text: string): ParsedFilters {
  const list = text
    .trim()
    .replace(/^\{([^]*)\}$/, '$1')
    .trim();
  const filters: Filter[] = [];
  for (let at = 0; at < list.length;) {
    ACKED.lastIndex = at;
    if (ACKED.test(list)) {
      filters.push({ name: '@acked', operator: '=', value: 'true' });
      at = ACKED.lastIndex;
      continue;
    }
    const found: string[] = [];
    for (const [part, missing] of PARTS) {
      part.lastIndex = at;
      const match = part.exec(list);
      if (match === null) {
        const rest = list.slice(at, at + 30);
        const where = rest === '' ? 'at the end of the filter' : `before ${rest}`;
        return {
          ok: false,
          message: `${missing} is missing ${where}`,
          at: text.indexOf(list) + at,
        };
      }
      found.push(match[1] ?? '');
      at = part.lastIndex;
    }
    const [name = '', operator = '=', value = ''] = found;
    filters.push({ name: unquoted(name), operator: operator as Operator, value: unquoted(value) });
  }
  return { ok: true, filters };
}

/**
 * Removes the quotes and decodes escapes. As in Alertmanager, an unknown escape keeps its backslash, so `"\d+"` matches
 * digits.
 */
function unquoted(text: string): string {
  if (!text.startsWith('"')) return text;
  return text
    .slice(1, -1)
    .replace(/\\(["\\n])/g, (_, each: string) => (each === 'n' ? '\n' : each));
}

/** Formats a filter like a matcher of a silence, such as `severity="critical"`. */
export function filterText({ name, operator, value }: Filter): string {
  const isPlain = /^@?[a-zA-Z_][a-zA-Z0-9_]*$/.test(name);
  return `${isPlain ? name : quoted(name)}${operator}${quoted(value)}`;
}

function quoted(text: string): string {
  return `"${text.replace(/["\\]/g, String.raw`\$&`).replaceAll('\n', String.raw`\n`)}"`;
}

/** Formats filters for a URL, in braces. Returns '' if there are none. */
export function filtersText(filters: readonly Filter[]): string {
  return filters.length === 0 ? '' : `{${filters.map(filterText).join(',')}}`;
}

/**
 * Parses the filters in a URL's query. The parameters of Alertmanager's links, such as `receiver`, also become filters.
 */
export function filtersOf(query: URLSearchParams): ParsedFilters {
  const filters: Filter[] = [];
  for (const text of query.getAll('filter')) {
    const parsed = parseFilters(text);
    if (!parsed.ok) return parsed;
    filters.push(...parsed.filters);
  }
  // In the link of a notification, the name is escaped for a regular expression, as in `team\.web`.
  const receiver = query.get('receiver')?.replace(/\\([\\.+*?()|[\]{}^$])/g, '$1');
  if (receiver) filters.push({ name: '@receiver', operator: '=', value: receiver });
  const reaches = query.get('reaches');
  if (reaches) filters.push({ name: '@reaches', operator: '=', value: reaches });
  if (query.get('silenced') === 'false' && query.get('inhibited') === 'false') {
    filters.push({ name: '@state', operator: '=', value: 'active' });
  }
  return { ok: true, filters };
}

export function isSame(a: Filter, b: Filter): boolean {
  return a.name === b.name && a.operator === b.operator && a.value === b.value;
}

/** Returns whether only the server can evaluate the filter, which is the case for a regular expression on a label. */
export function needsServer({ name, operator }: Filter): boolean {
  return operator.endsWith('~') && !name.startsWith('@');
}

/**
 * Returns whether a filter matches an alert that has these `values` for its name. A label has one value, but an alert
 * may have several receivers.
 */
export function selects({ operator, value }: Filter, values: readonly string[]): boolean {
  const isIn = operator.endsWith('~')
    ? values.some((each) => expression(value)?.test(each))
    : values.includes(value);
  return isIn !== operator.startsWith('!');
}

/** Compiles a regular expression that must match the whole string. Returns null if it is invalid. */
function expression(source: string): RegExp | null {
  const [, flag, rest = ''] = /^(\(\?i\))?([^]*)$/.exec(source) ?? [];
  try {
    return new RegExp(`^(?:${rest})$`, flag === undefined ? 'us' : 'usi');
  } catch {
    return null;
  }
}

/** Returns why the filter is invalid, or null if it is valid. */
export function faultOf({ name, operator, value }: Filter): string | null {
  if (name.startsWith('@') && !SPECIAL.includes(name)) {
    return `There is no ${name}: a filter has the name of a label, or ${SPECIAL.join(' or ')}`;
  }
  if (name === '@reaches' && value !== 'nobody') return 'The only value of @reaches is "nobody"';
  const isBad = name.startsWith('@') && operator.endsWith('~') && expression(value) === null;
  return isBad ? `This is not a regular expression: ${value}` : null;
}

const SPECIAL: readonly string[] = ['@state', '@receiver', '@acked', '@reaches'];
