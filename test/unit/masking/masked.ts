import { murmur2 } from '../../../broker-core/kafka/base/bytes/hashes.ts'
import { masking, type Masking } from '../../../src-main/contract/masking.ts'
import type { ReviewedName } from '../../../src-main/contract/views/masking.ts'
import type { RegisteredSchema, Schemas } from '../../../src-main/formats/decoders/schemas/schemas.ts'
import type { SchemaSources } from '../../../src-main/formats/decoders/decoding.ts'
import { Unmaskable } from '../../../src-main/masking/unmaskable.ts'
import { Masker } from '../../../src-main/masking/masker.ts'
import { DistinctValueBudget } from '../../../src-main/masking/survey/distinct-sample.ts'
import { findUnreviewedGroups } from '../../../src-main/masking/survey/names/list-names.ts'
import { looksLikeData } from '../../../src-main/masking/survey/names/name-forms.ts'
import { TopicSurvey } from '../../../src-main/masking/survey/survey.ts'
import type { TopicMasker } from '../../../src-main/masking/topic-masker.ts'
import type { SurveyedRecord, RecordParts } from '../../../src-main/masking/topic-parts.ts'

export const secret = 'a secret of the tests'

export const runs = { numRuns: 25 }

type Bytes = string | Uint8Array | null

const bytesOf = (bytes: Bytes): Uint8Array | null => (typeof bytes === 'string' ? Buffer.from(bytes) : bytes)

export const recordOf = (value: Bytes, key: Bytes = null, headers: Readonly<Record<string, Bytes>> = {}): RecordParts => ({
  key: bytesOf(key),
  value: bytesOf(value),
  headers: Object.entries(headers).map(([name, bytes]) => ({ name, value: bytesOf(bytes) })),
})

export const textOf = (bytes: Uint8Array | null | undefined): string | undefined =>
  bytes ? Buffer.from(bytes).toString() : undefined

export const javaHash = (key: Uint8Array): number => murmur2(key) & 0x7fffffff

export interface SampledTopic {
  readonly name: string
  readonly partitionCount: number
  readonly sample: readonly SurveyedRecord[]
}

export const topicOf = (
  name: string,
  partitionCount: number,
  records: readonly RecordParts[],
  hash = javaHash,
): SampledTopic => ({
  name,
  partitionCount,
  sample: records.map((record, offset) => ({ ...record, offset, partition: record.key ? hash(record.key) % partitionCount : 0 })),
})

/** A registry whose ids are the places in the list, from 1. */
export function registryOf(...all: readonly (readonly [RegisteredSchema['type'], string])[]): Schemas {
  const registered = all.map(([type, schema]) => ({ type, schema, references: [] }))
  return { get: key => registered[Number(/\d+/.exec(key)?.[0]) - 1] ?? 'missing', load: async () => undefined }
}

export const framed = (id: number, ...parts: readonly (Uint8Array | string)[]): Buffer =>
  Buffer.concat([Uint8Array.of(0, 0, 0, 0, id), ...parts.map(part => Buffer.from(part))])

/** Rules are written as `value.email=email`, `keep value.op`, `anonymize`, `keep-safe` or `proposed`. `domain` joins all masked fields. */
export const rulesOf = (written: readonly string[], domain?: string): Masking =>
  masking.parse({
    anonymize: written.includes('anonymize'),
    proposed: written.includes('proposed'),
    keepSafe: written.includes('keep-safe'),
    keep: written.filter(it => it.startsWith('keep ')).map(it => ({ field: it.slice('keep '.length) })),
    rules: written
      .filter(it => !/^(?:anonymize$|proposed$|keep[ -])/.test(it))
      .map(it => it.split('='))
      .map(([field, as]) => ({ field, as, domain })),
  })

/** Surveys a topic with only the answers that the rules have. */
export function surveyUnreviewed(
  { name, partitionCount, sample }: SampledTopic,
  rules: Masking,
  schemas: SchemaSources = {},
): TopicSurvey {
  const survey = new TopicSurvey(name, partitionCount, { masking: rules, schemas, budget: new DistinctValueBudget() })
  survey.add(sample)
  return survey
}

/** Surveys a topic after a review that replaces only the canaries and the names whose own form looks like data. */
export function surveyOf(topic: SampledTopic, rules: Masking, schemas: SchemaSources = {}): TopicSurvey {
  const first = surveyUnreviewed(topic, rules, schemas)
  first.finish()
  const groups = findUnreviewedGroups(first.tree)
  const names = groups.flatMap(group => group.names).filter(it => it.state === 'unreviewed')
  const isData = (it: ReviewedName) => looksLikeData(it.name) || /^zq[a-z]{12}$/.test(it.name)
  const answer = {
    topic: topic.name,
    keep: names.filter(it => !isData(it)).map(it => it.name),
    replace: names.filter(isData).map(it => it.name),
    maps: groups.filter(group => group.hasMore).map(group => group.object),
  }
  return surveyUnreviewed(topic, { ...rules, answers: [answer, ...(rules.answers ?? [])] }, schemas)
}

export function maskerOf(rules: readonly string[] | Masking, topics: readonly SampledTopic[], schemas?: Schemas): Masker {
  const parsed = 'rules' in rules ? rules : rulesOf(rules)
  return new Masker({ masking: parsed, secret, surveys: topics.map(topic => surveyOf(topic, parsed, { schemas })) })
}

/** Returns the records that are not skipped. */
export const maskAll = (masker: Masker, { name, sample }: SampledTopic): RecordParts[] =>
  sample.flatMap(record => {
    const result = (masker.topics.get(name) as TopicMasker).mask(record, record.partition)
    return result instanceof Unmaskable ? [] : [result]
  })

export const findPlaceholderReason = (masker: Masker): string | undefined =>
  /^\S+ gets \d+ placeholders?, because (.*)\.$/m.exec(masker.summarize().reports[0]?.warnings.join('\n') ?? '')?.[1]

/** Returns the masked record, or the reason why it has a placeholder. All fields share a domain, so that formats can be compared. */
export function masked(rules: readonly string[], record: RecordParts, schemas?: Schemas): RecordParts | string {
  const topic = topicOf('t', 1, [record])
  const masker = maskerOf(rulesOf(rules, 'all'), [topic], schemas)
  const result = maskAll(masker, topic)[0] as RecordParts
  return findPlaceholderReason(masker) ?? result
}

export function maskedValue(rules: readonly string[], value: Bytes, schemas?: Schemas): Buffer {
  const result = masked(rules, recordOf(value), schemas)
  if (typeof result === 'string') throw new Error(`replaced because ${result}`)
  return Buffer.from(result.value as Uint8Array)
}
