/** The health of members, as `status` and `members list` report it. */

import type { NodeStatusAnswer } from '../../api/status.ts';
import { cellText } from '../shared/render-table.ts';

type Health = NodeStatusAnswer['members'][number]['health'];

/** A member of an earlier build reports no health. */
interface Reported {
  readonly name: string;
  readonly role?: string;
  readonly health?: Health | undefined;
  readonly silentMs?: number | null | undefined;
}

/** As a node of this build judges it. */
const DOWN_MS = 5_000;

export function healthOf({ health, role, silentMs = null }: Reported): Health {
  if (health !== undefined) return health;
  if (silentMs === null) return role === 'leader' ? 'up' : 'unknown';
  return silentMs > DOWN_MS ? 'down' : 'up';
}

export function downWarnings(members: readonly Reported[]): readonly string[] {
  return members
    .filter((member) => healthOf(member) === 'down')
    .map(({ name }) => `warning: member ${cellText(name)} is down`);
}
