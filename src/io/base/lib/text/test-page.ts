/** Recognizes a page by hand that only tests a phone. Stored histories contain these texts, so they must not change. */

/** The text of the test page that the guided setup and the tab Me send. */
export const TEST_PAGE_SUMMARY = 'Test page from the setup. Acknowledge it.';

/** A text that merely begins with "Test", such as "Test cluster is down", is a real page. */
export function isTestSummary(summary: string): boolean {
  return summary === TEST_PAGE_SUMMARY || /^test(?: page)?[.!]?$/i.test(summary.trim());
}
