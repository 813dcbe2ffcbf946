import type { ParsedOf } from '../../contract/contract.ts'
import type { MaskPreview, MaskProposal, SampledField } from '../../contract/views/masking.ts'
import { areUsuallyEqual } from './field-joins.ts'
import {
  createMasker,
  sampleTopic,
  scanNewest,
  surveyTopic,
  type ChosenTopic,
  type MaskSource,
  type TopicScan,
} from './open-masker.ts'
import type { FieldNode } from './survey/field-node.ts'
import { listNames } from './survey/json-names.ts'
import { choosePseudonymKind, findSignInName } from './survey/private-fields.ts'
import { appliesTo, type TopicSurvey } from './survey/survey.ts'
import type { TopicMasker } from './topic-masker.ts'
import { Unmaskable } from './unmaskable.ts'

/** Further fields of a record or a topic are not listed. */
const fieldsMax = 2_000

/** Lists the fields of a survey that ran with `proposed`, including those that only its schemas have. */
export function proposeFields(survey: TopicSurvey): MaskProposal {
  survey.finish()
  const nodes = survey.tree.listNodes().filter(({ stats }) => stats.isDeclared || stats.values + stats.choices > 0)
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
    safeValues: survey.safe?.listValues(survey.tree.root) ?? [],
    unread: survey.unread.all(),
  }
}

const findPartIndex = ({ field }: SampledField): number => ['key', 'value', 'header'].findIndex(part => field.startsWith(part))

function describeField(survey: TopicSurvey, node: FieldNode, privateBecause: string | null): SampledField {
  const { path, stats } = node
  const sign = findSignInName(path) ?? stats.findValueSign()
  return {
    field: path,
    examples: stats.examples,
    records: stats.records,
    as: sign?.kind ?? choosePseudonymKind(path),
    privateBecause,
    safeBecause: privateBecause === null ? (survey.safe?.explain(node) ?? null) : null,
  }
}

/** Returns why each field looks private, or null if it doesn't. */
function explainPrivateFields({ equalCounts }: TopicSurvey, nodes: readonly FieldNode[]): Map<FieldNode, string | null> {
  const reasons = new Map(nodes.map(node => [node, explainPrivate(node)]))
  // A key often repeats a private field, and would give it away.
  for (const [node, counts] of equalCounts)
    for (const [other, equalRecords] of counts) {
      if (!areUsuallyEqual(node, other, equalRecords)) continue
      if (reasons.get(other) === null && reasons.get(node)) reasons.set(other, `it repeats ${node.path}`)
      else if (reasons.get(node) === null && reasons.get(other)) reasons.set(node, `it repeats ${other.path}`)
    }
  return reasons
}

function explainPrivate({ path, stats }: FieldNode): string | null {
  const nameSign = findSignInName(path)
  const hasOnlyChoices = stats.values === 0 && stats.choices > 0
  const isBoolean = hasOnlyChoices && stats.examples.every(example => example === 'true' || example === 'false')
  if (nameSign !== undefined && !isBoolean) return `its name suggests ${nameSign.what}`
  const valueSign = stats.findValueSign()
  return valueSign === undefined ? null : `it holds ${valueSign.what}`
}

export async function proposeMasking(source: MaskSource, topic: ChosenTopic): Promise<MaskProposal> {
  const scan: TopicScan = async (_, see) => await see(await sampleTopic(source, topic))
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
  const scan: TopicScan = (name, see) => (name === topic ? see(sample) : scanNewest(source)(name, see))
  const maskRequest = masking === null ? { masking: { rules: [] }, secret: '' } : { masking, secret: getSecret() }
  const topics = masking === null ? [topic] : [...new Set([topic, ...request.otherTopics])]
  const masker = await createMasker(source, maskRequest, topics, scan)
  const topicMasker = masker.topics.get(topic) as TopicMasker
  topicMasker.describesFields = true
  const records: MaskPreview['records'][number][] = []
  // All records are masked, so that the report covers the whole sample.
  for (const record of sample) {
    const { partition, offset } = record
    const masked = topicMasker.mask(record, partition)
    if (masked instanceof Unmaskable || records.length >= request.records) continue
    records.push({ partition, offset, fields: topicMasker.lastFields().slice(0, fieldsMax) })
  }
  const report = masking === null ? undefined : masker.summarize().reports.find(it => it.topic === topic)
  const unmatched = masker.findUnmatched().filter(rule => appliesTo(rule, topic))
  return {
    sampled: sample.length,
    records,
    names: listNames(topicMasker.survey.tree.listNodes().filter(node => node.isMasked)),
    safeValues: topicMasker.listSafeValues(),
    leftOut: report?.dropped ?? [],
    unmatched: [...new Set(unmatched.map(it => it.field))],
    warnings: report?.warnings ?? [],
    looksPrivate: report?.looksPrivate ?? [],
  }
}
