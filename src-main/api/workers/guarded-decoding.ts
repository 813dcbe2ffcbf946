// Protects a worker process from values whose decoding crashes or hangs it. A worker that replaces a crashed one writes an id of each
// value to a *note file* (`guard.notePath`) before decoding it. If that worker crashes too, the main process reads the id from the file
// and adds it to `guard.known`. Later workers show that value as hex instead of decoding it.
import { createHash } from 'node:crypto'
import { openSync, writeSync } from 'node:fs'
import { decodePart, decodePreview, detectDecoder } from '../../formats/decoders/decode.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import { type Decoding, type DecodingChoice, type Part, newDecoding } from '../../formats/decoders/decoding.ts'
import type { DecodeGuard } from './decode-guard.ts'

const skippedCheck = { unknown: 'decoding this value took too much time or memory' }
const skippedReason = 'decoding this value took too much time or memory: showing its bytes'
/** The decoder that detects the format by itself. */
const detectingDecoder = 'auto'

/**
 * A `Decoding` has the methods that decode the parts (key, value, headers) of one topic's records. This one skips the values that have
 * crashed a worker, and notes each value before decoding it if `guard` has a note file.
 */
export function guardedDecoding(choice: DecodingChoice, guard: DecodeGuard): Decoding {
  const needsNoPrecautions = guard.known.length === 0 && guard.notePath === null
  if (needsNoPrecautions) return newDecoding(choice)
  const runGuarded = createGuardedRunner(choice, guard)
  /** Wraps a method of the decoding. For a value that has crashed a worker, it returns the result of `whenSkipped` instead. */
  function guardMethod<P extends Part, Rest extends unknown[], Result>(
    method: (part: P, bytes: Uint8Array, ...rest: Rest) => Result,
    whenSkipped: (bytes: Uint8Array) => NoInfer<Result>,
  ) {
    return (part: P, bytes: Uint8Array, ...rest: Rest): Result => {
      const outcome = runGuarded(part, bytes, () => method(part, bytes, ...rest))
      return outcome === 'skipped' ? whenSkipped(bytes) : outcome.result
    }
  }
  // To detect a topic's format, the decoding tries the decoders on sample values. That can crash too, so each sample is tried here first.
  const canSample = (part: Part, bytes: Uint8Array) =>
    runGuarded(part, bytes, () => detectDecoder(bytes), detectingDecoder) !== 'skipped'
  // `isPlain` turns off the fast paths, which would bypass the methods below.
  const decoding = newDecoding({ ...choice, canSample, isPlain: true })
  // Every method that runs a decoder is wrapped. For a skipped value, those that display it (`preview` in a row, `whole` in the detail
  // view) fall back to hex. Those that need its content throw, and those that classify it treat it as unknown binary data.
  return {
    ...decoding,
    preview: guardMethod(decoding.preview.bind(decoding), bytes => ({ ...decodePreview(bytes, 'hex'), reason: skippedReason })),
    whole: guardMethod(decoding.whole.bind(decoding), bytes => ({ ...decodePart(bytes, 'hex'), reason: skippedReason })),
    text: guardMethod(decoding.text.bind(decoding), throwSkipped),
    checkFormat: guardMethod(decoding.checkFormat.bind(decoding), () => skippedCheck),
    classify: guardMethod(decoding.classify.bind(decoding), () => ({ kind: 'other' })),
    listKeyForms(bytes, context) {
      const outcome = runGuarded('key', bytes, () => decoding.listKeyForms(bytes, context))
      return outcome === 'skipped' ? throwSkipped() : outcome.result
    },
    spans: guardMethod(decoding.spans.bind(decoding), throwSkipped),
    compact: guardMethod(decoding.compact.bind(decoding), throwSkipped),
    isBinary: guardMethod(decoding.isBinary.bind(decoding), () => true),
    isHexDump: guardMethod(decoding.isHexDump.bind(decoding), () => false),
    isUnreadable: guardMethod(decoding.isUnreadable.bind(decoding), () => true),
  }
}

function throwSkipped(): never {
  throw new DecodeError(skippedReason)
}

/** The note while no value is being decoded. */
const emptyNote = ''

/**
 * Returns a function that calls `decode` while the value's id is in the note file, unless that value has crashed a worker before.
 * The id includes the name of the decoder, so that a value is tried again when the user chooses another one.
 */
function createGuardedRunner(choice: DecodingChoice, guard: DecodeGuard) {
  const crashingValueIds = new Set(guard.known)
  const writeNote = guard.notePath === null ? () => undefined : openNoteFile(guard.notePath)
  const findChosenDecoder = (part: Part) => (part === 'header' ? detectingDecoder : choice[part])
  return <Result>(
    part: Part,
    bytes: Uint8Array,
    decode: () => Result,
    decoder = findChosenDecoder(part),
  ): { readonly result: Result } | 'skipped' => {
    const valueId = identifyValue(`${choice.topic} ${part} ${decoder}`, bytes)
    if (crashingValueIds.has(valueId)) return 'skipped'
    writeNote(valueId)
    try {
      return { result: decode() }
    } finally {
      writeNote(emptyNote)
    }
  }
}

/** Identifies a value by its bytes and by how they are decoded, wherever it occurs. */
const identifyValue = (decodedAs: string, bytes: Uint8Array): string =>
  `${bytes.length} ${createHash('sha256').update(decodedAs).update(bytes).digest('hex')}`

/** Returns a function that overwrites the first line of the note file. It writes synchronously, so that the note survives a crash. */
function openNoteFile(path: string): (valueId: string) => void {
  const file = openSync(path, 'w', 0o600)
  return valueId => void writeSync(file, `${valueId}\n`, 0)
}
