import type { KeepRule, Masking, MaskingState, MaskRule } from '../../contract/masking.ts'
import type { MaskReport } from '../../contract/slice-contents.ts'
import { formatList } from '../../shared/text/lists.ts'
import { withoutWindow } from '../../formats/decoders/streams/streams-key.ts'
import { Domains } from './domains.ts'
import { Unmaskable, type FieldNode, type FieldVisitor } from './survey/field-node.ts'
import { formName, hashesOf, placementsOf, type KeyedTopic, type KeyForm } from './key-placements.ts'
import { timeUnits } from './pseudonyms/dates.ts'
import { domainOfValue, Pseudonyms } from './pseudonyms/pseudonyms.ts'
import { withoutUnreviewedNames, type MaskSummary } from './shared-summary.ts'
import { appliesTo, type TopicSurvey } from './survey/survey.ts'
import { TopicMasker, type Treatment } from './topic-masker.ts'
import { orUnmaskable, type RecordParts } from './topic-parts.ts'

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

export const ruleName = ({ topic, field }: Pick<MaskRule, 'topic' | 'field'>): string =>
  topic === null ? field : `${topic}:${field}`

/** Masks the topics of one slice or copy, with the same pseudonyms in all of them. */
export class Masker {
  readonly topics: ReadonlyMap<string, TopicMasker>
  readonly #masking: Masking
  readonly #domains: Domains
  readonly #treatment: Treatment

  constructor({ masking, secret, surveys, keyedElsewhere = [], earlier }: MaskerOptions) {
    const all = [...surveys, ...keyedElsewhere].sort((left, right) => (left.name < right.name ? -1 : 1))
    for (const survey of all) survey.finish(earlier)
    const { unmaskable = 'placeholder', times = masking.anonymize === true ? 'shift' : 'keep' } = masking
    const treatment: Treatment = { unmaskable, times }
    const domains = new Domains(all, { ...masking, times }, earlier)
    const keyed = new Map(all.map(survey => [survey, describeKeys(survey, domains)]))
    const fitted = [...keyed].filter(([survey]) => mayFitKeys(masking, survey.name)).map(([, keys]) => keys)
    const pseudonyms = new Pseudonyms(secret, placementsOf(fitted))
    this.topics = new Map(
      surveys.map(it => [it.name, new TopicMasker(it, { domains, pseudonyms, treatment, hashes: keyed.get(it)?.hashes ?? [] })]),
    )
    this.#masking = masking
    this.#domains = domains
    this.#treatment = treatment
  }

  /** The rules whose field is in no surveyed record of their topics, nor in a schema of one. */
  findUnmatched(): (MaskRule | KeepRule)[] {
    const surveys = [...this.topics.values()].map(it => it.survey)
    return [...this.#masking.rules, ...(this.#masking.keep ?? [])].filter(
      rule => surveys.some(it => appliesTo(rule, it.name) && it.records > 0) && !surveys.some(it => it.matchedRules.has(rule)),
    )
  }

  /** What a resumed run needs in order to produce the same pseudonyms. It has names of fields, but no values. */
  state(): MaskingState {
    const nodes = [...this.topics.values()].flatMap(it => [...it.survey.tree.root.descendants()])
    const members = nodes.filter(it => !it.isReviewed).map(it => it.path)
    const mapKeys = nodes.flatMap(node => Array.from(node.sharedMapKeys, name => `${node.path}.${name}`))
    const { joins, hexDomains } = this.#domains
    return { joins: [...joins], maps: [], fields: [...members, ...mapKeys], hexDomains: [...hexDomains], ...this.#treatment }
  }

  /** Describes the records that were masked so far. */
  summarize(): MaskSummary {
    const reports = [...this.topics.values()].map(masker => {
      const report = masker.report()
      const names = new Set(Array.from(masker.survey.tree.root.descendants(), it => it.name))
      const dottedNames = [...names].filter(name => name.includes('.'))
      return { ...report, dottedNames, warnings: [...this.#warn(masker.survey, report), ...report.warnings] }
    })
    return { masked: this.#listMasked(reports), reports }
  }

  /** The summary for a bundle, which other people will see. */
  summarizeForSharing(): MaskSummary {
    const trees = [...this.topics.values()].map(it => it.survey.tree)
    return withoutUnreviewedNames(this.summarize(), trees)
  }

  #listMasked(reports: readonly MaskReport[]): string[] {
    const found = reports.flatMap(({ topic, masked }) => {
      const nodes = [...(this.topics.get(topic)?.survey.tree.root.descendants() ?? [])]
      const paths = new Set(masked)
      return nodes.filter(it => it.isMasked && paths.has(it.path)).map(it => ({ topic, field: it.rule?.field ?? it.path }))
    })
    const names = new Set(found.map(({ topic, field }) => `${topic}:${field}`))
    const everywhere = this.#masking.rules
      .filter(({ topic, field }) => topic === null && reports.every(it => it.records === 0 || names.has(`${it.topic}:${field}`)))
      .map(it => it.field)
      .filter(field => found.some(it => it.field === field))
    return [...new Set([...everywhere, ...found.filter(it => !everywhere.includes(it.field)).map(ruleName)])]
  }

  #warn({ name, tree, unread, enumColumns }: TopicSurvey, report: MaskReport): string[] {
    const fields = [...tree.root.descendants()].filter(it => it.isMasked && it.stats.values >= 20 && it.tally?.masked !== 0)
    const list = (has: (stats: FieldNode['stats']) => boolean) =>
      formatList([...new Set(fields.filter(it => has(it.stats)).map(it => it.path))], 5)
    const counters = list(it => it.smallSteps > it.values * 0.8)
    const small = list(it => it.distinct.count <= Math.min(100, it.values / 3))
    const nameOf = (node: FieldNode) => `${node.tree.topic}:${node.path}`
    // Without its topic, the rule would also keep that column of the others.
    const toOption = (node: FieldNode) => `--keep ${this.topics.size > 1 ? nameOf(node) : node.path}`
    const keep = fields
      .filter(it => enumColumns.has(it))
      .map(toOption)
      .join(' ')
    const doubtful = this.#domains.doubtful.filter(([a, b]) => a.tree === tree && this.#domains.of(a) !== this.#domains.of(b))
    const hasOnlyPlaceholders = report.kept.length === 0 && unread.all().length > 0
    const isUnmasked = report.records > 0 && !hasOnlyPlaceholders && report.masked.length + report.partlyMasked.length === 0
    return [
      ...(isUnmasked ? [`Nothing in ${name} was masked.`] : []),
      ...(counters === ''
        ? []
        : [`Counters in ${name} can be guessed from the offsets, also in fields joined with them: ${counters}.`]),
      ...(small === '' ? [] : [`Fields in ${name} with few distinct values can be guessed from their frequency: ${small}.`]),
      ...(keep === '' ? [] : [`Some columns of ${name} look like enums. Keep those that hold no personal names: ${keep}`]),
      ...doubtful
        .slice(0, 3)
        .map(
          pair =>
            `${pair.map(nameOf).join(' and ')} have equal values but different pseudonyms. If they are joined, give them the same domain in a rules file.`,
        ),
    ]
  }
}

/**
 * A key that repeats a masked field is masked too, and fitting it to its partition changes the pseudonyms of that field. With a file of
 * version 1, that would break the joins with runs that don't know this topic.
 */
function mayFitKeys({ version, anonymize, proposed, rules }: Masking, topic: string): boolean {
  if (version !== 1 || anonymize === true || proposed === true) return true
  return rules.some(rule => rule.topic === topic || (rule.topic === null && rule.field.startsWith('key')))
}

/** A visitor that replaces the masked values of a key, and leaves all else. */
const replacing = (replace: FieldVisitor['leaf']): FieldVisitor => ({
  leaf: (node, text, type) => (node.isMasked ? replace(node, text, type) : undefined),
  choice: () => false,
  opaque: () => undefined,
})

/** Learns from the surveyed keys how they are written and hashed. */
function describeKeys({ keys, tree, parts, partitionCount }: TopicSurvey, domains: Domains): KeyedTopic {
  const walkKey = (record: RecordParts, replace: FieldVisitor['leaf']) =>
    orUnmaskable(() => tree.visit(replacing(replace), root => parts.key(record, root)))
  const described = keys.map(record => {
    const leaves: { readonly domain: string; readonly type: KeyForm['type'] }[] = []
    walkKey(record, (node, text, type) => void leaves.push({ domain: domainOfValue(text, type, domains.of(node)).name, type }))
    const [only] = leaves
    if (only === undefined || leaves.length > 1 || only.type in timeUnits) return { leaves }
    const keyOf = (text: string) => {
      const key = walkKey(record, () => text)
      // The schema of this key may have been evicted since. Keys then hash elsewhere, and are counted.
      return key instanceof Unmaskable || key === null ? new Uint8Array() : withoutWindow(key)
    }
    const form = { type: only.type, keyOf }
    return { leaves, form, name: formName(form) }
  })
  const isUsual = (name: string | undefined) => described.filter(it => it.name === name).length > described.length / 2
  const hashed = keys.map(({ key, partition }) => ({ key: withoutWindow(key as Uint8Array), partition }))
  return {
    domains: [...new Set(described.flatMap(({ leaves }) => leaves.map(it => it.domain)))],
    form: described.find(({ name }) => name !== undefined && isUsual(name))?.form,
    hashes: hashesOf(hashed, partitionCount),
    partitionCount,
  }
}
