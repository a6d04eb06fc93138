/** The default for shift notices. The browser loads this file too. */

/** The `shift_notice` of a person whom a form or an invitation creates. Without that key, a person gets no shift notices. */
export const DEFAULT_SHIFT_NOTICE = '12h';
