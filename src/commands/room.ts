/**
 * `room`: how many alerts and groups the heaps of the members can hold. The fold cannot know heaps, so the leader
 * appends this when the figure in the state is much too high or too low.
 */

import { record, whole, type TypeOf } from './schema.ts';

export const setRoomSchema = record({
  /** Alerts of checks are deferred while alerts and groups take so many rows; a group takes several. */
  rows: whole(0, Number.MAX_SAFE_INTEGER),
});

export type SetRoom = { readonly kind: 'room' } & TypeOf<typeof setRoomSchema>;
