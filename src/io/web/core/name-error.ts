/** The errors that the browser itself finds in the name of a definition. */

import { worded } from '#base/lib/text/form-messages.ts';
import type { MessageCode } from '#service/api/problems.ts';
import { RequestError } from './request.ts';

/** Returns an error that the form shows at the name of the definition. */
export function nameError(message: string, code?: MessageCode): RequestError {
  const problem = worded(message, '', { path: 'name', code });
  return new RequestError(400, problem.detail, { problems: [problem] });
}

/** A browser would resolve an empty name, `.` or `..` as part of the path, and request a different resource. */
export function requireName(name: string): void {
  if (/^\.{0,2}$/.test(name)) throw nameError('type a name.', 'required');
}
