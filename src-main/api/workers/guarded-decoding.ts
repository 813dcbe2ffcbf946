// Protects a worker process from values whose decoding crashes or hangs it. A worker that replaces a crashed one writes an id of each value
// to a *note file* (`guard.notePath`) before decoding it. If that worker crashes too, the main process reads the id from the file and adds it
// to `guard.known`. Later workers show that value as hex instead of decoding it.
import { createHash } from 'node:crypto'
import { openSync, writeSync } from 'node:fs'
import { decodePart, decodePreview, detectDecoder } from '../../formats/decoders/decode.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import { type Decoding, type DecodingChoice, type Part, newDecoding } from '../../formats/decoders/decoding.ts'
import type { DecodeGuard } from './decode-guard.ts'

/** The note while no value is being decoded. */
const emptyNote = ''
const skippedReason = 'decoding this value took too much time or memory: showing its bytes'
const skippedCheck = { result: { unknown: 'decoding this value took too much time or memory' } }

/**
 * Skips values that have crashed a worker before, and, if `guard` asks for it, notes which value is being decoded. Without either, returns the
 * plain decoding.
 */
export function guardedDecoding(choice: DecodingChoice, guard: DecodeGuard): Decoding {
  if (guard.known.length === 0 && guard.notePath === null) return newDecoding(choice)
  const crashingValueIds = new Set(guard.known)
  const writeNote = guard.notePath === null ? () => undefined : openNoteFile(guard.notePath)
  /** Returns undefined for a value that must not be decoded. */
  function runGuarded<T>(
    [part, bytes]: readonly [Part, Uint8Array, ...unknown[]],
    work: () => T,
    decoder = part === 'header' ? 'auto' : choice[part],
  ): { readonly result: T } | undefined {
    const valueId = identifyValue(`${choice.topic} ${part} ${decoder}`, bytes)
    if (crashingValueIds.has(valueId)) return undefined
    writeNote(valueId)
    try {
      return { result: work() }
    } finally {
      writeNote(emptyNote)
    }
  }
  function runGuardedOrThrow<T>(input: readonly [Part, Uint8Array, ...unknown[]], work: () => T): T {
    const outcome = runGuarded(input, work)
    if (outcome === undefined) throw new DecodeError(skippedReason)
    return outcome.result
  }
  const canSample = (part: Part, bytes: Uint8Array) => runGuarded([part, bytes], () => detectDecoder(bytes), 'auto') !== undefined
  const decoding = newDecoding({ ...choice, canSample, isPlain: true })
  return {
    ...decoding,
    // `input` starts with the part (key, value or header) and its bytes. The fallback after `??` is for a skipped value.
    preview: (...input) =>
      runGuarded(input, () => decoding.preview(...input))?.result ?? { ...decodePreview(input[1], 'hex'), reason: skippedReason },
    whole: (...input) =>
      runGuarded(input, () => decoding.whole(...input))?.result ?? { ...decodePart(input[1], 'hex'), reason: skippedReason },
    text: (...input) => runGuardedOrThrow(input, () => decoding.text(...input)),
    checkFormat: (...input) => (runGuarded(input, () => decoding.checkFormat(...input)) ?? skippedCheck).result,
    classify: (...input) => runGuarded(input, () => decoding.classify(...input))?.result ?? { kind: 'other' },
    listKeyForms: (bytes, context) => runGuardedOrThrow(['key', bytes], () => decoding.listKeyForms(bytes, context)),
    spans: (...input) => runGuardedOrThrow(input, () => decoding.spans(...input)),
    compact: (...input) => runGuardedOrThrow(input, () => decoding.compact(...input)),
    isBinary: (...input) => runGuarded(input, () => decoding.isBinary(...input))?.result ?? true,
    isUnreadable: (...input) => runGuarded(input, () => decoding.isUnreadable(...input))?.result ?? true,
  }
}

/** Identifies a value by its bytes and by how they are decoded, wherever it occurs. */
const identifyValue = (decodedAs: string, bytes: Uint8Array): string =>
  `${bytes.length} ${createHash('sha256').update(decodedAs).update(bytes).digest('hex')}`

/** Notes the value being decoded, or an empty line. The write is synchronous, so that it survives a crash of this process. */
function openNoteFile(path: string): (valueId: string) => void {
  const file = openSync(path, 'w', 0o600)
  return valueId => void writeSync(file, `${valueId}\n`, 0)
}
