/**
 * Formats definitions for display: the condition of a check, the schedule of a heartbeat, the target of a monitor, and
 * a whole definition as YAML.
 */

export type Definition = Readonly<Record<string, unknown>>;

export function isMap(value: unknown): value is Definition {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Formats a scalar or a list of scalars on one line. Returns '' for any other value. */
export function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(', ');
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return typeof value === 'string' ? value.replace(/\s+/g, ' ').trim() : '';
}

function limitText(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(' to ');
  if (!isMap(value)) return textOf(value);
  return Object.entries(value)
    .map(([level, limit]) => `${limitText(limit)} (${level})`)
    .join(', ');
}

/** Returns the patterns of a check, such as `servers.*.load`, or `used = servers.<host>.used` for a named input. */
export function patternsOf({ series }: Definition): readonly string[] {
  if (!isMap(series)) return [textOf(series)];
  return Object.entries(series).map(([name, pattern]) => `${name} = ${textOf(pattern)}`);
}

/**
 * Describes the condition of a check, such as `avg(series, 5m) above 8 (warning), 16 (critical) in 3 of 5 readings`.
 */
export function conditionText(check: Definition): string {
  const [value, when, missing, lasts] = ['value', 'when', 'missing', 'for'].map((key) =>
    textOf(check[key]),
  );
  const threshold = ['above', 'below', 'outside'].find((key) => limitText(check[key]) !== '');
  const parts = [
    missing && `no reading for ${missing}`,
    threshold && `${value} ${threshold} ${limitText(check[threshold])}`.trimStart(),
    when && `${threshold === undefined ? 'when' : 'and'} ${when}`,
    lasts?.includes(' of ') ? `in ${lasts} readings` : /[1-9]/.test(lasts ?? '') && `for ${lasts}`,
  ];
  return parts.filter(Boolean).join(' ');
}

/** Describes the schedule of a heartbeat, such as `every 10m, grace 2m`. */
export function scheduleText({ cron, grace, interval, location }: Definition): string {
  const due =
    textOf(cron) === ''
      ? `every ${textOf(interval)}`
      : `cron ${textOf(cron)} (${textOf(location) || 'UTC'})`;
  return `${due}, grace ${textOf(grace)}`;
}

/** Returns the type of a monitor, and a line that has its type, its target and its interval. */
export function targetOf(monitor: Definition): { readonly type: string; readonly text: string } {
  const [type = '', given] =
    Object.entries(monitor).find(([key]) => key !== 'name' && key !== 'poll_from') ?? [];
  const { address, interval, url } = isMap(given) ? given : ({} as Definition);
  const every = textOf(interval) && `every ${textOf(interval)}`;
  return { type, text: [type, textOf(url ?? address), every].filter(Boolean).join(' · ') };
}

const PLAIN = /^[a-z_/][\w./-]*$|^\d+(?:ms|[smhdwy])\w*$|^\d+ of \d+$/i;
const KEYWORD = /^(?:true|false|null|yes|no|on|off|y|n)$/i;
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\ufffe\uffff]/gu;
const LINE_MAX = 60;

function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(', ')}]`;
  if (isMap(value)) {
    const pairs = Object.entries(value).map(([key, each]) => `${flowText(key)}: ${flowText(each)}`);
    return `{${pairs.join(', ')}}`;
  }
  if (typeof value !== 'string') return JSON.stringify(value);
  if (PLAIN.test(value) && !KEYWORD.test(value)) return value;
  if (!value.includes("'") && value.search(INVISIBLE) < 0) return `'${value}'`;
  // Escape more than JSON does. YAML rejects some characters that JSON leaves alone, or reads them as line breaks.
  return JSON.stringify(value).replace(INVISIBLE, (character) => {
    const code = (character.codePointAt(0) ?? 0).toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
  });
}

function blockLines(value: unknown): readonly string[] {
  if (Array.isArray(value) && value.length > 0) {
    return value.flatMap((item) =>
      blockLines(item).map((line, index) => `${index === 0 ? '-' : ' '} ${line}`),
    );
  }
  if (!isMap(value) || Object.keys(value).length === 0) return [flowText(value)];
  return Object.entries(value).flatMap(([key, each]) => {
    const flow = flowText(each);
    if (typeof each !== 'object' || flow.length <= LINE_MAX) return [`${flowText(key)}: ${flow}`];
    return [`${flowText(key)}:`, ...blockLines(each).map((line) => `  ${line}`)];
  });
}

/** Returns the keys of a definition as YAML, as the editor shows them. */
export function keysText(definition: Definition): string {
  return blockLines(definition).join('\n');
}

/** Returns the YAML of a configuration section that has only this definition. */
export function sectionText(kind: string, definition: Definition): string {
  return `${kind}:\n${blockLines([definition])
    .map((line) => `  ${line}\n`)
    .join('')}`;
}

/** Returns the YAML of a definition as one item of a list. */
export function yamlText(definition: Definition): string {
  return blockLines([definition]).join('\n');
}
