/** Declares `--classic-names` for the commands that read a configuration. */

import { Option } from 'commander';
import { toggle } from './environment.ts';

export function classicNamesOption(): Option {
  return toggle(
    new Option(
      '--classic-names',
      "accept only label names of ASCII letters, digits and underscores, as Alertmanager's classic mode does",
    ),
  );
}
