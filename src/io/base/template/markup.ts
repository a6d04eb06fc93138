/**
 * Builds HTML safely with a tagged template literal. Every interpolated value is escaped, unless it is itself the
 * result of the tag.
 */

/** A string that is already safe HTML. Only {@link html} creates instances. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Part = string | number | Markup | readonly Part[];

export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return new Markup(
    strings.map((text, i) => text + (i < parts.length ? renderPart(parts[i] ?? '') : '')).join(''),
  );
}

function renderPart(part: Part): string {
  if (part instanceof Markup) return part.text;
  if (typeof part === 'object') return part.map(renderPart).join('');
  return String(part).replace(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`);
}
