/** The time of day until which one button acknowledges, on the page of a link and in the web interface. */

export const MORNING = '09:00';
