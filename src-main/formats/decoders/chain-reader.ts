// Reads keys or values through a decoder chain such as `base64>gunzip>json`: the steps convert the bytes, and a final decoder reads them.
import { formatSteps, runChain } from './chain.ts'
import { decodePart, decodePreview } from './decode.ts'
import { DecodeError } from './decoder.ts'
import type { PartReader } from './decoding.ts'
import { unknownSchema } from './schemas/schema-identity.ts'

/** For a row of the records table, the steps of a decoder chain run only on values up to this size, and only up to this output. */
const previewInputBytesMax = 262_144
const previewOutputBytesMax = 1_048_576

/**
 * A `PartReader` decodes a key or value, and has one method for each use of the result. Most methods here run the steps, and pass their
 * output to the same method of `finalReader`. A step that fails throws DecodeError.
 */
export function createChainReader(finalReader: PartReader, steps: readonly string[]): PartReader {
  const stepsText = formatSteps(steps)
  // `reason` tells the user how the bytes were decoded. `sizeBytes` is the stored size, before the steps.
  const addStepsToReason = <T extends { readonly reason: string }>(decoded: T, sizeBytes: number): T => ({
    ...decoded,
    reason: `${stepsText} → ${decoded.reason}`,
    sizeBytes,
  })
  return {
    // Returns the bytes in which to look for a schema id.
    preprocess(bytes, context) {
      try {
        return finalReader.preprocess(runChain(bytes, steps, previewOutputBytesMax), context)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        return undefined
      }
    },
    identifySchema(bytes, context) {
      try {
        return finalReader.identifySchema(runChain(bytes, steps, previewOutputBytesMax), context)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        return unknownSchema
      }
    },
    // One line for a table row. If decoding fails, it shows hex, with the error as its reason.
    preview(bytes, context) {
      try {
        if (bytes.length > previewInputBytesMax) throw new DecodeError('too large to expand in the list')
        return addStepsToReason(finalReader.preview(runChain(bytes, steps, previewOutputBytesMax), context), bytes.length)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        return { ...decodePreview(bytes, 'hex'), reason: error.message }
      }
    },
    // The content of the detail view. If decoding fails, it has the error instead of a text.
    whole(bytes, context) {
      try {
        return addStepsToReason(finalReader.whole(runChain(bytes, steps), context), bytes.length)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        return {
          ...decodePart(bytes, 'hex'),
          reason: `${stepsText}: incomplete`,
          text: null,
          truncated: false,
          failure: error.message,
        }
      }
    },
    // The whole text, formatted for reading.
    text: (bytes, context) => finalReader.text(runChain(bytes, steps), context),
    // Returns the byte range (span) of each field, or a string that says why the positions are not known.
    spans(bytes, context) {
      // Positions can be mapped back to the stored bytes only if all steps just skip a prefix, as `skip-5` does.
      const convertingStep = steps.find(step => !step.startsWith('skip-'))
      if (convertingStep !== undefined) return `its fields cannot be located because of the steps ${convertingStep}`
      const payload = runChain(bytes, steps)
      const spans = finalReader.spans(payload, context)
      return typeof spans === 'string' ? spans : { ...spans, skipped: bytes.length - payload.length }
    },
    // The whole text, without added line breaks or indentation.
    compact: (bytes, context) => finalReader.compact(runChain(bytes, steps), context),
    // Binary means that the decoded text differs from the stored bytes read as UTF-8, which any step causes.
    isBinary: () => true,
    isHexDump: () => false,
    isUnreadable(bytes, context) {
      try {
        return finalReader.isUnreadable(runChain(bytes, steps), context)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        return true
      }
    },
  }
}
