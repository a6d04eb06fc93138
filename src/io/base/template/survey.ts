/**
 * Lists the templates that a source defines and calls, so that a configuration can be validated before it is used.
 * Pure.
 */

import type { CallNode, Definition, Node, Source } from './parse/ast.ts';
import { parseTemplates, templatesOfFile } from './templates.ts';

export interface Survey {
  readonly definitions: ReadonlyMap<string, Definition>;
  readonly calls: readonly CallNode[];
}

/**
 * Parses a source and lists its definitions and calls. A source with a name is treated as a file, so its top-level text
 * also counts as a template. Throws `TemplateError` if the source is invalid.
 */
export function surveyOf(source: Source): Survey {
  const parsed = parseTemplates(source);
  const bodies = [parsed.main, ...[...parsed.definitions.values()].map(({ body }) => body)];
  const definitions = source.name === '' ? parsed.definitions : templatesOfFile(source, parsed);
  return { definitions, calls: bodies.flatMap(callsIn) };
}

/** Returns the calls of other templates in the body of a template. */
export function callsIn(nodes: readonly Node[]): readonly CallNode[] {
  return nodes.flatMap((node) => {
    switch (node.kind) {
      case 'template':
        return [node];
      case 'if':
      case 'with':
        return [...node.branches.map(({ body }) => body), node.otherwise ?? []].flatMap(callsIn);
      case 'range':
        return [...callsIn(node.body), ...callsIn(node.otherwise ?? [])];
      case 'action':
      case 'break':
      case 'continue':
      case 'text':
        return [];
    }
  });
}
