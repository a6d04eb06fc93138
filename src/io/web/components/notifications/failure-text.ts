/** Words why a service has not delivered a test message. */

/** `status` is the status of the service's response, or 0 if no response came. */
export function failureText(detail: string, status: number): string {
  if (detail === '') return status > 0 ? `status ${status}` : '';
  return status < 300 ? detail : `The service answered with status ${status}: ${detail}`;
}
