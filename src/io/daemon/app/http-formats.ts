/** Collects the parsers and renderers that the HTTP routes need, for both the current state and earlier states. */

import { normalSeriesName } from '#base/lib/text/series-name.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { VERSION } from '#base/version.ts';
import { alertmanagerConfig } from '#config/alertmanager-text.ts';
import { readPreviewed } from '#config/definitions/previewed.ts';
import { shownDefinition, writtenDefinitions } from '#config/definitions/written.ts';
import { yamlItem } from '#config/definitions/yaml-text.ts';
import { formOf } from '#config/forms/form.ts';
import { parseMatcher, parseMatchers } from '#config/matcher-text.ts';
import { redactSecrets } from '#config/redact.ts';
import type { HttpModules } from '../http/modules.ts';
import { createStatusPage } from '../ui/status/page.ts';

export function httpFormats(classicNames: boolean) {
  return {
    localTimeIn,
    parseMatchers: (text) => parseMatchers(text, classicNames),
    parseMatcher: (text) => parseMatcher(text, classicNames),
    normalSeriesName,
    redactConfig: redactSecrets,
    alertmanagerConfig,
    writtenDefinitions,
    shownDefinition,
    readPreviewed: (written, applied) => readPreviewed(written, { applied, classicNames }),
    formOf,
    definitionYaml: yamlItem,
    page: createStatusPage({ version: VERSION, localTimeIn }),
  } satisfies Partial<HttpModules>;
}
