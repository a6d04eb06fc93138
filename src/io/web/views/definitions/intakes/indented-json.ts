/** Lays out the JSON of a sender for reading. */

/** Matches a string, an empty object or list, a punctuation mark, or white space. */
const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g;

/** Deeper values are indented no further, so that a deeply nested body cannot grow to many times its size. */
const DEPTH_MAX = 12;

/**
 * Returns JSON with one field on each line. A text that is not JSON is returned as it is. The values are copied and not
 * parsed, because parsing would round a long numeric id.
 */
export function indentedJson(text: string): string {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const newLine = (change: number): string =>
    `\n${'  '.repeat(Math.min(DEPTH_MAX, (depth += change)))}`;
  return text.replace(TOKEN, (token) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    return token === ':' ? ': ' : token.trim();
  });
}
