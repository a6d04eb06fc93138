/** The names of the days of the week, as a time interval of the configuration has them. Sunday is day 0. */
export const WEEKDAYS = [
  'sunday',
  'monday',
  'tuesday',
  'wednesday',
  'thursday',
  'friday',
  'saturday',
];
