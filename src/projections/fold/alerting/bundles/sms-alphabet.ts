/** Keeps the default text of an SMS in the GSM alphabet where it can. One other character halves what a segment holds. */

/** Matches a string in the alphabet of GSM 03.38. */
const GSM = /^[\n\r -_a-~£¥èéùìòÇØøÅåΔΦΓΛΩΠΨΣΘΞÆæßÉ¤¡ÄÖÑÜ§¿äöñüà€]*$/;

/**
 * The blocks of emoji and other symbols. They are listed here, because the fold must not depend on the version of Unicode
 * that Node.js knows.
 */
const PICTOGRAPH = String.raw`[\u00a9\u00ae\u203c\u2049\u2122\u2139\u2194-\u21ff\u2300-\u23ff\u24c2\u25a0-\u27bf\u2934\u2935\u2b00-\u2bff\u3030\u303d\u3297\u3299\u{1f000}-\u{1faff}\u{e0020}-\u{e007f}]|\ufe0e|\ufe0f|\u20e3`;
/** Matches a run of pictographs with their joiners, the space after the run, and a space or bracket before the run. */
const PICTOGRAPHS = new RegExp(String.raw`(^|[ [(])?(?:(?:${PICTOGRAPH})\u200d? ?)+`, 'gmu');

export function isGsm(text: string): boolean {
  return GSM.test(text);
}

/** Removes pictographs from a text, and replaces typographic characters with plain ones. */
export function plainSms(text: string): string {
  return text
    .replaceAll('…', '...')
    .replaceAll('→', '->')
    .replace(/[‘’`]/g, "'")
    .replace(/[“”„]/g, '"')
    .replace(/[–—]/g, '-')
    .replace(/[^\S\n]/g, ' ')
    .replace(PICTOGRAPHS, (_, before?: string) => before ?? ' ');
}
