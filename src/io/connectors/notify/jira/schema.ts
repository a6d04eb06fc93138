/** The settings of `jira_configs`, as Alertmanager 0.34 has them. */

import { bad, good } from '#base/lib/parsed.ts';
import {
  duration,
  fields,
  flag,
  leaf,
  list,
  maybe,
  refuse,
  templated,
  textTrees,
  url,
  valueOr,
} from '#base/schema/fields.ts';
import { addKey, requireHereOrGlobal } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, plainText, template } from '../integration-schema.ts';

const apiType = leaf((value) =>
  ['', 'auto', 'cloud', 'datacenter'].includes(value)
    ? good(value)
    : bad(`unknown api_type "${value}"`, 'must be auto, cloud or datacenter'),
);

/**
 * Either a template, or a map with `template` and `enable_update`, which says whether the field is also updated in an
 * existing issue.
 */
const updatedField = maybe(valueOr(templated, fields({ template, enable_update: maybe(flag) })));

export const jiraSchema = integrationSchema({
  type: 'jira',
  sendResolved: true,
  keys: {
    api_url: maybe(url),
    api_type: maybe(apiType),
    project: template,
    issue_type: template,
    summary: updatedField,
    description: updatedField,
    labels: maybe(list(templated, '')),
    priority: template,
    reopen_transition: plainText,
    resolve_transition: plainText,
    wont_fix_resolution: plainText,
    reopen_duration: maybe(duration),
    fields: maybe(textTrees),
  },
  defaults: {
    api_type: 'auto',
    summary: '{{ template "jira.default.summary" . }}',
    description: '{{ template "jira.default.description" . }}',
    priority: '{{ template "jira.default.priority" . }}',
  },
  check: (given, context) => {
    if (!isGiven(given.project)) {
      refuse(context, [], 'missing project in jira_config', addKey('project', 'KEY'));
    }
    if (!isGiven(given.issue_type)) {
      refuse(context, [], 'missing issue_type in jira_config', addKey('issue_type', 'Bug'));
    }
  },
  fromGlobal: (given, global) => {
    const api_url = given.api_url ?? global.jira_api_url;
    if (api_url !== undefined) return good({ api_url });
    const hint = requireHereOrGlobal('api_url', 'jira_api_url');
    return bad('no global Jira Cloud URL set', hint);
  },
  hints: {
    api_url: {
      title: 'URL of the API',
      placeholder: 'e.g. https://example.atlassian.net/rest/api/3/',
    },
    project: { title: 'Project key', placeholder: 'e.g. OPS' },
    issue_type: { title: 'Issue type', placeholder: 'e.g. Bug' },
    http_config: {
      title: 'Login',
      keys: {
        basic_auth: {
          title: 'Account',
          keys: { username: { title: 'User' }, password: { title: 'API token' } },
        },
      },
    },
  },
});
