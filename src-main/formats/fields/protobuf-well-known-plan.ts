// A search *walks* over the bytes of a Protobuf message without decoding it to JSON, and follows a *plan* for each message type. The plan
// lists the search words (*needles*) that the JSON may contain although the bytes don't.
// Google's well-known types have JSON forms of their own, so this file adjusts their plans. For example, a Timestamp is stored as seconds
// and nanoseconds, but is shown as "2026-01-31T12:00:00Z". If a needle such as "01-31" is in the plan's `needlesToCheck`, the walk decodes
// each Timestamp to look for it. A set of needles is a bit mask, so `|` is the union of two sets.
import type { FieldType, MessageType } from '../decoders/protobuf/parsing/proto-types.ts'
import { defaultText } from '../decoders/protobuf/protobuf-scalars.ts'
import type { Needles } from './needles.ts'
import type { MessagePlan } from './protobuf-plan.ts'

const decimalFractionDigitsMax = 1_000
const cachedTypeUrlsMax = 1_000

type CompileMessage = (type: MessageType) => MessagePlan

/**
 * A schema may bring its own definition of a well-known type. If that has unexpected fields, the plan is marked as unsupported, and the
 * walk gives up on it. `compilePayload` returns the plan for a message inside an `Any`.
 */
export function adjustWellKnownPlan(
  plan: MessagePlan,
  type: MessageType,
  needles: Needles,
  compilePayload: CompileMessage,
): void {
  const firstField = type.numbered(1)
  const shortName = type.fullName.slice(type.fullName.lastIndexOf('.') + 1)
  switch (shortName) {
    case 'Timestamp':
    case 'Duration':
      plan.needlesToCheck = needles.selectPossibleInTimes()
      return
    case 'Decimal':
      // The characters of times include those of decimals.
      plan.needlesToCheck = needles.selectPossibleInTimes()
      plan.textCharsMax += decimalFractionDigitsMax
      return
    case 'FieldMask':
      plan.needlesToCheck = needles.all
      plan.isSupported &&= firstField?.type === 'string' && firstField.isRepeated
      return
    case 'Any':
      plan.needlesAlwaysShown |= needles.findIn('@type value')
      plan.isAny = true
      plan.findPlanOfTypeUrl = createTypeUrlLookup(type, compilePayload)
      plan.isSupported &&= isSingularOfType(firstField, 'string') && isSingularOfType(type.numbered(2), 'bytes')
      return
    default:
      // The remaining types, such as Int32Value and Struct, may show null or the default of their first field.
      plan.needlesToCheck = needles.findIn(`null ${defaultText(type.fields[0]?.type ?? 'bytes')}`)
  }
}

const isSingularOfType = (field: FieldType | undefined, type: 'string' | 'bytes'): boolean =>
  field?.type === type && !field.isRepeated && field.keyType === undefined

/** An `Any` contains another message, whose type it names by a URL. The returned function finds the plan for that message. */
function createTypeUrlLookup({ types }: MessageType, compilePayload: CompileMessage): MessagePlan['findPlanOfTypeUrl'] {
  const plansByUrl = new Map<string, MessagePlan | undefined>()
  return url => {
    if (plansByUrl.has(url)) return plansByUrl.get(url)
    // The URL is a JSON string like "type.googleapis.com/shop.Order".
    const typeName = (JSON.parse(url) as string).split('/').at(-1) ?? ''
    const type = types.message(typeName)
    const plan = type && compilePayload(type)
    if (plansByUrl.size < cachedTypeUrlsMax) plansByUrl.set(url, plan)
    return plan
  }
}
