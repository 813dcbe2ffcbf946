// The errors with which masking stops before it writes anything, because the result would not be what the user has requested: no rule
// applies, nothing looks private, a rule is misspelled, or the schema registry is down. A *survey* is the first pass over a topic's
// records, which finds their fields.
import { badInput } from '../base/failures.ts'
import { FailureError } from '../contract/failure.ts'
import type { KeepRule, Masking, MaskRule } from '../contract/masking.ts'
import type { SchemaSources } from '../formats/decoders/decoding.ts'
import { formatRuleName } from './masker.ts'
import { appliesTo, type TopicSurvey } from './survey/survey.ts'

/** Throws if no rule is for these topics. Two options need no rules: `anonymize` masks all fields, and `proposed` the private ones. */
export function checkAnyRuleApplies({ anonymize, proposed, rules }: Masking, topics: readonly string[]): void {
  const masksWithoutRules = anonymize === true || proposed === true
  const hasRule = rules.some(rule => topics.some(topic => appliesTo(rule, topic)))
  if (!masksWithoutRules && !hasRule) throw badInput(`no masking rule applies to ${topics.join(', ')}`)
}

/** Throws if the user relies on `proposed` alone, and no field looks private. */
export function checkProposalMasksSomething({ proposed, rules }: Masking, surveys: readonly TopicSurvey[]): void {
  if (proposed !== true || rules.length > 0) return
  const hasRecords = surveys.some(survey => survey.records > 0)
  const hasMaskedField = surveys.some(survey => survey.tree.listNodes().some(node => node.isMasked))
  if (hasRecords && !hasMaskedField)
    throw badInput('no field looks private, so nothing would be masked', 'Name the fields with --mask, or use --anonymize.')
}

/** A reason why a survey could not decode some records, with the number of those records. */
interface DecodeFailure {
  readonly reason: string
  readonly records: number
}

/** Returns the error for rules whose field no record has. */
export function createTypoFailure(rules: readonly (MaskRule | KeepRule)[], decodeFailure: DecodeFailure | undefined): Error {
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
export function watchRegistry(sources: SchemaSources): { readonly schemas: SchemaSources; problem(): string | undefined } {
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

/** Throws if `watchRegistry` has seen a problem, and some records could not be decoded for lack of a schema. */
export function checkSchemasWereFetched(registryProblem: string | undefined, decodeFailures: readonly DecodeFailure[]): void {
  const lacksSchemas = decodeFailures.some(({ reason }) => reason.includes('registry'))
  if (registryProblem !== undefined && lacksSchemas)
    throw new FailureError({
      code: 'UNREACHABLE',
      message: `cannot fetch the schemas that masking needs: ${registryProblem}`,
      hint: 'Nothing was written. Try again when the schema registry responds.',
    })
}
