/** The flag `--by` of `tocsin incidents` and `tocsin review`. Its only value is also the default, so no command reads it. */

import { Option } from 'commander';

export function byOption(): Option {
  return new Option('--by <unit>', 'what to count').choices(['incident']).default('incident');
}
