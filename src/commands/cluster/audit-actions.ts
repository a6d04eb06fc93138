/** The actions that the audit trail records. */

import type { CredentialAction } from './accounts.ts';
import type { AdminAction } from './admin.ts';

export type AuditAction =
  | 'createSilence'
  | 'updateSilence'
  | 'expireSilence'
  | 'applyConfig'
  | 'createDefinition'
  | 'updateDefinition'
  | 'deleteDefinition'
  | 'acknowledge'
  | 'unacknowledge'
  | 'escalate'
  | 'note'
  | 'withdrawNote'
  | 'reassign'
  | 'page'
  | 'closePage'
  | 'closeAlert'
  | 'createOverride'
  | 'cancelOverride'
  | 'createCalendarLink'
  | 'revokeCalendarLink'
  | 'forgetSender'
  | 'forgetSeries'
  | CredentialAction
  | AdminAction;
