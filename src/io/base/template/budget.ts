/**
 * A shared limit on the work and the output of several templates, such as all annotations of an alert or all texts of a
 * notification. Pure.
 *
 * Once the budget is used up, each further template still gets a small reserve, so that a short text such as a summary
 * or a URL can be rendered. The total exceeds the budget by at most these reserves.
 */

import type { Allowance } from './values.ts';

export interface BudgetLimits {
  readonly steps: number;
  readonly characters: number;
}

/**
 * What one template may still use after the budget is exhausted. The characters are in addition to the length of the
 * template's source.
 */
const RESERVE: BudgetLimits = { steps: 100, characters: 256 };

export class Budget {
  #steps: number;
  #characters: number;
  readonly #regexes = new Set<string>();

  constructor({ characters, steps }: BudgetLimits) {
    this.#steps = steps;
    this.#characters = characters;
  }

  /**
   * Calls `render` with an allowance for `template`, and deducts what it used from the budget, even if `render` throws.
   */
  spendOn<Result>(
    template: string,
    stepsMax: number,
    render: (allowance: Allowance) => Result,
  ): Result {
    const allowance: Allowance = {
      used: 0,
      limit: Math.min(stepsMax, Math.max(RESERVE.steps, Math.floor(this.#steps))),
      written: 0,
      writtenMax: template.length + Math.max(RESERVE.characters, this.#characters),
      regexes: this.#regexes,
    };
    try {
      return render(allowance);
    } finally {
      this.#steps -= Math.min(allowance.used, allowance.limit);
      this.#characters -= Math.max(0, allowance.written - template.length);
    }
  }
}

/** Returns an allowance for the whole of the given limits. Renderings that share it get no reserve. */
export function allowanceOf({ characters, steps }: BudgetLimits): Allowance {
  return { used: 0, limit: steps, written: 0, writtenMax: characters, regexes: new Set() };
}
