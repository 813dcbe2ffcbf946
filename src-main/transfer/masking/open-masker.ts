// Prepares masking, which replaces private values in records with pseudonyms. First, a survey reads a topic's records to learn its
// fields and their statistics. The masker is then created from the surveys of all topics.
// Before anything is written, the user's rules are checked, and rejected if they would not do what they say. For example, a rule for
// `value.emial` matches no field, so the email addresses would stay unmasked.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { badInput, toFailure } from '../../base/failures.ts'
import { FailureError } from '../../contract/failure.ts'
import type { KeepRule, Masking, MaskingState, MaskRule } from '../../contract/masking.ts'
import type { SchemaSources } from '../../formats/decoders/decoding.ts'
import { formatRuleName, Masker } from './masker.ts'
import { sampleTopic, sampleWholeTopic } from './sample-topic.ts'
import { DistinctValueBudget } from './survey/distinct-sample.ts'
import { appliesTo, TopicSurvey } from './survey/survey.ts'
import type { SurveyedRecord } from './topic-parts.ts'

export interface MaskSource {
  readonly client: KafkaClient
  readonly schemas: SchemaSources
  readonly signal: AbortSignal
}

/** Passes records of a topic to `onRecords`, one chunk at a time. */
export type TopicScan = (topic: string, onRecords: (records: readonly SurveyedRecord[]) => Promise<void>) => Promise<void>

/** A scan that reads only the newest records of a topic. */
export const scanNewest =
  (source: MaskSource): TopicScan =>
  async (name, onRecords) =>
    await onRecords(await sampleTopic(source, { name }))

/** Surveys the records that `scan` supplies. `budget` limits the memory for distinct values, and several surveys may share it. */
export async function surveyTopic(
  source: MaskSource,
  name: string,
  { masking, scan, budget = new DistinctValueBudget() }: { masking: Masking; scan: TopicScan; budget?: DistinctValueBudget },
): Promise<TopicSurvey> {
  const { client, schemas, signal } = source
  const { partitions } = await client.topic(name, { signal })
  const survey = new TopicSurvey(name, partitions.length, { masking, schemas, budget })
  await scan(name, async records => {
    // `prepare` loads the schemas that these records need.
    await survey.parts.decoding.prepare(records)
    survey.add(records)
  })
  // If the scan had too few records to draw conclusions from, a sample of the whole topic is added.
  if (survey.needsSample()) {
    const sample = await sampleWholeTopic(source, name, partitions.length)
    await survey.parts.decoding.prepare(sample)
    survey.addSample(sample)
  }
  return survey
}

export interface MaskRequest {
  /** The rules that say which fields to mask or keep. */
  readonly masking: Masking
  /** The key from which pseudonyms are derived. */
  readonly secret: string
  /** When an interrupted run is resumed: its decisions, so that the remaining records are masked in the same way. */
  readonly earlier?: MaskingState | undefined
}

/** Surveys the topics and creates their masker. Unlike `openMasker`, this does not reject rules that match no field. */
export async function createMasker(
  source: MaskSource,
  request: MaskRequest,
  topics: readonly string[],
  scan: TopicScan,
): Promise<Masker> {
  const { masking } = request
  const budget = new DistinctValueBudget()
  const otherTopicSurveys = await surveyOtherTopics(source, masking, topics, budget)
  const surveys: TopicSurvey[] = []
  for (const name of topics) surveys.push(await surveyTopic(source, name, { masking, scan, budget }))
  return new Masker({ ...request, surveys, otherTopicSurveys })
}

/**
 * Rules may name topics that are not being masked now. This checks that those topics exist. It also surveys the ones whose keys may be
 * masked. The reason is that pseudonyms are chosen so that a masked key hashes to its original partition, in those topics too.
 */
async function surveyOtherTopics(
  source: MaskSource,
  masking: Masking,
  maskedTopics: readonly string[],
  budget: DistinctValueBudget,
): Promise<TopicSurvey[]> {
  const surveys: TopicSurvey[] = []
  for (const [name, rules] of groupedBy([...masking.rules, ...(masking.keep ?? [])], rule => rule.topic)) {
    const isForAllTopics = name === null
    if (isForAllTopics || maskedTopics.includes(name)) continue
    // In a rules file of version 1, any rule may affect the keys, because a key without a rule is masked if it repeats a masked field.
    const mayMaskKeys = masking.version === 1 || rules.some(rule => isMaskRule(rule) && rule.field.startsWith('key'))
    try {
      if (mayMaskKeys) surveys.push(await surveyTopic(source, name, { masking, scan: scanNewest(source), budget }))
      else await source.client.topic(name, { signal: source.signal })
    } catch (error) {
      if (toFailure(error).code !== 'NOT_FOUND') throw error
      if (rules.some(rule => !rule.isOptional))
        throw badInput(`a masking rule names the topic ${name}, which does not exist`, 'Check its spelling.')
    }
  }
  return surveys
}

/** Only a rule that masks has `as`, the kind of its pseudonyms. The other rules keep a field. */
const isMaskRule = (rule: MaskRule | KeepRule): boolean => 'as' in rule

/** Like `createMasker`, but throws if the masking would not do what the user has requested. Nothing has been written at that point. */
export async function openMasker(
  originalSource: MaskSource,
  request: MaskRequest,
  topics: readonly string[],
  scan: TopicScan,
): Promise<Masker> {
  const { masking } = request
  checkAnyRuleApplies(masking, topics)
  const registry = watchRegistry(originalSource.schemas)
  const source = { ...originalSource, schemas: registry.schemas }
  const masker = await createMasker(source, request, topics, scan)
  // Each entry is a reason why records could not be decoded, with the number of those records.
  const decodeFailures = masker.surveys.flatMap(survey => survey.unread.all())
  checkSchemasWereFetched(registry.problem(), decodeFailures)
  checkProposalMasksSomething(masking, masker.surveys)
  const misspelledRules = await findMisspelledRules(source, masker, masking, topics)
  if (misspelledRules.length > 0) throw createTypoFailure(misspelledRules, decodeFailures[0])
  return masker
}

/** A failure of the registry only matters if some records could not be decoded for lack of a schema. */
function checkSchemasWereFetched(registryProblem: string | undefined, decodeFailures: readonly { reason: string }[]): void {
  const lacksSchemas = decodeFailures.some(({ reason }) => reason.includes('registry'))
  if (registryProblem !== undefined && lacksSchemas)
    throw new FailureError({
      code: 'UNREACHABLE',
      message: `cannot fetch the schemas that masking needs: ${registryProblem}`,
      hint: 'Nothing was written. Try again when the schema registry responds.',
    })
}

/** Two options need no rules: `anonymize` masks every field, and `proposed` masks the fields that look private. */
function checkAnyRuleApplies({ anonymize, proposed, rules }: Masking, topics: readonly string[]): void {
  const masksWithoutRules = anonymize === true || proposed === true
  const hasRule = rules.some(rule => topics.some(topic => appliesTo(rule, topic)))
  if (!masksWithoutRules && !hasRule) throw badInput(`no masking rule applies to ${topics.join(', ')}`)
}

/** Throws if the user relies on `proposed` alone, and no field looks private. */
function checkProposalMasksSomething({ proposed, rules }: Masking, surveys: readonly TopicSurvey[]): void {
  if (proposed !== true || rules.length > 0) return
  const hasRecords = surveys.some(survey => survey.records > 0)
  const hasMaskedField = surveys.some(survey => survey.tree.listNodes().some(node => node.isMasked))
  if (hasRecords && !hasMaskedField)
    throw badInput('no field looks private, so nothing would be masked', 'Name the fields with --mask, or use --anonymize.')
}

/** Returns the required rules that match no field. The scanned records may lack a field by chance, so the newest are checked too. */
async function findMisspelledRules(
  source: MaskSource,
  masker: Masker,
  masking: Masking,
  topics: readonly string[],
): Promise<(MaskRule | KeepRule)[]> {
  let unmatchedRules = masker.findUnmatched().filter(rule => !rule.isOptional)
  const affectedTopics = topics.filter(topic => unmatchedRules.some(rule => appliesTo(rule, topic)))
  for (const name of affectedTopics) {
    const { matchedRules } = await surveyTopic(source, name, { masking, scan: scanNewest(source) })
    unmatchedRules = unmatchedRules.filter(rule => !matchedRules.has(rule))
  }
  return unmatchedRules
}

function createTypoFailure(
  rules: readonly (MaskRule | KeepRule)[],
  decodeFailure: { reason: string; records: number } | undefined,
): Error {
  // The field may exist in records that could not be decoded, so the message mentions them.
  const unreadNote =
    decodeFailure === undefined ? '' : `; ${decodeFailure.records} could not be read, because ${decodeFailure.reason}`
  return badInput(
    `no record has the field ${rules.map(formatRuleName).join(', ')}${unreadNote}`,
    'Check its spelling: brokerbench mask TOPIC lists the fields. If only rare records have it, make the rule optional.',
  )
}

/**
 * Wraps the schema lookups, and remembers if one failed because the registry could not be queried. Masking leaves out or replaces
 * records that it cannot decode. That is acceptable if the registry lacks their schema, but in an outage, masking must stop instead.
 */
function watchRegistry(sources: SchemaSources): { readonly schemas: SchemaSources; problem(): string | undefined } {
  const { schemas: registrySchemas } = sources
  let problem: string | undefined
  const get: NonNullable<typeof registrySchemas>['get'] = key => {
    const lookupResult = registrySchemas?.get(key)
    const hasFailed = typeof lookupResult === 'object' && 'problem' in lookupResult
    // `isRegistered` means that the registry did return the schema, which then turned out to be unusable.
    if (hasFailed && !lookupResult.isRegistered) problem = lookupResult.problem
    return lookupResult
  }
  const watchedSources = { ...sources, schemas: registrySchemas && { ...registrySchemas, get } }
  return { schemas: watchedSources, problem: () => problem }
}
