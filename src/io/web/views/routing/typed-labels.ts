/** Parses the labels that a person types, such as `severity=critical team="web shop"`. */

export type TypedLabels =
  | { readonly ok: true; readonly pairs: readonly (readonly [name: string, value: string])[] }
  | { readonly ok: false; readonly message: string };

/** Matches one label and the spaces or commas after it. The groups are the name, a quoted value and a plain value. */
const LABEL = /([^\s=!~,{}"']+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"'=~][^\s,"]*))(?:[\s,]+|$)/y;

/** Labels are separated by spaces or commas. Braces around them are allowed, so that an alert's labels can be pasted. */
export function parseLabels(text: string): TypedLabels {
  const list = text
    .trim()
    .replace(/^\{([^]*)\}$/, '$1')
    .trim();
  const values = new Map<string, string>();
  for (let at = 0; at < list.length; at = LABEL.lastIndex) {
    LABEL.lastIndex = at;
    const [whole, name, quoted, plain = ''] = LABEL.exec(list) ?? [];
    // In `a= b=c`, the value of `a` is missing. It must not be read as `b=c`.
    if (name === undefined || /^[^="]*=\s+[^\s"]*=/.test(whole ?? '')) {
      const rest = list.slice(at, at + 30);
      const fix = 'Write name=value, and put a value with spaces into double quotes.';
      return { ok: false, message: `“${rest}” is not a label. ${fix}` };
    }
    if (values.has(name)) return { ok: false, message: `An alert has only one label ${name}.` };
    const unescaped = quoted?.replace(/\\(["\\n])/g, (_, c: string) => (c === 'n' ? '\n' : c));
    values.set(name, unescaped ?? plain);
  }
  return { ok: true, pairs: [...values] };
}
