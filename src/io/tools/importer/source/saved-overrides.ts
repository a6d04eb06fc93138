/**
 * Keeps the overrides of the latest conversion in `overrides.json`, until they are posted to a node.
 *
 * They are not computed again from the responses, because they must fit the definitions that were written. Which people
 * those definitions have depends on the `--person-template` of that conversion.
 */

import path from 'node:path';
import { z } from 'zod';
import { shellQuoted } from '#base/lib/text/text.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Conversion, Override } from '../conversion.ts';
import { ImportFailure, type Vendor } from '../vendor.ts';
import { readJsonFile, writeJsonFile } from './files.ts';
import { completeFetch } from './saved.ts';

export const OVERRIDES_FILE = 'overrides.json';

export interface SavedOverrides {
  readonly fetchedAt: number;
  /** The names of all imported schedules, also of the schedules without an override. */
  readonly schedules: readonly string[];
  readonly overrides: readonly Override[];
}

const time = z.iso.datetime().transform(Date.parse);

const fileSchema = z.object({
  fetchedAt: time,
  schedules: z.array(z.string()),
  overrides: z.array(
    z.object({ schedule: z.string(), people: z.array(z.string()), from: time, to: time }),
  ),
});

export function saveOverrides(folder: string, conversion: Conversion, fetchedAt: number): void {
  writeJsonFile(path.join(folder, OVERRIDES_FILE), {
    fetchedAt: timeText(fetchedAt),
    schedules: conversion.definitions.schedules.map(({ name }) => name),
    overrides: conversion.overrides.map(({ from, people, schedule, to }) => {
      return { schedule, people, from: timeText(from), to: timeText(to) };
    }),
  });
}

/** Throws {@link ImportFailure} unless the latest complete fetch has been converted. */
export function readOverrides(vendor: Vendor, folder: string): SavedOverrides {
  const { fetchedAt } = completeFetch(vendor, folder);
  const saved = readJsonFile(fileSchema, path.join(folder, OVERRIDES_FILE));
  if (saved?.fetchedAt === fetchedAt) return saved;
  throw new ImportFailure(
    `the answers in ${folder} have not been converted yet. Convert them, and apply the definitions: tocsin import ${vendor.name} --saved ${shellQuoted(folder)}`,
  );
}
