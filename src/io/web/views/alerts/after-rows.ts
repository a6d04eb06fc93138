/** What every visit needs right after the first rows of the list. One file compresses better than a file for each part. */

export { AckMine } from './actions/ack-mine.tsx';
export { ROW_ACTIONS } from './actions/row-actions.ts';
export { Breakdown } from './list/breakdown.tsx';
export { Progress } from './list/progress.tsx';
export { MyTeams } from './my-teams.tsx';
export { warningLines } from './warnings.tsx';
