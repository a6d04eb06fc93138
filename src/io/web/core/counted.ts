/** Formats a number with its noun. The web interface writes every count with commas, as in `4,000 alerts`. */

export { countedWithCommas as counted } from '#base/lib/text/counted.ts';
