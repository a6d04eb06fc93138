/**
 * Renders the labels of a route. Each label is a template, and may refer to the others with `routeLabels`. Pure.
 *
 * Each label is rendered only once, and its result is never interpreted as a template again.
 */

import type { KeyValues } from './data.ts';
import type { Templates } from './templates.ts';
import type { GoMap, GoStruct, GoValue, RenderContext } from './values.ts';

/** The templates that a label can call, and the context in which it is rendered. */
export interface LabelScope {
  readonly templates: Templates;
  readonly context: RenderContext;
}

/**
 * Returns a function that renders the route label with a given name. That function returns '' for an unknown name, and
 * throws `TemplateError` if rendering fails.
 */
export function routeLabelRenderer(
  labels: KeyValues,
  data: GoValue,
  scopeOf: (name: string) => LabelScope,
): (name: string) => string {
  const done = new Map<string, string>();
  const open = new Set<string>();
  const routeLabel = (name: string): string => {
    const known = Object.hasOwn(labels, name) ? done.get(name) : '';
    if (known !== undefined) return known;
    if (open.has(name)) throw new Error(`route label ${JSON.stringify(name)} refers to itself`);
    open.add(name);
    try {
      const { context, templates } = scopeOf(name);
      const text = templates.text(labels[name] ?? '', data, { ...context, routeLabel });
      done.set(name, text);
      return text;
    } finally {
      open.delete(name);
    }
  };
  return routeLabel;
}

/** Returns the route labels from the data of a notification. */
export function routeLabelsIn(data: GoValue): KeyValues {
  return ((data as GoStruct).fields['RouteLabels'] as GoMap).entries as KeyValues;
}
