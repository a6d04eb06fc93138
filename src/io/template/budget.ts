/**
 * One budget for all texts that belong together: the annotations of an alert, or the texts of a notification. Pure.
 *
 * Promise: the steps and the characters of all texts together exceed the budget only by a small reserve for each text. The
 * reserve lets a short text, such as a summary or a URL, render after another text has used up the budget.
 */

import type { Allowance } from './values.ts';

export interface BudgetLimits {
  readonly steps: number;
  readonly characters: number;
}

/** What each text may take when the budget is used up, beside the characters that it is written with. */
const RESERVE: BudgetLimits = { steps: 100, characters: 256 };

export class Budget {
  #steps: number;
  #characters: number;
  readonly #expressions = new Set<string>();

  constructor({ characters, steps }: BudgetLimits) {
    this.#steps = steps;
    this.#characters = characters;
  }

  /** Calls `render` with the allowance of one template, and charges the budget also if `render` throws. */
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
      expressions: this.#expressions,
    };
    try {
      return render(allowance);
    } finally {
      this.#steps -= Math.min(allowance.used, allowance.limit);
      this.#characters -= Math.max(0, allowance.written - template.length);
    }
  }
}

/** The allowance of renderings that share all of a budget, without reserves. */
export function allowanceOf({ characters, steps }: BudgetLimits): Allowance {
  return { used: 0, limit: steps, written: 0, writtenMax: characters, expressions: new Set() };
}
