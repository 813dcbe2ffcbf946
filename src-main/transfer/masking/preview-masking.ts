import type { ParsedOf } from '../../contract/contract.ts'
import type { MaskPreview, MaskProposal, SampledField } from '../../contract/views/masking.ts'
import { Unmaskable, type FieldNode } from './survey/field-node.ts'
import { listNames } from './survey/json-names.ts'
import {
  createMasker,
  sampleTopic,
  scanNewest,
  surveyTopic,
  type ChosenTopic,
  type MaskSource,
  type TopicScan,
} from './open-masker.ts'
import { kindOfField, signOfName } from './survey/private-fields.ts'
import { appliesTo, type TopicSurvey } from './survey/survey.ts'
import type { TopicMasker } from './topic-masker.ts'

/** Further fields of a record or a topic are not listed. */
const fieldsMax = 2_000

/** Lists the fields of a survey that ran with `proposed`, including those that only its schemas have. */
export function proposeFields(survey: TopicSurvey): MaskProposal {
  survey.finish()
  const nodes = [...survey.tree.root.descendants()].filter(({ stats }) => stats.isDeclared || stats.values + stats.choices > 0)
  const reasons = new Map(nodes.map(node => [node, explainPrivate(node)]))
  // A key often repeats a field, and would give it away.
  for (const [node, counts] of survey.equalCounts)
    for (const [other, count] of counts) {
      if (count < 0.9 * Math.min(node.stats.records, other.stats.records)) continue
      if (reasons.get(other) === null && reasons.get(node)) reasons.set(other, `it repeats ${node.path}`)
      else if (reasons.get(node) === null && reasons.get(other)) reasons.set(node, `it repeats ${other.path}`)
    }
  const fields = new Map<string, SampledField>()
  for (const node of nodes.slice(0, fieldsMax)) {
    const { path: field, stats } = node
    const privateBecause = reasons.get(node) ?? null
    const as = (signOfName(field) ?? stats.contentSign())?.kind ?? kindOfField(field)
    const safeBecause = privateBecause === null ? (survey.safe?.explain(node) ?? null) : null
    if (!fields.get(field)?.privateBecause)
      fields.set(field, { field, examples: stats.examples, records: stats.records, as, privateBecause, safeBecause })
  }
  const sorted = [...fields.values()].sort((left, right) => partOf(left) - partOf(right))
  const names = listNames([...survey.tree.root.descendants()])
  const safeValues = survey.safe?.listValues(survey.tree.root) ?? []
  return { records: survey.records, fields: sorted, names, safeValues, unread: survey.unread.all() }
}

const partOf = ({ field }: SampledField): number => ['key', 'value', 'header'].findIndex(part => field.startsWith(part))

function explainPrivate({ path, stats }: FieldNode): string | null {
  const named = signOfName(path)
  const isFlag = stats.values === 0 && stats.choices > 0 && stats.examples.every(it => it === 'true' || it === 'false')
  if (named !== undefined && !isFlag) return `its name suggests ${named.what}`
  const held = stats.contentSign()
  return held === undefined ? null : `it holds ${held.what}`
}

export async function proposeMasking(source: MaskSource, topic: ChosenTopic): Promise<MaskProposal> {
  const scan: TopicScan = async (_, see) => await see(await sampleTopic(source, topic))
  return proposeFields(await surveyTopic(source, topic.name, { masking: { rules: [], proposed: true }, scan }))
}

export type MaskPreviewRequest = Omit<ParsedOf<'masking.preview'>, 'connection'>

export async function previewMasking(
  source: MaskSource,
  request: MaskPreviewRequest,
  secret: () => string,
): Promise<MaskPreview> {
  const { topic, masking } = request
  const sample = await sampleTopic(source, { name: topic })
  const scan: TopicScan = (name, see) => (name === topic ? see(sample) : scanNewest(source)(name, see))
  const masker = await (masking === null
    ? createMasker(source, { masking: { rules: [] }, secret: '' }, [topic], scan)
    : createMasker(source, { masking, secret: secret() }, [...new Set([topic, ...request.otherTopics])], scan))
  const own = masker.topics.get(topic) as TopicMasker
  own.describesFields = true
  const records: MaskPreview['records'][number][] = []
  for (const record of sample) {
    const { partition, offset } = record
    const isSkipped = own.mask(record, partition) instanceof Unmaskable
    if (!isSkipped && records.length < request.records)
      records.push({ partition, offset, fields: own.lastFields().slice(0, fieldsMax) })
  }
  const report = masking === null ? undefined : masker.summarize().reports.find(it => it.topic === topic)
  const unmatched = masker.findUnmatched().filter(rule => appliesTo(rule, topic))
  return {
    sampled: sample.length,
    records,
    names: listNames([...own.survey.tree.root.descendants()].filter(it => it.isMasked)),
    safeValues: own.listSafeValues(),
    leftOut: report?.dropped ?? [],
    unmatched: [...new Set(unmatched.map(it => it.field))],
    warnings: report?.warnings ?? [],
    looksPrivate: report?.looksPrivate ?? [],
  }
}
