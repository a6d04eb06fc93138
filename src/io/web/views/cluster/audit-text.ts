/** Words the object of an event in the audit trail. */

import type { AuditAnswer } from '#service/api/administration.ts';

type Event = Pick<AuditAnswer['events'][number], 'action' | 'detail' | 'subject'>;

/** Matches the labels of a page by hand in a subject, and captures the paged name. */
const PAGE_LABELS = /\{alertname="TocsinPage", .*\bto="([^"\\]*)"\}$/;

/** Returns the text that follows the verb, such as the alert after "acknowledged". */
export function objectText({ action, detail, subject: stored }: Event): string {
  const subject = stored.replace(PAGE_LABELS, 'the page for $1');
  switch (action) {
    case 'acknowledge':
      return detail === '' ? subject : `${subject}, with the comment "${detail}"`;
    case 'invite':
      return `${subject}, with the role ${detail}`;
    case 'createToken':
      return `${subject}, which may ${detail}`;
    case 'changeRole':
    case 'reassign':
      return `${subject} to ${detail}`;
    case 'note':
    case 'page':
      return `${subject}, with the text "${detail}"`;
    case 'withdrawNote':
      return `${subject}, ${detail}`;
    case 'applyConfig':
    case 'escalate':
    case 'closePage':
      return subject;
    default:
      return detail || subject;
  }
}
