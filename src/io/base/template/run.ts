/** The state of one rendering: its output, its variables, and the steps that it has used. Pure. */

import { allowanceOf } from './budget.ts';
import { OutputLimitError, TemplateError } from './errors.ts';
import { TEMPLATE_LIMITS } from './limits.ts';
import type { At } from './parse/ast.ts';
import type { Allowance, GoRun, GoValue, RenderContext, Zones } from './values.ts';

/** The scope of one template while it is rendered. */
export interface Frame {
  readonly run: Run;
  dot: GoValue;
  /** The values of the variables, by slot. Slot 0 is `$`. */
  readonly variables: GoValue[];
}

/** A template that is prepared for rendering. */
export interface Program {
  readonly render: (frame: Frame) => void;
}

/** Finds a template that another template calls by name. */
export type Lookup = (name: string) => Program | undefined;

/**
 * The cost in steps of looking up the offset of a time zone: for a day that this rendering has looked up before, and
 * for a new day.
 */
const ZONE_STEPS = 4;
const ZONE_DAY_STEPS = 1_000;

export class Run implements GoRun {
  readonly context: RenderContext;
  readonly lookup: Lookup;
  output = '';
  /** The current depth of nested template calls. */
  depth = 0;
  readonly allowance: Allowance;

  /** The combinations of zone and day whose offsets this rendering has looked up. */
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

  /**
   * Charges for the work of a template function, and throws if the limit is exceeded. {@link toTemplateError} later adds a
   * position to that error.
   */
  readonly spend = (steps: number): void => {
    const { allowance } = this;
    allowance.used += steps;
    if (allowance.used > allowance.limit) throw new LimitError(tooLong(allowance));
  };

  /** Charges for the work of one node, and throws if the limit is exceeded. */
  step(at: At, steps = 1): void {
    const { allowance } = this;
    allowance.used += steps;
    if (allowance.used > allowance.limit) throw new TemplateError(at, tooLong(allowance), true);
  }

  /**
   * Charges for looking up a zone offset. The first lookup for a day is slow; later lookups for that day are cached.
   */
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
 * Converts an error that a template function threw to a `TemplateError` at `at`. A `TypeError` is returned unchanged,
 * so that a bug in Tocsin is not mistaken for a mistake in the template.
 */
export function toTemplateError(error: unknown, at: At, what: string): unknown {
  if (error instanceof LimitError) return new TemplateError(at, error.message, true);
  if (error instanceof RangeError) return tooLarge(at);
  if (!(error instanceof Error) || error instanceof TypeError || error instanceof TemplateError) {
    return error;
  }
  return new TemplateError(at, `${what}: ${error.message}`);
}

/**
 * Returns the error for a `RangeError` of the JavaScript engine: the stack is exhausted, or a string or a number is too
 * large.
 */
export function tooLarge(at: At): TemplateError {
  return new TemplateError(at, 'it is nested too deeply, or a value is too large', true);
}
