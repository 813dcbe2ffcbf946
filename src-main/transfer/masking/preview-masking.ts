// Shows users what masking would do, from a sample of a topic. A proposal lists the topic's fields, and says which look private
// and which look safe to keep. A preview masks the sample with the user's rules, and lists each value before and after. Both
// start with a survey, which is a first pass over the records that builds the tree of their fields.
import type { ParsedOf } from '../../contract/contract.ts'
import type { MaskPreview, MaskProposal, SampledField } from '../../contract/views/masking.ts'
import { areUsuallyEqual } from './field-joins.ts'
import { createMasker, scanNewest, surveyTopic, type MaskSource, type TopicScan } from './open-masker.ts'
import { sampleTopic, type ChosenTopic } from './sample-topic.ts'
import type { FieldNode } from './survey/field-node.ts'
import { listNames } from './survey/list-names.ts'
import { choosePseudonymKind, findPrivacySignInName } from './survey/private-fields.ts'
import { appliesTo, type TopicSurvey } from './survey/survey.ts'
import type { TopicMasker } from './topic-masker.ts'
import type { SurveyedRecord } from './topic-parts.ts'
import { Unmaskable } from './unmaskable.ts'

/** Further fields of a record or a topic are not listed. */
const fieldsMax = 2_000

/** Finishes a survey that ran with the option `proposed`, and lists its fields, including those that only occur in schemas. */
export function proposeFields(survey: TopicSurvey): MaskProposal {
  survey.finish()
  const nodes = survey.tree.listNodes().filter(({ stats }) => stats.isDeclared || stats.values + stats.enumsAndBooleans > 0)
  const reasons = explainPrivateFields(survey, nodes)
  const fields = new Map<string, SampledField>()
  for (const node of nodes.slice(0, fieldsMax)) {
    // Several nodes may have the same path, such as a map and its keys. The first private one is listed.
    if (fields.get(node.path)?.privateBecause) continue
    fields.set(node.path, describeField(survey, node, reasons.get(node) ?? null))
  }
  return {
    records: survey.records,
    fields: [...fields.values()].sort((left, right) => findPartIndex(left) - findPartIndex(right)),
    names: listNames(survey.tree.listNodes()),
    safeValues: survey.safeFields?.listValues(survey.tree.root) ?? [],
    unread: survey.unread.all(),
  }
}

/** The sort order of a field: the fields of the key come first, then those of the value, then the headers. */
const findPartIndex = ({ field }: SampledField): number => ['key', 'value', 'header'].findIndex(part => field.startsWith(part))

function describeField(survey: TopicSurvey, node: FieldNode, privateBecause: string | null): SampledField {
  const { path, stats } = node
  const privacySign = findPrivacySignInName(path) ?? stats.findPrivacySign()
  return {
    field: path,
    examples: stats.examples,
    records: stats.records,
    as: privacySign?.kind ?? choosePseudonymKind(path),
    privateBecause,
    safeBecause: privateBecause === null ? (survey.safeFields?.explain(node) ?? null) : null,
  }
}

/** Returns why each field looks private, or null if it doesn't. */
function explainPrivateFields({ equalCounts }: TopicSurvey, nodes: readonly FieldNode[]): Map<FieldNode, string | null> {
  const reasons = new Map(nodes.map(node => [node, explainPrivate(node)]))
  // A key often repeats a private field, and would give it away.
  for (const [node, equalRecordsByNode] of equalCounts)
    for (const [otherNode, equalRecords] of equalRecordsByNode) {
      if (!areUsuallyEqual(node, otherNode, equalRecords)) continue
      markRepetition(otherNode, node, reasons)
      markRepetition(node, otherNode, reasons)
    }
  return reasons
}

/** Gives a field that does not look private by itself a reason, if the field that it repeats has one. */
function markRepetition(repeating: FieldNode, original: FieldNode, reasons: Map<FieldNode, string | null>): void {
  if (reasons.get(repeating) === null && reasons.get(original)) reasons.set(repeating, `it repeats ${original.path}`)
}

/** Judges a field by its name, and then by its values. The name of a boolean, such as `hasEmail`, doesn't make it private. */
function explainPrivate({ path, stats }: FieldNode): string | null {
  const privacySignInName = findPrivacySignInName(path)
  const hasOnlyBooleansOrEnums = stats.values === 0 && stats.enumsAndBooleans > 0
  const isBoolean = hasOnlyBooleansOrEnums && stats.examples.every(example => example === 'true' || example === 'false')
  if (privacySignInName !== undefined && !isBoolean) return `its name suggests ${privacySignInName.description}`
  const privacySignInValues = stats.findPrivacySign()
  return privacySignInValues === undefined ? null : `it holds ${privacySignInValues.description}`
}

export async function proposeMasking(source: MaskSource, topic: ChosenTopic): Promise<MaskProposal> {
  const scan: TopicScan = async (_, onRecords) => await onRecords(await sampleTopic(source, topic))
  return proposeFields(await surveyTopic(source, topic.name, { masking: { rules: [], proposed: true }, scan }))
}

export type MaskPreviewRequest = Omit<ParsedOf<'masking.preview'>, 'connection'>

export async function previewMasking(
  source: MaskSource,
  request: MaskPreviewRequest,
  getSecret: () => string,
): Promise<MaskPreview> {
  const { topic, masking } = request
  const sample = await sampleTopic(source, { name: topic })
  // The previewed topic is surveyed from the same sample. Other topics, whose fields may be joined with it, from their newest records.
  const scan: TopicScan = (name, onRecords) => (name === topic ? onRecords(sample) : scanNewest(source)(name, onRecords))
  // Without masking options, the preview shows the original values, and needs neither the secret nor the other topics.
  const maskRequest = masking === null ? { masking: { rules: [] }, secret: '' } : { masking, secret: getSecret() }
  const topics = masking === null ? [topic] : [...new Set([topic, ...request.otherTopics])]
  const masker = await createMasker(source, maskRequest, topics, scan)
  const topicMasker = masker.topics.get(topic) as TopicMasker
  const records = previewRecords(topicMasker, sample, request.records)
  const report = masking === null ? undefined : masker.summarize().reports.find(it => it.topic === topic)
  const unmatchedRules = masker.findUnmatched().filter(rule => appliesTo(rule, topic))
  return {
    sampled: sample.length,
    records,
    names: listNames(topicMasker.survey.tree.listNodes().filter(node => node.isMasked)),
    safeValues: topicMasker.listSafeValues(),
    leftOut: report?.dropped ?? [],
    unmatched: [...new Set(unmatchedRules.map(it => it.field))],
    warnings: report?.warnings ?? [],
    looksPrivate: report?.looksPrivate ?? [],
  }
}

/** Lists the values of the first records before and after masking. All records are masked, so that the report covers the whole sample. */
function previewRecords(topicMasker: TopicMasker, sample: readonly SurveyedRecord[], recordsMax: number): MaskPreview['records'] {
  topicMasker.isPreview = true
  const records: MaskPreview['records'][number][] = []
  for (const record of sample) {
    const { partition, offset } = record
    const masked = topicMasker.mask(record, partition)
    if (masked instanceof Unmaskable || records.length >= recordsMax) continue
    records.push({ partition, offset, fields: topicMasker.lastFields().slice(0, fieldsMax) })
  }
  return records
}
