/** One response of a vendor, as it is saved, and its validation against the schema of a reader. */

import { z } from 'zod';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import type { Path } from '#base/schema/tree.ts';
import { pathText } from '#config/problems.ts';

export const responseSchema = z.object({
  /** The path below the address of the API, and the query. */
  request: z.string(),
  status: z.number(),
  /** The ids of the items from which a field was removed because its value was the token. */
  tokenRemovedFrom: z.array(z.string()).optional(),
  body: z.unknown(),
});

export type VendorResponse = z.infer<typeof responseSchema>;

/** The statuses with which a vendor says that the plan or the token lacks something. */
export const NOT_ALLOWED: readonly number[] = [402, 403, 404];

/** The statuses with which a vendor says that the account has no such data, so that nothing is lost. */
export const ABSENT: readonly number[] = [402, 404];

export function isSuccess({ status }: Pick<VendorResponse, 'status'>): boolean {
  return status >= 200 && status < 300;
}

/** Parses the body of a response. The message of a failure names the first field that does not fit `schema`. */
export function parseBody<T>(
  schema: z.ZodType<T>,
  { body }: Pick<VendorResponse, 'body'>,
): Parsed<T> {
  const parsed = schema.safeParse(body);
  if (parsed.success) return good(parsed.data);
  const { message, path } = innermostIssue(parsed.error.issues[0] as z.core.$ZodIssue);
  return bad(`${path.length === 0 ? 'the body' : pathText(path as Path)}: ${message}`);
}

interface Issue {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

/** Returns the issue itself or, for a union, the issue of the alternative that fits the value to the greatest depth. */
export function innermostIssue(issue: z.core.$ZodIssue): Issue {
  if (issue.code !== 'invalid_union') return issue;
  const [deepest] = issue.errors
    .flat()
    .map(innermostIssue)
    .toSorted((a, b) => b.path.length - a.path.length);
  return deepest === undefined ? issue : { ...deepest, path: [...issue.path, ...deepest.path] };
}
