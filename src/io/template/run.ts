/** One rendering: its output, its used steps, and its variables. Pure. */

import type { At } from './parse/ast.ts';
import { allowanceOf } from './budget.ts';
import { OutputLimitError, TemplateError } from './errors.ts';
import { TEMPLATE_LIMITS } from './limits.ts';
import type { Allowance, GoRun, GoValue, RenderContext, Zones } from './values.ts';

/** The scope of one template while it is rendered. */
export interface Frame {
  readonly run: Run;
  dot: GoValue;
  /** Values of variables by their slots; `$` has the first one. */
  readonly variables: GoValue[];
}

/** A template that is prepared for rendering. */
export interface Program {
  readonly render: (frame: Frame) => void;
}

/** Finds the templates that a template calls. */
export type Lookup = (name: string) => Program | undefined;

/** Steps for the offset of a time zone: on a day that was used before, and on another one. */
const ZONE_STEPS = 4;
const ZONE_DAY_STEPS = 1_000;

export class Run implements GoRun {
  readonly context: RenderContext;
  readonly lookup: Lookup;
  output = '';
  /** The current depth of nested template calls. */
  depth = 0;
  readonly allowance: Allowance;

  /** The days whose offsets were looked up, by zone. */
  readonly #zoneDays = new Set<string>();

  constructor(context: RenderContext, lookup: Lookup) {
    const { zones } = context;
    const at: Zones['at'] = (zone, epochSeconds) => {
      this.#spendOnZone(zone, epochSeconds);
      return zones.at(zone, epochSeconds);
    };
    this.context = { ...context, zones: { ...zones, at } };
    this.lookup = lookup;
    const { output, steps } = TEMPLATE_LIMITS;
    this.allowance = context.allowance ?? allowanceOf({ steps, characters: output });
  }

  /** Functions call it; {@link faultOf} gives its error a place. */
  readonly spend = (steps: number): void => {
    const { allowance } = this;
    allowance.used += steps;
    if (allowance.used > allowance.limit) throw new LimitError(tooLong(allowance));
  };

  /** Counts the work of one node. */
  step(at: At, steps = 1): void {
    const { allowance } = this;
    allowance.used += steps;
    if (allowance.used > allowance.limit) throw new TemplateError(at, tooLong(allowance), true);
  }

  /** The offset of a further day takes long to find, the others are cached. */
  #spendOnZone(zone: string, epochSeconds: number): void {
    const day = `${zone} ${Math.floor(epochSeconds / 86_400)}`;
    this.spend(this.#zoneDays.has(day) ? ZONE_STEPS : ZONE_DAY_STEPS);
    this.#zoneDays.add(day);
  }

  write(text: string, at: At): void {
    const { allowance } = this;
    const free = Math.min(
      allowance.writtenMax - allowance.written,
      TEMPLATE_LIMITS.output - this.output.length,
    );
    if (text.length > free) {
      allowance.written += free;
      throw new OutputLimitError(at, this.output + text.slice(0, free));
    }
    allowance.written += text.length;
    this.output += text;
  }
}

function tooLong({ limit }: Allowance): string {
  return `it takes over ${limit} steps with this data`;
}

class LimitError extends Error {
  override readonly name = 'LimitError';
}

/**
 * Converts an error of a function to an error of the template. Errors of our own code are not
 * converted, so that they are not mistaken for a fault of the template.
 */
export function faultOf(error: unknown, at: At, what: string): unknown {
  if (error instanceof LimitError) return new TemplateError(at, error.message, true);
  if (error instanceof RangeError) return tooLarge(at);
  if (!(error instanceof Error) || error instanceof TypeError || error instanceof TemplateError) {
    return error;
  }
  return new TemplateError(at, `${what}: ${error.message}`);
}

/** The JavaScript engine has no stack left, or a text or a number is too large for it. */
export function tooLarge(at: At): TemplateError {
  return new TemplateError(at, 'it is nested too deeply, or a value is too large', true);
}
