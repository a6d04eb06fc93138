/**
 * Parses the response of `/api/v1/query` from Prometheus or a compatible server, and yields often however large the
 * response is.
 *
 * One invalid sample makes the whole response invalid, because dropping just that sample would resolve its alert.
 */

import { jsonObject } from '#base/lib/text/json-values.ts';
import { floatText } from '#base/template/floats.ts';
import type { Histogram, Sample } from '#base/template/prometheus/functions.ts';
import { RULE_ALERTS_MAX } from '#commands/input/evaluation.ts';
import { labelsFromList } from '#commands/labels.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

export type QueryResponse =
  | {
      readonly ok: true;
      readonly samples: readonly Sample[];
      /** The server's reason for marking the result as incomplete, or null if it is complete. */
      readonly incomplete: string | null;
    }
  | { readonly ok: false; readonly error: string };

type Json = Readonly<Record<string, unknown>>;

/** Parses the body of a response. Returns null if it is not a valid response of the query API. */
export function* readResponse(body: Buffer): Interruptible<QueryResponse | null> {
  const cut = yield* withoutSamples(body);
  if (cut === null) return failedResponse(`the result has over ${RULE_ALERTS_MAX} samples`);
  const { data, error, isPartial, status, warnings } = jsonObject(cut.envelope) ?? {};
  if (status === 'error')
    return failedResponse(typeof error === 'string' && error !== '' ? error : 'the query failed');
  if (status !== 'success') return null;
  const incomplete = isPartial === true ? 'isPartial is true' : storageWarning(warnings);
  const { result, resultType } = (data ?? {}) as Json;
  if (resultType === 'scalar') {
    const sample = sampleOf({ value: result });
    return sample === null ? null : { ok: true, samples: [sample], incomplete };
  }
  if (typeof resultType !== 'string') return null;
  if (resultType !== 'vector') return failedResponse('rule result is not a vector or scalar');
  // Go encodes an empty list as null by default.
  if (result !== null && !Array.isArray(result)) return null;
  const samples: Sample[] = [];
  for (const item of (result ?? []) as readonly unknown[]) {
    const [start, end] = (typeof item === 'number' ? cut.ranges[item] : undefined) ?? [0, 0];
    const sample = sampleOf(jsonObject(body.toString('utf8', start, end)) ?? {});
    if (sample === null) return null;
    samples.push(sample);
    yield;
  }
  return { ok: true, samples, incomplete };
}

/**
 * Matches the harmless warnings: PromQL's remarks about the query, and the line with which Prometheus truncates a long
 * list of remarks.
 */
const REMARK = /^(?:PromQL (?:info|warning)|\d+ more (?:\w+ )?annotations omitted)/;

/**
 * Returns the first warning that may mean incomplete data, or null. Thanos, Mimir and Prometheus' remote read report
 * storage errors as warnings with arbitrary wording. So every warning counts unless it is known to be harmless.
 */
function storageWarning(warnings: unknown): string | null {
  const texts = [warnings ?? []]
    .flat()
    .map((each) => (typeof each === 'string' ? each : 'a warning'));
  return texts.find((text) => text !== '' && !REMARK.test(text)) ?? null;
}

function failedResponse(error: string): QueryResponse {
  return { ok: false, error };
}

/** The nesting depth of a sample in `{"data": {"result": [{…}]}}`. */
const SAMPLE_DEPTH = 4;
const BYTES_PER_STEP = 65_536;
/** The maximum number of objects at that depth. The margin is for statistics, which have the same depth. */
const OBJECTS_MAX = RULE_ALERTS_MAX + 1_000;
const [QUOTE, BACKSLASH, OPEN_LIST, CLOSE_LIST, OPEN_MAP, CLOSE_MAP] = Buffer.from('"\\[]{}');

interface Cut {
  /** The JSON of the response, with each sample replaced by its index in `ranges`. */
  readonly envelope: string;
  readonly ranges: readonly (readonly [start: number, end: number])[];
}

/**
 * Finds the byte range of each sample, so that samples can be parsed one by one. A single `JSON.parse` of a large
 * response would block the event loop. Returns null if there are too many samples.
 */
function* withoutSamples(body: Buffer): Interruptible<Cut | null> {
  const ranges: [number, number][] = [];
  let envelope = '';
  let copied = 0;
  let depth = 0;
  let start = -1;
  let isInText = false;
  for (let at = 0; at < body.length;) {
    for (const end = Math.min(at + BYTES_PER_STEP, body.length); at < end; at++) {
      const byte = body[at];
      if (isInText) {
        if (byte === BACKSLASH) at++;
        else if (byte === QUOTE) isInText = false;
      } else if (byte === QUOTE) isInText = true;
      else if (byte === OPEN_MAP || byte === OPEN_LIST) {
        if (++depth === SAMPLE_DEPTH) start = byte === OPEN_MAP ? at : -1;
      } else if (
        (byte === CLOSE_MAP || byte === CLOSE_LIST) &&
        depth-- === SAMPLE_DEPTH &&
        start >= 0
      ) {
        envelope += body.toString('utf8', copied, start) + String(ranges.length);
        copied = at + 1;
        ranges.push([start, copied]);
      }
    }
    if (ranges.length > OBJECTS_MAX) return null;
    yield;
  }
  return { envelope: envelope + body.toString('utf8', copied), ranges };
}

function sampleOf({ histogram, metric, value }: Json): Sample | null {
  const list: string[] = [];
  for (const [name, text] of Object.entries(metric ?? {})) {
    if (typeof text !== 'string' || name === '') return null;
    list.push(name.toWellFormed(), text.toWellFormed());
  }
  const labels = labelsFromList(list);
  if (Array.isArray(value)) {
    const number = floatOf(value[1]);
    return number === null ? null : { labels, value: number };
  }
  if (!Array.isArray(histogram)) return null;
  return { labels, value: 0, histogram: histogramOf((histogram[1] ?? {}) as Json) };
}

function floatOf(text: unknown): number | null {
  if (typeof text === 'number') return text;
  if (typeof text !== 'string' || text.trim() === '') return null;
  const value = Number(text.replace(/^([+-]?)Inf$/, '$1Infinity'));
  return Number.isNaN(value) && text !== 'NaN' ? null : value;
}

/** The brackets of a histogram bucket, by the bucket's first number, which says which bounds are inclusive. */
const BRACKETS = ['(]', '[)', '()', '[]'] as const;

function histogramOf({ buckets, count, sum }: Json): Histogram {
  const formatFloat = (text: unknown): string => floatText(floatOf(text) ?? NaN, 'g');
  const lists = (Array.isArray(buckets) ? buckets : []).filter((each) => Array.isArray(each));
  return {
    count: floatOf(count) ?? NaN,
    sum: floatOf(sum) ?? NaN,
    buckets: lists.map(([bounds, lower, upper, size]: readonly unknown[]) => {
      const [open, close] = BRACKETS[Number(bounds)] ?? BRACKETS[0];
      return `${open}${formatFloat(lower)},${formatFloat(upper)}${close}:${formatFloat(size)}`;
    }),
  };
}
