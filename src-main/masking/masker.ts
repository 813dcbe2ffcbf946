// Creates the maskers for the topics of one run, and reports what they have masked. Masking replaces private values with *pseudonyms*.
// - A *survey* is a first pass over a topic's records. It builds a tree with a node for each field, and statistics (`node.stats`).
// - A *domain* is a set of fields in which equal values get equal pseudonyms, also across topics. For example, a customer id gets the same
//   pseudonym as the key of `customers` and as a field of `orders`. Such fields are *joined*.
import type { KeepRule, Masking, MaskingState, MaskRule } from '../contract/masking.ts'
import type { MaskReport } from '../contract/slice-contents.ts'
import type { NamesToReview } from '../contract/views/masking.ts'
import { newestRulesVersion } from '../shared/wording/rules-file.ts'
import { Domains } from './domains/domains.ts'
import { commonPartitioners, createPartitionFilters } from './key-partitioning.ts'
import { Pseudonyms } from './pseudonyms/pseudonyms.ts'
import { describeKeys } from './survey/describe-keys.ts'
import { listDataKeys } from './survey/names/data-names.ts'
import { listNames } from './survey/names/list-names.ts'
import { appliesTo, type TopicSurvey } from './survey/survey.ts'
import { listSurveyWarnings } from './reports/survey-warnings.ts'
import { TopicMasker } from './topic-masker.ts'
import type { MaskingTreatment, MaskSummary } from './reports/topic-report.ts'

export interface MaskerOptions {
  readonly masking: Masking
  readonly secret: string
  /** The topics to mask, whose records have all been surveyed. */
  readonly surveys: readonly TopicSurvey[]
  /**
   * Topics that rules name, but that are not masked in this run. The pseudonym of a key must hash to the same partition as the original.
   * These topics are considered in that choice too, so that a run that does mask them arrives at the same pseudonyms.
   */
  readonly otherTopicSurveys?: readonly TopicSurvey[]
  /** What an interrupted run had decided. */
  readonly earlier?: MaskingState | undefined
}

export const formatRuleName = ({ topic, field }: Pick<MaskRule, 'topic' | 'field'>): string =>
  topic === null ? field : `${topic}:${field}`

/** Masks the topics of one export or copy, with the same pseudonyms in all of them. */
export class Masker {
  readonly topics: ReadonlyMap<string, TopicMasker>
  readonly #masking: Masking
  readonly #domains: Domains
  readonly #earlier: MaskingState | undefined
  /** The version of the rules file format whose pseudonyms this run produces. */
  readonly #version: number
  readonly #partitioners: NonNullable<MaskingState['partitioners']> = []
  /** What happens to records that cannot be masked, and to times. */
  readonly #treatment: MaskingTreatment

  constructor({ masking, secret, surveys, otherTopicSurveys = [], earlier }: MaskerOptions) {
    const allSurveys = [...surveys, ...otherTopicSurveys].sort((left, right) => (left.name < right.name ? -1 : 1))
    for (const survey of allSurveys) survey.finish(earlier)
    const treatment: MaskingTreatment = {
      unmaskable: masking.unmaskable ?? 'placeholder',
      times: masking.times ?? (masking.anonymize === true ? 'shift' : 'keep'),
    }
    const domains = new Domains(allSurveys, { ...masking, times: treatment.times }, earlier)

    // Pseudonyms are chosen so that masked keys stay in their partitions, which requires knowing how each topic hashes its keys.
    // `describeKeys` finds that out, and the partition filters then reject any pseudonym that hashes to another partition.
    const keysBySurvey = new Map(allSurveys.map(survey => [survey, describeKeys(survey, domains, earlier)]))
    for (const [{ name }, { hashes }] of keysBySurvey)
      for (const hash of hashes) if (!commonPartitioners.includes(hash)) this.#partitioners.push([name, hash])
    const keysKeepingPartitions = [...keysBySurvey]
      .filter(([survey]) => mayKeepPartitions(masking, survey.name))
      .map(([, keys]) => keys)
    this.#version = earlier === undefined ? (masking.version ?? newestRulesVersion) : (earlier.version ?? 3)
    const pseudonyms = new Pseudonyms(secret, createPartitionFilters(keysKeepingPartitions), this.#version)

    const createTopicMasker = (survey: TopicSurvey) =>
      new TopicMasker(survey, { domains, pseudonyms, treatment, hashes: keysBySurvey.get(survey)?.hashes ?? [] })
    this.topics = new Map(surveys.map(survey => [survey.name, createTopicMasker(survey)]))
    this.#masking = masking
    this.#domains = domains
    this.#earlier = earlier
    this.#treatment = treatment
  }

  get surveys(): TopicSurvey[] {
    return Array.from(this.topics.values(), masker => masker.survey)
  }

  /** Returns the rules whose field is in no surveyed record of their topics, nor in a schema of one. */
  findUnmatched(): (MaskRule | KeepRule)[] {
    const { surveys } = this
    const { rules, keep = [] } = this.#masking
    return [...rules, ...keep].filter(rule => {
      const hasRecords = surveys.some(survey => appliesTo(rule, survey.name) && survey.records > 0)
      return hasRecords && !surveys.some(survey => survey.matchedRules.has(rule))
    })
  }

  listNames(): (NamesToReview & { readonly topic: string })[] {
    const dataKeys = listDataKeys(this.surveys.map(survey => survey.tree))
    return this.surveys.map(({ name, tree }) => ({ topic: name, ...listNames(tree, dataKeys) }))
  }

  /** What a resumed run needs in order to produce the same pseudonyms. It has names of fields, but no values. */
  state(): MaskingState {
    const { joins, hexDomains } = this.#domains
    return {
      ...(this.#version === newestRulesVersion && { version: newestRulesVersion }),
      joins: [...joins],
      // Only earlier releases guessed names. A copy that they started may be resumed more than once.
      maps: this.#earlier?.maps ?? [],
      ...(this.#earlier?.fields && { fields: this.#earlier.fields }),
      // The domains whose values were found to be hexadecimal.
      hexDomains: [...hexDomains],
      ...(this.#partitioners.length > 0 && { partitioners: this.#partitioners }),
      ...this.#treatment,
    }
  }

  /** Describes the records that were masked so far. */
  summarize(): MaskSummary {
    const reports = [...this.topics.values()].map(masker => {
      const report = masker.report()
      const paths = [...report.masked, ...report.kept]
      const names = new Set(masker.survey.tree.listNodes().map(node => node.name))
      // The report lists the names that contain dots, because a path alone doesn't show where such a name ends.
      const dottedNames = [...names].filter(name => name.includes('.') && paths.some(path => path.includes(name)))
      const surveyWarnings = listSurveyWarnings(masker.survey, report, this.#domains)
      return { ...report, dottedNames, warnings: [...surveyWarnings, ...report.warnings] }
    })
    return { masked: this.#listMasked(reports), reports }
  }

  /** The summary for a file that is shared with other people. It quotes no values. */
  summarizeForSharing(): MaskSummary {
    const { masked, reports } = this.summarize()
    return { masked, reports: reports.map(report => ({ ...report, safeValues: undefined })) }
  }

  /** Lists the fully masked fields as `topic:field`. A field that one rule masked in every topic is listed once, without a topic. */
  #listMasked(reports: readonly MaskReport[]): string[] {
    const maskedFields = reports.flatMap(report => this.#findMaskedFields(report))
    const nonEmptyTopics = reports.filter(report => report.records !== 0).map(report => report.topic)
    const isMaskedEverywhere = (field: string): boolean => {
      const maskedTopics = new Set(maskedFields.filter(masked => masked.field === field).map(masked => masked.topic))
      return maskedTopics.size > 0 && nonEmptyTopics.every(topic => maskedTopics.has(topic))
    }
    const rulesForAllTopics = this.#masking.rules.filter(rule => rule.topic === null)
    const fieldsMaskedEverywhere = rulesForAllTopics.map(rule => rule.field).filter(isMaskedEverywhere)
    const perTopicNames = maskedFields.filter(({ field }) => !fieldsMaskedEverywhere.includes(field)).map(formatRuleName)
    return [...new Set([...fieldsMaskedEverywhere, ...perTopicNames])]
  }

  /** Returns the fields that a topic's report lists as masked. Each is named as in its rule, or by its path if it has none. */
  #findMaskedFields({ topic, masked }: MaskReport): { topic: string; field: string }[] {
    const nodes = this.topics.get(topic)?.survey.tree.listNodes() ?? []
    const paths = new Set(masked)
    return nodes
      .filter(node => node.isMasked && paths.has(node.path))
      .map(node => ({ topic, field: node.rule?.field ?? node.path }))
  }
}

/**
 * Whether pseudonyms may be chosen so that a topic's keys stay in their partitions. That choice also affects every field that is joined
 * with the key, so adding a topic to a run can change the pseudonyms in other topics. A rules file of version 1 promises that this does
 * not happen. With that version, only the topics that the rules cover may therefore affect the choice.
 */
function mayKeepPartitions({ version, anonymize, proposed, rules }: Masking, topic: string): boolean {
  const choosesFieldsAutomatically = anonymize === true || proposed === true
  if (version !== 1 || choosesFieldsAutomatically) return true
  const isForKeysOfAllTopics = (rule: MaskRule) => rule.topic === null && rule.field.startsWith('key')
  return rules.some(rule => rule.topic === topic || isForKeysOfAllTopics(rule))
}
