// Checks a key or value against the decoder that the user chose for its topic. If that decoder cannot read it, it is a poison pill, unless
// the failure may have another cause, such as a registry that is down. The verdict is then `unknown`.
import { customNameOf, findDecoderInfo } from '../../../contract/decoders.ts'
import { DecodeError } from '../decoder.ts'
import type { DecodingChoice, PartDecoding } from '../decoding.ts'
import type { CheckedPart } from './framed-part.ts'
import type { FormatVerdict } from './poison-check.ts'

/** Returns undefined if nothing is wrong. */
export function checkChosenDecoder(
  choice: DecodingChoice,
  decoding: PartDecoding,
  { part, bytes, context }: CheckedPart,
): FormatVerdict {
  const { failure: decodeError, misfit: schemaViolation, unchecked: whyNotValidated } = decoding.whole(part, bytes, context)
  const problem = decodeError ?? schemaViolation
  if (problem === undefined) return whyNotValidated === undefined ? undefined : { unknown: whyNotValidated }
  const chosenDecoder = choice[part]
  // The `subject` decoder, alone or in a chain like `base64>subject`, also fails when the registry is down, so its failure proves nothing.
  const usesSubjectDecoder = /(?:^|>)subject$/.test(chosenDecoder)
  if (usesSubjectDecoder) return { unknown: problem }
  const record = { key: context.key, value: null, headers: context.headers, [part]: bytes }
  const unknownReason = findDecoderProblem(choice, chosenDecoder) ?? decoding.findSchemaProblem(part, record)
  if (unknownReason !== undefined) return { unknown: unknownReason }
  const basis = `The ${part} decoder is set to ${findDecoderInfo(chosenDecoder)?.title ?? chosenDecoder}.`
  const summary = decodeError === null ? 'does not match its schema' : 'cannot be decoded'
  return { poison: { problem: `${summary}: ${problem}`, basis } }
}

/** Explains why the chosen schema file or custom decoder cannot be used. It then fails on every record, which says nothing about them. */
function findDecoderProblem({ custom, local }: DecodingChoice, chosenDecoder: string): string | undefined {
  const schemaName = /(?:^|>)schema:(?<name>.*)$/.exec(chosenDecoder)?.groups?.name
  if (schemaName !== undefined)
    return local?.named(schemaName) === undefined ? `the schema folder has no schema ${schemaName}` : undefined
  const customName = customNameOf(chosenDecoder)
  if (customName === undefined) return undefined
  try {
    return custom?.(customName).load() === undefined ? `there is no decoder ${customName}` : undefined
  } catch (error) {
    if (error instanceof DecodeError) return error.message
    throw error
  }
}
