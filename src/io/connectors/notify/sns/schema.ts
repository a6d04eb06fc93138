/** The settings of `sns_configs`, as Alertmanager 0.34 has them. */

import { fields, flag, maybe, record, refuse, secret, templated } from '#base/schema/fields.ts';
import { addKey } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, plainText, template } from '../integration-schema.ts';

const sigv4 = fields({
  region: plainText,
  access_key: secret(plainText),
  secret_key: secret(plainText),
  profile: plainText,
  role_arn: plainText,
  external_id: plainText,
  use_fips_sts_endpoint: maybe(flag),
  service_name: plainText,
}).superRefine((given, context) => {
  if (isGiven(given.access_key) !== isGiven(given.secret_key)) {
    const message =
      'must provide a AWS SigV4 Access key and Secret Key if credentials are specified in the SigV4 config';
    refuse(context, [], message, 'add the other one, or remove both');
  }
  if (isGiven(given.external_id) && !isGiven(given.role_arn)) {
    const message = 'external_id can only be used with role_arn';
    refuse(context, ['external_id'], message, 'add role_arn, or remove it');
  }
});

export const snsSchema = integrationSchema({
  type: 'sns',
  sendResolved: true,
  plainKeys: ['sigv4'],
  keys: {
    api_url: template,
    sigv4: maybe(sigv4),
    topic_arn: template,
    phone_number: template,
    target_arn: template,
    subject: template,
    message: template,
    attributes: maybe(record(templated, '')),
    use_aws_http_client: maybe(flag),
  },
  defaults: {
    subject: '{{ template "sns.default.subject" . }}',
    message: '{{ template "sns.default.message" . }}',
  },
  check: (given, context) => {
    const targets = [given.topic_arn, given.phone_number, given.target_arn];
    const used = targets.filter((target) => isGiven(target)).length;
    // All three are allowed because Alertmanager loads such a file, although AWS then rejects the request.
    if (used === 1 || used === 3) return;
    const message = 'must provide either a Target ARN, Topic ARN, or Phone Number for SNS config';
    refuse(context, [], message, addKey('topic_arn', "'arn:aws:sns:…'"));
  },
  hints: {
    topic_arn: { title: 'Topic ARN', placeholder: 'arn:aws:sns:…' },
    sigv4: {
      title: 'AWS account',
      keys: {
        region: { title: 'Region', placeholder: 'e.g. eu-central-1' },
        access_key: { title: 'Access key' },
        secret_key: { title: 'Secret key' },
      },
    },
  },
});

export type SnsSettings = ReturnType<typeof snsSchema.stored.parse>;
