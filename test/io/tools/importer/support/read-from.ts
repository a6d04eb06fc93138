/** Runs a reader as the command does, but in virtual time, so that no test waits for a rate limit or a retry. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import { fetchResponses } from '../../../../../src/io/tools/importer/source/live.ts';
import { readSaved } from '../../../../../src/io/tools/importer/source/saved.ts';
import { apiUrlOf } from '../../../../../src/io/tools/importer/source/source.ts';
import type { VendorAccess } from '../../../../../src/io/tools/importer/source/vendor-client.ts';
import type { Vendor } from '../../../../../src/io/tools/importer/vendor.ts';
import { patientClock } from '../../../../support/patient-clock.ts';

/** Fetches from the mock at `url` as if the time were `now`, and returns the account that the saved answers give. */
export async function readFrom(
  vendor: Vendor,
  url: string,
  token: string,
  now: number,
): Promise<Account> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-import-'));
  try {
    await fetchResponses(virtualAccess(vendor, url, token, now), folder);
    return (await readSaved(vendor, folder)).account;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Returns the settings of a fetch whose pauses take no real time. `said` collects the lines for the user. */
export function virtualAccess(
  vendor: Vendor,
  url: string,
  token: string,
  now: number,
): VendorAccess & { readonly said: readonly string[] } {
  const said: string[] = [];
  let elapsedMs = 0;
  return {
    vendor,
    apiUrl: apiUrlOf(vendor, new URL(url)),
    token,
    said,
    progress: { count: () => undefined, say: (line) => void said.push(line) },
    clock: { ...patientClock, now: () => now },
    timer: {
      monotonicMs: () => elapsedMs,
      sleep: async (ms, signal) => {
        const until = elapsedMs + ms;
        await setImmediate(undefined, { signal });
        elapsedMs = Math.max(elapsedMs, until);
      },
    },
  };
}
