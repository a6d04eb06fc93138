/**
 * The limits of templates. They prevent a template from blocking the event loop or filling the memory. Work is counted
 * in steps, not in time, so that every member stops at the same point.
 */

export const TEMPLATE_LIMITS = {
  /**
   * The maximum length of one source in characters. Parsing takes about 0.4 µs per character, and the largest template
   * files in use have about 60,000.
   */
  source: 262_144,
  /** The maximum nesting depth of actions and parentheses in a source, and of templates that call each other. */
  depth: 100,
  /** The maximum number of steps in one rendering. A step takes about 200 ns. */
  steps: 1_000_000,
  /**
   * The budget for all texts of one notification together, including texts that are rendered again with fewer alerts.
   */
  notification: { steps: 1_000_000, characters: 6_291_456 },
  /** The steps that the texts of one notification may use together while they are rendered with all of its alerts. */
  notificationSteps: 400_000,
  /**
   * The steps that each further text still gets once `notificationSteps` is used up, so that a title can be rendered.
   */
  shortSteps: 10_000,
  /**
   * The steps for rendering a text again with only some of the alerts, after it took too many steps with all of them.
   */
  shownSteps: 200_000,
  /**
   * The budget for all annotations of one alert of a check or a heartbeat. The same budget applies to all route labels
   * of one definition.
   */
  alert: { steps: 20_000, characters: 65_536 },
  /** The budget for the `mapping` of an intake, for one event. The `labels` of the intake have a budget of the same size. */
  intakeEvent: { steps: 100_000, characters: 131_072 },
  /** The maximum number of JSON values in a body that the templates of an intake read. With more, each template fails. */
  intakeValues: 32_768,
  /** The budget for all route labels that one notification gets from the configuration file. */
  routeLabels: { steps: 200_000, characters: 262_144 },
  /** The budget for all labels and annotations of a Prometheus rule, for one sample. */
  ruleAlert: { steps: 400_000, characters: 1_048_576 },
  /**
   * The maximum steps for one annotation of a check. It is low, because a page of the web interface renders many
   * annotations.
   */
  annotationSteps: 10_000,
  /** The maximum steps for one label or annotation of a Prometheus rule, for one sample. */
  ruleSteps: 200_000,
  /**
   * The maximum number of distinct queries that the templates of one Prometheus rule make in one evaluation, and of
   * samples in all their results.
   */
  ruleQueries: 1_000,
  ruleQuerySamples: 10_000,
  /** The maximum length of the output of one rendering, in characters. */
  output: 4_194_304,
  /**
   * The capacity of a cache of parsed templates, in strings and in their total characters. The parsed form can be a
   * hundred times as large as its source.
   */
  keptTexts: 1_024,
  keptCharacters: 262_144,
} as const;
