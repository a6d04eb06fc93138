/** Says what Twilio's error codes mean, and which of them would come again for every message to the same number. */

import type { Obstacle } from '#commands/notifications/obstacles.ts';

const TRIAL_TEMPLATES_ONLY = 572_006;

const CODES = new Map<unknown, readonly [meaning: string, obstacle?: Obstacle]>([
  // Twilio refuses the request with these codes.
  [13_224, ['Twilio cannot call this number']],
  [20_003, ['the credentials are wrong', 'invalid-credentials']],
  [20_005, ['the account is not active', 'invalid-credentials']],
  [21_210, ['the number in from is not verified', 'forbidden']],
  [21_211, ['the number is invalid', 'unknown-recipient']],
  [21_214, ['the number cannot be called', 'unknown-recipient']],
  [21_215, ['calls to this country are not enabled', 'forbidden']],
  [21_217, ['the number is invalid', 'unknown-recipient']],
  [21_219, ['the account has not verified the number', 'forbidden']],
  [21_408, ['SMS to this country are not enabled', 'forbidden']],
  [21_608, ['the account has not verified the number', 'forbidden']],
  [21_610, ['the phone has sent STOP', 'unsubscribed']],
  [21_614, ['the number is no mobile number', 'unknown-recipient']],
  [21_635, ['the number is a landline', 'unknown-recipient']],
  [70_051, ['the API key lacks the permission', 'forbidden']],
  [TRIAL_TEMPLATES_ONLY, ['a trial account cannot send this SMS; upgrade the account']],
  // These codes come later, in the status of an accepted SMS.
  [30_001, ['the queue of messages overflowed']],
  [30_002, ['the account is suspended', 'forbidden']],
  [30_003, ['the phone is off or has no signal']],
  [30_004, ['the phone or its carrier blocked the SMS']],
  [30_005, ['the number is unknown or out of service', 'unknown-recipient']],
  [30_006, ['the number is a landline or takes no SMS', 'unknown-recipient']],
  [30_007, ['the SMS was filtered as spam']],
  [30_008, ['the carrier gave no reason']],
  [30_019, ['the SMS is too long for the carrier']],
  [30_032, ['the toll-free sender is not verified', 'forbidden']],
  [30_034, ['the sender is not registered for A2P 10DLC', 'forbidden']],
]);

/** Whether Twilio has refused a request because the account is a trial account. A refused call has no error code. */
export function isTrialRefusal(code: unknown, response: string): boolean {
  return code === TRIAL_TEMPLATES_ONLY || /\btrial account/i.test(response);
}

export function meaningOfCode(code: unknown): string | undefined {
  return CODES.get(code)?.[0];
}

export function obstacleOfCode(code: unknown): Obstacle | undefined {
  return CODES.get(code)?.[1];
}
