/** Declares `--classic-names` for the commands that read a configuration. */

import type { Option } from 'commander';
import { toggleOption } from './environment.ts';

export function classicNamesOption(): Option {
  return toggleOption(
    '--classic-names',
    "accept only label names of ASCII letters, digits and underscores, as Alertmanager's classic mode does",
  );
}
