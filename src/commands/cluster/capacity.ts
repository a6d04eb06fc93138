/**
 * The command `room` records the capacity of the members' heaps for alerts and groups. The fold cannot measure heaps,
 * so the leader appends this command whenever the capacity in the state is much too high or too low.
 */

import { record, whole, type TypeOf } from '../schema.ts';

export const setCapacitySchema = record({
  /**
   * The capacity in rows, where a group counts as several rows. While the capacity is used up, new alerts of checks are
   * deferred.
   */
  rows: whole(0, Number.MAX_SAFE_INTEGER),
});

export type SetCapacity = { readonly kind: 'room' } & TypeOf<typeof setCapacitySchema>;
