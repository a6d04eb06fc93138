/** The model of a test of the pipeline: the inputs with their times, and the expected results. */

import type { ApplyConfig } from '../../commands/config.ts';
import type { CauseKind } from '../../commands/causes.ts';
import type { NOTIFY_REASONS, WITHHOLD_REASONS } from '../../commands/decisions.ts';
import type { Ping } from '../../commands/heartbeats.ts';
import type { Labels } from '../../commands/labels.ts';
import type { Matcher } from '../../commands/matchers.ts';
import type { PlacedRule } from '../../projections/prometheus/definitions.ts';
import type { Span } from './test-times.ts';
import type { Samples } from './series-notation.ts';

/** One file of tests, with the configuration that they run on. */
export interface TestFile {
  /** As the user wrote it. */
  readonly file: string;
  readonly config: ApplyConfig;
  readonly tests: readonly PipelineTest[];
}

/** All times are in milliseconds; `atMs` counts from the start of the test. */
export interface PipelineTest {
  readonly name: string;
  /** Its line in the file. */
  readonly line: number;
  /** Epoch milliseconds. */
  readonly startAt: number;
  /** How long it runs. */
  readonly endMs: number;
  /** Between two samples of a series. */
  readonly intervalMs: number;
  readonly series: readonly TestSeries[];
  readonly points: readonly TestPoint[];
  readonly alerts: readonly TestAlert[];
  readonly pings: readonly TestPing[];
  readonly results: readonly TestResult[];
  readonly people: readonly UserAction[];
  readonly overrides: readonly TestOverride[];
  readonly receivers: readonly TestReceiver[];
  readonly expect: Expectations;
}

export interface TestSeries {
  readonly name: string;
  readonly samples: Samples;
}

/** A point whose own time may differ from its arrival. */
export interface TestPoint {
  readonly series: string;
  readonly value: number;
  /** Its arrival. */
  readonly atMs: number;
  /** Its own time; negative before the start of the test. */
  readonly timeMs: number;
  /** It was polled, and replaces the earlier point of its series and time. */
  readonly replaces: boolean;
}

/** An alert that is pushed, as Prometheus does it. */
export interface TestAlert {
  readonly atMs: number;
  /** How long it fires; to the end of the test when null. */
  readonly forMs: number | null;
  readonly labels: Labels;
  readonly annotations: Labels;
}

export interface TestPing {
  readonly atMs: number;
  readonly ping: Ping;
}

/** A sample that the query of a rule returns during a time, or its error. */
export interface TestResult extends PlacedRule {
  readonly at: Span;
  readonly labels: Labels;
  readonly value: number;
  readonly error: string | null;
}

/** An action of a user during a test. */
export type UserAction =
  | {
      /** `ack` takes the matching alerts that fire at its time. */
      readonly kind: 'silence' | 'ack';
      readonly atMs: number;
      /** When null, a silence lasts to the end of the test, and an acknowledgement as one without a duration. */
      readonly forMs: number | null;
      readonly matchers: readonly Matcher[];
      readonly by: string;
    }
  /** Ends the silences of these matchers, or the acknowledgements of the matching alerts. */
  | {
      readonly kind: 'expire' | 'unack';
      readonly atMs: number;
      readonly matchers: readonly Matcher[];
    };

/** An override of a schedule. Where two overlap, the override that was created later applies. */
export interface TestOverride {
  readonly schedule: string;
  readonly person: string;
  /** When it begins. */
  readonly atMs: number;
  /** When null, it lasts to the end of the test. */
  readonly forMs: number | null;
  readonly createdMs: number;
  readonly cancelledMs: number | null;
}

/** How a receiver behaves; one that a test does not name accepts every notification at once. */
export interface TestReceiver {
  /** Its name, or the key of one of its integrations. */
  readonly name: string;
  readonly down: readonly Span[];
  /** How long it takes to answer. */
  readonly latencyMs: number;
}

export interface Expectations {
  /** All notifications of the receivers that are named here. */
  readonly pages: readonly ExpectedNotification[];
  /** Notifications that must not be sent. */
  readonly none: readonly ExpectedNotification[];
  readonly withheld: readonly ExpectedWithholding[];
}

/** Fields that are null are not compared. */
export interface ExpectedNotification {
  /** A receiver or a person, or the key of one of its integrations. */
  readonly to: string | null;
  readonly at: Span;
  readonly reason: (typeof NOTIFY_REASONS)[number] | null;
  readonly firing: readonly AlertPattern[] | null;
  readonly resolved: readonly AlertPattern[] | null;
}

export interface ExpectedWithholding {
  readonly to: string | null;
  readonly at: Span;
  /** A kind of cause, or the reason of the decision. */
  readonly by: CauseKind | (typeof WITHHOLD_REASONS)[number] | null;
  readonly alerts: readonly AlertPattern[] | null;
}

/** An alert by its name, or by matchers in braces. */
export interface AlertPattern {
  readonly text: string;
  readonly matchers: readonly Matcher[];
}
