import type { KeepRule, Masking, MaskingState, MaskRule } from '../../contract/masking.ts'
import type { MaskReport } from '../../contract/slice-contents.ts'
import { formatList } from '../../shared/text/lists.ts'
import { Domains } from './domains.ts'
import { createPartitionTargets } from './key-partitioning.ts'
import { Pseudonyms } from './pseudonyms/pseudonyms.ts'
import { withoutUnreviewedNames, type MaskSummary } from './shared-summary.ts'
import { describeKeys } from './survey/describe-keys.ts'
import type { FieldNode, FieldTree } from './survey/field-node.ts'
import { appliesTo, type TopicSurvey } from './survey/survey.ts'
import { TopicMasker } from './topic-masker.ts'
import type { MaskingTreatment } from './topic-report.ts'

export interface MaskerOptions {
  readonly masking: Masking
  readonly secret: string
  /** The topics to mask, whose records have all been surveyed. */
  readonly surveys: readonly TopicSurvey[]
  /** Other topics that rules name. Pseudonyms must fit their keys too, so that they are the same in another run. */
  readonly keyedElsewhere?: readonly TopicSurvey[]
  /** What an interrupted run had decided. */
  readonly earlier?: MaskingState | undefined
}

export const formatRuleName = ({ topic, field }: Pick<MaskRule, 'topic' | 'field'>): string =>
  topic === null ? field : `${topic}:${field}`

/** Masks the topics of one slice or copy, with the same pseudonyms in all of them. */
export class Masker {
  readonly topics: ReadonlyMap<string, TopicMasker>
  readonly #masking: Masking
  readonly #domains: Domains
  readonly #treatment: MaskingTreatment

  constructor({ masking, secret, surveys, keyedElsewhere = [], earlier }: MaskerOptions) {
    const allSurveys = [...surveys, ...keyedElsewhere].sort((left, right) => (left.name < right.name ? -1 : 1))
    for (const survey of allSurveys) survey.finish(earlier)
    const treatment: MaskingTreatment = {
      unmaskable: masking.unmaskable ?? 'placeholder',
      times: masking.times ?? (masking.anonymize === true ? 'shift' : 'keep'),
    }
    const domains = new Domains(allSurveys, { ...masking, times: treatment.times }, earlier)
    const keysBySurvey = new Map(allSurveys.map(survey => [survey, describeKeys(survey, domains)]))
    const fittedKeys = [...keysBySurvey].filter(([survey]) => mayFitKeys(masking, survey.name)).map(([, keys]) => keys)
    const pseudonyms = new Pseudonyms(secret, createPartitionTargets(fittedKeys))
    const createTopicMasker = (survey: TopicSurvey) =>
      new TopicMasker(survey, { domains, pseudonyms, treatment, hashes: keysBySurvey.get(survey)?.hashes ?? [] })
    this.topics = new Map(surveys.map(survey => [survey.name, createTopicMasker(survey)]))
    this.#masking = masking
    this.#domains = domains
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

  /** What a resumed run needs in order to produce the same pseudonyms. It has names of fields, but no values. */
  state(): MaskingState {
    const nodes = this.surveys.flatMap(survey => survey.tree.listNodes())
    const members = nodes.filter(node => !node.isReviewed).map(node => node.path)
    const mapKeys = nodes.flatMap(node => Array.from(node.sharedMapKeys, name => `${node.path}.${name}`))
    const { joins, hexDomains } = this.#domains
    return { joins: [...joins], maps: [], fields: [...members, ...mapKeys], hexDomains: [...hexDomains], ...this.#treatment }
  }

  /** Describes the records that were masked so far. */
  summarize(): MaskSummary {
    const reports = [...this.topics.values()].map(masker => {
      const report = masker.report()
      const names = new Set(masker.survey.tree.listNodes().map(node => node.name))
      const dottedNames = [...names].filter(name => name.includes('.'))
      return { ...report, dottedNames, warnings: [...this.#listWarnings(masker.survey, report), ...report.warnings] }
    })
    return { masked: this.#listMasked(reports), reports }
  }

  /** The summary for a bundle, which other people will see. */
  summarizeForSharing(): MaskSummary {
    const trees = this.surveys.map(survey => survey.tree)
    return withoutUnreviewedNames(this.summarize(), trees)
  }

  /** Lists the fully masked fields as `topic:field`. A field that one rule masked in every topic is listed once, without a topic. */
  #listMasked(reports: readonly MaskReport[]): string[] {
    const masked = reports.flatMap(report => this.#findMaskedFields(report))
    const maskedNames = new Set(masked.map(formatRuleName))
    const isMaskedEverywhere = (field: string) =>
      masked.some(other => other.field === field) &&
      reports.every(({ topic, records }) => records === 0 || maskedNames.has(formatRuleName({ topic, field })))
    const globalRules = this.#masking.rules.filter(rule => rule.topic === null)
    const everywhere = globalRules.map(rule => rule.field).filter(isMaskedEverywhere)
    const perTopic = masked.filter(({ field }) => !everywhere.includes(field)).map(formatRuleName)
    return [...new Set([...everywhere, ...perTopic])]
  }

  #findMaskedFields({ topic, masked }: MaskReport): { topic: string; field: string }[] {
    const nodes = this.topics.get(topic)?.survey.tree.listNodes() ?? []
    const paths = new Set(masked)
    return nodes
      .filter(node => node.isMasked && paths.has(node.path))
      .map(node => ({ topic, field: node.rule?.field ?? node.path }))
  }

  /** The warnings that follow from the survey. `TopicMasker` adds those about the records that it has masked. */
  #listWarnings(survey: TopicSurvey, report: MaskReport): string[] {
    const { name, tree, enumColumns } = survey
    const fields = tree.listNodes().filter(node => node.isMasked && node.stats.values >= 20 && node.tally?.masked !== 0)
    const counters = formatPaths(fields.filter(isCounter))
    const guessable = formatPaths(fields.filter(hasFewDistinctValues))
    const keepOptions = fields.filter(node => enumColumns.has(node)).map(node => this.#formatKeepOption(node))

    const warnings: string[] = []
    if (masksNothing(survey, report)) warnings.push(`Nothing in ${name} was masked.`)
    if (counters !== '')
      warnings.push(`Counters in ${name} can be guessed from the offsets, also in fields joined with them: ${counters}.`)
    if (guessable !== '')
      warnings.push(`Fields in ${name} with few distinct values can be guessed from their frequency: ${guessable}.`)
    if (keepOptions.length > 0)
      warnings.push(`Some columns of ${name} look like enums. Keep those that hold no personal names: ${keepOptions.join(' ')}`)
    return [...warnings, ...this.#describeDoubtfulJoins(tree)]
  }

  /** With several topics, the option names one, or it would also keep that column of the others. */
  #formatKeepOption(node: FieldNode): string {
    return `--keep ${this.topics.size > 1 ? formatWithTopic(node) : node.path}`
  }

  #describeDoubtfulJoins(tree: FieldTree): string[] {
    const domains = this.#domains
    const separate = domains.doubtful.filter(([left, right]) => left.tree === tree && domains.get(left) !== domains.get(right))
    return separate.slice(0, 3).map(pair => {
      const fields = pair.map(formatWithTopic).join(' and ')
      return `${fields} have equal values but different pseudonyms. If they are joined, give them the same domain in a rules file.`
    })
  }
}

const isCounter = ({ stats }: FieldNode): boolean => stats.smallSteps > stats.values * 0.8
const hasFewDistinctValues = ({ stats }: FieldNode): boolean => stats.distinct.count <= Math.min(100, stats.values / 3)

const formatPaths = (nodes: readonly FieldNode[]): string => formatList([...new Set(nodes.map(node => node.path))], 5)
const formatWithTopic = (node: FieldNode): string => `${node.tree.topic}:${node.path}`

function masksNothing({ unread }: TopicSurvey, { records, kept, masked, partlyMasked }: MaskReport): boolean {
  const hasOnlyPlaceholders = kept.length === 0 && unread.all().length > 0
  return records > 0 && !hasOnlyPlaceholders && masked.length + partlyMasked.length === 0
}

/**
 * Whether pseudonyms may be chosen so that a topic's keys stay in their partitions. That also changes the pseudonyms of a field that the
 * key repeats. With a rules file of version 1, this would break the joins with runs that don't know the topic.
 */
function mayFitKeys({ version, anonymize, proposed, rules }: Masking, topic: string): boolean {
  if (version !== 1 || anonymize === true || proposed === true) return true
  return rules.some(rule => rule.topic === topic || (rule.topic === null && rule.field.startsWith('key')))
}
