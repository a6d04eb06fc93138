/** Runs a reader against the vendor, and saves every response. It continues a recent fetch that was not finished. */

import type { z } from 'zod';
import { isHttpsOrLoopback } from '#base/lib/net/loopback.ts';
import { HOUR_MS } from '#base/lib/time/durations.ts';
import { spanText, timeText } from '#base/lib/time/time-text.ts';
import { ImportFailure } from '../vendor.ts';
import { makePrivateFolder, readJsonIfIntact, sha256, writeJsonFile } from './files.ts';
import {
  answerFile,
  FORMAT,
  indexFile,
  indexSchema,
  removeResponses,
  replaceResponses,
  unfinishedResponses,
  type Index,
} from './response-folders.ts';
import { responseSchema, isSuccess, parseBody, type VendorResponse } from './response.ts';
import { sourceOver, type VendorResponses } from './source.ts';
import {
  ServerFailure,
  statusText,
  VendorClient,
  wrongAddressText,
  type VendorAccess,
} from './vendor-client.ts';

/** An unfinished fetch that began longer ago is not continued, because the account may have changed since. */
const CONTINUE_MS_MAX = HOUR_MS;
/** A fetch skips up to this many requests that keep failing with 500. More suggest an outage, and end the fetch. */
const SERVER_ERRORS_MAX = 8;

/** Fetches all responses that the vendor's reader needs into `folder`. Rejects with {@link ImportFailure}. */
export async function fetchResponses(access: VendorAccess, folder: string): Promise<void> {
  const { apiUrl, progress, vendor } = access;
  if (!isHttpsOrLoopback(new URL(apiUrl))) {
    progress.say(
      `warning: ${apiUrl} is plain HTTP, so others on the network can read the token and the answers; use https:// if you can`,
    );
  }
  const answers = new LiveResponses(access, folder);
  try {
    await vendor.read(sourceOver(answers, progress));
    answers.complete();
  } finally {
    answers.close();
  }
}

class LiveResponses implements VendorResponses {
  readonly apiUrl: string;
  readonly fetchedAt: number;
  readonly #access: VendorAccess;
  readonly #folder: string;
  readonly #unfinished: string;
  readonly #client: VendorClient;
  /** The requests of this run. Each is sent once, so that the reader gets the response that is saved. */
  readonly #fetched = new Map<string, Promise<VendorResponse>>();
  /** Whether the folder of unfinished responses belongs to this fetch. */
  #hasBegun: boolean;
  /** Whether a response has fitted its schema, which shows that the address and the token are right. */
  #isApi = false;
  #isClosed = false;
  #serverErrors = 0;

  constructor(access: VendorAccess, folder: string) {
    this.apiUrl = access.apiUrl;
    this.#access = access;
    this.#folder = folder;
    this.#unfinished = unfinishedResponses(folder);
    this.#client = new VendorClient(access);
    const now = access.clock.now();
    const earlier = readJsonIfIntact(indexSchema, indexFile(this.#unfinished));
    const earlierAt = earlier === null ? -Infinity : Date.parse(earlier.fetchedAt);
    const ageMs = now - earlierAt;
    this.#hasBegun =
      ageMs >= 0 && ageMs < CONTINUE_MS_MAX && earlier?.accessHash === this.#accessHash(earlierAt);
    this.fetchedAt = this.#hasBegun ? earlierAt : now;
    access.progress.say(
      this.#hasBegun
        ? `Continuing the fetch from ${access.vendor.title} that began ${spanText(ageMs)} ago. To start afresh, remove ${this.#unfinished}.`
        : `Fetching from ${access.vendor.title} at ${access.apiUrl}. The import changes nothing there.`,
    );
  }

  async parsed<T>(schema: z.ZodType<T>, request: string, mayBeRefused: boolean): Promise<T | null> {
    const file = answerFile(this.#unfinished, request);
    const saved = this.#hasBegun ? readJsonIfIntact(responseSchema, file) : null;
    let parsed = saved !== null && isSuccess(saved) ? parseBody(schema, saved) : null;
    // A refusal or a misfit of an earlier run is asked again, because the user may have removed its cause.
    if (parsed?.ok !== true) {
      const answer = await this.#fetchOnce(request).catch((error: unknown) => {
        const isOfItem = mayBeRefused && error instanceof ServerFailure;
        if (isOfItem && ++this.#serverErrors <= SERVER_ERRORS_MAX) return error.answer;
        throw error;
      });
      // With 401, the token has expired, so every further request would be refused too.
      if (mayBeRefused && !isSuccess(answer) && answer.status !== 401) {
        this.#save(answer);
        return null;
      }
      if (!isSuccess(answer)) throw this.#failureOf(answer);
      parsed = parseBody(schema, answer);
    }
    if (!parsed.ok) {
      if (mayBeRefused) return null;
      const hint = this.#isApi
        ? `The answer is in ${file}. Correct the item in ${this.#access.vendor.title}, or report this message as a bug of Tocsin.`
        : wrongAddressText(this.#access.vendor);
      throw new ImportFailure(
        `unexpected answer to GET ${this.apiUrl}${request}: ${parsed.message}\n${hint}`,
      );
    }
    this.#isApi = true;
    return parsed.value;
  }

  complete(): void {
    this.#begin();
    writeJsonFile(indexFile(this.#unfinished), this.#index());
    replaceResponses(this.#folder);
  }

  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }

  #fetchOnce(request: string): Promise<VendorResponse> {
    const fetched =
      this.#fetched.get(request) ??
      this.#client.get(request).then((answer) => {
        if (!isSuccess(answer)) return answer;
        this.#save(answer);
        // A later call finds the response in its file, so the response need not stay in memory.
        this.#fetched.delete(request);
        return answer;
      });
    this.#fetched.set(request, fetched);
    return fetched;
  }

  #save(answer: VendorResponse): void {
    if (this.#isClosed) return;
    this.#begin();
    writeJsonFile(answerFile(this.#unfinished, answer.request), answer);
  }

  /** Replaces an older unfinished fetch. It waits for the first response, so that a wrong token destroys nothing. */
  #begin(): void {
    if (this.#hasBegun) return;
    removeResponses(this.#unfinished);
    makePrivateFolder(this.#unfinished);
    const accessHash = this.#accessHash(this.fetchedAt);
    writeJsonFile(indexFile(this.#unfinished), { ...this.#index(), accessHash });
    this.#hasBegun = true;
  }

  #index(): Index {
    const { apiUrl, vendor } = this.#access;
    return { format: FORMAT, vendor: vendor.name, apiUrl, fetchedAt: timeText(this.fetchedAt) };
  }

  /** Two accounts can have the same address, so only the token shows whether two runs read the same account. */
  #accessHash(fetchedAt: number): string {
    return sha256([FORMAT, fetchedAt, this.apiUrl, this.#access.token].join(' ')).slice(0, 16);
  }

  #failureOf(answer: VendorResponse): ImportFailure {
    const { vendor } = this.#access;
    const { request, status } = answer;
    const answered = statusText(answer);
    const failure = (hint: string, isTemporary = false): ImportFailure =>
      new ImportFailure(`GET ${this.apiUrl}${request} ${answered}\n${hint}`, isTemporary);
    // Opsgenie responds with 422 to a token that does not have the form of its keys.
    const isMalformedToken = !this.#isApi && status === 422 && /key/i.test(answered);
    if (status === 401 || status === 403 || isMalformedToken) {
      const refusal = `${vendor.title} does not accept the token for this request. ${vendor.tokenHint}`;
      const region = `If the token is right, the account may be at another address. ${vendor.urlHint}`;
      return failure(this.#isApi ? refusal : `${refusal}\n${region}`);
    }
    if (status === 402)
      return failure(`The account's plan at ${vendor.title} does not include this.`);
    if (!this.#isApi) return failure(wrongAddressText(vendor));
    if (status !== 404) return failure(`${vendor.title} refuses a request that the import needs.`);
    // The saved lists still name the missing item, so a run that continued with them would fail in the same way.
    this.close();
    removeResponses(this.#unfinished);
    return failure('Somebody may have deleted the item during the fetch.', true);
  }
}
