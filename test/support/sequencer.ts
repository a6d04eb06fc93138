/** Starts the costly files of each group first. A costly file that started last would leave the other cores idle. */

import path from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { COSTLY } from '../../scripts/test-suites.mjs';

export class CostlyFirst extends BaseSequencer {
  /** Vitest sorts by group, and in a fresh clone then by the size of the file, which says little about its cost. */
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isCostly = ({ moduleId }: TestSpecification): boolean =>
      COSTLY.includes(path.relative(this.ctx.config.root, moduleId));
    return [...new Set(sorted.map(({ project }) => project))].flatMap((project) => {
      const group = sorted.filter((file) => file.project === project);
      return [...group.filter(isCostly), ...group.filter((file) => !isCostly(file))];
    });
  }
}
