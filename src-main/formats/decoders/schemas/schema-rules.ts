// In Confluent's registry, a schema can have a data contract with rules that serializers apply, such as encrypting a field. Brokerbench
// cannot apply them, so it rejects a write with such a schema instead of producing records that skip the rules.
import { refused } from '../../../base/failures.ts'

/** A rule that applies to writes. Its type is `ENCRYPT` or `CEL`, for example. */
export interface WriteRule {
  readonly name: string
  readonly type: string
}

/** Returns the error for the caller to throw. */
export function rejectForRules(rules: readonly WriteRule[], subject: string | undefined): Error {
  const names = rules.map(({ name, type }) => `${name} (${type})`).join(', ')
  const schemaDescription = subject === undefined ? 'the schema' : `the subject ${subject}`
  return refused(
    `${schemaDescription} has the ${rules.length === 1 ? 'rule' : 'rules'} ${names}, which Brokerbench cannot apply`,
    'Produce with your application’s serializer.',
  )
}
