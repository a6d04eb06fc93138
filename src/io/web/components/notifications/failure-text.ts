/** Words why a service has not delivered a test message. */

/** The keys under which Twilio, ntfy, Pushover, Telegram and most other services put their error message. */
const MESSAGE = /"(?:message|errors?|description)"\s*:\s*\[?\s*"((?:[^"\\]|\\.)+)/;

/**
 * `detail` is often the start of the service's response. If that response is JSON, only its error message is shown. The
 * JSON may be cut off, so it is searched and not parsed.
 */
export function failureText(detail: string, status: number): string {
  const message = detail.startsWith('{') ? MESSAGE.exec(detail)?.[1] : undefined;
  if (message === undefined) return detail || (status > 0 ? `status ${status}` : '');
  return `The service answered with status ${status}: ${message.replace(/\\(["\\/])/g, '$1')}`;
}
