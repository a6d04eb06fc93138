/** Warns of cron expressions that are valid but are commonly misunderstood. */

import { writeValue, type Advice } from '#base/lib/text/form-messages.ts';
import type { CronExpression } from '#base/lib/time/cron-expression.ts';
import type { Path } from '#base/schema/tree.ts';
import type { Reader } from '../reader.ts';

export function warnOfCron(reader: Reader, cron: CronExpression, path: Path): void {
  const [minute = '', hour = '', day = '', month = '', weekday = ''] = cron.written;
  const warn = (message: string, hint: Advice): void => reader.warning(path, message, hint);
  const isOpen = (field: string): boolean => /^[*?]/.test(field);
  // Do not warn of a range of hours: `* 9-17 * * 1-5` is the usual way to say "every minute in office hours".
  if (minute === '*' && /^(?:\d+(?:,\d+)*|\*\/\d+)$/.test(hour)) {
    const once = ['0', hour, day, month, weekday].join(' ');
    warn(
      'expects a ping in every minute of these hours',
      writeValue(once, 'for one ping in each of them, '),
    );
  } else if (
    minute === '*' &&
    hour === '*' &&
    [day, weekday].some((field) => /^\w+$/.test(field))
  ) {
    const once = ['0', '0', day, month, weekday].join(' ');
    warn(
      'expects a ping in every minute of that day',
      writeValue(once, 'for one ping at midnight, '),
    );
  }
  for (const [field, unit, size, whole] of [
    [minute, 'm', 60, 'hour'],
    [hour, 'h', 24, 'day'],
  ] as const) {
    const step = Number(/^\*\/(\d+)$/.exec(field)?.[1]);
    if (step > size) {
      warn(
        `${field} starts again with each ${whole}, so it means 0 and expects a ping in every ${whole}`,
        intervalHint(`${step}${unit}`, 'cron does the same; for a job that really runs'),
      );
    }
    if (!(step > size / 2 && step < size)) continue;
    warn(
      `${field} starts again with each ${whole}, so the pings are ${step}${unit} and ${size - step}${unit} apart in turn`,
      intervalHint(`${step}${unit}`, 'for a job that runs'),
    );
  }
  for (const range of cron.backwardRanges) {
    warn(
      `${range} selects nothing, because a range of cron cannot wrap around`,
      'split the range, as in 22-23,0-6, here and in the crontab',
    );
  }
  const [, firstDay] = /\b(mon|tue|wed|thu|fri|sat|[1-6])-sun\b/i.exec(weekday) ?? [];
  if (firstDay !== undefined) {
    warn(
      `expects pings from ${firstDay} to Sunday, but Debian's cron runs no job for this range, because its sun is 0`,
      `write ${firstDay}-7, here and in the crontab`,
    );
  }
  if (!isOpen(day) && !isOpen(weekday) && !day.includes(',')) {
    warn(
      'expects a ping on these days of the month and also on these days of the week: cron joins the two with "or"',
      'write * for one of the two; for the first Monday of a month, write * and 1#1',
    );
  }
  if (day === '31' && month === '*') {
    warn(
      'expects no ping in months with fewer than 31 days',
      'for the last day of each month, write L in place of 31',
    );
  }
}

function intervalHint(interval: string, job: string): Advice {
  return {
    hint: `${job} every ${interval}, write interval: ${interval} in place of cron`,
    inForm: { hint: `${job} every ${interval}, choose “At an interval” with ${interval}` },
  };
}
