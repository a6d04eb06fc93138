/**
 * Normalises the path of a series name, so that its parts are joined by single dots. Series names and patterns are
 * normalised alike, so that checks match.
 *
 * Carbon converts dots to folders, and so stores `n2..a.b` in the same file as `n2.a.b`. Relays and Graphite's finders
 * also collapse dots. The value of a tag is not a path, so its dots are kept. Slashes are kept too, as in the names
 * that carbon forwards.
 */

const RUN_OF_DOTS = /\.{2,}/g;
const OUTER_DOTS = /^\.+|\.+$/g;

/**
 * Returns a name or pattern with repeated dots in its path collapsed, and with the path's leading and trailing dots
 * removed.
 */
export function normalizeDots(text: string): string {
  const tagsAt = text.indexOf(';');
  const path = tagsAt < 0 ? text : text.slice(0, tagsAt);
  if (!path.includes('..') && !path.startsWith('.') && !path.endsWith('.')) return text;
  const plain = path.replace(RUN_OF_DOTS, '.').replace(OUTER_DOTS, '');
  return tagsAt < 0 ? plain : plain + text.slice(tagsAt);
}
